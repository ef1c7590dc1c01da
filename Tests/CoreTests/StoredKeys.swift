import Synchronization

@testable import QuorateCore

/// Keys and values in memory that are changed by transactions, as in etcd.
final class StoredKeys: Sendable {
  private struct State {
    var values: [String: [UInt8]] = [:]
    var writes: [[String]] = []
    var controller: (@Sendable (inout [String: [UInt8]]) -> Void)?
    var lostAnswers = 0
  }

  private let state = Mutex(State())

  subscript(_ key: String) -> String? {
    get { self[bytes: key].map(Self.text) }
    set { self[bytes: key] = newValue.map { Array($0.utf8) } }
  }

  subscript(bytes key: String) -> [UInt8]? {
    get { state.withLock { $0.values[key] } }
    set { state.withLock { $0.values[key] = newValue } }
  }

  /// The keys that were written by transactions, in order.
  var writes: [String] { transactions.flatMap(\.self) }

  /// The same, for each transaction that wrote.
  var transactions: [[String]] { state.withLock { $0.writes } }

  /// Lets something change the values right after every write.
  func react(_ controller: @escaping @Sendable (inout [String: [UInt8]]) -> Void) {
    state.withLock { $0.controller = controller }
  }

  /// Carries out this many of the next writes without an answer.
  func loseAnswers(_ count: Int) { state.withLock { $0.lostAnswers = count } }

  func answer(_ transaction: EtcdTransaction) throws(EtcdError) -> EtcdTransactionAnswer {
    let answer = state.withLock { state -> EtcdTransactionAnswer? in
      let holds = transaction.conditions.allSatisfy { condition in
        (state.values[Self.text(condition.key)] == nil) == (condition.modRevision == 0)
      }
      var pairs: [EtcdRange.Pair?] = []
      var written: [String] = []
      for operation in holds ? transaction.operations : transaction.otherwise {
        switch operation {
        case .get(let key):
          pairs.append(
            state.values[Self.text(key)].map { EtcdRange.Pair(key: key, value: $0, modRevision: 7) })
        case .put(let value, let key):
          state.values[Self.text(key)] = value.withBytes { Array($0) }
          written.append(Self.text(key))
          pairs.append(nil)
        }
      }
      if !written.isEmpty {
        state.writes.append(written)
        if let controller = state.controller { controller(&state.values) }
      }
      if !written.isEmpty, state.lostAnswers > 0 {
        state.lostAnswers -= 1
        return nil
      }
      let header = EtcdAnswerHeader(clusterID: ObservedClusters.cluster, memberID: ObservedClusters.id(1))
      return EtcdTransactionAnswer(header: header, succeeded: holds, pairs: pairs)
    }
    guard let answer else {
      throw EtcdError(
        .connectionLost, member: "infra0", call: "txn", why: "the connection ended", mayHaveHappened: true)
    }
    return answer
  }

  private static func text(_ key: [UInt8]) -> String { String(decoding: key, as: UTF8.self) }
}
