/// The `etcd` program on a host, which two plugins ask about: `unit-file` describes how it is started, and
/// `systemd-etcd` says whether the host lacks it. Every plugin gets the answers to all probes, and the survey runs
/// equal commands once.
package enum HostEtcd {
  /// The probe with which `unit-file` asks for the program's path. It does not ask if the configuration names the program.
  package static let pathID = "unit-file.etcd-path"
  /// The probe with which `unit-file` asks for the version.
  package static let versionID = "unit-file.etcd-version"
  /// The probe with which `systemd-etcd` asks for the version.
  private static let neededID = "systemd-etcd.etcd"

  /// Where Quorate puts it.
  package static let installed = "/usr/local/bin/etcd"

  /// The command that prints a program's version.
  package static func question(_ program: String?) -> HostCommand {
    HostCommand([program ?? "etcd", "--version"], timeoutSeconds: 10)
  }

  /// The probe of `systemd-etcd`.
  package static let probe = Probe.command(id: neededID, question(nil))

  /// Whether the service manager reports missing prerequisites, so that Quorate can install them.
  package static func isNeeded(in answers: ProbeAnswers) -> Bool { answers.byKey[neededID] != nil }

  /// The host's need for the program; nil if the configuration names a program that does not run, which only the user
  /// can install.
  ///
  /// - Parameters:
  ///   - member: The member that is to run it.
  ///   - hasMember: Whether the host has a member already. That one keeps its program: another version of etcd may not start
  ///     with its data, and an upgrade is a command of its own.
  ///   - answers: What the host answered.
  package static func need(of member: MemberContext, hasMember: Bool, in answers: ProbeAnswers) -> HostNeed? {
    let isDescribed = answers.byKey[versionID] != nil
    let id = isDescribed ? versionID : neededID
    let seen = answers.version(of: .etcd, id)
    let answered = seen != nil || answers.ranOutOfTime(id)
    let isNamed = isDescribed && answers.byKey[pathID] == nil
    if isNamed && !answered { return nil }
    let fits = seen == nil || seen?.minorText == member.etcdVersion.minorText
    return HostNeed(
      .program("etcd"), version: member.etcdVersion, seen: seen, isMet: answered && (fits || hasMember || isNamed))
  }
}
