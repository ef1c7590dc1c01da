internal import Glibc
public import QuorateContracts

/// The conformance suite of ``SnapshotStore``: what every store must do. Each function checks one promise of the
/// contract, with files that it makes and deletes. Everything else in the store stays. No host is needed.
///
/// ```swift
/// #expect(await SnapshotStoreConformance(MyStore()).violations() == [])
/// ```
public struct SnapshotStoreConformance: Sendable {
  private let store: any SnapshotStore
  private let largest: Int
  private let run = Nonce.make()

  /// Creates a suite.
  ///
  /// - Parameters:
  ///   - store: The store.
  ///   - largest: The size of the largest file that is tried, in bytes. If a store sends large files in another way,
  ///     try it with one of those.
  public init(_ store: any SnapshotStore, largest: Int = 3 << 20) {
    self.store = store
    self.largest = largest
  }

  /// What the store does wrong, one sentence each.
  public func violations() async -> [String] {
    let promises = [
      returnsWhatItGot, listsWhatIsThere, replacesNothing, keepsNothingHalf, saysWhatIsAbsent, deletesTwice,
      takesOddNames, refusesPaths, keepsLimits, stopsWhenCancelled,
    ]
    var found: [String] = []
    for promise in promises { found += await promise() }
    return found
  }

  /// A file comes back as it was put, from bytes, a file and a pipe, into memory and into a file.
  @Sendable public func returnsWhatItGot() async -> [String] {
    await checking("returns") { name, found in
      for (index, size) in [0, 1, 4097, largest].enumerated() {
        let bytes = ConformanceBytes.make(size)
        let keeper = ConformanceKeeper()
        defer { keeper.release() }
        let file = try ConformancePipe.unlinkedFile(bytes)
        defer { close(file) }
        let pipe = keeper.keep(try ConformancePipe())
        DetachedThread.start {
          _ = bytes.withUnsafeBytes { FileDescriptors.write(all: $0, to: pipe.writeEnd) }
          pipe.closeWriteEnd()
        }
        let count = Int64(size)
        let contents: [(String, PutRequest.Content)] = [
          ("bytes", .bytes(bytes)), ("a file", .descriptor(file, count: count)),
          ("a pipe", .descriptor(pipe.readEnd, count: count)),
        ]
        for (kind, content) in contents {
          let name = "\(name)-\(index)-\(kind.last ?? "x")"
          let put = try await store.put(PutRequest(name: name, content: content))
          if put.name != name || put.bytes != count {
            found.append("says of \(size) bytes of \(kind) that they are \(put)")
          }
          let collected = try await store.get(GetRequest(name: name, output: .collected(limit: size)))
          if collected.output != bytes || collected.bytes != count {
            found.append("does not return \(size) bytes of \(kind) as they were")
          }
          let target = try ConformancePipe.unlinkedFile([])
          defer { close(target) }
          let written = try await store.get(GetRequest(name: name, output: .descriptor(target)))
          var status = stat()
          fstat(target, &status)
          if written.bytes != count || Int64(status.st_size) != count || !written.output.isEmpty {
            found.append("does not write \(size) bytes of \(kind) to a descriptor as they were")
          }
          try await store.delete(name)
        }
      }
    }
  }

  /// A stored file is listed with its size until it is deleted.
  @Sendable public func listsWhatIsThere() async -> [String] {
    await checking("lists") { name, found in
      for index in 0..<3 {
        try await store.put(PutRequest(name: "\(name)-\(index)", content: .bytes(ConformanceBytes.make(index))))
      }
      let listed = try await files(name)
      if listed.map(\.name).sorted() != (0..<3).map({ "\(name)-\($0)" }) {
        found.append("does not list what it was given")
      }
      if listed.contains(where: { !$0.name.hasSuffix("-\($0.bytes)") || $0.isLeftover || $0.address.isEmpty }) {
        found.append("lists files with other sizes than they have")
      }
      try await store.delete("\(name)-1")
      if try await files(name).count != 2 { found.append("lists what was deleted, or not the rest") }
    }
  }

  /// A name that is taken is refused, and its file stays.
  @Sendable public func replacesNothing() async -> [String] {
    await checking("replaces") { name, found in
      try await store.put(PutRequest(name: name, content: .bytes([1, 2, 3])))
      if await code({ try await store.put(PutRequest(name: name, content: .bytes([4]))) }) != .exists {
        found.append("does not say that a name is taken")
      }
      if try await store.get(GetRequest(name: name, output: .collected(limit: 9))).output != [1, 2, 3] {
        found.append("replaces a file")
      }
    }
  }

  /// If a stream ends early, no file is left.
  @Sendable public func keepsNothingHalf() async -> [String] {
    await checking("half") { name, found in
      for size in [10, largest] {
        let pipe = try ConformancePipe()
        pipe.feed(count: size - 1)
        let request = PutRequest(name: name, content: .descriptor(pipe.readEnd, count: Int64(size)))
        if await code({ try await store.put(request) }) != .damaged {
          found.append("does not say that \(size - 1) of \(size) bytes came")
        }
        pipe.closeReadEnd()
        if try await files(name).contains(where: { !$0.isLeftover }) { found.append("keeps half a file") }
      }
    }
  }

  /// A missing file is reported as missing.
  @Sendable public func saysWhatIsAbsent() async -> [String] {
    await checking("absent") { name, found in
      let request = GetRequest(name: name, output: .collected(limit: 9))
      if await code({ _ = try await store.get(request) }) != .absent {
        found.append("does not say that there is no such file")
      }
    }
  }

  /// A file can be deleted twice.
  @Sendable public func deletesTwice() async -> [String] {
    await checking("deletes") { name, found in
      try await store.put(PutRequest(name: name, content: .bytes([1])))
      try await store.delete(name)
      if await code({ try await store.delete(name) }) != nil { found.append("does not delete what is gone already") }
    }
  }

  /// Names are data, whatever characters they contain.
  @Sendable public func takesOddNames() async -> [String] {
    await checking("odd") { name, found in
      for odd in [" a b ", "a+b", "a%2Fb%zz", "ä€😀", "a&b=<c>\"'", "$(x)`y`;#?", "a\\b", "~", "..a", "*"] {
        let name = name + odd
        try await store.put(PutRequest(name: name, content: .bytes(Array(odd.utf8))))
        let output = try await store.get(GetRequest(name: name, output: .collected(limit: 99))).output
        if output != Array(odd.utf8) { found.append("returns another file for `\(odd)`") }
        if try await !files(name).contains(where: { $0.name == name }) { found.append("does not list `\(odd)`") }
        try await store.delete(name)
        if try await !files(name).isEmpty { found.append("does not delete `\(odd)`") }
      }
    }
  }

  /// An invalid name is refused, and never leads out of the store.
  @Sendable public func refusesPaths() async -> [String] {
    await checking("paths") { name, found in
      for path in ["", ".", "..", "../\(name)", "/\(name)", "\(name)/x", "\(name)\n", "\(name)\0"] {
        if await code({ try await store.put(PutRequest(name: path, content: .bytes([1]))) }) == nil {
          found.append("takes a file called `\(path.debugDescription)`")
        }
        if await code({ _ = try await store.get(GetRequest(name: path, output: .collected(limit: 9))) }) == nil {
          found.append("has a file called `\(path.debugDescription)`")
        }
        if await code({ try await store.delete(path) }) == nil { found.append("deletes `\(path.debugDescription)`") }
      }
    }
  }

  /// No more is collected than was allowed.
  @Sendable public func keepsLimits() async -> [String] {
    await checking("limits") { name, found in
      try await store.put(PutRequest(name: name, content: .bytes(ConformanceBytes.make(1000))))
      let request = GetRequest(name: name, output: .collected(limit: 999))
      if await code({ _ = try await store.get(request) }) != .damaged { found.append("collects more than it may") }
    }
  }

  /// If its task is cancelled, a call ends, and the unfinished file does not exist.
  @Sendable public func stopsWhenCancelled() async -> [String] {
    await checking("cancelled") { name, found in
      let pipe = try ConformancePipe()
      pipe.write([1, 2, 3])
      let request = PutRequest(name: name, content: .descriptor(pipe.readEnd, count: 1000))
      let store = store
      let putting = Task { await code { try await store.put(request) } }
      putting.cancel()
      if await putting.value != .cancelled { found.append("does not say that it was cancelled") }
      pipe.closeWriteEnd()
      if try await files(name).contains(where: { !$0.isLeftover }) { found.append("keeps a file that was cancelled") }
    }
  }

  /// Runs a check with a unique file name, and deletes its files afterwards.
  private func checking(
    _ part: String, _ body: (String, inout [String]) async throws -> Void
  ) async -> [String] {
    let name = "conformance-\(run)-\(part)"
    var found: [String] = []
    do { try await body(name, &found) } catch let error as SnapshotStoreError {
      found.append("\(part): \(error.what): \(error.why)")
    } catch { found.append("\(part): \(error)") }
    for file in (try? await files(name)) ?? [] { _ = try? await store.delete(file.name) }
    return found
  }

  private func files(_ beginning: String) async throws -> [StoredFile] {
    try await store.list().filter { $0.name.hasPrefix(beginning) }
  }

  /// How a call fails; nil: it does not.
  private func code(_ call: () async throws -> Void) async -> SnapshotStoreError.Code? {
    do { try await call() } catch { return (error as? SnapshotStoreError)?.code ?? .failed }
    return nil
  }
}
