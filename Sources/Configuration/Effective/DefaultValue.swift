public import QuoratePlan

extension SettingsValue {
  /// The value that a default's text means; nil: the text describes the default in words, for display.
  ///
  /// - Parameters:
  ///   - text: ``QuorateCore/SchemaKey/defaultText``.
  ///   - type: The type of its key. A duration becomes a number of seconds.
  public init?(default text: String, of type: SchemaType) {
    guard !text.contains(" "), !text.contains("`") else { return nil }
    switch type {
    case .boolean where ["true", "false"].contains(text): self = .boolean(text == "true")
    case .integer:
      guard let number = Int(text) else { return nil }
      self = .integer(number)
    case .duration:
      guard let seconds = try? GoDuration.seconds(text) else { return nil }
      self = .integer(Int(seconds))
    case .oneOf(let words) where words.contains(text): self = .string(text)
    case .string(let form), .scalar(let form):
      guard TextCheck.fault(in: text, form: form) == nil else { return nil }
      self = .string(text)
    default: return nil
    }
  }
}
