import Foundation
import QuorateTesting
import Testing

/// `quorate plugins test`, as authors type it.
@Suite struct TrialCommandTests {
  /// A folder that is removed when this value is released.
  private final class Folder: Sendable {
    let path: String

    init() throws {
      path = FileManager.default.temporaryDirectory.appending(path: "quorate-trial-\(UUID().uuidString)").path
      try FileManager.default.createDirectory(
        atPath: path, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o755])
    }

    deinit { try? FileManager.default.removeItem(atPath: path) }

    func write(_ name: String, _ text: String) throws {
      try Data(text.utf8).write(to: URL(filePath: "\(path)/\(name)"))
      try FileManager.default.setAttributes([.posixPermissions: 0o644], ofItemAtPath: "\(path)/\(name)")
    }

    /// Written by another process: a program that a parallel test starts could inherit this one's descriptor, and a
    /// file that is open for writing cannot be started.
    func writeProgram(_ name: String, _ text: String) async throws {
      let words = ["sh", "-c", #"cat >"$1" && chmod 755 "$1""#, "sh", "\(path)/\(name)"]
      try #require(await LocalProgram.run(words, input: Array(text.utf8)).status == 0)
    }

    func quorate(_ arguments: String...) async -> LocalProgram.Result {
      await LocalProgram.run(
        [
          "env", "--chdir=\(path)", "XDG_STATE_HOME=\(path)/state", "XDG_CONFIG_HOME=\(path)/config",
          ChangedExample.products.appending(path: "quorate").path, "plugins",
        ] + arguments)
    }
  }

  @Test func `An issuer without a manifest, but with its own CA, is given no other`() async throws {
    let folder = try Folder()
    let source = ChangedExample.repository.appending(path: "Tests/PluginTrialTests/own-authority.py")
    let example = ChangedExample.repository.appending(path: "examples/plugins/python-issuer/python-issuer.py").path
    let text = try String(contentsOf: source, encoding: .utf8)
    try await folder.writeProgram("own-authority.py", text.replacing("EXAMPLE_PATH", with: example))
    // Without a number, it is asked for thousands of certificates.
    let tried = await folder.quorate("test", "own-authority.py", "--requests", "20")
    #expect(tried.status == 0, "\(tried.text)\(tried.errorText)")
    #expect(tried.text.contains("ok       it conforms to the issuer contract, with its own CA"), "\(tried.text)")
  }

  @Test func `An executable tried by its path gets the limits of the manifest next to it`() async throws {
    let folder = try Folder()
    // It works only if it may start programs.
    try await folder.writeProgram(
      "starter.sh",
      #"""
      #!/bin/sh
      sh -c true || exit 9
      while IFS= read -r line; do
        call=${line#'{"call":'} call=${call%%,*}
        case $line in
        '{"cancel"'*) ;;
        *'"function":"describe"'*)
          echo "{\"reply\":$call,\"message\":{\"version\":1,\"abi\":\"1.0\",\"id\":\"starter\",\"pluginVersion\":\"1.0.0\",\"kinds\":[\"issuer\"]}}"
          ;;
        *'"function":"configure"'*) echo "{\"reply\":$call,\"message\":{\"version\":1}}" ;;
        *) echo "{\"reply\":$call,\"status\":\"unknown\"}" ;;
        esac
      done
      """#)
    try folder.write(
      "starter.yaml",
      """
      apiVersion: quorate-plugin/v1
      id: starter
      version: 1.0.0
      kinds: [issuer]
      executable: starter.sh
      abi: 1.0
      mayStartPrograms: true
      """)
    let tried = await folder.quorate("test", "starter.sh")
    #expect(tried.text.contains("ok       it loads, accepts its configuration"), "\(tried.text)\(tried.errorText)")
  }

  @Test func `A file that is not a plugin is reported with the reason`() async throws {
    let folder = try Folder()
    try folder.write("notes.txt", "to do")
    try await folder.writeProgram("no-script", "to do")
    try await folder.writeProgram("lost.sh", "#!/nonexistent/sh\n")
    try await folder.writeProgram("chatty.sh", "#!/bin/sh\necho Welcome\nread -r line\n")
    for (file, said) in [
      ("notes.txt", "it is not named as a library (.so), and may not be executed as a program"),
      ("no-script", "it is not a program for this machine, and not a script"),
      ("lost.sh", #"the interpreter "/nonexistent/sh" that it names does not exist"#),
      ("chatty.sh", #"a line on its standard output is not a JSON object: "Welcome""#),
      // The reader of this error is the plugin's author.
      ("chatty.sh", "fix: fix this in the plugin"),
    ] {
      let tried = await folder.quorate("test", file)
      #expect(tried.status == 1 && tried.errorText.contains(said), "\(file): \(tried.text)\(tried.errorText)")
    }
  }

  @Test func `If a snapshot store keeps a whole file in memory, this is reported`() async throws {
    let folder = try Folder()
    let example = ChangedExample.repository.appending(path: "examples/plugins/python-snapshot-store")
    func text(_ suffix: String) throws -> String {
      try String(contentsOf: example.appending(path: "python-snapshot-store.\(suffix)"), encoding: .utf8)
    }
    try folder.write("python-snapshot-store.yaml", try text("yaml"))
    try await folder.writeProgram(
      "python-snapshot-store.py",
      try text("py").replacing("~/.local/state/python-snapshot-store", with: "\(folder.path)/kept")
        .replacing("for piece in pieces:", with: #"for piece in [b"".join(pieces)]:"#))
    let tried = await folder.quorate("test", ".", "--only", "streams")
    #expect(tried.status == 1)
    #expect(
      tried.text.contains("WRONG    it streams a large file without buffering it"),
      "\(tried.text)\(tried.errorText)")
    #expect(tried.text.contains("             its memory grew by "), "\(tried.text)")
  }

  /// The example transport with its manifest, and a configuration that uses it, as described in the README of a new
  /// one.
  private func transport(through: String) throws -> Folder {
    let folder = try Folder()
    let files = FileManager.default
    try files.copyItem(
      atPath: ChangedExample.products.appending(path: "libswift-transport.so").path,
      toPath: "\(folder.path)/swift-transport.so")
    try files.setAttributes([.posixPermissions: 0o755], ofItemAtPath: "\(folder.path)/swift-transport.so")
    let manifest = ChangedExample.repository.appending(path: "examples/plugins/swift-transport/swift-transport.yaml")
    try folder.write("swift-transport.yaml", try String(contentsOf: manifest, encoding: .utf8))
    try folder.write(
      "cluster.yaml",
      """
      apiVersion: quorate/v1
      kind: EtcdCluster
      metadata: {name: trial}
      spec:
        kubernetesVersion: v1.20.2
        hosts: [{name: infra0, address: 127.0.0.1}]
        transport: {plugin: swift-transport, with: {through: \(through)}}
      """)
    return folder
  }

  @Test func `A transport is tried on a host of the configuration`() async throws {
    let folder = try transport(through: "[]")
    let tried = await folder.quorate("test", ".", "-f", "cluster.yaml")
    #expect(tried.status == 0, "\(tried.text)\(tried.errorText)")
    #expect(!tried.text.contains("left out"), "\(tried.text)")
    #expect(tried.text.contains("ok       it conforms to the transport contract"))
    #expect(tried.text.contains("ok       it leaks no memory and no file descriptors"))
  }

  @Test func `A transport that loses exit statuses is reported`() async throws {
    let folder = try transport(through: #"[sh, -c, 'sh -c "$2"; exit 0']"#)
    let tried = await folder.quorate("test", ".", "-f", "cluster.yaml")
    #expect(tried.status == 1)
    #expect(tried.text.contains("a command's exit status comes back: "), "\(tried.text)\(tried.errorText)")
  }

  @Test func `Without a host, the report says what was not tried and what is needed`() async throws {
    let folder = try transport(through: "[]")
    let tried = await folder.quorate("test", ".")
    #expect(tried.status == 0, "\(tried.text)\(tried.errorText)")
    #expect(!tried.text.contains("There is nothing to fix"), "\(tried.text)")
    let end = "\nEvery check that could be run passed. Not tried: it conforms to the transport contract; "
    #expect(tried.text.contains(end), "\(tried.text)")
    #expect(tried.text.contains("\n  fix: name a configuration with -f; "), "\(tried.text)")
    let told = await folder.quorate("test", ".", "--output", "json")
    let summary = #"{"type":"summary","outcome":"incomplete","notTried":["it conforms to the transport contract","#
    #expect(told.text.contains(summary), "\(told.text)")
  }

  @Test func `A library without a manifest gets no configuration before the advised one exists`()
    async throws
  {
    let folder = try transport(through: "[]")
    let manifest = "\(folder.path)/swift-transport.yaml"
    try FileManager.default.removeItem(atPath: manifest)
    let tried = await folder.quorate("test", "./swift-transport.so")
    #expect(tried.text.contains("  fix: write its manifest, \(manifest), "), "\(tried.text)\(tried.errorText)")
    #expect(tried.text.contains("; then name a configuration with -f; "), "\(tried.text)")
    let refused = await folder.quorate("test", "./swift-transport.so", "-f", "cluster.yaml")
    #expect(refused.status == 78, "\(refused.text)")
    let advice = refused.errorText.firstMatch(of: /fix: write its manifest, .*`(\{.*\})`/)
    try folder.write("swift-transport.yaml", String(try #require(advice, "\(refused.errorText)").output.1))
    let described = await folder.quorate("test", "./swift-transport.so")
    #expect(described.status == 0, "\(described.text)\(described.errorText)")
    #expect(described.text.contains("\n  fix: name a configuration with -f; "), "\(described.text)")
  }

  @Test func `If an issuer without a manifest lacks a setting, the report says where settings come from`() async throws
  {
    let library = ChangedExample.products.appending(path: "libquorate-cfssl.so").path
    let tried = await (try Folder()).quorate("test", library)
    #expect(tried.status == 1, "\(tried.text)\(tried.errorText)")
    #expect(tried.text.contains("fix: write its manifest, "), "\(tried.text)")
    #expect(tried.text.contains("; then write `url: "), "\(tried.text)")
  }
}
