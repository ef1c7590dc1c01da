package import QuorateBackups
public import QuorateCore

/// What a call is about to do, for ``ManagedCluster/approve`` to decide.
public struct Proposal: Sendable {
  package enum Content: Sendable {
    case plan(Plan)
    /// The cluster is to have only what this host's member has.
    case rescue(host: String)
    case pruning(PruningPlan)
  }

  package var content: Content

  /// The plan; nil: snapshots are to be pruned, or a member's data is to be rescued.
  public var plan: Plan? { if case .plan(let plan) = content { plan } else { nil } }

  /// The addresses of the snapshots that are to be removed.
  public var prunedSnapshots: [String] {
    if case .pruning(let plan) = content { plan.leaving.map(\.entry.address) } else { [] }
  }

  /// What it can do to the cluster and its clients.
  public var risks: PlanRisks {
    switch content {
    case .plan(let plan): plan.risks
    case .rescue(let host): PlanRisks(disruptedMembers: [host], causesDowntime: true, losesData: true)
    case .pruning: PlanRisks(losesData: true)
    }
  }
}

extension ManagedCluster {
  /// Asks for approval.
  ///
  /// - Throws: ``ClusterProblem`` if there is none.
  func requireApproval(
    of content: Proposal.Content, now: String, state: ClusterProblem.State = .unchanged
  ) async throws(ClusterProblem) {
    let proposal = Proposal(content: content)
    var refusal = RunFailure(code: "run.not-confirmed", what: "the plan was not approved", why: "")
    if isDryRun {
      (refusal.why, refusal.fix) = ("it is a dry run, and this has no plan to show", "leave out --dry-run")
    } else if let approve {
      do { if try await approve(proposal) { return } } catch let failure as RunFailure { refusal = failure } catch {
        refusal.why = "\(error)"
      }
    } else {
      guard proposal.risks.losesData else { return }
      (refusal.why, refusal.fix) = ("it loses data", "set `approve` of the ManagedCluster, and approve it there")
    }
    throw ClusterProblem([refusal], now: now, state: state, cause: .notApproved)
  }
}
