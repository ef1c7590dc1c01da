internal import FoundationEssentials
internal import Glibc
public import QuoratePlan

/// A bundle's table of contents: its first file, `quorate-bundle.json`.
public struct BundleIndex: Sendable, Codable, Hashable {
  /// A file of a bundle.
  public struct Entry: Sendable, Codable, Hashable {
    /// Its path in the bundle, which is its address without the scheme.
    public var place: String
    /// The name of the image in this archive; nil if it is not an image.
    public var image: String?
    /// Its size in bytes.
    public var bytes: Int
    /// The SHA-256 of its content, lowercase hexadecimal.
    public var sha256: String
  }

  /// The version of this format.
  public private(set) var format = 1
  /// The version of Kubernetes that it is for.
  public var kubernetes: Version
  /// The version of etcd that it has.
  public var etcd: Version
  /// The processors that it is for, as registries name them: `amd64`.
  public var architecture: String
  /// The versions of the other programs: `containerd`, `runc`.
  public var versions: [String: String]
  /// Its files, in their order.
  public var files: [Entry]

  init(kubernetes: Version, etcd: Version, architecture: String, versions: [String: String], files: [Entry]) {
    self.kubernetes = kubernetes
    self.etcd = etcd
    self.architecture = architecture
    self.versions = versions
    self.files = files
  }

  /// How many bytes its files have together.
  public var bytes: Int { files.reduce(0) { $0 + $1.bytes } }
}

extension BundleIndex {
  /// The name of the index in a bundle.
  static let place = "quorate-bundle.json"

  private struct Format: Decodable { var format: Int }

  /// The text of the index.
  var text: [UInt8] {
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
    // This cannot fail: there are only texts and whole numbers.
    return (try? encoder.encode(self)).map(Array.init) ?? []
  }

  /// Reads the index of a bundle, and checks that the bundle is as long as it should be. No other file is read.
  ///
  /// - Parameter path: The bundle's absolute path.
  /// - Throws: ``RunFailure`` if it is not a bundle, or only the beginning of one.
  public init(ofBundleAt path: String) throws(RunFailure) {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
    guard descriptor >= 0 else { throw .unreadableBundle(path) }
    defer { close(descriptor) }
    var status = stat()
    guard fstat(descriptor, &status) == 0, status.st_mode & S_IFMT == S_IFREG else {
      throw .foreignBundle(path, why: "it is not a regular file")
    }
    // The header of the first file (ustar in pax(1)): its name, and from byte 124 on its size in octal digits.
    guard let header = FileDescriptors.read(512, from: descriptor) else { throw .unreadableBundle(path) }
    let name = header.prefix(100).prefix { $0 != 0 }
    let digits = header.dropFirst(124).prefix(12).prefix { (48...55).contains($0) }
    guard name.elementsEqual(Self.place.utf8), let size = Int(String(decoding: digits, as: UTF8.self), radix: 8) else {
      throw .foreignBundle(path, why: "its first file is not \(Self.place)")
    }
    guard size <= 1 << 20 else { throw .foreignBundle(path, why: "its index is too large: \(size) bytes") }
    guard let text = FileDescriptors.read(size, from: descriptor, at: 512).map({ Data($0) }) else {
      throw .unreadableBundle(path)
    }
    guard text.count == size else { throw .truncatedBundle(path) }
    let format = (try? JSONDecoder().decode(Format.self, from: text))?.format
    if let format, format > 1 {
      throw RunFailure(
        code: "install.bundle-format", what: "cannot read the bundle \(path)",
        why: "its format is \(format), and this program knows format 1", fix: "use the program that made it")
    }
    guard let index = try? JSONDecoder().decode(BundleIndex.self, from: text),
      index.files.allSatisfy({ $0.bytes >= 0 && $0.bytes < 1 << 40 })
    else { throw .foreignBundle(path, why: "its index cannot be read") }
    // A header for each file, and whole blocks.
    let needed = index.files.reduce(512 + size) { $0 + 512 + ($1.bytes + 511) / 512 * 512 }
    guard Int(status.st_size) >= needed else { throw .truncatedBundle(path) }
    self = index
  }

}

extension RunFailure {
  fileprivate static func unreadableBundle(_ path: String) -> RunFailure {
    let why = String(cString: strerror(errno))
    return RunFailure(
      code: "install.bundle", what: "cannot read the bundle \(path)", why: why,
      fix: "check its path, and who may read it")
  }

  fileprivate static func foreignBundle(_ path: String, why: String) -> RunFailure {
    RunFailure(
      code: "install.bundle", what: "\(path) is not a bundle", why: why,
      fix: "make one with quorate bundle make --kubernetes-version VERSION")
  }

  fileprivate static func truncatedBundle(_ path: String) -> RunFailure {
    RunFailure(
      code: "install.bundle-truncated", what: "the end of the bundle \(path) is missing",
      why: "it is shorter than its index says", fix: "copy it again, and compare the sizes")
  }
}
