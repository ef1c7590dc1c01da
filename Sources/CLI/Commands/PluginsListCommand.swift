internal import ArgumentParser
internal import QuorateBundle
internal import QuoratePluginDirectory

/// `quorate plugins list`: what there is to choose from. Nothing of a plugin is run.
struct PluginsListCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "list", abstract: "Lists the plugins: bundled, loadable, shadowed, quarantined and refused.",
    discussion: """
      Manifests are looked for in --plugin-dir, $QUORATE_PLUGIN_DIR, the configuration's `pluginFolders`, \
      ~/.config/quorate/plugins.d, /etc/quorate/plugins.d, lib/quorate/plugins.d below the prefix where quorate is \
      installed, and /usr/lib/quorate/plugins.d. If several have the same name, the first one counts. No plugin is \
      run.
      """)

  @OptionGroup var lookup: PluginLookupOptions
  @OptionGroup var outputOptions: OutputOptions

  func run() async throws {
    let console = outputOptions.begin("plugins list")
    let lookup = try lookup.look(console)
    var entries = PluginEntry.all(lookup.catalog, arguments: lookup.arguments)
    let order = PluginKind.allCases
    entries = entries.enumerated().sorted { left, right in
      let places = [left, right].map { $0.element.kind.flatMap(order.firstIndex(of:)) ?? order.count }
      return (places[0], left.offset) < (places[1], right.offset)
    }.map(\.element)
    for entry in entries {
      console.result(
        console.format == .json ? entry.json.text : entry.text(isNarrow: console.width.map { $0 < 150 } == true))
    }
    for finding in lookup.catalog.folders.flatMap(\.findings) { ProblemReport(console: console).report(finding) }
  }
}
