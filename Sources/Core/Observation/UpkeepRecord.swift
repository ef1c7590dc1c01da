internal import FoundationEssentials

/// What `upkeep` remembers between its runs. Every host has a copy, so any machine can run the next one.
package struct UpkeepRecord: Sendable, Codable, Hashable {
  /// Rises with each change. A host that was away has a lower one.
  package var serial = 0
  /// When each task was begun since it last succeeded, by its name.
  package var attempts: [String: [Instant]] = [:]
  /// When the last defragmentation ended.
  package var defragmentedAt: Instant?
  /// The size of the largest database then.
  package var defragmentedBytes: Int64?

  package init() {}

  init?(json: [UInt8]) {
    guard let record = try? JSONDecoder().decode(UpkeepRecord.self, from: Data(json)) else { return nil }
    self = record
  }
}
