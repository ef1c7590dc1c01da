extension Finding {
  /// What a finding or a failure is about. Plans, runs and commands decide by this, never by the code, which is a name for
  /// people and scripts.
  package enum Subject: Sendable, Hashable {
    /// A host that cannot be reached.
    case connection(Connection)
    /// Which cluster the hosts are of.
    case cluster(Cluster)
    /// One host.
    case host(Host)
    /// What hosts have to do with each other.
    case hosts
    /// Which version of Kubernetes the hosts have.
    case kubernetes
    /// Data of an unknown owner.
    case foreignData
    /// A member, as its service manager has it.
    case member(Member)
    /// The CA.
    case authority(Authority)
    /// The CA's files are not where a rotation left them.
    case misplacedAuthority
    /// What the members say, and how they would be run.
    case etcd(Etcd)
    /// Another version of etcd.
    case upgrade
    /// A restore.
    case restore
    /// The cause of an alarm.
    case alarmCause
    /// That the cluster stops for a while.
    case downtime
    /// The gate before a member.
    case gate
    /// The lock of a run that is at work.
    case lock
    /// A certificate that is issued later.
    case pendingCertificate
    /// A snapshot.
    case snapshot(Snapshot)
    /// The configuration.
    case configuration(Configuration)
    /// A plugin cannot be loaded, or has failed.
    case plugin
    /// A change on the control plane that is left to the user.
    case openChange
    /// Anything else about the control plane.
    case controlPlane
    /// That a cluster which is adopted is kubeadm's own.
    case stacked
    /// The command line.
    case usage
    /// Anything else: it matters to every verb.
    case other

    package enum Connection: Sendable, Hashable {
      /// The host cannot be reached, or does not answer in time.
      case unreachable
      /// It was lost, or cannot be made for another reason.
      case lost
      /// The user ended it.
      case cancelled
    }

    package enum Configuration: Sendable, Hashable {
      /// It has an even number of hosts.
      case evenHosts
      /// It is not valid YAML.
      case yaml
      /// It names a plugin that was not found.
      case unknownPlugin
      case other
    }

    package enum Cluster: Sendable, Hashable {
      /// The hosts' records name several.
      case split
      /// A host has a member of the cluster that this one replaced.
      case leftBehind
      /// Some hosts had no part in its founding.
      case halfFounded
      case other
    }

    package enum Host: Sendable, Hashable {
      /// It is another cluster's, or another member's.
      case otherOwner
      /// Another etcd, or other pods, run there.
      case otherPrograms
      /// It is a node of a Kubernetes cluster.
      case kubernetesNode
      /// Who logs in there has not the rights of the files' owner.
      case rights
      case clock
      /// It lacks something that Quorate can install, if the user wants that.
      case lacks
      /// A disk is full, or will be.
      case room
      /// The disk for etcd's data is not mounted.
      case unmounted
      /// It cannot reach the peer port of another host.
      case peerPort
      /// Files are not as the program was told that they are.
      case unexpected
      /// It was changed since it was read.
      case changed
      /// The run has lost its lock there.
      case lostLock
      /// Files could not be made ready; none was put into place.
      case notPrepared
      /// Its member did not come up.
      case awaiting
      /// Its member did not show its new certificate.
      case notServed
      /// A command of the user's failed before anything else was done there.
      case spared
      /// Its runtime rejects an archive of images.
      case rejectedImages
      /// Its member still runs in the unit that it is adopted from.
      case takenOver
      case other
    }

    package enum Member: Sendable, Hashable {
      /// Another service manager than the configuration's runs it.
      case otherServiceManager
      /// It is started again and again.
      case failing
      /// It runs with other arguments than its manifest has.
      case otherArguments
      /// It does not run.
      case notRunning
      /// Its service manager refuses to start it.
      case refused
      /// It was stopped for work on its host.
      case paused
      /// Its data is gone, cannot be read, or was set aside when it was removed.
      case lostData
      case other
    }

    package enum Authority: Sendable, Hashable {
      /// A host has another one.
      case foreign
      /// It is being replaced.
      case rotating
      /// Its key is on a host where it does not belong.
      case keyAstray
      case expired
      case unreadable
      case other
    }

    package enum Etcd: Sendable, Hashable {
      /// A flag that members would be started with.
      case flag
      /// Which version members run, or would.
      case version
      /// The members are in several clusters.
      case split
      /// They do not agree on who the members are.
      case listsDiffer
      /// A member is reached at another address than the configuration's.
      case peerAddress
      case alarm
      /// The members refuse to answer.
      case denied
      /// A member is not a host of the configuration.
      case notConfigured
      /// A host of the configuration is not a member.
      case missing
      /// A member does not answer, or is not healthy.
      case notServing
      /// There is no quorum, or no leader that all follow.
      case noQuorum
      /// No member says who the members are.
      case membersUnknown
      /// A snapshot could not be taken.
      case noSnapshot
      case other
    }

    package enum Snapshot: Sendable, Hashable {
      /// The user's own program failed that it goes through.
      case program
      /// Its member is stopped.
      case memberStopped
      /// It may not be removed yet.
      case locked
      /// Its store does not answer.
      case storeSilent
      /// Something has its name already.
      case nameTaken
      /// Nothing can be restored from it.
      case useless
      /// It went through a program, and none is given that undoes it.
      case encrypted
      /// A file or pipe of this machine cannot be read or written.
      case localFile
      /// Its store does not allow it.
      case denied
      case other
    }
  }

  /// What it is about.
  package var subject: Subject { Subject(code: code) }

  /// Whether it is about the way to a host.
  package var isOfConnection: Bool { if case .connection = subject { true } else { false } }

  /// Whether it is about the control plane.
  package var isOfControlPlane: Bool { subject == .controlPlane || subject == .openChange }

  /// Whether a service manager says it of a member.
  package var isOfMember: Bool { if case .member = subject { true } else { false } }
}

extension Finding.Subject {
  /// The subject of a code, which may come from a saved plan or a plugin.
  package init(code: String) {
    let known = FindingCode(rawValue: code) ?? FindingCode.extensible.first { code.hasPrefix($0.rawValue) }
    self = known?.subject ?? Self.areas.first { code.hasPrefix($0.prefix) }?.subject ?? .other
  }

  /// The subjects of codes without a ``FindingCode``. The first match counts.
  private static let areas: [(prefix: String, subject: Self)] = [
    ("transport.", .connection(.lost)), ("cluster.", .cluster(.other)), ("host.other-", .host(.otherPrograms)),
    ("host.not-", .host(.rights)), ("host.", .host(.other)), ("hosts.", .hosts), ("kubernetes.", .kubernetes),
    ("member.", .member(.other)), ("ca.", .authority(.other)), ("etcd.flag-", .etcd(.flag)), ("etcd.", .etcd(.other)),
    ("upgrade.", .upgrade), ("restore.", .restore), ("alarm.", .alarmCause), ("snapshot.", .snapshot(.other)),
    ("config.yaml.", .configuration(.yaml)), ("config.", .configuration(.other)), ("plugin.", .plugin),
    ("control-plane.", .controlPlane), ("usage.", .usage),
  ]
}

extension RunFailure {
  /// What it is about.
  package var subject: Finding.Subject { Finding.Subject(code: code) }

  /// Whether the connection to the host failed, and not because the user ended it.
  package var isOfLostHost: Bool { subject == .connection(.lost) || subject == .connection(.unreachable) }
}
