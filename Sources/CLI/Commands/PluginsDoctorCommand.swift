internal import ArgumentParser
internal import QuorateBundle
internal import QuoratePluginDirectory
internal import QuoratePluginHost

/// `quorate plugins doctor`: faults of outside plugins, and what to do about them.
struct PluginsDoctorCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "doctor", abstract: "Says what is wrong with plugins from outside, and how to fix it.",
    discussion: """
      Looks into every folder, reads every manifest, checks who owns the files and what quorate.lock says, and loads \
      each plugin in its own process to see what it is. If there is a configuration, its issuer is asked for its CA \
      too, which changes nothing. Exit status 1 if something is wrong.
      """)

  @OptionGroup var lookup: PluginLookupOptions
  @OptionGroup var outputOptions: OutputOptions

  func run() async throws {
    let console = outputOptions.begin("plugins doctor")
    let problems = ProblemReport(console: console)
    let lookup = try lookup.look(console)
    var errors = 0
    func tell(_ finding: Finding) {
      if finding.severity == .error { errors += 1 }
      problems.report(finding)
    }
    let catalog = lookup.catalog
    for folder in catalog.folders {
      let state =
        switch (folder.isRead, folder.place.path.hasPrefix("/"), folder.exists) {
        case (true, _, _): "\(folder.count) manifest\(folder.count == 1 ? "" : "s")"
        case (_, false, _): "not searched"
        case (_, _, true): "cannot be read"
        default: "not there"
        }
      if console.format == .json {
        console.object(
          "folder",
          [
            ("path", .string(folder.place.path)), ("origin", .string(folder.place.origin.rawValue)),
            ("exists", .boolean(folder.exists)), ("manifests", .integer(folder.count)),
          ])
      } else {
        console.result("folder  \(folder.place.path) (\(folder.place.origin.phrase)): \(state)")
      }
      for finding in folder.findings { tell(finding) }
    }
    for finding in lookup.readLock?.findings ?? [] { tell(finding) }
    let known = Set(catalog.folders.flatMap(\.findings))
    for plugin in catalog.plugins {
      for finding in plugin.findings where !known.contains(finding) { tell(finding) }
      switch plugin.state {
      case .refused: say(plugin, "refused", console, hasError: true)
      case .shadowed(let path): say(plugin, "shadowed by \(path)", console)
      case .quarantined(let entry):
        say(plugin, "quarantined", console, hasError: true)
        tell(
          Finding(
            .error, code: "plugin.quarantined", what: "the plugin \(plugin.name) is not loaded", why: entry.sentence,
            fix: entry.fix(plugin.name, lookup.arguments)))
      case .usable where lookup.isUnused(plugin): say(plugin, "not used, and not in \(PluginLock.fileName)", console)
      case .usable:
        if let fault = await fault(of: plugin, lookup, console) {
          say(plugin, "refused", console, hasError: true)
          tell(Finding(.error, code: "plugin.refused", what: "\(fault)", fix: fault.fix))
        } else if let finding = await IssuerQuestion(lookup: lookup, console: console).finding(of: plugin) {
          say(plugin, "does not name its CA", console, hasError: true)
          tell(finding)
        } else {
          say(plugin, "loads", console)
        }
      }
    }
    if console.format == .json {
      console.object("summary", [("errors", .integer(errors))])
    } else {
      console.result(
        errors == 0 ? "Nothing is wrong." : errors == 1 ? "1 thing is wrong." : "\(errors) things are wrong.")
    }
    if errors > 0 { throw ExitStatus.failed.code }
  }

  /// - Parameter hasError: Whether an error says it too, which is enough for a reader.
  private func say(_ plugin: FoundPlugin, _ state: String, _ console: Console, hasError: Bool = false) {
    if console.format == .json {
      console.object(
        "plugin",
        [
          ("id", .string(plugin.name)), ("version", .optional(plugin.manifest?.version)),
          ("manifest", .string(plugin.path)), ("state", .string(state)),
        ])
    } else if !hasError {
      console.result("plugin  \(plugin.name) \(plugin.manifest?.version ?? "") (\(plugin.path)): \(state)")
    }
  }

  private func fault(of plugin: FoundPlugin, _ lookup: PluginLookup, _ console: Console) async -> PluginFault? {
    for kind in plugin.manifest?.kinds ?? [] {
      do throws(PluginFault) {
        _ = try await lookup.loader.identity(of: plugin, as: kind) { console.tell(plugin.name, $0) }
      } catch { return error }
    }
    return nil
  }
}
