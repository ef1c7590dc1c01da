public import QuorateCore

/// How every certificate is, and how long it lasts.
public struct CertificateReport: Sendable {
  /// The certificates that could be looked at.
  public var check: CertificateCheck
  /// What is wrong with them.
  public var findings: [Finding]
  /// Why hosts could not be looked at. They may hide something worse.
  public var failures: [RunFailure]
}

extension ManagedCluster {
  /// Checks the certificates on hosts, on control-plane nodes and on this machine, and those that members present.
  ///
  /// - Parameters:
  ///   - named: Control-plane nodes besides those in the configuration.
  ///   - exported: Folders of this machine that certificates were exported to.
  ///   - thresholds: When to warn about expiry; nil: by the certificates' validity.
  public func checkCertificates(
    nodes named: [HostSpec] = [], exported: [String] = [], thresholds: CertificateCheck.Thresholds? = nil
  ) async throws(ClusterProblem) -> CertificateReport {
    if hostsAreFolders, let node = named.first(where: { $0.root == nil }) {
      throw ClusterProblem([
        RunFailure(
          code: "usage.no-root", what: "--control-plane does not say which folder of this machine \(node.name) is",
          why: "the transport is `\(spec.transport.plugin)`, and a host without a `root` would be this machine's /",
          fix: "add the node to `controlPlane` in the configuration, with its `root`")
      ])
    }
    return try await withRun { managed in
      let nodes = spec.controlPlane + named
      let unreachable = nodes.isEmpty ? [] : await managed.run.connect(to: nodes)
      var survey = try await managed.survey()
      survey.failures += unreachable
      let check = try await managed.run.checkCertificates(
        survey, nodes: nodes, exported: exported, thresholds: thresholds)
      let unknown = try await managed.run.controlPlane(in: survey).unknown(besides: named)
      // Before there is a cluster, certificates are missing everywhere, and none can be renewed.
      let findings = survey.notFounded(spec).map { [$0] } ?? check.findings
      return CertificateReport(
        check: check, findings: placed(survey.versionFindings + findings + [unknown].compactMap(\.self)),
        failures: survey.failures)
    }
  }
}
