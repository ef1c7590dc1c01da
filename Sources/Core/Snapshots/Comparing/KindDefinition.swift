internal import FoundationEssentials

/// The names of a kind of objects.
struct KindDefinition: Sendable, Hashable {
  /// As ``StoredObject`` has it.
  var kind: String
  /// Its plural: `certificates`.
  var resource: String
  /// Its API group; empty for the core group.
  var group: String
  /// What else it is called, in lower case.
  var names: [String]
}

extension KindDefinition {
  /// Reads a CustomResourceDefinition as it is stored; nil if it is encrypted, or something else.
  init?(_ value: UnsafeRawBufferPointer) {
    guard value.first == UInt8(ascii: "{"), let spec = try? JSONDecoder().decode(Stored.self, from: Data(value)).spec
    else { return nil }
    let names = [spec.names.kind, spec.names.singular].compactMap(\.self) + (spec.names.shortNames ?? [])
    self.init(
      kind: "\(spec.names.plural).\(spec.group)", resource: spec.names.plural, group: spec.group,
      names: names.map { $0.lowercased() })
  }

  private struct Stored: Decodable {
    struct Names: Decodable {
      var plural: String
      var singular: String?
      var kind: String?
      var shortNames: [String]?
    }

    struct Spec: Decodable {
      var group: String
      var names: Names
    }

    var spec: Spec
  }
}
