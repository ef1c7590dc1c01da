internal import QuorateConfiguration
internal import QuorateCore
internal import QuoratePKI

/// The files on this machine that a configuration names, and that a run reads long after the configuration was checked: a
/// CA's certificate and key, the key for logging in.
struct ConfiguredFiles {
  private let spec: ClusterSpec
  private let loaded: LoadedConfiguration
  private let makesAuthority: Bool
  private let files = OperatorFiles()

  /// - Parameter makesAuthority: Whether the issuer makes a CA if there is none.
  init(_ spec: ClusterSpec, _ loaded: LoadedConfiguration, makesAuthority: Bool) {
    self.spec = spec
    self.loaded = loaded
    self.makesAuthority = makesAuthority
  }

  /// Their faults. A missing file is a warning: the configuration may be checked on another machine than the one it
  /// is applied from.
  var findings: [Finding] { authority + login }

  private var login: [Finding] {
    guard let written = spec.transport.settings["identityFile"].string else { return [] }
    let path = OperatorPath.resolved(written, from: loaded.baseFolder)
    return files.exists(path) ? [] : [missing(path, at: "spec.transport.with.identityFile")]
  }

  private var authority: [Finding] {
    let authority = spec.authority
    let certificate = authority.certificateFile
    let key = authority.keyAt == .issuer ? nil : authority.keyFile
    let paths = [("spec.ca.certificate", certificate), ("spec.ca.key", key)].compactMap { setting, path in
      path.map { (setting: setting, path: $0) }
    }
    let absent = paths.filter { !files.exists($0.path) }
    // Where the operator keeps the key, the first run makes both.
    if authority.keyAt == .operator, makesAuthority, absent.count == paths.count { return [] }
    guard absent.isEmpty else { return absent.map { missing($0.path, at: $0.setting) } }
    guard let certificate else { return [] }
    let toolkit = OpenSSLToolkit()
    var findings: [Finding] = []
    func read<Value>(_ setting: String, _ path: String, _ body: () throws -> Value) -> Value? {
      do { return try body() } catch let error as PluginError {
        findings.append(wrong(path, at: setting, why: error.why, fix: error.fix))
      } catch let error as RunFailure {
        // Another user, or another machine, may be the one that runs it.
        findings.append(wrong(path, at: setting, why: error.why, fix: error.fix, severity: .warning))
      } catch { findings.append(wrong(path, at: setting, why: "\(error)", fix: "")) }
      return nil
    }
    let parsed = read("spec.ca.certificate", certificate) {
      try toolkit.parse(certificate: try files.read(certificate))
    }
    guard let key else { return findings }
    let fingerprint = read("spec.ca.key", key) { try toolkit.publicKeyFingerprint(ofKey: try files.readSecret(key)) }
    if let parsed, let fingerprint, parsed.publicKeyFingerprint != fingerprint {
      findings.append(
        wrong(
          key, at: "spec.ca.key", why: "it is not the key of the certificate \(certificate)",
          fix: "name the two files of one CA"))
    }
    return findings
  }

  private func missing(_ path: String, at setting: String) -> Finding {
    Finding(
      .warning, code: "config.file.not-here", position: loaded.positions.nearest(to: setting),
      what: "`\(setting)` names \(path), which does not exist", why: "runs from this machine need it",
      fix: "put it there, or correct the path")
  }

  private func wrong(
    _ path: String, at setting: String, why: String, fix: String, severity: Finding.Severity = .error
  ) -> Finding {
    Finding(
      severity, code: "config.ca.unusable", position: loaded.positions.nearest(to: setting),
      what: "`\(setting)` names \(path), which cannot be used", why: why, fix: fix)
  }
}
