internal import Glibc

/// The program's whole answer. It comes from a host, so nothing in it is trusted: anything unexpected is an error.
struct HostAnswer {
  /// The raw output, from which contents are read. It may hold secrets until ``wipe()``.
  private(set) var bytes: [UInt8]
  /// One reply for each operation that was carried out.
  let replies: [HostReply]
  /// The message of the operation that failed, which is the one after the last in ``replies``; nil if none failed.
  let failure: String?
  /// Why a wait for a member failed; nil if no such wait did.
  private(set) var waitFailure: WaitFailure?
  /// Whether the program ran to its end.
  let isComplete: Bool

  /// Reads an answer.
  ///
  /// - Parameters:
  ///   - bytes: The program's standard output. Anything that a login shell wrote before the nonce is skipped.
  ///   - operations: What was asked.
  ///   - nonce: The word that marks the beginning of the answer.
  /// - Returns: Nil if the nonce does not occur, because the program did not run.
  init?(_ bytes: [UInt8], to operations: [HostOperation], nonce: String) {
    let marker = Array("quorate \(nonce)\n".utf8)
    guard let start = Self.firstIndex(of: marker, in: bytes) else { return nil }
    var limits: [Int: ReadLimit] = [:]
    for (index, operation) in operations.enumerated() { limits[index + 1] = ReadLimit(operation) }
    var reader = LineReader(
      bytes: bytes, position: start + marker.count, end: Array("\n\(nonce)\n".utf8), limits: limits)
    var lines: [Int: [Line]] = [:]
    while let (number, line) = reader.next() { lines[number, default: []].append(line) }
    let isComplete = reader.isAtEnd
    var replies: [HostReply] = []
    var failure: String?
    for (index, operation) in operations.enumerated() {
      let own = lines[index + 1] ?? []
      if let failed = own.first(where: { $0.word == "failed" || WaitFailure(rawValue: $0.word) != nil }) {
        waitFailure = WaitFailure(rawValue: failed.word)
        failure = Self.words(bytes[failed.payload]).trimmed
        break
      }
      if case .lock = operation, own.allSatisfy({ $0.word == "waiting" }) { break }
      // No answer at all is fine for `files`, since none of them may exist, if the program got further.
      if own.isEmpty, !isComplete, !lines.keys.contains(where: { $0 > index + 1 }) { break }
      guard let reply = Self.reply(to: operation, own, bytes) else {
        let isCutOff = !isComplete && !lines.keys.contains { $0 > index + 1 }
        if operation.answersInParts, isCutOff { break }
        failure = "the host's answer to \(operation.wire.name) cannot be understood"
        break
      }
      if case .execute = operation, case .command(let status, let output) = reply, status != 0 {
        failure = Self.describe(status: status, output: output)
        break
      }
      replies.append(reply)
    }
    self.bytes = bytes
    self.replies = replies
    self.failure = failure
    self.isComplete = isComplete && failure == nil && replies.count == operations.count
  }

  /// Whose step the host is waiting for before it gives out the lock; nil if it is not waiting. The answer may still
  /// be incomplete.
  static func awaited(in bytes: [UInt8], nonce: String) -> String? {
    let marker = Array("quorate \(nonce)\n".utf8)
    guard let start = firstIndex(of: marker, in: bytes) else { return nil }
    var reader = LineReader(bytes: bytes, position: start + marker.count, end: [], limits: [:])
    while let (_, line) = reader.next() {
      if line.word == "waiting" { return words(bytes[line.payload]).trimmed }
    }
    return nil
  }

  /// The bytes at a range of the raw output.
  func content(_ range: Range<Int>) -> [UInt8] { Array(bytes[range]) }

  /// The bytes at a range of the raw output, for a secret.
  func secret(_ range: Range<Int>) -> SecretBytes { SecretBytes(bytes[range]) }

  /// Overwrites the raw output with zeros.
  mutating func wipe() {
    bytes.withUnsafeMutableBytes { buffer in
      if let start = buffer.baseAddress { explicit_bzero(start, buffer.count) }
    }
    bytes = []
  }

  /// Up to which size an operation reads the files that it lists.
  private struct ReadLimit {
    var bytes: Int
    /// Whether it reads only those after ``HostOperation/reading``.
    var isForLater = false

    /// Nil: the operation lists no files.
    init?(_ operation: HostOperation) {
      switch operation {
      case .files(let limit, _): bytes = limit
      case .look(_, _, let limit): (bytes, isForLater) = (limit, true)
      default: return nil
      }
    }
  }

  /// A line of the answer, and the bytes that belong to it.
  private struct Line {
    /// What kind of line.
    var word: String
    /// The rest of the line.
    var rest: Range<Int>
    /// The bytes that belong to it, by the length that it gives; empty if it gives none.
    var payload: Range<Int>
  }

  /// Splits an answer into lines. Stops at the first one that is malformed.
  private struct LineReader {
    let bytes: [UInt8]
    var position: Int
    /// What follows the files' contents.
    let end: [UInt8]
    /// What follows the output of a program, before the status that it ended with.
    let outputEnd: [UInt8]
    /// Whether the line `end` was reached.
    private(set) var isAtEnd = false
    /// The size limit for the files of each operation, by its number.
    let limits: [Int: ReadLimit]
    /// The length of each file's contents in the last listing, by path.
    private var contents: [String: Int] = [:]

    init(bytes: [UInt8], position: Int, end: [UInt8], limits: [Int: ReadLimit]) {
      self.bytes = bytes
      self.position = position
      self.end = end
      outputEnd = end.dropLast() + [32]
      self.limits = limits
    }

    mutating func next() -> (Int, Line)? {
      guard !isAtEnd, position < bytes.count, let lineEnd = bytes[position...].firstIndex(of: 10) else { return nil }
      if bytes[position..<lineEnd].elementsEqual("end".utf8) {
        isAtEnd = true
        return nil
      }
      guard let space = bytes[position..<lineEnd].firstIndex(of: 32),
        let number = HostAnswer.number(bytes[position..<space])
      else { return nil }
      let wordEnd = bytes[(space + 1)..<lineEnd].firstIndex(of: 32) ?? lineEnd
      var line = Line(
        word: String(decoding: bytes[(space + 1)..<wordEnd], as: UTF8.self), rest: min(wordEnd + 1, lineEnd)..<lineEnd,
        payload: 0..<0)
      position = lineEnd + 1
      switch line.word {
      case "stats", "names", "answer", "answers", "held", "waiting", "working", "failed", "down", "timeout",
        "unhealthy", "status":
        // A status comes before the length, a path after it.
        let fields = bytes[line.rest].split(separator: 32, maxSplits: 1, omittingEmptySubsequences: false)
        let field = line.word == "status" ? fields.last : fields.first
        guard let field, let length = HostAnswer.number(field) else { return nil }
        guard take(length, endedBy: [10], into: &line) else { return nil }
        if line.word == "stats" {
          contents = [:]
          for (path, file, isRead) in HostAnswer.listing(bytes[line.payload], limits[number]) {
            contents[path] = isRead ? file.size : 0
          }
        }
      case "ran", "text":
        guard let status = takeOutput(into: &line) else { return nil }
        if line.word == "ran" { line.rest = status }
      case "unread": contents[String(decoding: bytes[line.rest], as: UTF8.self)] = nil
      case "contents":
        guard take(contents.values.reduce(0, +), endedBy: end, into: &line) else { return nil }
      default: break
      }
      return (number, line)
    }

    /// Takes what a program wrote.
    ///
    /// - Returns: Where the status is that it ended with.
    private mutating func takeOutput(into line: inout Line) -> Range<Int>? {
      guard let outputEnds = HostAnswer.firstIndex(of: outputEnd, in: bytes, from: position) else { return nil }
      let status = outputEnds + outputEnd.count
      guard let lineEnd = bytes[status...].firstIndex(of: 10) else { return nil }
      line.payload = position..<outputEnds
      position = lineEnd + 1
      return status..<lineEnd
    }

    private mutating func take(_ length: Int, endedBy end: [UInt8], into line: inout Line) -> Bool {
      guard length <= bytes.count - position, end.count <= bytes.count - position - length,
        bytes[(position + length)..<(position + length + end.count)].elementsEqual(end)
      else { return false }
      line.payload = position..<(position + length)
      position += length + end.count
      return true
    }
  }

  private static func reply(to operation: HostOperation, _ lines: [Line], _ bytes: [UInt8]) -> HostReply? {
    if case .member(let probes, _, _, _) = operation { return member(lines, bytes, count: probes.count) }
    if let line = lines.first(where: { $0.word == "unavailable" }) { return .unavailable(words(bytes[line.rest])) }
    switch operation {
    case .files(_, let paths): return files(lines, bytes, ReadLimit(operation), asked: Set(paths))
    case .look(let seen, let read, _): return files(lines, bytes, ReadLimit(operation), asked: Set(seen + read))
    case .folders(let paths): return folders(lines, bytes, asked: Set(paths))
    case .command:
      guard lines.count == 1, let (status, output) = ending(lines[0], bytes) else { return nil }
      return .command(status: status, output: output)
    case .execute:
      guard let line = lines.first, line.word == "status",
        let status = bytes[line.rest].split(separator: 32).first.flatMap(number)
      else { return nil }
      return .command(status: Int32(truncatingIfNeeded: status), output: Array(bytes[line.payload]))
    case .commands(let commands, _):
      let endings = lines.compactMap { ending($0, bytes) }
      return endings.count == commands.count ? .commands(endings) : nil
    case .http: return lines.first?.word == "answer" ? lines.first.map { .http(Array(bytes[$0.payload])) } : nil
    case .etcd(let probes):
      guard let line = lines.first, line.word == "answers" else { return nil }
      return .etcd(etcdAnswers(Array(bytes[line.payload]), count: probes.count))
    case .lock:
      guard let line = lines.last else { return nil }
      if line.word == "held" { return .held(by: words(bytes[line.payload])) }
      if line.word == "working" { return .working(for: words(bytes[line.payload])) }
      return line.word == "locked" ? .locked(afterEndedRun: !line.rest.isEmpty) : nil
    default: return lines.first?.word == "ok" ? .done : nil
    }
  }

  /// How a command that changes nothing ended, and its output.
  private static func ending(_ line: Line, _ bytes: [UInt8]) -> (status: Int32, output: [UInt8])? {
    guard line.word == "ran", let status = number(bytes[line.rest]) else { return nil }
    return (Int32(truncatingIfNeeded: status), Array(bytes[line.payload]))
  }

  /// The listing, the contents of files with a size, and those of the kernel's files, which have none.
  private static func files(
    _ lines: [Line], _ bytes: [UInt8], _ limit: ReadLimit?, asked: Set<String>
  ) -> HostReply? {
    guard let stats = lines.first(where: { $0.word == "stats" }),
      let contents = lines.first(where: { $0.word == "contents" })
    else { return nil }
    var found: [String: (file: ObservedFile, content: Range<Int>?)] = [:]
    let unread = Set(lines.filter { $0.word == "unread" }.map { text(bytes[$0.rest]) })
    var position = contents.payload.lowerBound
    for (path, file, isRead) in listing(bytes[stats.payload], limit) {
      if path == HostOperation.reading, limit?.isForLater == true { continue }
      guard asked.contains(path) else { return nil }
      found[path] = (file, nil)
      guard isRead, !unread.contains(path) else { continue }
      // An empty file was read as well.
      found[path]?.content = position..<(position + file.size)
      position += file.size
    }
    for line in lines where line.word == "text" {
      let path = text(bytes[line.rest])
      guard found[path] != nil else { return nil }
      found[path]?.content = line.payload
    }
    return .files(found)
  }

  /// The names in each folder: a line with their length and the folder's path, then the names.
  private static func folders(_ lines: [Line], _ bytes: [UInt8], asked: Set<String>) -> HostReply? {
    guard lines.last?.word == "ok" else { return nil }
    var found: [String: [String]] = [:]
    for line in lines.dropLast() {
      let fields = bytes[line.rest].split(separator: 32, maxSplits: 1, omittingEmptySubsequences: false)
      guard line.word == "names", fields.count == 2, asked.contains(text(fields[1])) else { return nil }
      found[text(fields[1])] = bytes[line.payload].split(separator: 10).map(text).sorted()
    }
    return .folders(found)
  }

  /// The output of `stat`, one line per file, and whether the file's content follows. Malformed lines are skipped.
  private static func listing(
    _ text: ArraySlice<UInt8>, _ limit: ReadLimit?
  ) -> [(path: String, file: ObservedFile, isRead: Bool)] {
    let most = limit?.bytes ?? 0
    var mayRead = most > 0 && limit?.isForLater == false
    return text.split(separator: 10).compactMap { line in
      guard let (path, file) = Self.file(String(decoding: line, as: UTF8.self)) else { return nil }
      if path == HostOperation.reading, most > 0 { mayRead = true }
      return (path, file, mayRead && file.kind == .regular && file.size <= most)
    }
  }

  /// `MODE(hex)|uid|gid|user|group|size|inode|changed|path`
  private static func file(_ line: String) -> (path: String, file: ObservedFile)? {
    let fields = line.split(separator: "|", maxSplits: 8, omittingEmptySubsequences: false)
    guard fields.count == 9, let mode = UInt32(fields[0], radix: 16), let size = Int(fields[5]), size >= 0 else {
      return nil
    }
    let kind: ObservedFile.Kind =
      switch mode & 0o170000 {
      case 0o100000: .regular
      case 0o040000: .folder
      case 0o120000: .symlink
      default: .other
      }
    let owner = FileOwner(
      user: String(fields[3] == "UNKNOWN" ? fields[1] : fields[3]),
      group: String(fields[4] == "UNKNOWN" ? fields[2] : fields[4]))
    return (
      String(fields[8]),
      ObservedFile(kind: kind, mode: UInt16(mode & 0o7777), owner: owner, size: size, fingerprint: line)
    )
  }

  /// One line if one program has asked for everything. Otherwise the plain answer has a line of its own before it.
  private static func member(_ lines: [Line], _ bytes: [UInt8], count: Int) -> HostReply? {
    guard let last = lines.last, lines.count <= 2 else { return nil }
    let isTogether = lines.count == 1
    var answers: [ProbeAnswer]
    switch last.word {
    case "answers":
      answers = etcdAnswers(Array(bytes[last.payload]), count: isTogether ? count + 1 : count).map {
        .http(status: $0.status, body: $0.body)
      }
    case "unavailable" where !isTogether:
      answers = Array(repeating: .unavailable(words(bytes[last.rest])), count: count)
    default: return nil
    }
    guard !isTogether else { return .member(answers) }
    switch lines[0].word {
    case "answer": answers.append(HTTPAnswer.parse(Array(bytes[lines[0].payload])))
    case "unavailable": answers.append(.unavailable(words(bytes[lines[0].rest])))
    default: return nil
    }
    return .member(answers)
  }

  /// Bodies, each followed by a line `#STATUS`.
  private static func etcdAnswers(_ raw: [UInt8], count: Int) -> [(status: Int, body: [UInt8])] {
    var answers: [(status: Int, body: [UInt8])] = []
    var body: [UInt8] = []
    for line in raw.split(separator: 10, omittingEmptySubsequences: false) {
      if line.first == UInt8(ascii: "#"), let status = number(line.dropFirst()) {
        answers.append((status, body))
        body = []
      } else {
        if !body.isEmpty { body.append(10) }
        body += line
      }
    }
    while answers.count < count { answers.append((0, [])) }
    return Array(answers.prefix(count))
  }

  private static func describe(status: Int32, output: [UInt8]) -> String {
    let said = words(output).split(separator: "\n").suffix(5).joined(separator: "; ")
    let how =
      switch status {
      case 124, 137: "did not end in time"
      case 126, 127: "could not be started"
      default: "ended with status \(status)"
      }
    return said.isEmpty ? how : "\(how): \(said)"
  }

  private static func text(_ bytes: some Sequence<UInt8>) -> String { String(decoding: Array(bytes), as: UTF8.self) }

  /// Text, to be shown to people.
  private static func words(_ bytes: some Sequence<UInt8>) -> String { HostWords.lines(text(bytes)) }

  private static func number(_ bytes: some Collection<UInt8>) -> Int? {
    guard (1...9).contains(bytes.count), bytes.allSatisfy({ (48...57).contains($0) }) else { return nil }
    return bytes.reduce(0) { $0 * 10 + Int($1 - 48) }
  }

  /// Uses libc: in a debug build, it searches much faster than a collection does.
  private static func firstIndex(of needle: [UInt8], in bytes: [UInt8], from start: Int = 0) -> Int? {
    guard let first = needle.first else { return nil }
    return bytes.withUnsafeBytes { buffer -> Int? in
      guard let base = buffer.baseAddress else { return nil }
      var from = start
      while from + needle.count <= buffer.count,
        let hit = memchr(base + from, Int32(first), buffer.count - needle.count - from + 1)
      {
        if memcmp(hit, needle, needle.count) == 0 { return base.distance(to: UnsafeRawPointer(hit)) }
        from = base.distance(to: UnsafeRawPointer(hit)) + 1
      }
      return nil
    }
  }
}
