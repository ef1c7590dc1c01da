import QuorateCore
import Testing

@testable import QuorateBackups

/// What is reported if the members give no snapshot.
@Suite struct SnapshotRefusalTests {
  private func host(_ number: Int) -> HostSpec {
    var host = HostSpec(name: "infra\(number)", address: .loopbackV4)
    host.ports.client = UInt16(2379 + number * 10)
    return host
  }

  private func refusal(_ number: Int, why: String) -> RunFailure {
    let host = host(number)
    return RunFailure(
      host: host.name, code: "etcd.refused", what: "cannot take a snapshot of \(host.name)'s member", why: why,
      fix:
        "on \(host.name):\nexport ETCDCTL_ENDPOINTS=\(host.clientURL) ETCDCTL_KEY=/\(host.name)/pki/a.key\netcdctl user add x"
    )
  }

  @Test func `Members that refuse a snapshot for the same reason are named together, with one fix`() throws {
    var refusals = SnapshotRefusals()
    for number in [1, 2, 0] { refusals.add(refusal(number, why: "etcd has no user x"), of: host(number)) }
    let told = try #require(refusals.byReason.first)
    #expect(refusals.byReason.count == 1 && refusals.failures.count == 3)
    #expect(told.what == "cannot take a snapshot of the members of infra1, infra2, infra0")
    #expect(told.host == nil && told.fix.hasPrefix("on infra1:") && told.why == "etcd has no user x")
  }

  @Test func `Members that refuse a snapshot for different reasons are listed one by one`() {
    var refusals = SnapshotRefusals()
    refusals.add(refusal(0, why: "it has no leader"), of: host(0))
    refusals.add(refusal(1, why: "etcd has no user x"), of: host(1))
    refusals.add(refusal(2, why: "infra2 has no leader"), of: host(2))
    #expect(refusals.byReason == refusals.failures)
  }
}
