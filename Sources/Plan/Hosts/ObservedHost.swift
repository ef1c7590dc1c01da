/// What a survey saw of one host. Nothing in it is a secret.
public struct ObservedHost: Sendable, Codable, Hashable {
  /// The id of the probe that runs `df`.
  package static let freeSpaceProbe = "core.free-space"
  package static let machineIDPath = "/etc/machine-id"

  /// The host's name.
  public var name: String
  /// The answers to all probes, Core's own and the plugins'.
  public var answers: ProbeAnswers
  /// SHA-256 of the public key of each private key that was found, by path; nil: the file has no usable key.
  public var keyFingerprints: [String: String?]
  /// The host key's fingerprint, if the transport has one.
  public var hostKeyFingerprint: String?
  /// How far the host's clock is ahead of the operator's, in seconds; negative: behind it. It is uncertain by half
  /// the survey's duration.
  public var clockOffsetSeconds: Double?

  /// Makes a value.
  public init(
    name: String, answers: ProbeAnswers = ProbeAnswers(), keyFingerprints: [String: String?] = [:],
    hostKeyFingerprint: String? = nil, clockOffsetSeconds: Double? = nil
  ) {
    self.name = name
    self.answers = answers
    self.keyFingerprints = keyFingerprints
    self.hostKeyFingerprint = hostKeyFingerprint
    self.clockOffsetSeconds = clockOffsetSeconds
  }

  /// The login user on the host.
  public var user: String? { answers.login?.user }

  /// `/etc/machine-id`.
  public var machineID: String? { answers.file(Self.machineIDPath).text?.trimmed }

  /// The addresses and ports with a listener.
  public var listeners: [NetworkEndpoint] { answers.listeners }

  /// Whether a program listens on an address and port.
  package func listens(on endpoint: NetworkEndpoint) -> Bool {
    listeners.contains { $0.port == endpoint.port && ($0.address == endpoint.address || $0.address.isUnspecified) }
  }

  /// The free space where etcd's data is, or will be, in bytes.
  public var freeBytes: Int? { fileSystems.last?.freeBytes }

  /// The free space where certificates and configuration are, or will be, in bytes; nil: it is not known.
  public var freeBytesForFiles: Int? { fileSystems.count > 1 ? fileSystems.first?.freeBytes : nil }

  /// What `df` said of the folder for files, then of the one for data; empty if it did not answer for both.
  package var fileSystems: [(freeBytes: Int?, mountPoint: String)] {
    let lines = answers.output(Self.freeSpaceProbe)?.split(separator: "\n") ?? []
    return lines.filter { !$0.hasPrefix("Filesystem") }.map { line in
      let fields = line.split(separator: " ", omittingEmptySubsequences: true)
      // The mount point follows the capacity, and may contain blanks.
      let mountPoint = line.firstRange(of: "% ").map { String(line[$0.upperBound...]).trimmed }
      return (fields.count >= 4 ? Int(fields[3]).map { $0 * 1024 } : nil, mountPoint ?? "/")
    }
  }

  /// What the host keeps of the cluster's identity.
  public func record(_ layout: HostLayout) -> MemberRecord? {
    answers.file(layout.memberRecord).content.flatMap(MemberRecord.init(json:))
  }

  /// The restore that is under way there; nil: none is.
  public func restore(_ layout: HostLayout) -> RestoreRecord? {
    answers.file(layout.restoreRecord).content.flatMap(RestoreRecord.init(json:))
  }

  /// The certificates that were asked for with keys that are there, and are not issued yet.
  public func pending(_ layout: HostLayout) -> [CertificateRole: PendingRequest] {
    var found: [CertificateRole: PendingRequest] = [:]
    for role in CertificateRole.allCases {
      let key = layout.pendingKey(role)
      guard let content = answers.file(layout.pendingRequest(role)).content,
        let request = PendingRequest(json: content), answers.file(key).kind == .regular,
        case .some(.some(request.publicKeyFingerprint)) = keyFingerprints[key]
      else { continue }
      found[role] = request
    }
    return found
  }

  /// Whether etcd's data folder has a member's data. Its log decides, as it does for etcd: a member without one
  /// starts as a new member, whatever else is there (etcd `server/storage/wal/util.go`, `Exist`).
  public func hasData(_ layout: HostLayout) -> Bool {
    answers.folder(layout.walFolder)?.contains { $0.hasSuffix(".wal") } == true
  }

  /// The folder on the way to a member's log that the login user cannot enter: what is in it is unknown.
  package func closedDataFolder(_ layout: HostLayout) -> String? {
    guard let login = answers.login, login.user != "root", !hasData(layout) else { return nil }
    return [layout.dataFolder, layout.dataFolder + "/member", layout.walFolder].first { path in
      answers.file(path).kind == .folder && answers.file(path).keepsOut(login)
    }
  }

  /// Whether anything is left in the place of a member's data, with or without a log. It is set aside before other
  /// data comes there.
  package func hasRemains(_ layout: HostLayout) -> Bool { answers.folder(layout.dataFolder + "/member") != nil }

  /// Whether a member's database is there, which may be all that is left of its data.
  package func hasDatabase(_ layout: HostLayout) -> Bool { answers.file(layout.databaseFile).kind == .regular }

  /// Whether the host is a control-plane node with kubeadm's own (stacked) member.
  package func hasStackedMember(_ host: HostSpec) -> Bool {
    let manifests = answers.folder(host.layout.manifestsFolder) ?? []
    // With systemd-etcd, a member of Quorate's may share its host with an API server.
    return manifests.contains("kube-apiserver.yaml")
      && (manifests.contains("etcd.yaml") || hasData(host.layout) && host.adopted == nil) && record(host.layout) == nil
  }
}

extension String {
  /// The text without blanks and line ends around it.
  package var trimmed: String {
    var text = Substring(self)
    while let first = text.first, first.isWhitespace { text.removeFirst() }
    while let last = text.last, last.isWhitespace { text.removeLast() }
    return String(text)
  }
}

extension ObservedFile {
  /// Whether this is a folder that a user cannot pass. One that its group may pass does not count: the user may be in it, or
  /// named in an access control list, which shows there as well (acl(5)).
  package func keepsOut(_ user: FileOwner) -> Bool {
    kind == .folder && mode & 0o011 == 0 && owner.user != user.user && user.user != "root"
  }
}
