import Testing

@testable import QuorateCore

/// Which programs on hosts are going to be replaced by another version.
@Suite struct ExchangePreparationTests {
  /// Needs the etcd version in the configuration, and describes a member for the version that the host has.
  private struct Programs: ServiceManager, ManifestWriter {
    func probes(for member: MemberContext) async throws(PluginError) -> [Probe] {
      [
        .command(id: "version", HostCommand(["etcd", "--version"])),
        .command(id: "path", HostCommand(["sh", "-c", "command -v etcd"])),
      ]
    }

    func service(for member: MemberContext, answers: ProbeAnswers) async throws(PluginError) -> ServiceReply {
      var reply = ServiceReply()
      let seen = answers.version(of: .etcd, "version")
      reply.needs = [HostNeed(.program("etcd"), version: member.etcdVersion, seen: seen, isMet: true)]
      return reply
    }

    func manifest(for member: MemberContext, answers: ProbeAnswers) async throws(PluginError) -> ManifestReply {
      ManifestReply(etcdVersion: answers.version(of: .etcd, "version"))
    }
  }

  /// Has every version of etcd, always for the same path.
  private struct Supply: ProgramSupply {
    let path: String

    func installation(of needs: [HostNeed], on system: HostSystem) async throws(RunFailure) -> HostInstallation {
      let slot = "program:" + String(repeating: "0b", count: 32)
      return HostInstallation(files: [DesiredFile(path: path, mode: 0o755, content: .slot(slot))])
    }

    func open(_ slot: String) async throws(RunFailure) -> (descriptor: Int32, count: Int) {
      throw RunFailure(code: "install.content", what: "nothing is sent here", why: "only plans are made")
    }
  }

  /// Updates every member, no matter what was found.
  private struct Updating: Operation {
    static let goal = Goal.bootstrap
    var traits: OperationTraits { OperationTraits() }

    func plan(for cluster: PlanInput) -> Plan {
      let hosts = cluster.hosts.map { HostSteps(host: $0.host.name, steps: []) }
      let stage = Stage(id: .update, after: [], rollout: .together, hosts: hosts)
      return cluster.plan(for: Self.goal, [stage], findings: [])
    }
  }

  /// The input of a plan for a host that has etcd 3.5.16, if the configuration asks for 3.5.17; nil: there is nothing
  /// to replace.
  ///
  /// - Parameters:
  ///   - content: The current content of the program's file. Quorate installed it with the content `old`.
  ///   - used: The path of the program that the host finds first; nil: this file.
  ///   - brought: The path of the new program; nil: this file.
  private func input(content: String, used: String? = nil, brought: String? = nil) async throws -> PlanInput? {
    try await TemporaryFolder.with { folder in
      let path = folder.path + "/etcd"
      try folder.write("etcd", content, mode: 0o755)
      let host = HostSpec(name: "a", address: .loopbackV4)
      var spec = ClusterSpec(
        name: "prod", kubernetesVersion: Version(1, 20, 2), hosts: [host], transport: PluginChoice("t"),
        issuer: PluginChoice("i"), serviceManager: PluginChoice("s"), manifestWriter: PluginChoice("m"))
      spec.etcdVersion = Version(3, 5, 17)
      var settings = await ClusterRun.quiet(spec).settings
      settings.plugins.serviceManager = Programs()
      settings.plugins.manifestWriter = Programs()
      let run = ClusterRun(settings)
      #expect(await run.connect().isEmpty)

      let member = MemberRecord(
        cluster: "prod", member: "a", token: "t", clusterID: "1", memberID: "2", serviceManager: "s")
      let sum = SHA256.text(of: Array("old".utf8))
      let installed = InstalledRecord(files: [InstalledRecord.File(path: path, sha256: sum)])
      var observed = ObservedHost(name: "a", answers: ProbeAnswers())
      for (path, json) in [(host.layout.memberRecord, member.json), (host.layout.installedRecord, installed.json)] {
        observed.answers.byKey[path] = .file(ObservedFile(kind: .regular, size: json.count, content: json))
      }
      observed.answers.holdData(host.layout)
      observed.answers.byKey["version"] = .command(status: 0, output: Array("etcd Version: 3.5.16\n".utf8))
      observed.answers.byKey["path"] = .command(status: 0, output: Array("\(used ?? path)\n".utf8))
      let survey = ClusterSurvey(observed: ["a": observed], failures: [])

      let assessment = await run.assessment
      let first = try await PlanPreparation(assessment).inputDespiteSilence(of: survey, for: .bootstrap)
      #expect(first.hosts.first?.etcdVersion == Version(3, 5, 16))
      let preparation = ExchangePreparation(
        assessment: assessment, supply: Supply(path: brought ?? path), request: .bootstrap)
      let input = try await preparation.input(insteadOf: first, of: survey, for: Updating())
      await run.close()
      return input
    }
  }

  @Test func `An etcd that Quorate has installed is replaced, and its member is described for the new one`()
    async throws
  {
    let input = try #require(try await self.input(content: "old"))
    #expect(input.hosts.first?.etcdVersion == Version(3, 5, 17))
    #expect(input.exchanges["a"]?.planned?.installation.files.count == 1)
  }

  @Test func `An etcd that somebody has changed since stays, and the user is told`() async throws {
    let input = try #require(try await self.input(content: "mine"))
    #expect(input.hosts.first?.etcdVersion == Version(3, 5, 16) && input.exchanges.isEmpty)
    #expect(input.findings.first { $0.code == "install.foreign-file" }?.severity == .warning)
  }

  @Test func `If members run another etcd than the one that Quorate has installed, nothing is replaced`() async throws {
    #expect(try await self.input(content: "old", used: "/usr/bin/etcd") == nil)
  }

  @Test func `If the new version would go to another place, as packages do, the present one stays`() async throws {
    let input = try #require(try await self.input(content: "old", brought: "/nowhere/packages.sh"))
    #expect(input.hosts.first?.etcdVersion == Version(3, 5, 16) && input.exchanges.isEmpty)
  }
}
