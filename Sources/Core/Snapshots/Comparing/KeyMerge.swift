/// The runs of two snapshots, read as one in the order of their keys.
struct KeyMerge {
  private var readers: [KeyRunReader] = []
  /// Whether a reader is one of the later snapshot.
  private var isLater: [Bool] = []
  /// The places of the readers as a heap: the one with the least key is first.
  private var heap: [Int] = []

  /// Starts before the first key.
  init(_ before: CollectedKeys, _ after: CollectedKeys) throws(RunFailure) {
    for (keys, isLater) in [(before, false), (after, true)] {
      for run in keys.runs {
        var reader = KeyRunReader(run)
        guard try reader.advance() else { continue }
        readers.append(reader)
        self.isLater.append(isLater)
      }
    }
    heap = Array(readers.indices)
    for index in heap.indices.reversed() { sink(index) }
  }

  /// Goes to the next key.
  ///
  /// - Parameter key: Becomes that key.
  /// - Returns: What each snapshot has of it: its newest record, also if that says that it was deleted. Nil at the end.
  mutating func next(_ key: inout [UInt8]) throws(RunFailure) -> (before: KeyRecord?, after: KeyRecord?)? {
    guard let first = heap.first else { return nil }
    key.removeAll(keepingCapacity: true)
    readers[first].withKey { key.append(contentsOf: $0) }
    var before: KeyRecord?
    var after: KeyRecord?
    while let index = heap.first,
      readers[index].withKey({ bytes in key.withUnsafeBytes { bytes.difference(to: $0) == 0 } })
    {
      let record = readers[index].record
      if isLater[index] {
        after = after?.merging(record) ?? record
      } else {
        before = before?.merging(record) ?? record
      }
      if try !readers[index].advance() {
        heap.swapAt(0, heap.count - 1)
        heap.removeLast()
      }
      sink(0)
    }
    return (before, after)
  }

  private func precedes(_ left: Int, _ right: Int) -> Bool {
    readers[left].withKey { key in readers[right].withKey { key.difference(to: $0) < 0 } }
  }

  /// Moves an entry down until those below it have greater keys.
  private mutating func sink(_ start: Int) {
    var parent = start
    while 2 * parent + 1 < heap.count {
      var child = 2 * parent + 1
      if child + 1 < heap.count, precedes(heap[child + 1], heap[child]) { child += 1 }
      guard precedes(heap[child], heap[parent]) else { return }
      heap.swapAt(child, parent)
      parent = child
    }
  }
}

extension CollectedKeys {
  /// Counts the keys that a client would find: those whose last revision is no deletion. Blocks.
  ///
  /// - Parameter each: Gets each of these last revisions, and its place in its transaction.
  package func countLive(_ each: (Int64, Int64) -> Void = { _, _ in }) throws(RunFailure) -> Int64 {
    var merge = try KeyMerge(self, CollectedKeys(runs: []))
    var key: [UInt8] = []
    var count: Int64 = 0
    while let found = try merge.next(&key) {
      guard let record = found.before, record.mark == 0 else { continue }
      // What a restore writes to raise the revision is a revision of no key.
      if !key.isEmpty { count += 1 }
      each(record.revision, record.place)
    }
    return count
  }
}
