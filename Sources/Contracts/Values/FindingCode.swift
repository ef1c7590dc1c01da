/// The codes that something is decided by, each with its subject. They are used by name, and never spelled elsewhere.
package enum FindingCode: String, Sendable, CaseIterable {
  case transportUnreachable = "transport.unreachable"
  case transportTimedOut = "transport.timed-out"
  case transportCancelled = "transport.cancelled"
  case clusterSplit = "cluster.split"
  case clusterLeftBehind = "cluster.left-behind"
  case clusterHalfFounded = "cluster.half-founded"
  case hostOtherCluster = "host.other-cluster"
  case hostOtherMember = "host.other-member"
  case hostOtherEtcd = "host.other-etcd"
  case hostOtherStaticPods = "host.other-static-pods"
  case hostKubernetesNode = "host.kubernetes-node"
  case hostNotRoot = "host.not-root"
  case hostNotOwner = "host.not-owner"
  case hostClock = "host.clock"
  case hostNoKubelet = "host.no-kubelet"
  case hostNoRuntime = "host.no-runtime"
  case hostNoEtcd = "host.no-etcd"
  case hostNoImage = "host.no-image"
  case hostSwap = "host.swap"
  case hostDisk = "host.disk"
  case hostUnmounted = "host.unmounted"
  case hostPeerPort = "host.peer-port"
  case hostExpect = "host.expect"
  case hostChanged = "host.changed"
  case hostHolding = "host.holding"
  case hostMakefolder = "host.makefolder"
  case hostStage = "host.stage"
  case hostPut = "host.put"
  case hostStream = "host.stream"
  case hostAwait = "host.await"
  case hostServed = "host.served"
  case hostImport = "host.import"
  case hostTakenOver = "host.taken-over"
  case operatorNotBegun = "operator.not-begun"
  case dataForeign = "data.foreign"
  case memberOtherServiceManager = "member.other-service-manager"
  case memberFailing = "member.failing"
  case memberOtherArguments = "member.other-arguments"
  case memberNotRunning = "member.not-running"
  case memberRefused = "member.refused"
  case memberPaused = "member.paused"
  case memberDataLost = "member.data-lost"
  case memberDataUnreadable = "member.data-unreadable"
  case memberOtherData = "member.other-data"
  case memberRemoved = "member.removed"
  case memberUnsupervised = "member.unsupervised"
  case caForeign = "ca.foreign"
  case caRotation = "ca.rotation"
  case caKeyAstray = "ca.key-astray"
  case caKeyMissing = "ca.key-missing"
  case caExpired = "ca.expired"
  case caUnreadable = "ca.unreadable"
  case rotationMisplaced = "rotation.misplaced"
  case etcdProgram = "etcd.program"
  case etcdVersion = "etcd.version"
  case etcdFaultyRelease = "etcd.faulty-release"
  case etcdClusterSplit = "etcd.cluster-split"
  case etcdListsDiffer = "etcd.lists-differ"
  case etcdMemberPeerURL = "etcd.member-peer-url"
  case etcdAlarm = "etcd.alarm"
  case etcdDenied = "etcd.denied"
  case etcdMemberNotConfigured = "etcd.member-not-configured"
  case etcdMemberMissing = "etcd.member-missing"
  case etcdMemberUnreachable = "etcd.member-unreachable"
  case etcdMemberUnhealthy = "etcd.member-unhealthy"
  case etcdMemberSilent = "etcd.member-silent"
  case etcdQuorumLost = "etcd.quorum-lost"
  case etcdNoLeader = "etcd.no-leader"
  case etcdLeadersDiffer = "etcd.leaders-differ"
  case etcdMembersUnknown = "etcd.members-unknown"
  case etcdSnapshotFailed = "etcd.snapshot-failed"
  case membersDowntime = "members.downtime"
  case membersVoterDown = "members.voter-down"
  case gateClosed = "gate.closed"
  case runLocked = "run.locked"
  case issuerPending = "issuer.pending"
  case snapshotCommand = "snapshot.command"
  case snapshotMemberStopped = "snapshot.member-stopped"
  case snapshotLocked = "snapshot.locked"
  case snapshotUnreachable = "snapshot.unreachable"
  case snapshotBusy = "snapshot.busy"
  case snapshotExists = "snapshot.exists"
  case snapshotDamaged = "snapshot.damaged"
  case snapshotNotProven = "snapshot.not-proven"
  case snapshotOther = "snapshot.other"
  case snapshotEncrypted = "snapshot.encrypted"
  case snapshotFile = "snapshot.file"
  case snapshotDenied = "snapshot.denied"
  case configHostsEven = "config.hosts.even"
  case configUnknownPlugin = "config.unknown-plugin"
  case configUnknownKey = "config.unknown-key"
  case controlPlaneOpen = "control-plane.open"
  case adoptStacked = "adopt.stacked"
  case adoptListener = "adopt.listener"

  /// Codes that plugins may extend, as in `host.disk-readonly`.
  static let extensible: [Self] = [
    .hostOtherCluster, .hostOtherMember, .hostKubernetesNode, .hostClock, .hostDisk, .dataForeign,
    .memberOtherServiceManager, .caUnreadable, .etcdClusterSplit, .etcdListsDiffer,
  ]

  /// The code without its area: `hosts.even` of `config.hosts.even`.
  package var name: String { String(rawValue.drop { $0 != "." }.dropFirst()) }

  package var subject: Finding.Subject {
    switch self {
    case .transportUnreachable, .transportTimedOut: .connection(.unreachable)
    case .transportCancelled: .connection(.cancelled)
    case .clusterSplit: .cluster(.split)
    case .clusterLeftBehind: .cluster(.leftBehind)
    case .clusterHalfFounded: .cluster(.halfFounded)
    case .hostOtherCluster, .hostOtherMember: .host(.otherOwner)
    case .hostOtherEtcd, .hostOtherStaticPods: .host(.otherPrograms)
    case .hostKubernetesNode: .host(.kubernetesNode)
    case .hostNotRoot, .hostNotOwner: .host(.rights)
    case .hostClock: .host(.clock)
    case .hostNoKubelet, .hostNoRuntime, .hostNoEtcd, .hostNoImage, .hostSwap: .host(.lacks)
    case .hostDisk: .host(.room)
    case .hostUnmounted: .host(.unmounted)
    case .hostPeerPort: .host(.peerPort)
    case .hostExpect: .host(.unexpected)
    case .hostChanged: .host(.changed)
    case .hostHolding: .host(.lostLock)
    case .hostMakefolder, .hostStage, .hostPut, .hostStream: .host(.notPrepared)
    case .hostAwait: .host(.awaiting)
    case .hostServed: .host(.notServed)
    case .hostImport: .host(.rejectedImages)
    case .hostTakenOver: .host(.takenOver)
    case .operatorNotBegun: .host(.spared)
    case .dataForeign: .foreignData
    case .memberOtherServiceManager: .member(.otherServiceManager)
    case .memberFailing: .member(.failing)
    case .memberOtherArguments: .member(.otherArguments)
    case .memberNotRunning: .member(.notRunning)
    case .memberRefused: .member(.refused)
    case .memberPaused: .member(.paused)
    case .memberDataLost, .memberDataUnreadable, .memberOtherData, .memberRemoved: .member(.lostData)
    case .memberUnsupervised: .member(.other)
    case .caForeign: .authority(.foreign)
    case .caRotation: .authority(.rotating)
    case .caKeyAstray: .authority(.keyAstray)
    case .caKeyMissing: .authority(.other)
    case .caExpired: .authority(.expired)
    case .caUnreadable: .authority(.unreadable)
    case .rotationMisplaced: .misplacedAuthority
    case .etcdProgram, .etcdVersion, .etcdFaultyRelease: .etcd(.version)
    case .etcdClusterSplit: .etcd(.split)
    case .etcdListsDiffer: .etcd(.listsDiffer)
    case .etcdMemberPeerURL: .etcd(.peerAddress)
    case .etcdAlarm: .etcd(.alarm)
    case .etcdDenied: .etcd(.denied)
    case .etcdMemberNotConfigured: .etcd(.notConfigured)
    case .etcdMemberMissing: .etcd(.missing)
    case .etcdMemberUnreachable, .etcdMemberUnhealthy, .etcdMemberSilent: .etcd(.notServing)
    case .etcdQuorumLost, .etcdNoLeader, .etcdLeadersDiffer: .etcd(.noQuorum)
    case .etcdMembersUnknown: .etcd(.membersUnknown)
    case .etcdSnapshotFailed: .etcd(.noSnapshot)
    case .membersDowntime: .downtime
    case .membersVoterDown: .other
    case .gateClosed: .gate
    case .runLocked: .lock
    case .issuerPending: .pendingCertificate
    case .snapshotCommand: .snapshot(.program)
    case .snapshotMemberStopped: .snapshot(.memberStopped)
    case .snapshotLocked: .snapshot(.locked)
    case .snapshotUnreachable: .snapshot(.storeSilent)
    case .snapshotBusy: .snapshot(.other)
    case .snapshotExists: .snapshot(.nameTaken)
    case .snapshotDamaged, .snapshotNotProven, .snapshotOther: .snapshot(.useless)
    case .snapshotEncrypted: .snapshot(.encrypted)
    case .snapshotFile: .snapshot(.localFile)
    case .snapshotDenied: .snapshot(.denied)
    case .configHostsEven: .configuration(.evenHosts)
    case .configUnknownPlugin: .configuration(.unknownPlugin)
    case .configUnknownKey: .configuration(.other)
    case .controlPlaneOpen: .openChange
    case .adoptStacked: .stacked
    case .adoptListener: .other
    }
  }
}

extension Finding {
  package init(
    _ severity: Severity, code: FindingCode, host: String? = nil, position: SourcePosition? = nil, what: String,
    why: String = "", fix: String = ""
  ) {
    self.init(severity, code: code.rawValue, host: host, position: position, what: what, why: why, fix: fix)
  }
}

extension RunFailure {
  package init(host: String? = nil, code: FindingCode, what: String, why: String, fix: String = "") {
    self.init(host: host, code: code.rawValue, what: what, why: why, fix: fix)
  }
}
