/// The edit distance between names, for "did you mean" suggestions.
package enum EditDistance {
  /// The most similar name, if one is similar enough: at most a third of its letters differ, and no more than `most`.
  package static func nearest(_ name: String, among candidates: [String], most: Int = .max) -> String? {
    let limit = min(max(1, name.count / 3), most)
    let ranked = candidates.map { (name: $0, distance: between(name.lowercased(), $0.lowercased())) }
    guard let best = ranked.min(by: { $0.distance < $1.distance }), best.distance <= limit else { return nil }
    return best.name
  }

  /// The number of letters to insert, remove, replace or swap with their neighbour (optimal string alignment).
  package static func between(_ left: String, _ right: String) -> Int {
    let (a, b) = (Array(left.unicodeScalars.prefix(64)), Array(right.unicodeScalars.prefix(64)))
    var beforeLast = [Int](repeating: 0, count: b.count + 1)
    var last = Array(0...b.count)
    for row in a.indices {
      var current = [row + 1] + [Int](repeating: 0, count: b.count)
      for column in b.indices {
        var best = min(last[column] + (a[row] == b[column] ? 0 : 1), last[column + 1] + 1, current[column] + 1)
        if row > 0, column > 0, a[row] == b[column - 1], a[row - 1] == b[column] {
          best = min(best, beforeLast[column - 1] + 1)
        }
        current[column + 1] = best
      }
      (beforeLast, last) = (last, current)
    }
    return last[b.count]
  }
}
