import Foundation
import QuorateContracts
import QuoratePluginHost
import QuoratePluginMessages
import QuorateTesting

/// A plugin that is a shell script, in its own folder, which is removed when this value is released. It uses only
/// what is built into the shell, because a plugin may not start programs.
final class Script: Sendable {
  let path: String
  private let folder: URL

  /// Writes a script.
  ///
  /// - Parameter text: The difference from a plugin that answers every call with nothing. It defines `describe`,
  ///   `configure`, `any` (everything else) and `cancelled`, and can use `call`, `function`, `message` and `secrets`.
  ///   A text that begins with `#!` is the whole script.
  init(_ text: String) async throws {
    folder = FileManager.default.temporaryDirectory.appending(path: "quorate-script-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    path = folder.appending(path: "plugin.sh").path
    try await write(text.hasPrefix("#!") ? text : Self.head + text + Self.tail)
  }

  deinit { try? FileManager.default.removeItem(at: folder) }

  /// Not written by this process itself: a program that another thread starts meanwhile would have the file open for
  /// writing, and the kernel does not start such a file.
  private func write(_ text: String) async throws {
    let result = await LocalProgram.run(
      ["sh", "-c", "cat >\"$0.new\" && chmod 755 \"$0.new\" && mv \"$0.new\" \"$0\"", path], input: Array(text.utf8))
    guard result.status == 0 else { throw CompiledPlugin.NotCompiled(description: result.errorText) }
  }

  /// Replaces the file with another one.
  func replace(by text: String) async throws { try await write("#!/bin/sh\n" + text) }

  /// Starts it.
  func start(
    file: OwnedDescriptor? = nil, kind: PluginKind = .certIssuer, limits: ChildCarrier.Limits = .init(),
    program: String = CompiledPlugin.quorate, secrets: (any SecretSource)? = nil,
    log: @escaping @Sendable (PluginLogLine) -> Void = { _ in }
  ) async throws(PluginFault) -> ExecutableCarrier {
    try await ExecutableCarrier.start(
      executable: PluginFile(path: path, descriptor: file), kind: kind, hostVersion: "0.1.0", limits: limits,
      program: program,
      secrets: secrets, log: log)
  }

  private static let head = #"""
    #!/bin/sh
    abi=1.0 id=test kinds='["issuer"]'
    long=xxxxxxxxxxxxxxxx
    for round in 1 2 3 4 5 6 7 8 9 10 11 12; do long=$long$long; done
    say() { printf '%s\n' "$1"; }
    ok() { say "{\"reply\":$call,\"message\":$1${2:+,\"secrets\":$2}}"; }
    hello() { ok "{\"version\":1,\"abi\":\"$abi\",\"id\":\"$id\",\"pluginVersion\":\"1.0.0\",\"kinds\":$kinds,\"summary\":\"$1\"}"; }
    describe() { hello ''; }
    configure() { ok '{"version":1}'; }
    any() { ok '{"version":1}'; }
    cancelled() { :; }

    """#

  private static let tail = #"""

    while IFS= read -r line; do
      case $line in
      '{"cancel":'*)
        call=${line#'{"cancel":'} call=${call%'}'}
        cancelled
        continue
        ;;
      esac
      call=${line#'{"call":'} call=${call%%,*}
      function=${line#*'"function":"'} function=${function%%'"'*}
      message='{}' secrets=
      case $line in *'"message":'*) message=${line#*'"message":'} message=${message%'}'} ;; esac
      case $message in *',"secrets":'*) secrets=${message##*',"secrets":'} message=${message%%',"secrets":'*} ;; esac
      case $function in
      describe | configure) $function ;;
      *) any ;;
      esac
    done

    """#
}
