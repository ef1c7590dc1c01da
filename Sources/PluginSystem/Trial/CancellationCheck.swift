internal import Glibc
internal import QuorateContracts
internal import QuoratePluginHost
internal import QuoratePluginMessages
internal import QuorateTesting

extension PluginTrial {
  /// Calls that a run would make, cancelled while the plugin works on them.
  @Sendable func cancelAtOnce() async -> TrialCheck {
    let title = "it ends a cancelled call and answers the next one"
    let box = CarrierBox()
    let remote = remote(in: box)
    var check: TrialCheck
    do {
      let questions = try await questions(remote)
      guard let carrier = box.value else { return .skipped(title, "it was not started") }
      check = try await cancel(questions, carrier, title)
    } catch let fault as PluginFault {
      check = .failed(title, [Self.words(ofCancelled: fault)], fix: Self.stopping)
    } catch { check = .failed(title, [Self.words(error)], fix: "") }
    await remote.close()
    return check
  }

  private static let stopping =
    "reply to a cancelled call within five seconds: QUORATE_STATUS_CANCELLED, or what there is"

  /// Sends the requests concurrently, and cancels the rest when the first is answered: by then the plugin has received
  /// them. Repeats until at least one call was really cancelled.
  private func cancel(
    _ questions: [TrialQuestion], _ carrier: any PluginCarrier, _ title: String
  ) async throws -> TrialCheck {
    let deadline = min(deadline, .seconds(30))
    var cancelled = 0
    for _ in 0..<200 where cancelled < 5 {
      let faults = await withTaskGroup(of: PluginFault?.self) { group in
        for question in questions {
          group.addTask {
            do throws(PluginFault) {
              _ = try await carrier.call(question.function, question.message, deadline: deadline)
              return nil
            } catch { return error }
          }
        }
        var faults = [await group.next() ?? nil]
        group.cancelAll()
        for await fault in group { faults.append(fault) }
        return faults.compactMap(\.self)
      }
      for fault in faults {
        guard case .cancelled = fault.kind else { throw fault }
        cancelled += 1
      }
      // A plugin that did not stop has been killed.
      guard let next = questions.first else { break }
      _ = try await carrier.call(next.function, next.message, deadline: deadline)
    }
    return .passed(title, cancelled == 0 ? ["it answers before it can be told to stop"] : [])
  }

  private static func words(ofCancelled fault: PluginFault) -> String {
    guard case .ended(let because) = fault.kind, case .cancelled = because.kind else { return "\(fault)" }
    return "it did not answer a cancelled call within five seconds, and was ended"
  }

  /// Requests that a run would send to the plugin, a small one first. Starts the plugin.
  private func questions(_ remote: RemotePlugin) async throws -> [TrialQuestion] {
    switch kind {
    case .certIssuer:
      let batch = try await smallBatch(asIssuer(remote))
      let one = IssueBatch(authority: batch.authority, requests: Array(batch.requests.prefix(1)))
      if wrapped != nil {
        // The first request starts it.
        _ = try await asIssuer(remote).issue(one)
        func question(_ batch: IssueBatch) throws(MessageFault) -> TrialQuestion {
          let certificate = AuthorityMaterial(certificate: batch.authority.certificate)
          return try TrialQuestion(.issuerApprove, IssueBatch(authority: certificate, requests: batch.requests))
        }
        let all = try question(batch)
        return [try question(one), all, all, all]
      }
      let all = try TrialQuestion(.issuerIssue, batch)
      // A serial issuer answers a cancelled call only when it reaches it. If it is so slow that its author limits the
      // requests, queue one call, not three.
      let waiting = smallBatchSize == 1 ? 1 : 3
      return [try TrialQuestion(.issuerIssue, one)] + [TrialQuestion](repeating: all, count: waiting)
    case .serviceManager:
      guard let member = MemberFixture.member() else { return [] }
      _ = try await asServiceManager(remote).probes(for: member)
      if case .serviceManager(let inner)? = wrapped {
        let reply = try await inner.service(for: member, answers: ProbeAnswers())
        let all = try TrialQuestion(.serviceManagerService, AnsweredMember(member, ProbeAnswers(), wrapped: reply))
        return [TrialQuestion](repeating: all, count: 16)
      }
      let all = try TrialQuestion(.serviceManagerService, AnsweredMember(member, ProbeAnswers()))
      return [try TrialQuestion(.serviceManagerProbes, MemberQuestion(member))]
        + [TrialQuestion](repeating: all, count: 15)
    case .manifestWriter:
      guard let member = MemberFixture.member() else { return [] }
      _ = try await asManifestWriter(remote).probes(for: member)
      if case .manifestWriter(let inner)? = wrapped {
        let reply = try await inner.manifest(for: member, answers: ProbeAnswers())
        let question = ManifestQuestion(AnsweredMember(member, ProbeAnswers()), wrapped: reply)
        return [TrialQuestion](repeating: try TrialQuestion(.manifestWriterManifest, question), count: 16)
      }
      let all = try TrialQuestion(
        .manifestWriterManifest, ManifestQuestion(AnsweredMember(member, ProbeAnswers())))
      return [try TrialQuestion(.manifestWriterProbes, MemberQuestion(member))]
        + [TrialQuestion](repeating: all, count: 15)
    case .snapshotStore:
      let store = RemoteSnapshotStore(remote)
      let name = try await Self.started(store)
      // This pipe never has data and never ends.
      var ends: [Int32] = [-1, -1]
      guard pipe(&ends) == 0 else { throw MessageFault("no descriptors are left") }
      let (read, write) = (OwnedDescriptor(owning: ends[0]), OwnedDescriptor(owning: ends[1]))
      for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
      var questions = [try TrialQuestion(.snapshotStoreList, NoAnswer())]
      for index in 0..<7 {
        let question = PutQuestion(name: "\(name)-\(index)", bytes: 1 << 20, content: read)
        questions.append(try TrialQuestion(.snapshotStorePut, question, keeping: write))
      }
      return questions
    case .transport: return []
    }
  }
}

/// A request as it is sent to the plugin.
private struct TrialQuestion: Sendable {
  let function: String
  let message: PluginMessage
  /// What must stay open during the call.
  let kept: OwnedDescriptor?

  init<Question, Answer>(
    _ function: PluginFunction<Question, Answer>, _ question: Question, keeping kept: OwnedDescriptor? = nil
  ) throws(MessageFault) {
    self.function = function.name
    self.kept = kept
    message = try PluginMessage(question)
  }
}
