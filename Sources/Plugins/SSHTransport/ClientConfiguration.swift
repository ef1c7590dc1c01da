import Glibc
internal import QuorateContracts

/// What ssh_config(5) says about a host. This transport does not follow it, but can explain why `ssh HOST` may log in
/// when this transport cannot.
struct ClientConfiguration: Sendable {
  /// The keywords that may explain an error.
  private static func telling(_ code: TransportError.Code) -> [String] {
    switch code {
    case .unreachable: ["hostname", "port", "proxyjump", "proxycommand"]
    case .authenticationFailed, .credentialUnusable:
      ["hostname", "user", "identityfile", "certificatefile", "identityagent", "pkcs11provider"]
    case .hostKeyRejected, .unsupported: ["hostname", "hostkeyalias", "userknownhostsfile"]
    default: []
    }
  }

  /// The files, in the order in which ssh reads them.
  let files: [String]

  /// The files of the user and of the system.
  static var usual: ClientConfiguration {
    ClientConfiguration(files: [OperatorPath.resolved("~/.ssh/config", from: "/"), "/etc/ssh/ssh_config"])
  }

  /// The first line that says how a host is reached: `/home/ann/.ssh/config:12 sets ProxyJump`; nil: none does.
  ///
  /// - Parameter code: What went wrong.
  func trace(of host: String, after code: TransportError.Code) -> String? {
    let keywords = Self.telling(code)
    return keywords.isEmpty ? nil : files.lazy.compactMap { Self.trace(of: host, keywords, in: $0, depth: 0) }.first
  }

  /// An error, with a suggested fallback if ssh's own configuration knows the host.
  func explained(_ error: TransportError, host: String, fallback: String) -> TransportError {
    guard !error.fix.contains(fallback), let trace = trace(of: host, after: error.code) else { return error }
    var error = error
    error.fix +=
      (error.fix.isEmpty ? "" : "; ") + "\(trace) for this host, which is not read here: use \(fallback)"
    return error
  }

  private static func trace(of host: String, _ keywords: [String], in file: String, depth: Int) -> String? {
    guard depth < 8, let bytes = try? OperatorFiles().read(file, limit: 1 << 20) else { return nil }
    var applies = true
    for (index, line) in bytes.split(separator: 10, omittingEmptySubsequences: false).enumerated() {
      let words = SSHConfigLine.words(Array(String(decoding: line.filter { $0 != 13 }, as: UTF8.self).unicodeScalars))
        .map(\.text)
      guard let keyword = words.first?.lowercased() else { continue }
      let values = words.dropFirst()
      switch keyword {
      case "host": applies = SSHHostPattern(Array(values)).matches(host)
      case "match": applies = isMatched(host, Array(values))
      case "include" where applies:
        for other in values.flatMap({ expanded($0, from: file) }) {
          if let trace = trace(of: host, keywords, in: other, depth: depth + 1) { return trace }
        }
      case _ where applies && keywords.contains(keyword) && values.first != "none":
        return "\(file):\(index + 1) sets \(words[0])"
      default: break
      }
    }
    return nil
  }

  /// Whether the criteria match, as far as the name alone shows it. Any other criterion counts as not met.
  private static func isMatched(_ host: String, _ criteria: [String]) -> Bool {
    if criteria.map({ $0.lowercased() }) == ["all"] { return true }
    guard criteria.count == 2, ["host", "originalhost"].contains(criteria[0].lowercased()) else { return false }
    return SSHHostPattern(criteria[1].split(separator: ",").map(String.init)).matches(host)
  }

  /// The files that an `Include` names. Relative ones are next to the user's own file, or the system's.
  private static func expanded(_ pattern: String, from file: String) -> [String] {
    let folder = file.hasPrefix("/etc/ssh/") ? "/etc/ssh" : OperatorPath.resolved("~/.ssh", from: "/")
    var found = glob_t()
    defer { globfree(&found) }
    guard glob(OperatorPath.resolved(pattern, from: folder), 0, nil, &found) == 0, let paths = found.gl_pathv else {
      return []
    }
    return (0..<Int(found.gl_pathc)).compactMap { paths[$0].map { String(cString: $0) } }
  }
}
