internal import QuorateBundle

/// Snapshots for a reader, or as objects.
struct SnapshotText {
  let console: Console

  /// What was taken, and where it is.
  func show(_ record: SnapshotRecord, path: String) {
    guard console.format == .text else {
      console.object("snapshot", [("file", .string(path))] + Self.fields(record))
      return
    }
    console.result("  \(path)")
    console.result(
      "  from \(record.member) (etcd \(record.etcdVersion)), cluster \(record.clusterID), \(record.takenAt)")
    show(record.contents, record.snapshot)
    if let through = record.through {
      console.result("  stored    \(Int(record.storedBytes).sizeText) through \(through)")
    }
  }

  /// That a snapshot was taken, as the last words.
  func finish(seconds: Double) {
    guard console.format == .text else {
      console.object("summary", [("outcome", .string("done")), ("seconds", .number(seconds))])
      return
    }
    console.finished(in: seconds, "The snapshot is complete, and its checksum is correct.")
  }

  /// A line of the list. Programs get what has no record, or only a record, as another type.
  func show(_ snapshot: StoredSnapshot) {
    let record = snapshot.record
    guard console.format == .text else {
      let fields = (record.map(Self.fields) ?? []) + Self.fields(snapshot.standing)
      console.result(
        record == nil
          ? JSONLine("stray", [("file", .string(snapshot.address))] + fields).text
          : JSONLine("snapshot", [("file", .string(snapshot.address))] + fields).text)
      return
    }
    let facts = record.map { "\($0.takenAt), revision \($0.contents.revision), \(Int($0.storedBytes).sizeText), " }
    console.result("  \(snapshot.address)  \(facts ?? "")\(snapshot.standing.text)", hanging: 4)
  }

  /// A snapshot's content.
  ///
  /// - Parameter liveKeys: How many keys a client finds; nil: they were not counted.
  func show(_ contents: SnapshotContents, _ snapshot: EtcdSnapshot, liveKeys: Int64? = nil) {
    console.result("  hash      \(contents.hashText)")
    console.result("  revision  \(contents.revision)")
    if let liveKeys { console.result("  keys      \(liveKeys)") }
    console.result("  entries   \(contents.keys), with history and etcd's own")
    console.result("  size      \(Int(contents.size).sizeText) (\(contents.size) bytes)")
    console.result("  sha256    \(snapshot.sha256)")
  }

  /// What a trial restore showed that went well.
  func show(_ proof: SnapshotProof, of title: String, seconds: Double) {
    guard let answer = proof.answer, let restoreSeconds = proof.restoreSeconds else { return }
    guard console.format == .text else {
      console.object(
        "proof",
        [
          ("file", .string(title)), ("triedAt", .string(proof.triedAt)),
          ("etcdVersion", .optional(proof.etcdVersion)), ("revision", .integer(Int(answer.revision))),
          ("keys", .integer(Int(answer.keys))), ("hash", .integer(Int(answer.hash))),
          ("fetchSeconds", .number(proof.fetchSeconds)), ("restoreSeconds", .number(restoreSeconds)),
        ])
      console.object("summary", [("outcome", .string("done")), ("seconds", .number(seconds))])
      return
    }
    console.result("  \(title)")
    console.result(
      "  proven    revision \(answer.revision), \(answer.keys) keys, hash \(String(answer.hash, radix: 16))")
    console.result(
      "  took      \(proof.fetchSeconds.secondsText) to fetch, \(restoreSeconds.secondsText) to restore")
    console.finished(in: seconds, "etcd serves all that the snapshot holds.")
  }

  static func fields(_ standing: SnapshotStanding) -> [(String, JSONLine.Value)] {
    [("standing", .string(standing.name)), ("why", .optional(standing.why))]
  }

  static func fields(_ record: SnapshotRecord) -> [(String, JSONLine.Value)] {
    [
      ("cluster", .string(record.cluster)), ("clusterId", .string(record.clusterID)),
      ("member", .string(record.member)), ("etcdVersion", .string(record.etcdVersion)),
      ("takenAt", .string(record.takenAt)), ("current", .boolean(record.isCurrent)),
      ("through", .optional(record.through)), ("storedBytes", .integer(Int(record.storedBytes))),
    ] + fields(record.contents, record.snapshot)
  }

  static func fields(_ contents: SnapshotContents, _ snapshot: EtcdSnapshot) -> [(String, JSONLine.Value)] {
    [
      ("hash", .integer(Int(contents.hash))), ("revision", .integer(Int(contents.revision))),
      ("totalKey", .integer(Int(contents.keys))), ("totalSize", .integer(Int(contents.size))),
      ("sha256", .string(snapshot.sha256)), ("clusterVersion", .optional(contents.clusterVersion)),
      ("members", .strings(contents.members.map(\.name))),
    ]
  }
}
