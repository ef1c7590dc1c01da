import Foundation
import QuorateCore
import QuorateTesting

@testable import QuorateBundle

/// A cluster of three with random faults, looked after every 15 minutes on a moved clock. Nothing but the record is
/// handed from one run to the next.
struct UpkeepSimulation {
  enum Fault: CaseIterable {
    case memberDown, paused, switchedOff, storeFull, storeSilent, locked, defragFails, issuerFails, timerDown,
      clockWrong
  }

  /// What must hold after every run.
  enum Rule {
    case oneDisturbance, onlyWhileHealthy, nothingWhileOff, budget, backupOnTime, backupNotEarly, backupBeforeCompaction
    case pruneOnlyKnownStore, proofOnTime, certificatesValid, belowQuota, window, rest
  }

  /// What must happen at some time, or the rules were not put to the test.
  enum Sight: CaseIterable { case renewal, routineDefrag, urgentDefrag, compaction, kill, gaveUp, held, leftToNextRun }

  /// The rules that were broken, and on which day first.
  private(set) var broken: [Rule: Int64] = [:]
  private(set) var sights: Set<Sight> = []

  private static let (hour, day, mebibyte): (Int64, Int64, Int64) = (3600, 86_400, 1 << 20)
  private static let start: Int64 = 1_800_000_000
  private var policy = UpkeepPolicy()
  private var random: RepeatableNumbers
  private var time = Self.start
  private var skew: Int64 = 0
  /// When each fault ends.
  private var faults: [Fault: Int64] = [:]
  private var record = UpkeepRecord()
  private var database = UpkeepFacts.Database(bytes: 0, bytesInUse: 0, quota: 2 << 30)
  private var (liveBytes, historyBytes) = (200 * Self.mebibyte, Int64(0))
  private var expiry = Self.start + 45 * Self.day
  /// The dates in the store, the latest last.
  private var (snapshots, proofs): ([Int64], [Int64]) = ([], [])
  // What the rules are checked by, in true time. They know nothing of the record.
  private var failures: [UpkeepTask: [Int64]] = [:]
  private var (lastDefrag, lastUnlistedSnapshot, lastJump): (Int64, Int64, Int64) = (0, 0, 0)

  init(seed: UInt64) {
    random = RepeatableNumbers(seed: seed)
    (policy.backupSeconds, policy.proofSeconds, policy.renews) = (6 * Self.hour, Self.day, true)
    (policy.keep, policy.defragmentation) = (UpkeepPolicy.Keep(), UpkeepPolicy.Defragmentation())
    policy.defragmentation?.window = DailyWindow("23:00-02:00")
  }

  mutating func live(days: Int64) throws {
    while time < Self.start + days * Self.day {
      time += Self.hour / 4
      changeFaults()
      write()
      if !has(.timerDown) { try run() }
      expect(.certificatesValid, time < expiry)
      expect(.belowQuota, database.bytes < database.quota)
    }
  }

  private var clock: Instant { Instant(secondsSinceEpoch: time + skew) }
  /// Whether the clock has been right for so long that it can be blamed for nothing.
  private var isClockSteady: Bool { skew == 0 && time - lastJump > Self.day }

  private func has(_ fault: Fault) -> Bool { faults[fault, default: 0] > time }
  private mutating func any(below bound: Int64) -> Int64 { Int64(random.next(below: Int(bound))) }
  private mutating func begin(_ fault: Fault) { faults[fault] = time + any(below: 12 * Self.hour) }

  private mutating func expect(_ rule: Rule, _ holds: Bool) {
    if !holds, broken[rule] == nil { broken[rule] = (time - Self.start) / Self.day }
  }

  /// About one fault a day, of up to 12 hours.
  private mutating func changeFaults() {
    if any(below: 96) == 0 {
      let fault = Fault.allCases[random.next(below: Fault.allCases.count)]
      begin(fault)
      if fault == .clockWrong { (skew, lastJump) = (any(below: 6 * Self.day) - 3 * Self.day, time) }
    }
    if skew != 0, !has(.clockWrong) { (skew, lastJump) = (0, time) }
  }

  /// For 40 days in turn: something compacts the history, and nothing does. Data comes slowly, and goes at once.
  private mutating func write() {
    liveBytes += any(below: Self.mebibyte)
    if any(below: 400) == 0 || liveBytes > 900 * Self.mebibyte { liveBytes /= 4 }
    historyBytes = (time - Self.start) / (40 * Self.day) % 2 == 0 ? 0 : historyBytes + any(below: 2 * Self.mebibyte)
    database.bytesInUse = liveBytes + historyBytes
    database.bytes = max(database.bytes, database.bytesInUse)
  }

  /// The latest date that the store shows. One in the future does not count there.
  private func latest(_ dates: [Int64]) -> Instant? {
    has(.storeSilent)
      ? nil : dates.reversed().lazy.map(Instant.init(secondsSinceEpoch:)).first { !$0.isFuture(at: clock) }
  }

  private mutating func run() throws {
    let decision = UpkeepDecision(
      policy,
      UpkeepFacts(
        now: clock, obstacle: has(.memberDown) || has(.paused) ? "a fault" : nil, isOff: has(.switchedOff),
        areBackupsKnown: !has(.storeSilent), lastBackup: latest(snapshots), lastProof: latest(proofs),
        areCertificatesDue: expiry - clock.secondsSinceEpoch < 30 * Self.day,
        databases: [database, database, database], record: record))
    let tasks = decision.items.filter { $0.outcome == .due }.map(\.task)
    if !decision.items.isEmpty { try carryOut(tasks, of: decision) }
    guard !has(.switchedOff), !has(.storeFull), !has(.storeSilent), skew == 0 else { return }
    expect(.backupOnTime, time - (snapshots.last ?? 0) <= 6 * Self.hour)
    expect(.proofOnTime, time - (latest(proofs)?.secondsSinceEpoch ?? 0) <= Self.day)
  }

  private mutating func carryOut(_ tasks: [UpkeepTask], of decision: UpkeepDecision) throws {
    let disturbing = tasks.filter { $0 == .renew || $0 == .defrag }
    let compacts = decision.compacts && tasks.contains(.defrag)
    expect(.oneDisturbance, disturbing.count <= 1)
    expect(.onlyWhileHealthy, disturbing.isEmpty || !has(.memberDown) && !has(.paused))
    expect(.nothingWhileOff, tasks.isEmpty || !has(.switchedOff))
    expect(.pruneOnlyKnownStore, !tasks.contains(.prune) || !has(.storeSilent))
    expect(.backupBeforeCompaction, !compacts || tasks.first == .backup)
    if decision.troubles.contains(where: { $0.code == "upkeep.gave-up" }) {
      sights.insert(.gaveUp)
      if any(below: 64) == 0 { try respond() }
    }
    if decision.items.contains(where: { $0.outcome == .held }) { sights.insert(.held) }
    if !disturbing.isEmpty, decision.items.contains(where: { $0.outcome == .later }) { sights.insert(.leftToNextRun) }
    if tasks.contains(.backup) { try backUp(mayBeEarly: compacts) }
    if tasks.contains(.proof), !snapshots.isEmpty { proofs.append(clock.secondsSinceEpoch) }
    for task in disturbing where !has(.locked) { try disturb(task, compacting: compacts) }
  }

  /// Somebody fixes the cause, and runs `upkeep on`. Without that, days of failures can fill the database.
  private mutating func respond() throws {
    (faults[.defragFails], faults[.issuerFails], failures, lastUnlistedSnapshot) = (nil, nil, [:], 0)
    try store(record.forgettingAttempts)
  }

  private mutating func backUp(mayBeEarly: Bool) throws {
    let last = has(.storeSilent) ? lastUnlistedSnapshot : snapshots.last ?? 0
    expect(.backupNotEarly, mayBeEarly || !isClockSteady || time - last > 5 * Self.hour)
    if has(.storeSilent) {
      lastUnlistedSnapshot = time
      try store(record.beginning(.backup, at: clock))
    } else if !has(.storeFull) {
      // A snapshot gets the earlier of the operator's time and the hosts'.
      snapshots.insert(time + min(skew, 0), at: snapshots.lastIndex { $0 <= time + min(skew, 0) }.map { $0 + 1 } ?? 0)
    }
  }

  private mutating func disturb(_ task: UpkeepTask, compacting: Bool) throws {
    let recent = failures[task, default: []].count { $0 > lastJump && time - $0 < Self.day }
    expect(.budget, recent < policy.retries)
    let isRoutine = task == .defrag && database.bytes < database.quota / 100 * 80
    if isRoutine {
      expect(.window, [23, 0, 1].contains(clock.secondsSinceEpoch / Self.hour % 24))
      expect(.rest, !isClockSteady || time - lastDefrag >= 20 * Self.hour)
    }
    try store(record.beginning(task, at: clock))
    failures[task, default: []].append(time)
    // Trouble is likeliest when something is done.
    if any(below: 6) == 0 { begin(task == .renew ? .issuerFails : .defragFails) }
    if any(below: 8) == 0 {
      sights.insert(.kill)
      if task == .defrag, any(below: 2) == 0 { begin(.memberDown) }
      return
    }
    if has(task == .renew ? .issuerFails : .defragFails) { return }
    if task == .renew {
      // Hosts take no certificates from a machine whose clock is wrong.
      guard skew == 0 else { return }
      expiry = time + 45 * Self.day
      sights.insert(.renewal)
    } else {
      if compacting { historyBytes = 0 }
      (database.bytes, lastDefrag) = (liveBytes + historyBytes, time)
      sights.formUnion([isRoutine ? .routineDefrag : .urgentDefrag] + (compacting ? [.compaction] : []))
    }
    failures[task] = nil
    try store(record.finishing(task, at: clock, databaseBytes: database.bytes))
  }

  private mutating func store(_ new: UpkeepRecord) throws {
    record = try JSONDecoder().decode(UpkeepRecord.self, from: JSONEncoder().encode(new))
  }
}
