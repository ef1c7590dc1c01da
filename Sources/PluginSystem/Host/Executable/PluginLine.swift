internal import FoundationEssentials
internal import Glibc
internal import QuorateContracts
internal import QuoratePluginMessages

/// A line that an executable wrote on its standard output.
enum PluginLine: Sendable {
  typealias Violation = ReplyReader.Violation

  /// The answer to a call.
  case reply(call: UInt64, CarriedReply)
  /// A log line.
  case log(level: UInt32, isProgress: Bool, [UInt8])
  /// It asks for a secret.
  case question(UInt64, purpose: String, subject: String)
  /// The executable could not be started: this program itself wrote it, in its place.
  case notStarted(why: String)

  /// The maximum length of a line: a message and all secrets in base64, and the text around them.
  static let longest =
    PluginLimits.message + PluginLimits.secrets * (Base64.encodedCount(PluginLimits.secret) + 4) + 4096

  /// Reads a line.
  static func read(_ line: UnsafeBufferPointer<UInt8>) throws(Violation) -> PluginLine {
    guard let members = JSONMembers(line) else {
      throw garbage("a line on its standard output is not a JSON object" + shown(line))
    }
    if let number = members["reply"] {
      guard let call = UInt64(String(decoding: number, as: UTF8.self)) else {
        throw garbage("`reply` is not the number of a call")
      }
      return .reply(call: call, try reply(members))
    }
    if let number = members["question"] {
      guard let question = UInt64(String(decoding: number, as: UTF8.self)), let purpose = members["secret"] else {
        throw garbage("`question` is not a number, or `secret` does not say for what one is asked")
      }
      let subject = try members["subject"].map { text throws(Violation) in try self.text(text, "subject") } ?? []
      return .question(
        question, purpose: String(decoding: try self.text(purpose, "secret"), as: UTF8.self),
        subject: String(decoding: subject, as: UTF8.self))
    }
    if let text = members["progress"] { return .log(level: 1, isProgress: true, try self.text(text, "progress")) }
    if let text = members["log"] {
      let level = try members["level"].map { word throws(Violation) in try number(ofLevel: word) } ?? 1
      return .log(level: level, isProgress: false, try self.text(text, "log"))
    }
    if let text = members["notStarted"] {
      return .notStarted(why: String(decoding: try self.text(text, "notStarted"), as: UTF8.self))
    }
    throw garbage("a line on its standard output has none of reply, log, progress and question")
  }

  /// A plain line, quoted for the end of a sentence. A line that was meant as a message may contain a secret, and is
  /// not shown.
  private static func shown(_ line: UnsafeBufferPointer<UInt8>) -> String {
    if line.contains(UInt8(ascii: "{")) { return "" }
    return ": " + String(decoding: line.prefix(80), as: UTF8.self).debugDescription + (line.count > 80 ? "…" : "")
  }

  private static func reply(_ members: JSONMembers) throws(Violation) -> CarriedReply {
    let statuses: [String: CarriedReply.Status] = [
      "\"ok\"": .ok, "\"failed\"": .failed, "\"cancelled\"": .cancelled, "\"unknown\"": .unknownFunction,
    ]
    let word = members["status"].map { String(decoding: $0.prefix(64), as: UTF8.self) } ?? "\"ok\""
    guard let status = statuses[word] else { throw garbage("`status` is not one of ok, failed, cancelled and unknown") }
    var reply = CarriedReply(status: status)
    if let body = members["message"] {
      guard body.count <= PluginLimits.message else {
        throw Violation(.tooLarge(what: "a message of \(body.count) bytes", limit: PluginLimits.message))
      }
      reply.message.body = Array(body)
    }
    if let list = members["secrets"] { reply.message.secrets = try secrets(list) }
    return reply
  }

  private static func secrets(_ list: UnsafeBufferPointer<UInt8>) throws(Violation) -> [SecretBytes] {
    var secrets: [SecretBytes] = []
    var wrong: Violation?
    let isList = JSONMembers.texts(in: list) { text in
      defer { text.withUnsafeMutableBytes { $0.wipe() } }
      guard var bytes = Base64.decode(text) else { return false }
      secrets.append(SecretBytes(wiping: &bytes))
      if secrets.count > PluginLimits.secrets {
        wrong = Violation(.tooLarge(what: "\(secrets.count) secrets", limit: PluginLimits.secrets))
      } else if let count = secrets.last?.count, count > PluginLimits.secret {
        wrong = Violation(.tooLarge(what: "a secret of \(count) bytes", limit: PluginLimits.secret))
      }
      return wrong == nil
    }
    if let wrong { throw wrong }
    guard isList else { throw garbage("`secrets` is not a list of texts in base 64") }
    return secrets
  }

  private static func number(ofLevel word: UnsafeBufferPointer<UInt8>) throws(Violation) -> UInt32 {
    switch String(decoding: word.prefix(16), as: UTF8.self) {
    case "\"debug\"": return 0
    case "\"info\"": return 1
    case "\"warning\"": return 2
    default: throw garbage("`level` is not one of debug, info and warning")
    }
  }

  private static func text(_ json: UnsafeBufferPointer<UInt8>, _ name: String) throws(Violation) -> [UInt8] {
    guard let text = try? JSONDecoder().decode(String.self, from: Data(json)) else {
      throw garbage("`\(name)` is not text")
    }
    return Array(text.utf8.prefix(PluginLimits.logLine))
  }

  private static func garbage(_ why: String) -> Violation { Violation(.garbage(why: why)) }
}
