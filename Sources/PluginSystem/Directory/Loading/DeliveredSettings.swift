internal import QuorateConfiguration
public import QuoratePlan

extension SchemaObject {
  /// The settings as an external plugin gets them: missing ones have their defaults, and each `path` is absolute,
  /// because the plugin runs in another folder than the configuration's.
  ///
  /// - Parameters:
  ///   - settings: The settings under `with:`.
  ///   - baseFolder: Where relative paths in it start from.
  public func delivered(_ settings: SettingsValue, from baseFolder: String) -> SettingsValue {
    guard var values = settings.object ?? (settings == .null ? [:] : nil) else { return settings }
    for key in keys {
      var value = values[key.name] ?? .null
      // A variable in a default is documentation, and is not expanded here.
      if value == .null, !key.isSecret, let text = key.defaultText, !text.contains("$") {
        value = SettingsValue(default: text, of: key.type) ?? .null
      }
      if value != .null { values[key.name] = key.type.delivered(value, from: baseFolder) }
    }
    return .object(values)
  }

  /// The settings that must be there and are not, in the order of the manifest.
  public func missing(in settings: SettingsValue) -> [SchemaKey] {
    keys.filter { $0.isRequired && settings[$0.name] == .null }
  }
}

extension SchemaType {
  fileprivate func delivered(_ value: SettingsValue, from baseFolder: String) -> SettingsValue {
    switch (self, value) {
    case (.string(TextForm.path), .string(let text)) where !text.isEmpty:
      .string(OperatorPath.resolved(text, from: baseFolder))
    case (.object(let inner), .object): inner.delivered(value, from: baseFolder)
    case (.list(let element), .list(let values)): .list(values.map { element.delivered($0, from: baseFolder) })
    case (.map(let element), .object(let values)):
      .object(values.mapValues { element.delivered($0, from: baseFolder) })
    default: value
    }
  }
}
