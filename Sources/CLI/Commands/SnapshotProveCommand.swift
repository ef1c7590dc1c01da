internal import ArgumentParser
internal import Glibc
internal import QuorateConfiguration
internal import QuorateCore

/// `quorate snapshot prove`: can a snapshot be restored, and is everything there then.
struct SnapshotProveCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "prove", abstract: "Restores a snapshot into an etcd of its own, and compares; reaches no host.",
    discussion: """
      The snapshot is restored on this machine, as `quorate restore` does it on hosts. An etcd is started with it that only \
      this command can speak to. Its revision, its number of keys and their hash must be those that the snapshot's file has. \
      Then everything is removed again. Exits with 1 if the snapshot is not proven.

      What came out is kept next to the snapshot, with the seconds that it took to fetch and to restore it.

      This machine needs `etcd` and etcdutl (etcdctl before etcd 3.6), in the version that the cluster runs or the next \
      minor one, and room for the snapshot in plain text.

        quorate snapshot prove
        quorate snapshot prove s3://backups/prod/prod-20261129T060459Z.db
        quorate snapshot prove --through 'age -d -i key.txt' backup.db.age
      """)

  @Argument(help: "The snapshot: a file, s3://BUCKET/FOLDER/NAME, or with --store a name. The default is the latest.")
  var name: String?

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var outputOptions: OutputOptions
  @OptionGroup var storing: StoreOptions

  @Option(name: .long, help: "A program, with its arguments, that decrypts the file; a plain one is read as it is.")
  var through: String?

  @Option(
    name: .long,
    help: ArgumentHelp("The program etcd, with its tools next to it. The default is PATH's own.", valueName: "path"))
  var etcd: String?

  /// Which snapshot is meant.
  private enum Wanted {
    case named(String, (spec: ClusterSpec, loaded: LoadedConfiguration)?)
    case latest(of: ClusterSpec, LoadedConfiguration)
  }

  func run() async throws {
    let console = outputOptions.console
    console.begin("snapshot prove")
    let startedAt = Environment.now()
    let wanted: Wanted
    if let name {
      wanted = .named(name, try configuration.loadIfNamed(console))
    } else {
      let (spec, loaded) = try configuration.load(console)
      wanted = .latest(of: spec, loaded)
    }
    let problems = ProblemReport(console: console)
    var now = "no snapshot was tried"
    let proven: (subject: SnapshotProving.Subject, outcome: SnapshotProving.Outcome)
    do throws(RunFailure) {
      var words: [String]?
      if let through { words = try CommandWords.split(through, option: "--through") }
      let subject = try await find(wanted)
      now = "the snapshot is neither proven nor refuted, and nothing of it is left on this machine"
      let proving = SnapshotProving(subject: subject, through: words, etcd: etcd) { text in
        console.progress("\(console.styled("==>", .bold)) \(text)")
      }
      proven = (subject, try await carryOut(proving))
    } catch {
      let isInterrupted = error.subject == .connection(.cancelled)
      problems.report(
        isInterrupted ? .interrupted(fix: "run the same command again") : error, now: now)
      throw console.end(isInterrupted ? ExitStatus.interrupted.code : ExitStatus(of: [error.code]).code)
    }
    let (subject, outcome) = proven
    if let unkept = outcome.unkept {
      problems.report(
        Finding(
          .warning, code: "snapshot.proof-lost", what: "what the trial showed is not kept next to the snapshot",
          why: "\(unkept.what): \(unkept.why)", fix: unkept.fix))
    }
    if let failure = outcome.failure {
      problems.report(
        failure, now: "do not rely on \(subject.title); what was restored from it is gone from this machine again")
      throw console.end(ExitStatus(of: [failure.code]).code)
    }
    SnapshotText(console: console).show(outcome.proof, of: subject.title, seconds: Environment.now() - startedAt)
  }

  /// Proves a snapshot. The first Ctrl-C ends the trial, the second one this program. Nothing is left either way.
  private func carryOut(_ proving: SnapshotProving) async throws(RunFailure) -> SnapshotProving.Outcome {
    let interruption = Interruption(stop: StopSignal(), report: {})
    defer { interruption.end() }
    let trial = Task { () -> Result<SnapshotProving.Outcome, RunFailure> in
      do throws(RunFailure) { return .success(try await proving.prove()) } catch { return .failure(error) }
    }
    interruption.cancelsAtOnce {
      trial.cancel()
      for number in [SIGINT, SIGTERM, SIGHUP] { signal(number, SIG_DFL) }
    }
    return try await trial.value.get()
  }

  private func find(_ wanted: Wanted) async throws(RunFailure) -> SnapshotProving.Subject {
    switch wanted {
    case .named(let name, let named): try find(name, named)
    case .latest(let spec, let loaded): try await latest(of: spec, loaded)
    }
  }

  private func find(_ name: String, _ named: (spec: ClusterSpec, loaded: LoadedConfiguration)?) throws(RunFailure)
    -> SnapshotProving.Subject
  {
    let found = try StoredSnapshot.find(name, in: storing.store) { named ?? configuration.readDefault() }
    if let stored = found.stored {
      return SnapshotProving.Subject(archive: stored.archive, name: stored.name, title: name)
    }
    let path = ConfigurationOptions.absolute(found.path ?? name)
    let slash = path.lastIndex(of: "/") ?? path.startIndex
    let folder = slash == path.startIndex ? "/" : String(path[..<slash])
    return SnapshotProving.Subject(
      archive: SnapshotPlace(folder: folder).archive, name: String(path[slash...].dropFirst()), title: name, path: path)
  }

  private func latest(
    of spec: ClusterSpec, _ loaded: LoadedConfiguration
  ) async throws(RunFailure) -> SnapshotProving.Subject {
    let place = try SnapshotPlace(storing.store, spec: spec, loaded: loaded)
    // The cluster's own folder is made with the first snapshot.
    let isThere = place.folder.map { OperatorFiles().exists($0) } ?? true
    let entries = try await isThere ? place.archive.contents(of: spec.name).entries : []
    let series = SnapshotSeries(of: spec, among: entries.map(\.record))
    guard let file = entries.first(where: { $0.file != nil && series.contains($0.record) })?.file else {
      throw RunFailure(
        code: "snapshot.none", what: "there is no snapshot of \(spec.name) to prove",
        why: "none of this cluster is in \(place.folder ?? "the store")", fix: "take one: quorate snapshot save")
    }
    return SnapshotProving.Subject(
      archive: place.archive, name: file.name, title: file.address,
      path: place.folder == nil ? nil : ConfigurationOptions.absolute(file.address))
  }
}
