internal import QuoratePKI
public import QuorateEtcdAPI

/// Computes the checksum of a snapshot as its bytes arrive, and compares it with the one at its end.
///
/// etcd sends the database file, and then its SHA-256 as the last piece (etcd `maintenance.go`). The file that
/// `etcdctl snapshot save` writes contains both.
public struct SnapshotDigest {
  private static let digestSize = 32

  private let digest = SHA256Digest()
  /// The last bytes received. They may be the checksum, so they are not in ``digest`` yet.
  private var tail: [UInt8] = []
  /// The bytes received.
  public private(set) var count: Int64 = 0

  /// Starts with no bytes.
  public init() {}

  /// Takes the next bytes.
  public mutating func take(_ bytes: UnsafeRawBufferPointer) {
    count += Int64(bytes.count)
    let kept = max(0, Self.digestSize - bytes.count)
    let certain = tail.dropLast(kept)
    certain.withUnsafeBytes { digest.add($0) }
    tail = Array(tail.suffix(kept)) + Array(bytes.suffix(Self.digestSize))
    digest.add(UnsafeRawBufferPointer(rebasing: bytes.dropLast(Self.digestSize)))
  }

  /// Compares both checksums.
  ///
  /// - Returns: The number of bytes and the checksum, or the reason why this is not a snapshot.
  public func finish() -> Result<EtcdSnapshot, SnapshotFault> {
    // bbolt's pages are multiples of 512 bytes. etcdutl uses the same rule to see whether a file ends with a checksum.
    guard tail.count == Self.digestSize, count % 512 == Int64(Self.digestSize) else {
      return .failure(SnapshotFault(why: "the snapshot ended early, after \(count) bytes"))
    }
    guard let sum = digest.finish(), sum == tail else {
      return .failure(SnapshotFault(why: "the checksum at the end of the snapshot does not match its content"))
    }
    return .success(EtcdSnapshot(bytes: count, sha256: Hexadecimal.text(of: sum)))
  }
}
