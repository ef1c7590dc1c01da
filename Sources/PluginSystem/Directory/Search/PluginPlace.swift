/// A folder to search for manifests, and where it was specified.
public struct PluginPlace: Sendable, Codable, Hashable {
  /// Where a folder was specified, in search order.
  public enum Origin: String, Sendable, Codable, Hashable, CaseIterable {
    /// `--plugin-dir`.
    case option
    /// `$QUORATE_PLUGIN_DIR`.
    case environment
    /// `pluginFolders` in the configuration.
    case configuration
    /// The user's own: `~/.config/quorate/plugins.d`.
    case user
    /// The machine's: `/etc/quorate/plugins.d`.
    case system
    /// Where packages put theirs: `/usr/lib/quorate/plugins.d`.
    case package

    /// Where it was specified, for use in a sentence.
    public var phrase: String {
      switch self {
      case .option: "--plugin-dir"
      case .environment: "$\(PluginSearchPath.variable)"
      case .configuration: "the configuration"
      case .user: "the user's folder"
      case .system: "the system's folder"
      case .package: "the package's folder"
      }
    }

    /// Whether this folder was named explicitly: then it must exist.
    public var isNamed: Bool {
      switch self {
      case .option, .environment, .configuration: true
      case .user, .system, .package: false
      }
    }
  }

  /// Where it was specified.
  public var origin: Origin
  /// Its absolute path.
  public var path: String

  /// Creates a place.
  public init(_ origin: Origin, _ path: String) {
    self.origin = origin
    // Shell completion adds a slash to a folder's name.
    self.path = path.count > 1 && path.hasSuffix("/") ? String(path.dropLast()) : path
  }
}

/// The folders in which manifests are looked for, in order. The current folder is included only if it is named.
public struct PluginSearchPath: Sendable, Hashable {
  /// The variable that names folders, `:` between them.
  public static let variable = "QUORATE_PLUGIN_DIR"

  /// The folders that the command names, absolute.
  public var options: [String]
  /// What the variable says; nil: it is not set.
  public var variable: String?
  /// `XDG_CONFIG_HOME`; nil: not set.
  public var configHome: String?
  /// The user's home folder; nil: there is none.
  public var home: String?
  /// The machine's folder.
  public var system: String
  /// Where packages put theirs.
  public var packages: [String]

  /// Creates a search path.
  ///
  /// - Parameters:
  ///   - options: The folders that the command names, absolute.
  ///   - variable: What `QUORATE_PLUGIN_DIR` says.
  ///   - configHome: The value of `XDG_CONFIG_HOME`, which counts if it is absolute.
  ///   - home: The user's home folder.
  ///   - program: This program's own path: `<prefix>/bin/quorate` has `<prefix>/lib/quorate/plugins.d`.
  public init(
    options: [String] = [], variable: String? = nil, configHome: String? = nil, home: String? = nil,
    program: String? = nil
  ) {
    self.options = options
    self.variable = variable
    self.configHome = configHome
    self.home = home
    system = "/etc/quorate/plugins.d"
    var packages = ["/usr/lib/quorate/plugins.d"]
    let parts = (program ?? "").split(separator: "/", omittingEmptySubsequences: false)
    if parts.count > 2, parts[parts.count - 2] == "bin" {
      let own = (parts.dropLast(2) + ["lib", "quorate", "plugins.d"]).joined(separator: "/")
      if !packages.contains(own) { packages.insert(own, at: 0) }
    }
    self.packages = packages
  }

  /// The places in their order.
  ///
  /// - Parameter configured: The folders that the configuration names, absolute.
  public func places(configured: [String] = []) -> [PluginPlace] {
    var places = options.map { PluginPlace(.option, $0) }
    // An empty part means the current folder, as in PATH: like every relative one it is skipped, with a message.
    if let variable, !variable.isEmpty {
      places += variable.split(separator: ":", omittingEmptySubsequences: false).map {
        PluginPlace(.environment, $0.isEmpty ? "." : String($0))
      }
    }
    places += configured.map { PluginPlace(.configuration, $0) }
    if let configHome, configHome.hasPrefix("/") {
      places.append(PluginPlace(.user, configHome + "/quorate/plugins.d"))
    } else if let home, home.hasPrefix("/") {
      places.append(PluginPlace(.user, (home == "/" ? "" : home) + "/.config/quorate/plugins.d"))
    }
    places.append(PluginPlace(.system, system))
    places += packages.map { PluginPlace(.package, $0) }
    return places
  }
}
