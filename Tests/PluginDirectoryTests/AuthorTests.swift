import Foundation
import QuoratePlan
import QuorateTesting
import Testing

/// The commands that a plugin's author types, and what they say about correct and faulty plugins.
@Suite struct AuthorTests {
  private func run(_ arguments: [String], in folder: PluginFolder) async -> LocalProgram.Result {
    await LocalProgram.run(
      [
        "env", "--chdir=\(folder.root)", "XDG_STATE_HOME=\(folder.root)/state", "XDG_CONFIG_HOME=\(folder.root)/config",
        PluginFolder.quorate, "plugins",
      ] + arguments)
  }

  @Test func `A new plugin in C builds, passes and loads unchanged`() async throws {
    let folder = try PluginFolder()
    let made = await run(["new", "my-issuer", "--language", "c"], in: folder)
    #expect(made.status == 0, "\(made.errorText)")
    let built = await LocalProgram.run(["make", "-C", folder.root + "/my-issuer"])
    #expect(built.status == 0, "\(built.errorText)")
    let tried = await run(["test", "my-issuer"], in: folder)
    #expect(tried.status == 0, "\(tried.text)\(tried.errorText)")
    #expect(!tried.text.contains("WRONG"))
    #expect(tried.text.contains("with a given CA"))
    let listed = await run(["list", "--plugin-dir", "my-issuer"], in: folder)
    #expect(listed.text.contains("loadable"))
    // An existing plugin of the same name is not overwritten.
    #expect(await run(["new", "my-issuer", "--language", "c"], in: folder).status == 1)
  }

  @Test func `If a new plugin would not be loaded, its author is told at once how to change that`() async throws {
    let folder = try PluginFolder()
    chmod(folder.root, 0o775)
    let made = await run(["new", "my-issuer", "--language", "python"], in: folder)
    #expect(made.status == 0)
    let list = ["list", "--plugin-dir", "my-issuer"]
    #expect(await run(list, in: folder).text.contains("refused"))
    let cure = try #require(made.errorText.firstMatch(of: /fix: (chmod .*)\n/), "\(made.errorText)")
    #expect(await LocalProgram.run(["sh", "-c", String(cure.output.1)]).status == 0)
    #expect(await run(list, in: folder).text.contains("loadable"))
  }

  @Test func `A new plugin in Python passes and loads unchanged`() async throws {
    let folder = try PluginFolder()
    #expect(await run(["new", "my-issuer", "--language", "python"], in: folder).status == 0)
    // Without a number, it is asked for a thousand certificates at once, and for thousands more to see whether its
    // memory grows.
    let fewer = EveryTest.isAsked ? [] : ["--requests", "20"]
    let tried = await run(["test", "my-issuer"] + fewer, in: folder)
    #expect(tried.status == 0, "\(tried.text)\(tried.errorText)")
  }

  @Test(arguments: ["go", "shell"])
  func `A new issuer in another language builds, passes and loads unchanged`(language: String) async throws {
    let folder = try PluginFolder()
    #expect(await run(["new", "my-issuer", "--language", language], in: folder).status == 0)
    if language == "go" {
      // Otherwise, its cache would be in the home folder.
      let built = await LocalProgram.run(
        ["env", "GOCACHE=\(folder.root)/cache", "GOFLAGS=-mod=mod", "make", "-C", folder.root + "/my-issuer"])
      #expect(built.status == 0, "\(built.errorText)")
    }
    // The shell template handles one call after the other. How soon it notices a cancelled one depends on the
    // machine.
    let parts = language == "shell" ? ["unknown", "refusals", "calls", "time", "suite", "batch"] : []
    let tried = await run(
      ["test", "my-issuer", "--requests", "10"] + parts.flatMap { ["--only", $0] }, in: folder)
    #expect(tried.status == 0, "\(tried.text)\(tried.errorText)")
    #expect(tried.text.contains("ok       10 requests at once are each answered once"), "\(tried.text)")
  }

  @Test func `A single check of a trial can be chosen, and a missing setting is named at once`() async throws {
    let folder = try PluginFolder()
    #expect(await run(["new", "my-issuer", "--language", "python"], in: folder).status == 0)
    let tried = await run(["test", "my-issuer", "--only", "unknown"], in: folder)
    #expect(tried.status == 0, "\(tried.text)\(tried.errorText)")
    let lines = tried.text.split(separator: "\n").filter { $0.contains("  ok ") }
    #expect(lines.count == 2 && lines.last?.hasSuffix("it rejects an unknown function") == true)
    let manifest = "\(folder.root)/my-issuer/my-issuer.yaml"
    let text = try String(contentsOfFile: manifest, encoding: .utf8)
    try folder.write(manifest, text + "settings: {url: {type: url, required: true}}\n")
    let lacking = await run(["test", "my-issuer"], in: folder)
    #expect(lacking.status == 1)
    #expect(lacking.text.contains("its manifest requires `url`, and nothing sets it"), "\(lacking.text)")
    #expect(lacking.text.contains("use -f") && lacking.text.ranges(of: "WRONG").count == 1, "\(lacking.text)")
  }

  @Test func `If an issuer makes no CA, a missing CA is reported before any host is`() async throws {
    let folder = try PluginFolder()
    #expect(await run(["new", "my-issuer", "--language", "python"], in: folder).status == 0)
    try folder.write(
      "\(folder.root)/cluster.yaml",
      """
      apiVersion: quorate/v1
      kind: EtcdCluster
      metadata: {name: prod}
      pluginFolders: [my-issuer]
      spec:
        kubernetesVersion: v1.20.2
        hosts: [{name: infra0, address: 127.0.0.1}]
        ca: {keyAt: operator, certificate: ./ca.crt, key: ./ca.key}
        issuer: {plugin: my-issuer}
      """)
    let checked = await LocalProgram.run(["env", "--chdir=\(folder.root)", PluginFolder.quorate, "validate"])
    #expect(checked.status == 0, "\(checked.errorText)")
    for setting in ["certificate", "key"] {
      #expect(checked.errorText.contains("warning: `spec.ca.\(setting)` names "), "\(checked.errorText)")
    }
  }

  @Test func `The doctor finds an issuer that does not name its CA, before certificates are due`() async throws {
    let folder = try PluginFolder()
    let example = "\(PluginFolder.repository)/examples/plugins/python-issuer/python-issuer"
    let program = try String(contentsOfFile: example + ".py", encoding: .utf8)
    try folder.write(
      "python-issuer.py",
      program.replacing(
        #"    if "existing" not in message:"#, with: #"    if True:  # as with a signer that its CA does not know"#),
      mode: 0o755)
    try folder.write("python-issuer.yaml", try String(contentsOfFile: example + ".yaml", encoding: .utf8))
    let keys = await LocalProgram.run([
      "openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "30",
      "-subj",
      "/CN=own-ca", "-keyout", "\(folder.root)/ca.key", "-out", "\(folder.root)/ca.crt",
    ])
    try #require(keys.status == 0, "\(keys.errorText)")
    try folder.write(
      "\(folder.root)/cluster.yaml",
      """
      apiVersion: quorate/v1
      kind: EtcdCluster
      metadata: {name: prod}
      pluginFolders: [plugins.d]
      spec:
        kubernetesVersion: v1.20.2
        hosts: [{name: infra0, address: 10.0.0.6}]
        ca: {keyAt: operator, certificate: ./ca.crt, key: ./ca.key}
        issuer: {plugin: python-issuer}
      """)
    let doctor = await run(["doctor"], in: folder)
    #expect(doctor.status == 1, "\(doctor.text)")
    let told = "the issuer python-issuer is not ready to sign"
    #expect(doctor.errorText.contains(told), "\(doctor.errorText)")
    // Unchanged, it returns the CA that it is given.
    try folder.write("python-issuer.py", program, mode: 0o755)
    let well = await run(["doctor"], in: folder)
    #expect(well.status == 0, "\(well.text)\(well.errorText)")
  }

  @Test func `Validate warns if an issuer that makes no CA is given none`() async throws {
    let folder = try PluginFolder()
    #expect(await run(["new", "my-issuer", "--language", "python"], in: folder).status == 0)
    try folder.write(
      "\(folder.root)/cluster.yaml",
      """
      apiVersion: quorate/v1
      kind: EtcdCluster
      metadata: {name: prod}
      pluginFolders: [my-issuer]
      spec:
        kubernetesVersion: v1.20.2
        hosts: [{name: infra0, address: 10.0.0.6}]
        issuer: {plugin: my-issuer}
      """)
    let told = await LocalProgram.run(["env", "--chdir=\(folder.root)", PluginFolder.quorate, "validate"])
    #expect(told.errorText.contains("the issuer `my-issuer` does not create a CA, and the configuration names none"))
    #expect(told.errorText.contains("fix: add `ca: {keyAt: operator, certificate: ./ca.crt, key: ./ca.key}`"))
  }

  @Test func `A library in Swift passes, even with its own CA`() async throws {
    let folder = try PluginFolder()
    let library = URL(filePath: PluginFolder.quorate).deletingLastPathComponent().appending(path: "libswift-issuer.so")
    let tried = await run(["test", library.path], in: folder)
    #expect(tried.status == 0, "\(tried.text)\(tried.errorText)")
    #expect(tried.text.contains("with its own CA"))
  }

  @Test(arguments: [
    ("leak", "its memory grows by about 64 KiB with every call"),
    ("hang", "did not answer in issuer.authority within"),
    ("garbage", "unreadable answer in issuer.authority"),
    ("double-reply", "answered one call twice"),
    ("segfault", "crashed (SIGSEGV)"),
  ])
  func `A plugin that breaks a rule is reported with that rule`(name: String, said: String) async throws {
    let folder = try PluginFolder()
    try await folder.compile("Tests/PluginHostTests/Plugins/\(name).c", to: "faulty.so")
    try folder.manifest("faulty", more: "limits: {answer: 2s}")
    let tried = await run(["test", "plugins.d"], in: folder)
    #expect(tried.status == 1)
    #expect(tried.text.contains("WRONG"), "\(tried.text)\(tried.errorText)")
    #expect(tried.text.contains(said), "\(tried.text)")
    #expect(tried.text.contains("fix: "))
  }

  @Test func `A plugin that crashes while loading is listed as quarantined, and tried again on request`()
    async throws
  {
    let folder = try PluginFolder()
    try await folder.compile("Tests/PluginHostTests/Plugins/load-crash.c", to: "faulty.so")
    try folder.manifest("faulty")
    let directory = ["--plugin-dir", "plugins.d"]
    #expect(await run(["inspect", "faulty"] + directory, in: folder).errorText.contains("crashed (SIGABRT)"))
    #expect(await run(["list"] + directory, in: folder).text.contains("quarantined"))
    let asked = await run(["inspect", "faulty"] + directory, in: folder)
    #expect(asked.status == 78)
    #expect(asked.errorText.contains("disabled since"), "\(asked.errorText)")
    let again = await run(["inspect", "faulty", "--again"] + directory, in: folder)
    #expect(again.errorText.contains("crashed (SIGABRT)"), "\(again.errorText)")
  }

  @Test func `A plugin that will run inside quorate is first asked for its identity in a separate process`()
    async throws
  {
    let folder = try PluginFolder()
    try await folder.compile("Tests/PluginHostTests/Plugins/crash-outside-child.c", to: "faulty.so")
    try folder.manifest("faulty", more: "isolation: in-process")
    let inspected = await run(["inspect", "faulty", "--plugin-dir", "plugins.d"], in: folder)
    #expect(inspected.status == 0, "\(inspected.errorText)")
    #expect(inspected.text.contains("in quorate's own process"), "\(inspected.text)")
    #expect(inspected.text.contains("says       faulty 1.0.0 (issuer), ABI"), "\(inspected.text)")
    let doctor = await run(["doctor", "--plugin-dir", "plugins.d"], in: folder)
    #expect(doctor.status == 0, "\(doctor.errorText)")
    #expect(doctor.text.hasSuffix("/faulty.yaml): loads\nNothing is wrong.\n"), "\(doctor.text)")
  }

  @Test func `The lock file has the checksums of the plugins in use, and verify reports what does not match`()
    async throws
  {
    let folder = try PluginFolder()
    try await folder.compile("examples/plugins/c-issuer/c-issuer.c", to: "c-issuer.so", ["-lcrypto"])
    try folder.manifest("c-issuer")
    try folder.write(
      "\(folder.root)/cluster.yaml",
      """
      apiVersion: quorate/v1
      kind: EtcdCluster
      metadata: {name: prod}
      pluginFolders: [plugins.d]
      spec:
        kubernetesVersion: v1.20.2
        hosts: [{name: infra0, address: 10.0.0.6}]
        issuer: {plugin: c-issuer}
      """)
    #expect(await run(["verify"], in: folder).status == 78)
    #expect(await run(["lock"], in: folder).text == "added     c-issuer 1.0.0\n")
    #expect(await run(["lock"], in: folder).text == "unchanged c-issuer 1.0.0\n")
    #expect(await run(["verify"], in: folder).text == "ok        c-issuer 1.0.0\n")
    try folder.write("c-issuer.so", "another")
    let verified = await run(["verify"], in: folder)
    #expect(verified.status == 78)
    #expect(
      verified.errorText.contains("/quorate.lock (expected "), "\(verified.errorText)")
    let doctor = await run(["doctor"], in: folder)
    #expect(doctor.status == 1)
    #expect(doctor.text.hasSuffix("1 thing is wrong.\n"), "\(doctor.text)")
  }

  /// Runs the command that an error says to type.
  private func followed(_ told: LocalProgram.Result, in folder: PluginFolder) async throws -> LocalProgram.Result {
    let command = try #require(told.errorText.firstMatch(of: /fix: .*quorate plugins (.*)\n/), "\(told.errorText)")
    return await run(command.output.1.split(separator: " ").map(String.init), in: folder)
  }

  @Test func `The command in an error finds the same plugins and the same lock file`() async throws {
    let folder = try withEnvironment()
    try FileManager.default.createDirectory(atPath: folder.root + "/srv", withIntermediateDirectories: true)
    for name in ["cluster.yaml", "quorate.lock"] { rename("\(folder.root)/\(name)", "\(folder.root)/srv/\(name)") }
    rename(folder.path, folder.root + "/srv/plugins.d")
    let verify = ["verify", "-f", "srv/cluster.yaml"]
    let refused = await run(verify, in: folder)
    #expect(refused.status == 78, "\(refused.text)")
    #expect(try await followed(refused, in: folder).text == "added     of-lab 1.0.0\n")
    #expect(await run(verify, in: folder).text == "ok        of-lab 1.0.0\n")
  }

  @Test func `The command that tries a plugin again finds it in its folder`() async throws {
    let folder = try PluginFolder()
    try await folder.compile("Tests/PluginHostTests/Plugins/load-crash.c", to: "faulty.so")
    try folder.manifest("faulty")
    let inspect = ["inspect", "faulty", "--plugin-dir", "plugins.d"]
    #expect(await run(inspect, in: folder).errorText.contains("crashed (SIGABRT)"))
    let again = try await followed(await run(inspect, in: folder), in: folder)
    #expect(again.errorText.contains("crashed (SIGABRT)"), "\(again.errorText)")
  }

  /// Two issuers and a lock file without either. The configuration uses one of them only in its environment `lab`.
  ///
  /// - Parameter more: More lines for the environment.
  private func withEnvironment(more: String = "") throws -> PluginFolder {
    let folder = try PluginFolder()
    for name in ["of-lab", "of-nobody"] {
      try folder.manifest(name)
      try folder.write("\(name).so", "no library")
    }
    try folder.write("\(folder.root)/quorate.lock", "apiVersion: quorate-lock/v1\nplugins: {}\n")
    try folder.write(
      "\(folder.root)/cluster.yaml",
      """
      apiVersion: quorate/v1
      kind: EtcdCluster
      metadata: {name: prod}
      pluginFolders: [plugins.d]
      spec:
        kubernetesVersion: v1.20.2
        hosts: [{name: infra0, address: 10.0.0.6}]
      environments:
        lab: {issuer: {plugin: of-lab}\(more)}
      """)
    return folder
  }

  @Test func `The doctor does not call a plugin unused if one environment uses it`() async throws {
    let folder = try withEnvironment()
    let doctor = await run(["doctor"], in: folder)
    #expect(doctor.status == 1)
    #expect(
      doctor.text.contains("/of-nobody.yaml): not used, and not in quorate.lock") && !doctor.text.contains("of-lab"),
      "\(doctor.text)")
    #expect(doctor.text.hasSuffix("1 thing is wrong.\n"), "\(doctor.text)")
    #expect(doctor.errorText.contains("the plugin of-lab is not loaded: "), "\(doctor.errorText)")
    #expect(doctor.errorText.contains("/quorate.lock does not have it"), "\(doctor.errorText)")
  }

  @Test func `No plugin is called unused while an environment cannot be read, and verify says which`()
    async throws
  {
    let folder = try withEnvironment(
      more: ", serviceManager: {plugin: systemd-etcd}, manifestWriter: {plugin: static-pod}")
    let doctor = await run(["doctor"], in: folder)
    #expect(doctor.status == 1 && !doctor.text.contains("not used"), "\(doctor.text)")
    #expect(doctor.errorText.contains("the plugin of-nobody is not loaded: "), "\(doctor.errorText)")
    for command in ["verify", "lock"] {
      let told = await run([command], in: folder)
      #expect(told.status == 78)
      #expect(told.errorText.contains("in the environment lab, the service manager"), "\(told.errorText)")
    }
    // Otherwise, a plugin that was not seen would be removed from the file.
    #expect(
      try String(contentsOfFile: folder.root + "/quorate.lock", encoding: .utf8)
        == "apiVersion: quorate-lock/v1\nplugins: {}\n")
  }
}
