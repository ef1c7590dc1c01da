internal import QuorateBackups
internal import ArgumentParser
internal import QuorateConfiguration
internal import QuorateBundle

/// `quorate restore`: the whole cluster from one snapshot.
struct RestoreCommand: ChangingCommand {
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
    name: .long, defaultAsFlag: RestoreCommand.mostData, parsing: .next,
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

  /// What `--from-member` means if it names no member.
  private static let mostData = "the one that has the most"

  /// The single objects that are put back; nil: the whole cluster is restored.
  private var selection: ObjectSelection? {
    only.isEmpty && namespace.isEmpty
      ? nil : ObjectSelection(names: only, namespaces: namespace.separatedAtCommas, prefix: prefix ?? "/registry")
  }

  func validate() throws {
    if execution.out != nil || execution.plan != nil {
      throw ValidationError("The plan of a restore cannot be saved; --dry-run prints it.")
    }
    if execution.dryRun, fromMember != nil {
      throw ValidationError("--from-member has no dry run: its plan is made from a snapshot that it takes first.")
    }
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
    let invocation = try prepare("restore", installing: installation)
    let spec = invocation.cluster.spec
    let confirmation = Confirmation(
      invocation.console, cluster: spec.name, yes: execution.yes, asksForName: selection == nil, hasName: cluster != nil
    )
    try await invocation.change(execution, confirmation: confirmation, next: next(spec)) { managed in
      if let cluster, cluster != spec.name {
        throw RunFailure(
          code: "usage.cluster", what: "--cluster is \(cluster), but the configuration is for \(spec.name)",
          why: "only its own name confirms that a cluster is restored", fix: "check which configuration is meant")
      }
      if let fromMember {
        return try await managed.restore(
          fromMember: fromMember == Self.mostData ? nil : fromMember, bumpRevision: bumpRevision)
      }
      guard let file else { return try await managed.perform(.undoRestore) }
      let snapshot = SnapshotReference(file, store: storing.store, through: try CommandWords.through(through))
      guard selection != nil else {
        return try await managed.restore(
          from: snapshot, bumpRevision: bumpRevision, allowingOtherCluster: allowOtherCluster,
          ignoringRecord: ignoreRecord)
      }
      return try await managed.restoreObjects(
        only, namespaces: namespace.separatedAtCommas, prefix: prefix ?? "/registry", from: snapshot,
        allowingOtherCluster: allowOtherCluster, ignoringRecord: ignoreRecord)
    }
  }

  /// What is left to do: Kubernetes keeps what it read from the cluster before (kubernetes/kubernetes#107457).
  private func next(_ spec: ClusterSpec) -> String {
    guard selection == nil else { return "look at the objects with kubectl" }
    guard spec.apiserverClient != .none else { return "quorate status" }
    let parts = (spec.controlPlane.isEmpty ? "the control plane, then " : "") + "kubelets and kube-proxy"
    return "restart \(parts), if Kubernetes uses this cluster; then quorate status"
  }
}
