internal import ArgumentParser
internal import QuorateBundle

/// `quorate export prometheus`: where to scrape, and when to alert.
struct ExportPrometheusCommand: ClusterCommand {
  static let configuration = CommandConfiguration(
    commandName: "prometheus", abstract: "Writes Prometheus' scrape configuration and alert rules; reaches no host.",
    discussion: """
      Set `etcd: {metrics: network}` and apply it first, so that the members serve their metrics on their own addresses. \
      The scraper needs no certificate. Run this again after the members have changed.
      """)

  @Option(name: .long, help: ArgumentHelp("The folder for the two files.", valueName: "folder"))
  var to = "prometheus"

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var outputOptions: OutputOptions

  func run() async throws {
    let invocation = try begin("export prometheus")
    let (console, export) = (invocation.console, PrometheusFiles(of: invocation.cluster.spec))
    invocation.tell([export.finding].compactMap(\.self))
    let paths = try await invocation.call(summarizes: true, now: "nothing was written") { _ in try export.write(to: to)
    }
    guard console.format == .json else { return console.result("Wrote \(paths.joined(separator: " and ")).") }
    console.object("summary", [("outcome", .string("done")), ("files", .strings(paths))])
  }
}
