internal import QuorateConfiguration
package import QuorateCore

/// A host and the etcd that runs there, whether or not Quorate set it up.
package struct DoctorTarget: Sendable {
  /// The member's name; that of the login if no member runs there.
  package var name: String
  /// How the host is reached.
  package var host: HostSpec
  /// Why it could not be looked at; nil: it was.
  package var failure: RunFailure?
  /// Whether it failed because it did not answer in time.
  var isLate = false
  /// etcd's process id; nil: none runs.
  var process: String?
  /// What etcd was started with, by flag name.
  var flags: [String: String] = [:]
  var isStaticPod = false
  /// Whether Quorate has stopped the member on purpose.
  var isPaused = false
  /// Where other members reach it; nil: unknown.
  var peer: NetworkEndpoint?
  /// Where clients reach it; nil: unknown.
  var client: NetworkEndpoint?
  var dataFolder: String
  /// How far the host's clock is ahead of this machine's, in seconds; nil: unknown.
  var clockOffset: Double?

  /// Finds the etcd on each of a run's hosts.
  ///
  /// - Parameter isConfigured: Whether the hosts are a configuration's, or only logins.
  package static func find(on hosts: [HostSpec], isConfigured: Bool, by run: ClusterRun) async -> [DoctorTarget] {
    let start = ContinuousClock.now
    let unreachable = await run.connect(to: hosts)
    // A refusal has the same code as a timeout, but comes at once.
    let hasWaited = start.duration(to: .now) >= .seconds(2)
    let probes = Dictionary(
      uniqueKeysWithValues: hosts.map { host -> (String, [Probe]) in
        let files = [ProbeAnswers.askingFolder, host.layout.pauseRecord].map { Probe.file(path: $0, limit: 0) }
        return (host.name, [RunningEtcd.probe] + files)
      })
    let answers = await within(.seconds(4)) { await run.look(probes) }
    let targets = hosts.map { host in
      var target = DoctorTarget(
        name: host.name, host: host, failure: unreachable.first { $0.host == host.name },
        peer: isConfigured ? host.peerEndpoint : nil, dataFolder: host.layout.dataFolder)
      target.isLate = hasWaited && target.failure?.isOfLostHost == true
      switch answers.first(where: { $0.host == host })?.seen {
      case .success(let seen)?: target.take(seen, isConfigured: isConfigured)
      case .failure(var failure)?:
        if failure.subject == .connection(.cancelled) {
          target.isLate = true
          failure = RunFailure(
            host: host.name, code: .transportTimedOut, what: "cannot look at \(host.name)",
            why: "a short command did not end within 4 s",
            fix: "check whether the host, or this machine, is overloaded; then try again")
        }
        target.failure = failure
      case nil: break
      }
      return target
    }
    // A host that cannot say which member it has may be in the others' flags.
    let entries = targets.flatMap { ($0.flags["initial-cluster"] ?? "").split(separator: ",") }
    return targets.map { $0.peer == nil && $0.process == nil ? $0.identified(among: entries) : $0 }
  }

  /// The same with the name and the peer address of the entry `NAME=URL` that has its login's address.
  private func identified(among entries: [Substring]) -> DoctorTarget {
    var target = self
    for parts in entries.map({ $0.split(separator: "=", maxSplits: 1) }) where parts.count == 2 {
      guard let peer = NetworkEndpoint(url: String(parts[1])), peer.address == IPAddress(host.name) else { continue }
      (target.name, target.peer) = (HostWords.printable(String(parts[0])), peer)
    }
    return target
  }

  private mutating func take(_ seen: ObservedHost, isConfigured: Bool) {
    clockOffset = seen.clockOffsetSeconds
    guard let output = seen.answers.output(RunningEtcd.id) else {
      failure = RunFailure(host: name, code: "host.command", what: "cannot list the processes on \(name)", why: "")
      return
    }
    let all = RunningEtcd.all(in: output)
    // Members may share a machine, and a host may have a second etcd for events.
    let own =
      isConfigured
      ? all.first { $0.flags["data-dir"] == dataFolder || $0.flags["name"] == name && host.root == nil }
      : all.first { $0.clientEndpoint?.port == 2379 } ?? all.first
    guard let own else {
      isPaused = seen.answers.file(host.layout.pauseRecord).kind == .regular
      return
    }
    (process, flags, isStaticPod, client) = (own.process, own.flags, own.isStaticPod, own.clientEndpoint)
    dataFolder = flags["data-dir"] ?? "\(flags["name"] ?? "default").etcd"
    guard !isConfigured else { return }
    name = flags["name"].map(HostWords.printable) ?? name
    peer = EtcdURL.all(in: flags["initial-advertise-peer-urls"]).first.flatMap { url in
      own.address(of: url, listener: "listen-peer-urls").map { NetworkEndpoint(address: $0, port: url.port) }
    }
  }

  /// Why its etcd cannot be checked; nil: it can.
  package var whyUnchecked: RunFailure? {
    guard failure == nil, process == nil else { return failure }
    return RunFailure(host: name, code: "doctor.no-etcd", what: "\(name) was not checked", why: "no etcd runs there")
  }

  /// A flag that is a number of milliseconds, in seconds.
  private func seconds(_ flag: String, usually: Double) -> Double {
    (flags[flag].flatMap(Double.init) ?? usually) / 1000
  }

  var heartbeat: Double { seconds("heartbeat-interval", usually: 100) }
  var electionTimeout: Double { seconds("election-timeout", usually: 1000) }

  /// How the member is asked with the certificate that it shows its peers; nil: it has no TLS.
  package var access: HostSpec? {
    guard let client, let certificate = flags["peer-cert-file"], let key = flags["peer-key-file"],
      let authority = flags["trusted-ca-file"]
    else { return nil }
    var member = host
    (member.address, member.ports.client) = (client.address, client.port)
    member.adopted = AdoptedMember(unit: "", certificate: certificate, key: key, authority: authority)
    return member
  }

  /// A request to the member's client port.
  func request(_ path: String, body: String = "{}", id: String) -> Probe? {
    guard let access, let pair = access.adopted else { return nil }
    return .etcd(
      id: id,
      EtcdProbe(
        endpoint: access.clientEndpoint, path: path, body: body, certificate: pair.certificate, key: pair.key,
        authority: pair.authority))
  }

  func alarmsRequest(id: String) -> Probe? { request("/v3/maintenance/alarm", body: #"{"action":"GET"}"#, id: id) }

  /// The request for the member's metrics: to a plain listener if it has one.
  func metricsRequest(id: String) -> Probe? {
    let urls =
      EtcdURL.all(in: flags["listen-metrics-urls"])
      + EtcdURL.all(in: flags["listen-client-urls"] ?? "http://localhost:2379")
    guard let plain = urls.first(where: { !$0.isSecure }), let address = plain.address else {
      return request("/metrics", id: id)
    }
    return .http(
      id: id, host: "\(address.isUnspecified ? address.loopback : address)", port: plain.port, path: "/metrics")
  }
}
