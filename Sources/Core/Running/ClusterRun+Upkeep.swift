internal import FoundationEssentials

/// What `upkeep` keeps on the hosts. These files are replaced in one step, and need no lock: it must be possible to
/// switch `upkeep` off while it runs.
extension ClusterRun {
  /// Reads the latest record of the connected hosts, and the note of any that has `upkeep` switched off. It is complete
  /// if all hosts have answered.
  package func upkeepState() async -> (record: UpkeepRecord, offNote: String?, isComplete: Bool) {
    let probes = settings.spec.hosts.map { host in
      (
        host.name,
        [host.layout.upkeepRecord, host.layout.upkeepSwitch].map { Probe.file(path: $0, limit: Probe.fileLimit) }
      )
    }
    var (record, note, count): (UpkeepRecord, String?, Int) = (UpkeepRecord(), nil, 0)
    for case (let host, .success(let seen)) in await look(Dictionary(uniqueKeysWithValues: probes)) {
      let (own, off) = (seen.answers.file(host.layout.upkeepRecord), seen.answers.file(host.layout.upkeepSwitch))
      if let own = own.content.flatMap(UpkeepRecord.init(json:)), own.serial > record.serial { record = own }
      if off.kind != .absent { note = note ?? HostWords.printable(off.text ?? "") }
      count += 1
    }
    return (record, note, count == settings.spec.hosts.count)
  }

  /// Stores a record on the connected hosts.
  package func store(_ record: UpkeepRecord) async throws -> [RunFailure] {
    await replace(\.upkeepRecord, by: String(decoding: try JSONEncoder().encode(record), as: UTF8.self))
  }

  /// Switches `upkeep` off on the connected hosts, with a note; nil: on.
  package func switchUpkeep(offWith note: String?) async -> [RunFailure] { await replace(\.upkeepSwitch, by: note) }

  /// Writes a line ($2) to a file ($1).
  private static let writingText = #"printf '%s\n' "$2" >"$1.new" && sync "$1.new" && mv -f -- "$1.new" "$1""#

  private func replace(_ file: any KeyPath<HostLayout, String> & Sendable, by line: String?) async -> [RunFailure] {
    let sessions = session.sessions
    return await forEachHost(settings.spec.hosts.filter { sessions[$0.name] != nil }) {
      host -> Result<Void, RunFailure> in
      let path = host.layout[keyPath: file]
      let words = line.map { ["sh", "-c", Self.writingText, "quorate", path, $0] } ?? ["rm", "-f", "--", path]
      do {
        _ = try await sessions[host.name]?.perform([.execute(HostCommand(words))], timeoutSeconds: 60)
        return .success(())
      } catch { return .failure(RunFailure(error, doing: "write \(path) on", host: host)) }
    }.failures()
  }
}
