extension RunFailure {
  /// A failure from what a connection or the program on a host threw.
  init(_ error: any Error, doing action: String, host: HostSpec) {
    switch error {
    case let error as TransportError:
      let place = "\(host.name) (\(host.endpoint.host):\(host.endpoint.port))"
      self.init(
        host: host.name, code: "transport.\(error.code.rawValue)", what: "cannot \(action) \(place)", why: error.why,
        fix: error.fix)
    case let error as HostProgramError:
      self.init(
        host: host.name, code: "host.\(error.operation)", what: "cannot \(action) \(host.name)",
        why: error.operation == "expect" ? ChangedFiles.described(error.why) : error.why)
    case let error as EtcdError:
      self.init(
        host: host.name, code: "etcd.\(error.code.rawValue)", what: "cannot \(action) \(host.name)", why: error.why,
        fix: error.fix)
    case let error as RunFailure: self = error
    default:
      self.init(host: host.name, code: "run.internal", what: "cannot \(action) \(host.name)", why: "\(error)")
    }
  }

  static func notConnected(_ host: HostSpec) -> RunFailure { notConnected(host.name) }

  static func notConnected(_ host: String) -> RunFailure {
    RunFailure(
      host: host, code: .transportUnreachable, what: "\(host) is not connected", why: "an earlier attempt failed")
  }
}
