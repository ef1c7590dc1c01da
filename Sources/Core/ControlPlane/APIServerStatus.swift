/// What a node says about its running kube-apiserver: the answer to ``NodeScript/look(at:)``.
struct APIServerStatus: Sendable, Hashable {
  /// The id of the probe.
  static let id = "control-plane:look"

  /// What a new connection from the node to an endpoint came to.
  enum Reach: Sendable, Hashable {
    /// An etcd with a quorum answers.
    case healthy
    case answers
    case fails(String)
  }

  /// The flags of the process, by name; empty if none runs.
  private(set) var flags: [String: String] = [:]
  private(set) var readiness = APIServerReadiness.unknown("it was not asked")
  /// By endpoint, as ``ClusterFacts/plain(_:)`` spells it. One that is missing was not tried.
  private(set) var reach: [String: Reach] = [:]
  private(set) var configMap = KubeadmConfigMap.Reading.unavailable("it was not asked for")

  /// Reads the answer; nil if it is not complete.
  init?(_ output: String?) {
    let lines = output?.split(separator: "\n") ?? []
    guard lines.last == "end" else { return nil }
    for line in lines {
      let words = line.split(separator: " ", maxSplits: 2).map(String.init)
      guard words.count >= 2 else { continue }
      let rest = words.count > 2 ? words[2].trimmed : ""
      switch (words[0], words[1]) {
      case ("flag", let name): flags[name] = rest
      case ("state", "ready"): readiness = .ready
      case ("state", "not-running"): readiness = .notReady("it does not run")
      case ("state", "not-ready"): readiness = .notReady(rest)
      case ("state", _): readiness = .unknown(rest)
      case ("reach", let url):
        reach[ClusterFacts.plain(url)] =
          rest == "healthy" ? .healthy : rest == "answers" ? .answers : .fails(String(rest.dropFirst(6)))
      case ("kubeadm-config", "read"): configMap = KubeadmConfigMap.reading(json: rest)
      case ("kubeadm-config", "later"): configMap = .later
      case ("kubeadm-config", _): configMap = .unavailable(rest)
      default: break
      }
    }
  }

  /// The endpoints that the process was started with; nil if none runs.
  var endpoints: [String]? { flags["etcd-servers"].map { $0.split(separator: ",").map(String.init) } }

  /// Whether a new connection to an endpoint works; nil if it was not tried.
  func reaches(_ url: String) -> Bool? {
    reach[ClusterFacts.plain(url)].map { if case .fails = $0 { false } else { true } }
  }

  /// Why it does not.
  func failure(at url: String) -> String? {
    if case .fails(let why)? = reach[ClusterFacts.plain(url)] { why } else { nil }
  }
}

/// What a kube-apiserver answers to `/readyz`.
package enum APIServerReadiness: Sendable, Hashable {
  case ready
  case notReady(String)
  case unknown(String)

  /// Why it is not known to be ready; nil if it is.
  package var reason: String? {
    switch self {
    case .ready: nil
    case .notReady(let why), .unknown(let why): why
    }
  }

  /// Whether it is known not to be ready.
  package var isDown: Bool { if case .notReady = self { true } else { false } }
}

extension APIServerStatus {
  /// Whether the kube-apiserver runs, and a host's member is the only one that serves it.
  func dependsOn(_ host: String, among members: MemberEndpoints) -> Bool {
    let usable = (endpoints ?? []).filter { url in
      guard let name = members.host(at: url) else { return reach[ClusterFacts.plain(url)] == .healthy }
      return members.serving.contains(name) && reaches(url) != false
    }
    return !usable.isEmpty && usable.allSatisfy { members.host(at: $0) == host }
  }
}
