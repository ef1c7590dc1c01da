internal import QuoratePluginKit

/// Runs members by `start-stop-daemon` of Debian. It performs nothing: it says which commands do it, and Quorate runs
/// them when their turn has come. Each is safe to repeat. Nothing starts a member again that ended, but the next
/// `quorate apply`.
struct SwiftServiceManager: ServiceManager {
  private enum ID {
    static let user = "swift-service-manager.user"
    static let running = "swift-service-manager.running"
  }

  /// What runs on the host: $1 is what to do, $2 the member's name, $3 its pid file, $4 its log, $5 the file that
  /// describes it. One line, as an argument must be. A pid alone may have been reused by another process, so its
  /// arguments are looked at.
  private static let script = #"""
    PATH=$PATH:/usr/sbin:/sbin; action=$1 name=$2 file=$3 log=$4 unit=$5; shift 5; \#
    runs() { read -r pid <"$file" && grep -qzxFe "--name=$name" "/proc/$pid/cmdline"; } 2>/dev/null; \#
    stop() { ! runs || start-stop-daemon --stop --quiet --oknodo --retry TERM/20/KILL/5 --pid "$pid"; }; \#
    start() { runs && return; rm -f "$file"; while IFS= read -r line; do case $line in \#
    binary=*) etcd=${line#*=} ;; argument=*) set -- "$@" "${line#*=}" ;; esac; done <"$unit"; \#
    start-stop-daemon --start --quiet --background --make-pidfile --pidfile "$file" --output "$log" \#
    --startas "$etcd" -- "$@"; }; \#
    case $action in start) start ;; stop) stop ;; restart) stop && start ;; \#
    show) runs && tr "\000" "\n" <"/proc/$pid/cmdline" ;; esac
    """#

  /// Every probe changes nothing on the host.
  func probes(for member: MemberContext) async throws(PluginError) -> [Probe] {
    [
      .command(id: ID.user, HostCommand(["sh", "-c", "id -un && id -gn"])),
      .command(id: ID.running, command("show", member.host)),
      .file(path: member.host.layout.memberUnit, limit: 65_536),
    ]
  }

  func service(for member: MemberContext, answers: ProbeAnswers) async throws(PluginError) -> ServiceReply {
    let host = member.host
    let running = answers.output(ID.running).map { $0.split(separator: "\n").map(String.init) }
    var reply = ServiceReply(
      start: [command("start", host)], needsStart: running == nil, restart: [command("restart", host)],
      restartUnchanged: [command("restart", host)],
      // etcd reads its initial state when it is started, and the file is there by then.
      hardeningRestarts: false, stop: [command("stop", host)], traces: [pidFile(host), log(host)])
    // As after a crash between the writing of the file and the restart.
    if let running, let unit = answers.file(host.layout.memberUnit).text.flatMap(MemberUnit.init(text:)) {
      reply.needsRestart = !unit.differences(fromRunning: running).isEmpty
    }
    let names = answers.output(ID.user)?.split(separator: "\n").map(String.init) ?? []
    if names.count == 2, names.allSatisfy(Self.isAccount) { reply.owner = FileOwner(user: names[0], group: names[1]) }
    return reply
  }

  private func pidFile(_ host: HostSpec) -> String { host.layout.quorateFolder + "/member.pid" }
  private func log(_ host: HostSpec) -> String { host.layout.quorateFolder + "/member.log" }

  /// Values are arguments, never part of the script.
  private func command(_ action: String, _ host: HostSpec) -> HostCommand {
    HostCommand(
      ["sh", "-c", Self.script, "quorate", action, host.name, pidFile(host), log(host), host.layout.memberUnit],
      timeoutSeconds: 60, summary: "\(action) member \(host.name)")
  }

  private static func isAccount(_ name: String) -> Bool {
    name.utf8.allSatisfy { $0 > 32 && $0 != 127 && $0 != UInt8(ascii: ":") }
  }
}

/// What Quorate loads.
@_cdecl("quorate_plugin") public func entry() -> UnsafeRawPointer {
  exportedServiceManager("swift-service-manager", version: "1.0.0", summary: "Runs members by start-stop-daemon.") {
    _, _ in
    SwiftServiceManager()
  }
}
