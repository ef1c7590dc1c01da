/// The requests that a survey sends to a member from its own host, and how to read the responses.
///
/// Health and metrics come from the metrics listener (loopback, plain HTTP), which needs nothing special. Members,
/// status and alarms come from the client endpoint, which needs a program on the host that speaks TLS. Without one,
/// the observation is based on the metrics alone.
public enum EtcdSurvey {
  /// The probes for a host's member, asked alone.
  ///
  /// - Parameters:
  ///   - host: The host.
  ///   - withClientEndpoint: Whether to ask the client endpoint too, with the host's own `healthcheck-client` pair.
  ///   - withMetrics: Whether to read the metrics too. They have 60 to 160 KB, and are needed only if the client
  ///     endpoint is not asked.
  public static func probes(
    for host: HostSpec, withClientEndpoint: Bool = true, withMetrics: Bool = false
  ) -> [Probe] {
    let plain = (withMetrics ? ["/health", "/metrics"] : ["/health"]).map { path in
      Probe.http(
        id: id(path), host: host.metricsEndpoint.address.description, port: host.metricsEndpoint.port, path: path)
    }
    guard withClientEndpoint else { return plain }
    return plain + calls.flatMap { path, body in etcdProbes(of: host, path, body) }
  }

  /// A request with the host's own client certificate. For an adopted member, the request is repeated with the
  /// certificate it had before, which works until the new one exists.
  private static func etcdProbes(of host: HostSpec, _ path: String, _ body: String) -> [Probe] {
    let layout = host.layout
    let own = EtcdProbe(
      endpoint: host.clientEndpoint, path: path, body: body, certificate: layout.certificate(.healthcheckClient),
      key: layout.key(.healthcheckClient), authority: layout.authorityCertificate)
    let adopted = host.adopted.map { member in
      EtcdProbe(
        endpoint: host.clientEndpoint, path: path, body: body, certificate: member.certificate, key: member.key,
        authority: member.authority)
    }
    return [.etcd(id: id(path), own)] + (adopted.map { [.etcd(id: adoptedID(path), $0)] } ?? [])
  }

  /// The probes for the hash of a member's key-value store up to a revision; 0: its newest. They read the whole store,
  /// so they are used only to compare hashes. The JSON gateway has had this call since etcd 3.5.10; older members are
  /// asked by gRPC (``ClusterObservation/hashed(by:)``).
  public static func hashProbes(for host: HostSpec, revision: Int64 = 0) -> [Probe] {
    etcdProbes(of: host, hashKV, #"{"revision":"\#(revision)"}"#)
  }

  /// The hash among answers to ``hashProbes(for:revision:)``; nil if the member gave none.
  public static func hash(in answers: ProbeAnswers, revision: Int64 = 0) -> EtcdHash? {
    if let body = body(hashKV, in: answers), let hash = try? EtcdGateway.hash(body, asked: revision) { return hash }
    return body(hash, in: answers).flatMap { try? EtcdGateway.hash($0) }
  }

  private static let hashKV = "/v3/maintenance/hashkv"
  private static let hash = "/v3/maintenance/hash"
  private static let list = "/v3/cluster/member/list"
  private static let status = "/v3/maintenance/status"
  private static let alarm = "/v3/maintenance/alarm"
  private static let calls = [(list, "{}"), (status, "{}"), (alarm, #"{"action":"GET"}"#)]

  /// Whether the host runs a member but could not ask its client endpoint: it has no program that can, the JSON
  /// gateway accepts no calls, or the program got no answer. The member must then be asked from the operator's side.
  package static func isUnanswerable(_ answers: ProbeAnswers) -> Bool {
    let given = [id(list), adoptedID(list)].compactMap { answers.byKey[$0] }
    var isRefused = false
    for answer in given {
      guard case .http(let status, _) = answer else { continue }
      if status == 200 { return false }
      isRefused = isRefused || status != 0
    }
    if isRefused { return true }
    // An adopted member may have no metrics listener, so silence there does not mean that it is down.
    if case .unavailable? = answers.byKey[adoptedID(list)], hasNoProgram(answers) { return true }
    if case .http(let status, _)? = answers.byKey[id("/health")] { return status != 0 && !given.isEmpty }
    return false
  }

  /// Whether the host has no program that can ask.
  package static func hasNoProgram(_ answers: ProbeAnswers) -> Bool {
    if case .unavailable? = answers.byKey[id(list)] { true } else { false }
  }

  /// What a host saw of its member, combined with what the member answered to the operator's side.
  package static func observation(
    of host: HostSpec, answers: ProbeAnswers, asked: MemberObservation
  ) -> MemberObservation {
    var observation = observation(of: host, answers: answers)
    observation.memberList = asked.memberList
    observation.status = asked.status
    observation.alarms = asked.alarms
    observation.denial = asked.denial
    if asked.memberList == nil, asked.status == nil { observation.silence = asked.health.reason }
    if case .unreachable = observation.health, host.adopted != nil { observation.health = asked.health }
    return observation
  }

  /// The key of the probe that reads the metrics.
  public static let metricsKey = id("/metrics")

  private static func id(_ path: String) -> String { "etcd:\(path)" }
  private static func adoptedID(_ path: String) -> String { "etcd-adopted:\(path)" }

  /// The observation that the answers to ``probes(for:withClientEndpoint:)`` give.
  ///
  /// An unreadable answer counts as missing; if that is the health answer, the member is unhealthy.
  public static func observation(of host: HostSpec, answers: ProbeAnswers) -> MemberObservation {
    var observation = MemberObservation(of: host, health: health(of: host, answers: answers))
    if let body = body("/metrics", in: answers) { observation.metrics = EtcdMetricsText.read(body) }
    if let body = body(list, in: answers) { observation.memberList = try? EtcdGateway.memberList(body) }
    if let body = body(status, in: answers) { observation.status = try? EtcdGateway.status(body) }
    if let body = body(alarm, in: answers) { observation.alarms = try? EtcdGateway.alarms(body) }
    observation.hash = hash(in: answers)
    if host.adopted != nil, case .unreachable = observation.health, observation.status?.leaderID != nil {
      // The member has no metrics listener at the address that Quorate uses. If it follows a leader, it serves.
      observation.health = .healthy
    }
    return observation
  }

  private static func body(_ path: String, in answers: ProbeAnswers) -> [UInt8]? {
    for key in [id(path), adoptedID(path)] {
      if case .http(200, let body)? = answers.byKey[key] { return body }
    }
    return nil
  }

  private static func health(of host: HostSpec, answers: ProbeAnswers) -> MemberHealth {
    let endpoint = host.metricsEndpoint
    switch answers.byKey[id("/health")] {
    case .http(0, _)? where answers.listeners.contains(endpoint):
      return .unreachable("etcd listens on \(endpoint), but its health check did not answer in time")
    case .http(0, _)?: return .unreachable("nothing answers on \(endpoint), etcd's metrics listener")
    case .http(let status, let body)?:
      // etcd answers 503 with the same body while it is not healthy.
      if let health = try? EtcdGateway.health(body), status == 200 || !health.isHealthy { return health }
      return .unhealthy("what answers on \(endpoint) is not etcd's health page (HTTP status \(status))")
    case .unavailable(let why)?: return .unreachable(why)
    default: return .unreachable("its health was not checked")
    }
  }
}
