public import QuoratePlan

/// A change of the version in a configuration's text, which leaves everything else as it is, comments too.
///
/// What comes of it is to be loaded: that alone says whether it is a configuration, and what it says.
public struct VersionEdit: Sendable {
  private var lines: [String]
  private let lineEnd: String
  private let positions: ConfigurationPositions

  /// Reads a configuration's text.
  ///
  /// - Parameters:
  ///   - bytes: The file's bytes.
  ///   - loaded: What loading them gave.
  public init(_ bytes: [UInt8], _ loaded: LoadedConfiguration) {
    let file = FileLines.of(bytes)
    lines = file.lines.map(String.init)
    lineEnd = file.end
    positions = loaded.positions
  }

  /// The text with another version of Kubernetes; nil if none is written as a plain value.
  public func text(kubernetes version: Version) -> [UInt8]? { replacing("spec.kubernetesVersion", by: "v\(version)") }

  /// The text with another version of etcd, which is added next to `kubernetesVersion` if there is none yet; nil if
  /// there is no place that can be changed.
  public func text(etcd version: Version) -> [UInt8]? {
    if positions["spec.etcd.version"] != nil { return replacing("spec.etcd.version", by: "\(version)") }
    var edited = self
    if let place = positions["spec.etcd"], let key = positions.keys["spec.etcd"] {
      guard let line = line(of: place) else { return nil }
      if line.dropFirst(place.column - 1).first == "{" {
        edited.lines[place.line - 1] =
          String(line.prefix(place.column)) + "version: \(version), "
          + line.dropFirst(place.column).drop { $0 == " " }
        return edited.text
      }
      // A mapping in block style: its value starts at its first key.
      guard place.line > key.line else { return nil }
      edited.lines.insert(String(line.prefix(place.column - 1)) + "version: \(version)", at: place.line - 1)
      return edited.text
    }
    guard let key = positions.keys["spec.kubernetesVersion"], let line = line(of: key),
      line.prefix(key.column - 1).allSatisfy({ $0 == " " })
    else { return nil }
    edited.lines.insert(String(line.prefix(key.column - 1)) + "etcd: {version: \(version)}", at: key.line)
    return edited.text
  }

  private var text: [UInt8] { Array(lines.joined(separator: lineEnd).utf8) }

  private func line(of place: SourcePosition) -> String? {
    guard lines.indices.contains(place.line - 1), place.column >= 1 else { return nil }
    return lines[place.line - 1]
  }

  /// Replaces a version; nil if something else is written there, such as a variable.
  private func replacing(_ path: String, by version: String) -> [UInt8]? {
    guard let place = positions[path], let line = line(of: place) else { return nil }
    let before = line.prefix(place.column - 1)
    var rest = line.dropFirst(place.column - 1)
    let quote = rest.first.flatMap { $0 == "\"" || $0 == "'" ? String($0) : nil } ?? ""
    rest = rest.dropFirst(quote.count)
    let old = rest.prefix { $0.isNumber || $0 == "." || $0 == "v" }
    guard Version(String(old)) != nil, rest.dropFirst(old.count).first.map({ " ,}#\"'\r".contains($0) }) ?? true else {
      return nil
    }
    var edited = self
    edited.lines[place.line - 1] = before + quote + version + rest.dropFirst(old.count)
    return edited.text
  }
}
