internal import QuorateBundle

/// Hosts to which a plan does the same. They are shown together.
///
/// A host may get a little more than the others, as the first one gets the CA's key. Such a step names its hosts.
struct PlanGroup {
  /// A step in words.
  struct Entry {
    let stage: Stage.ID
    /// The step, and below it what changes inside the file.
    var lines: [String]
    /// The names of those who get it.
    var hosts: [String]
  }

  private(set) var hosts: [HostSpec]
  private(set) var entries: [Entry]
  /// How many files are as they should be, on all of them together.
  private(set) var right: Int
  /// The stages that are left out there.
  let leftOut: [String]

  /// A host alone.
  init(_ host: HostSpec, entries: [Entry], right: Int, leftOut: [String]) {
    hosts = [host]
    self.entries = entries
    self.right = right
    self.leftOut = leftOut
  }

  /// How many more steps one host may get than another one in its group.
  private static let mostExtras = 3

  /// Takes in another host if it gets the same.
  ///
  /// - Returns: Whether it does.
  mutating func take(_ other: PlanGroup) -> Bool {
    guard entries.isEmpty == other.entries.isEmpty, leftOut == other.leftOut else { return false }
    let difference = other.entries.difference(from: entries) { $0.stage == $1.stage && $0.lines == $1.lines }
    let common = other.entries.count - difference.insertions.count
    // Steps that differ are not extras: a reader would have to compare them.
    guard difference.insertions.isEmpty || difference.removals.isEmpty, difference.count <= Self.mostExtras,
      common > 2 * difference.count || difference.isEmpty
    else { return false }
    // Of the two, the one with the extras has every step, in order.
    let isLonger = difference.removals.isEmpty
    let (longer, shorter) = isLonger ? (other.entries, entries) : (entries, other.entries)
    let extras = Set((isLonger ? difference.insertions : difference.removals).map(\.offset))
    var rest = shorter[...]
    entries = longer.enumerated().map { index, entry in
      guard !extras.contains(index), let same = rest.popFirst() else { return entry }
      var entry = entry
      entry.hosts = isLonger ? same.hosts + entry.hosts : entry.hosts + same.hosts
      return entry
    }
    hosts += other.hosts
    right += other.right
    return true
  }
}

extension CollectionDifference.Change {
  /// Its position in the old or the new collection.
  fileprivate var offset: Int {
    switch self {
    case .insert(let offset, _, _), .remove(let offset, _, _): offset
    }
  }
}
