internal import Glibc
internal import QuorateContracts
internal import QuoratePluginHost
internal import QuoratePluginMessages
internal import QuorateTesting

extension PluginTrial {
  /// The timeout of one check of a snapshot store, which may be remote.
  private static let longestStoreCheck = Duration.seconds(900)
  /// The size of the large test file, and how much of it the store may buffer, in bytes.
  private static let (largeFileSize, heldAtOnce) = (160 << 20, 100 << 20)

  /// A store's violations of its contract.
  private struct Violations: Error { let found: [String] }

  /// Runs the suite, which deletes its files afterwards.
  @Sendable func snapshotStoreSuite() async -> TrialCheck {
    await withStore("it conforms to the snapshot store contract") { store, _ in
      await SnapshotStoreConformance(store).violations()
    }
  }

  /// A file of zeros, which this side does not have to keep in memory.
  @Sendable func largeFile() async -> TrialCheck {
    await withStore("it streams a large file without buffering it") { store, box in
      let (zeros, nothing) = (try Self.opened("/dev/zero", O_RDONLY), try Self.opened("/dev/null", O_WRONLY))
      let name = try await Self.started(store)
      let before = box.process.flatMap { ProcessUsage.peak(process: $0) }
      let size = Self.largeFileSize
      let reply: GetReply
      do {
        _ = try await store.put(PutRequest(name: name, content: .descriptor(zeros.number, count: Int64(size))))
        reply = try await store.get(GetRequest(name: name, output: .descriptor(nothing.number)))
      } catch {
        _ = try? await store.delete(name)
        throw error
      }
      try await store.delete(name)
      let after = box.process.flatMap { ProcessUsage.peak(process: $0) }
      withExtendedLifetime((zeros, nothing)) {}
      var found: [String] = []
      if reply.bytes != size { found.append("it returned \(reply.bytes) bytes of \(size)") }
      if let before, let after, after - before > Self.heldAtOnce {
        found.append("its memory grew by \((after - before) >> 20) MiB for a file of \(size >> 20) MiB")
      }
      return found
    }
  }

  /// Tests a store in an instance of its own.
  ///
  /// - Parameter body: Returns the violations.
  private func withStore(
    _ title: String, _ body: @escaping @Sendable (RemoteSnapshotStore, CarrierBox) async throws -> [String]
  ) async -> TrialCheck {
    let box = CarrierBox()
    let remote = remote(in: box)
    let store = RemoteSnapshotStore(remote)
    let failure = await Self.failure(within: Self.longestStoreCheck) {
      let found = try await body(store, box)
      if !found.isEmpty { throw Violations(found: found) }
    }
    await remote.close()
    return await Self.suite(title) {
      (failure as? Violations)?.found ?? failure.map { [Self.words($0)] } ?? []
    }
  }

  private static func opened(_ path: String, _ mode: Int32) throws -> OwnedDescriptor {
    let number = open(path, mode | O_CLOEXEC)
    guard number >= 0 else { throw MessageFault("\(path): \(String(cString: strerror(errno)))") }
    return OwnedDescriptor(owning: number)
  }

  /// Writes and deletes a small file, because the first write may create the store.
  ///
  /// - Returns: The name, which nothing has.
  static func started(_ store: RemoteSnapshotStore) async throws(SnapshotStoreError) -> String {
    let name = "trial-\(Nonce.make())"
    _ = try await store.put(PutRequest(name: name, content: .bytes([1])))
    try await store.delete(name)
    return name
  }
}
