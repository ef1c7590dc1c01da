public import QuorateContracts

extension PluginFunction where Question == NoAnswer, Answer == StoredFileList {
  /// ``SnapshotStore/list()``.
  public static var snapshotStoreList: Self { Self("snapshotStore.list") }
}

extension PluginFunction where Question == PutQuestion, Answer == PutAnswer {
  /// ``SnapshotStore/put(_:)``.
  public static var snapshotStorePut: Self { Self("snapshotStore.put") }
}

extension PluginFunction where Question == GetQuestion, Answer == GetAnswer {
  /// ``SnapshotStore/get(_:)``.
  public static var snapshotStoreGet: Self { Self("snapshotStore.get") }
}

extension PluginFunction where Question == DeleteQuestion, Answer == NoAnswer {
  /// ``SnapshotStore/delete(_:)``.
  public static var snapshotStoreDelete: Self { Self("snapshotStore.delete") }
}

/// A file in a store.
public struct StoredFileBody: Codable, Sendable {
  /// Its name, unique in the store: 1 to 255 bytes without `/` and control characters, and neither `.` nor `..`.
  public var name: String
  /// The address that users see and can pass to `quorate restore`: a path, or `acme://…/NAME` for the store `acme`.
  public var address: String
  /// Its size.
  public var bytes: Int64
  /// Whether it is what an interrupted `snapshotStore.put` has left, and nobody is writing it any more; absent: no.
  public var isLeftover: Bool?

  init(_ file: StoredFile) {
    name = file.name
    address = file.address
    bytes = file.bytes
    isLeftover = file.isLeftover ? true : nil
  }

  /// The file.
  func file() throws(MessageFault) -> StoredFile {
    guard bytes >= 0 else { throw MessageFault("the size of \(HostValue.shown(name)) is \(bytes)") }
    return StoredFile(name: name, address: HostValue.shown(address), bytes: bytes, isLeftover: isLeftover ?? false)
  }
}

/// The files of a store.
public struct StoredFileList: MessageValue {
  /// The object on the wire.
  public struct Body: Codable, Sendable {
    /// All files, in any order. Those with a name that no file can have are not shown to anyone.
    public var files: [StoredFileBody]
  }

  /// The files.
  public var files: [StoredFile]

  /// Creates a value.
  public init(_ files: [StoredFile]) { self.files = files }

  /// Reads the value.
  public init(body: Body, attached: Attachments) throws(MessageFault) {
    files = []
    for file in body.files where StoredFile.isName(file.name) { files.append(try file.file()) }
  }

  /// The object on the wire.
  public func body(_ attached: inout Attachments) -> Body { Body(files: files.map { StoredFileBody($0) }) }
}

/// A file that is to be added to a store.
public struct PutQuestion: MessageValue {
  /// The object on the wire.
  public struct Body: Codable, Sendable {
    /// Its name.
    public var name: String
    /// Its size: read exactly this many bytes.
    public var bytes: Int64
    /// Its content: a file to read from its current offset, or a pipe that is written concurrently.
    public var content: DescriptorReference
  }

  /// Its name.
  public var name: String
  /// Its size.
  public var bytes: Int64
  /// What is in it.
  public var content: OwnedDescriptor

  /// Creates a value.
  public init(name: String, bytes: Int64, content: OwnedDescriptor) {
    self.name = name
    self.bytes = bytes
    self.content = content
  }

  /// Reads the value.
  public init(body: Body, attached: Attachments) throws(MessageFault) {
    guard body.bytes >= 0 else { throw MessageFault("bytes is \(body.bytes)") }
    self.init(name: body.name, bytes: body.bytes, content: try attached.descriptor(body.content))
  }

  /// The object on the wire.
  public func body(_ attached: inout Attachments) -> Body {
    Body(name: name, bytes: bytes, content: attached.add(content))
  }
}

/// A file that was added to a store.
public struct PutAnswer: MessageValue {
  /// The object on the wire.
  public struct Body: Codable, Sendable {
    /// The file, as `snapshotStore.list` has it from now on.
    public var file: StoredFileBody
  }

  /// The file.
  public var file: StoredFile

  /// Creates a value.
  public init(_ file: StoredFile) { self.file = file }

  /// Reads the value.
  public init(body: Body, attached: Attachments) throws(MessageFault) { file = try body.file.file() }

  /// The object on the wire.
  public func body(_ attached: inout Attachments) -> Body { Body(file: StoredFileBody(file)) }
}

/// A file that is to be read.
public struct GetQuestion: MessageValue {
  /// The object on the wire.
  public struct Body: Codable, Sendable {
    /// Its name.
    public var name: String
    /// Where it goes, as it arrives.
    public var output: DescriptorReference
  }

  /// Its name.
  public var name: String
  /// Where it goes.
  public var output: OwnedDescriptor

  /// Creates a value.
  public init(name: String, output: OwnedDescriptor) {
    self.name = name
    self.output = output
  }

  /// Reads the value.
  public init(body: Body, attached: Attachments) throws(MessageFault) {
    self.init(name: body.name, output: try attached.descriptor(body.output))
  }

  /// The object on the wire.
  public func body(_ attached: inout Attachments) -> Body { Body(name: name, output: attached.add(output)) }
}

/// A file that was read to its end.
public struct GetAnswer: MessageValue {
  /// The object on the wire.
  public struct Body: Codable, Sendable {
    /// How many bytes were written.
    public var bytes: Int64
  }

  /// Its size.
  public var bytes: Int64

  /// Creates a value.
  public init(bytes: Int64) { self.bytes = bytes }

  /// Reads the value.
  public init(body: Body, attached: Attachments) throws(MessageFault) { bytes = body.bytes }

  /// The object on the wire.
  public func body(_ attached: inout Attachments) -> Body { Body(bytes: bytes) }
}

/// A file that is to be removed.
public struct DeleteQuestion: MessageValue {
  /// The object on the wire.
  public struct Body: Codable, Sendable {
    /// Its name.
    public var name: String
  }

  /// Its name.
  public var name: String

  /// Creates a value.
  public init(name: String) { self.name = name }

  /// Reads the value.
  public init(body: Body, attached: Attachments) throws(MessageFault) { name = body.name }

  /// The object on the wire.
  public func body(_ attached: inout Attachments) -> Body { Body(name: name) }
}
