import QuorateCore
import Testing

@testable import QuorateDiagnosis

/// The causes that the lab cannot make, and how symptoms are put under causes.
@Suite struct CauseTests {
  private static let now: Int64 = 1_772_366_400

  /// A healthy member, unless the arguments say otherwise.
  ///
  /// - Parameters:
  ///   - reading: Lines of the second reading of its host.
  ///   - fsync: The seconds that each of ten fsyncs took.
  private func member(
    _ name: String, reading: String = "", fsync: Double = 0.001, metrics: String = "", version: String = "3.5.16",
    log: [String] = [], clock: Double = 0
  ) throws -> WatchedMember {
    func page(count: Int) -> MemberMetrics? {
      let series = DiskOperation.fsync.series
      let text = """
        etcd_server_has_leader 1
        etcd_server_version{server_version="\(version)"} 1
        \(series)_bucket{le="0.016"} \(fsync > 0.016 ? 0 : count)
        \(series)_bucket{le="+Inf"} \(count)
        \(series)_sum \(Double(count) * fsync)
        \(count > 0 ? metrics : "")
        """
      return MemberMetrics(Array(text.utf8))
    }
    let host = HostSpec(name: name, address: try #require(IPAddress("10.0.0.6")))
    return WatchedMember(
      target: DoctorTarget(name: name, host: host, process: "7", dataFolder: "/var/lib/etcd", clockOffset: clock),
      activity: HostActivity(
        before: try #require(HostReading(["uptime 100", "cpu 0 0 0 0 0 0 0 0"])),
        after: try #require(HostReading("uptime 105\n\(reading)".split(separator: "\n"))), process: "7"),
      earlier: page(count: 0), metrics: page(count: 10),
      log: MemberLogLines(["zone +0000", "readable"] + log.map { "line \(Self.now - 10).0 host etcd[7]: \($0)"[...] }))
  }

  private func diagnosis(_ members: WatchedMember..., links: [PeerLink] = []) -> Diagnosis {
    Diagnosis(ClusterWatch(members: members, links: links, now: Instant(secondsSinceEpoch: Self.now)))
  }

  /// Each cause with its hosts, and its symptoms in brackets.
  private func outline(_ diagnosis: Diagnosis) -> [String] {
    diagnosis.causes.map { cause in
      (["\(cause.kind)"] + cause.hosts + cause.symptoms.map { "[\($0.kind)]" }).joined(separator: " ")
    }
  }

  private func elections(_ terms: ClosedRange<Int>) -> [String] {
    terms.map { "raft.node: 1a elected leader 2b at term \($0)" }
  }

  @Test func `A member whose process ended during the watch is not called healthy, although a new one answers`() throws
  {
    let successor = "process 8 (etcd) S 1 0 0 0 0 0 0 0 0 0 100 50 0 0 20 0 1 0 500 0"
    #expect(try outline(diagnosis(member("a"), member("b", reading: successor))) == ["memberDown b"])
  }

  @Test(arguments: [
    ("VmRSS: 100000 kB\nVmSwap: 50000 kB", "memory b [slowDisk]"),
    ("VmRSS: 100000 kB\nMemTotal: 8000000 kB\nMemAvailable: 90000 kB", "memory b [slowDisk]"),
    ("room 4096 1000000 2000000 nfs", "networkFileSystem b [slowDisk]"),
    ("cpu 100 0 0 100 0 0 0 100", "processor b [slowDisk]"), ("", "slowDisk b"),
  ])
  func `Slow fsyncs are a symptom if their host explains them`(reading: String, expected: String) throws {
    #expect(outline(diagnosis(try member("a"), try member("b", reading: reading, fsync: 0.1))) == [expected])
  }

  @Test func `Another host's fault does not explain a slow disk`() throws {
    let swapping = try member("a", reading: "VmRSS: 100000 kB\nVmSwap: 50000 kB")
    #expect(outline(diagnosis(swapping, try member("b", fsync: 0.1))) == ["memory a", "slowDisk b"])
  }

  @Test func `Disks that are about equally slow are one cause`() throws {
    let found = diagnosis(try member("a", fsync: 0.02), try member("b", fsync: 0.2), try member("c", fsync: 0.3))
    #expect(outline(found) == ["slowDisk b c", "slowDisk a"])
  }

  @Test func `A disk that is a little slow on a host without an idle processor is unknown`() throws {
    let busy = "cpu 500 0 0 0 0 0 0 0"
    let found = diagnosis(try member("a", reading: busy, fsync: 0.02), try member("b", reading: busy, fsync: 0.2))
    #expect(outline(found) == ["slowDisk b"])
    #expect(found.unknowns.contains { $0.hasPrefix("the disk's own speed on a:") })
  }

  @Test func `The clock that differs from the others is named, even if this machine's is wrong too`() throws {
    let found = diagnosis(try member("a", clock: 60), try member("b", clock: 60.2), try member("c", clock: 57))
    #expect(outline(found) == ["clocks c"])
    #expect(found.causes.first?.evidence == ["it is 3 s behind the others"])
  }

  @Test func `A release with a known fault is named, with the one that mends it`() throws {
    let found = diagnosis(try member("a"), try member("b", version: "3.5.1"))
    #expect(outline(found) == ["faultyRelease b"])
    #expect(found.causes.first?.fix.hasPrefix("upgrade to etcd 3.5.") == true)
  }

  @Test func `Elections are a cause only if nothing explains them, and handovers do not count`() throws {
    let voter = try member("a", log: elections(3...6))
    #expect(outline(diagnosis(voter)) == ["elections"])
    #expect(outline(diagnosis(voter, try member("b", fsync: 2))) == ["slowDisk b [elections]"])
    let heir = try member("b", log: ["2b [term 4] received MsgTimeoutNow from 1a and starts an election"])
    #expect(outline(diagnosis(voter, heir)).isEmpty)
  }

  @Test func `A member that runs out of file descriptors is named`() throws {
    let found = diagnosis(try member("a", metrics: "process_open_fds 1000\nprocess_max_fds 1024"))
    #expect(outline(found) == ["openFiles a"])
  }

  @Test func `A round trip that only one end finds slow is not the network's fault`() throws {
    func found(back: Double) throws -> [String] {
      let links = [PeerLink(from: "a", to: "b", roundTrip: 0.09), PeerLink(from: "b", to: "a", roundTrip: back)]
      return outline(diagnosis(try member("a"), try member("b"), links: links))
    }
    #expect(try found(back: 0.001).isEmpty)
    #expect(try found(back: 0.09) == ["delay a b"])
  }
}
