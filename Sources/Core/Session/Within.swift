/// Does work, and cancels it if it takes longer than a limit. What it returns then is the result.
package func within<Value: Sendable>(
  _ limit: Duration, _ work: @escaping @Sendable () async -> Value
) async -> Value {
  let timeout = StopSignal()
  let alarm = Task {
    try await Task.sleep(for: limit)
    timeout.request()
  }
  defer { alarm.cancel() }
  return await timeout.interrupting(work)
}
