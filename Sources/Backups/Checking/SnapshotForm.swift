internal import Glibc
package import QuorateCore

/// What a file with a snapshot is, as its first bytes say.
package enum SnapshotForm: Equatable {
  /// A database, as etcd sends it.
  case plain
  /// A program compressed or encrypted it; this command undoes that.
  case packed(by: String, undoneBy: String)
  /// Words, as a program prints them when it has put its output elsewhere.
  case message
  /// Such words, and then one of the first two.
  case messageFirst
  /// Something else, or what no program says of its output.
  case unknown

  /// The programs whose output can be unpacked without a key, with `-dc`.
  static let compressors = ["gzip", "zstd", "xz", "bzip2"]

  /// How many bytes are looked at.
  static let length = 256

  /// A database begins with the header of its first page, and a number (bbolt `meta.go`, `magic`).
  private static let magic: (place: Int, bytes: [UInt8]) = (16, [0xED, 0xDA, 0x0C, 0xED])

  private static let programs: [(beginning: [UInt8], name: String, command: String)] = [
    ([0x1F, 0x8B], "gzip", "gzip -dc"), ([0x28, 0xB5, 0x2F, 0xFD], "zstd", "zstd -dc"),
    ([0xFD] + Array("7zXZ".utf8), "xz", "xz -dc"), (Array("BZh".utf8), "bzip2", "bzip2 -dc"),
    (Array("age-encryption.org/".utf8), "age", "age -d -i KEY"),
    (Array("-----BEGIN AGE".utf8), "age", "age -d -i KEY"),
    (Array("-----BEGIN PGP".utf8), "gpg", "gpg --decrypt"),
  ]

  /// Looks at a file of this machine.
  ///
  /// - Throws: ``RunFailure`` if it cannot be read.
  package init(of path: String) throws(RunFailure) {
    let descriptor = try SnapshotInput.open(path)
    defer { close(descriptor) }
    var bytes = [UInt8](repeating: 0, count: Self.length)
    let count = max(0, pread(descriptor, &bytes, bytes.count, 0))
    self.init(Array(bytes[..<count]))
  }

  /// Looks at the first bytes.
  init(_ bytes: [UInt8]) {
    if bytes.dropFirst(Self.magic.place).starts(with: Self.magic.bytes) {
      self = .plain
    } else if let program = Self.programs.first(where: { bytes.starts(with: $0.beginning) }) {
      self = .packed(by: program.name, undoneBy: program.command)
    } else if let end = bytes.firstIndex(of: 10), bytes[..<end].allSatisfy({ 9..<127 ~= $0 }),
      ![.message, .unknown].contains(SnapshotForm(Array(bytes[(end + 1)...])))
    {
      self = .messageFirst
    } else if bytes.contains(32), !bytes.starts(with: "-----BEGIN".utf8), bytes.allSatisfy({ 9..<127 ~= $0 }) {
      self = .message
    } else {
      self = .unknown
    }
  }
}
