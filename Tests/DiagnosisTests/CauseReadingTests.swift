import QuorateCore
import Testing

@testable import QuorateDiagnosis

/// What hosts and members print, read as figures.
@Suite struct CauseReadingTests {
  private func lines(_ text: String) -> [Substring] { text.split(separator: "\n") }

  private func process(_ id: Int, _ name: String, parent: Int = 1, written: Int) -> String {
    "process \(id) (\(name)) S \(parent) 0 0 0 0 0 0 0 0 0 100 50 0 0 20 0 1 0 500 0\n/proc/\(id)/io:write_bytes: \(written)"
  }

  private func activity(_ before: String, _ after: String) throws -> HostActivity {
    HostActivity(
      before: try #require(HostReading(lines("uptime 100\n" + before))),
      after: try #require(HostReading(lines("uptime 105\n" + after))), process: "7")
  }

  @Test func `A host's counters are read, and those that are missing stay unknown`() throws {
    let text = """
      uptime 100.5
      thread 7 2000000000 500000000 40 S
      thread 8 - - - D
      disk  259 1 nvme0n1p1 1 0 8 0 2 0 4096 0 0 0 0
      VmRSS:\t  2048 kB
      \(process(9, "a) b (c", written: 4096))
      limit max
      limit 1073741824
      room 4096 10 100 ext2/ext3
      device 66305
      """
    let reading = try #require(HostReading(lines(text)))
    #expect(reading.threads["7"] == HostReading.Thread(ran: 2, waited: 0.5, turns: 40, state: "S"))
    #expect(reading.threads["8"] == HostReading.Thread(state: "D"))
    #expect(reading.processes["9"]?.name == "a) b (c" && reading.processes["9"]?.seconds == 1.5)
    #expect(reading.processes["9"]?.written == 4096 && reading.deviceWritten == 2_097_152)
    #expect(reading.memory["VmRSS"] == 2 << 20 && reading.memoryLimit == 1 << 30)
    #expect(reading.fileSystem?.freeBytes == 40960)
    #expect(reading.sockets == nil && reading.processorSeconds == nil)
    #expect(HostReading(lines("sh: not found")) == nil)
  }

  @Test(arguments: ["10.0.0.7", "[::ffff:10.0.0.7]"])
  func `A segment that arrived twice is not lost`(peer: String) throws {
    func socket(_ counters: String) -> String {
      "socket 0 0 10.0.0.6:2380 \(peer):41000\nsocket \t cubic \(counters)\nsockets"
    }
    let seen = try activity(socket("data_segs_out:100"), socket("data_segs_out:300 retrans:1/9 dsack_dups:2"))
    let segments = try #require(seen.segments(to: "10.0.0.7"))
    #expect(segments == (200, 7))
  }

  @Test func `What a process wrote long ago does not count for its parent when it ends`() throws {
    let seen = try activity(
      [process(2, "cron", written: 0), process(3, "tar", parent: 2, written: 9000), process(4, "dd", written: 0)]
        .joined(separator: "\n"),
      process(2, "cron", written: 9010) + "\n" + process(4, "dd", written: 500))
    let writer = try #require(seen.busiest(by: \.written))
    #expect(writer == ("dd", "dd (process 4)", 100))
  }

  @Test func `Threads that sleep and never wake are suspended, as in a frozen cgroup v2`() throws {
    #expect(try activity("thread 7 5 5 40 S", "thread 7 5 5 40 S").isSuspended)
    #expect(try !activity("thread 7 5 5 40 S", "thread 7 6 6 41 S").isSuspended)
  }

  @Test(arguments: [
    "2026-03-01 14:00:00.123456 W | wal: sync duration of 1.2s, expected less than 1s",
    "1772366400.123456 host0 etcd[7]: sync duration of 1.2s, expected less than 1s",
    #"{"level":"warn","ts":"2026-03-01T13:00:00.123+0100","msg":"slow fdatasync","took":"1.2s"}"#,
    #"2026-03-01T12:00:00.1Z stderr F {"level":"warn","ts":"2026-03-01T12:00:00.1Z","msg":"slow fdatasync"}"#,
  ])
  func `A warning and its time are found in each format of the log`(line: String) throws {
    let log = try #require(MemberLogLines(lines("zone +0200\nreadable\nline \(line)")))
    #expect(log.warnings.map(\.warning) == [.slowSync])
    #expect(log.warnings.map(\.time.secondsSinceEpoch) == [1_772_366_400])
    #expect(MemberLogLines(lines("zone +0200")) == nil)
  }

  @Test func `Two readings of a histogram give the operations between them, also across a restart`() throws {
    func histogram(quick: Int, all: Int, seconds: Double) throws -> Histogram {
      let text = """
        # TYPE t histogram
        etcd_server_has_leader 1
        t_bucket{le="0.008"} \(quick)
        t_bucket{le="0.016"} \(quick)
        t_bucket{le="0.032"} \(all)
        t_bucket{le="+Inf"} \(all)
        t_sum \(seconds)
        """
      return try #require(MemberMetrics(Array(text.utf8))?.histogram("t"))
    }
    let (first, second) = (
      try histogram(quick: 990, all: 1000, seconds: 2), try histogram(quick: 995, all: 1020, seconds: 2.5)
    )
    let between = try #require(second.since(first))
    #expect(between.count == 20 && between.mean == 0.025 && between.slower(than: 0.01) == (0.016, 15))
    #expect(first.percentile99 == 0.008 && between.percentile99 == 0.032)
    #expect(first.since(second)?.count == 1000 && first.since(nil) == nil)
    #expect(MemberMetrics(Array("<html>".utf8)) == nil)
  }
}
