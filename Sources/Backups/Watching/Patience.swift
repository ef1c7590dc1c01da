/// Waits for a call no longer than it is worth.
enum Patience {
  /// Carries out a call, and tells it to stop if it takes too long.
  ///
  /// - Parameters:
  ///   - seconds: How long it may take.
  ///   - grace: How many seconds it has to stop.
  /// - Returns: The call's result; nil if it did not end in time. Reading a folder of another
  ///   machine that does not answer blocks.
  static func value<Value: Sendable>(
    within seconds: Double, grace: Double = 1.5, of call: @escaping @Sendable () async -> Value
  ) async -> Value? {
    let (values, continuation) = AsyncStream.makeStream(of: Value?.self)
    let work = Task {
      continuation.yield(await call())
      continuation.finish()
    }
    let clock = Task {
      guard (try? await Task.sleep(for: .seconds(seconds))) != nil else { return }
      work.cancel()
      guard (try? await Task.sleep(for: .seconds(grace))) != nil else { return }
      continuation.yield(nil)
      continuation.finish()
    }
    defer {
      work.cancel()
      clock.cancel()
    }
    for await value in values { return value }
    return nil
  }
}
