public import QuoratePlan

/// A change of the list of hosts in a configuration's text, which leaves everything else as it is, comments too.
///
/// It works on entries that begin on a line of their own (`- {name: infra0, …}` or `- name: infra0`). What comes of it is
/// to be loaded: that alone says whether it is a configuration.
public struct HostListEdit: Sendable {
  /// The change to make.
  public enum Change: Sendable, Hashable {
    /// A host more, at the list's end; its entry as YAML on one line.
    case add(name: String, entry: String)
    /// A host less.
    case remove(name: String)
    /// One host in another's place.
    case replace(name: String, by: String, entry: String)
  }

  /// Why a text cannot be changed.
  public struct Refusal: Error, Sendable, Hashable {
    /// Why, in a sentence without a full stop.
    public var why: String
    /// The line of the first entry at fault.
    public var position: SourcePosition?
  }

  private var lines: [Substring]
  /// What ends the file's lines.
  private let lineEnd: String
  /// The dash's column and the lines of each host's entry.
  private var entries: [String: Entry]

  private struct Entry {
    var indent: Int
    var lines: Range<Int>
  }

  /// Finds the entries of a configuration's hosts.
  ///
  /// - Parameters:
  ///   - bytes: The file's bytes.
  ///   - loaded: What loading them gave.
  /// - Throws: ``Refusal`` if the entries do not each have their own lines in this text.
  public init(_ bytes: [UInt8], _ loaded: LoadedConfiguration) throws(Refusal) {
    (lines, lineEnd) = FileLines.of(bytes)
    entries = [:]
    for (index, host) in (loaded.spec?.hosts ?? []).enumerated() {
      let place = loaded.positions.place(ofHost: index)
      guard let place, lines.indices.contains(place.line - 1) else {
        throw Refusal(why: "cannot tell where \(host.name) is written", position: place)
      }
      let line = lines[place.line - 1]
      let indent = line.prefix { $0 == " " }.count
      let before = line.utf8.prefix(place.column - 1)
      guard before.dropFirst(indent).first == UInt8(ascii: "-"),
        before.dropFirst(indent + 1).allSatisfy({ $0 == UInt8(ascii: " ") })
      else { throw Refusal(why: "the entry of \(host.name) does not begin on a line of its own", position: place) }
      entries[host.name] = Entry(indent: indent, lines: place.line - 1..<end(of: place.line - 1, indent))
    }
    guard !entries.isEmpty else { throw Refusal(why: "there is no list of hosts", position: nil) }
  }

  /// The line after an entry: comments and empty lines that follow it are not part of it.
  private func end(of start: Int, _ indent: Int) -> Int {
    var end = start + 1
    for index in start + 1..<lines.count {
      let text = lines[index].drop { $0 == " " }
      if text.isEmpty || text.hasPrefix("#") { continue }
      guard lines[index].count - text.count > indent else { break }
      end = index + 1
    }
    return end
  }

  /// The text with changes made.
  ///
  /// - Throws: ``Refusal`` when a host that is to go is not there.
  public func text(with changes: [Change]) throws(Refusal) -> [UInt8] {
    var removed: Set<Int> = []
    var inserted: [Int: [String]] = [:]
    let last = entries.values.max { $0.lines.upperBound < $1.lines.upperBound }
    for change in changes {
      switch change {
      case .add(_, let entry):
        guard let last else { break }
        inserted[last.lines.upperBound, default: []].append(String(repeating: " ", count: last.indent) + "- " + entry)
      case .remove(let name): removed.formUnion(try self.entry(of: name).lines)
      case .replace(let name, _, let entry):
        let old = try self.entry(of: name)
        removed.formUnion(old.lines)
        inserted[old.lines.upperBound, default: []].append(String(repeating: " ", count: old.indent) + "- " + entry)
      }
    }
    var result: [String] = []
    for index in 0...lines.count {
      result += inserted[index] ?? []
      if index < lines.count, !removed.contains(index) { result.append(String(lines[index])) }
    }
    return Array(result.joined(separator: lineEnd).utf8)
  }

  private func entry(of name: String) throws(Refusal) -> Entry {
    guard let entry = entries[name] else { throw Refusal(why: "there is no host \(name)", position: nil) }
    return entry
  }
}
