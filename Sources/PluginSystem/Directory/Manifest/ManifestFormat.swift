public import QuoratePlan

extension PluginManifest {
  /// The value of `apiVersion`.
  public static let apiVersion = "quorate-plugin/v1"
  /// How a manifest's file name ends.
  public static let suffix = ".yaml"
  /// The most bytes of a manifest.
  static let sizeLimit = 256 << 10
  /// How deep the description of a setting may go.
  private static let settingDepth = 5

  /// The keys of a manifest: the parser and the page about it use this value.
  public static let format = SchemaObject([
    SchemaKey(
      "apiVersion", .oneOf([apiVersion]), required: true, example: apiVersion, "The version of this format."),
    SchemaKey(
      "id", .string(form: TextForm.text), required: true, example: "acme-ca",
      "The plugin's name in the configuration: a small letter, then small letters, digits and `-`. The manifest's file "
        + "has the same name."),
    SchemaKey(
      "version", .string(form: "semantic version"), required: true, example: "1.0.0",
      "Its semantic version. The plugin itself must say the same."),
    SchemaKey("summary", .string(form: TextForm.text), example: "Issues by Acme's CA.", "One line for lists."),
    SchemaKey(
      "kinds", .list(of: .oneOf(PluginKind.allCases.map(\.rawValue))), required: true, example: "[issuer]",
      "What it can be."),
    SchemaKey(
      "library", .string(form: TextForm.path), example: "acme-ca.so",
      "A shared library written against `quorate_plugin.h`. A relative path starts from the manifest's folder."),
    SchemaKey(
      "executable", .string(form: TextForm.path), example: "acme-ca.py",
      "Instead of a library: a program that gets its questions on standard input and answers on standard output."),
    SchemaKey(
      "abi", .scalar(form: TextForm.text), required: true, example: "1.0",
      "The version of the contract that it is made for: `QUORATE_ABI_MAJOR` and `_MINOR`, or of the messages."),
    SchemaKey(
      "isolation", .oneOf(Isolation.allCases.map(\.rawValue)), default: Isolation.child.rawValue,
      "Where a library runs: in its own process, or in Quorate's, where its crash also ends Quorate."),
    SchemaKey(
      "mayStartPrograms", .boolean, default: "false",
      "Whether a plugin in its own process, library or executable, may start programs."),
    SchemaKey(
      "mayGainPrivileges", .boolean, default: "false",
      "Whether the programs that it starts may change to another user, as sudo does."),
    SchemaKey(
      "sha256", .string(form: "SHA-256"),
      "The SHA-256 of the library or executable, 64 hexadecimal digits. It is checked when the plugin is loaded."),
    SchemaKey("limits", .object(limits), "How much it may use."),
    SchemaKey("issuer", .object(issuer), "What applies only to an issuer."),
    SchemaKey(
      "wraps", .string(form: TextForm.name), example: "static-pod",
      "A bundled plugin of the same kind, which does the work. This one changes what it answers; an issuer approves "
        + "what it signs. Its settings are under `with:` too. A transport and a snapshot store cannot wrap one."),
    SchemaKey(
      "manifestForm", .string(form: TextForm.name), example: ManifestForm.staticPod.rawValue,
      "What a manifest writer writes, or a service manager runs: `\(ManifestForm.staticPod.rawValue)`, "
        + "`\(ManifestForm.memberUnit.rawValue)`, or a form of your own. Two that do not match are refused."),
    SchemaKey(
      "settings", .map(of: .object(setting(depth: settingDepth))), example: "{url: {type: url, summary: Where it is.}}",
      "The keys that are allowed under `with:`, each with its type."),
  ])

  private static let limits = SchemaObject([
    SchemaKey(
      "memoryMiB", .integer(minimum: 64, maximum: 1 << 20), default: "4096",
      "The most memory that its process may map, in MiB."),
    SchemaKey(
      "openFiles", .integer(minimum: 16, maximum: 65_536), default: "256",
      "The most descriptors that its process may have open."),
    SchemaKey(
      "answer", .duration, default: "5m",
      "How long one answer may take. More than 5m also applies to reading its configuration, which otherwise gets 30s."
    ),
  ])

  private static let issuer = SchemaObject([
    SchemaKey(
      "keepsAuthorityKey", .boolean, default: "false",
      "Whether it keeps the CA's private key itself, so that `ca.keyAt: issuer` can be chosen."),
    SchemaKey(
      "needsAuthorityCertificate", .boolean, default: "false",
      "Whether it needs the certificate of an existing CA (`ca.certificate`)."),
    SchemaKey(
      "needsAuthorityKey", .boolean, default: "false",
      "Whether it creates no CA, and signs only with one whose key it is given (`ca.key`). `quorate validate` warns if "
        + "there is none."),
  ])

  /// The description of one setting.
  private static func setting(depth: Int) -> SchemaObject {
    let names = SchemaType.oneOf(SettingTypeName.allCases.map(\.rawValue))
    var keys = [
      SchemaKey("type", names, required: true, example: "text", "The type of its value."),
      SchemaKey("summary", .string(form: TextForm.text), "What it means, in full sentences."),
      SchemaKey("required", .boolean, default: "false", "Whether it must be there."),
      SchemaKey(
        "default", .scalar(form: TextForm.text),
        "The value if it is absent. The plugin gets it, if it is a value of the type."),
      SchemaKey("example", .scalar(form: TextForm.text), "An example value, for readers."),
      SchemaKey(
        "secret", .boolean, default: "false",
        "Whether it is a secret: never printed, and handed over separately from the message."),
      SchemaKey("words", .list(of: .scalar(form: TextForm.text)), "Of `one-of`: the words."),
      SchemaKey("minimum", .integer(minimum: .min, maximum: .max), "Of `integer`: the least."),
      SchemaKey("maximum", .integer(minimum: .min, maximum: .max), "Of `integer`: the most."),
    ]
    if depth > 1 {
      let inner = setting(depth: depth - 1)
      keys += [
        SchemaKey("of", .anyOf([names, .object(inner)]), "Of `list` and `map`: what each element is."),
        SchemaKey("keys", .map(of: .object(inner)), "Of `object`: its keys."),
      ]
    }
    return SchemaObject(keys)
  }
}

/// What the type of a setting is called in a manifest.
enum SettingTypeName: String, CaseIterable {
  case text, path, url, name
  case hostName = "host-name"
  case ipAddress = "ip-address"
  case san
  case loginName = "login-name"
  case hostPath = "host-path"
  case scalar, integer, boolean, duration
  case oneOf = "one-of"
  case list, map, object

  /// The form of a text; nil: it is none.
  var form: String? {
    switch self {
    case .text: TextForm.text
    case .path: TextForm.path
    case .url: TextForm.url
    case .name: TextForm.name
    case .hostName: TextForm.hostName
    case .ipAddress: TextForm.ipAddress
    case .san: TextForm.subjectAlternativeName
    case .loginName: TextForm.loginName
    case .hostPath: TextForm.absolutePath
    default: nil
    }
  }
}
