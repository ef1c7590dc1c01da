internal import QuorateBundle
internal import QuorateConfiguration
internal import QuoratePKI
internal import QuoratePluginDirectory

/// Asks a configuration's issuer for its CA, which changes nothing: a wrong address, signer or PIN is found before
/// certificates are due.
struct IssuerQuestion {
  let lookup: PluginLookup
  let console: Console

  /// The fault in an outside plugin's answer; nil: there is none, or the configuration has another issuer, or the
  /// cluster has no CA yet and the plugin might make one.
  func finding(of plugin: FoundPlugin) async -> Finding? {
    guard let loaded = lookup.loaded, let spec = loaded.spec, spec.issuer.plugin == plugin.name,
      plugin.manifest?.kinds.contains(.certIssuer) == true
    else { return nil }
    let authority = Self.authority(spec.authority)
    // The issuer has one itself if it keeps the key.
    guard authority != nil || spec.authority.keyAt == .issuer else { return nil }
    let running = RunningPlugins()
    do throws(PluginError) {
      try await ask(loaded, spec, authority, running)
      await running.close()
      return nil
    } catch {
      await running.close()
      return Finding(
        .error, code: "plugin.failed", position: loaded.positions.place(ofSetting: error.setting, of: .certIssuer),
        what: "the issuer \(plugin.name) is not ready to sign", why: error.why, fix: error.fix)
    }
  }

  private func ask(
    _ loaded: LoadedConfiguration, _ spec: ClusterSpec, _ existing: AuthorityMaterial?, _ running: RunningPlugins
  ) async throws(PluginError) {
    let cluster = Invocation((try? ManagedCluster(loaded, nil, lookup.finder)) ?? ManagedCluster(spec), console).cluster
    let registrations = cluster.outsidePlugins(running: running).with(cluster.plugins)
    let found = registrations.first { $0.descriptor.kind == .certIssuer && $0.descriptor.id == spec.issuer.plugin }
    guard case .certIssuer(let make)? = found?.make else { return }
    let issuer = try make(spec.issuer.settings, cluster.pluginContext)
    let now = ThisMachine.moment()
    let profile = AuthorityProfile(
      commonName: "etcd-ca", commonNameIsSAN: true, keyAlgorithm: spec.certificates.keyAlgorithm, notBefore: now,
      notAfter: now.advanced(bySeconds: spec.authority.validitySeconds))
    let named = try await issuer.authority(AuthorityRequest(existing: existing, profile: profile)).material
    let toolkit = OpenSSLToolkit()
    let parsed = try toolkit.parse(certificate: named.certificate)
    guard let existing,
      try toolkit.parse(certificate: existing.certificate).publicKeyFingerprint
        != parsed.publicKeyFingerprint
    else { return }
    throw PluginError(
      plugin: spec.issuer.plugin,
      why: "its CA (\(parsed.commonName ?? "without a name")) is not the one in `ca.certificate`",
      fix: "have it sign with the CA of the configuration, or name its certificate in `ca.certificate`")
  }

  /// The CA of a configuration; nil: its files are not on this machine.
  private static func authority(_ spec: AuthoritySpec) -> AuthorityMaterial? {
    guard let certificate = spec.certificateFile.flatMap({ try? OperatorFiles().read($0) }) else { return nil }
    if spec.keyAt == .issuer { return AuthorityMaterial(certificate: certificate) }
    guard let key = spec.keyFile.flatMap({ try? OperatorFiles().readSecret($0) }) else { return nil }
    return AuthorityMaterial(certificate: certificate, key: key)
  }
}
