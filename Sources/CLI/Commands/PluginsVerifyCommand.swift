internal import ArgumentParser
internal import QuorateBundle
internal import QuoratePluginDirectory
internal import QuoratePluginHost

/// `quorate plugins verify`: whether the plugins are those of the lock file. Nothing of a plugin is run.
struct PluginsVerifyCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "verify", abstract: "Checks plugins from outside against quorate.lock; runs none of them.")

  @OptionGroup var lookup: PluginLookupOptions
  @OptionGroup var outputOptions: OutputOptions

  func run() async throws {
    let console = outputOptions.begin("plugins verify")
    let problems = ProblemReport(console: console)
    let lookup = try lookup.look(console)
    guard let read = lookup.readLock else {
      problems.report(
        Finding(
          .error, code: "plugin.lock", what: "there is no file `\(lookup.lockPath)`",
          fix: "write it: quorate plugins lock\(lookup.arguments)"))
      throw ExitStatus.configuration.code
    }
    for finding in read.findings { problems.report(finding) }
    guard let lock = read.lock else { throw ExitStatus.configuration.code }
    let used = lookup.used
    problems.report(used.errors)
    // Which plugins are used there is not known.
    var wrong = used.errors.count
    for name in Set(lock.plugins.keys).union(used.names).sorted() {
      let fault = await fault(of: name, lookup)
      if fault != nil { wrong += 1 }
      if console.format == .json {
        console.object(
          "plugin",
          [
            ("id", .string(name)), ("version", .optional(lock.plugins[name]?.version)),
            ("matches", .boolean(fault == nil)), ("why", .optional(fault?.description)),
            ("fix", .optional(fault?.fix)),
          ])
      } else if fault == nil {
        console.result("ok        \(name) \(lock.plugins[name]?.version ?? "")")
      }
      if let fault, console.format == .text {
        problems.report(RunFailure(code: "plugin.refused", what: "\(fault)", why: "", fix: fault.fix), now: "")
      }
    }
    if wrong > 0 { throw ExitStatus.configuration.code }
  }

  private func fault(of name: String, _ lookup: PluginLookup) async -> PluginFault? {
    guard let plugin = lookup.catalog.plugin(name) else {
      return PluginFault(
        plugin: name,
        .refused(
          why: "\(lookup.lockPath) has it, but there is no manifest with this name",
          fix: "install it, name its folder with --plugin-dir, or write the file again: quorate plugins lock"
            + lookup.arguments))
    }
    do throws(PluginFault) { _ = try await lookup.loader.sums(of: plugin) } catch { return error }
    return nil
  }
}
