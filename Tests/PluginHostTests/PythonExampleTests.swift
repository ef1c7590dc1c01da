import Foundation
import QuorateContracts
import QuoratePluginHost
import QuoratePluginMessages
import QuorateTesting
import Testing

/// The Python service manager and manifest writer that authors begin with, like those in Swift.
@Suite struct PythonExampleTests {
  /// A connection to an example.
  private func example(
    _ name: String, _ kind: PluginKind, _ settings: [String: SettingsValue] = [:]
  ) -> (swift: RemotePlugin, python: RemotePlugin) {
    let setup = PluginSetup(kind: kind, settings: .object(settings), baseFolder: "/")
    let library = URL(filePath: CompiledPlugin.quorate).deletingLastPathComponent()
      .appending(path: "libswift-\(name).so").path
    let program = CompiledPlugin.repository
      .appending(path: "examples/plugins/python-\(name)/python-\(name).py").path
    return (
      RemotePlugin(name: name, setup: setup) { () throws(PluginFault) in
        try await ChildCarrier.start(
          library: library, kind: kind, hostVersion: "0.1.0", program: CompiledPlugin.quorate
        ) { _ in }
      },
      RemotePlugin(name: name, setup: setup) { () throws(PluginFault) in
        try await ExecutableCarrier.start(
          executable: PluginFile(path: program), kind: kind, hostVersion: "0.1.0", program: CompiledPlugin.quorate
        ) { _ in }
      }
    )
  }

  @Test func `A manifest writer in Python describes every member as the one in Swift does`() async throws {
    let example = example("manifest-writer", .manifestWriter, ["etcd": .string("/opt/etcd")])
    let (swift, python) = (RemoteManifestWriter(example.swift), RemoteManifestWriter(example.python))
    var unnamed = try #require(MemberFixture.member())
    unnamed.token = nil
    var contradicted = try #require(MemberFixture.member())
    contradicted.extraArguments = [EtcdArgument(name: "data-dir", value: "/elsewhere")]
    for member in MemberFixture.all().map(\.member) + [unnamed, contradicted] {
      for kubeadm in ["v1.20.2", "v1.31.0", ""] {
        let answers = ProbeAnswers(["kubeadm.version": .command(status: 0, output: Array(kubeadm.utf8))])
        let expected = try await swift.manifest(for: member, answers: answers)
        #expect(try await python.manifest(for: member, answers: answers) == expected)
        #expect(expected.manifest.isEmpty == [unnamed, contradicted].contains(member))
      }
    }
    var unknown = try #require(MemberFixture.member())
    unknown.kubernetesVersion = Version(1, 2, 3)
    for writer in [swift, python] {
      let error = await #expect(throws: PluginError.self) {
        try await writer.manifest(for: unknown, answers: ProbeAnswers())
      }
      #expect(error?.why == "Kubernetes v1.2.3 is not known")
    }
  }

  @Test func `A service manager in Python runs a member as the one in Swift does`() async throws {
    let example = example("service-manager", .serviceManager)
    let (swift, python) = (RemoteServiceManager(example.swift), RemoteServiceManager(example.python))
    let member = try #require(MemberFixture.member())
    let unit = MemberUnit(
      name: "infra0", binary: "/usr/bin/etcd", dataFolder: "/var/lib/etcd", record: "/member.json",
      arguments: ["--name=infra0", "--initial-cluster-state=existing"])
    let file = ProbeAnswer.file(ObservedFile(kind: .regular, content: Array(unit.text.utf8)))
    let founded = "/usr/bin/etcd\n--name=infra0\n--initial-cluster-state=new\n"
    let states: [(running: String?, needsRestart: Bool)] = [
      (nil, false), (founded, false), (founded + "--debug=true\n", true),
    ]
    for (running, needsRestart) in states {
      for (user, owner) in [("etcd\nadm\n", "etcd"), ("a b\nc\n", "root"), ("", "root")] {
        var answers = ProbeAnswers([member.host.layout.memberUnit: file])
        for name in ["swift-service-manager", "python-service-manager"] {
          answers.byKey["\(name).user"] = .command(status: 0, output: Array(user.utf8))
          answers.byKey["\(name).running"] = .command(
            status: running == nil ? 1 : 0, output: Array((running ?? "").utf8))
        }
        let expected = try await swift.service(for: member, answers: answers)
        #expect(try await python.service(for: member, answers: answers) == expected)
        #expect(expected.needsStart == (running == nil) && expected.needsRestart == needsRestart)
        #expect(expected.owner.user == owner)
      }
    }
  }
}
