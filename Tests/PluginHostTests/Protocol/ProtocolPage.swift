import Foundation
import QuorateContracts
import QuoratePluginMessages

/// docs/plugin-protocol.md: the messages, from the types that the code reads and writes them with, the comments of
/// these types, and examples that the code wrote.
struct ProtocolPage {
  private let shapes = BodyShapes()
  private let comments: SourceComments
  private var questions = ""
  private var bodies: Set<String> = []
  /// Keys without a comment.
  private(set) var silent: [String] = []

  init() throws {
    comments = try SourceComments(below: CompiledPlugin.repository.appending(path: "Sources/PluginSystem/Messages"))
    try addAll()
  }

  /// The page.
  mutating func text() throws -> String {
    var text = Self.opening + questions + "## Objects\n"
    for name in shapes.names where !bodies.contains(name) {
      text += "\n### \(title(name))\n\n\(sentence(name))\n\n" + table(name)
    }
    return text
  }

  private mutating func addAll() throws {
    let examples = ProtocolExamples()
    questions += "## Every kind\n\n"
    try add(.describe, examples.host, try examples.description, "Who are you? The first question to an executable.")
    try add(.configure, examples.setup, NoAnswer(), "Its settings. The first question to a library.")
    questions += "### An answer that says why it failed\n\nWith the status `failed`, to any question.\n\n"
    try addBody(Failure.self, examples.failure)
    questions += FailureCodes.text
    questions += "## Issuers\n\n"
    try add(.issuerAuthority, examples.authorityRequest, examples.authorityReply, "Which CA is issued from?")
    try add(.issuerIssue, examples.batch, examples.replies, "Sign these.")
    try add(
      .issuerApprove, examples.unsigned, examples.approvals,
      "May the bundled issuer that the manifest's `wraps` names sign these? This is asked instead of the other two.")
    questions += "## Service managers and manifest writers\n\n"
    try add(
      .serviceManagerProbes, try examples.member, examples.probes,
      "What must Quorate find out about a host? Ask for every file that the member may need there.")
    try add(
      .serviceManagerService, try examples.answered, examples.service,
      "What must be on the host, and how is the member run?")
    try add(.manifestWriterProbes, try examples.member, examples.probes, "As `serviceManager.probes`.")
    try add(
      .manifestWriterManifest, ManifestQuestion(try examples.answered), examples.manifest,
      "Which files describe the member?")
    questions += "## Snapshot stores\n\n"
    try add(
      .snapshotStoreList, NoAnswer(), StoredFileList([examples.storedFile]),
      "Which files are there? A store that does not exist is an error (`absent`).")
    try add(
      .snapshotStorePut, examples.put, PutAnswer(examples.storedFile),
      "Adds a file, whole or not at all, and never in place of another one (`exists`).")
    try add(
      .snapshotStoreGet, examples.get, GetAnswer(bytes: examples.storedFile.bytes),
      "Reads a file. It is answered when all of it was written.")
    try add(
      .snapshotStoreDelete, DeleteQuestion(name: examples.storedFile.name), NoAnswer(),
      "Removes a file. It is not an error if the file is already gone.")
    questions += "## Transports\n\nLibraries only: a stream is answered with a file descriptor.\n\n"
    try add(.transportOpen, examples.openRequest, examples.opened, "Connects to a host.")
    try add(
      .transportRun, examples.run, RunAnswer(.exited(0), errorOutput: Array("warning\n".utf8)),
      "Runs `sh -c COMMAND` on the host. It is answered when the command has ended and all its output was written.")
    try add(
      .transportStream, StreamQuestion(ConnectionHandle(id: 7), host: "127.0.0.1", port: 2379),
      StreamAnswer(examples.descriptor), "Connects from the host to an address.")
    try add(.transportClose, ConnectionQuestion(ConnectionHandle(id: 7)), NoAnswer(), "Closes a connection.")
    try add(.transportShutdown, NoAnswer(), NoAnswer(), "Ends all connections. The last question.")
  }

  private mutating func add<Question, Answer>(
    _ function: PluginFunction<Question, Answer>, _ question: Question, _ answer: Answer, _ what: String
  ) throws {
    questions += "### `\(function.name)`\n\n\(what)\n\nAsked:\n\n"
    try addBody(Question.self, question)
    questions += "Answered:\n\n"
    try addBody(Answer.self, answer)
  }

  private mutating func addBody<Value: MessageValue>(_ type: Value.Type, _ example: Value) throws {
    let name = BodyShapes.name(of: Value.Body.self)
    _ = try shapes.note(Value.Body.self)
    bodies.insert(name)
    questions += table(name) + "\n```json\n" + (try Self.pretty(PluginMessage(example))) + "\n```\n\n"
  }

  /// A message on several lines, for people.
  private static func pretty(_ message: PluginMessage) throws -> String {
    let value = try JSONDecoder().decode(SettingBody.self, from: Data(message.body))
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
    return String(decoding: try encoder.encode(value), as: UTF8.self)
  }

  private mutating func table(_ name: String) -> String {
    let fields = shapes.objects[name] ?? []
    guard !fields.isEmpty else { return "Nothing but `version`.\n" }
    var text = "| key | | what |\n|---|---|---|\n"
    for field in fields {
      let key = field.isOptional ? "`\(field.name)`?" : "`\(field.name)`"
      text += "| \(key) | \(shown(field.shape)) | \(sentence("\(name).\(field.name)")) |\n"
    }
    return text
  }

  private mutating func sentence(_ name: String) -> String {
    guard let comment = comments.byName[name] else {
      silent.append(name)
      return ""
    }
    return comment.replacing("``", with: "`").replacing("|", with: "\\|")
  }

  private func shown(_ shape: BodyShape) -> String {
    switch shape {
    case .word(let word): word
    case .list(let element): "list of: \(shown(element))"
    case .map(let element): "object of: \(shown(element))"
    case .object(let name) where name.hasSuffix(".Body"): "as the answer"
    case .object(let name): "[\(title(name))](#\(title(name).lowercased().replacing(" ", with: "-")))"
    }
  }

  /// `MemberBody` becomes a member, `IssueBatch.Request` a request.
  private func title(_ name: String) -> String {
    let last = String(name.split(separator: ".").last ?? "")
    let isTaken = shapes.names.contains { $0 != name && !$0.hasSuffix(".Body") && $0.hasSuffix(".\(last)") }
    return isTaken ? name.replacing(".", with: " ") : last.hasSuffix("Body") ? String(last.dropLast(4)) : last
  }
}
