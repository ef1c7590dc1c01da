public import QuorateContracts

/// What is sent with a message: secrets, and file descriptors.
public struct Attachments: Sendable {
  /// The secrets, in the order of their numbers.
  public private(set) var secrets: [SecretBytes]
  /// The descriptors, in the order of theirs.
  public private(set) var descriptors: [OwnedDescriptor]

  /// Creates a collection.
  public init(secrets: [SecretBytes] = [], descriptors: [OwnedDescriptor] = []) {
    self.secrets = secrets
    self.descriptors = descriptors
  }

  /// Takes a secret.
  ///
  /// - Returns: The reference that takes its place.
  public mutating func add(_ secret: SecretBytes) -> SecretReference {
    secrets.append(secret)
    return SecretReference(index: secrets.count - 1)
  }

  /// Takes a descriptor.
  ///
  /// - Returns: The reference that takes its place.
  public mutating func add(_ descriptor: OwnedDescriptor) -> DescriptorReference {
    descriptors.append(descriptor)
    return DescriptorReference(index: descriptors.count - 1)
  }

  /// The secret that a reference means.
  public func secret(_ reference: SecretReference) throws(MessageFault) -> SecretBytes {
    guard secrets.indices.contains(reference.index) else {
      throw MessageFault("it refers to secret \(reference.index), and \(secrets.count) came with it")
    }
    return secrets[reference.index]
  }

  /// The descriptor that a reference means.
  public func descriptor(_ reference: DescriptorReference) throws(MessageFault) -> OwnedDescriptor {
    guard descriptors.indices.contains(reference.index) else {
      throw MessageFault("it refers to descriptor \(reference.index), and \(descriptors.count) came with it")
    }
    return descriptors[reference.index]
  }
}

/// Takes the place of a secret in a message: `{"$secret": 0}`.
public struct SecretReference: Sendable, Codable, Hashable {
  /// Which one, counted from 0.
  public var index: Int

  private enum CodingKeys: String, CodingKey { case index = "$secret" }

  /// Creates a reference.
  public init(index: Int) { self.index = index }
}

/// Takes the place of a file descriptor in a message: `{"$descriptor": 0}`.
public struct DescriptorReference: Sendable, Codable, Hashable {
  /// Which one, counted from 0.
  public var index: Int

  private enum CodingKeys: String, CodingKey { case index = "$descriptor" }

  /// Creates a reference.
  public init(index: Int) { self.index = index }
}
