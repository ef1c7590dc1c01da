internal import FoundationEssentials

/// The line in a member's logs that best explains why it does not serve.
///
/// It reads etcd's lines from both of its loggers (`zap`: JSON, etcd's default since 3.5, or columns; `capnslog`: text),
/// those of the Go runtime if a program crashes, the kubelet's (`klog`), and those of what starts etcd for Quorate.
enum MemberLog {
  /// How much a line says.
  private enum Weight: Int, Comparable {
    /// A peer does not answer, or the disk is slow: often a symptom of something else.
    case symptom
    /// A warning that names a known cause.
    case warning
    /// Something went wrong; etcd went on.
    case error
    /// What ended it, or kept it from starting.
    case fatal

    static func < (left: Weight, right: Weight) -> Bool { left.rawValue < right.rawValue }
  }

  /// The reason from the last lines of several logs, of which the most informative come first; nil: none of them has
  /// one.
  static func reason(in logs: [String]) -> String? {
    let found = logs.compactMap(reason)
    return found.first { $0.weight == found.map(\.weight).max() }.map { shortened($0.text) }
  }

  /// A long line keeps both ends: etcd says first what it tried, and last why that failed.
  private static func shortened(_ text: String) -> String {
    HostWords.printable(text.count > 300 ? "\(text.prefix(140)) … \(text.suffix(140))" : text)
  }

  /// The last line that ended the member, or else the last of the gravest ones. Lines from before the member served no
  /// longer matter, nor do warnings from before it found a leader.
  private static func reason(in log: String) -> (weight: Weight, text: String)? {
    var best: (weight: Weight, text: String)?
    var wasFatal = false
    var diskFault: String?
    let lines = log.split(whereSeparator: \.isNewline)
    for (index, line) in lines.enumerated() {
      if line.contains("ready to serve client requests") { (best, diskFault) = (nil, nil) }
      if line.contains("elected leader"), best?.weight ?? .error < .error { best = nil }
      guard var entry = entry(line), !isOfShutdown(entry.text) else {
        wasFatal = wasFatal && line.allSatisfy(\.isWhitespace)
        continue
      }
      // A logger that panics is followed by the runtime, which says the same with less.
      if wasFatal, line.hasPrefix("panic: ") { continue }
      if entry.text == "fault" || entry.text.hasPrefix("runtime error: ") {
        entry.text = crash(entry.text, trace: lines[(index + 1)...].prefix(24))
      }
      // A member that stops itself has said why before.
      if entry.text.hasSuffix("server is stopping") { entry.weight = .error }
      if [.fullDisk, .failingDisk].contains(LoggedCause(entry.text)) { diskFault = entry.text }
      if entry.weight >= best?.weight ?? .symptom { best = entry }
      wasFatal = entry.weight == .fatal
    }
    // A write that failed leaves files that the next start fails on, in words that name no cause.
    if let last = best, let diskFault, LoggedCause(last.text) == nil {
      return (last.weight, "\(last.text); before that: \(diskFault)")
    }
    return best
  }

  /// Whether etcd logs it about its listeners on a clean shutdown, as an error since 3.6.
  private static func isOfShutdown(_ text: String) -> Bool {
    [
      "use of closed network connection", "http: Server closed", "mux: server closed", "mux: listener closed",
      "grpc: the server has been stopped",
    ].contains { text.hasSuffix($0) }
  }

  /// A crash that says nothing by itself, with its signal and with the function of etcd in which it happened.
  private static func crash(_ text: String, trace: ArraySlice<Substring>) -> String {
    let isBusError = trace.first?.hasPrefix("[signal SIGBUS") == true
    let text = isBusError ? "SIGBUS: a file of its data is too short, or cannot be read" : text
    // `go.etcd.io/etcd/server/v3/etcdserver.bootstrap({{0x7ffdf7c69738, 0x6}, …`
    guard !isBusError, let frame = trace.first(where: { $0.hasPrefix("go.etcd.io/") }),
      let arguments = frame.lastIndex(of: "("), let name = frame[..<arguments].split(separator: "/").last
    else { return text }
    return "\(text) (in \(name))"
  }

  private static func entry(_ line: Substring) -> (weight: Weight, text: String)? {
    if line.hasPrefix("{") { return structured(line) }
    for mark in ["panic: ", "fatal error: "] where line.hasPrefix(mark) {
      return (.fatal, String(line.dropFirst(mark.count)))
    }
    if line.hasPrefix("flag provided but not defined")
      || line.hasPrefix("invalid value ") && line.contains(" for flag ")
    {
      return (.fatal, String(line))
    }
    if let mark = line.firstRange(of: "quorate: ") { return supervisor(line[mark.upperBound...]) }
    return columns(line) ?? classic(line) ?? kubelet(line)
  }

  private struct Entry: Decodable {
    var level: String
    var msg: String
    var error: String?
  }

  /// `{"level":"fatal","ts":"…","caller":"…","msg":"discovery failed","error":"walpb: crc mismatch",…}`
  private static func structured(_ line: Substring) -> (weight: Weight, text: String)? {
    guard let entry = try? JSONDecoder().decode(Entry.self, from: Data(line.utf8)) else { return nil }
    return weighed(entry.error.map { "\(entry.msg): \($0)" } ?? entry.msg, level: entry.level)
  }

  private struct Details: Decodable { var error: String? }

  /// With `--log-format=console`, between tabs: the time, the level, perhaps the logger, the caller, the message, and
  /// perhaps `{"error": "…"}`.
  private static func columns(_ line: Substring) -> (weight: Weight, text: String)? {
    let columns = line.split(separator: "\t")
    guard line.first?.isNumber == true, columns.count >= 4, let last = columns.last else { return nil }
    let details = last.hasPrefix("{") ? try? JSONDecoder().decode(Details.self, from: Data(last.utf8)) : nil
    let message = last.hasPrefix("{") ? columns[columns.count - 2] : last
    return weighed(details?.error.map { "\(message): \($0)" } ?? String(message), level: String(columns[1]))
  }

  /// The weight of a line of etcd's. It logs some causes as mere warnings, among many that are harmless.
  private static func weighed(_ text: String, level: String) -> (weight: Weight, text: String)? {
    if ["fatal", "panic", "dpanic"].contains(level) { return (.fatal, text) }
    if text.contains("verify flags") || text.contains("error verifying flags") { return (.fatal, text) }
    guard level == "error" || level == "warn" else { return nil }
    switch LoggedCause(text) {
    case .removed: return (.fatal, text)
    case _ where level == "error": return (.error, text)
    case .otherCluster, .certificate, .fullDisk, .failingDisk: return (.warning, text)
    case .silentPeer, .slowDisk: return (.symptom, text)
    default: return nil
    }
  }

  /// `2026-12-20 02:29:51.604452 C | mvcc/backend: cannot open database at … (invalid database)`
  private static func classic(_ line: Substring) -> (weight: Weight, text: String)? {
    guard let mark = line.firstRange(of: " | "), line.first?.isNumber == true else { return nil }
    let levels: [Character: String] = ["C": "fatal", "E": "error", "W": "warn"]
    let level = line[..<mark.lowerBound].last.flatMap { levels[$0] }
    return weighed(String(line[mark.upperBound...]), level: level ?? "info")
  }

  /// `E1220 02:29:51.604452    1234 pod_workers.go:1298] "Error syncing pod, skipping" err="… with ErrImagePull: …"`
  private static func kubelet(_ line: Substring) -> (weight: Weight, text: String)? {
    guard line.first == "E" || line.first == "F", line.dropFirst().prefix(4).allSatisfy(\.isNumber),
      let mark = line.firstRange(of: "] ")
    else { return nil }
    let text = line[mark.upperBound...].filter { $0 != "\\" && $0 != "\"" }
    // That it waits before it tries again says nothing of why.
    guard !text.contains("CrashLoopBackOff"), !text.contains("ImagePullBackOff") else { return nil }
    if let start = text.firstRange(of: ") with ") ?? text.firstRange(of: " with ") {
      let cause = text[start.upperBound...]
      return (.fatal, String(cause.firstRange(of: " pod=").map { cause[..<$0.lowerBound] } ?? cause))
    }
    return (text.contains("ocess manifest file") || line.first == "F" ? .fatal : .error, text)
  }

  /// What the scripts say that start etcd for Quorate.
  private static func supervisor(_ text: Substring) -> (weight: Weight, text: String)? {
    let history = ["asked to stop", "found the member", "the member ended", "etcd ended with status"]
    return history.contains { text.hasPrefix($0) } ? nil : (.fatal, String(text))
  }
}
