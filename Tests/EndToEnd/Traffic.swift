import Foundation
import Testing

/// A client that keeps writing and reading during a scenario, with etcdctl. No acknowledged write may be lost, every
/// read must return the last write, and clients must not wait long.
struct Traffic: Sendable {
  /// How to reach etcd.
  struct Access: Sendable {
    /// What to put before etcdctl, to run it where the members can be reached.
    var prefix: [String] = []
    /// The members' client URLs.
    var endpoints: [String]
    /// Files: the CA, a client certificate and its key.
    var authority: String
    var certificate: String
    var key: String

    var files: [String] { ["--cacert=\(authority)", "--cert=\(certificate)", "--key=\(key)"] }
  }

  /// The result.
  struct Account: Sendable {
    /// How many writes were acknowledged.
    var writes: Int
    /// The longest time without an acknowledged write, in seconds.
    var largestGap: Double
    /// Reads that did not return the last write.
    var faults: [String]
    /// Numbers of acknowledged writes that are missing.
    var lost: [Int]
  }

  private let folder: URL
  private let access: Access
  private let program: Program

  /// Starts writing. Its keys begin with `traffic/`.
  init(_ access: Access, in folder: URL) throws {
    self.folder = folder.appending(path: "traffic-\(UUID().uuidString.prefix(8))")
    self.access = access
    try FileManager.default.createDirectory(at: self.folder, withIntermediateDirectories: true)
    try Self.write(access.endpoints, in: self.folder)
    program = try Program(
      access.prefix + ["bash", "-c", Self.script, "traffic"] + access.files, in: self.folder,
      environment: Self.environment)
  }

  private static let environment =
    ProcessInfo.processInfo.environment.filter { $0.key.hasPrefix("QUORATE_LAB_") }
    .merging(["PATH": "/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin", "ETCDCTL_API": "3"]) { $1 }

  /// Writes N until it is acknowledged, and continues with the next number. A write that etcd did not acknowledge may or
  /// may not have happened. Each write also reads the one before it, since starting etcdctl takes far longer than what it
  /// asks for. Unlike `put`, `txn` has no time limit of its own.
  private static let script = #"""
    files=("$@") n=0
    say() {
      IFS= read -r list <endpoints
      timeout 3 etcdctl --endpoints="$list" --dial-timeout=1s "${files[@]}" txn 2>>errors
    }
    now() { moment=${EPOCHREALTIME:-$(date +%s.%N)}; }
    # Nobody writes there, so reading from it is a pause without a program.
    exec {silence}<> <(:)
    now
    echo "$moment" >acknowledged
    while [ ! -e stop ]; do
      n=$((n + 1))
      # No conditions, two requests, and nothing for when the conditions are not met. Each part ends with an empty line.
      until said=$(printf '\nput traffic/%s %s\nget traffic/%s\n\n\n' "$n" "$n" "$((n - 1))" | say); do
        # A scenario that fails removes the folder without stopping its client.
        [ ! -e stop ] && [ -e endpoints ] || exit 0
      done
      now
      echo "$moment $n" >>acknowledged
      echo "wrote $n"
      value=${said##*$'\n'}
      [ "$n" = 1 ] || [ "$value" = "$((n - 1))" ] || echo "$((n - 1)) was read as '$value'" >>faults
      # Without a pause, this client alone would keep a core busy.
      read -r -t 0.2 -u "$silence" || :
    done
    """#

  private static func write(_ endpoints: [String], in folder: URL) throws {
    try Data(endpoints.joined(separator: ",").utf8).write(to: folder.appending(path: "endpoints"), options: .atomic)
  }

  /// Waits until the first write is acknowledged.
  func begun() async -> Bool { await program.wrote("wrote 1\n") }

  /// Uses these members from now on.
  func use(_ endpoints: [String]) throws { try Self.write(endpoints, in: folder) }

  /// Stops the client, and leaves the data alone: the members may be gone.
  func stop() async throws {
    try Data().write(to: folder.appending(path: "stop"))
    let ending = await program.ended()
    try #require(ending.status == 0, "\(ending.everything)")
  }

  /// Stops the client and checks the data.
  ///
  /// - Parameters:
  ///   - endpoints: The members to read from; nil: the ones it began with.
  ///   - moment: Only writes that were acknowledged before it count, in seconds since 1970.
  func end(at endpoints: [String]? = nil, before moment: Double = .infinity) async throws -> Account {
    try await stop()
    let ended = Date().timeIntervalSince1970
    let lines = try read("acknowledged").split(separator: "\n").filter { line in
      line.split(separator: " ").first.flatMap { Double($0) }.map { $0 < moment } == true
    }
    let times = lines.compactMap { $0.split(separator: " ").first.flatMap { Double($0) } } + [ended]
    let numbers = lines.compactMap { $0.split(separator: " ").dropFirst().first.flatMap { Int($0) } }
    let there = try await etcdctl(["get", "traffic/", "--prefix", "--keys-only"], at: endpoints)
    try #require(there.status == 0, "\(there.everything)")
    let keys = Set(there.output.split(separator: "\n").map(String.init))
    return Account(
      writes: numbers.count, largestGap: zip(times.dropFirst(), times).map { $0 - $1 }.max() ?? 0,
      faults: try read("faults").split(separator: "\n").map(String.init),
      lost: numbers.filter { !keys.contains("traffic/\($0)") })
  }

  /// Stops the client and checks what must hold in every scenario: nothing is lost, reads are right, hashes are equal
  /// according to `etcdctl endpoint hashkv`, and no gap exceeds a limit. Prints the largest gap.
  ///
  /// - Parameters:
  ///   - endpoints: The members at the end; nil: the ones it began with.
  ///   - gap: The limit, in seconds.
  func expectAllIsWell(at endpoints: [String]? = nil, within gap: Double = 10, _ name: String = #function) async throws
  {
    let account = try await end(at: endpoints)
    print("traffic: \(name): \(account.writes) writes, largest gap \(String(format: "%.2f", account.largestGap)) s")
    #expect(account.writes > 0)
    #expect(account.lost.isEmpty)
    #expect(account.faults.isEmpty)
    #expect(account.largestGap <= gap)
    let members = endpoints ?? access.endpoints
    let hashes = try await hashes(at: members)
    #expect(hashes.count == members.count && Set(hashes).count == 1, "\(hashes)")
  }

  /// The hash of each member at one revision. Members apply writes at their own pace, so they are asked until all have
  /// that revision. The test's time limit bounds this.
  private func hashes(at endpoints: [String]) async throws -> [String] {
    let status = try await etcdctl(["get", "traffic/", "--prefix", "--limit=1", "-w", "json"], at: endpoints)
    let revision = try #require(status.output.firstMatch(of: /"revision":(\d+)/)?.output.1)
    while true {
      try Task.checkCancellation()
      let answer = try await etcdctl(["endpoint", "hashkv", "--rev=\(revision)", "-w", "json"], at: endpoints)
      if answer.status == 0 { return answer.output.matches(of: /"hash":(\d+)/).map { String($0.output.1) } }
    }
  }

  private func etcdctl(_ arguments: [String], at endpoints: [String]?) async throws -> Program.Ending {
    let list = (endpoints ?? access.endpoints).joined(separator: ",")
    return try await Program(
      access.prefix + ["env", "etcdctl", "--endpoints=\(list)"] + access.files + arguments, in: folder,
      environment: Self.environment
    ).ended()
  }

  private func read(_ name: String) throws -> String {
    let file = folder.appending(path: name)
    guard FileManager.default.fileExists(atPath: file.path) else { return "" }
    return try String(contentsOf: file, encoding: .utf8)
  }
}

extension Laptop {
  /// Starts a client that writes to members on this machine, with the first one's client certificate. Returns once its
  /// first write is acknowledged.
  ///
  /// - Parameter members: The members it uses.
  func traffic(_ members: [Int] = [0, 1, 2]) async throws -> Traffic {
    let pki = root(members.first ?? 0) + "/etc/kubernetes/pki/etcd"
    let traffic = try Traffic(
      Traffic.Access(
        endpoints: members.map(clientURL), authority: pki + "/ca.crt", certificate: pki + "/healthcheck-client.crt",
        key: pki + "/healthcheck-client.key"), in: someone.folder)
    try #require(await traffic.begun())
    return traffic
  }

  /// A member's client URL.
  func clientURL(_ member: Int) -> String { "https://127.0.0.1:\(ports[member * 3])" }
}
