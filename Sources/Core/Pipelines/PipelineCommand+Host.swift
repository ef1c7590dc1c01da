extension PipelineCommand {
  /// The hosts it runs on, by name, in the configuration's order; none of one on the operator's machine.
  func hosts(of spec: ClusterSpec) -> [String] {
    switch place {
    case .first: spec.hosts.prefix(1).map(\.name)
    case .every: spec.hosts.map(\.name)
    case .hosts(let names): spec.hosts.map(\.name).filter { names.contains($0) }
    case .here: []
    }
  }

  /// What it is in a stage of its own: on a host, or on the operator's machine.
  ///
  /// - Parameter place: As ``HostSteps/host`` has it.
  func step(in place: String, of spec: ClusterSpec) -> Step? {
    if self.place == .here { return .runHere(operatorCommand(of: spec)) }
    return spec.hosts.first { $0.name == place }.map { .run(command(on: $0, of: spec)) }
  }

  /// What it is among the steps of a host whose turn it is; nil: it does not run then.
  func step(at host: HostSpec, of spec: ClusterSpec) -> Step? {
    if place == .here { return .runHere(operatorCommand(at: host, of: spec)) }
    return hosts(of: spec).contains(host.name) ? .run(command(on: host, of: spec)) : nil
  }

  /// What runs on the operator's machine: the command, with `QUORATE_CLUSTER` in its environment.
  ///
  /// - Parameter host: Whose turn it is, for `QUORATE_MEMBER` and `QUORATE_ADDRESS`; nil: it is about no single host.
  func operatorCommand(at host: HostSpec? = nil, of spec: ClusterSpec) -> OperatorCommand {
    var variables = ["QUORATE_CLUSTER": spec.name]
    if let host {
      variables["QUORATE_MEMBER"] = host.name
      variables["QUORATE_ADDRESS"] = "\(host.address)"
    }
    return OperatorCommand(
      name: name, arguments: arguments, variables: variables, timeoutSeconds: timeoutSeconds, mayFail: mayFail)
  }

  /// What runs on a host: the command, with what it may want to know in its environment.
  ///
  /// `QUORATE_CLUSTER`, `QUORATE_MEMBER`, `QUORATE_ADDRESS`; `ETCDCTL_ENDPOINTS`, `ETCDCTL_CACERT`, `ETCDCTL_CERT` and
  /// `ETCDCTL_KEY`, so that `etcdctl` asks this host's member (etcd, `etcdctl/README.md`).
  func command(on host: HostSpec, of spec: ClusterSpec) -> HostCommand {
    let layout = host.layout
    let variables =
      [
        ("QUORATE_CLUSTER", spec.name), ("QUORATE_MEMBER", host.name), ("QUORATE_ADDRESS", "\(host.address)"),
        ("ETCDCTL_API", "3"), ("ETCDCTL_ENDPOINTS", host.clientURL), ("ETCDCTL_CACERT", layout.authorityCertificate),
        ("ETCDCTL_CERT", layout.certificate(.healthcheckClient)), ("ETCDCTL_KEY", layout.key(.healthcheckClient)),
      ]
    // One that may fail, or take too long, reports that itself: the program on the host ends with the first command that fails.
    let tolerant =
      mayFail
      ? ["sh", "-c", #"timeout -k 5 "$@" || echo "(ended with status $?)""#, "sh", "\(timeoutSeconds)"] : []
    var command = HostCommand(
      ["env"] + variables.map { "\($0.0)=\($0.1)" } + tolerant + arguments,
      timeoutSeconds: timeoutSeconds + (mayFail ? 10 : 0), summary: arguments.joined(separator: " "))
    command.hook = name
    return command
  }
}
