internal import QuorateContracts
internal import QuoratePluginHost
internal import QuoratePluginMessages

extension PluginTrial {
  /// The name of a function of this kind that has required arguments.
  var mainFunction: String {
    switch kind {
    case .certIssuer: wrapped == nil ? "issuer.issue" : "issuer.approve"
    case .transport: "transport.open"
    // A wrapper may have no probes of its own.
    case .serviceManager: wrapped == nil ? "serviceManager.probes" : "serviceManager.service"
    case .manifestWriter: wrapped == nil ? "manifestWriter.probes" : "manifestWriter.manifest"
    case .snapshotStore: "snapshotStore.get"
    }
  }

  /// Runs a check on a started and configured instance.
  func withInstance(
    _ title: String, _ body: (any PluginCarrier) async throws -> TrialCheck
  ) async -> TrialCheck {
    let carrier: any PluginCarrier
    do throws(PluginFault) { carrier = try await start() } catch {
      return .failed(title, ["\(error)"], fix: error.fix)
    }
    let check: TrialCheck
    if let failed = await configure(carrier) {
      check = failed.titled(title)
    } else {
      do { check = try await body(carrier) } catch let fault as PluginFault {
        check = .failed(title, ["\(fault)"], fix: fault.fix)
      } catch { check = .failed(title, ["\(error)"], fix: "") }
    }
    await carrier.close()
    return check
  }

  private static func message(_ text: String) -> PluginMessage { PluginMessage(body: Array(text.utf8)) }

  /// Calls an unknown function.
  @Sendable func unknownFunction() async -> TrialCheck {
    await withInstance("it rejects an unknown function") { carrier in
      let title = "it rejects an unknown function"
      let reply = try await carrier.call(
        "\(kind.rawValue).trial", Self.message(#"{"version":1}"#), deadline: min(deadline, .seconds(30)))
      guard reply.status != .unknownFunction else { return .passed(title) }
      return .failed(
        title, ["it answers `\(kind.rawValue).trial` with the status \(reply.status.rawValue)"],
        fix: "answer unknown functions with QUORATE_STATUS_UNKNOWN_FUNCTION: later versions have more functions")
    }
  }

  /// Sends requests that every kind must refuse: another version, missing fields, invalid JSON.
  @Sendable func wrongQuestions() async -> TrialCheck {
    let title = "it rejects malformed requests and keeps running"
    return await withInstance(title) { carrier in
      var notes: [String] = []
      // All of them are JSON, because Quorate never sends anything else.
      let deep = String(repeating: "[", count: 400) + String(repeating: "]", count: 400)
      let questions = [
        ("a message of version 2", #"{"version":2}"#), ("a version that is a text", #"{"version":"1"}"#),
        ("a message with nothing in it", #"{"version":1}"#), ("a list instead of a message", "[1,2,3]"),
        (
          "values of other types",
          #"{"version":1,"authority":[],"requests":"x","profile":7,"member":null,"existing":"x","answers":[],"host":1}"#
        ), ("deep lists", #"{"version":1,"profile":\#(deep),"member":\#(deep)}"#),
      ]
      for (name, text) in questions {
        do throws(PluginFault) {
          let reply = try await carrier.call(mainFunction, Self.message(text), deadline: min(deadline, .seconds(30)))
          if reply.status != .failed { notes.append("answers \(name) with the status \(reply.status.rawValue)") }
        } catch {
          notes.append("\(name): \(error)")
          break
        }
      }
      return notes.isEmpty
        ? .passed(title)
        : .failed(
          title, notes, fix: "check every message before you use it, and answer QUORATE_STATUS_FAILED with a `why`")
    }
  }

  /// Makes a thousand concurrent calls.
  @Sendable func manyCalls() async -> TrialCheck {
    let title = "1,000 calls at once are each answered once"
    return await withInstance(title) { carrier in
      let faults = await withTaskGroup(of: PluginFault?.self) { group in
        for _ in 0..<1_000 {
          group.addTask { [mainFunction, deadline] in
            do throws(PluginFault) {
              _ = try await carrier.call(mainFunction, Self.message(#"{"version":1}"#), deadline: deadline)
              return nil
            } catch { return error }
          }
        }
        return await group.reduce(into: []) { if let fault = $1 { $0.append(fault) } }
      }
      guard let first = faults.first else { return .passed(title) }
      return .failed(
        title, ["\(faults.count) of them were not: \(first)"],
        fix: "calls to one instance run concurrently on different threads: protect shared state")
    }
  }
}
