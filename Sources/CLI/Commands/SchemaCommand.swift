internal import ArgumentParser
internal import QuorateBundle
internal import QuorateConfiguration
internal import QuoratePluginDirectory

/// `quorate schema`: the configuration's JSON Schema.
struct SchemaCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "schema", abstract: "Prints the JSON Schema of cluster.yaml, for editors.")

  @OptionGroup var lookup: PluginLookupOptions

  func run() async throws {
    let console = Console(format: .text, resultsAreData: true)
    let found = try lookup.look(console)
    let plugins = found.finder.outside(configured: found.configured).with(BundledPlugins.all).map(\.descriptor)
    console.result(ConfigurationSchema(plugins: plugins).jsonSchema)
  }
}
