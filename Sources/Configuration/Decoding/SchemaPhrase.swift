public import QuoratePlan

extension SchemaType {
  /// The allowed values in a few words, as the reference page has them.
  public var phrase: String { SchemaPhrase.column(self) }
}

/// What a type is called in messages and on the reference page.
enum SchemaPhrase {
  /// The expected type, in words: `a list`.
  static func expectation(_ type: SchemaType) -> String {
    switch type {
    case .string(TextForm.text): "text"
    case .string(let form): "text (\(form))"
    case .scalar: "text, a number or a truth value"
    case .oneOf(let words): "one of " + words.map { "`\($0)`" }.joined(separator: ", ")
    case .integer(let minimum, let maximum): number(minimum, maximum)
    case .boolean: "`true` or `false`"
    case .duration: "a length of time (`8760h`)"
    case .list: "a list"
    case .object, .map: "a mapping"
    case .plugin: "a mapping"
    case .anyOf(let types): types.map(expectation).joined(separator: ", or ")
    }
  }

  /// `a whole number from 1 to 9`; a limit that every number meets is left out.
  static func number(_ minimum: Int, _ maximum: Int) -> String {
    switch (minimum, maximum) {
    case (.min, .max): "a whole number"
    case (_, .max): "a whole number from \(minimum) on"
    case (.min, _): "a whole number up to \(maximum)"
    default: "a whole number from \(minimum) to \(maximum)"
    }
  }

  /// How to write it.
  static func hint(_ type: SchemaType) -> String {
    switch type {
    case .list(.object(let object)) where example(object) != nil:
      "begin each entry with `- `: `- \(example(object) ?? "")`"
    case .list: "begin each entry with `- `"
    case .object(let object):
      if let example = example(object) {
        "write `\(example)`"
      } else {
        object.keys.isEmpty
          ? "write `{}`" : "its keys are " + object.keys.map { "`\($0.name)`" }.joined(separator: ", ")
      }
    case .map(of: .scalar): "write `NAME: VALUE`, one per line"
    case .map: "write names with their values below"
    case .plugin: "write `{plugin: NAME, with: {…}}`"
    default: ""
    }
  }

  /// A mapping with the keys that it must have: `{name: infra0, address: 10.0.0.6}`; nil if it needs none, or one without
  /// an example.
  private static func example(_ object: SchemaObject) -> String? {
    let required = object.keys.filter(\.isRequired)
    let pairs = required.compactMap { key in key.example.map { "\(key.name): \($0)" } }
    return required.isEmpty || pairs.count < required.count ? nil : "{\(pairs.joined(separator: ", "))}"
  }

  /// The type's column on the reference page.
  static func column(_ type: SchemaType) -> String {
    switch type {
    case .string(let form): form
    case .scalar(let form): form == ConfigurationForm.argument ? "text, number or truth value" : form
    case .oneOf(let words): words.map { "`\($0)`" }.joined(separator: ", ")
    case .integer(Int.min, Int.max): "number"
    case .integer(let minimum, Int.max): "number, \(minimum) or more"
    case .integer(Int.min, let maximum): "number, \(maximum) or less"
    case .integer(let minimum, let maximum): "number, \(minimum) to \(maximum)"
    case .boolean: "`true`, `false`"
    case .duration: "length of time"
    case .list(let element): "list of " + plural(element)
    case .object: "mapping"
    case .map(let element): "mapping from names to " + plural(element)
    case .plugin: "plugin"
    case .anyOf(let types): types.map(column).joined(separator: " or ")
    }
  }

  private static func plural(_ type: SchemaType) -> String {
    switch type {
    case .object, .plugin: "mappings"
    case .list(let element): "lists of " + plural(element)
    case .anyOf(let types): types.map(plural).joined(separator: " or ")
    case .string(TextForm.ipAddress): "IP addresses"
    case .string(TextForm.text), .scalar(TextForm.text): "texts"
    case .scalar: "text, numbers or truth values"
    case .string(let form): form + "s"
    default: column(type)
    }
  }
}
