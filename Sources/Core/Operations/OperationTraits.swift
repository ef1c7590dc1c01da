/// What a run must know about a verb, as data.
package struct OperationTraits: Sendable, Hashable {
  /// Whether it is about certificates, or new members' ones are part of it.
  var needsCertificates = false
  /// Whether certificates that members lack are made by it as well.
  var makesMissingPairs = false
  /// Whether control-plane nodes are part of it as hosts are: an unreachable one is handled like an unreachable host.
  package var includesControlPlane = false
  /// Whether its plans keep the API servers' endpoints in step with the members.
  package var pointsControlPlane = false
  /// Whether its plans may have steps on control-plane nodes.
  var changesControlPlane: Bool { includesControlPlane || pointsControlPlane }
  /// Whether it judges the control-plane nodes itself, and may change kubeadm's own members among the run's other hosts.
  var handlesStackedMembers = false
  /// Whether members may come and go by it.
  package var changesMembers = false
  /// Whether hosts without a running member get what they lack, if the run has a source of programs.
  package var installsPrograms = false
  /// Whether what Quorate has installed gets the versions in the configuration, if the run has such a source.
  package var exchangesPrograms = false
  /// Whether the source is always asked for the programs that have no version in the configuration, such as containerd.
  /// Otherwise it is asked only if another program changes, so a run without changes needs no source.
  var looksForNewerPrograms = false
  /// Hosts that may be missing from the configuration until it was carried out.
  var newHosts: [String] = []
  /// The hosts that are to be without etcd: the others' records say which cluster this is.
  var resetting: [String] = []
  /// Whether it is refused if it would start a paused member.
  var sparesPausedMembers = false
  /// The host whose pause it is meant to end; nil: none.
  var resuming: String?
  /// Whether the members' hashes are needed to plan it.
  package var comparesHashes = false
  /// Whether it can be planned and carried out while hosts cannot be reached. Their members count as down.
  package var allowsUnreachableHosts = false
  /// Whether it is planned for the hosts that answer, and what keeps the others silent is a finding like any other.
  var goesOnWithoutSilentHosts = false
  /// Whether hosts are handled independently: a faulty one is skipped, and does not block the others.
  package var goesHostByHost = false
  /// Whether it discards acknowledged writes: the user is asked for the cluster's name.
  package var losesData = false
  /// Whether it deletes members' data, and leaves nothing in its place.
  var deletesData = false
  /// The one member that it is about; nil: there is no such member.
  package var member: String?
  /// Other hosts that it names, which must be in the configuration.
  package var hosts: [String] = []
  /// Whether a plan has nothing left to do when it is made again after it was carried out. If false, the same request
  /// does the same again, and only the members' health is checked at the end.
  package var isSettled = true
  /// Whether its purpose is healthy members: if they are not healthy, it is not reported as done.
  package var endsHealthy = false
  /// If there may be alarms at the end, which another command clears: what is done by then. Nil: alarms are an error.
  package var doneBesideAlarms: String?
  /// When certificates are due, in seconds before their end; nil: as the configuration's validity has it.
  var renewalWindowSeconds: Int64?
  /// Whether it leaves certificates alone while a rotation of the CA waits between two phases.
  var heedsRotation = true
  /// The rotation of the CA that it is; nil: another verb.
  var rotation: RotationRequest?
  /// Which member it makes again from the others' data; nil: none.
  var rebuilding: RebuildRequest?
}
