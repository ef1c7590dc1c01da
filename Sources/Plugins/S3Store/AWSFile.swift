internal import Glibc
internal import QuorateContracts
internal import QuorateProcesses

/// `~/.aws/config` or `~/.aws/credentials`, read as botocore reads them (`configloader.py`, and Python's `configparser`).
struct AWSFile {
  /// The values of a section, by lowercase key. What is indented below `s3 =` has keys like `s3.endpoint_url`.
  typealias Section = [String: String]

  private var sections: [(title: String, values: Section)] = []

  /// Reads a file. One that does not exist is empty, and so is `/dev/null`.
  init(at path: String) throws(PluginError) {
    var status = stat()
    guard stat(path, &status) == 0, status.st_mode & S_IFMT == S_IFREG else { return }
    let bytes: [UInt8]
    do throws(RunFailure) { bytes = try OperatorFiles().read(path, limit: 1 << 20) } catch {
      throw S3Settings.refusal("\(error.what): \(error.why)", error.fix, "profile")
    }
    try read(String(decoding: bytes, as: UTF8.self), path: path)
  }

  private mutating func read(_ text: String, path: String) throws(PluginError) {
    // The key that deeper lines belong to.
    var open: (key: String, indent: Int)?
    for (index, whole) in text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).enumerated() {
      let line = Self.trimmed(whole)
      guard let first = line.first, first != "#", first != ";" else { continue }
      let indent = whole.prefix(while: \.isWhitespace).count
      let last = sections.count - 1
      if let open, indent > open.indent {
        if let value = sections[last].values[open.key] {
          sections[last].values[open.key] = value + "\n" + line
          continue
        }
        if let (key, value) = Self.pair(line, separators: "=") {
          sections[last].values["\(open.key).\(key)"] = value
          continue
        }
      } else if first == "[", let end = line.lastIndex(of: "]") {
        sections.append((String(line[..<end].dropFirst()), [:]))
        open = nil
        continue
      } else if last >= 0, let (key, value) = Self.pair(line, separators: "=:") {
        sections[last].values[key.lowercased()] = value
        open = (key.lowercased(), indent)
        continue
      }
      // The line itself may hold a secret.
      throw S3Settings.refusal(
        "line \(index + 1) of \(path) cannot be read", "write `key = value` there, below a `[section]`", "profile")
    }
  }

  /// The section with a title; nil: there is none.
  func section(_ title: String) -> Section? { section { $0 == title } }

  /// The section `[KIND NAME]`. The default profile may also be called `[default]`.
  func section(_ kind: String, named name: String) -> Section? {
    section { ShellWords.split($0) == [kind, name] || $0 == "default" && [kind, name] == ["profile", "default"] }
  }

  private func section(where isWanted: (String) -> Bool) -> Section? {
    // `[DEFAULT]` has values for all sections.
    let shared = sections.last { $0.title == "DEFAULT" }?.values ?? [:]
    return sections.last { isWanted($0.title) }?.values.merging(shared) { own, _ in own }
  }

  /// The key and the value of a line. An empty value is nil.
  private static func pair(_ line: Substring, separators: String) -> (String, String?)? {
    guard let middle = line.firstIndex(where: { separators.contains($0) }), middle > line.startIndex else { return nil }
    let value = trimmed(line[middle...].dropFirst())
    return (String(trimmed(line[..<middle])), value.isEmpty ? nil : String(value))
  }

  private static func trimmed(_ text: Substring) -> Substring {
    var rest = text.drop(while: \.isWhitespace)
    while rest.last?.isWhitespace == true { rest.removeLast() }
    return rest
  }
}
