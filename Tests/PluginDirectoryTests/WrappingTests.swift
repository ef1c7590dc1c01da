import Foundation
import OpenSSLIssuer
import QuoratePlan
import QuoratePKI
import QuoratePluginDirectory
import QuorateTesting
import StaticPod
import Testing

/// Plugins that wrap a bundled one: the examples of a few lines.
@Suite struct WrappingTests {
  private static let now = Instant(secondsSinceEpoch: 1_795_399_380)

  private struct NoSecrets: SecretSource {
    func secret(_ request: SecretRequest) async -> SecretBytes? { nil }
  }

  /// An example of the repository in its own folder, set up as a configuration would use it.
  private func made(
    _ name: String, in folder: PluginFolder, running: RunningPlugins = RunningPlugins()
  ) throws -> PluginRegistration {
    for suffix in ["yaml", "py"] {
      let text = try String(
        contentsOfFile: "\(PluginFolder.repository)/examples/plugins/\(name)/\(name).\(suffix)", encoding: .utf8)
      try folder.write("\(name).\(suffix)", text, mode: suffix == "py" ? 0o755 : 0o644)
    }
    let outside = OutsidePlugins(folder.catalog(), loader: folder.loader(), running: running)
    #expect(outside.refused.isEmpty, "\(outside.refused)")
    let all = outside.with([StaticPod.registration, OpenSSLIssuer.registration])
    return try #require(all.first { $0.descriptor.id == name })
  }

  private func context(_ folder: PluginFolder) -> PluginContext {
    PluginContext(baseFolder: folder.root, secrets: NoSecrets())
  }

  @Test func `A plugin adds limits and a label to the static pod, and leaves everything else`() async throws {
    let folder = try PluginFolder()
    let running = RunningPlugins()
    let plugin = try made("python-pod-change", in: folder, running: running)
    #expect(plugin.descriptor.manifestForm == .staticPod)
    guard case .manifestWriter(let make) = plugin.make else {
      Issue.record("it is not a manifest writer")
      return
    }
    let writer = try make(.object(["memory": .string("2Gi")]), context(folder))
    for (name, member) in MemberFixture.all() {
      #expect(try await writer.probes(for: member) == StaticPod().probes(for: member))
      let before = try await StaticPod().manifest(for: member, answers: ProbeAnswers())
      let after = try await writer.manifest(for: member, answers: ProbeAnswers())
      #expect(after.configuration == before.configuration && after.images == before.images, "\(name)")
      let own = lines(after).filter { !lines(before).contains($0) }
      #expect(
        own == [
          "    cluster: \"\(member.clusterName)\"", "      limits:", "        cpu: \"2\"", "        memory: \"2Gi\"",
        ], "\(name)")
      #expect(lines(after).filter { !own.contains($0) } == lines(before), "\(name)")
    }
    await running.close()
  }

  private func lines(_ reply: ManifestReply) -> [String] {
    guard case .bytes(let bytes)? = reply.manifest.first?.content else { return [] }
    return String(decoding: bytes, as: UTF8.self).split(separator: "\n").map(String.init)
  }

  @Test func `A plugin asks for approval before openssl signs, and a later run signs what was approved`()
    async throws
  {
    let folder = try PluginFolder()
    let running = RunningPlugins()
    let plugin = try made("python-approval", in: folder, running: running)
    #expect(plugin.descriptor.settings["keyAlgorithm"] != nil)
    guard case .certIssuer(let make) = plugin.make else {
      Issue.record("it is not an issuer")
      return
    }
    try folder.write("\(folder.root)/approved/infra0-etcd-server", "")
    let toolkit = OpenSSLToolkit(clock: { Self.now })
    let profile = AuthorityProfile(
      commonName: "etcd-ca", commonNameIsSAN: true, keyAlgorithm: .ecdsaP256,
      notBefore: Self.now.advanced(bySeconds: -300), notAfter: Self.now.advanced(bySeconds: 87_600 * 3600))
    let leaf = CertificateProfile(commonName: "infra0", isServer: true, isClient: true, keyAlgorithm: .ecdsaP256)
    var requests = zip(["infra0/etcd/server", "infra0/etcd/peer"], try await toolkit.makeKeys(for: [leaf, leaf])).map {
      IssueRequest(
        id: $0, csr: $1.csr, profile: leaf, notBefore: Self.now.advanced(bySeconds: -300),
        notAfter: Self.now.advanced(bySeconds: 3600))
    }
    let settings = SettingsValue.object(["approvals": .string("approved")])
    var issuer = try make(settings, context(folder))
    let authority = try await issuer.authority(AuthorityRequest(existing: nil, profile: profile)).material
    let first = try await issuer.issue(IssueBatch(authority: authority, requests: requests))
    guard case .issued(let chain)? = first.first(where: { $0.id == requests[0].id })?.answer,
      case .pending(let token, let awaiting)? = first.first(where: { $0.id == requests[1].id })?.answer
    else {
      Issue.record("\(first)")
      return
    }
    _ = try toolkit.verify(chain: chain, against: requests[0], authority: authority.certificate)
    #expect(awaiting == "the file \(folder.root)/approved/infra0-etcd-peer")
    // A later run.
    try folder.write("\(folder.root)/approved/infra0-etcd-peer", "")
    issuer = try make(settings, context(folder))
    requests[1].token = token
    let second = try await issuer.issue(IssueBatch(authority: authority, requests: [requests[1]]))
    guard second.count == 1, case .issued? = second.first?.answer else {
      Issue.record("\(second)")
      return
    }
    await running.close()
  }

  @Test func `A plugin that wraps a missing one says so before anything runs`() throws {
    let folder = try PluginFolder()
    try folder.write("acme.py", "#!/bin/sh\n", mode: 0o755)
    try folder.write(
      "acme.yaml",
      """
      apiVersion: quorate-plugin/v1
      id: acme
      version: 1.0.0
      kinds: [manifestWriter]
      executable: acme.py
      abi: 1.1
      wraps: static-pot
      """)
    let outside = OutsidePlugins(folder.catalog(), loader: folder.loader())
    guard case .manifestWriter(let make)? = outside.with([StaticPod.registration]).last?.make else {
      Issue.record("it is not a manifest writer")
      return
    }
    let error = #expect(throws: PluginError.self) { try make(.object([:]), context(folder)) }
    #expect(error?.why.contains("`static-pot`") == true, "\(String(describing: error))")
  }
}
