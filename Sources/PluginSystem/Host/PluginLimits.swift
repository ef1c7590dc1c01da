internal import CPluginABI
internal import QuorateContracts
internal import QuoratePluginMessages

/// The limits on what a plugin may send (`QUORATE_LIMIT_…`).
enum PluginLimits {
  /// Bytes of a message.
  static let message = Int(QUORATE_LIMIT_MESSAGE)
  /// Bytes of a secret.
  static let secret = Int(QUORATE_LIMIT_SECRET)
  /// Secrets sent with a message.
  static let secrets = Int(QUORATE_LIMIT_SECRETS)
  /// Descriptors sent with a message.
  static let descriptors = Int(QUORATE_LIMIT_DESCRIPTORS)
  /// Bytes of a line of the log.
  static let logLine = Int(QUORATE_LIMIT_LOG_LINE)
  /// Lines of the log of one instance; what comes after them is dropped.
  static let logLines = 10_000
  /// Distinct secrets that one instance may request; further requests get none.
  static let questions = 256
  /// Questions of an executable that are not answered yet, or whose answers it has not read.
  static let openQuestions = 10_000
  /// How long a plugin has to stop after a call was cancelled, and to end.
  static let grace = Duration.seconds(5)
}

extension PluginMessage {
  /// Which limit it exceeds, in a sentence without a full stop; nil: none.
  var excess: String? {
    if body.count > PluginLimits.message {
      return "the question has \(body.count) bytes, and at most \(PluginLimits.message) are sent"
    }
    if secrets.count > PluginLimits.secrets {
      return "\(secrets.count) secrets belong to the question, and at most \(PluginLimits.secrets) are sent"
    }
    if let secret = secrets.first(where: { $0.count > PluginLimits.secret }) {
      return "a secret of the question has \(secret.count) bytes, and at most \(PluginLimits.secret) are sent"
    }
    if descriptors.count > PluginLimits.descriptors {
      return "\(descriptors.count) streams belong to the question, and at most \(PluginLimits.descriptors) are sent"
    }
    return nil
  }
}
