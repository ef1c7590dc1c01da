import Foundation
import Testing

/// Kills `quorate` with SIGKILL at random moments, then runs the same command once more. That one run must fix
/// whatever the ones before it left; this is checked from outside.
///
/// QUORATE_KILL_SEED repeats the kills of another run, as far as the machine's speed allows. QUORATE_KILLS sets their
/// number.
@Suite(.timeLimit(.minutes(isEverythingAsked ? 90 : 20))) struct KillScenarios {
  private static let environment = ProcessInfo.processInfo.environment
  private static let seed = environment["QUORATE_KILL_SEED"].flatMap { UInt64($0) } ?? .random(in: 0...999_999)
  private static let count = environment["QUORATE_KILLS"].flatMap { Int($0) } ?? (isEverythingAsked ? 300 : 20)
  /// Clusters that are tested at the same time. Each gets its share of the kills, one after the other.
  private static let strands = UInt64(0)..<(count > 40 ? 2 : 1)
  private static let share = (count + 2 * strands.count - 1) / (2 * strands.count)

  @Test(arguments: strands) func `If founding a cluster is killed, one more run finishes it`(_ strand: UInt64)
    async throws
  {
    var kills = RandomKills(seed: Self.seed + 2 * strand)
    while kills.count < Self.share {
      try await Laptop.scenario { laptop in
        try await kills.strike(laptop, .founding)
        try await kills.judge(laptop, members: [0, 1, 2])
      }
    }
  }

  @Test(arguments: strands)
  func `If any other command is killed, one more run finishes it, and no acknowledged write is lost`(_ strand: UInt64)
    async throws
  {
    try await Laptop.scenario(spare: 1) { laptop in
      try await laptop.found()
      var kills = RandomKills(seed: Self.seed + 2 * strand + 1)
      var members = [0, 1, 2]
      let traffic = try await laptop.traffic(members)
      // A restore loses everything written after the snapshot, so it comes last, when nothing is written any longer.
      let restores = max(1, Self.share / 10)
      while kills.count < Self.share - restores {
        let kind = kills.next()
        if kind == .replacement {
          // The first host stays: the client that writes uses its certificate.
          let old = members[kills.index(below: 2) + 1]
          let new = (0..<4).first { !members.contains($0) } ?? 3
          try? FileManager.default.removeItem(atPath: laptop.root(new))
          try traffic.use(members.filter { $0 != old }.map(laptop.clientURL))
          try await kills.strike(laptop, .replacement, laptop.replacing(old, with: new))
          members = members.filter { $0 != old } + [new]
          #expect(!FileManager.default.fileExists(atPath: laptop.root(old) + "/var/lib/etcd/member"), "\(kills.last)")
          try traffic.use(members.map(laptop.clientURL))
        } else {
          try await kills.strike(laptop, kind)
        }
        try await kills.judge(laptop, members: members)
      }
      try await traffic.expectAllIsWell(at: members.map(laptop.clientURL), within: 30)
      let last = kills.count + restores
      while kills.count < last {
        try #require(try await laptop.etcdctl(0, ["put", "early", "kept"]).status == 0)
        for name in ["backup.db", "backup.db.json"] {
          try? FileManager.default.removeItem(at: laptop.someone.folder.appending(path: name))
        }
        let saved = try await kills.run(laptop, ["snapshot", "save", "backup.db"])
        try #require(saved.status == 0, "\(saved.everything)")
        try #require(try await laptop.etcdctl(0, ["put", "early", "lost"]).status == 0)
        try await kills.strike(laptop, .restore)
        #expect(
          try await laptop.etcdctl(0, ["get", "early", "--print-value-only"]).output == "kept\n", "\(kills.last)")
        try await kills.judge(laptop, members: members)
      }
    }
  }
}

/// Chooses, from a seed, which command to kill and when.
struct RandomKills {
  /// The commands to kill.
  enum Kind: CaseIterable {
    case founding
    case renewal
    case rotation
    case replacement
    case upgrade
    case restore
  }

  let seed: UInt64
  /// How many runs were killed so far.
  private(set) var count = 0
  /// The last one, to explain a failure.
  private(set) var last = ""
  private var state: UInt64
  /// How long each kind of run takes, in seconds. A guess until one has finished.
  private var seconds: [Kind: Double] = [
    .founding: 3, .renewal: 2, .rotation: 10, .replacement: 6, .upgrade: 8, .restore: 8,
  ]
  /// A folder with the etcd that the members were last upgraded to.
  private var programs: String?
  private var upgrades = 0
  /// The commands that have not had a turn yet. Even a short test kills each of them.
  private var untried: [Kind] = [.renewal, .replacement, .rotation, .upgrade]

  init(seed: UInt64) {
    self.seed = seed
    state = seed
    print("kills: QUORATE_KILL_SEED=\(seed)")
  }

  /// A random number from 0 up to the limit.
  mutating func index(below limit: Int) -> Int { Int(random() % UInt64(limit)) }

  /// SplitMix64.
  private mutating func random() -> UInt64 {
    state &+= 0x9e37_79b9_7f4a_7c15
    var mixed = state
    mixed = (mixed ^ (mixed >> 30)) &* 0xbf58_476d_1ce4_e5b9
    mixed = (mixed ^ (mixed >> 27)) &* 0x94d0_49bb_1331_11eb
    return mixed ^ (mixed >> 31)
  }

  /// The next command to kill, among those that a client may write during. Slow ones are chosen less often.
  mutating func next() -> Kind {
    if !untried.isEmpty { return untried.remove(at: index(below: untried.count)) }
    let kinds: [Kind] = [.renewal, .replacement, .renewal, .rotation, .replacement, .renewal, .upgrade]
    return kinds[index(below: kinds.count)]
  }

  /// Runs `quorate` until it ends.
  func run(_ laptop: Laptop, _ arguments: [String]) async throws -> Program.Ending {
    try await laptop.someone.start(arguments, programs: programs).ended()
  }

  /// Kills a command partway through, once or twice in a row, and runs it once more. A run that ends before it is
  /// killed does not count.
  mutating func strike(_ laptop: Laptop, _ kind: Kind, _ arguments: [String] = []) async throws {
    let command: [String]
    switch kind {
    case .founding: command = ["apply", "--yes"]
    case .renewal: command = ["certs", "renew", "all", "--yes"]
    case .rotation: command = ["certs", "rotate-ca", "--yes"]
    case .replacement: command = arguments
    case .restore: command = ["restore", "backup.db", "--cluster", "laptop", "--no-backup"]
    case .upgrade:
      let folder = try nextRelease(on: laptop)
      let said = try await laptop.someone.run(folder + "/etcd", "--version").output
      programs = folder
      let version = try #require(said.firstMatch(of: /etcd Version: (\S+)/)?.output.1)
      command = ["upgrade", "--to", String(version), "--yes"]
    }
    last = "seed \(seed), kill \(count + 1): \(command.prefix(2).joined(separator: " "))"
    var said = ""
    // Half the time the run that repairs is killed too.
    for _ in 0...index(below: 2) {
      let moment = (seconds[kind] ?? 1) * Double(random() % 1_000) / 1_000
      last += " after \(moment) s"
      let killed = try laptop.someone.start(command, programs: programs)
      let begun = ContinuousClock.now
      let strike = Task {
        // The test chooses the moment; there is no event to wait for.
        try await Task.sleep(for: .seconds(moment))
        killed.signal(SIGKILL)
      }
      let ending = await killed.ended()
      strike.cancel()
      guard ending.status == 128 + SIGKILL else {
        // It was faster than expected, and has done everything.
        try #require(ending.status == 0, "\(last)\n\(said)ended by itself: \(ending.everything)")
        seconds[kind] = begun.duration(to: .now) / .seconds(1)
        return
      }
      count += 1
      said += "killed: \(ending.everything)\n"
    }
    let begun = ContinuousClock.now
    let again = try await run(laptop, command)
    try #require(again.status == 0, "\(last)\n\(said)once more: \(again.everything)")
    // What a killed run has done need not be done again, so a whole run takes at least as long.
    seconds[kind] = max(seconds[kind] ?? 0, begun.duration(to: .now) / .seconds(1))
  }

  /// A new folder with etcd's programs. The first upgrade goes to the next minor version if the lab has built one
  /// (QUORATE_NEWER_ETCD). Later ones exchange the program for a copy of itself.
  private mutating func nextRelease(on laptop: Laptop) throws -> String {
    upgrades += 1
    let files = FileManager.default
    let places = [ProcessInfo.processInfo.environment["QUORATE_NEWER_ETCD"], "/usr/bin", "/usr/local/bin"]
    let source = try #require(places.compactMap(\.self).first { files.isExecutableFile(atPath: $0 + "/etcd") })
    let folder = laptop.someone.folder.appending(path: "programs-\(upgrades)").path
    try files.createDirectory(atPath: folder, withIntermediateDirectories: true)
    try files.copyItem(atPath: source + "/etcd", toPath: folder + "/etcd")
    for tool in ["/etcdctl", "/etcdutl"] where files.isExecutableFile(atPath: source + tool) {
      try files.createSymbolicLink(atPath: folder + tool, withDestinationPath: source + tool)
    }
    return folder
  }

  /// Checks from outside that everything is as if no run had been killed.
  func judge(_ laptop: Laptop, members: [Int]) async throws {
    let plan = try await run(laptop, ["plan", "--detailed-exit-code"])
    // The wait for the hashes would not end if a member were down.
    try #require(plan.status == 0, "\(last)\n\(plan.everything)")
    let hashes = try await laptop.hashes(of: members)
    #expect(hashes.count == members.count && Set(hashes).count == 1, "\(last): \(hashes)")
    // No run comes back to a host that has left the configuration. A killed run's note stays in its /run until it reboots.
    let notes = (0..<laptop.ports.count / 3).filter { !members.contains($0) }.map {
      "infra\($0)/run/quorate/lock.former"
    }
    let files = laptop.leftFiles.filter { !notes.contains($0) }
    #expect(files.isEmpty, "\(last)")
    let processes = laptop.processes
    #expect(processes.members == members.count, "\(last)")
    #expect(processes.others.isEmpty, "\(last)")
  }
}

extension Laptop {
  /// The hash of each member's store at one revision, from `etcdctl endpoint hashkv`. Members apply writes at their
  /// own pace, so they are asked until they have that revision. The test's time limit bounds this.
  func hashes(of members: [Int]) async throws -> [String] {
    let answer = try await etcdctl(members[0], ["get", "early", "-w", "json"])
    let revision = try #require(answer.output.firstMatch(of: /"revision":(\d+)/)?.output.1, "\(answer.everything)")
    // Values of this flag add up, and the first one is there already.
    let others = "--endpoints=" + members.dropFirst().map(clientURL).joined(separator: ",")
    while true {
      try Task.checkCancellation()
      let said = try await etcdctl(
        members[0], [others, "endpoint", "hashkv", "--rev=\(revision)", "-w", "json"])
      if said.status == 0 { return said.output.matches(of: /"hash":(\d+)/).map { String($0.output.1) } }
    }
  }

  /// Files that must exist on hosts only during a run.
  var leftFiles: [String] {
    (0..<ports.count / 3).flatMap { member -> [String] in
      let all = FileManager.default.enumerator(atPath: root(member))?.compactMap { $0 as? String } ?? []
      return all.filter { path in
        let name = path.split(separator: "/").last ?? ""
        return name.hasPrefix("staged-") || name.hasPrefix("restore") || path.contains("quorate/pending/")
          || path.contains("quorate/rotation/")
          || [".new", ".partial", ".holder", ".former"].contains(where: name.hasSuffix)
      }.map { "infra\(member)/\($0)" }
    }
  }

  /// How many members run, and other processes of this cluster except supervisors: those that name its folder or have
  /// the lock's files open.
  var processes: (members: Int, others: [String]) {
    var (members, others) = (0, [String]())
    let folder = someone.folder.path
    for process in (try? FileManager.default.contentsOfDirectory(atPath: "/proc")) ?? [] where Int(process) != nil {
      guard let bytes = FileManager.default.contents(atPath: "/proc/\(process)/cmdline") else { continue }
      let arguments = bytes.split(separator: 0).map { String(decoding: $0, as: UTF8.self) }
      let line = arguments.joined(separator: " ")
      let open = (try? FileManager.default.contentsOfDirectory(atPath: "/proc/\(process)/fd")) ?? []
      let locks = open.contains { descriptor in
        let path = try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/\(process)/fd/\(descriptor)")
        return path?.hasPrefix(folder) == true && path?.contains("/run/quorate/lock") == true
      }
      if locks {
        others.append("has the lock: \(line)")
      } else if line.contains(folder), arguments.contains(where: { $0.hasPrefix("--name=") }) {
        members += 1
      } else if line.contains(folder), !line.contains("supervise.sh run "), !line.contains("traffic"),
        arguments.last != "txn"
      {
        others.append(line)
      }
    }
    return (members, others)
  }
}
