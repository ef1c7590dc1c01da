internal import ArgumentParser
internal import Glibc
internal import QuorateBundle
internal import QuorateProvisioning

/// `quorate bundle make`: fetches all that hosts need, and puts it into one file.
struct BundleMakeCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "make", abstract: "Fetches the programs and images for a version of Kubernetes into one file.",
    discussion: """
      Carry the file to a machine that reaches the hosts, and run `quorate apply --install --bundle FILE` there.

        quorate bundle make site.quorate --kubernetes-version v1.33.4

      It has the kubelet, containerd, runc, etcd, and the images of etcd and of the pods' sandbox. Each is compared with \
      the sum that its project publishes. Images are fetched with skopeo, which must be installed here. What was fetched \
      is kept in ~/.cache/quorate, and a run that was interrupted continues there.
      """)

  /// Processors that all programs are published for.
  enum Architecture: String, ExpressibleByArgument, CaseIterable { case amd64, arm64 }

  @Argument(help: "The file to write. The default is named after the version.")
  var file: String?

  @Option(name: .long, help: "The version of Kubernetes that the cluster is for.")
  var kubernetesVersion: String

  @Option(name: .long, help: "The version of etcd. The default is the one that kubeadm of that version deploys.")
  var etcdVersion: String?

  @Option(name: .long, help: "The hosts' processors.")
  var arch = Architecture.amd64

  @Option(name: .long, help: "The URL of a mirror to fetch the files from, instead of the projects' servers.")
  var mirror: String?

  @Flag(name: .long, help: "Replace the file if it exists.")
  var replace = false

  @OptionGroup var outputOptions: OutputOptions

  func validate() throws {
    guard Version(kubernetesVersion) != nil else {
      throw ValidationError("--kubernetes-version takes a version like v1.33.4, not '\(kubernetesVersion)'.")
    }
    if let etcdVersion, Version(etcdVersion) == nil {
      throw ValidationError("--etcd-version takes a version like 3.5.21, not '\(etcdVersion)'.")
    }
    if let mirror, !mirror.hasPrefix("http://"), !mirror.hasPrefix("https://") {
      throw ValidationError("--mirror takes a URL that begins with https:// or http://, not '\(mirror)'.")
    }
  }

  func run() async throws {
    let console = outputOptions.begin("bundle make")
    do throws(RunFailure) {
      guard let kubernetes = Version(kubernetesVersion) else { return }
      let order = try BundleOrder(
        kubernetes: kubernetes, etcd: etcdVersion.flatMap { Version($0) }, architecture: arch.rawValue, mirror: mirror)
      let file = file ?? "kubernetes-v\(kubernetes)-\(arch.rawValue).quorate"
      console.progress(
        "\(console.styled("==>", .bold)) Fetch what Kubernetes v\(kubernetes) with etcd \(order.etcd) needs")
      let index = try await fill(file, order, console)
      console.show(index, path: file)
    } catch {
      let isStopped = error.subject == .connection(.cancelled)
      ProblemReport(console: console).report(
        error, now: "no bundle was written; what was fetched is kept for the next run")
      throw console.end(isStopped ? ExitStatus.interrupted.code : ExitStatus(of: [error]).code)
    }
  }

  /// Makes the bundle. The first Ctrl-C ends what is under way, the second one the program.
  private func fill(_ file: String, _ order: BundleOrder, _ console: Console) async throws(RunFailure) -> BundleIndex {
    let cacheFolder = try ThisMachine.cacheFolder()
    let (path, isReplacing) = (ThisMachine.absolute(file), replace)
    let downloads = DownloadReporter(console: console, journal: nil)
    return try await Interruption.cancelling(Signals.listen) { () async throws(RunFailure) in
      try await order.fill(path, isReplacing: isReplacing, cacheFolder: cacheFolder, report: downloads.report)
    }
  }
}
