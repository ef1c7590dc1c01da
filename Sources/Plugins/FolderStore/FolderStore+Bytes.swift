internal import Glibc
internal import QuorateContracts

extension FolderStore {
  /// Writes a file's content.
  ///
  /// - Returns: The number of bytes written.
  static func copy(
    _ content: PutRequest.Content, to file: Int32, _ path: String, _ stop: StopFlag
  ) throws(SnapshotStoreError) -> Int64 {
    switch content {
    case .bytes(let bytes):
      try write(bytes[...], to: file, path, stop)
      return Int64(bytes.count)
    case .descriptor(let source, let count):
      var left = count
      if left > 0 {
        try pieces(of: source, limit: count, from: path, stop) { piece throws(SnapshotStoreError) in
          try write(piece, to: file, path, stop)
          left -= Int64(piece.count)
          return left > 0
        }
      }
      guard left == 0 else {
        throw SnapshotStoreError(
          .damaged, what: "\(path) was not written",
          why: "of its \(count) bytes only \(count - left) came", fix: "run the same command again")
      }
      return count
    }
  }

  /// Reads a descriptor piece by piece.
  ///
  /// - Parameters:
  ///   - limit: The most bytes to read.
  ///   - take: Receives a piece, and returns whether more is wanted.
  static func pieces(
    of descriptor: Int32, limit: Int64 = .max, from path: String, _ stop: StopFlag,
    _ take: (ArraySlice<UInt8>) throws(SnapshotStoreError) -> Bool
  ) throws(SnapshotStoreError) {
    let source = DescriptorIO(descriptor)
    var buffer = [UInt8](repeating: 0, count: 256 << 10)
    var left = limit
    while left > 0 {
      let wanted = Int(min(Int64(buffer.count), left))
      switch buffer.withUnsafeMutableBytes({ source.read(into: .init(rebasing: $0[..<wanted])) { stop.isSet } }) {
      case .moved(let count):
        left -= Int64(count)
        guard try take(buffer[..<count]) else { return }
      case .wouldBlock, .failed(ECANCELED): throw .cancelled(path)
      case .ended: return
      case .failed(let number): throw failure("cannot read what \(path) is to have", number, fix: "check the disk")
      }
    }
  }

  static func write(
    _ bytes: ArraySlice<UInt8>, to descriptor: Int32, _ path: String, _ stop: StopFlag
  ) throws(SnapshotStoreError) {
    guard let code = bytes.withUnsafeBytes({ DescriptorIO(descriptor).write(all: $0) { stop.isSet } }) else { return }
    if code == ECANCELED { throw .cancelled(path) }
    throw failure("\(path) was not copied", code, fix: code == EPIPE ? "" : "check the space there")
  }

  static func failure(_ what: String, _ number: Int32, fix: String) -> SnapshotStoreError {
    SnapshotStoreError(
      number == ENOENT ? .absent : .file, what: what, why: String(cString: strerror(number)), fix: fix)
  }

  static func error(_ failure: RunFailure) -> SnapshotStoreError {
    let code: SnapshotStoreError.Code =
      switch failure.code {
      case FindingCode.snapshotExists.rawValue: .exists
      case FindingCode.snapshotBusy.rawValue: .busy
      default: .file
      }
    return SnapshotStoreError(code, what: failure.what, why: failure.why, fix: failure.fix)
  }
}

extension SnapshotStoreError {
  fileprivate static func cancelled(_ path: String) -> Self {
    Self(.cancelled, what: "\(path) was not copied", why: "it was cancelled", fix: "run the same command again")
  }

  static func tooLarge(_ path: String, limit: Int) -> Self {
    Self(
      .damaged, what: "\(path) is not what it should be", why: "it has more than \(limit) bytes",
      fix: "look at the file")
  }
}
