public import QuorateContracts

extension PluginFunction where Question == IssueBatch, Answer == Approvals {
  /// May the bundled issuer that the plugin wraps sign these? The CA's key is not in the question.
  public static var issuerApprove: Self { Self("issuer.approve") }
}

/// What a plugin says of requests before a bundled issuer signs them.
public struct Approvals: MessageValue {
  /// The object on the wire.
  public struct Body: Codable, Sendable {
    /// One for each request.
    public var approvals: [Approval]
  }

  /// The answer to one request: exactly one of `approved`, `pending` and `refused`.
  public struct Approval: Codable, Sendable {
    /// The request's id.
    public var id: String
    /// `true`: it is signed.
    public var approved: Bool?
    /// Not yet: someone has to approve it. Another run asks again.
    public var pending: IssueReplies.Pending?
    /// No.
    public var refused: IssueReplies.Refused?
  }

  /// The ids of requests, each with what keeps it from being signed: `pending` or `refused`; nil: nothing.
  public var approvals: [(id: String, objection: IssueAnswer?)]

  /// Creates a value.
  public init(_ approvals: [(id: String, objection: IssueAnswer?)]) { self.approvals = approvals }

  /// Reads the value.
  public init(body: Body, attached: Attachments) throws(MessageFault) {
    approvals = []
    for approval in body.approvals {
      let id = HostValue.shown(approval.id)
      switch (approval.approved, approval.pending, approval.refused) {
      case (true?, nil, nil): approvals.append((id, nil))
      case (nil, let pending?, nil):
        approvals.append((id, .pending(token: pending.token, awaiting: HostValue.shown(pending.awaiting))))
      case (nil, nil, let refused?):
        approvals.append((id, .refused(why: HostValue.shown(refused.why), retryable: refused.retryable)))
      default:
        throw MessageFault("what is said of \(id) is not one of `approved: true`, pending and refused")
      }
    }
  }

  /// The object on the wire.
  public func body(_ attached: inout Attachments) -> Body {
    Body(
      approvals: approvals.map { id, objection in
        switch objection {
        case .pending(let token, let awaiting)?:
          Approval(id: id, pending: IssueReplies.Pending(token: token, awaiting: awaiting))
        case .refused(let why, let retryable)?:
          Approval(id: id, refused: IssueReplies.Refused(why: why, retryable: retryable))
        // A plugin that approves issues nothing.
        case .issued?, nil: Approval(id: id, approved: true)
        }
      })
  }
}
