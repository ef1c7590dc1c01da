/// Objects as a kube-apiserver stores them. Unless a test says otherwise, they are in the namespace `shop`, and their UID
/// is `old`.
enum StoredValue {
  struct Owner {
    let apiVersion: String
    let kind: String
    let name: String

    init(_ apiVersion: String, _ kind: String, _ name: String) {
      (self.apiVersion, self.kind, self.name) = (apiVersion, kind, name)
    }
  }

  /// A field of a protobuf message that has a length.
  static func field(_ number: UInt8, _ parts: [UInt8]...) -> [UInt8] {
    let content = parts.flatMap(\.self)
    let length = content.count < 128 ? [content.count] : [content.count % 128 + 128, content.count / 128]
    return [number << 3 | 2] + length.map { UInt8($0) } + content
  }

  static func text(_ number: UInt8, _ text: String) -> [UInt8] { field(number, Array(text.utf8)) }

  /// - Parameters:
  ///   - content: Its fields after the metadata.
  ///   - metadata: More fields of its metadata.
  static func object(
    _ content: [UInt8] = [], uid: String = "old", owners: [Owner] = [], isBeingDeleted: Bool = false,
    metadata: [UInt8] = []
  ) -> [UInt8] {
    let references = owners.flatMap {
      field(13, text(1, $0.kind), text(3, $0.name), text(4, "old"), text(5, $0.apiVersion))
    }
    let deletion = isBeingDeleted ? field(9, [8, 1]) : []
    let head = field(1, text(3, "shop"), text(5, uid), deletion, metadata, references, text(14, "finalizer"))
    return [Array("k8s\0".utf8), field(1, text(1, "v1")), field(2, head, content), text(3, "")].flatMap(\.self)
  }

  static func account(uid: String = "old", pulling secrets: [String] = []) -> [UInt8] {
    object(secrets.flatMap { field(3, text(1, $0)) }, uid: uid)
  }

  static func token(of account: String) -> [UInt8] {
    let annotations = [("name", account), ("uid", "old")].flatMap {
      field(12, text(1, "kubernetes.io/service-account.\($0.0)"), text(2, $0.1))
    }
    return object(text(3, "kubernetes.io/service-account-token"), metadata: annotations)
  }

  static func claim(_ volume: String, uid: String = "old", owners: [Owner] = []) -> [UInt8] {
    object(field(2, text(3, volume)), uid: uid, owners: owners)
  }

  /// - Parameter uid: That of its claim.
  static func volume(of claim: String, uid: String = "old", policy: String = "Delete") -> [UInt8] {
    object(field(2, field(4, text(2, "shop"), text(3, claim), text(4, uid)), text(5, policy)))
  }

  static func service(hasSelector: Bool) -> [UInt8] {
    object(field(2, hasSelector ? field(2, text(1, "app"), text(2, "web")) : []))
  }

  static func pod(on node: String) -> [UInt8] { object(field(2, text(10, node))) }

  static func custom(uid: String = "old") -> [UInt8] { Array(#"{"metadata":{"uid":"\#(uid)"}}"#.utf8) }

  static let encrypted = Array("k8s:enc:aescbc:v1:key1:\u{1}\u{2}".utf8)

  static let definitionOfMice = Array(
    #"{"spec":{"group":"example.org","names":{"plural":"mice","kind":"Mouse","shortNames":["ms"]}}}"#.utf8)
}
