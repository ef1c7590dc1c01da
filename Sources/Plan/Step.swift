/// One thing that is done on a host.
public enum Step: Sendable, Codable, Hashable {
  /// Says what the steps after it install. It does nothing itself.
  case install(HostInstallation.Item)
  /// Makes a folder, or corrects its mode.
  case makeFolder(path: String, mode: UInt16, owner: FileOwner?)
  /// Writes a file: staged, synced, renamed into place.
  case write(FileChange)
  /// Corrects a file's mode and owner.
  case setAttributes(path: String, mode: UInt16, owner: FileOwner?, seen: ObservedFile, reasons: [String])
  /// Finishes a replacement that was interrupted, from its staged copies.
  case resumeStaged(folder: String)
  /// Removes staged copies of an interrupted run that never became complete.
  case discardStaged(folder: String)
  /// Removes a file.
  case remove(path: String, seen: ObservedFile, reasons: [String])
  /// Runs a service manager's command.
  case execute(HostCommand)
  /// Runs a user's command; its output is kept.
  case run(HostCommand)
  /// Runs a user's command on the operator's machine; its output is kept. What comes
  /// before it on the host is done by then.
  case runHere(OperatorCommand)
  /// Waits, on the host, until the member answers alone that it is healthy; `restarted`: and was restarted since
  /// this stage began there. If the service manager says by which command (``ServiceReply/instance``), it is another
  /// instance that answers then; else one whose process started since. One that is not restarted for a minute and a half
  /// counts as well, since a kubelet may find nothing to do, unless it is to be restarted `surely`.
  case awaitHealth(
    endpoint: NetworkEndpoint, seconds: Int, restarted: Bool, instance: HostCommand? = nil, surely: Bool? = nil)
  /// Waits until a listener of the member shows this certificate in its handshake; the staged copies of its pair stay
  /// until then. etcd reads its files at every handshake (etcd `pkg/transport/listener.go`).
  case awaitServed(endpoint: NetworkEndpoint, certificate: String)
  /// Waits until a listener of the member names, in its handshake, the CAs of a file as those that it takes certificates
  /// from: Go's TLS servers send the names of the CAs that they read when they started.
  case awaitTrust(endpoint: NetworkEndpoint, authorities: String)
  /// A call to etcd from the operator's side. What comes before it on the host is done by
  /// then, in a program of its own.
  case etcd(EtcdChange)
  /// Brings the snapshot that is restored onto the host.
  case receive(SnapshotUpload)

  /// Reboots the host, and waits until it is back.
  package static let reboot = Step.execute(
    HostCommand(
      ["sh", "-c", "if command -v systemctl >/dev/null; then systemctl reboot; else reboot; fi 2>&1"],
      summary: "reboot the host, and wait until it is back"))

  /// Whether it waits until the member is healthy.
  package var awaitsHealth: Bool { if case .awaitHealth = self { true } else { false } }

  /// Whether the member of the host may stop answering because of it: a command of the service manager or the user's may
  /// do anything.
  package var mayStopMember: Bool {
    switch self {
    case .execute, .run, .runHere: true
    default: stopsMember
    }
  }

  /// Whether the member of the host surely stops answering for a while because of it: leadership is transferred first.
  package var stopsMember: Bool {
    switch self {
    case .awaitHealth(_, _, let restarted, _, _): restarted
    case .etcd(.remove), .reboot: true
    case .etcd(let change): change.isDisruptive
    default: false
    }
  }
}

/// A file that is written.
public struct FileChange: Sendable, Codable, Hashable {
  /// What should be there.
  public var file: DesiredFile
  /// What was there.
  public var seen: ObservedFile
  /// Whether its content must not be shown.
  public var isSecret: Bool
  /// Of a private key that is there, the SHA-256 of its public key, lower-case hexadecimal; nil if none was read.
  public var seenKey: String?
  /// Why it is written.
  public var reasons: [String]

  /// Makes a change.
  public init(
    file: DesiredFile, seen: ObservedFile, isSecret: Bool = false, seenKey: String? = nil, reasons: [String] = []
  ) {
    self.seenKey = seenKey
    self.file = file
    self.seen = seen
    self.isSecret = isSecret
    self.reasons = reasons
  }

  /// Whether the file is new.
  public var isAddition: Bool { seen.kind == .absent }
}

/// A snapshot to upload to a host.
public struct SnapshotUpload: Sendable, Codable, Hashable {
  /// Where it will be.
  public var path: String
  /// Its size, in bytes.
  public var bytes: Int64
  /// Its checksum (``EtcdSnapshot/sha256``): the file may be another one by the time it is sent.
  public var sha256: String

  package init(path: String, bytes: Int64, sha256: String) {
    (self.path, self.bytes, self.sha256) = (path, bytes, sha256)
  }
}
