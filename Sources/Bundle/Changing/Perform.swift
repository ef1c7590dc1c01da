public import QuorateCore

extension ManagedCluster {
  /// Carries out a request: new certificates, another CA, another leader, a pause, a defragmentation, and so on.
  ///
  /// It does not edit the configuration. ``addMembers(_:)`` and ``upgrade(to:)`` do.
  ///
  /// - Returns: What was done. The members are healthy then, unless the request stops one on purpose.
  @discardableResult
  public func perform(_ request: PlanRequest) async throws(ClusterProblem) -> ClusterChange {
    if case .restore(let restore) = request {
      // The snapshot itself is checked, whatever the request says of it.
      return try await self.restore(from: SnapshotReference(restore.file), bumpRevision: restore.bumpRevision)
    }
    return try await perform(try checked(request), writing: nil)
  }

  func perform(_ request: PlanRequest, writing change: ConfigurationChange?) async throws(ClusterProblem)
    -> ClusterChange
  {
    let hooks = try pipeline.map { name throws(ClusterProblem) in try pipeline(named: name, for: request.goal) }
    return try await withClosingCommands(of: hooks, for: request) { managed in
      var workflow = Workflow(managed, request, hooks.map { StageSelection($0) })
      workflow.change = change
      return try await workflow.carryOut()
    }
  }

  /// The request, once the hosts that it names are known to exist.
  func checked(_ request: PlanRequest) throws(ClusterProblem) -> PlanRequest {
    for host in [request.traits.member].compactMap(\.self) + request.traits.hosts { try expect(host: host) }
    if case .renew(let renewal) = request { try expect(hostsOrNodes: renewal.hosts ?? []) }
    guard case .reset(var reset) = request, let hosts = reset.hosts else { return request }
    let known = spec.hosts.map(\.name)
    if let unknown = hosts.first(where: { !known.contains($0) }) {
      throw ClusterProblem([
        RunFailure(
          code: "usage.unknown-host", what: "there is no host \(unknown)", why: "it is not in the configuration",
          fix: "the hosts are \(known.joined(separator: ", "))")
      ])
    }
    if Set(hosts) == Set(known) { reset.hosts = nil }
    return .reset(reset)
  }

  /// Adds a host to ``spec``, unless it is there, so that a reset can name it. The configuration's file stays as it is.
  public mutating func include(_ host: NewMember) throws(ClusterProblem) {
    guard try !isKnown(host) else { return }
    guard !hostsAreFolders else {
      throw ClusterProblem([
        RunFailure(
          code: "usage.no-root",
          what: "\(host.name)=\(host.address) does not say which folder of this machine \(host.name) is",
          why: "the transport is `\(spec.transport.plugin)`, and a host without a `root` would be this machine's /",
          fix: "add \(host.name) to the configuration with its `root`, then quorate reset --hosts \(host.name)")
      ])
    }
    spec.hosts.append(HostSpec(name: host.name, address: host.address, beside: spec.hosts))
  }
}
