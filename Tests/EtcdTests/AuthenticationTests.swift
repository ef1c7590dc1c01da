import Foundation
import Glibc
import QuorateCore
import QuorateEtcd
import Testing

/// If a member's JSON gateway accepts no calls, gRPC is used.
@Suite(.serialized, .enabled(if: EtcdCluster.isInstalled, EtcdCluster.missing), .timeLimit(.minutes(10)))
struct AuthenticationTests {
  /// Runs etcdctl against the first member, as the given user or as the certificate's user.
  private func etcdctl(_ arguments: String...) async throws {
    let cluster = try EtcdCluster.current
    let files = ["--cacert=\(cluster.authority.certificate("ca"))"]
    let own = ["--cert=\(cluster.authority.certificate("client"))", "--key=\(cluster.authority.key("client"))"]
    try await ChildProcess.run(
      ["env", "ETCDCTL_API=3", "etcdctl", "--command-timeout=60s", "--endpoints=\(cluster.hosts[0].clientURL)"]
        + files + own + arguments)
  }

  /// Makes every call of a client, and compares the answers with what the gateway answered before, if known.
  private func useAll(_ client: EtcdClient, before: MemberObservation? = nil) async throws {
    let (status, list) = (try await client.status(), try await client.memberList(linearizable: true))
    #expect(status.isLeader && status.version.hasPrefix("3.") && status.databaseSize > 0 && status.raftIndex > 0)
    if let before {
      #expect(list.members == before.memberList?.members && list.header.clusterID == before.clusterID)
      #expect(status.memberID == before.memberID && status.version == before.version)
    }
    let key = Array("some/key".utf8)
    let revision = try await client.put([0, 1, 255], at: key)
    let range = try await client.range(key: Array("some/".utf8), end: Array("some0".utf8), limit: 1)
    #expect(range.pairs == [.init(key: key, value: [0, 1, 255], modRevision: revision)] && range.count == 1)
    #expect(try await client.holdsKeys(beginningWith: "some/"))
    #expect(try await !client.holdsKeys(beginningWith: "other/"))
    try await client.delete(key)
    #expect(try await client.get(key) == nil)
    #expect(try await client.hashKV(revision: revision).revision == revision)
    try await client.health()
    #expect(try await client.alarms().isEmpty)
    try await client.disarm(EtcdAlarm(.noSpace, memberID: status.memberID))
    try await client.compact(revision: revision)
    try await client.defragment()
    let further = try EtcdCluster.furtherHost(1)
    let (added, after) = try await client.addMember(peerURLs: [further.peerURL], asLearner: true)
    #expect(added.isLearner && added.peerURLs == [further.peerURL] && after.members.count == 2)
    let early = await #expect(throws: EtcdError.self) { try await client.promote(added.id) }
    #expect(early?.isRetryable == true, "\(String(describing: early))")
    try await client.remove(added.id)
    let gone = await #expect(throws: EtcdError.self) { try await client.remove(added.id) }
    #expect(gone?.refusal?.code == 5 && gone?.mayHaveHappened == false)
    #expect(try await snapshot(client).bytes > status.databaseSizeInUse / 2)
  }

  private func snapshot(_ client: EtcdClient) async throws(EtcdError) -> EtcdSnapshot {
    let target = open("/dev/null", O_WRONLY | O_CLOEXEC)
    defer { close(target) }
    return try await client.snapshot(to: target)
  }

  @Test(.cluster(1))
  func `With authentication on, every call works for a user with the role root, and a missing right is named`()
    async throws
  {
    let cluster = try EtcdCluster.current
    let open = try cluster.client()
    #expect(try await !open.isAuthenticationEnabled())
    let before = await open.observe(cluster.hosts[0])
    #expect(before.denial == nil && before.health == .healthy)
    try await etcdctl("user", "add", "root:secret")
    try await etcdctl("user", "grant-role", "root", "root")
    try await etcdctl("auth", "enable")

    // The same client keeps working, and so does a new one.
    for client in [open, try cluster.client()] {
      let observation = await client.observe(cluster.hosts[0])
      #expect(observation.health == .healthy)
      #expect(observation.denial == EtcdDenial(.user, user: "client"))
      #expect(try await client.isAuthenticationEnabled())
      let error = await #expect(throws: EtcdError.self) { try await snapshot(client) }
      #expect(error?.code == .refused && error?.denial?.lack == .user, "\(String(describing: error))")
      #expect(
        error?.fix
          == "etcdctl --user root user add client --no-password\netcdctl --user root user grant-role client root")
      await client.close()
    }
    try await etcdctl("--user", "root:secret", "user", "add", "client", "--no-password")
    let client = try cluster.client()
    let lacking = await #expect(throws: EtcdError.self) { try await client.defragment() }
    #expect(lacking?.why == "etcd's authentication is on, and its user client does not have the role root")
    #expect(lacking?.mayHaveHappened == false && lacking?.isRetryable == false)
    try await etcdctl("--user", "root:secret", "user", "grant-role", "client", "root")
    try await useAll(client, before: before)
    #expect(await client.observe(cluster.hosts[0]).denial == nil)
    await client.close()
  }

  @Test(.cluster(1, ["--enable-grpc-gateway=false"]))
  func `A cluster whose JSON gateway is disabled can still be asked`() async throws {
    let client = try EtcdCluster.current.client()
    try await useAll(client)
    #expect(await client.observe(try EtcdCluster.current.hosts[0]).denial == nil)
    #expect(try await !client.isAuthenticationEnabled())
    await client.close()
  }

  @Test(.cluster(1)) func `etcd below 3.5 has no downgrade call, and newer versions say why they cannot be downgraded`()
    async throws
  {
    let client = try EtcdCluster.current.client()
    let version = try #require(Version(try await client.status().version))
    let target = Version(version.major, version.minor - 1)
    if version < Version(3, 5) {
      let error = await #expect(throws: EtcdError.self) { try await client.downgrade(.validate, to: target) }
      // gRPC's status UNIMPLEMENTED: this etcd does not have the call.
      #expect(error?.refusal?.code == 12, "\(String(describing: error))")
    } else {
      #expect(try await client.downgrade(.validate, to: target).hasPrefix(version.minorText))
      let far = await #expect(throws: EtcdError.self) { try await client.downgrade(.enable, to: Version(3, 1)) }
      #expect(far?.refusal?.message.contains("invalid downgrade target version") == true, "\(String(describing: far))")
      // etcd 3.6.14 and 3.7.1 accept a cancellation although no downgrade is enabled.
      if version < Version(3, 6) {
        let none = await #expect(throws: EtcdError.self) { try await client.downgrade(.cancel, to: target) }
        #expect(none?.refusal?.message.contains("no inflight downgrade") == true, "\(String(describing: none))")
      }
    }
    await client.close()
  }
}
