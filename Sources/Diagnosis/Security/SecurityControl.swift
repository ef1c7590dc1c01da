/// One of the etcd controls in the CIS Kubernetes Benchmark, with the numbers of its version 1.12.
public struct SecurityControl: Sendable, Hashable {
  /// How a control was judged.
  public enum Result: String, Sendable, Hashable {
    /// It is met.
    case pass
    /// It is not.
    case fail
    /// It does not apply to this kind of setup, or cannot be met there.
    case exception
    /// It could not be checked.
    case unknown
  }

  /// Its number: `2.1`.
  public var number: String
  /// What it demands.
  public var title: String
  /// The worst result on any host.
  public var result: Result
  /// What is wrong, or why it is unknown, with the hosts' names.
  public var details: [String]
}
