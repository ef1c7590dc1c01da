import Foundation
import QuoratePlan
import QuorateTesting
import Testing

@testable import QuorateProvisioning

/// What is put on hosts from the projects' releases.
@Suite struct SupplyTests {
  @Test func `A bare host gets every program, its unit and its configuration`() async throws {
    let installation = try await NamedReleases().supply.installation(of: .ofBareHost, on: .host())
    #expect(installation.findings.isEmpty)
    #expect(
      installation.items.map(\.words) == [
        "runc v1.4.3", "containerd v2.3.4", "kubelet v1.33.4", "swap off", "registry.k8s.io/etcd:3.5.21-0",
      ])
    #expect(
      Set(installation.files.map(\.path)) == [
        "/usr/local/sbin/runc", "/usr/local/bin/containerd", "/usr/local/bin/containerd-shim-runc-v2",
        "/usr/local/bin/ctr", "/usr/local/bin/kubelet", "/etc/containerd/config.toml",
        "/etc/systemd/system/containerd.service", "/etc/systemd/system/kubelet.service",
        "/etc/systemd/system/quorate-no-swap.service",
        "/var/lib/quorate/images/registry.k8s.io_etcd_3.5.21-0.tar",
      ])
    for file in installation.files where file.path.hasPrefix("/usr/local/") {
      guard case .slot(let name) = file.content else {
        Issue.record("\(file.path) has no slot")
        continue
      }
      #expect(name.hasPrefix("program:") && name.utf8.count == 72)
      #expect(file.mode == 0o755 && file.owner == .root)
    }
  }

  @Test func `The kubelet is enabled and not started, and images are imported when containerd runs`() async throws {
    let commands = try await NamedReleases().supply.installation(of: .ofBareHost, on: .host()).activation
    let texts = commands.map { $0.arguments.joined(separator: " ") }
    #expect(texts.first == "systemctl daemon-reload")
    #expect(texts.contains("systemctl enable kubelet.service"))
    #expect(!texts.contains("systemctl restart kubelet.service"))
    let start = try #require(texts.firstIndex(of: "systemctl restart containerd.service"))
    let imported = try #require(texts.firstIndex { $0.contains("images import") })
    #expect(start < imported)
  }

  @Test(
    arguments: [
      (nil, "ctr --namespace k8s.io images import"),
      (
        "unix:///run/k3s/containerd/containerd.sock",
        "ctr --address /run/k3s/containerd/containerd.sock --namespace k8s.io images import"
      ),
      ("unix:///run/crio/crio.sock", "podman load --input"), ("unix:///run/cri-dockerd.sock", "docker load --input"),
      ("unix:///run/other.sock", "there is no known program to import"),
    ] as [(String?, String)])
  func `Installed images go to the kubelet's runtime, whatever else the host has`(_ endpoint: String?, _ call: String)
    async throws
  {
    var system = HostSystem.host()
    system.runtimeEndpoint = endpoint
    let commands = try await NamedReleases().supply.installation(of: .ofBareHost, on: system).activation
    let command = try #require(commands.first { $0.summary.hasPrefix("import ") })
    // The three programs only print how they were called. The archive is an empty file.
    let fakes = #"""
      d=$(mktemp -d) && trap 'rm -r "$d"' EXIT && cd "$d" && touch image.tar || exit
      for p in ctr docker podman; do printf '#!/bin/sh\necho "${0##*/} $*"\n' >$p; chmod 755 $p; done
      PATH=$d:$PATH "$@" image.tar
      """#
    let arguments = command.arguments.filter { !$0.hasPrefix(RuntimeCommands.imageFolder) }
    let ending = await LocalProgram.run(["sh", "-c", fakes, "fakes"] + arguments)
    #expect(ending.text == call + " image.tar\n", "\(ending.errorText)")
  }

  @Test(arguments: [true, false])
  func `A containerd that does not list its containers is not taken for empty`(isActive: Bool) async throws {
    let command = try #require(RuntimeCommands.emptyContainerd.first?.arguments.last)
    let fakes = "ctr() { return 1; }; systemctl() { \(isActive); }; "
    #expect(await LocalProgram.run(["sh", "-c", fakes + command]).status == (isActive ? 1 : 0))
  }

  @Test func `What a host has already is not brought`() async throws {
    let met = [HostNeed].ofBareHost.map { need in HostNeed(need.kind, version: need.version, isMet: true) }
    let installation = try await NamedReleases().supply.installation(of: met, on: .host())
    #expect(installation == HostInstallation())
    #expect(installation.isEmpty)
  }

  @Test(
    arguments: [
      ([], "1.3.6", "1.7.33"), (["-static-"], "1.3.6", "1.7.33"), (["-static-", "1.7.33", "1.3.6"], "1.3.5", "1.7.31"),
    ] as [([String], String, String)])
  func `Kubernetes before 1.30 gets the fixed runtime, or what an older mirror has`(
    missing: [String], runc: String, containerd: String
  ) async throws {
    let needs = ["runc", "containerd"].map { HostNeed(.program($0), isMet: false) }
    let installation = try await NamedReleases(missing: missing).supply
      .installation(of: needs, on: .host(kubernetes: Version(1, 29)))
    #expect(installation.items.map(\.words) == ["runc v\(runc)", "containerd v\(containerd)"])
    #expect(installation.files.contains(InstalledUnit.containerd(Version(1, 7)).file))
    #expect(InstalledUnit.containerd(Version(1, 7)).text.contains("\nLimitNOFILE="))
  }

  @Test func `etcd 3.4 is not installed on arm64, where it cannot start`() async throws {
    let need = HostNeed(.program("etcd"), version: Version(3, 4, 23), isMet: false)
    let installation = try await NamedReleases().supply.installation(of: [need], on: .host(machine: "aarch64"))
    #expect(installation.isEmpty && installation.findings.map(\.code) == ["install.etcd-arm64"])
  }

  @Test func `A mirror says which containerd it has`() async throws {
    let mirror = NamedReleases(stated: ["containerd": "1.6.20"])
    let installation = try await mirror.supply.installation(
      of: [HostNeed(.program("containerd"), isMet: false)], on: .host())
    #expect(installation.items.map(\.words) == ["containerd v1.6.20"])
    let configuration = try #require(installation.files.first { $0.path == "/etc/containerd/config.toml" })
    guard case .bytes(let bytes) = configuration.content else {
      Issue.record("the configuration has no text")
      return
    }
    #expect(String(decoding: bytes, as: UTF8.self).contains("version = 2"))
  }

  @Test func `A host pulls an image itself if there is no archive of it`() async throws {
    let image = HostNeed(.image("registry.k8s.io/etcd:3.5.21-0"), isMet: false)
    let installation = try await NamedReleases(hasImages: false).supply.installation(of: [image], on: .host())
    #expect(installation.isEmpty)
    #expect(installation.findings.map(\.code) == ["install.images"])
    #expect(installation.findings.map(\.severity) == [.note])
  }

  @Test func `etcdutl comes with etcd since 3.5, and etcd is written last: a host that has it lacks nothing`()
    async throws
  {
    func names(_ version: Version) async throws -> [String] {
      let need = HostNeed(.program("etcd"), version: version, isMet: false)
      return try await NamedReleases().supply.installation(of: [need], on: .host()).files.map(\.path)
    }
    #expect(try await names(Version(3, 4, 23)) == ["/usr/local/bin/etcdctl", "/usr/local/bin/etcd"])
    let newer = try await names(Version(3, 5, 21))
    #expect(newer == ["/usr/local/bin/etcdctl", "/usr/local/bin/etcdutl", "/usr/local/bin/etcd"])
  }

  @Test func `Nothing is fetched for a machine or a program that the catalog does not know`() async throws {
    let supply = NamedReleases().supply
    let other = try await supply.installation(of: .ofBareHost, on: .host(machine: "s390x"))
    #expect(other.isEmpty && other.findings.map(\.code) == ["install.machine"])
    let needs = [HostNeed(.program("crio"), isMet: false)] + [HostNeed].ofBareHost
    let unknown = try await supply.installation(of: needs, on: .host())
    #expect(unknown.isEmpty && unknown.findings.map(\.code) == ["install.program"])
  }

  @Test func `Another run finds the content that a saved plan promises`() async throws {
    let folder = NSTemporaryDirectory() + "quorate-supply-" + UUID().uuidString
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let content = Data("a program".utf8)
    try content.write(to: URL(filePath: folder + "/runc"))
    let sum = NamedReleases.stored("runc").sha256
    PlannedFiles(cacheFolder: folder).add(CachedFile(path: folder + "/runc", sha256: sum, count: content.count))

    let later = ReleaseSupply(files: NamedReleases(), cacheFolder: folder)
    let (descriptor, count) = try await later.open("program:" + sum)
    let file = FileHandle(fileDescriptor: descriptor, closeOnDealloc: true)
    #expect(count == content.count)
    #expect(try file.readToEnd() == content)
    for slot in ["program:" + String(sum.reversed()), "program:../../runc", "ca.crt"] {
      let failure = await #expect(throws: RunFailure.self) { _ = try await later.open(slot) }
      #expect(failure?.code == "install.content")
    }
  }
}
