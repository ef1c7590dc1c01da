package import QuorateProvisioning

/// Where a run gets the programs that hosts lack.
package enum ProgramSource {
  /// The supply that a specification names; nil: it names none, or the request installs nothing.
  package static func supply(
    of spec: ClusterSpec, for request: PlanRequest, report: @escaping @Sendable (DownloadEvent) -> Void = { _ in }
  ) throws(RunFailure) -> (any ProgramSupply)? {
    guard request.traits.installsPrograms || request.traits.exchangesPrograms, let installation = spec.installation,
      installation.source != .hosts
    else {
      return nil
    }
    return try ProgramSupplies.make(installation, cacheFolder: try ThisMachine.cacheFolder(), report: report)
  }
}
