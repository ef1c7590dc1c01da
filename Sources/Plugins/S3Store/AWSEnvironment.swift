internal import Glibc
internal import QuorateContracts

/// What the AWS tools find in the environment and in `~/.aws`.
struct AWSEnvironment: Sendable {
  /// A variable's value; nil: it is not set.
  let variable: @Sendable (String) -> String?
  let fetchedKeys = CredentialProcess.Cache()

  /// This process's environment. Each store gets its own value, so that clusters do not wait for each other's
  /// `credential_process`.
  static var own: AWSEnvironment {
    AWSEnvironment { name in getenv(name).map { String(cString: $0) }.flatMap { $0.isEmpty ? nil : $0 } }
  }

  /// Reads a profile from both files.
  ///
  /// - Parameter chosen: The profile that the settings name; nil: none.
  func profile(_ chosen: String?) throws(PluginError) -> AWSProfile {
    let name = chosen ?? variable("AWS_PROFILE") ?? variable("AWS_DEFAULT_PROFILE") ?? "default"
    let config = try AWSFile(at: configPath)
    return AWSProfile(
      name: name, isChosen: chosen != nil, environment: self, config: config,
      inConfig: config.section("profile", named: name), inCredentials: try AWSFile(at: credentialsPath).section(name))
  }

  var credentialsPath: String { path(variable("AWS_SHARED_CREDENTIALS_FILE") ?? home + "/.aws/credentials") }
  var configPath: String { path(variable("AWS_CONFIG_FILE") ?? home + "/.aws/config") }

  /// The absolute form of a path.
  func path(_ text: String) -> String { OperatorPath.resolved(text, from: home) }

  private var home: String { variable("HOME") ?? OperatorPath.home }
}
