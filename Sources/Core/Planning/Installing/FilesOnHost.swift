/// What is at some paths of a host, and the sums of the files there. It is asked for only if something is installed or removed.
struct FilesOnHost: Sendable, Hashable {
  /// What is asked about one host.
  struct Question: Sendable {
    /// Files whose sums are needed too.
    var files: [String]
    /// Paths whose sums are not needed.
    var others: [String]
  }

  /// What is there, by path. If a path has no entry, nothing is there.
  var seen: [String: ObservedFile] = [:]
  /// The SHA-256 of each regular file, by path.
  var sums: [String: String] = [:]
  /// The files that cannot be written, each with the folder that prevents it.
  var readOnly: [String: String] = [:]

  func file(_ path: String) -> ObservedFile { seen[path] ?? .absent }

  /// Asks hosts, each with one command, all at once.
  ///
  /// - Parameters:
  ///   - questions: By host name.
  ///   - sessions: The open connections, by host name.
  static func look(
    at questions: [String: Question], _ sessions: [String: HostSession]
  ) async throws(RunFailure) -> [String: FilesOnHost] {
    let asked = questions.keys.sorted().compactMap { sessions[$0] }
    let answers = try await asked.askingAll { session async throws(RunFailure) -> FilesOnHost in
      guard let question = questions[session.host.name] else { return FilesOnHost() }
      return try await look(at: question, session)
    }
    return Dictionary(zip(asked.map(\.host.name), answers)) { first, _ in first }
  }

  private static func look(at question: Question, _ session: HostSession) async throws(RunFailure) -> FilesOnHost {
    let (files, others) = (question.files, question.others)
    guard !files.isEmpty || !others.isEmpty else { return FilesOnHost() }
    let sums = HostCommand(
      ["sh", "-c", lookText, "quorate"] + files, timeoutSeconds: 120, summary: "read the files' sums")
    var there = FilesOnHost()
    do {
      var answer = try await session.perform(
        [.files(limit: 0, paths: files + others)] + (files.isEmpty ? [] : [.command(sums)]), timeoutSeconds: 180)
      defer { answer.wipe() }
      for reply in answer.replies {
        switch reply {
        case .files(let found): there.seen = found.mapValues { $0.file }
        case .command(_, let output): (there.sums, there.readOnly) = (Self.sums(output), Self.readOnly(output))
        default: break
        }
      }
    } catch { throw RunFailure(error, doing: "look at the programs on", host: session.host) }
    return there
  }

  /// Prints the sums. For a file whose nearest existing folder cannot be written, it prints `!FOLDER`, a tab and the file.
  static let lookText =
    #"sha256sum -- "$@"; for f do d=${f%/*}; until [ -e "$d/" ] || [ -z "$d" ]; do d=${d%/*}; done; "#
    + #"[ -w "$d/" ] || printf '!%s\t%s\n' "${d:-/}" "$f"; done"#

  /// Reads the lines of ``lookText`` that begin with `!`.
  static func readOnly(_ output: [UInt8]) -> [String: String] {
    var folders: [String: String] = [:]
    for line in String(decoding: output, as: UTF8.self).split(separator: "\n") where line.first == "!" {
      let parts = line.dropFirst().split(separator: "\t").map(String.init)
      if parts.count == 2 { folders[parts[1]] = parts[0] }
    }
    return folders
  }

  /// Reads what `sha256sum` prints: the sum, two characters, and the path.
  static func sums(_ output: [UInt8]) -> [String: String] {
    var sums: [String: String] = [:]
    for line in output.split(separator: 10) where line.count > 66 && line.first != UInt8(ascii: "!") {
      sums[String(decoding: line.dropFirst(66), as: UTF8.self)] = String(decoding: line.prefix(64), as: UTF8.self)
    }
    return sums
  }
}

extension [HostSession] {
  /// Asks all of these hosts at once. The answers are in the hosts' order.
  ///
  /// - Throws: The first host's failure, if any.
  func askingAll<Answer: Sendable>(
    _ question: @escaping @Sendable (HostSession) async throws(RunFailure) -> Answer
  ) async throws(RunFailure) -> [Answer] {
    let sessions = Dictionary(map { ($0.host.name, $0) }) { first, _ in first }
    let results = await forEachHost(map(\.host)) { host -> Result<Answer, RunFailure> in
      guard let session = sessions[host.name] else { return .failure(RunFailure.notConnected(host)) }
      do throws(RunFailure) { return .success(try await question(session)) } catch { return .failure(error) }
    }
    var answers: [Answer] = []
    for result in results { answers.append(try result.get()) }
    return answers
  }
}
