internal import FoundationEssentials

/// An object's lifecycle and its references to other objects, from its value in etcd. None of it is secret.
struct StoredMetadata: Sendable, Codable, Hashable {
  /// An object that owns another.
  struct Owner: Sendable, Codable, Hashable {
    var apiVersion: String?
    var kind: String?
    var name: String?
    var uid: String?
  }

  /// Another object, as one names it.
  struct Reference: Sendable, Codable, Hashable {
    var object: StoredObject
    /// Nil: any object of that name will do.
    var uid: String?
  }

  var uid: String?
  /// A controller made it, and makes it again if it is needed. Kubernetes deletes it once no owner is left (kubernetes
  /// `pkg/controller/garbagecollector/garbagecollector.go`, `attemptToDeleteItem`).
  var owners: [Owner] = []
  /// Whether its deletion had begun, which cannot be undone.
  var isBeingDeleted = false
  /// Whether it is stored as protobuf, as Kubernetes' own kinds are by default. Only then is the rest known.
  var isMessage = false
  /// The account of a token Secret, the volume of a claim, the claim of a volume, the node of a pod.
  var partner: Reference?
  /// Of a volume: whether its disk stays when its claim is gone.
  var keepsDisk = false
  /// Of a Service: whether a controller makes its Endpoints.
  var hasSelector = false
  /// Of an account: its `imagePullSecrets`.
  var pullSecrets: [String] = []

  /// `ownerReferences` in `ObjectMeta`.
  static let ownersField: UInt64 = 13

  /// Reads a value.
  ///
  /// - Parameter kind: As ``StoredObject`` has it.
  /// - Returns: Nil if it is encrypted, or nothing that a kube-apiserver writes.
  init?(_ value: UnsafeRawBufferPointer, kind: String) {
    if value.first == UInt8(ascii: "{") {
      // Custom resources are stored as JSON.
      guard let object = try? JSONDecoder().decode(JSONObject.self, from: Data(value)) else { return nil }
      uid = object.metadata?.uid
      owners = object.metadata?.ownerReferences ?? []
      isBeingDeleted = object.metadata?.deletionTimestamp != nil
      return
    }
    // Each kind has its `ObjectMeta` in field 1, with `namespace = 3`, `uid = 5`, `deletionTimestamp = 9` and
    // `annotations = 12` (kubernetes `apimachinery/pkg/apis/meta/v1/generated.proto`).
    guard let object = StoredMessage.object(in: value), let metadata = object[1] else { return nil }
    isMessage = true
    uid = metadata.text(5)
    isBeingDeleted = metadata.has(9)
    owners = metadata.all(Self.ownersField).map {
      Owner(apiVersion: $0.text(5), kind: $0.text(1), name: $0.text(3), uid: $0.text(4))
    }
    // The other numbers are those of kubernetes `api/core/v1/generated.proto`, where `spec = 2`.
    switch kind {
    case "secrets":
      guard object.text(3) == "kubernetes.io/service-account-token" else { break }
      let annotations = metadata.all(12)
      func account(_ part: String) -> String? {
        annotations.first { $0.text(1) == "kubernetes.io/service-account.\(part)" }?.text(2)
      }
      partner = account("name").map {
        Reference(object: StoredObject("serviceaccounts", metadata.text(3), $0), uid: account("uid"))
      }
    case "persistentvolumeclaims":
      partner = object[2]?.text(3).map { Reference(object: StoredObject("persistentvolumes", nil, $0)) }
    case "persistentvolumes":
      keepsDisk = object[2]?.text(5) == "Retain"
      // Without a UID, the volume is only reserved for a claim.
      guard let claim = object[2]?[4], let name = claim.text(3), let uid = claim.text(4) else { break }
      partner = Reference(object: StoredObject("persistentvolumeclaims", claim.text(2), name), uid: uid)
    case "pods": partner = object[2]?.text(10).map { Reference(object: StoredObject("nodes", nil, $0)) }
    case "services": hasSelector = object[2]?.has(2) == true
    case "serviceaccounts": pullSecrets = object.all(3).compactMap { $0.text(1) }
    default: break
    }
  }

  private struct JSONObject: Decodable {
    struct Metadata: Decodable {
      var uid: String?
      var deletionTimestamp: String?
      var ownerReferences: [Owner]?
    }

    var metadata: Metadata?
  }
}
