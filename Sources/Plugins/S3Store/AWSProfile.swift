internal import QuorateContracts

/// A profile of the AWS tools, and the environment variables that override it.
///
/// The order is botocore's: `credentials.py`, and `ConfiguredEndpointProvider` in `configprovider.py`.
struct AWSProfile {
  let name: String
  /// Whether the store's settings name it. Keys in the environment are ignored then.
  let isChosen: Bool
  let environment: AWSEnvironment
  let config: AWSFile
  /// Its section in each file; nil: that file has none.
  let inConfig, inCredentials: AWSFile.Section?

  private subscript(key: String) -> String? { inCredentials?[key] ?? inConfig?[key] }

  private func variable(_ name: String) -> String? { environment.variable(name) }

  private var files: String { "\(environment.credentialsPath) or \(environment.configPath)" }

  var region: String? { variable("AWS_REGION") ?? variable("AWS_DEFAULT_REGION") ?? self["region"] }

  /// The file with the CAs to trust.
  var authorities: String? { (variable("AWS_CA_BUNDLE") ?? self["ca_bundle"]).map(environment.path) }

  /// Whether the bucket's name is in the path of a URL; nil: the profile does not say.
  var isBucketInPath: Bool? { self["s3.addressing_style"].flatMap { ["path": true, "virtual": false][$0] } }

  /// The server's address; nil: Amazon's.
  ///
  /// - Throws: ``PluginError`` if a section that could have it is missing. Guessing would send another provider's key
  ///   to Amazon.
  func endpoint() throws(PluginError) -> String? {
    let isIgnored = variable("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS") ?? self["ignore_configured_endpoint_urls"]
    if isIgnored?.lowercased() == "true" { return nil }
    if let url = variable("AWS_ENDPOINT_URL_S3") ?? variable("AWS_ENDPOINT_URL") { return url }
    guard name == "default" || inConfig != nil || inCredentials != nil else {
      throw S3Settings.refusal(
        "there is no profile \(name) in \(files)",
        "correct the name in \(isChosen ? "the store's settings" : "AWS_PROFILE"), or add the profile", "profile")
    }
    if let services = self["services"] {
      guard let section = config.section("services", named: services) else {
        throw S3Settings.refusal(
          "the profile \(name) refers to `[services \(services)]`, which is not in \(environment.configPath)",
          "add that section, or correct the name", "profile")
      }
      if let url = section["s3.endpoint_url"] { return url }
    }
    // botocore ignores the last two. They are for awscli-plugin-endpoint, and do not mean Amazon either.
    return self["endpoint_url"] ?? self["s3.endpoint_url"] ?? self["s3api.endpoint_url"]
  }

  /// Where the keys come from. Id, secret and token are always taken from the same place.
  ///
  /// - Throws: ``PluginError`` if there are none.
  func keys() throws(PluginError) -> AWSKeySource {
    if !isChosen, let id = variable("AWS_ACCESS_KEY_ID") {
      let token = variable("AWS_SESSION_TOKEN") ?? variable("AWS_SECURITY_TOKEN")
      return .stored(
        try AWSKeys(id: id, secret: variable("AWS_SECRET_ACCESS_KEY"), token: token, from: "the environment"))
    }
    if let keys = try keys(in: inCredentials, of: environment.credentialsPath) { return .stored(keys) }
    if let command = self["credential_process"] {
      return .process(CredentialProcess(command: command, profile: name, cache: environment.fetchedKeys))
    }
    if let keys = try keys(in: inConfig, of: environment.configPath) { return .stored(keys) }
    throw noKeys
  }

  private func keys(in section: AWSFile.Section?, of path: String) throws(PluginError) -> AWSKeys? {
    guard let section, let id = section["aws_access_key_id"] else { return nil }
    return try AWSKeys(
      id: id, secret: section["aws_secret_access_key"],
      token: section["aws_session_token"] ?? section["aws_security_token"], from: "the profile \(name) of \(path)")
  }

  private var noKeys: PluginError {
    let fetched = ["role_arn", "sso_session", "sso_start_url", "login_session", "credential_source"]
    guard let key = fetched.first(where: { self[$0] != nil }) else {
      return S3Settings.refusal(
        "there are no keys for it: "
          + (isChosen ? "none in" : "neither AWS_ACCESS_KEY_ID with AWS_SECRET_ACCESS_KEY, nor")
          + " the profile \(name) in \(files)",
        "write them into \(environment.credentialsPath), as `aws configure` does; for a role, give the profile a "
          + "`credential_process`", "profile")
    }
    let command = "aws configure export-credentials --profile \(ShellWord.quoted(name)) --format process"
    return S3Settings.refusal(
      "the profile \(name) has no keys, but says where to fetch some (`\(key)`)",
      "add `[profile quorate]` to \(environment.configPath), with "
        + (self["region"].map { "`region = \($0)` and " } ?? "") + "`credential_process = \(command)`; then set "
        + (isChosen ? "`profile: quorate` in the store's settings" : "AWS_PROFILE=quorate"), "profile")
  }
}
