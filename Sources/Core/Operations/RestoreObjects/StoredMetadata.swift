internal import FoundationEssentials

/// What an object's value in etcd says of its life.
struct StoredMetadata: Sendable, Hashable {
  /// Whether it has owners. A controller made it, makes it again if it is needed, and Kubernetes
  /// deletes it once no owner is left (kubernetes `pkg/controller/garbagecollector/garbagecollector.go`,
  /// `attemptToDeleteItem`).
  var isOwned = false
  /// Whether its deletion had begun, which cannot be taken back.
  var isBeingDeleted = false

  /// Four bytes that come before a message (kubernetes `apimachinery/pkg/runtime/serializer/protobuf/protobuf.go`,
  /// `protoEncodingPrefix`).
  private static let magic: [UInt8] = Array("k8s".utf8) + [0]

  /// Reads a value.
  ///
  /// - Returns: Nil if it is encrypted, or nothing that a kube-apiserver writes.
  init?(_ value: UnsafeRawBufferPointer) {
    if value.first == UInt8(ascii: "{") {
      // Custom resources are stored as JSON.
      guard let object = try? JSONDecoder().decode(JSONObject.self, from: Data(value)) else { return nil }
      isOwned = object.metadata?.ownerReferences?.isEmpty == false
      isBeingDeleted = object.metadata?.deletionTimestamp != nil
      return
    }
    // `Unknown { bytes raw = 2 }` (kubernetes `apimachinery/pkg/runtime/generated.proto`). Each kind has its `ObjectMeta` in
    // field 1, with `deletionTimestamp = 9` and `ownerReferences = 13` (`apimachinery/pkg/apis/meta/v1/generated.proto`).
    guard value.starts(with: Self.magic),
      let object = Self.part(2, of: UnsafeRawBufferPointer(rebasing: value[Self.magic.count...])),
      let metadata = Self.part(1, of: object)
    else { return nil }
    isOwned = Self.part(13, of: metadata) != nil
    isBeingDeleted = Self.part(9, of: metadata) != nil
  }

  /// The first field of a message with this number, if that is a text, bytes or a message.
  private static func part(_ field: UInt64, of bytes: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer? {
    var message = StoredRevision.Message(bytes: bytes)
    while !message.isAtEnd {
      guard let tag = message.number() else { return nil }
      switch tag & 7 {
      case 0: guard message.number() != nil else { return nil }
      case 2:
        guard let part = message.part() else { return nil }
        if tag >> 3 == field { return part }
      default: return nil
      }
    }
    return nil
  }

  private struct JSONObject: Decodable {
    struct Owner: Decodable {}

    struct Metadata: Decodable {
      var deletionTimestamp: String?
      var ownerReferences: [Owner]?
    }

    var metadata: Metadata?
  }
}
