internal import ArgumentParser
internal import QuorateBundle

/// When a certificate's expiry is a warning, and when it is critical.
struct ThresholdOptions: ParsableArguments {
  @Option(
    name: .long,
    help: ArgumentHelp(
      "Warn if less than this is left: 30d, 2w, 36h. The default is 30 days, or a third of the validity if that is "
        + "less.",
      valueName: "time"))
  var warn: LifetimeArgument?

  @Option(
    name: .long,
    help: ArgumentHelp(
      "Critical if less than this is left. The default is 7 days, or a quarter of --warn if that is less.",
      valueName: "time"))
  var critical: LifetimeArgument?

  func validate() throws {
    if let warn, let critical, critical.seconds > warn.seconds {
      throw ValidationError("--critical is more than --warn: a certificate would be critical without a warning before.")
    }
  }

  func thresholds(_ spec: ClusterSpec) -> CertificateCheck.Thresholds {
    var thresholds = CertificateCheck.Thresholds(validitySeconds: spec.certificates.validitySeconds)
    if let warn {
      thresholds = .init(warningSeconds: warn.seconds, criticalSeconds: min(7 * 86_400, warn.seconds / 4))
    }
    if let critical {
      thresholds.criticalSeconds = critical.seconds
      thresholds.warningSeconds = max(thresholds.warningSeconds, critical.seconds)
    }
    return thresholds
  }
}
