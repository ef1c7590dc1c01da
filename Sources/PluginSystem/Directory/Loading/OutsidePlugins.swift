public import QuorateConfiguration
public import QuoratePlan
public import QuoratePluginHost
internal import QuoratePluginMessages

/// The external plugins of a run: registrations like those of the bundled ones, and why some could not be registered.
public struct OutsidePlugins: Sendable {
  /// Those that can be used, one for each kind that a plugin can be.
  public var registrations: [PluginRegistration]
  /// Those that cannot.
  public var refused: [RefusedPlugin]
  /// Those among the registrations that wrap a bundled plugin, which ``with(_:)`` gives them.
  private var wrappers: [Wrapper] = []

  /// A plugin that wraps a bundled one.
  private struct Wrapper: Sendable {
    var id: String
    var kind: PluginKind
    var wrapped: String
    var remote: OutsideFactories.MakeRemote
  }

  /// Makes registrations. Nothing is loaded before a plugin's first call.
  ///
  /// - Parameters:
  ///   - catalog: What was found.
  ///   - loader: Loads it.
  ///   - running: Records each plugin that is made; the user of the plugins closes them at the end.
  ///   - tell: Receives a plugin's log lines, with its name, on any thread.
  public init(
    _ catalog: PluginCatalog, loader: PluginLoader, running: RunningPlugins = RunningPlugins(),
    tell: @escaping @Sendable (String, PluginLogLine) -> Void = { _, _ in }
  ) {
    registrations = []
    refused = []
    for plugin in catalog.plugins {
      switch plugin.state {
      case .shadowed: continue
      case .refused:
        refused.append(
          RefusedPlugin(
            id: plugin.name, kinds: plugin.manifest?.kinds ?? [],
            why: plugin.findings.filter { $0.severity == .error }.sentence,
            fix: "quorate plugins doctor\(loader.arguments) says what to do about each"))
      case .quarantined(let entry):
        refused.append(
          RefusedPlugin(
            id: plugin.name, kinds: plugin.manifest?.kinds ?? [], why: entry.sentence,
            fix: entry.fix(plugin.name, loader.arguments)))
      case .usable: add(plugin, loader, running, tell)
      }
    }
  }

  /// The bundled plugins and these. An external plugin, usable or not, shadows the bundled plugin of the same name and
  /// kind.
  public func with(_ bundled: [PluginRegistration]) -> [PluginRegistration] {
    let outside = registrations
    return bundled.filter { own in
      let descriptor = own.descriptor
      let isReplaced = outside.contains {
        $0.descriptor.id == descriptor.id && $0.descriptor.kind == descriptor.kind
      }
      let isRefused = refused.contains {
        $0.id == descriptor.id && ($0.kinds.isEmpty || $0.kinds.contains(descriptor.kind))
      }
      return !isReplaced && !isRefused
    }
      + outside.map { own in
        var own = own
        let replaced = bundled.first {
          $0.descriptor.id == own.descriptor.id && $0.descriptor.kind == own.descriptor.kind
        }
        own.descriptor.capabilities = replaced?.descriptor.capabilities ?? []
        let wrapper = wrappers.first { $0.id == own.descriptor.id && $0.kind == own.descriptor.kind }
        return wrapper.map { Self.registration(own, $0, bundled) } ?? own
      }
  }

  /// A plugin that wraps a bundled one, with that one's settings besides its own.
  private static func registration(
    _ own: PluginRegistration, _ wrapper: Wrapper, _ bundled: [PluginRegistration]
  ) -> PluginRegistration {
    let ofKind = bundled.filter { $0.descriptor.kind == wrapper.kind }
    guard let found = ofKind.first(where: { $0.descriptor.id == wrapper.wrapped }) else { return own }
    var descriptor = own.descriptor
    let inner = found.descriptor
    descriptor.settings.keys += inner.settings.keys.filter { descriptor.settings[$0.name] == nil }
    descriptor.manifestForm = descriptor.manifestForm ?? inner.manifestForm
    descriptor.capabilities = inner.capabilities
    descriptor.keepsAuthorityKey = inner.keepsAuthorityKey
    descriptor.needsAuthorityCertificate = inner.needsAuthorityCertificate
    return PluginRegistration(
      descriptor: descriptor, make: OutsideFactories.factory(wrapping: found, remote: wrapper.remote))
  }

  /// Refuses plugins, even bundled ones with their names, if a folder that was named cannot be used: its plugins must
  /// not be replaced silently.
  ///
  /// - Parameters:
  ///   - names: The plugins that are chosen.
  ///   - folders: What was searched for them.
  public mutating func refuse(_ names: Set<String>, becauseOf folders: [SearchedFolder]) {
    let errors = folders.filter(\.place.origin.isNamed).flatMap(\.findings).filter { $0.severity == .error }
    guard !errors.isEmpty else { return }
    registrations.removeAll { names.contains($0.descriptor.id) }
    refused.removeAll { names.contains($0.id) }
    let why = errors.map(\.what).joined(separator: "; ")
    for name in names.sorted() {
      refused.append(
        RefusedPlugin(
          id: name,
          why: "it was chosen when the plugin folder was different, and that folder cannot be used now: \(why)",
          fix: "restore the folder, or make the plan again"))
    }
  }

  private mutating func add(
    _ plugin: FoundPlugin, _ loader: PluginLoader, _ running: RunningPlugins,
    _ tell: @escaping @Sendable (String, PluginLogLine) -> Void
  ) {
    guard let manifest = plugin.manifest else { return }
    for kind in manifest.kinds {
      let descriptor = manifest.descriptor(as: kind)
      let remote: OutsideFactories.MakeRemote = { settings, context in
        let remote = RemotePlugin(
          name: plugin.name,
          setup: PluginSetup(
            kind: kind, settings: manifest.settings.delivered(settings, from: context.baseFolder),
            baseFolder: context.baseFolder),
          deadline: manifest.limits.answer
        ) { () throws(PluginFault) in
          try await loader.start(plugin, as: kind, secrets: context.secrets) { tell(plugin.name, $0) }
        }
        running.add(remote)
        return remote
      }
      var factory = OutsideFactories.factory(of: kind, remote: remote)
      if let wrapped = manifest.wraps, ![.transport, .snapshotStore].contains(kind) {
        wrappers.append(Wrapper(id: plugin.name, kind: kind, wrapped: wrapped, remote: remote))
        // This remains if no bundled plugin has the name.
        factory = OutsideFactories.refusal(of: kind, plugin.name, wrapping: wrapped)
      }
      registrations.append(PluginRegistration(descriptor: descriptor, make: factory))
    }
  }
}
