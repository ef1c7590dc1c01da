import QuorateKubeadm
import QuorateTesting
import Testing

@Suite struct KubeadmRulesTests {
  /// The output of `kubeadm config images list` for several releases, as minikube keeps it, and lists that people
  /// published.
  @Test(arguments: [
    ("1.20.15", "3.4.13", "3.2"), ("1.21.14", "3.4.13", "3.4.1"), ("1.22.16", "3.5.0", "3.5"),
    ("1.22.17", "3.5.6", "3.5"),
    ("1.23.13", "3.5.1", "3.6"), ("1.23.14", "3.5.5", "3.6"), ("1.23.17", "3.5.6", "3.6"), ("1.24.7", "3.5.3", "3.7"),
    ("1.24.8", "3.5.5", "3.7"), ("1.24.17", "3.5.6", "3.7"), ("1.25.3", "3.5.4", "3.8"), ("1.25.4", "3.5.5", "3.8"),
    ("1.25.14", "3.5.6", "3.8"), ("1.25.16", "3.5.9", "3.8"), ("1.26.9", "3.5.6", "3.9"), ("1.26.12", "3.5.9", "3.9"),
    ("1.26.15", "3.5.10", "3.9"), ("1.27.6", "3.5.7", "3.9"), ("1.27.9", "3.5.9", "3.9"), ("1.27.11", "3.5.10", "3.9"),
    ("1.27.16", "3.5.12", "3.9"), ("1.28.5", "3.5.9", "3.9"), ("1.28.7", "3.5.10", "3.9"), ("1.28.13", "3.5.12", "3.9"),
    ("1.28.15", "3.5.15", "3.9"), ("1.29.2", "3.5.10", "3.9"), ("1.29.8", "3.5.12", "3.9"),
    ("1.29.10", "3.5.15", "3.9"),
    ("1.29.13", "3.5.16", "3.9"), ("1.29.15", "3.5.16", "3.9"), ("1.30.4", "3.5.12", "3.9"),
    ("1.30.14", "3.5.15", "3.9"),
    ("1.31.2", "3.5.15", "3.10"), ("1.31.14", "3.5.24", "3.10"), ("1.32.9", "3.5.16", "3.10"),
    ("1.32.13", "3.5.24", "3.10"),
    ("1.33.5", "3.5.21", "3.10"), ("1.33.9", "3.5.24", "3.10"), ("1.34.1", "3.6.4", "3.10.1"),
    ("1.34.10", "3.6.5", "3.10.1"),
    ("1.35.10", "3.6.6", "3.10.1"), ("1.36.5", "3.6.8", "3.10.2"), ("1.37.2", "3.7.0", "3.10.2"),
    ("1.38.0", "3.7.1", "3.10.2"),
  ])
  func `Each release gets the etcd and the pause image of its kubeadm`(
    _ kubernetes: String, _ etcd: String, _ pause: String
  ) throws {
    let release = try #require(Version(kubernetes).flatMap { KubernetesRelease($0) })
    #expect(release.etcdVersion.description == etcd)
    #expect(release.pauseImage.hasSuffix("/pause:" + pause))
  }

  @Test(arguments: [
    ("1.20.2", "3.2.18"), ("1.30.14", "3.4.13"), ("1.31.0", "3.5.11"), ("1.31.14", "3.5.24"), ("1.32.9", "3.5.11"),
    ("1.32.10", "3.5.24"), ("1.33.4", "3.5.11"), ("1.34.0", "3.5.21"), ("1.35.0", "3.5.21"), ("1.36.0", "3.5.24"),
    ("1.37.2", "3.5.24"),
  ])
  func `Each kubeadm accepts an external etcd from a certain version on`(_ kubernetes: String, _ etcd: String) throws {
    let release = try #require(Version(kubernetes).flatMap { KubernetesRelease($0) })
    #expect(release.minimumExternalEtcd.description == etcd)
    #expect(release.minimumExternalEtcd <= release.etcdVersion)
  }

  @Test func `The image repository moved with 1.25 and some earlier patches`() throws {
    func repository(_ minor: Int, _ patch: Int) throws -> String {
      try #require(KubernetesRelease(Version(1, minor, patch))).imageRepository
    }
    #expect(try repository(24, 8) == "k8s.gcr.io" && repository(24, 9) == "registry.k8s.io")
    #expect(try repository(21, 14) == "k8s.gcr.io" && repository(25, 0) == "registry.k8s.io")
  }

  @Test(arguments: KubernetesRelease.knownMinors)
  func `With its own etcd, every version gets the same flags as from kubeadm`(_ minor: Int) throws {
    for patch in [0, 5, 20] {
      let release = try #require(KubernetesRelease(Version(1, minor, patch)))
      #expect(EtcdFlags.areKubeadms(release, etcd: release.etcdVersion))
    }
  }

  @Test(arguments: MemberFixture.all())
  func `Flags are sorted, and each occurs once`(_ name: String, _ member: MemberContext) throws {
    let release = try #require(KubernetesRelease(member.kubernetesVersion))
    let names = EtcdFlags(of: member, release: release, etcd: member.etcdVersion).arguments.map(\.name)
    #expect(names == names.sorted() && Set(names).count == names.count)
    #expect(Set(names).isSuperset(of: ManagedFlags.names))
  }

  @Test func `kubeadm's listeners stay if they are suitable, so that loopback answers too`() throws {
    let member = try #require(MemberFixture.member())
    #expect(
      EtcdFlags.overrides(of: member).map(\.name) == [
        "initial-cluster", "initial-cluster-state", "initial-cluster-token",
      ])
  }

  @Test func `A listener may be added but not removed`() throws {
    let member = try #require(MemberFixture.member())
    let release = try #require(KubernetesRelease(member.kubernetesVersion))
    func contradicts(_ name: String, _ value: String) -> Bool {
      ManagedFlags.contradicted(by: EtcdArgument(name: name, value: value), member: member, release: release) != nil
    }
    #expect(!contradicts("listen-client-urls", "https://10.0.0.6:2379,https://192.168.0.6:2379"))
    #expect(contradicts("listen-client-urls", "https://192.168.0.6:2379"))
    #expect(!contradicts("listen-metrics-urls", "http://127.0.0.1:2381,http://10.0.0.6:2381"))
    #expect(contradicts("listen-metrics-urls", "http://10.0.0.6:2381"))
    #expect(!contradicts("snapshot-count", "5000") && !contradicts("quota-backend-bytes", "1"))
    #expect(!contradicts("data-dir", "/var/lib/etcd") && contradicts("data-dir", "/x") && contradicts("wal-dir", "/x"))
  }

  @Test func `A unit file is read as it was written`() throws {
    let unit = MemberUnit(
      name: "infra0", binary: "/usr/bin/etcd", dataFolder: "/var/lib/etcd", record: "/r",
      arguments: ["--a=b=c", "--d="])
    #expect(MemberUnit(text: "# note\n" + unit.text) == unit)
    #expect(MemberUnit(text: unit.text + "name=x\n") == nil)
    #expect(MemberUnit(text: unit.text.replacing("format=1", with: "format=2")) == nil)
    #expect(MemberUnit(text: "nonsense") == nil)
  }

  @Test func `Broken unit files are refused or read, and never cause a crash`() throws {
    let good = Array(
      MemberUnit(name: "n", binary: "/b", dataFolder: "/d", record: "/r", arguments: ["--a=b"]).text.utf8)
    var state: UInt64 = 1
    for _ in 0..<EveryTest.inputs(5_000) {
      var bytes = good
      for _ in 0..<3 {
        state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
        bytes[Int(state >> 33) % bytes.count] = UInt8(truncatingIfNeeded: state >> 20)
      }
      if let unit = MemberUnit(text: String(decoding: bytes, as: UTF8.self)) {
        #expect(MemberUnit(text: unit.text) == unit)
      }
    }
  }

  @Test func `kubeadmcfg.yaml sets the validity of certificates if kubeadm's default differs`() throws {
    func text(_ kubernetes: Version, _ change: (inout MemberContext) -> Void) throws -> String {
      var member = try #require(MemberFixture.member(kubernetes: kubernetes))
      change(&member)
      return KubeadmConfiguration(of: member, release: try #require(KubernetesRelease(kubernetes))).text
    }
    #expect(try !text(Version(1, 31, 0)) { _ in }.contains("ValidityPeriod"))
    let own = try text(Version(1, 31, 0)) {
      $0.certificateValiditySeconds = 720 * 3600
      $0.authorityValiditySeconds = 90
    }
    #expect(own.contains("\ncertificateValidityPeriod: 720h\ncaCertificateValidityPeriod: 90s\netcd:\n"))
    #expect(try !text(Version(1, 30, 0)) { $0.certificateValiditySeconds = 60 }.contains("ValidityPeriod"))
  }
}
