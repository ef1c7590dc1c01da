internal import QuorateCore

/// Says which snapshot is meant, and how it is read.
public struct SnapshotReference: Sendable, Hashable, ExpressibleByStringLiteral {
  /// A file, `s3://BUCKET/FOLDER/NAME`, or a name in the store.
  public var name: String
  /// The store of a bare name: a folder, or `s3://BUCKET/FOLDER`; nil: the configuration's.
  public var store: String?
  /// A program that decrypts it, with its arguments; nil: none.
  public var through: [String]?

  /// Names a snapshot.
  public init(_ name: String, store: String? = nil, through: [String]? = nil) {
    (self.name, self.store, self.through) = (name, store, through)
  }

  /// Names a snapshot.
  public init(stringLiteral name: String) { self.init(name) }

  /// Whether it may be in a store, so that the configuration matters.
  package var needsStore: Bool {
    store != nil || Self.parts(of: name) != nil || !name.contains("/") && !OperatorFiles().exists(name)
  }

  /// The store and the name in an address as `quorate snapshot list` prints it; nil: it is a path of this machine.
  package static func parts(of address: String) -> (store: String, name: String)? {
    guard scheme(of: address) != nil, let slash = address.lastIndex(of: "/") else { return nil }
    return (String(address[..<slash]), String(address[address.index(after: slash)...]))
  }

  /// `s3` of `s3://…`; nil: it is a path.
  static func scheme(of text: String) -> String? {
    guard let end = text.firstRange(of: "://")?.lowerBound else { return nil }
    let name = text[..<end]
    return !name.isEmpty && name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-") }
      ? String(name) : nil
  }
}
