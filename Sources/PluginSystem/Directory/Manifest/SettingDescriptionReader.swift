internal import QuorateConfiguration
internal import QuoratePlan

/// Turns a manifest's description of settings into the schema that the configuration is checked against.
struct SettingDescriptionReader {
  let document: SettingsDocument
  private(set) var findings: [Finding] = []

  init(document: SettingsDocument) { self.document = document }

  /// The description of a mapping: its keys in the order in which they are written.
  mutating func object(_ value: SettingsValue, at path: String) -> SchemaObject {
    var keys: [SchemaKey] = []
    for name in document.keys(of: value, at: path) {
      let inner = ConfigurationPositions.path(path, key: name)
      guard name.isAlphanumeric(or: "-_"), !name.hasPrefix("-") else {
        error(
          at: inner, isKey: true, "`\(name)` is not a valid setting name",
          why: "it consists of letters, digits, `-` and `_`", fix: "choose another name")
        continue
      }
      guard value[name].object != nil else {
        // An invalid one already has a finding; one without a value does not.
        if value[name] == .null, document.positions.keys[inner] != nil, !hasFinding(at: inner) {
          error(at: inner, "`\(inner)` has no value", fix: "write what it is: `\(name): {type: text}`")
        }
        continue
      }
      if let key = key(name, value[name], at: inner) { keys.append(key) }
    }
    return SchemaObject(keys)
  }

  private func hasFinding(at path: String) -> Bool {
    document.findings.contains { $0.position != nil && $0.position == document.positions[path] }
  }

  private mutating func error(at path: String, isKey: Bool = false, _ what: String, why: String = "", fix: String) {
    findings.append(
      Finding(
        .error, code: "plugin.manifest.settings",
        position: (isKey ? document.positions.keys[path] : nil) ?? document.positions.nearest(to: path), what: what,
        why: why, fix: fix))
  }

  private mutating func key(_ name: String, _ value: SettingsValue, at path: String) -> SchemaKey? {
    guard let type = type(value, at: path) else { return nil }
    let isRequired = value["required"].boolean ?? false
    let standard = value["default"].string
    if isRequired, standard != nil {
      error(
        at: path + ".default", "`\(path)` is required, but has a default", why: "a required setting is never absent",
        fix: "remove one of the two")
    }
    let isSecret = value["secret"].boolean ?? false
    if isSecret, !Self.isText(type) {
      error(
        at: path + ".secret", "`\(path)` is a secret, but not text", why: "a secret is handed over as bytes",
        fix: "give it a type of text, or remove `secret`")
    }
    return SchemaKey(
      name, type, required: isRequired, default: standard, example: value["example"].string, secret: isSecret,
      value["summary"].string ?? "")
  }

  private static func isText(_ type: SchemaType) -> Bool {
    switch type {
    case .string, .scalar: true
    case .list(let element), .map(let element): isText(element)
    default: false
    }
  }

  /// The type of a setting, or of its elements; nil, with a finding, if it is invalid.
  private mutating func type(_ value: SettingsValue, at path: String) -> SchemaType? {
    let name: String?
    if let text = value.string { name = text } else { name = value["type"].string }
    guard let name, let type = SettingTypeName(rawValue: name) else { return nil }
    checkApplicability(value, type, at: path)
    if let form = type.form { return .string(form: form) }
    switch type {
    case .scalar: return .scalar(form: TextForm.text)
    case .boolean: return .boolean
    case .duration: return .duration
    case .integer:
      let (minimum, maximum) = (value["minimum"].integer ?? .min, value["maximum"].integer ?? .max)
      guard minimum <= maximum else {
        error(
          at: path + ".minimum", "the minimum of `\(path)` is above its maximum", fix: "make it the smaller number")
        return nil
      }
      return .integer(minimum: minimum, maximum: maximum)
    case .oneOf:
      let words = (value["words"].list ?? []).compactMap(\.string)
      guard !words.isEmpty else {
        error(
          at: path, "`\(path)` has no words to choose from", fix: "write them: `words: [fast, safe]`")
        return nil
      }
      return .oneOf(words)
    case .list, .map:
      guard value["of"] != .null else {
        error(at: path, "`\(path)` does not say what its elements are", fix: "write it: `of: text`")
        return nil
      }
      guard let element = self.type(value["of"], at: path + ".of") else { return nil }
      return type == .list ? .list(of: element) : .map(of: element)
    case .object: return .object(object(value["keys"], at: path + ".keys"))
    default: return nil
    }
  }

  /// Rejects keys that apply only to other types.
  private mutating func checkApplicability(_ value: SettingsValue, _ type: SettingTypeName, at path: String) {
    let owners: [(key: String, types: [SettingTypeName])] = [
      ("words", [.oneOf]), ("minimum", [.integer]), ("maximum", [.integer]), ("of", [.list, .map]),
      ("keys", [.object]),
    ]
    for (key, types) in owners where value[key] != .null && !types.contains(type) {
      let names = types.map { "`\($0.rawValue)`" }.joined(separator: " and ")
      error(
        at: "\(path).\(key)", "`\(path).\(key)` does not apply to the type `\(type.rawValue)`",
        why: "it belongs to \(names)",
        fix: "remove it, or choose the type")
    }
  }
}
