internal import QuorateConfiguration
internal import QuorateCore

/// What names a configuration to a command.
package struct ConfigurationReference: Sendable, Codable, Equatable {
  /// The file.
  package var file: String
  /// The environment whose part of the file overrides the rest; nil: none.
  package var environment: String?
  /// Plugin folders that are named in addition.
  package var pluginFolders: [String]

  package init(file: String, environment: String?, pluginFolders: [String]) {
    (self.file, self.environment, self.pluginFolders) = (file, environment, pluginFolders)
  }

  /// The same with full paths, for a command that starts elsewhere.
  package var absolute: ConfigurationReference {
    ConfigurationReference(
      file: ThisMachine.absolute(file), environment: environment, pluginFolders: pluginFolders.map(ThisMachine.absolute)
    )
  }

  /// What messages call the file.
  package var title: String { file == ConfigurationFile.standardInput ? "standard input" : file }

  /// The file's content; nil: it cannot be read again.
  var bytes: [UInt8]? {
    guard file != ConfigurationFile.standardInput,
      case .success(let bytes) = ConfigurationFile.read(file, from: ThisMachine.workingFolder)
    else { return nil }
    return bytes
  }

  /// The options, each with a blank before it; those that need not be given are left out.
  package var arguments: String {
    PluginFinder.arguments(file: file, folders: []) + (environment.map { " -e \(ShellWord.quoted($0))" } ?? "")
      + PluginFinder.arguments(file: nil, folders: pluginFolders)
  }

  /// The same configuration, by the file's name only if it is in that folder.
  ///
  /// - Parameter folder: A full path, as the file's is.
  package func seen(from folder: String) -> ConfigurationReference {
    let start = folder.hasSuffix("/") ? folder : folder + "/"
    var reference = self
    if file.hasPrefix(start) { reference.file.removeFirst(start.count) }
    return reference
  }
}
