import Testing

@testable import QuorateCore

/// What is reported from a member's logs: the line that a reader would look for. The lines come from etcd 3.4.23 and
/// a kubelet.
@Suite struct MemberLogTests {
  private static let start =
    #"{"level":"info","ts":"2026-12-20T02:29:51.093Z","caller":"embed/etcd.go:305","msg":"starting an etcd server"}"#
  private static let ready =
    #"{"level":"info","ts":"2026-12-20T02:29:52.093Z","caller":"embed/serve.go:99","msg":"ready to serve client requests"}"#
  private static let damaged =
    #"{"level":"panic","ts":"2026-12-20T02:29:51.095Z","caller":"backend/backend.go:162","msg":"failed to open database","#
    + #""path":"/var/lib/etcd/member/snap/db","error":"invalid database","stacktrace":"go.etcd.io/etcd"}"#

  @Test(arguments: [
    (
      [start, damaged, "panic: failed to open database", "", "goroutine 47 [running]:"],
      "failed to open database: invalid database"
    ),
    (
      [
        "2026-12-20 02:29:51.603873 I | embed: initial cluster = ",
        "2026-12-20 02:29:51.604452 C | mvcc/backend: cannot open database at /d/member/snap/db (invalid database)",
        "panic: cannot open database at /d/member/snap/db (invalid database)",
      ], "mvcc/backend: cannot open database at /d/member/snap/db (invalid database)"
    ),
    (
      [
        start, "panic: freepages: failed to get all reachable pages (page 428: multiple references)", "", "goroutine 1",
      ],
      "freepages: failed to get all reachable pages (page 428: multiple references)"
    ),
    (
      ["flag provided but not defined: -frobnicate", "Usage:", "", "  etcd [flags]", "    Start an etcd server."],
      "flag provided but not defined: -frobnicate"
    ),
    (
      [#"invalid value "8GB" for flag -quota-backend-bytes: parse error"#, "Usage:"],
      #"invalid value "8GB" for flag -quota-backend-bytes: parse error"#
    ),
    (
      ["2026-12-20T02:29:51Z quorate: cannot start etcd: /usr/bin/etcd is not a program"],
      "cannot start etcd: /usr/bin/etcd is not a program"
    ),
  ])
  func `The line that ended etcd is the reason, in any logger's format`(_ lines: [String], _ reason: String) {
    #expect(MemberLog.reason(in: [lines.joined(separator: "\n")]) == reason)
  }

  @Test func `A full disk is named, although the next start fails on the log that it left`() {
    let full =
      #"{"level":"fatal","msg":"failed to save Raft hard state and entries","error":"no space left on device"}"#
    let repair = #"{"level":"fatal","msg":"failed to repair WAL","error":"unexpected EOF"}"#
    func cause(_ lines: String...) -> LoggedCause? {
      MemberTrouble(reason: MemberLog.reason(in: [lines.joined(separator: "\n")])).logged
    }
    #expect(cause(full, Self.start, repair) == .fullDisk)
    #expect(cause(full, Self.ready, repair) == nil && cause(full, Self.damaged) == .damagedData)
  }

  @Test func `What ended a member before it served again is in the past`() {
    #expect(MemberLog.reason(in: [[Self.damaged, Self.start, Self.ready].joined(separator: "\n")]) == nil)
    #expect(MemberLog.reason(in: [[Self.damaged, Self.start].joined(separator: "\n")]) != nil)
  }

  @Test func `If etcd never wrote a log, the kubelet's reason is given, not that it is waiting`() {
    let pulling =
      #"E1220 02:29:51.604452    1234 pod_workers.go:1298] "Error syncing pod, skipping" err="failed to \"StartContainer\" "#
      + #"for \"etcd\" with ErrImagePull: \"rpc error: code = NotFound desc = registry.k8s.io/etcd:9.9.9: not found\"" "#
      + #"pod="kube-system/etcd-infra0" podUID="0""#
    let waiting =
      #"E1220 02:30:01.604452    1234 pod_workers.go:1298] "Error syncing pod, skipping" err="failed to \"StartContainer\" "#
      + #"for \"etcd\" with ImagePullBackOff: \"Back-off pulling image\"" pod="kube-system/etcd-infra0""#
    #expect(
      MemberLog.reason(in: ["", [pulling, waiting].joined(separator: "\n")])
        == "ErrImagePull: rpc error: code = NotFound desc = registry.k8s.io/etcd:9.9.9: not found")
  }

  @Test func `Nothing in a host's log can move a terminal's cursor or fill a screen`() throws {
    let reason = try #require(MemberLog.reason(in: ["panic: \u{1B}[2J" + String(repeating: "x", count: 5000)]))
    #expect(!reason.contains("\u{1B}") && reason.count <= 300)
  }

  private static func zap(_ level: String, _ message: String, _ error: String = "") -> String {
    let error = error.isEmpty ? "" : #","error":"\#(error)""#
    return #"{"level":"\#(level)","ts":"2026-12-26T04:46:00.543Z","msg":"\#(message)"\#(error)}"#
  }

  private static let members = String(repeating: "&{ID:f2cdbf49216b5d56 PeerURLs:[https://10.0.0.6:2380]} ", count: 9)
  private static let closed = "accept tcp 127.0.0.1:2380: use of closed network connection"

  /// The ends of the logs of etcd 3.6.14 and 3.7.1 when they fail to start, shortened.
  private static let failedStarts: [(String, LoggedCause)] = [
    ("panic: cannot use none as id\n\ngoroutine 1 [running]:\ngo.etcd.io/raft/v3.newRaft(0x2d5c)", .damagedData),
    (
      "panic: runtime error: invalid memory address or nil pointer dereference\n[signal SIGSEGV: segmentation "
        + "violation]\n\ngoroutine 1 [running]:\ngo.etcd.io/etcd/server/v3/etcdserver.bootstrap({{0x7ffd, 0x6}, ...})",
      .damagedData
    ),
    ("unexpected fault address 0x7fb303e0d000\nfatal error: fault\n[signal SIGBUS: bus error code=0x2]", .damagedData),
    ("panic: assertion failed: Page expected to be: 13, but self identifies as 18446744073709551615", .damagedData),
    (zap("fatal", "discovery failed", "proto:\u{A0}cannot parse invalid wire-format data"), .damagedData),
    (zap("panic", "tocommit(228) is out of range [lastIndex(33)]. Was the raft log corrupted"), .damagedData),
    (
      "2026-12-26T04:46:22.296603Z\tpanic\tbackend/backend.go:1\tfailed to open database\t"
        + #"{"path": "/d/db", "error": "invalid database"}"# + "\npanic: failed to open database", .damagedData
    ),
    ("flag provided but not defined: -experimental-initial-corrupt-check\nUsage:", .flag),
    (zap("warn", "failed to verify flags", "cannot specify both flags: --experimental-initial-corrupt-check"), .flag),
    (zap("fatal", "discovery failed", "member f2cdbf49216b5d56 has already been bootstrapped"), .emptyData),
    (zap("fatal", "discovery failed", "incompatible with current running cluster"), .version),
    (zap("fatal", "discovery failed", #"version \"3.7.0\" is not supported"#), .version),
    (zap("fatal", "invalid downgrade; server version is lower than determined cluster version"), .version),
    (zap("fatal", "discovery failed", "error validating peerURLs {\(members)}: member count is unequal"), .memberList),
    (zap("fatal", "discovery failed", "listen tcp 127.0.0.1:2380: bind: address already in use"), .portTaken),
    (zap("fatal", "listener failed", "open /corrupt/server.crt: no such file or directory"), .missingFile),
    (
      zap("warn", "request cluster ID mismatch") + "\n" + zap("warn", "prober detected unhealthy status"), .otherCluster
    ),
    (zap("warn", "prober detected unhealthy status", "dial tcp 10.0.0.7:2380: i/o timeout"), .silentPeer),
    (
      zap("warn", "server error", "the member has been permanently removed from the cluster") + "\n"
        + zap("fatal", "listener failed", "server is stopping"), .removed
    ),
  ]

  @Test(arguments: failedStarts)
  func `Each way in which etcd fails to start gets its own cause`(_ log: String, _ cause: LoggedCause) {
    #expect(MemberTrouble(reason: MemberLog.reason(in: [log])).logged == cause)
  }

  @Test func `A crash elsewhere and a full disk are not damaged data`() {
    let crash =
      "panic: runtime error: invalid memory address or nil pointer dereference\n\ngo.etcd.io/etcd/lease.(*l).f()"
    for log in [crash, Self.zap("fatal", "failed to read WAL", "no space left on device")] {
      #expect(!MemberTrouble(reason: MemberLog.reason(in: [log])).isDataDamaged)
    }
  }

  @Test func `What etcd says when it is stopped in good order is no cause, nor is a harmless warning`() {
    let log = [
      Self.ready, Self.zap("warn", "simple token is not cryptographically signed"),
      Self.zap("error", "setting up serving from embedded etcd failed.", "http: Server closed"),
      Self.zap("error", "setting up serving from embedded etcd failed.", Self.closed),
    ]
    #expect(MemberLog.reason(in: [log.joined(separator: "\n")]) == nil)
  }

  @Test func `Damaged data and refused flags are told apart from other failures`() {
    #expect(MemberTrouble(reason: "failed to open database: invalid database").isDataDamaged)
    #expect(MemberTrouble(reason: "discovery failed: walpb: crc mismatch").isDataDamaged)
    #expect(!MemberTrouble(reason: "listen tcp 10.0.0.6:2380: bind: address already in use").isDataDamaged)
    #expect(!MemberTrouble(reason: "cannot access data directory: permission denied").isDataDamaged)
    #expect(MemberTrouble(reason: "flag provided but not defined: -x").isFlagRefused)
    #expect(!MemberTrouble(failure: "etcd ended with status 2").isFlagRefused)
  }
}
