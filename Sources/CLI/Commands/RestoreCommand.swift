internal import QuorateBackups
internal import ArgumentParser
internal import QuorateConfiguration
internal import QuorateCore

/// `quorate restore`: the whole cluster from one snapshot.
struct RestoreCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "restore", abstract: "Restores the whole cluster, or single objects, from one snapshot.",
    discussion: """
      The snapshot is checked, copied to every host and restored there next to the data, while the members keep \
      running. Then all members are stopped, their old data is kept (member.before-ID in the data folder), and they \
      start as a new cluster with its own token. At the end members, revision and hashes are compared.

      Everything written after the snapshot is lost. You are asked to type the cluster's name; --cluster NAME answers \
      in advance.

      To finish an interrupted run, run the same command again; --undo reverses it.

      A snapshot in a store is first brought to this machine, to where `quorate snapshot save` keeps its own. With \
      --install, new hosts first get the programs that they lack.

      With --only or --namespace, nothing is lost and no member is stopped: single objects of Kubernetes that no \
      longer exist are put back into the running cluster. What exists is left as it is. For one object, give --only \
      configmaps/shop/prices. With a slash at its end, --only configmaps/shop/ is all of that kind there. For a whole \
      namespace, give --namespace shop.

      The members' own tools do the restore: etcdutl, or etcdctl before etcd 3.6, in the version that the members run. \
      They are the host's own, or those in etcd's image in the host's container runtime.
      """)

  @Argument(help: "The snapshot: a file, s3://BUCKET/FOLDER/NAME, or a name in the store.")
  var file: String?

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions
  @OptionGroup var execution: ExecutionOptions
  @OptionGroup var installation: InstallationOptions
  @OptionGroup var storing: StoreOptions

  @Option(name: .long, help: "A program, with its arguments, that decrypts the file; no shell is involved.")
  var through: String?

  @Option(
    name: .long,
    help: """
      Raise the revision by this much, so that watching clients read everything again; 0 leaves it as it is. The \
      default is 1000000000, if the hosts' tools can do it.
      """
  )
  var bumpRevision: Int64?

  @Option(
    name: .long, defaultAsFlag: SurvivorRescue.most, parsing: .next,
    help:
      "If no quorum is left: restore what this one member has, from a copy of its data. It is kept as a snapshot too."
  )
  var fromMember: String?

  @Flag(name: .long, help: "Restore the snapshot although it is of another cluster.")
  var allowOtherCluster = false

  @Flag(name: .long, help: "Restore a whole snapshot although its record (FILE.json) describes something else.")
  var ignoreRecord = false

  @Flag(name: .long, help: "Undo a restore that was interrupted.")
  var undo = false

  @Option(name: .long, help: "The cluster's name, instead of typing it when asked.")
  var cluster: String?

  @Option(
    name: .long,
    help: """
      Put back only this, where it no longer exists: KIND/NAMESPACE/NAME, or a key in etcd. With a slash at its end, \
      all below it. May be given more than once.
      """
  )
  var only: [String] = []

  @Option(name: .long, help: "Likewise, this namespace with the objects in it; may be given more than once.")
  var namespace: [String] = []

  @Option(name: .long, help: "What the keys of objects begin with: kube-apiserver's --etcd-prefix, else /registry.")
  var prefix: String?

  /// The single objects that are put back; nil: the whole cluster is restored.
  private var selection: ObjectSelection? {
    only.isEmpty && namespace.isEmpty
      ? nil : ObjectSelection(names: only, namespaces: namespace.separatedAtCommas, prefix: prefix ?? "/registry")
  }

  func validate() throws {
    if storing.store != nil, file == nil { throw ValidationError("--store says where a snapshot is: name it too.") }
    if undo, fromMember != nil || file != nil || through != nil || bumpRevision != nil {
      throw ValidationError("--undo takes no snapshot: it puts back what was there before.")
    }
    if fromMember != nil, file != nil || through != nil {
      throw ValidationError("--from-member takes no snapshot: it takes one itself.")
    }
    if !undo, file == nil, fromMember == nil {
      throw ValidationError("Name a snapshot, or give --from-member or --undo.")
    }
    if allowOtherCluster || ignoreRecord, file == nil {
      throw ValidationError("--allow-other-cluster and --ignore-record are about a snapshot: name it too.")
    }
    if let bumpRevision, bumpRevision < 0 { throw ValidationError("--bump-revision takes 0 or more.") }
    if installation.install || installation.bundle != nil, undo || selection != nil {
      throw ValidationError("--install and --bundle are for restoring the whole cluster onto new hosts.")
    }
    guard let selection else {
      if prefix != nil { throw ValidationError("--prefix says where the objects of --only and --namespace are.") }
      return
    }
    if undo || fromMember != nil || bumpRevision != nil || cluster != nil {
      throw ValidationError(
        "--undo, --from-member, --bump-revision and --cluster are for the whole cluster, not for single objects.")
    }
    if let fault = selection.fault { throw ValidationError("These objects cannot be put back: \(fault).") }
  }

  func run() async throws {
    let console = outputOptions.console
    console.begin("restore")
    let (configured, loaded) = try configuration.load(console)
    var spec = configured
    spec.installation = installation.source(besides: configured.installation)
    if let cluster, cluster != spec.name {
      ProblemReport(console: console).report(
        RunFailure(
          code: "usage.cluster", what: "--cluster is \(cluster), but the configuration is for \(spec.name)",
          why: "only its own name confirms that a cluster is restored", fix: "check which configuration is meant"),
        now: "nothing was changed on any host")
      throw ExitStatus.usage.code
    }
    if let selection, let named = self.file {
      return try await putBack(selection, from: named, spec, loaded, console)
    }
    let secrets = connection.secrets
    var request = PlanRequest.undoRestore
    var source: SnapshotSource?
    var (file, confirmed) = (file, cluster)
    var continuation: String?
    var execution = execution
    if let fromMember {
      let survivor = SurvivorRescue(
        wanted: fromMember, spec: spec, loaded: loaded, console: console, connection: connection, secrets: secrets,
        confirmed: cluster)
      let rescued = try await survivor.snapshot()
      (file, confirmed) = (rescued, spec.name)
      // The other members' data is kept on their hosts.
      execution.noBackup = true
      console.progress("No further snapshot is taken: this one is kept at \(rescued)")
      // That member may have nothing more to take a snapshot of.
      continuation =
        "quorate restore \(ShellWord.quoted(rescued))" + (bumpRevision.map { " --bump-revision \($0)" } ?? "")
    }
    if let named = file {
      do throws(RunFailure) {
        let snapshot = try await checked(named, spec, loaded, console)
        (request, source) = (snapshot.request(bumpRevision: bumpRevision), snapshot.input.source)
      } catch {
        ProblemReport(console: console).report(error, now: "this run changed nothing on any host")
        throw ExitStatus(of: [error.code]).code
      }
    }
    try await PlanApplication.carryOut(
      "restore", request, spec: spec, loaded: loaded, console: console, connection: connection, secrets: secrets,
      execution: execution, snapshot: source, confirmed: confirmed, continuation: continuation,
      next: next(spec))
  }

  /// Puts single objects back into the running cluster.
  private func putBack(
    _ selection: ObjectSelection, from file: String, _ spec: ClusterSpec, _ loaded: LoadedConfiguration,
    _ console: Console
  ) async throws {
    let request: PlanRequest
    let objects: SelectedObjects
    do throws(RunFailure) {
      let snapshot = try await checked(file, spec, loaded, console)
      objects = try await snapshot.select(selection)
      request = .restoreObjects(objects, selection, from: snapshot.origin)
    } catch {
      ProblemReport(console: console).report(error, now: "nothing was changed on any host")
      throw ExitStatus(of: [error.code]).code
    }
    try await PlanApplication.carryOut(
      "restore", request, spec: spec, loaded: loaded, console: console, connection: connection, execution: execution,
      objects: objects, next: "look at the objects with kubectl")
  }

  /// The snapshot on this machine, once it is found whole.
  private func checked(
    _ name: String, _ spec: ClusterSpec, _ loaded: LoadedConfiguration, _ console: Console
  ) async throws(RunFailure) -> SnapshotToRestore {
    let snapshot = try await SnapshotToRestore(
      try SnapshotInput.find(name, in: storing.store, through: through) { (spec: spec, loaded: loaded) }, into: spec,
      allowing: .init(otherCluster: allowOtherCluster, ignoringRecord: ignoreRecord),
      folder: { () throws(RunFailure) in try SnapshotPlace.ownFolder(of: spec.name) }, report: console.backupReport)
    let contents = snapshot.checked.contents
    console.backupReport(
      .step("Snapshot \(snapshot.input.path): revision \(contents.revision), hash \(contents.hashText), complete"))
    return snapshot
  }

  /// What is left to do: Kubernetes keeps what it read from the cluster before (kubernetes/kubernetes#107457).
  private func next(_ spec: ClusterSpec) -> String {
    let status = "quorate status\(configuration.arguments)"
    guard spec.apiserverClient != .none else { return status }
    let parts = (spec.controlPlane.isEmpty ? "the control plane, then " : "") + "kubelets and kube-proxy"
    return "restart \(parts), if Kubernetes uses this cluster; then \(status)"
  }
}
