import Foundation
import QuorateConfiguration
import QuoratePlan
import QuoratePluginDirectory
import Testing

/// Where manifests are looked for, and which of them are used.
@Suite struct SearchTests {
  @Test func `Folders are searched from nearest to farthest, and the current one only if it is named`() {
    let path = PluginSearchPath(
      options: ["/option"], variable: "/one:/two", configHome: nil, home: "/home/me",
      program: "/opt/quorate/bin/quorate")
    #expect(
      path.places(configured: ["/project/plugins.d"]) == [
        PluginPlace(.option, "/option"), PluginPlace(.environment, "/one"), PluginPlace(.environment, "/two"),
        PluginPlace(.configuration, "/project/plugins.d"), PluginPlace(.user, "/home/me/.config/quorate/plugins.d"),
        PluginPlace(.system, "/etc/quorate/plugins.d"), PluginPlace(.package, "/opt/quorate/lib/quorate/plugins.d"),
        PluginPlace(.package, "/usr/lib/quorate/plugins.d"),
      ])
    let others = PluginSearchPath(configHome: "/config", home: "/home/me", program: "/usr/bin/quorate").places()
    #expect(
      others == [
        PluginPlace(.user, "/config/quorate/plugins.d"), PluginPlace(.system, "/etc/quorate/plugins.d"),
        PluginPlace(.package, "/usr/lib/quorate/plugins.d"),
      ])
  }

  @Test(arguments: [("plugins.d", ["plugins.d"]), (":/usr", ["."]), ("/usr:", ["."]), ("", [String]())])
  func `A relative folder in the environment is skipped with a message, and so is an empty part`(
    variable: String, relative: [String]
  ) throws {
    let folder = try PluginFolder()
    let places = PluginSearchPath(variable: variable).places().filter { $0.origin == .environment }
    let catalog = PluginSearch(places: places, quarantine: folder.quarantine).catalog()
    #expect(catalog.plugins.isEmpty)
    #expect(
      catalog.folders.flatMap(\.findings).map(\.what)
        == relative.map { "$QUORATE_PLUGIN_DIR names `\($0)`, which is not searched" })
  }

  @Test func `The first plugin with a name is used, and later ones are shown as shadowed`() throws {
    let (near, far) = (try PluginFolder(), try PluginFolder())
    try near.manifest("acme")
    try far.manifest("acme", version: "2.0.0")
    try far.manifest("other")
    let places = [PluginPlace(.option, near.path), PluginPlace(.system, far.path), PluginPlace(.package, far.path)]
    let catalog = PluginSearch(places: places, quarantine: near.quarantine).catalog()
    #expect(catalog.plugins.map(\.name) == ["acme", "acme", "other"])
    guard case .shadowed(let path) = catalog.plugins[1].state else {
      Issue.record("not shadowed")
      return
    }
    #expect(path == near.path + "/acme.yaml")
    #expect(catalog.plugin("acme")?.manifest?.version == "1.0.0")
  }

  @Test func `A plugin that may not be used is not replaced by a later or bundled one`() throws {
    let (near, far) = (try PluginFolder(), try PluginFolder())
    chmod(try near.manifest("acme"), 0o666)
    try far.manifest("acme")
    let places = [PluginPlace(.option, near.path), PluginPlace(.system, far.path)]
    let catalog = PluginSearch(places: places, quarantine: near.quarantine).catalog()
    #expect(catalog.plugin("acme")?.manifest == nil)
    let outside = OutsidePlugins(catalog, loader: near.loader())
    #expect(outside.registrations.isEmpty)
    #expect(outside.refused.map(\.id) == ["acme"])
    let bundled = PluginRegistration(
      descriptor: PluginDescriptor(
        id: "acme", kind: .certIssuer, version: "1.0.0", summary: "", settings: SchemaObject()),
      make: .certIssuer { _, _ throws(PluginError) in throw PluginError(plugin: "acme", why: "never made") })
    #expect(outside.with([bundled]).isEmpty)
  }

  @Test func `No plugin is used from a folder that others can write to`() throws {
    let folder = try PluginFolder()
    try folder.manifest("acme")
    for mode: mode_t in [0o777, 0o775, 0o1777] {
      chmod(folder.path, mode)
      let plugin = folder.catalog().plugin("acme")
      #expect(
        lines(plugin?.findings ?? [], in: folder) == [
          "`DIR` can be written by \(mode == 0o775 ? "its group" : "everybody") (mode "
            + "\(mode == 0o1777 ? "" : "0")\(String(mode, radix: 8)))"
        ])
      if case .refused? = plugin?.state {} else { Issue.record("mode \(mode)") }
    }
    chmod(folder.path, 0o755)
    if case .usable? = folder.catalog().plugin("acme")?.state {} else { Issue.record("not usable") }
  }

  @Test func `A parent folder that others can write to is refused too, unless it is sticky`() throws {
    let folder = try PluginFolder()
    try folder.manifest("acme")
    chmod(folder.root, 0o777)
    #expect(
      lines(folder.catalog().plugin("acme")?.findings ?? [], in: folder) == [
        "`ROOT` can be written by everybody (mode 0777)"
      ])
    chmod(folder.root, 0o1777)
    #expect(folder.catalog().plugin("acme")?.findings == [])
  }

  @Test func `A link to a folder is followed, and the parents of both must be trusted`() throws {
    let (folder, other) = (try PluginFolder(), try PluginFolder())
    try folder.manifest("acme")
    let link = other.root + "/link"
    symlink(folder.path, link)
    let search = PluginSearch(places: [PluginPlace(.user, link)], quarantine: folder.quarantine)
    #expect(search.catalog().plugin("acme")?.findings == [])
    chmod(folder.root, 0o777)
    #expect(search.catalog().plugin("acme")?.findings.map(\.code) == ["plugin.writable"])
  }

  @Test func `A folder is refused if others could replace a link on its path`()
    throws
  {
    let (folder, other, near) = (try PluginFolder(), try PluginFolder(), try PluginFolder())
    try folder.manifest("acme")
    symlink(folder.path, other.root + "/second")
    symlink(other.root + "/second", near.root + "/first")
    let search = PluginSearch(
      places: [PluginPlace(.option, near.root + "/first")], quarantine: folder.quarantine)
    #expect(search.catalog().plugin("acme")?.findings == [])
    chmod(other.root, 0o777)
    #expect(
      search.catalog().plugin("acme")?.findings.map(\.what) == [
        "`\(other.root)` can be written by everybody (mode 0777)"
      ])
  }

  @Test func `A manifest is refused if others can write it, if it links out of its folder, or if it is not a file`()
    throws
  {
    let folder = try PluginFolder()
    chmod(try folder.manifest("open"), 0o664)
    let text = "id: x"
    try folder.write("\(folder.root)/outside.yaml", text)
    symlink("../outside.yaml", folder.path + "/away.yaml")
    symlink("\(folder.root)/outside.yaml", folder.path + "/far.yaml")
    symlink("/proc/self/fd/0", folder.path + "/magic.yaml")
    symlink("loop.yaml", folder.path + "/loop.yaml")
    symlink("nothing", folder.path + "/gone.yaml")
    mkfifo(folder.path + "/pipe.yaml", 0o644)
    mkdir(folder.path + "/folder.yaml", 0o755)
    try folder.write("long.yaml", String(repeating: "#", count: 300 << 10))
    try folder.write("Capital.yaml", text)
    try folder.write("a b.yaml", text)
    try folder.write("-x.yaml", text)
    try folder.write(".hidden.yaml", text)
    try folder.write("other.yml", text)
    try folder.write("README.md", text)
    let catalog = folder.catalog()
    #expect(
      lines(catalog.plugins.flatMap(\.findings), in: folder) == [
        "`DIR/-x.yaml` does not have a valid plugin name", "`DIR/Capital.yaml` does not have a valid plugin name",
        "`DIR/a b.yaml` does not have a valid plugin name",
        "`DIR/away.yaml` is a symbolic link that leads out of its folder, or begins with /",
        "`DIR/far.yaml` is a symbolic link that leads out of its folder, or begins with /",
        "`DIR/folder.yaml` is a folder",
        "there is no file `DIR/gone.yaml`", "long.yaml:1:1: the manifest is larger than 256 KiB",
        "`DIR/loop.yaml` is a symbolic link that leads out of its folder, or begins with /",
        "`DIR/magic.yaml` is a symbolic link that leads out of its folder, or begins with /",
        "`DIR/open.yaml` can be written by its group (mode 0664)", "`DIR/pipe.yaml` is not a regular file",
      ])
    #expect(lines(catalog.folders[0].findings, in: folder) == ["`DIR/other.yml` is not read"])
  }

  @Test func `A configuration next to the manifests is not read as one`() throws {
    let folder = try PluginFolder()
    try folder.manifest("acme")
    try folder.write("cluster.yaml", "apiVersion: quorate/v1\nkind: EtcdCluster\nmetadata: {name: prod}\n")
    let catalog = folder.catalog()
    #expect(catalog.plugins.map(\.name) == ["acme"])
    #expect(catalog.folders.map(\.count) == [1])
    #expect(PluginSearch.manifests(in: folder.path) == [folder.path + "/acme.yaml"])
    // A manifest with a typing error is still reported, and a later plugin of the same name does not take its place.
    try folder.write("acme.yaml", "apiVersion: quorate-plugn/v1\nid: acme\n")
    #expect(folder.catalog().plugin("acme")?.findings.isEmpty == false)
  }

  @Test func `A link inside the folder is followed`() throws {
    let folder = try PluginFolder()
    try folder.manifest("acme")
    rename(folder.path + "/acme.yaml", folder.path + "/acme.yaml.1")
    symlink("acme.yaml.1", folder.path + "/acme.yaml")
    #expect(folder.catalog().plugin("acme")?.findings == [])
  }

  @Test(.enabled(if: geteuid() == 0))
  func `Files of other users are refused, and so are folders and their parents`() throws {
    let folder = try PluginFolder()
    let manifest = try folder.manifest("acme")
    chown(manifest, 65_534, 65_534)
    #expect(folder.catalog().plugin("acme")?.findings.map(\.code) == ["plugin.owner"])
    chown(manifest, 0, 0)
    chown(folder.path, 65_534, 65_534)
    #expect(folder.catalog().plugin("acme")?.findings.map(\.code) == ["plugin.owner"])
    chown(folder.path, 0, 0)
    chown(folder.root, 65_534, 65_534)
    #expect(folder.catalog().plugin("acme")?.findings.map(\.code) == ["plugin.owner"])
  }

  @Test func `A folder that was named must exist, and a default one need not`() throws {
    let folder = try PluginFolder()
    let places = [
      PluginPlace(.option, folder.path + "/none"), PluginPlace(.user, folder.path + "/none"),
      PluginPlace(.configuration, try folder.write("file", "")),
    ]
    let catalog = PluginSearch(places: places, quarantine: folder.quarantine).catalog()
    #expect(
      catalog.folders.map { lines($0.findings, in: folder) } == [
        ["there is no folder `DIR/none`"], [], ["the folder `DIR/file` cannot be read"],
      ])
  }
}
