internal import QuorateCore

/// What happened on a host between two readings. What is nil is unknown.
struct HostActivity: Sendable {
  let before: HostReading
  let after: HostReading
  /// etcd's process id; nil: none runs.
  let process: Substring?

  var seconds: Double { max(0.1, after.uptime - before.uptime) }

  /// How long etcd has run, in seconds.
  var age: Double? { process.flatMap { after.processes[$0] }.map { after.uptime - $0.start } }

  /// Whether etcd's process has ended by the second reading.
  var hasEnded: Bool { process.map { after.processes[$0] == nil && !after.processes.isEmpty } == true }

  /// Whether a signal or a frozen cgroup has stopped all of etcd. In a frozen cgroup v2, threads seem to sleep.
  var isSuspended: Bool {
    !after.threads.isEmpty
      && (scheduling?.turns == 0 || after.threads.values.allSatisfy { ["T", "t", "D"].contains($0.state) })
  }

  /// Whether one of etcd's threads has waited for the same disk operation for a second.
  var isStalled: Bool {
    !isSuspended && after.threads.contains { $1.state == "D" && $1.turns != nil && after.laterThreads[$0] == $1 }
  }

  /// The seconds that etcd's threads ran, and waited for a processor, and how often they got one.
  var scheduling: (ran: Double, waited: Double, turns: Double)? {
    func sum(_ counter: (HostReading.Thread) -> Double?) -> Double? {
      let rises = after.threads.compactMap { id, thread in
        counter(thread).map { $0 - (before.threads[id].flatMap(counter) ?? 0) }
      }
      return rises.isEmpty ? nil : rises.reduce(0, +)
    }
    guard let ran = sum(\.ran), let waited = sum(\.waited), let turns = sum(\.turns) else { return nil }
    return (ran, waited, turns)
  }

  /// The share of the time in which etcd had used up a limit on its processor time.
  var throttledShare: Double {
    let shares = after.throttled.compactMap { group, count -> Double? in
      guard let earlier = before.throttled[group], let periods = after.periods[group],
        let start = before.periods[group],
        periods - start >= 5
      else { return nil }
      return (count - earlier) / (periods - start)
    }
    return shares.max() ?? 0
  }

  /// The shares of the processors' time without work, and that the hypervisor gave to other machines.
  var processorShares: (idle: Double, stolen: Double)? {
    guard let start = before.processorSeconds, let end = after.processorSeconds, end.all > start.all else { return nil }
    return ((end.idle - start.idle) / (end.all - start.all), (end.stolen - start.stolen) / (end.all - start.all))
  }

  /// The other program that used the most of something, and how much of it a second.
  ///
  /// - Returns: Its name, and the same with its processes: `dd (process 12)`.
  func busiest(by counter: (HostReading.Process) -> Double?) -> (name: String, label: String, rate: Double)? {
    var used: [Substring: Double] = [:]
    for (id, own) in after.processes where own.name != "etcd" {
      // One that started meanwhile has used it all in this time.
      let start = own.start >= before.uptime ? 0 : before.processes[id].flatMap(counter)
      if let start, let end = counter(own) { used[id] = end - start }
    }
    // A process that ends leaves to its parent all that it ever used, also before the first reading.
    for (id, ended) in before.processes where after.processes[id] == nil {
      var heir = ended.parent
      for _ in 0..<20 where after.processes[heir] == nil { heir = before.processes[heir]?.parent ?? heir }
      used[heir]? -= counter(ended) ?? 0
    }
    let programs = Dictionary(grouping: used.filter { $1 > 0 }) { after.processes[$0.key]?.name ?? "" }
      .map { (name: HostWords.printable($0), ids: $1.map(\.key).sorted(), used: $1.map(\.value).reduce(0, +)) }
    guard let most = programs.max(by: { $0.used < $1.used }) else { return nil }
    let processes =
      most.ids.count == 1 ? "process \(most.ids[0])" : "\(most.ids.count) processes, such as \(most.ids[0])"
    // The name of a shell says little.
    let child = after.processes.values.filter { most.ids.contains($0.parent) }.map { HostWords.printable($0.name) }
      .filter { $0 != most.name }.min()
    return (most.name, "\(most.name) (\(processes)\(child.map { ", which runs \($0)" } ?? ""))", most.used / seconds)
  }

  /// The bytes a second that were written to the device of the data folder.
  var deviceRate: Double? {
    guard let start = before.deviceWritten, let end = after.deviceWritten else { return nil }
    return (end - start) / seconds
  }

  /// The bytes a second that etcd wrote.
  var ownRate: Double? {
    guard let process, let start = before.processes[process]?.written, let end = after.processes[process]?.written
    else {
      return nil
    }
    return (end - start) / seconds
  }

  /// The segments that were sent to a member's address, and those of them that were lost.
  func segments(to address: String) -> (sent: Double, lost: Double)? {
    guard let earlier = before.sockets, let sockets = after.sockets else { return nil }
    return sockets.filter { $1.peer == address }.reduce((0.0, 0.0)) { sum, socket in
      let start = earlier[socket.key]
      return (sum.0 + socket.value.sent - (start?.sent ?? 0), sum.1 + max(0, socket.value.lost - (start?.lost ?? 0)))
    }
  }
}
