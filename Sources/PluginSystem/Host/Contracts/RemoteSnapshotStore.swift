public import QuorateContracts
internal import QuoratePluginMessages

/// An external snapshot store. Even a small file's content goes through descriptors lent to the plugin, so that an
/// author has only one case to handle.
public struct RemoteSnapshotStore: SnapshotStore {
  /// The lowest average throughput in bytes per second. It extends the timeout for a large file.
  private static let slowest: Int64 = 64 << 10

  private let plugin: RemotePlugin

  /// Creates a store of a plugin.
  public init(_ plugin: RemotePlugin) { self.plugin = plugin }

  /// Asks for the files.
  public func list() async throws(SnapshotStoreError) -> [StoredFile] {
    let what = "the store \(plugin.name) does not list its files"
    return try await ask(.snapshotStoreList, NoAnswer(), what, deadline: plugin.deadline).files
  }

  /// Lends the content, and asks for it to be kept.
  @discardableResult
  public func put(_ request: PutRequest) async throws(SnapshotStoreError) -> StoredFile {
    let what = "the store \(plugin.name) did not take \(request.name)"
    try check(request.name)
    let (content, bytes): (OwnedDescriptor?, Int64) =
      switch request.content {
      case .bytes(let held): (OwnedDescriptor(holding: held), Int64(held.count))
      case .descriptor(let number, let count): (OwnedDescriptor(duplicating: number), count)
      }
    guard let content else { throw .noDescriptors(what) }
    let question = PutQuestion(name: request.name, bytes: bytes, content: content)
    let file = try await ask(.snapshotStorePut, question, what, deadline: deadline(for: bytes)).file
    guard file.name == request.name, file.bytes == bytes else {
      throw SnapshotStoreError(
        .damaged, what: what, why: "it says that it has \(file.bytes) bytes as \(file.name), and was given \(bytes)",
        fix: PluginFault.report)
    }
    return file
  }

  /// Lends the descriptor to write a file to. There is no timeout, because the file's size is unknown.
  public func get(_ request: GetRequest) async throws(SnapshotStoreError) -> GetReply {
    let what = "the store \(plugin.name) does not return \(request.name)"
    try check(request.name)
    switch request.output {
    case .descriptor(let number):
      guard let output = OwnedDescriptor(duplicating: number) else { throw .noDescriptors(what) }
      let question = GetQuestion(name: request.name, output: output)
      return GetReply(bytes: try await ask(.snapshotStoreGet, question, what, deadline: nil).bytes)
    case .collected(let limit):
      guard let collector = OutputCollector(limit: limit) else { throw .noDescriptors(what) }
      let question = GetQuestion(name: request.name, output: collector.takeWriteEnd())
      let outcome = await collector.collect { () async throws(SnapshotStoreError) in
        try await ask(.snapshotStoreGet, question, what, deadline: deadline(for: Int64(limit)))
      }
      guard let (result, collected) = outcome else {
        throw SnapshotStoreError(.failed, what: what, why: "the system allows no more threads")
      }
      if collected.isTooLarge {
        throw SnapshotStoreError(.damaged, what: what, why: "it has more than \(limit) bytes", fix: "look at the file")
      }
      let answer = try result.get()
      guard answer.bytes == collected.bytes.count else {
        throw SnapshotStoreError(
          .damaged, what: what, why: "it says that it wrote \(answer.bytes) bytes, and \(collected.bytes.count) came",
          fix: PluginFault.report)
      }
      return GetReply(bytes: answer.bytes, output: collected.bytes)
    }
  }

  /// Asks for a file to be removed.
  public func delete(_ name: String) async throws(SnapshotStoreError) {
    try check(name)
    let what = "the store \(plugin.name) did not delete \(name)"
    _ = try await ask(.snapshotStoreDelete, DeleteQuestion(name: name), what, deadline: plugin.deadline)
  }

  private func check(_ name: String) throws(SnapshotStoreError) {
    guard StoredFile.isName(name) else { throw .noName(name) }
  }

  private func deadline(for bytes: Int64) -> Duration {
    plugin.deadline + .seconds(min(max(0, bytes) / Self.slowest, 1_000_000_000))
  }

  private func ask<Question, Answer>(
    _ function: PluginFunction<Question, Answer>, _ question: Question, _ what: String, deadline: Duration?
  ) async throws(SnapshotStoreError) -> Answer {
    let cancelled = SnapshotStoreError(
      .cancelled, what: what, why: "it was cancelled", fix: "run the same command again")
    do throws(RemotePlugin.CallFailure) {
      return try await plugin.ask(function, question, deadline: deadline)
    } catch {
      switch error {
      case .unusable(let error):
        throw Task.isCancelled
          ? cancelled : SnapshotStoreError(.failed, what: what, why: error.why, fix: error.fix)
      case .said(let failure):
        let code = failure.code.flatMap { SnapshotStoreError.Code(rawValue: $0) } ?? .failed
        throw SnapshotStoreError(code, what: failure.what ?? what, why: failure.why, fix: failure.fix)
      case .fault(let fault):
        if case .cancelled = fault.kind { throw cancelled }
        throw SnapshotStoreError(.failed, what: what, why: "\(fault)", fix: fault.fix)
      }
    }
  }
}

extension SnapshotStoreError {
  fileprivate static func noDescriptors(_ what: String) -> SnapshotStoreError {
    SnapshotStoreError(
      .file, what: what, why: "no descriptors are left", fix: "raise the limit of open files (ulimit -n)")
  }
}
