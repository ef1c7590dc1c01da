import Foundation
import QuoratePlan
import QuoratePluginHost
import QuoratePluginMessages
import QuorateTesting
import Testing

@testable import QuoratePluginDirectory

/// The checks before a plugin is loaded. The file that was checked must be the one that is loaded.
@Suite struct LoadingTests {
  private static let issuer = "examples/plugins/c-issuer/c-issuer.c"
  private static let faulty = "Tests/PluginHostTests/Plugins/"

  private func folder(more: String = "") async throws -> PluginFolder {
    let folder = try PluginFolder()
    try await folder.compile(Self.issuer, to: "c-issuer.so", ["-lcrypto"])
    try folder.manifest("c-issuer", more: more)
    return folder
  }

  private func load(_ name: String, _ folder: PluginFolder, _ sums: PluginLoader.Sums = .none) async throws {
    let plugin = try #require(folder.catalog().plugins.first { $0.name == name })
    let carrier = try await folder.loader(sums).start(plugin, as: .certIssuer) { _ in }
    await carrier.close()
  }

  /// Why it is not loaded; nil if it is.
  private func refusal(_ name: String, _ folder: PluginFolder, _ sums: PluginLoader.Sums = .none) async throws
    -> String?
  {
    do { try await load(name, folder, sums) } catch let fault as PluginFault {
      return fault.description.replacing(folder.path, with: "DIR").replacing(folder.root, with: "ROOT")
    }
    return nil
  }

  @Test(arguments: ["", "isolation: in-process"])
  func `An issuer from a folder works like any other`(more: String) async throws {
    let folder = try await folder(more: more)
    let outside = OutsidePlugins(folder.catalog(), loader: folder.loader())
    guard case .certIssuer(let make)? = outside.registrations.first?.make else {
      Issue.record("no issuer")
      return
    }
    let issuer = try make(.object([:]), PluginContext(baseFolder: folder.root, secrets: NoSecrets()))
    let profile = AuthorityProfile(
      commonName: "etcd-ca", commonNameIsSAN: true, keyAlgorithm: .ecdsaP256, notBefore: Instant(secondsSinceEpoch: 0),
      notAfter: Instant(secondsSinceEpoch: 1))
    let error = await #expect(throws: PluginError.self) {
      try await issuer.authority(AuthorityRequest(existing: nil, profile: profile))
    }
    #expect(error?.plugin == "c-issuer")
    #expect(error?.why == "there is no CA to issue from")
  }

  private struct NoSecrets: SecretSource {
    func secret(_ request: SecretRequest) async -> SecretBytes? { nil }
  }

  @Test func `A library is not loaded if others can write it, if it links elsewhere, or if it is not a file`()
    async throws
  {
    let folder = try await folder()
    let library = folder.path + "/c-issuer.so"
    chmod(library, 0o777)
    #expect(
      try await refusal("c-issuer", folder)
        == "the plugin c-issuer is not loaded: DIR/c-issuer.yaml:5:10: `DIR/c-issuer.so` can be written by everybody "
        + "(mode 0777) (anyone who can write it decides what runs as you)")
    chmod(library, 0o755)
    #expect(try await refusal("c-issuer", folder) == nil)
    rename(library, folder.root + "/c-issuer.so")
    symlink("../c-issuer.so", library)
    #expect(
      try await refusal("c-issuer", folder)
        == "the plugin c-issuer is not loaded: DIR/c-issuer.yaml:5:10: `DIR/c-issuer.so` is a symbolic link that leads "
        + "out of its folder, or begins with / (the file must be in `DIR`)")
    unlink(library)
    #expect(
      try await refusal("c-issuer", folder)
        == "the plugin c-issuer is not loaded: DIR/c-issuer.yaml:5:10: there is no file `DIR/c-issuer.so`")
    mkfifo(library, 0o755)
    #expect(try await refusal("c-issuer", folder)?.hasSuffix("`DIR/c-issuer.so` is not a regular file") == true)
  }

  @Test func `Every folder on the path to a library must be trusted`() async throws {
    let folder = try await folder()
    mkdir(folder.path + "/lib", 0o755)
    rename(folder.path + "/c-issuer.so", folder.path + "/lib/c-issuer.so")
    try folder.manifest("c-issuer", library: "lib/c-issuer.so")
    #expect(try await refusal("c-issuer", folder) == nil)
    chmod(folder.path + "/lib", 0o1777)
    #expect(
      try await refusal("c-issuer", folder)
        == "the plugin c-issuer is not loaded: DIR/c-issuer.yaml:5:10: `DIR/lib` can be written by everybody (mode "
        + "1777) (anyone who can write it decides what runs as you)")
    chmod(folder.path + "/lib", 0o755)
    // By its absolute path, from another folder.
    let other = try PluginFolder()
    try other.manifest("c-issuer", library: folder.path + "/lib/c-issuer.so")
    #expect(try await refusal("c-issuer", other) == nil)
    chmod(folder.root, 0o777)
    #expect(try await refusal("c-issuer", other)?.contains("can be written by everybody (mode 0777)") == true)
  }

  @Test func `A library named by its full path may be in a linked folder, but may not be a link out of it`()
    async throws
  {
    let (folder, other) = (try await folder(), try PluginFolder())
    symlink("plugins.d", folder.root + "/current")
    symlink("c-issuer.so", folder.path + "/near.so")
    symlink("../c-issuer.so", folder.path + "/away.so")
    for name in ["current/c-issuer.so", "plugins.d/near.so"] {
      try other.manifest("c-issuer", library: "\(folder.root)/\(name)")
      #expect(try await refusal("c-issuer", other) == nil, "\(name)")
    }
    try other.manifest("c-issuer", library: folder.path + "/away.so")
    #expect(
      try await refusal("c-issuer", other)
        == "the plugin c-issuer is not loaded: DIR/c-issuer.yaml:5:10: `\(folder.path)/away.so` is a symbolic link "
        + "that leads out of its folder, or begins with / (the file must be in `\(folder.path)`)")
  }

  @Test func `A manifest's checksum is checked when the plugin is loaded, not when it is listed`() async throws {
    let folder = try await folder(more: "sha256: \(String(repeating: "0a", count: 32))")
    if case .usable? = folder.catalog().plugin("c-issuer")?.state {} else { Issue.record("not listed as usable") }
    let why = try await refusal("c-issuer", folder)
    #expect(
      why?.hasPrefix(
        "the plugin c-issuer is not loaded: DIR/c-issuer.so does not match the checksum in DIR/c-issuer.yaml:7:9 "
          + "(expected 0a0a"
      ) == true)
    let sum = try #require(
      await LocalProgram.run(["sha256sum", folder.path + "/c-issuer.so"]).text.split(separator: " ").first)
    try folder.manifest("c-issuer", more: "sha256: \(sum)")
    #expect(try await refusal("c-issuer", folder) == nil)
  }

  @Test func `A plugin whose checksum is not in quorate.lock is not loaded`() async throws {
    let folder = try await folder()
    let plugin = try #require(folder.catalog().plugin("c-issuer"))
    let sums = await LocalProgram.run(["sha256sum", plugin.path, folder.path + "/c-issuer.so"]).text
      .split(separator: "\n").map { String($0.prefix(64)) }
    let right = PluginLock.Entry(version: "1.0.0", manifest: sums[0], files: [PluginLock.machine: sums[1]])
    let path = folder.root + "/quorate.lock"
    // The lock as it is written and read.
    let written = PluginLock(path: path, plugins: ["c-issuer": right])
    try written.write()
    #expect(PluginLock.read(path)?.lock == written)
    #expect(try await refusal("c-issuer", folder, .lock(written)) == nil)

    #expect(
      try await refusal("c-issuer", folder, .lock(PluginLock(path: path)))
        == "the plugin c-issuer is not loaded: ROOT/quorate.lock does not have it")
    var entry = right
    entry.manifest = sums[1]
    #expect(
      try await refusal("c-issuer", folder, .lock(PluginLock(path: path, plugins: ["c-issuer": entry])))
        == "the plugin c-issuer is not loaded: its manifest DIR/c-issuer.yaml does not match the checksum in "
        + "ROOT/quorate.lock"
    )
    entry = right
    entry.files = ["elsewhere": sums[1]]
    #expect(
      try await refusal("c-issuer", folder, .lock(PluginLock(path: path, plugins: ["c-issuer": entry])))
        == "the plugin c-issuer is not loaded: ROOT/quorate.lock has no checksum of its file for this machine "
        + "(\(PluginLock.machine))")
    entry.files = [PluginLock.machine: sums[0]]
    #expect(
      try await refusal("c-issuer", folder, .lock(PluginLock(path: path, plugins: ["c-issuer": entry])))?.hasPrefix(
        "the plugin c-issuer is not loaded: DIR/c-issuer.so does not match the checksum in ROOT/quorate.lock (expected "
          + "\(sums[0]), found \(sums[1]))"
      ) == true)
    #expect(
      try await refusal("c-issuer", folder, .unreadable(why: "it cannot be read"))
        == "the plugin c-issuer is not loaded: it cannot be read")
  }

  @Test(arguments: [
    "apiVersion: quorate-lock/v2\nplugins: {}\n", "plugins: [", "",
    "apiVersion: quorate-lock/v1\nplugins: {a: {version: 1.0.0, manifest: xyz, files: {x86_64: zz}}}\n",
  ])
  func `An unreadable lock file does not allow everything`(text: String) throws {
    let read = PluginLock.read(file: "quorate.lock", bytes: Array(text.utf8))
    #expect(read.lock == nil)
    #expect(!read.findings.isEmpty)
  }

  @Test func `The file that was opened is loaded, even if another is at its path by then`() async throws {
    let folder = try await folder()
    let path = folder.path + "/c-issuer.so"
    let number = open(path, O_RDONLY | O_CLOEXEC)
    let file = PluginFile(path: path, descriptor: OwnedDescriptor(owning: number))
    try FileManager.default.removeItem(atPath: path)
    try await folder.compile(Self.faulty + "load-crash.c", to: "c-issuer.so")
    let child = try await ChildCarrier.start(
      file, kind: .certIssuer, hostVersion: "0.1.0", program: PluginFolder.quorate
    ) { _ in }
    #expect(child.identity.id == "c-issuer")
    await child.close()
    let here = try await InProcessCarrier.start(file, kind: .certIssuer, hostVersion: "0.1.0") { _ in }
    #expect(here.identity.id == "c-issuer")
    await here.close()
  }

  @Test func `Changes to a library after its checksum was checked are not loaded`() async throws {
    let folder = try await folder()
    let path = folder.path + "/c-issuer.so"
    let sum = await LocalProgram.run(["sha256sum", path]).text.prefix(64)
    try folder.manifest("c-issuer", more: "sha256: \(sum)")
    let opened = try folder.loader().open(try #require(folder.catalog().plugin("c-issuer")))
    try await folder.compile(Self.faulty + "load-crash.c", to: "other.so")
    // Overwritten in place: it is the same file with other content.
    #expect(await LocalProgram.run(["cp", folder.path + "/other.so", path]).status == 0)
    let child = try await ChildCarrier.start(
      opened.file, kind: .certIssuer, hostVersion: "0.1.0", program: PluginFolder.quorate
    ) { _ in }
    #expect(child.identity.id == "c-issuer")
    await child.close()
    #expect(try await refusal("c-issuer", folder)?.contains("does not match the checksum in") == true)
  }

  @Test(arguments: ["", "isolation: in-process"])
  func `A plugin that crashes while loading is quarantined until it changes`(more: String) async throws {
    let folder = try PluginFolder()
    try await folder.compile(Self.faulty + "load-crash.c", to: "faulty.so")
    try folder.manifest("faulty", more: more)
    #expect(try await refusal("faulty", folder) == "the plugin faulty crashed (SIGABRT) while it was loaded")
    let plugin = try #require(folder.catalog().plugin("faulty"))
    guard case .quarantined(let entry) = plugin.state else {
      Issue.record("not put aside")
      return
    }
    #expect(entry.why == "the plugin faulty crashed (SIGABRT) while it was loaded")
    let again = try await refusal("faulty", folder)
    #expect(again?.hasPrefix("the plugin faulty is not loaded: it has been disabled since ") == true)
    // Another modification time does not make it another file.
    utimes(folder.path + "/faulty.so", nil)
    #expect(try await refusal("faulty", folder)?.contains("disabled") == true)
    // A changed manifest may have fixed it.
    try folder.manifest("faulty", more: more + "\nsummary: Tried once more.")
    #expect(try await refusal("faulty", folder) == "the plugin faulty crashed (SIGABRT) while it was loaded")
    #expect(try await refusal("faulty", folder)?.contains("disabled") == true)
    // Another file of the same name is tried.
    try FileManager.default.removeItem(atPath: folder.path + "/faulty.so")
    try await folder.compile(Self.faulty + "echo.c", to: "faulty.so")
    if case .usable? = folder.catalog().plugin("faulty")?.state {} else { Issue.record("not usable again") }
    #expect(try await refusal("faulty", folder) == nil)
    // The user can also allow the same file again, or give it other limits.
    #expect(folder.quarantine.remove(plugin.realPath))
    #expect(folder.quarantine.entries().isEmpty)
  }

  @Test func `A quarantined plugin is recognised under any name of its folder`() async throws {
    let folder = try PluginFolder()
    try await folder.compile(Self.faulty + "load-crash.c", to: "faulty.so")
    try folder.manifest("faulty")
    symlink("plugins.d", folder.root + "/link")
    func found(_ path: String) throws -> FoundPlugin {
      let search = PluginSearch(places: [PluginPlace(.option, path)], quarantine: folder.quarantine)
      return try #require(search.catalog().plugin("faulty"))
    }
    await #expect(throws: PluginFault.self) {
      try await folder.loader().start(try found(folder.root + "/link/"), as: .certIssuer) { _ in }
    }
    for name in ["plugins.d", "plugins.d/", "link", "plugins.d/../plugins.d", "./plugins.d//"] {
      if case .quarantined = try found("\(folder.root)/\(name)").state {} else { Issue.record("\(name)") }
    }
  }

  @Test func `If a crashed plugin cannot be quarantined, that is reported`() async throws {
    let folder = try PluginFolder()
    try await folder.compile(Self.faulty + "load-crash.c", to: "faulty.so")
    try folder.manifest("faulty")
    // Not even root can create a folder below a file.
    let path = try folder.write("\(folder.root)/state", "") + "/quarantine.json"
    var loader = folder.loader()
    for (quarantine, obstacle) in [
      (Quarantine(path: path), "`\(path)` cannot be written"), (Quarantine(path: nil, lack: "no home"), "no home"),
    ] {
      loader.quarantine = quarantine
      let plugin = try #require(folder.catalog().plugin("faulty"))
      let fault = await #expect(throws: PluginFault.self) { try await loader.start(plugin, as: .certIssuer) { _ in } }
      #expect(
        fault?.description
          == "the plugin faulty is not loaded: the plugin faulty crashed (SIGABRT) while it was loaded; this cannot be "
          + "recorded, so the next command starts it again: \(obstacle)"
      )
    }
  }

  @Test func `A plugin that is merely incompatible is not quarantined`() async throws {
    let folder = try PluginFolder()
    try await folder.compile(Self.faulty + "wrong-major.c", to: "faulty.so")
    try folder.manifest("faulty")
    #expect(try await refusal("faulty", folder)?.contains("abi_major: expected 1, found 7") == true)
    #expect(folder.quarantine.entries().isEmpty)
  }

  @Test func `A plugin that lacks something, is slow or was killed is not quarantined`() async throws {
    let folder = try PluginFolder()
    let text = """
      apiVersion: quorate-plugin/v1
      id: script
      version: 1.0.0
      kinds: [issuer]
      executable: script.sh
      abi: 1.0
      """
    try folder.write("script.yaml", text)
    var loader = folder.loader()
    loader.loading = .seconds(2)
    for (script, error) in [
      ("echo \"ModuleNotFoundError: No module named 'acme'\" >&2; exit 1", "with status 1"),
      ("kill -KILL $$", "crashed (SIGKILL)"), ("while read -r line; do :; done", "did not answer in describe"),
    ] {
      let path = try folder.write("script.new", "#!/bin/sh\n\(script)\n", mode: 0o755)
      // Copied by another process, so that this one does not have the file open for writing when it is started.
      #expect(await LocalProgram.run(["cp", path, folder.path + "/script.sh"]).status == 0)
      let plugin = try #require(folder.catalog().plugin("script"))
      let fault = await #expect(throws: PluginFault.self) { try await loader.start(plugin, as: .certIssuer) { _ in } }
      #expect(fault.map { "\($0)" }?.contains(error) == true, "\(script): \(String(describing: fault))")
      #expect(folder.quarantine.entries().isEmpty, "\(script)")
    }
  }

  /// Starts `quorate`, kills it when the plugin's process has written its number to a file, and checks whether that
  /// process ends.
  private func isLeftBehind(_ name: String, _ folder: PluginFolder) async throws -> Bool {
    let script = """
      "$0" plugins inspect "$1" --plugin-dir plugins.d >/dev/null 2>&1 &
      until [ -s process ]; do kill -0 $! || exit 2; done
      kill -9 $!
      read -r plugin <process
      for attempt in $(seq 3000); do
        grep -qs ') [^Z]' "/proc/$plugin/stat" || exit 0
      done
      kill -9 "$plugin"
      exit 1
      """
    let result = await LocalProgram.run([
      "env", "--chdir=\(folder.root)", "XDG_STATE_HOME=\(folder.root)/state", "sh", "-c", script, PluginFolder.quorate,
      name,
    ])
    #expect(result.status < 2, "\(result.errorText)")
    return result.status != 0
  }

  @Test func `An executable that reads no input ends when quorate is killed`() async throws {
    let folder = try PluginFolder()
    let text = "#!/bin/sh\necho $$ >process\nwhile :; do :; done\n"
    try folder.write("busy.new", text, mode: 0o755)
    #expect(await LocalProgram.run(["cp", folder.path + "/busy.new", folder.path + "/busy.sh"]).status == 0)
    try folder.write(
      "busy.yaml",
      """
      apiVersion: quorate-plugin/v1
      id: busy
      version: 1.0.0
      kinds: [issuer]
      executable: busy.sh
      abi: 1.0
      """)
    #expect(try await !isLeftBehind("busy", folder))
  }

  @Test func `A library that never finishes loading ends when quorate is killed`() async throws {
    let folder = try PluginFolder()
    try await folder.compile(
      Self.faulty + "load-hang.c", to: "faulty.so", ["-DPROCESS_FILE=\"\(folder.root)/process\""])
    try folder.manifest("faulty")
    #expect(try await !isLeftBehind("faulty", folder))
  }

  @Test func `An unreadable or read-only quarantine blocks no plugin`() async throws {
    let folder = try PluginFolder()
    try await folder.compile(Self.faulty + "load-crash.c", to: "faulty.so")
    try folder.manifest("faulty")
    try folder.write("\(folder.root)/state/quarantine.json", "nonsense")
    #expect(try await refusal("faulty", folder) == "the plugin faulty crashed (SIGABRT) while it was loaded")
    #expect(folder.quarantine.entries().count == 1)
  }

  @Test func `A plugin that contradicts its manifest is not used`() async throws {
    let folder = try await folder()
    try folder.manifest("c-issuer", version: "1.0.1")
    #expect(
      try await refusal("c-issuer", folder)
        == "the plugin c-issuer does not match its manifest (version: expected 1.0.1, found 1.0.0)")
    try folder.manifest("other", library: "c-issuer.so")
    #expect(
      try await refusal("other", folder)
        == "the plugin other does not match its manifest (id: expected other, found c-issuer)")
  }
}
