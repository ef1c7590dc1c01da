internal import ArgumentParser
internal import QuorateBundle
internal import QuorateConfiguration
internal import QuoratePluginDirectory
internal import QuoratePluginHost

/// `quorate plugins inspect`: all that is known of one plugin, its own words included.
struct PluginsInspectCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "inspect", abstract: "Shows a plugin: where it comes from, what it says about itself, its settings.",
    discussion: """
      The plugin is loaded in its own process and asked what it is. If it crashes, it is not loaded again until its \
      file or manifest changes; --again tries it once more.
      """)

  @Argument(help: "The plugin's name.") var name: String

  @Flag(name: .long, help: "Try again to load a plugin that crashed.")
  var again = false

  @OptionGroup var lookup: PluginLookupOptions
  @OptionGroup var outputOptions: OutputOptions

  func run() async throws {
    let console = outputOptions.begin("plugins inspect")
    let lookup = try lookup.look(console)
    let found = try lookup.find(name, console)
    // One from outside takes their place only as what it is itself.
    for plugin in BundledPlugins.all.map(\.descriptor)
    where plugin.id == name && lookup.catalog.plugin(name, as: plugin.kind) == nil {
      print(PluginDescription(bundled: plugin), console)
    }
    guard let found else { return }
    if again, PluginFinder.quarantine.remove(found.realPath) {
      console.progress("\(name) is tried again.")
    }
    // As it is now, whatever was known of it.
    let plugin =
      again ? PluginSearch(places: [found.place], quarantine: Quarantine(path: nil)).catalog().plugin(name) : found
    var description = PluginDescription(plugin ?? found)
    var failure: PluginFault?
    description.isUnused = lookup.isUnused(plugin ?? found)
    if let plugin, let kind = plugin.manifest?.kinds.first, !description.isUnused {
      do throws(PluginFault) {
        description.identity = try await lookup.loader.identity(of: plugin, as: kind) {
          console.tell(plugin.name, $0)
        }
      } catch { failure = error }
    }
    description.lock = lookup.existingLock
    print(description, console)
    if let failure {
      ProblemReport(console: console).report(
        RunFailure(code: "plugin.refused", what: "\(failure)", why: "", fix: failure.fix), now: "")
      throw ExitStatus.configuration.code
    }
    guard plugin?.manifest == nil else { return }
    for finding in found.findings { ProblemReport(console: console).report(finding) }
    throw ExitStatus.configuration.code
  }

  private func print(_ description: PluginDescription, _ console: Console) {
    console.result(console.format == .json ? description.json.text : description.text)
  }
}
