import Glibc

/// Snapshots in a store. Each is two files: the snapshot, and its record `NAME.json`, as they are in a folder
/// (``SnapshotFile``). A trial restore adds a third one (``SnapshotProof``).
public struct SnapshotArchive: Sendable {
  /// A snapshot with a record.
  public struct Entry: Sendable, Hashable {
    /// The snapshot's file; nil: there is only the record. The snapshot was moved away, or never came to its name.
    public var file: StoredFile?
    /// Its record's file.
    public var recordFile: StoredFile
    /// What the record says.
    public var record: SnapshotRecord
    /// What the latest trial restore showed; nil: there was none.
    public var proof: SnapshotProof?
    /// The files of all trials, the latest first. They go when the snapshot goes.
    public var proofFiles: [StoredFile] = []

    /// The snapshot's name in the store.
    package var name: String { String(recordFile.name.dropLast(5)) }
    /// Its path, or its address in the store.
    package var address: String { file?.address ?? String(recordFile.address.dropLast(5)) }
  }

  /// What a store has.
  public struct Contents: Sendable {
    /// The snapshots of a cluster's name that have a record, the latest first. Several clusters may have the name
    /// (``SnapshotSeries``).
    public var entries: [Entry]
    /// What interrupted runs left of snapshots of that name.
    public var leftovers: [StoredFile]
    /// Whether there are older snapshots that were not looked at.
    package var isPart = false
    /// The snapshots without a record that can be read.
    var strays: [ListedSnapshot] = []
    /// When the store was looked at.
    package var lookedAt: Instant

    /// What trial restores of a cluster's snapshots showed, the latest trial first. The first one that
    /// ``SnapshotProof/isProven`` is the last one that succeeded.
    public func proofs(in series: SnapshotSeries) -> [(entry: Entry, proof: SnapshotProof)] {
      entries.compactMap { entry -> (entry: Entry, proof: SnapshotProof)? in
        guard series.contains(entry.record), let proof = entry.proof else { return nil }
        return (entry, proof)
      }.sorted { $1.proof.triedAt < $0.proof.triedAt }
    }

    /// Records of a cluster whose snapshot is gone: it was moved away, never came, or went while the store still had its record
    /// locked.
    ///
    /// - Parameter now: This moment. A record is there before its snapshot, whose upload may take hours: one of the last
    ///   day is left alone.
    public func abandoned(in series: SnapshotSeries, at now: Instant) -> [Entry] {
      entries.filter { entry in
        guard entry.file == nil, series.contains(entry.record), let taken = Instant(entry.record.takenAt) else {
          return false
        }
        return taken.days(until: now) >= 1
      }
    }
  }

  /// The largest record that is read, in bytes.
  private static let recordLimit = 1 << 20

  private let store: any SnapshotStore
  /// This machine's clock.
  package var now: @Sendable () -> Instant = { Instant(secondsSinceEpoch: Int64(time(nil))) }

  /// Reads a store.
  public init(_ store: any SnapshotStore) { self.store = store }

  /// Finds the snapshots of a cluster.
  ///
  /// - Throws: ``RunFailure`` if the store cannot be read. A single record that cannot be is passed over.
  public func contents(of cluster: String) async throws(RunFailure) -> Contents {
    try await contents(of: cluster, latest: nil)
  }

  /// Finds the latest snapshots of a cluster, and those that were tried last, without reading every record: a store may have
  /// thousands.
  ///
  /// - Parameter count: How many of each; nil: all.
  /// - Throws: ``RunFailure`` if the store cannot be read.
  package func contents(of cluster: String, latest count: Int?) async throws(RunFailure) -> Contents {
    let files: [StoredFile]
    do throws(SnapshotStoreError) { files = try await store.list() } catch { throw RunFailure(error) }
    let named = Dictionary(files.map { ($0.name, $0) }) { $1 }
    var records = files.filter { $0.name.hasSuffix(".json") && $0.bytes <= Self.recordLimit && !$0.isLeftover }
    let proofs = Self.proofs(among: files)
    var isPart = false
    if let count {
      let own = records.filter { Self.isName($0.name, of: cluster) || !Self.isDated($0.name) }
      records = Self.latest(count, of: own, cluster, proofs)
      isPart = records.count < own.count
    }
    var entries: [Entry] = []
    var unread = Set(records.map(\.name))
    var next = records[...]
    // Eight at a time: each may be a way to a distant server and back.
    while !next.isEmpty {
      let some = next.prefix(8)
      next = next.dropFirst(8)
      let read = await withTaskGroup(of: Result<Entry?, RunFailure>.self) { group in
        for file in some {
          let name = String(file.name.dropLast(5))
          group.addTask { await self.entry(file, snapshot: named[name], proofs: proofs[name] ?? []) }
        }
        return await group.reduce(into: [Result<Entry?, RunFailure>]()) { $0.append($1) }
      }
      for result in read {
        guard let entry = try result.get() else { continue }
        if entry.record.cluster == cluster { entries.append(entry) }
        if entry.record.cluster == cluster || !Self.isName(entry.name, of: cluster) {
          unread.remove(entry.recordFile.name)
        }
      }
    }
    let strays = files.filter { Self.isSnapshot($0, of: cluster) }.sorted { $1.name < $0.name }.compactMap { file in
      let record = SnapshotRecord.path(of: file.name)
      let isUnread = unread.contains(record) || named[record].map { $0.bytes > Self.recordLimit } == true
      let why = named[record] == nil ? "it has no record" : isUnread ? "its record is damaged or cannot be read" : nil
      return why.map { ListedSnapshot(name: file.name, address: file.address, standing: .doubtful(why: $0)) }
    }
    return Contents(
      entries: entries.sorted { $1.recordFile.name < $0.recordFile.name }.sorted { $1.record.isBefore($0.record) },
      leftovers: files.filter { $0.isLeftover && Self.isName($0.name, of: cluster) }, isPart: isPart, strays: strays,
      lookedAt: now())
  }

  /// Whether a file is named like a snapshot (`NAME.db`, `NAME.db.age`), and not like one of a cluster with another name.
  private static func isSnapshot(_ file: StoredFile, of cluster: String) -> Bool {
    let parts = file.name.split(separator: ".")
    return !file.isLeftover && parts.dropFirst().suffix(2).contains("db") && parts.last != "json"
      && !file.name.hasSuffix(unsentSuffix) && !file.name.hasSuffix(sourceSuffix)
      && SnapshotProof.snapshot(provenBy: file.name) == nil
      && (isName(file.name, of: cluster) || !isDated(file.name))
  }

  /// How the name of the file ends that marks a snapshot as not sent to its store yet.
  package static let unsentSuffix = ".unsent"
  /// Likewise, of the file that has the address which a copy was fetched from.
  package static let sourceSuffix = ".from"

  /// The records of the latest snapshots and of those that were tried last, as their names say it. Those whose names say
  /// nothing are among them.
  private static func latest(
    _ count: Int, of records: [StoredFile], _ cluster: String, _ proofs: [String: [StoredFile]]
  ) -> [StoredFile] {
    let dated = records.filter { isName($0.name, of: cluster) }.sorted { $1.name < $0.name }
    let tried = dated.compactMap { file -> (name: String, time: String)? in
      guard let proof = proofs[String(file.name.dropLast(5))]?.first else { return nil }
      return (file.name, String(proof.name.suffix(16)))
    }
    var wanted = Set(dated.prefix(count).map(\.name))
    for file in tried.sorted(by: { $1.time < $0.time }).prefix(count) { wanted.insert(file.name) }
    return records.filter { wanted.contains($0.name) || !isName($0.name, of: cluster) }
  }

  /// Whether a name says when a snapshot was taken, of whichever cluster (``SnapshotFile/name(of:at:)``).
  package static func isDated(_ name: String) -> Bool {
    guard let end = name.firstRange(of: "Z.db")?.lowerBound else { return false }
    return String(name[..<end].suffix(16).map { "0"..."9" ~= $0 ? "0" : $0 }) == "-00000000T000000"
  }

  /// Reads a record, and the latest proof. Nil: it is not a record.
  private func entry(
    _ recordFile: StoredFile, snapshot: StoredFile?, proofs: [StoredFile]
  ) async -> Result<Entry?, RunFailure> {
    do throws(RunFailure) {
      guard let record = try await self.record(in: recordFile.name).get() else { return .success(nil) }
      var entry = Entry(file: snapshot, recordFile: recordFile, record: record, proofFiles: proofs)
      if let latest = proofs.first {
        entry.proof = try await recordBytes(in: latest.name).flatMap { SnapshotProof(json: $0) }
      }
      return .success(entry)
    } catch { return .failure(error) }
  }

  /// The files of proofs by the name of their snapshot, the latest first.
  private static func proofs(among files: [StoredFile]) -> [String: [StoredFile]] {
    var found: [String: [StoredFile]] = [:]
    for file in files.sorted(by: { $1.name < $0.name }) where !file.isLeftover {
      if let snapshot = SnapshotProof.snapshot(provenBy: file.name) { found[snapshot, default: []].append(file) }
    }
    return found
  }

  /// Keeps the proof of a snapshot next to it, in place of earlier ones.
  ///
  /// - Throws: ``RunFailure``; the earlier ones are still there then.
  public func keep(_ proof: SnapshotProof, of snapshot: String, at moment: Instant) async throws(RunFailure) {
    do throws(SnapshotStoreError) {
      let found = Self.proofs(among: try await store.list())[snapshot] ?? []
      // The last name counts. Two trials can end within one second, and an earlier one's clock may have been fast.
      let last = found.first.flatMap { SnapshotProof.moment(in: $0.name) }
      let moment = max(moment, last?.advanced(bySeconds: 1) ?? moment)
      let name = SnapshotProof.name(of: snapshot, at: moment)
      try await store.put(PutRequest(name: name, content: .bytes(proof.json)))
      // One that a store has locked does no harm: the latest counts.
      for file in found where file.name < name { _ = try? await store.delete(file.name) }
    } catch { throw RunFailure(error) }
  }

  /// The record of a snapshot; nil: it has none that can be read.
  ///
  /// - Throws: ``RunFailure`` if the store cannot be read.
  public func record(of name: String) async throws(RunFailure) -> SnapshotRecord? {
    try await record(in: SnapshotRecord.path(of: name)).get()
  }

  private func record(in name: String) async -> Result<SnapshotRecord?, RunFailure> {
    do throws(RunFailure) {
      return .success(try await recordBytes(in: name).flatMap { SnapshotRecord(json: $0) })
    } catch { return .failure(error) }
  }

  private func recordBytes(in name: String) async throws(RunFailure) -> [UInt8]? {
    do throws(SnapshotStoreError) {
      return try await store.get(GetRequest(name: name, output: .collected(limit: Self.recordLimit))).output
    } catch {
      guard [.absent, .file, .damaged].contains(error.code) else { throw RunFailure(error) }
      return nil
    }
  }

  /// The program that a cluster's latest snapshot went through on its way here, as far as its name says so: `age` of
  /// `prod-20261129T060512Z.db.age`; nil: none.
  ///
  /// - Throws: ``RunFailure`` if the store cannot be read.
  func program(ofLatest cluster: String) async throws(RunFailure) -> String? {
    let files: [StoredFile]
    do throws(SnapshotStoreError) { files = try await store.list() } catch { throw RunFailure(error) }
    let latest = files.filter { Self.isName($0.name, of: cluster) && Self.isSnapshot($0, of: cluster) }.map(\.name)
      .max()
    let ending = latest?.dropFirst(SnapshotFile.name(of: cluster, at: Instant(secondsSinceEpoch: 0)).count + 1) ?? ""
    return ending.isEmpty ? nil : String(ending)
  }

  /// Brings a snapshot of this machine with its record into the store.
  ///
  /// - Parameter path: The snapshot, which stays where it is.
  /// - Returns: The snapshot's file in the store.
  /// - Throws: ``RunFailure``; the store has no such snapshot then.
  public func keep(_ path: String, _ record: SnapshotRecord) async throws(RunFailure) -> StoredFile {
    let name = path.split(separator: "/").last.map(String.init) ?? path
    let recordName = SnapshotRecord.path(of: name)
    let file = open(path, O_RDONLY | O_CLOEXEC)
    guard file >= 0 else {
      throw RunFailure(
        code: .snapshotFile, what: "cannot read \(path)", why: String(cString: strerror(errno)), fix: "check the path"
      )
    }
    defer { close(file) }
    do throws(SnapshotStoreError) {
      try await store.put(PutRequest(name: recordName, content: .bytes(record.json)))
    } catch {
      // An earlier attempt may have ended after the record, or the store may be the folder that the snapshot is in.
      guard error.code == .exists, try await self.record(of: name) == record else { throw RunFailure(error) }
    }
    do throws(SnapshotStoreError) {
      return try await store.put(
        PutRequest(name: name, content: .descriptor(file, count: record.storedBytes)))
    } catch {
      if error.code == .exists, let there = try await self.file(named: name), there.bytes == record.storedBytes {
        return there
      }
      // A record alone means nothing. This is done even after a cancellation.
      let store = store
      await Task { _ = try? await store.delete(recordName) }.value
      throw RunFailure(error)
    }
  }

  /// A file as the store lists it; nil: it does not.
  package func file(named name: String) async throws(RunFailure) -> StoredFile? {
    do throws(SnapshotStoreError) { return try await store.list().first { $0.name == name } } catch {
      throw RunFailure(error)
    }
  }

  /// Brings a snapshot with its record to a folder of this machine. One that is there already is not fetched again.
  ///
  /// - Returns: The snapshot's path.
  /// - Throws: ``RunFailure``; nothing new is in the folder then.
  public func fetch(_ name: String, into folder: String) async throws(RunFailure) -> String {
    let path = "\(folder)/\(Self.localName(for: name))"
    let json = try await recordBytes(in: SnapshotRecord.path(of: name))
    let files = OperatorFiles()
    if let json, files.exists(path), (try? files.read(SnapshotRecord.path(of: path), limit: Self.recordLimit)) == json {
      return path
    }
    guard json != nil || !files.exists(path) else {
      throw RunFailure(
        code: .snapshotExists, what: "\(path) exists",
        why: "without a record, nothing says whether it is the same one",
        fix: "if it is, name it instead: \(ShellWord.quoted(path)); if not, move it away")
    }
    SnapshotFile.makeFolders(folder)
    let file = try SnapshotFile(path)
    do throws(SnapshotStoreError) {
      _ = try await store.get(GetRequest(name: name, output: .descriptor(file.descriptor)))
    } catch {
      file.discard()
      throw RunFailure(error)
    }
    try await DetachedThread.run { () throws(RunFailure) in try file.commit(json: json) }
    return path
  }

  /// Writes a snapshot to a descriptor.
  ///
  /// - Returns: How many bytes it has.
  /// - Throws: ``RunFailure``.
  public func read(_ name: String, to descriptor: Int32) async throws(RunFailure) -> Int64 {
    do throws(SnapshotStoreError) {
      return try await store.get(GetRequest(name: name, output: .descriptor(descriptor))).bytes
    } catch { throw RunFailure(error) }
  }

  /// Removes files.
  ///
  /// - Throws: ``RunFailure``, with the code `snapshot.locked` if it may not go yet.
  public func remove(_ file: StoredFile) async throws(RunFailure) {
    do throws(SnapshotStoreError) { try await store.delete(file.name) } catch { throw RunFailure(error) }
  }

  /// Removes a snapshot, then what is next to it.
  ///
  /// - Throws: ``RunFailure`` if the snapshot stays. If only its other files cannot be removed yet, that is not a
  ///   failure: from then on they are ``Contents/abandoned(in:at:)``.
  public func remove(_ entry: Entry) async throws(RunFailure) {
    if let file = entry.file { try await remove(file) }
    do throws(RunFailure) {
      // The record goes last: without it, the others would not be found.
      for file in entry.proofFiles + [entry.recordFile] { try await remove(file) }
    } catch {}
  }

  /// Why a snapshot cannot be removed yet: `it is locked until …`; nil: it can, or the store does not say it beforehand.
  ///
  /// - Throws: ``RunFailure`` if the store cannot be asked.
  public func lock(of entry: Entry) async throws(RunFailure) -> String? {
    guard let file = entry.file else { return nil }
    do throws(SnapshotStoreError) { return try await store.lock(of: file.name) } catch { throw RunFailure(error) }
  }

  /// Whether a file's name is one that was chosen for a snapshot of a cluster (``SnapshotFile/name(of:at:)``). What follows the
  /// cluster's name must be the time, not the rest of another cluster's name.
  public static func isName(_ name: String, of cluster: String) -> Bool {
    let time = name.dropFirst(cluster.count + 1).prefix(19).map { "0"..."9" ~= $0 ? "0" : $0 }
    return name.hasPrefix("\(cluster)-") && String(time) == "00000000T000000Z.db"
  }

  /// What a snapshot is called on this machine. Its name in the store is anybody's: nothing in it may lead to another folder, or
  /// mean something to a shell.
  package static func localName(for name: String) -> String {
    let plain = name.map { $0.isASCII && ($0.isLetter || $0.isNumber) || "-._".contains($0) ? $0 : "_" }
    return plain.first == "." || plain.first == "-" ? "_" + String(plain.dropFirst()) : String(plain)
  }
}

extension RunFailure {
  /// The failure for what a store could not do.
  public init(_ error: SnapshotStoreError) {
    let code =
      switch error.code {
      case .absent: "snapshot.absent"
      case .exists: FindingCode.snapshotExists.rawValue
      case .busy: FindingCode.snapshotBusy.rawValue
      case .denied: FindingCode.snapshotDenied.rawValue
      case .locked: FindingCode.snapshotLocked.rawValue
      case .unreachable: FindingCode.snapshotUnreachable.rawValue
      case .damaged: FindingCode.snapshotDamaged.rawValue
      case .file: FindingCode.snapshotFile.rawValue
      case .failed: "snapshot.store"
      case .cancelled: FindingCode.transportCancelled.rawValue
      }
    self.init(code: code, what: error.what, why: error.why, fix: error.fix)
  }
}
