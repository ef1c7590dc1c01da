import QuorateTesting
import Testing

@testable import QuorateKubeadm

@Suite struct HostVersionsTests {
  @Test func `If the hosts agree, their version is used`() {
    let versions = HostVersions([("infra0", Version(1, 20, 2)), ("infra1", Version(1, 20, 2))])
    #expect(versions.version == Version(1, 20, 2))
    #expect(versions.findings == [])
  }

  @Test func `If the hosts differ, they are refused, each with its version`() {
    let versions = HostVersions([("infra0", Version(1, 20, 2)), ("infra1", nil), ("infra2", Version(1, 20, 4))])
    #expect(versions.version == nil)
    #expect(versions.findings.map(\.code) == ["kubernetes.versions-differ"])
    #expect(
      versions.findings.first?.what == "the hosts have different versions of kubeadm: infra0 v1.20.2, infra2 v1.20.4")
  }

  @Test func `Hosts without kubeadm follow the others, and are listed`() {
    let versions = HostVersions([("infra0", nil), ("infra1", Version(1, 31, 3)), ("infra2", nil)])
    #expect(versions.version == Version(1, 31, 3))
    #expect(versions.findings.map(\.severity) == [.note])
    #expect(versions.findings.first?.what.contains("infra0, infra2") == true)
  }

  @Test func `If no host has kubeadm, or an unknown version, the error says what to do`() {
    let none = HostVersions([("infra0", nil)])
    #expect(none.version == nil && none.findings.first?.fix.contains("set kubernetesVersion") == true)
    let unknown = HostVersions([("infra0", Version(1, 99, 0))])
    #expect(unknown.version == nil && unknown.findings.first?.what.contains("v1.99.0") == true)
  }

  @Test func `Only versions that were neither compared nor recorded get a warning`() throws {
    for minor in KubernetesRelease.knownMinors {
      let release = try #require(KubernetesRelease(Version(1, minor, 1)))
      let isNeither = (26...27).contains(minor) || !KubernetesRelease.releasedMinors.contains(minor)
      #expect((release.evidenceFinding != nil) == isNeither, "1.\(minor)")
    }
  }

  @Test func `A kubeadm that timed out is not taken for a missing one`() {
    let silent = ProbeAnswers([HostKubeadm.probe.key: .command(status: 124, output: [])])
    let answered = ProbeAnswers([HostKubeadm.probe.key: .command(status: 0, output: Array("v1.20.2\n".utf8))])
    let alone = HostVersions(asking: [("infra0", silent)])
    #expect(alone.version == nil && alone.findings.map(\.code) == ["host.silent"])
    let beside = HostVersions(asking: [("infra0", silent), ("infra1", answered)])
    #expect(beside.version == Version(1, 20, 2) && beside.findings.map(\.code) == ["host.silent"])
    #expect(alone.findings.map(\.severity) == [.error] && beside.findings.map(\.severity) == [.warning])
  }
}
