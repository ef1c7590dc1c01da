/// Everything a run will do, as a value: what `plan` prints is what `apply` carries out.
///
/// A plan contains no private key, and no certificate that does not exist yet; those are named slots. It is bound to
/// what the survey saw: each change has the fingerprint of what it replaces, and the host checks it again.
public struct Plan: Sendable, Codable, Hashable {
  /// The version of the format that this program writes and reads.
  public static let currentFormat = 1

  /// The version of this plan's format.
  public var format: Int
  /// What the plan is for.
  public var goal: Goal
  /// The cluster it was made for.
  public var spec: ClusterSpec
  /// etcd's `--initial-cluster-token`.
  public var token: String
  /// When it was made.
  public var madeAt: Instant
  /// The CA that certificates are issued from.
  public var authority: AuthorityPlan
  /// The stages, each after those it names.
  public var stages: [Stage]
  /// What was found; with an error among them nothing is carried out.
  public var findings: [Finding]
  /// The files on each host that are as they should be already, by host name.
  public var alreadyRight: [String: [String]]
  /// The pipeline, and what else was chosen; nil: the whole goal.
  public var selection: StageSelection?
  /// Work that is left out: because of the selection, or because its hosts are in trouble.
  public var leftOut: [LeftOutStage] = []
  /// Whether the members' health is judged at the end.
  public var looksAtHealth = true
  /// The old CA, PEM, if the plan replaces it; nil: it does not.
  public var oldAuthority: [UInt8]?
  /// Hosts that are no longer in the specification, or not yet, but that the plan involves.
  public var otherHosts: [HostSpec] = []
  /// How to find out on each host why its member does not come up, by host name; nil: unknown when the plan was made.
  public var diagnoses: [String: MemberDiagnosis]?
  /// True if its request takes data away.
  package var losesData: Bool?

  /// Makes a plan.
  public init(
    goal: Goal, spec: ClusterSpec, token: String, madeAt: Instant, authority: AuthorityPlan, stages: [Stage],
    findings: [Finding], alreadyRight: [String: [String]]
  ) {
    format = Self.currentFormat
    self.goal = goal
    self.spec = spec
    self.token = token
    self.madeAt = madeAt
    self.authority = authority
    self.stages = stages
    self.findings = findings
    self.alreadyRight = alreadyRight
  }

  /// Whether it is only a first part: it finishes what an interrupted run left staged, or installs what hosts lack
  /// (``onlyInstalls``). Then the hosts are looked at again, and another plan follows it.
  public var onlyResumes: Bool { stages.map(\.id) == [.resuming] || onlyInstalls }

  /// Whether it only installs what hosts lack; another plan follows it.
  public var onlyInstalls: Bool { stages.map(\.id) == [.installing] }

  /// All hosts that the plan has to do with.
  public var hosts: [HostSpec] { spec.hosts + otherHosts }

  /// Whether it founds the cluster.
  package var foundsCluster: Bool { stages.contains { $0.rules.contains(.asksMembersForIDs) } }

  /// Whether there is nothing to do.
  public var isEmpty: Bool { stages.isEmpty }

  /// Whether it changes anything, not counting a pipeline's own commands.
  public var hasChanges: Bool { stages.contains { $0.command == nil } }

  /// Whether an error among the findings forbids carrying it out.
  public var isRefused: Bool { findings.contains { $0.severity == .error } }

  /// The stages, cut down to what one host gets, in order.
  public func steps(for host: String) -> [(stage: Stage, steps: [Step])] {
    stages.compactMap { stage in
      stage.hosts.first { $0.host == host }.map { (stage, $0.steps) }
    }
  }
}

/// How a stage is rolled out. It is a type, not a flag: everything after founding goes one at a time.
public enum Rollout: Sendable, Codable, Hashable {
  /// On all hosts at once. Only for what cannot stop a running member, for founding, and for a cluster that is down
  /// or goes down as a whole.
  case together
  /// On one host at a time, each behind the gate. If none of a host's steps can stop its member, no downtime need be
  /// accepted. If they stop the member for a while and it leads, another member that serves is made leader first.
  case oneAtATime(gate: GateRule)
}

/// What must hold of the other members before one is touched.
public struct GateRule: Sendable, Codable, Hashable {
  /// Whether a cluster of one or two members, which has no margin, may be interrupted.
  public var acceptsDowntime: Bool
  /// Whether the steps after the gate clear an alarm, which closes it to everything else.
  public var clearsAlarms: Bool
  /// Whether the member stops answering during the steps after the gate. If it does not, it counts as one that
  /// serves.
  public var disturbs = true
  /// Whether a learner that has not caught up closes it (``HealthGate/mindsLearners``).
  public var mindsLearners = true

  /// Makes a rule.
  public init(acceptsDowntime: Bool = false, clearsAlarms: Bool = false) {
    self.acceptsDowntime = acceptsDowntime
    self.clearsAlarms = clearsAlarms
  }
}

/// The steps of one host in one stage.
public struct HostSteps: Sendable, Codable, Hashable {
  /// The host's name; for a pipeline's command on the operator's machine, ``PipelineCommand/operatorName``.
  public var host: String
  /// What is done there, in order.
  public var steps: [Step]
  /// What undoes the changes in etcd if one of the later ``steps`` fails. Not carried out if the user stopped the
  /// run, because the next run continues then.
  public var undo: [Step] = []
  /// In ``Stage/undoing``, what each step rolls back: the index of a step among ``ownSteps`` of the host's turn. A step is
  /// carried out only if the turn got that far. Nil in plans of earlier versions.
  package var takesBack: [Int]?
  /// The entries in the host's list of owed commands that stand from the start of this turn until it is done.
  package var owes: [String]?

  /// Makes a value.
  public init(host: String, steps: [Step]) {
    self.host = host
    self.steps = steps
  }
}

/// A certificate to be issued, with a new key, and the slots that hold both.
public struct CertificateOrder: Sendable, Codable, Hashable {
  /// The host that will use it.
  public var host: String
  /// Which certificate.
  public var role: CertificateRole
  /// What it must say.
  public var profile: CertificateProfile
  /// Why it is needed.
  public var reasons: [String]
  /// What was asked for already, with a key that is on the host; nil: a new key is made.
  public var pending: PendingRequest?

  /// Makes an order.
  public init(
    host: String, role: CertificateRole, profile: CertificateProfile, reasons: [String],
    pending: PendingRequest? = nil
  ) {
    self.host = host
    self.role = role
    self.profile = profile
    self.reasons = reasons
    self.pending = pending
  }

  /// The order's id, and the beginning of its slots' names.
  public var id: String { "\(host)/\(role.rawValue)" }
  /// The slot of the new key.
  public var keySlot: String { id + ".key" }
  /// The slot of the certificate.
  public var certificateSlot: String { id + ".crt" }
  /// The slot of the new key, if it is kept until its certificate is issued.
  public var pendingKeySlot: String { id + ".pending-key" }
  /// The slot of what was asked for (``PendingRequest``), likewise.
  public var pendingSlot: String { id + ".pending" }
}

/// The names of slots that are not a certificate's.
public enum Slot {
  /// The CA's certificate.
  public static let authorityCertificate = "ca.crt"
  /// The CA's key.
  public static let authorityKey = "ca.key"
  /// The old CA's certificate and the new one's.
  public static let authorityBundle = "ca-bundle.crt"

  /// The completed record of a member.
  public static func record(of host: String) -> String { "\(host)/member.json" }
}
