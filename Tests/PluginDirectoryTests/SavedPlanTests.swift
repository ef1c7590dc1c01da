import QuorateConfiguration
import QuoratePlan
import QuoratePluginHost
import Testing

@testable import QuoratePluginDirectory

/// A saved plan names a lock file and folders, and may be carried out where they do not exist.
@Suite struct SavedPlanTests {
  private func folder() throws -> PluginFolder {
    let folder = try PluginFolder()
    try folder.write("acme.so", "", mode: 0o755)
    try folder.manifest("acme")
    return folder
  }

  @Test func `A missing lock file that was named does not allow everything`() throws {
    let folder = try folder()
    let plugin = try #require(folder.catalog().plugin("acme"))
    _ = try folder.loader(PluginLoader.Sums(of: nil)).open(plugin)
    let path = folder.root + "/quorate.lock"
    let fault = #expect(throws: PluginFault.self) {
      _ = try folder.loader(PluginLoader.Sums(of: path)).open(plugin)
    }
    #expect(
      fault.map { "\($0)" }
        == "the plugin acme is not loaded: `\(path)`, which has the checksums of plugins, does not exist")
  }

  @Test func `No plugin replaces one whose folder is gone, not even a bundled one`() throws {
    let folder = try folder()
    let gone = folder.root + "/gone"
    let places = [PluginPlace(.option, gone), PluginPlace(.option, folder.path)]
    let catalog = PluginSearch(places: places, quarantine: folder.quarantine).catalog()
    var outside = OutsidePlugins(catalog, loader: folder.loader())
    #expect(outside.registrations.map(\.descriptor.id) == ["acme"])
    outside.refuse(["acme", "openssl"], becauseOf: catalog.folders)
    #expect(outside.registrations.isEmpty)
    #expect(outside.refused.map(\.id) == ["acme", "openssl"])
    #expect(!outside.refused.isEmpty && outside.refused.allSatisfy { $0.why.hasSuffix("there is no folder `\(gone)`") })
  }

  @Test func `If no folder has changed, nothing is refused`() throws {
    let folder = try folder()
    let catalog = folder.catalog()
    var outside = OutsidePlugins(catalog, loader: folder.loader())
    outside.refuse(["acme"], becauseOf: catalog.folders)
    #expect(outside.registrations.count == 1 && outside.refused.isEmpty)
  }
}
