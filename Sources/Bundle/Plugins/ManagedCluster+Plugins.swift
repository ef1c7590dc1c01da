internal import QuorateConfiguration
package import QuoratePluginDirectory
internal import QuoratePluginHost

extension ManagedCluster {
  /// The finder for the folders that the specification was read with.
  package var specFinder: PluginFinder {
    var finder = finder
    let own = loaded?.pluginFolders ?? []
    (finder.folders, finder.readsEnvironment) = (spec.pluginFolders, false)
    finder.arguments = PluginFinder.arguments(
      file: loaded?.positions.values.first?.value.file, folders: spec.pluginFolders.filter { !own.contains($0) })
    return finder
  }

  package var pluginContext: PluginContext {
    PluginContext(
      baseFolder: baseFolder, secrets: secrets, log: { emit(.plugin(PluginNote(nil, .info, $0))) },
      progress: { emit(.plugin(PluginNote(nil, .progress, $0))) })
  }

  /// The plugins from outside that the specification names.
  ///
  /// - Parameters:
  ///   - choices: Further choices, made by single stages.
  ///   - running: Records each plugin that is made, to be closed at the end.
  package func outsidePlugins(and choices: [PluginChoice] = [], running: RunningPlugins) -> OutsidePlugins {
    let names = Set((spec.choices.map(\.choice) + choices).map(\.plugin))
    let finder = specFinder
    var outside = finder.outside(names: names, lock: spec.pluginLock, running: running) {
      emit(.plugin(PluginNote($0, $1)))
    }
    // A configuration that was just read was refused because of them; a saved plan may be carried out without them.
    outside.refuse(names, becauseOf: finder.catalog(names: names).folders)
    return outside
  }

  /// Why a plugin would not be loaded, as far as its files say it; nil: it would, or it is linked in.
  package func loadError(of name: String, as kind: PluginKind) async -> PluginError? {
    let finder = specFinder
    guard !finder.isOwn(name), let plugin = finder.catalog(names: [name]).plugin(name, as: kind) else { return nil }
    do throws(PluginFault) { try await finder.loader(lock: spec.pluginLock).check(plugin) } catch {
      return error.pluginError
    }
    return nil
  }

  /// Whether every host is a folder of this machine, so that a host without a `root` would be this machine itself.
  var hostsAreFolders: Bool { plugins.map(\.descriptor).plugin(spec.transport.plugin, has: .runsOnThisMachine) }
}

extension ClusterSpec {
  /// The plugins that are chosen, as what.
  package var choices: [(kind: PluginKind, choice: PluginChoice)] {
    var choices: [(kind: PluginKind, choice: PluginChoice)] = [
      (.transport, transport), (.certIssuer, issuer), (.serviceManager, serviceManager),
      (.manifestWriter, manifestWriter),
    ]
    if let snapshotStore { choices.append((.snapshotStore, snapshotStore)) }
    return choices
  }
}

extension OutsidePlugins {
  /// An error about an unusable plugin that says why, instead of that it does not exist.
  package func explained(_ error: PluginError) -> PluginError {
    guard !registrations.contains(where: { $0.descriptor.id == error.plugin }),
      let refused = refused.first(where: { $0.id == error.plugin })
    else { return error }
    return PluginError(plugin: error.plugin, why: refused.why, fix: refused.fix, setting: error.setting)
  }
}
