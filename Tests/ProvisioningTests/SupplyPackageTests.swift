import QuoratePlan
import Testing

@testable import QuorateProvisioning

/// How hosts install packages of their distribution, and remove them again.
@Suite struct SupplyPackageTests {
  private let kubernetes = "kubelet 1.33.5-1.1\nkubelet 1.33.4-1.1\nkubelet 1.33.0-1.1"

  @Test func `Each distribution gets its own names, from one command`() async throws {
    let needs = [
      HostNeed(.program("etcd"), version: Version(3, 5, 16), isMet: false),
      HostNeed(.program("runc"), isMet: false),
    ]
    let debian = try await PackageSupply().installation(of: needs, on: .host(distribution: "ubuntu"))
    #expect(
      debian.activation.map { $0.arguments.dropFirst(2) } == [
        ["install", "runc", "etcd-server=3.5.16", "etcd-client=3.5.16"]
      ])
    #expect(debian.items.map(\.words) == ["runc", "etcd v3.5"])
    #expect(debian.items.map(\.origin) == ["Ubuntu's packages", "Ubuntu's packages"])
    let relative = HostSystem.host(distribution: "rocky", relatives: ["rhel", "centos", "fedora"])
    let fedora = try await PackageSupply().installation(of: needs, on: relative)
    #expect(fedora.activation.map { $0.arguments.dropFirst(2) } == [["install", "runc", "etcd=3.5.16"]])
  }

  @Test func `A distribution with other packages is an error that names another source`() async throws {
    let installation = try await PackageSupply().installation(of: .ofBareHost, on: .host(distribution: "alpine"))
    #expect(installation.isEmpty)
    #expect(installation.findings.map(\.code) == ["install.distribution"])
    #expect(installation.findings.first?.fix.contains("upstream") == true)
  }

  @Test func `The wanted release is installed, or the newest one of its minor version`() async throws {
    let host = try SupplyPackageHost(offers: kubernetes)
    #expect(await host.run("install", "kubelet=1.33.4").status == 0)
    #expect(host.installed == ["kubelet 1.33.4-1.1"])
    let other = try SupplyPackageHost(offers: kubernetes)
    #expect(await other.run("install", "kubelet=1.33.9").status == 0)
    #expect(other.installed == ["kubelet 1.33.5-1.1"])
    let fedora = try SupplyPackageHost("dnf", offers: kubernetes)
    #expect(await fedora.run("install", "kubelet=1.33.4").status == 0)
    #expect(fedora.installed == ["kubelet 1.33.4-1.1"])
  }

  @Test func `The lists of packages are fetched if they lack one`() async throws {
    let host = try SupplyPackageHost(offers: "", later: "runc 1.1.5+ds1-1")
    #expect(await host.run("install", "runc").status == 0)
    #expect(host.installed == ["runc 1.1.5+ds1-1"])
    #expect(host.calls.first == "update")
  }

  @Test func `A missing package is an error that says what there is, and what to do`() async throws {
    let host = try SupplyPackageHost(offers: "etcd-server 3.4.23-4+b8")
    let etcd = await host.run("install", "etcd-server=3.5.16")
    #expect(etcd.status == 1)
    #expect(etcd.errors.contains("etcd-server in version 3.5, only 3.4.23-4+b8"))
    #expect(etcd.errors.contains("set etcd.version"))
    let kubelet = await host.run("install", "kubelet=1.33.4")
    #expect(kubelet.errors.contains("pkgs.k8s.io for v1.33"))
    #expect(host.installed.isEmpty)
  }

  @Test func `The distribution's etcd and an unconfigured kubelet are not started`() async throws {
    let host = try SupplyPackageHost(offers: kubernetes + "\netcd-server 3.5.16-4\ncontainerd 1.7.24")
    #expect(await host.run("install", "containerd", "kubelet=1.33.4", "etcd-server=3.5.16").status == 0)
    #expect(host.calls.filter { $0.hasPrefix("started") } == ["started containerd.service"])
    #expect(host.calls.contains("disable etcd.service"))
    #expect(host.calls.last == "enable containerd.service")
    #expect(host.calls.filter { $0.hasPrefix("unmask") }.count == host.calls.filter { $0.hasPrefix("mask") }.count)
  }

  @Test(arguments: ["install", "remove"])
  func `If apt is killed, the next run lets dpkg finish and leaves no unit masked`(verb: String) async throws {
    let host = try SupplyPackageHost(offers: kubernetes)
    try host.killDuringNextInstallation()
    #expect(await host.run("install", "kubelet=1.33.4").status != 0)
    #expect(host.masked == ["etcd.service", "kubelet.service"])
    #expect(await host.run(verb, "kubelet=1.33.4").status == 0)
    #expect(host.masked.isEmpty)
    #expect(host.installed.count == (verb == "install" ? 1 : 0))
    #expect(!host.calls.contains("started kubelet.service"))
  }

  @Test(arguments: ["apt", "dnf"])
  func `Only packages that were not there before are removed, and none that another one needs`(tool: String)
    async throws
  {
    let host = try SupplyPackageHost(tool, offers: kubernetes + "\ncontainerd 1.7.24\nrunc 1.1.15")
    try host.install("runc", "1.1.15")
    #expect(await host.run("install", "runc", "containerd", "kubelet=1.33.4").status == 0)
    #expect(host.installed.count == 3)
    try host.need("containerd", by: "docker.io")
    #expect(await host.run("remove").status == 0)
    #expect(host.installed.map { $0.prefix { $0 != " " } } == ["containerd", "runc"])
    // Once is enough.
    #expect(await host.run("remove").status == 0)
  }

  @Test func `An installed package of another minor version is left as it is`() async throws {
    let host = try SupplyPackageHost(offers: kubernetes)
    try host.install("kubelet", "1.31.2-1.1")
    let result = await host.run("install", "kubelet=1.33.4")
    #expect(result.status == 1 && result.errors.contains("1.31.2-1.1, not 1.33"))
    #expect(host.installed == ["kubelet 1.31.2-1.1"])
  }
}
