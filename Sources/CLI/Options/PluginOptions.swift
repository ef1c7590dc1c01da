internal import QuorateBundle
internal import ArgumentParser

/// Where outside plugins are looked for.
struct PluginOptions: ParsableArguments {
  static let help: ArgumentHelp =
    "A folder with manifests of plugins from outside, searched before all others; may be given more than once."

  @Option(name: .long, help: PluginOptions.help) var pluginDir: [String] = []

  func validate() throws {
    // As a variable of the shell that is not set.
    if pluginDir.contains("") { throw ValidationError("--plugin-dir takes a folder, not an empty text.") }
  }

  init() {}

  /// For a group that declares the option itself.
  init(_ pluginDir: [String]) { self.pluginDir = pluginDir }

  /// Finds the plugins that there are with a configuration.
  func finder(of file: String? = nil) -> PluginFinder {
    var finder = PluginFinder(folders: pluginDir, hostProgram: "/proc/self/exe")
    (finder.arguments, finder.preparesProcess) = (arguments(file: file), StandardOutput.keepFromPlugins)
    return finder
  }

  /// What makes another command find the same plugins: empty, or with a blank before it.
  ///
  /// - Parameter file: The configuration's file; nil: the usual one, or none.
  func arguments(file: String?) -> String { PluginFinder.arguments(file: file, folders: pluginDir) }
}
