import Foundation
import Synchronization

@testable import QuorateCore

/// A run against three hosts that are folders of this machine. Their members record who was to become the leader, and
/// do nothing else.
struct TrialRun {
  let member: AskedMember
  let execution: PlanExecution

  /// - Parameters:
  ///   - holder: Who has the hosts' locks. The run itself is `ann`.
  ///   - isCutOff: Whether the user stops the run while a member is being asked.
  ///   - source: The source of a restore.
  ///   - objects: The objects that are put back.
  ///   - programs: A folder that the hosts search first for programs.
  ///   - time: The run's clock.
  init(
    in folder: TemporaryFolder, lockedBy holder: String = "ann", isCutOff: Bool = false, source: SnapshotSource? = nil,
    objects: SelectedObjects? = nil, programs: String? = nil, time: SimulatedTime = SimulatedTime()
  ) throws {
    let hosts = (0...2).map {
      HostSpec(name: "infra\($0)", address: .loopbackV4, root: "\(folder.path)/infra\($0)")
    }
    var sessions: [String: HostSession] = [:]
    for host in hosts {
      let layout = host.layout
      let files = [
        layout.lockFile + ".holder": holder, layout.certificate(.healthcheckClient): "certificate",
        layout.key(.healthcheckClient): "key", layout.authorityCertificate: "ca",
      ]
      for (path, text) in files {
        let file = URL(fileURLWithPath: path)
        try FileManager.default.createDirectory(at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
        try Data("\(text)\n".utf8).write(to: file)
      }
      sessions[host.name] = HostSession(
        host: host, transport: ShellTransport(folder: programs), opened: OpenReply(connection: ConnectionHandle(id: 1)))
    }
    let member = AskedMember(isCutOff: isCutOff)
    let spec = ClusterSpec(
      name: "prod", kubernetesVersion: Version(1, 20, 2), hosts: hosts, transport: PluginChoice("t"),
      issuer: PluginChoice("i"), serviceManager: PluginChoice("s"), manifestWriter: PluginChoice("m"))
    var settings = RunSettings(
      spec: spec,
      plugins: PluginSet(
        transport: ShellTransport(), issuer: NoPlugin(), serviceManager: NoPlugin(), manifestWriter: NoPlugin()),
      toolkit: NoPlugin(), etcdClients: { _, _, _ in member }, wallClock: { 0 }, holder: "ann")
    settings.snapshotSource = source
    settings.clock = time.clock
    let plan = Plan(
      goal: .bootstrap, spec: spec, token: "t0", madeAt: Instant(secondsSinceEpoch: 0), authority: .new, stages: [],
      findings: [], alreadyRight: [:])
    self.member = member
    execution = PlanExecution(
      plan: plan, settings: settings, sessions: sessions, stop: StopSignal(), selectedObjects: objects)
  }

  /// What the cluster has at the keys that a request wants back.
  func presentKeys(for request: RestoreObjects, _ observation: ClusterObservation) async throws -> PresentKeys? {
    guard let values = execution.selectedObjects else { return nil }
    return try await PresentKeys.read(
      request.objects, under: request.prefix, comparingWith: values, by: execution.assessment, observation)
  }
}

/// A member that can only transfer its leadership, accept a downgrade, and carry out transactions.
final class AskedMember: EtcdAccess {
  /// Its keys and values.
  let store = StoredKeys()

  private let isCutOff: Bool
  private let targets = Mutex<[EtcdID]>([])
  private let steps = Mutex<[String]>([])

  init(isCutOff: Bool) { self.isCutOff = isCutOff }

  /// The members that were to become the leader, in order.
  var asked: [EtcdID] { targets.withLock { $0 } }

  /// The steps of a downgrade that it was asked for, in order.
  var downgrades: [String] { steps.withLock { $0 } }

  /// Answers as etcd 3.6.14 does: with the cluster's version. It goes back by one minor version, refuses to be told so twice,
  /// and accepts a cancellation at any time.
  func downgrade(_ action: EtcdDowngradeAction, to version: Version) async throws(EtcdError) -> String {
    let isEnabled = downgrades.last?.hasPrefix("enable") == true
    if action != .cancel, version.minorText != "3.5" || isEnabled {
      let refusal =
        isEnabled
        ? EtcdRefusal(code: 9, message: "etcdserver: cluster has a downgrade job in progress")
        : EtcdRefusal(code: 3, message: "etcdserver: invalid downgrade target version")
      var error = EtcdError(.refused, member: "infra0", call: "downgrade", why: refusal.message)
      error.refusal = refusal
      throw error
    }
    steps.withLock { $0.append("\(action.rawValue) \(version.minorText)") }
    return "3.6"
  }

  private var none: EtcdError { EtcdError(.internal, member: "none", call: "none", why: "nobody asks this here") }

  func moveLeader(to member: EtcdID) async throws(EtcdError) {
    targets.withLock { $0.append(member) }
    guard isCutOff else { return }
    Self.cancelCaller()
    throw EtcdError(.cancelled, member: "infra0", call: "move-leader", why: "it was cancelled")
  }

  private static func cancelCaller() {
    withUnsafeCurrentTask { task in
      if let task { task.cancel() }
    }
  }

  func memberList(linearizable: Bool) async throws(EtcdError) -> EtcdMemberList { throw none }
  func status() async throws(EtcdError) -> EtcdMemberStatus { throw none }
  func health() async throws(EtcdError) { throw none }
  func holdsKeys(beginningWith prefix: String) async throws(EtcdError) -> Bool { throw none }
  func alarms() async throws(EtcdError) -> [EtcdAlarm] { throw none }
  func disarm(_ alarm: EtcdAlarm) async throws(EtcdError) { throw none }
  func hashKV(revision: Int64) async throws(EtcdError) -> EtcdHash { throw none }

  func addMember(peerURLs: [String], asLearner: Bool) async throws(EtcdError) -> (EtcdMember, EtcdMemberList) {
    throw none
  }

  func transaction(_ transaction: EtcdTransaction) async throws(EtcdError) -> EtcdTransactionAnswer {
    try store.answer(transaction)
  }

  func promote(_ member: EtcdID) async throws(EtcdError) { throw none }
  func remove(_ member: EtcdID) async throws(EtcdError) { throw none }
  func defragment() async throws(EtcdError) { throw none }
  func compact(revision: Int64) async throws(EtcdError) { throw none }
  func snapshot(
    to descriptor: Int32, reader: SnapshotReader?, progress: (@Sendable (Int64, Int64) -> Void)?
  ) async throws(EtcdError) -> EtcdSnapshot { throw none }
  func servedCertificate(verifying: Bool) async throws(EtcdError) -> ServedCertificate { throw none }
  func observe(_ host: HostSpec, hashRevision: Int64?) async -> MemberObservation {
    MemberObservation(of: host, health: .unreachable(none.why))
  }
  func close() async {}
}

/// Fills the place of a plugin that the run never uses.
private struct NoPlugin: CertIssuer, ServiceManager, ManifestWriter, CertificateToolkit {
  private var none: PluginError { PluginError(plugin: "none", why: "there is none") }

  func authority(_ request: AuthorityRequest) async throws(PluginError) -> AuthorityReply { throw none }
  func issue(_ batch: IssueBatch) async throws(PluginError) -> [IssueReply] { throw none }
  func probes(for member: MemberContext) async throws(PluginError) -> [Probe] { throw none }
  func service(for member: MemberContext, answers: ProbeAnswers) async throws(PluginError) -> ServiceReply {
    throw none
  }
  func manifest(for member: MemberContext, answers: ProbeAnswers) async throws(PluginError) -> ManifestReply {
    throw none
  }
  func makeKeys(for profiles: [CertificateProfile]) async throws(PluginError) -> [KeyAndRequest] { throw none }
  func isRequest(_ csr: [UInt8], for profile: CertificateProfile, madeWith key: SecretBytes) -> Bool { false }
  func parse(certificate: [UInt8]) throws(PluginError) -> ParsedCertificate { throw none }
  func certificates(in file: [UInt8]) throws(PluginError) -> [[UInt8]] { throw none }
  func publicKeyFingerprint(ofKey key: SecretBytes) throws(PluginError) -> String { throw none }
  func isIssued(_ certificate: [UInt8], by authority: [UInt8]) -> Bool { false }
  func verify(chain: [[UInt8]], against request: IssueRequest, authority: [UInt8]) throws(PluginError) -> [UInt8] {
    throw none
  }
}

extension PlanExecution {
  /// An execution on connections that a test has made.
  init(
    plan: Plan, settings: RunSettings, sessions: [String: HostSession], stop: StopSignal,
    selectedObjects: SelectedObjects? = nil
  ) {
    let connections = ClusterSession(
      transport: settings.plugins.transport, connectSeconds: nil, holder: settings.holder, sessions: sessions)
    self.init(plan: plan, settings: settings, connections: connections, stop: stop, selectedObjects: selectedObjects)
  }
}
