import Testing

extension OnTheLab {
  /// A cluster that only `quorate upkeep` looks after.
  @Suite struct Upkeep {
    private static let quota = 32 << 20

    /// Each round rewrites 4 MB while upkeep runs, and goes on with small writes until that has ended. The history is
    /// compacted once, which leaves most of the file unused; after that it only grows. No write is retried.
    private static let rounds = #"""
      quorate=$1 pki=$2 endpoints=$3
      client() {
        ETCDCTL_API=3 etcdctl --endpoints="$endpoints" --dial-timeout=20s --command-timeout=20s --cacert="$pki/ca.crt" \
          --cert="$pki/healthcheck-client.crt" --key="$pki/healthcheck-client.key" "$@"
      }
      write() { client put "$1" <"$1" 2>&1 || echo "failed write"; }
      echo x >small
      head -c 800000 /dev/zero | tr '\0' x >big
      for round in $(seq 12); do
        "$quorate" upkeep --output json &
        for _ in 1 2 3 4 5; do write big; done
        while kill -0 $! 2>/dev/null; do write small; sleep 0.3; done
        wait $! || echo "failed upkeep"
        client endpoint status -w fields
        [ "$round" != 3 ] || client compact --physical "$(client get small -w fields | sed -n 's/^"Revision" : //p')"
      done
      """#

    @Test(.long) func `A cluster that fills and fragments stays below its quota, and takes every write`() async throws {
      let someone = try await Lab.blank(
        .lab(also: [
          #"etcd: {version: 3.5.16, extraArgs: {quota-backend-bytes: "\#(Self.quota)"}}"#,
          "upkeep: {backupEvery: 6h, keep: {latest: 2}, renew: true, defrag: {minimumMiB: 8, quotaPercent: 70}}",
        ]))
      let apply = try await someone.quorate("apply", "--yes")
      try #require(apply.status == 0, "\(apply.everything)")
      let ending = try await someone.run(
        "bash", "-c", Self.rounds, "rounds", Repository.quorate, Lab.hosts[0].disk + "/etc/kubernetes/pki/etcd",
        Lab.hosts.map { "https://\($0.address):2379" }.joined(separator: ","))
      let said = ending.output
      let sizes = said.matches(of: /"DBSize" : (\d+)/).compactMap { Int($0.1) }
      let reasons = said.matches(of: /"name":"defrag","outcome":"done","why":"([^"]+)"/).map(\.1)
      print("traffic: \(said.ranges(of: "OK\n").count) writes, at most \(sizes.max() ?? 0) bytes")
      #expect(!said.contains("failed write") && !said.contains("failed upkeep"), "\(ending.everything)")
      #expect(sizes.count == 12 * 3 && sizes.allSatisfy { $0 < Self.quota })
      #expect(reasons.first?.hasSuffix("is unused") == true && reasons.contains { $0.contains("its quota") })
      #expect(try await someone.quorate("health").status == 0)
    }
  }
}
