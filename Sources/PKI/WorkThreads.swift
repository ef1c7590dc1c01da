internal import Glibc

// OpenSSL's headers include pthread.h, so its types count as OpenSSL's.
internal import COpenSSL
public import QuorateContracts
internal import Synchronization

/// Runs long computations on their own threads, so that they never block Swift's shared pool.
public enum WorkThreads {
  /// Runs a body on its own thread.
  ///
  /// - Throws: Whatever the body throws; ``PluginError`` if no thread can be started, or if the task was cancelled
  ///   before the body began.
  public static func run<Value: Sendable>(
    _ body: @escaping @Sendable () throws(PluginError) -> Value
  ) async throws(PluginError) -> Value {
    let results = try await map([body], threads: 1) { body in Result { () throws(PluginError) in try body() } }
    guard let result = results.first, let result else { throw OpenSSLLibrary.refusal("the work was cancelled") }
    return try result.get()
  }

  /// How many processors are online.
  public static var processors: Int { max(1, sysconf(Int32(_SC_NPROCESSORS_ONLN))) }

  /// Transforms every element in parallel. Each thread takes the next element that is left.
  ///
  /// If the calling task is cancelled, no further element is started; the results of those left are nil.
  ///
  /// - Parameters:
  ///   - elements: The elements.
  ///   - threads: The most threads to use.
  ///   - transform: Called once for each element, on one of the threads.
  /// - Returns: The results in the order of the elements.
  /// - Throws: ``PluginError`` if no thread can be started.
  public static func map<Element: Sendable, Result: Sendable>(
    _ elements: [Element], threads: Int, _ transform: @escaping @Sendable (Element) -> Result
  ) async throws(PluginError) -> [Result?] {
    if elements.isEmpty { return [] }
    let work = Mutex((next: 0, results: [Result?](repeating: nil, count: elements.count)))
    let drain: @Sendable (StopFlag) -> Void = { stop in
      while !stop.isSet {
        let index = work.withLock { work in
          work.next += 1
          return work.next - 1
        }
        guard index < elements.count else { return }
        let result = transform(elements[index])
        work.withLock { $0.results[index] = result }
      }
    }
    let stop = StopFlag()
    let isStarted = await withTaskGroup(of: Bool.self) { group in
      for _ in 0..<max(1, min(threads, elements.count)) {
        group.addTask { await DetachedThread.value(of: { drain(stop) }, onCancel: { stop.set() }) != nil }
      }
      return await group.reduce(false) { $0 || $1 }
    }
    guard isStarted else {
      throw OpenSSLLibrary.refusal(
        "no thread could be started", fix: "raise the limit of processes for this user (ulimit -u)")
    }
    return work.withLock { $0.results }
  }

}
