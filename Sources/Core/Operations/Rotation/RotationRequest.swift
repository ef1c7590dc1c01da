/// What `quorate certs rotate-ca` is asked for.
public struct RotationRequest: Sendable, Codable, Hashable {
  /// The three phases, in their order. Between two of them everything works, as long as one likes.
  public enum Phase: String, Sendable, Codable, Hashable, CaseIterable {
    /// All members trust the old and the new CA.
    case trustBoth = "trust-both"
    /// Every certificate is issued by the new CA.
    case reissue
    /// All members trust the new CA alone, and the old one's key is gone.
    case trustNew = "trust-new"
  }

  /// Whether it goes back to the old CA.
  public var undoes: Bool
  /// The last phase that is carried out; nil: all of them.
  public var until: Phase?
  /// Whether a rotation is begun if none is under way.
  public var begins: Bool

  /// Makes a request.
  public init(undoes: Bool = false, until: Phase? = nil, begins: Bool = true) {
    self.undoes = undoes
    self.until = until
    self.begins = begins
  }

  func includes(_ phase: Phase) -> Bool {
    guard let until, let last = Phase.allCases.firstIndex(of: until), let own = Phase.allCases.firstIndex(of: phase)
    else {
      return true
    }
    return own <= last
  }
}

/// `quorate certs rotate-ca`.
extension RotationRequest: Operation {
  static let goal = Goal.rotateCA

  var traits: OperationTraits {
    OperationTraits(needsCertificates: true, includesControlPlane: true, rotation: self)
  }

  /// Repeating the request would start it over.
  var afterwards: PlanRequest? { .rotateCA(RotationRequest(undoes: undoes, until: until, begins: false)) }

  func relevance(of finding: Finding, in cluster: PlanInput) -> Relevance {
    switch finding.subject {
    // That there are two CAs is what it is about.
    case .authority(.foreign), .authority(.rotating), .authority(.expired): .irrelevant
    default: .counts
    }
  }

  func plan(for cluster: PlanInput) -> Plan { RotationPlanner(input: cluster, request: self).plan() }
}
