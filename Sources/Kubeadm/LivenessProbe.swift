/// How long a member may be unresponsive before the kubelet kills it, according to its manifest.
public struct LivenessProbe: Sendable, Hashable {
  /// The path that it requests; empty if it runs a command.
  public var path = ""
  /// The number of consecutive failures after which the member is killed.
  public var failures = 3
  /// Seconds between two probes.
  public var period = 10
  /// Seconds to wait for an answer.
  public var timeout = 1

  /// Reads a container's `livenessProbe`. Missing fields have Kubernetes' defaults.
  init(_ probe: ManifestYAML) {
    func number(_ key: String) -> Int? { probe[key]?.text.flatMap { Int($0) } }
    path = probe["httpGet"]?["path"]?.text ?? path
    failures = number("failureThreshold") ?? failures
    period = number("periodSeconds") ?? period
    timeout = number("timeoutSeconds") ?? timeout
  }

  /// The shortest outage, in seconds, after which a member can be killed.
  public var patience: Int {
    // A manifest may contain any number.
    let (seconds, overflows) = failures.multipliedReportingOverflow(by: max(period, timeout))
    return overflows ? .max : seconds
  }

  /// Whether a member fails this probe as long as a NOSPACE alarm is active. Only `/health` answers 503 in that case
  /// (etcd `etcdhttp/metrics.go`; kubeadm's manifests from 1.20 to 1.24).
  public var failsWithoutSpace: Bool { path.hasPrefix("/health") && !path.contains("exclude=NOSPACE") }
}
