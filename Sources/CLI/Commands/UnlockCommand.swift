internal import ArgumentParser
internal import Glibc
internal import QuorateBundle

/// `quorate unlock`: shows who holds the lock, and ends it if the holder is gone.
struct UnlockCommand: ClusterCommand {
  static let configuration = CommandConfiguration(
    commandName: "unlock", abstract: "Says who holds the hosts' lock, and releases it if the holder is gone.",
    discussion: """
      A run takes a lock on every host. The lock ends with the run's connection, or 30 seconds after its last sign of \
      life. A run that is alive keeps its lock, unless --force names the cluster: then that run can change nothing \
      more, and the next run has to finish what it left half done.
      """)

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions

  @Option(name: .long, help: ArgumentHelp("Take the lock away from a run that is alive.", valueName: "cluster's name"))
  var force: String?

  func run() async throws {
    let invocation = try begin("unlock", connection)
    let ended = try await invocation.call(summarizes: true) { cluster in
      if let force, force != cluster.spec.name {
        throw RunFailure(
          code: "usage.cluster-name", what: "--force names \(force), but the cluster is \(cluster.spec.name)",
          why: "the name confirms which cluster's lock is taken away",
          fix: "check which cluster you mean, and name its configuration with -f: this one is not for \(force)")
      }
      return try await cluster.unlock(force: force != nil) { show($0, $1, invocation.console) }
    }
    finish(ended, invocation.console)
  }

  private func finish(_ ended: [LockState], _ console: Console) {
    guard console.format == .text else {
      console.object(
        "summary",
        [("outcome", .string("done")), ("unlocked", .integer(ended.count)), ("forced", .boolean(force != nil))]
      )
      return
    }
    guard !ended.isEmpty else { return console.result("No lock is held.") }
    let isHalfDone = ended.contains { !$0.working.isEmpty }
    console.result(
      "Unlocked \(ended.count == 1 ? "1 host" : "\(ended.count) hosts")."
        + (isHalfDone
          ? " The run's work is half done: quorate plan\(configuration.arguments) shows what is left, quorate "
            + "apply\(configuration.arguments) does it." : ""))
  }

  private static func isOfThisMachine(_ holder: LockHolder) -> Bool {
    holder.machine.map { ThisMachine.whoAndWhere.hasSuffix(" on " + $0) } ?? false
  }

  private static func isRunning(_ process: Int32) -> Bool { kill(process, 0) == 0 || errno == EPERM }

  private func show(_ host: HostSpec, _ state: LockState, _ console: Console) {
    guard console.format == .text else {
      console.object(
        "lock",
        [
          ("host", .string(host.name)), ("held", .boolean(state.isHeld)), ("alive", .boolean(state.isAlive)),
          ("holder", .optional(state.holder?.description)), ("from", .optional(state.origin)),
          ("silentSeconds", state.silentSeconds.map { .integer($0) } ?? .null),
          ("working", .list(state.working.map { .integer($0.id) })),
        ])
      return
    }
    console.result("  \(host.name.padded(to: 10)) \(Self.text(state))", hanging: 13)
  }

  private static func text(_ state: LockState) -> String {
    guard !state.isFree else { return "free" }
    var parts: [String] = []
    if state.isHeld {
      parts.append("held by \(state.holder?.description ?? "a run that left no name")")
      if let origin = state.origin { parts.append("connected from \(origin)") }
      if let seconds = state.silentSeconds { parts.append("last sign of life \(seconds) s ago") }
    } else if let holder = state.holder {
      parts.append("free; the last holder is gone: \(holder)")
    } else {
      parts.append("free")
    }
    if let holder = state.holder, let process = holder.process, isOfThisMachine(holder) {
      // A container, or another machine of this one's name, has processes of its own: what the host hears counts.
      parts.append(
        !isRunning(process) && state.isAlive
          ? "it still answers, but process \(process) does not run here: it is in a container, or on a machine with "
            + "the same name"
          : "process \(process) of this machine \(isRunning(process) ? "runs" : "is gone")")
    }
    if let work = state.working.map(\.seconds).max() {
      parts.append("a program of \(state.isHeld ? "it" : "a run that is gone") has been working there for \(work) s")
    }
    return parts.joined(separator: "; ")
  }
}
