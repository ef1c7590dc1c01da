internal import QuorateConfiguration
public import QuorateCore
internal import QuoratePluginDirectory

extension ManagedCluster {
  /// Checks what reading the configuration does not: the files that it names, what plugins say against their settings,
  /// and whether those from outside would be loaded. It reaches no host.
  public func validate() async -> [Finding] {
    let name = spec.issuer.plugin
    let issuer = specFinder.catalog(names: [name]).plugin(name, as: .certIssuer)?.manifest
    let files = loaded.map { ConfiguredFiles(spec, $0, makesAuthority: issuer?.needsAuthorityKey != true).findings }
    return (files ?? []) + (await pluginRefusals())
  }

  private func pluginRefusals() async -> [Finding] {
    var choices = [(spec, nil as String?)]
    for pipeline in pipelines {
      for part in pipeline.parts {
        guard case .stage(let stage) = part, stage.issuer != nil || stage.transport != nil else { continue }
        var own = spec
        own.issuer = stage.issuer ?? spec.issuer
        own.transport = stage.transport ?? spec.transport
        choices.append((own, "the stage `\(stage.id.rawValue)` of the pipeline `\(pipeline.name)`"))
      }
    }
    let chosen = choices.flatMap { [$0.0.issuer, $0.0.transport] }
    // No plugin is started: it is asked nothing.
    let registrations = outsidePlugins(and: chosen, running: RunningPlugins()).with(plugins)
    var known: Set<PluginError> = []
    var findings: [Finding] = []
    for (choice, place) in choices {
      var refusals = PluginSet.refusals(of: choice, from: registrations, context: pluginContext)
      for (kind, plugin) in choice.choices {
        guard let error = await loadError(of: plugin.plugin, as: kind) else { continue }
        refusals.append((kind, error))
      }
      for (kind, error) in refusals where known.insert(error).inserted {
        findings.append(
          Finding(
            .error, code: "plugin.refused",
            position: place == nil ? loaded?.positions.place(ofSetting: error.setting, of: kind) : nil,
            what: "the plugin \(error.plugin) cannot be used" + (place.map { " in \($0)" } ?? ""), why: error.why,
            fix: error.fix))
      }
    }
    return findings
  }
}
