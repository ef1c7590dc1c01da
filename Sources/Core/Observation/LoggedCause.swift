/// The kind of fault that a line of etcd's log reports. The phrases are those of etcd 3.4 to 3.7.
enum LoggedCause: CaseIterable {
  // The first kind that fits counts: a flag's name may contain any word, and a full disk is no damage.
  case flag
  case fullDisk
  case failingDisk
  case permission
  case damagedData
  case differentData
  case emptyData
  case otherCluster
  case removed
  case version
  case memberList
  case portTaken
  case missingFile
  case certificate
  case slowDisk
  case silentPeer

  /// Nil if the line is of no known kind.
  init?(_ line: String) {
    let text = line.lowercased()
    guard let kind = Self.allCases.first(where: { $0.phrases.contains { text.contains($0) } }) else { return nil }
    self = kind
  }

  private var phrases: [String] {
    switch self {
    case .flag: ["flag provided but not defined", "for flag ", "verify flags", "verifying flags"]
    case .fullDisk: ["no space left on device", "disk quota exceeded"]
    case .failingDisk: ["input/output error", "read-only file system"]
    case .permission: ["permission denied"]
    case .damagedData:
      // bbolt (`db.go`, `freelist.go`). It maps the database into memory, so a file that is too short ends in SIGBUS.
      [
        "invalid database", "checksum error", "freepages", "already freed", "page expected to be", "invalid page type",
        "file size too small", "sigbus", "(in bbolt.",
      ]
        // The write-ahead log (`server/storage/wal`). One without its first record has no member id: raft refuses that,
        // and 3.7 crashes on it.
        + [
          "crc mismatch", "wal: file not found", "wal: slice bounds", "wal: max entry size", "read wal error",
          "failed to read wal", "invalid wire-format data", "proto: illegal", "cannot use none as id",
          "nil pointer dereference (in etcdserver.bootstrap)",
        ]
        // raft (`log.go`).
        + ["tocommit(", "failed to find database snapshot file", "snapshot file doesn't exist"]
    // The check at the start (`corrupt.go`). It does not tell whose data is wrong.
    case .differentData: ["data inconsistency"]
    case .emptyData: ["has already been bootstrapped"]
    case .otherCluster: ["cluster id mismatch"]
    case .removed: ["permanently removed"]
    case .version:
      ["invalid downgrade", "cannot be downgraded", "incompatible with current running cluster", "\" is not supported"]
    case .memberList: ["error validating peerurls"]
    case .portTaken: ["address already in use"]
    case .missingFile: ["no such file or directory"]
    case .certificate: ["x509: ", "tls: bad certificate", "tls: expired certificate", "tls: unknown certificate"]
    case .slowDisk: ["slow fdatasync", "wal: sync duration of"]
    case .silentPeer: ["prober detected unhealthy status", "could not connect: ", "failed to reach the peer url"]
    }
  }

  /// What helps; nil if that depends on the other members. None of it touches data.
  ///
  /// - Parameter retry: What to do once the cause is fixed: `run quorate apply`.
  func fix(then retry: String) -> String? {
    switch self {
    case .flag: "correct the flag in the configuration, then \(retry)"
    case .fullDisk: "free some space on its data disk, but delete none of etcd's files; then \(retry)"
    case .failingDisk: "check its data disk on the host (dmesg), then \(retry)"
    case .permission: "give the member's user access to that path, then \(retry)"
    case .damagedData, .differentData, .emptyData, .otherCluster: nil
    case .removed: "the cluster has removed this member; check that the configuration is the current one"
    case .version: "give the member the version of etcd that the others run, then \(retry); its data is not at fault"
    case .memberList: "check that the configuration has all members of the cluster (quorate status), then \(retry)"
    case .portTaken: "stop the program that has the port (ss -ltnp shows it), then \(retry)"
    case .missingFile: "correct the path if it is in `extraArgs`, then \(retry); that also writes missing certificates"
    case .certificate: "quorate certs check says which certificate is at fault"
    case .slowDisk: "its data disk is too slow: take other load off it, or use a faster one"
    case .silentPeer: ""
    }
  }
}
