internal import QuoratePlan

extension ConfigurationSchema {
  /// The document's JSON Schema (draft 2020-12), for editors and other programs; it ends with a line end.
  ///
  /// It describes single values. Rules for several values together (addresses that differ, an odd number of members)
  /// are checked only by Quorate.
  public var jsonSchema: String {
    JSONSchemaWriter(schema: self).document.lines() + "\n"
  }
}

/// Writes a description as a JSON Schema.
private struct JSONSchemaWriter {
  let schema: ConfigurationSchema

  var document: JSONText {
    guard case .object(let members) = object(schema.document, isOverlay: false, summary: nil) else { return .null }
    let head: [(String, JSONText)] = [
      ("$schema", .string("https://json-schema.org/draft/2020-12/schema")),
      ("title", .string("Quorate cluster configuration (\(ConfigurationSchema.apiVersion))")),
    ]
    return .object(head + members)
  }

  private func object(_ object: SchemaObject, isOverlay: Bool, summary: String?) -> JSONText {
    var members = described(type: "object", isOverlay: isOverlay, summary)
    members.append(
      (
        "properties",
        .object(
          object.keys.map { key -> (String, JSONText) in
            // Only the part below an environment's name is an overlay.
            let value = property(key, isOverlay: isOverlay || key.name == "environments")
            return (key.name, key.isRequired ? value : Self.nullable(value))
          })
      ))
    members.append(("additionalProperties", .boolean(false)))
    let required = object.keys.filter { $0.isRequired && !isOverlay }.map { JSONText.string($0.name) }
    if !required.isEmpty { members.append(("required", .list(required))) }
    return .object(members)
  }

  private func property(_ key: SchemaKey, isOverlay: Bool) -> JSONText {
    var summary = key.summary
    if let text = key.defaultText { summary += " Default: \(text.filter { $0 != "`" })." }
    if key.isSecret { summary += " Secret: take it from `${file:PATH}` or `${env:NAME}`.".filter { $0 != "`" } }
    return value(key.type, isOverlay: isOverlay, summary: summary)
  }

  /// `{type, description}`; an absent value may also be written as `null`.
  private func described(type: String, isOverlay: Bool, _ summary: String?) -> [(String, JSONText)] {
    [("type", isOverlay ? .list([.string(type), .string("null")]) : .string(type))]
      + (summary.map { [("description", .string($0))] } ?? [])
  }

  private func value(_ type: SchemaType, isOverlay: Bool, summary: String?) -> JSONText {
    switch type {
    case .object(let inner): return object(inner, isOverlay: isOverlay, summary: summary)
    case .map(let element):
      return .object(
        described(type: "object", isOverlay: isOverlay, summary)
          + [("additionalProperties", value(element, isOverlay: isOverlay, summary: nil))])
    case .list(let element):
      // An overlay's hosts are known by their names; every other list is written whole.
      let isNamed = SettingsDecoder.isNamed(element)
      var items = value(element, isOverlay: isOverlay && isNamed, summary: nil)
      if isOverlay, isNamed, case .object(let members) = items {
        items = .object(
          members.map { $0.0 == "type" ? ("type", .string("object")) : $0 } + [("required", .list([.string("name")]))])
      }
      return .object(described(type: "array", isOverlay: isOverlay, summary) + [("items", items)])
    case .string(let form):
      let pattern = pattern(of: form)
      return pattern.isEmpty
        ? .object(described(type: "string", isOverlay: isOverlay, summary))
        : unlessReference(described(type: "string", isOverlay: isOverlay, nil) + pattern, summary)
    case .scalar:
      return .object(
        [("type", .list(["string", "number", "boolean"].map(JSONText.string)))]
          + (summary.map { [("description", .string($0))] } ?? []))
    case .oneOf(let words):
      let values = words.map(JSONText.string) + (isOverlay ? [.null] : [])
      return unlessReference([("enum", .list(values))], summary)
    case .integer(let minimum, let maximum):
      return unlessReference(
        described(type: "integer", isOverlay: isOverlay, nil)
          + [("minimum", .integer(minimum)), ("maximum", .integer(maximum))], summary)
    case .boolean: return unlessReference(described(type: "boolean", isOverlay: isOverlay, nil), summary)
    case .duration:
      // A zero needs no unit, so it may be a number.
      return unlessReference(
        [
          ("type", .list((["string", "integer"] + (isOverlay ? ["null"] : [])).map(JSONText.string))),
          ("pattern", .string(#"^[+-]?(0|(([0-9]+(\.[0-9]*)?|\.[0-9]+)(ns|us|µs|μs|ms|s|m|h|d|w))+)$"#)),
          ("minimum", .integer(0)), ("maximum", .integer(0)),
        ], summary)
    case .plugin(let kind): return plugin(kind, isOverlay: isOverlay, summary: summary)
    case .anyOf(let types):
      return .object(
        (summary.map { [("description", .string($0))] } ?? [])
          + [("anyOf", .list(types.map { value($0, isOverlay: isOverlay, summary: nil) }))])
    }
  }

  /// The constraints on a value, which do not apply to a reference: `${env:NAME}` is allowed for any value.
  private func unlessReference(_ constraints: [(String, JSONText)], _ summary: String?) -> JSONText {
    .object(
      (summary.map { [("description", .string($0))] } ?? []) + [
        ("if", .object([("type", .string("string")), ("pattern", .string(#"\$\{"#))])),
        ("else", .object(constraints)),
      ])
  }

  private func plugin(_ kind: PluginKind, isOverlay: Bool, summary: String?) -> JSONText {
    let plugins = schema.plugins(of: kind)
    let names = plugins.map { JSONText.string($0.id) } + (isOverlay ? [.null] : [])
    let lines = plugins.map { "\($0.id): \($0.summary)" }.joined(separator: "\n")
    var members = described(type: "object", isOverlay: isOverlay, summary)
    members.append(
      (
        "properties",
        .object([
          ("plugin", unlessReference([("enum", .list(names))], lines)),
          ("with", .object(described(type: "object", isOverlay: true, "The plugin's settings."))),
        ])
      ))
    members.append(("additionalProperties", .boolean(false)))
    if !isOverlay { members.append(("required", .list([.string("plugin")]))) }
    let rules = plugins.map { plugin in
      let settings = schema.settings(of: plugin)
      let with = object(settings, isOverlay: isOverlay, summary: nil)
      var then: [(String, JSONText)] = [("properties", .object([("with", Self.nullable(with))]))]
      if !isOverlay, settings.keys.contains(where: \.isRequired) {
        then.append(("required", .list([.string("with")])))
      }
      return JSONText.object([
        (
          "if",
          .object([
            ("properties", .object([("plugin", .object([("const", .string(plugin.id))]))])),
            ("required", .list([.string("plugin")])),
          ])
        ),
        ("then", .object(then)),
      ])
    }
    if !rules.isEmpty { members.append(("allOf", .list(rules))) }
    return .object(members)
  }

  private static func isNull(_ value: JSONText) -> Bool {
    switch value {
    case .null, .string("null"): true
    default: false
    }
  }

  /// Also allows null: a key without a value counts as missing.
  private static func nullable(_ value: JSONText) -> JSONText {
    guard case .object(let members) = value else { return value }
    return .object(
      members.map { name, member in
        switch (name, member) {
        case ("type", .string): (name, .list([member, .string("null")]))
        case ("type", .list(let types)) where !types.contains(where: isNull): (name, .list(types + [.string("null")]))
        case ("enum", .list(let values)) where !values.contains(where: isNull): (name, .list(values + [.null]))
        case ("anyOf", .list(let choices)): (name, .list(choices + [.object([("type", .string("null"))])]))
        case ("else", _): (name, nullable(member))
        default: (name, member)
        }
      })
  }

  private func pattern(of form: String) -> [(String, JSONText)] {
    switch form {
    case TextForm.name: [("pattern", .string("^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$"))]
    case ConfigurationForm.machineName:
      [("pattern", .string("^[A-Za-z0-9]([A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$"))]
    case TextForm.ipAddress:
      [("anyOf", .list(["ipv4", "ipv6"].map { .object([("format", .string($0))]) }))]
    case TextForm.loginName: [("pattern", .string(#"^[A-Za-z0-9_.@+\\][A-Za-z0-9_.@+\\-]*$"#))]
    case TextForm.absolutePath, ConfigurationForm.dataFolder: [("pattern", .string("^/"))]
    case TextForm.url: [("pattern", .string("^[A-Za-z][A-Za-z0-9+.-]*://."))]
    case ConfigurationForm.kubernetesVersion, ConfigurationForm.etcdVersion:
      [("pattern", .string(#"^v?[0-9]+\.[0-9]+\.[0-9]+$"#))]
    case ConfigurationForm.imageTag: [("pattern", .string("^[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}$"))]
    default: []
    }
  }
}
