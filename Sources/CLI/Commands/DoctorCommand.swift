internal import ArgumentParser
internal import QuorateBundle

/// `quorate doctor`: why etcd is slow.
struct DoctorCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "doctor", abstract: "Finds out why etcd is slow: disks, network, processors, the database.",
    usage: """
      quorate doctor [<options>]
      quorate doctor ubuntu@10.0.0.6 ubuntu@10.0.0.7 ubuntu@10.0.0.8 [<options>]
      """,
    discussion: """
      Watches the members and their hosts for some seconds, and prints causes, the worst first. It changes nothing. With \
      hosts instead of a configuration it reads any cluster, also kubeadm's stacked etcd and kubespray's.

      To see what fills the database, it copies a snapshot to a private folder of this machine, and removes it again.

      Exits with 1 if a member or the cluster does not serve, and with 2 if it is slow or at risk.
      """)

  @Argument(help: "A member's host, [USER@]HOST[:PORT]. The default is the configuration's hosts.")
  var hosts: [String] = []

  @Option(name: .long, help: ArgumentHelp("How long to watch. The default is 5s.", valueName: "time"))
  var watch: SecondsArgument?

  @Option(name: .long, help: ArgumentHelp("Also write the diagnosis as one page, with charts.", valueName: "file"))
  var html: String?

  @Flag(name: .long, help: "Instead, test how fast the disks sync, on hosts where no member runs.")
  var disk = false

  @Flag(name: .long, help: "Instead, check the etcd controls of the CIS benchmark, and whether Secrets are encrypted.")
  var security = false

  @Option(name: .long, help: ArgumentHelp("Read this snapshot, and take none.", valueName: "file"))
  var snapshot: String?

  @Flag(name: .long, help: "Read no snapshot: no data leaves the hosts.")
  var noSnapshot = false

  @OptionGroup var login: LoginOptions
  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions

  func validate() throws {
    if disk && security || (disk || security) && (html != nil || watch != nil) {
      throw ValidationError("--disk and --security each run alone, without --html or --watch.")
    }
    if snapshot != nil && noSnapshot || disk && (snapshot != nil || noSnapshot) {
      throw ValidationError("Give one of --snapshot, --no-snapshot and --disk.")
    }
    if let watch, !(2...600).contains(watch.seconds) { throw ValidationError("--watch takes 2s to 10m.") }
    if let html, let fault = ThisMachine.whyNotWritable(html) {
      throw ValidationError("--html: cannot write \(html): \(fault).")
    }
    if hosts.isEmpty, login.isGiven {
      throw ValidationError("--transport, --identity-file, --become and --with are for hosts that you name.")
    }
    guard !hosts.isEmpty else { return }
    if configuration.isNamed { throw ValidationError("Name hosts or a configuration, but not both.") }
    _ = try login.transportChoice(try LoginOptions.logins(of: hosts), plugins: configuration.plugins)
  }

  func run() async throws {
    let console = outputOptions.begin("doctor")
    let invocation = Invocation(try cluster(console), console, connection)
    let text = DiagnosisText(invocation: invocation)
    if disk { return try await invocation.call { try text.show(try await $0.testDisks()) } }
    if security {
      return try await invocation.call { try text.show(try await $0.checkSecurity(reading: reading(.always))) }
    }
    let diagnosis = try await invocation.call(summarizes: true) {
      try await $0.diagnose(for: .seconds(watch?.seconds ?? 5), reading: reading(html == nil ? .ifQuick : .always))
    }
    try await invocation.call { cluster in
      text.show(diagnosis)
      if let html { try write(diagnosis, of: cluster.spec.name, to: html, console) }
      try text.end(diagnosis)
    }
  }

  private func cluster(_ console: Console) throws -> ManagedCluster {
    guard !hosts.isEmpty else { return try configuration.load(console) }
    let (logins, plugins) = (try LoginOptions.logins(of: hosts), configuration.plugins)
    return ManagedCluster(
      logins: logins, transport: try login.transportChoice(logins, plugins: plugins), finder: plugins.finder())
  }

  private func reading(_ usual: ManagedCluster.SnapshotReading) -> ManagedCluster.SnapshotReading {
    noSnapshot ? .never : snapshot.map { .of(SnapshotReference($0)) } ?? usual
  }

  private func write(_ diagnosis: Diagnosis, of cluster: String, to path: String, _ console: Console) throws {
    // Without a configuration, the name says nothing about which cluster it is.
    let runs = (hosts.isEmpty ? PastRun.all() : []).filter { $0.cluster == cluster }.compactMap { run in
      run.startedAt.flatMap(Instant.init).map { (time: $0, text: "quorate \(run.command ?? ""): \(run.ending)") }
    }
    let name = hosts.isEmpty ? cluster : "on " + diagnosis.members.map(\.name).joined(separator: ", ")
    let page = DiagnosisPage(diagnosis, cluster: name, runs: runs)
    do { try OperatorFiles().replace(SecretBytes(Array(page.text.utf8)), at: path, mode: 0o644) } catch {
      var failure = error
      failure.fix = "give --html a file in a folder that exists, and that you may write to"
      throw failure
    }
    console.progress("Wrote \(path).")
  }
}
