internal import ArgumentParser
internal import QuorateBundle

/// `quorate certs rotate-ca`: another CA, while clients write.
struct CertsRotateCommand: HookedCommand {
  static let configuration = CommandConfiguration(
    commandName: "rotate-ca",
    abstract:
      "Replaces the CA in three phases: all trust both, all certificates are reissued, all trust the new one.",
    discussion: """
      Members are restarted one at a time in the first and the last phase, each while the others are a healthy quorum; \
      writes continue throughout. Each phase is completed and checked on every member before the next begins. You can \
      stop the run at any moment: the same command continues it, --undo reverses it. Between two phases everything \
      works, for as long as you like (--until), but no other certificate is issued: renewals and new members are \
      refused.

      If the CA's key is kept on the first host, the new CA is created there; the old CA's key is not needed. If the \
      configuration names the CA, first change it to the new CA's files.
      """)

  @Flag(name: .long, help: "Go back to the old CA.")
  var undo = false

  @Option(
    name: .long,
    help: ArgumentHelp(
      "Stop after this phase: \(RotationRequest.Phase.allCases.map(\.rawValue).joined(separator: ", ")).",
      valueName: "phase"), transform: RotationRequest.Phase.named)
  var until: RotationRequest.Phase?

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions
  @OptionGroup var execution: ExecutionOptions
  @OptionGroup var hooks: PipelineOption

  func validate() throws {
    if undo, until != nil { throw ValidationError("--undo and --until cannot be used together.") }
  }

  func run() async throws {
    let next = until == nil || until == .trustNew ? "quorate certs check" : "quorate certs rotate-ca"
    try await perform("certs rotate-ca", .rotateCA(RotationRequest(undoes: undo, until: until)), next: next)
  }
}

extension RotationRequest.Phase {
  /// Reads a phase's name.
  fileprivate static func named(_ name: String) throws -> RotationRequest.Phase {
    guard let phase = RotationRequest.Phase(rawValue: name) else {
      throw ValidationError("There is no phase '\(name)'.")
    }
    return phase
  }
}
