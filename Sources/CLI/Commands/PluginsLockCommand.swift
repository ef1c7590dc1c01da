internal import ArgumentParser
internal import QuorateConfiguration
internal import QuorateBundle
internal import QuoratePluginDirectory
internal import QuoratePluginHost

/// `quorate plugins lock`: writes the sums of plugins from outside.
struct PluginsLockCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "lock", abstract: "Writes quorate.lock: the checksums that plugins from outside must have.",
    discussion: """
      Without names, it has the plugins that the configuration uses, and no others. With names, these are added to \
      what is there. The file is written next to the configuration; from then on, only plugins that are in it are \
      loaded. Checksums for other machines stay as long as the plugin's version and manifest do.
      """)

  @Argument(help: "The plugins. The default is those that the configuration uses.") var names: [String] = []

  @OptionGroup var lookup: PluginLookupOptions
  @OptionGroup var outputOptions: OutputOptions

  func run() async throws {
    let console = outputOptions.begin("plugins lock")
    let problems = ProblemReport(console: console)
    let lookup = try lookup.look(console)
    var used: [String] = []
    if names.isEmpty {
      guard lookup.loaded != nil else {
        problems.report(
          Finding(
            .error, code: "usage.nothing-to-lock", what: "there is no configuration that says which plugins are used",
            fix: "name it with -f, or name the plugins"))
        throw ExitStatus.usage.code
      }
      let errors: [Finding]
      (used, errors) = lookup.used
      // Plugins that are not seen would be removed from the file.
      problems.report(errors, now: lookup.lockState)
      guard errors.isEmpty else { throw ExitStatus.configuration.code }
    }
    let earlier = try Self.earlier(lookup, problems)
    var lock = PluginLock(path: lookup.lockPath, plugins: names.isEmpty ? [:] : earlier.plugins)
    // The present files are checked and written, not the earlier checksums.
    var loader = lookup.loader
    loader.sums = .none
    for name in names.isEmpty ? used : names {
      guard let plugin = try lookup.find(name, console) else {
        if !names.isEmpty { console.progress("\(name) is built in, and needs no checksum.") }
        continue
      }
      do throws(PluginFault) {
        let sums = try await loader.sums(of: plugin)
        let version = plugin.manifest?.version ?? ""
        var entry = PluginLock.Entry(version: version, manifest: sums.manifest, files: [:])
        if let old = earlier.plugins[name], old.manifest == sums.manifest { entry.files = old.files }
        entry.files[PluginLock.machine] = sums.file
        lock.plugins[name] = entry
      } catch {
        problems.report(
          RunFailure(code: "plugin.refused", what: "\(error)", why: "", fix: error.fix),
          now: lookup.lockState)
        throw ExitStatus.configuration.code
      }
    }
    try finish(lock, earlier, isNew: lookup.existingLock == nil, console)
  }

  /// The existing lock file; an empty one if there is none, or if it cannot be read and is replaced.
  private static func earlier(_ lookup: PluginLookup, _ problems: ProblemReport) throws -> PluginLock {
    guard let read = lookup.readLock else { return PluginLock(path: lookup.lockPath) }
    for finding in read.findings {
      var finding = finding
      finding.severity = .warning
      finding.fix = "it is written again"
      problems.report(finding)
    }
    return read.lock ?? PluginLock(path: lookup.lockPath)
  }

  private func finish(_ lock: PluginLock, _ earlier: PluginLock, isNew: Bool, _ console: Console) throws {
    if lock.plugins.isEmpty, isNew {
      console.progress("No plugin from outside is used; nothing was written.")
    } else if lock != earlier || isNew {
      do throws(RunFailure) { try lock.write() } catch {
        ProblemReport(console: console).report(error, now: "")
        throw ExitStatus.failed.code
      }
    }
    let all = Set(lock.plugins.keys).union(earlier.plugins.keys).sorted()
    for name in all {
      let state =
        switch (earlier.plugins[name], lock.plugins[name]) {
        case (nil, _?): "added"
        case (_?, nil): "removed"
        case (let old, let new): old == new ? "unchanged" : "changed"
        }
      let entry = lock.plugins[name] ?? earlier.plugins[name]
      if console.format == .json {
        console.object(
          "lock",
          [
            ("id", .string(name)), ("version", .optional(entry?.version)), ("state", .string(state)),
            ("manifest", .optional(lock.plugins[name]?.manifest)),
            ("file", .optional(lock.plugins[name]?.files[PluginLock.machine])),
          ])
      } else {
        console.result("\(state.padded(to: 9)) \(name) \(entry?.version ?? "")")
      }
    }
  }
}
