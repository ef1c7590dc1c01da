internal import ArgumentParser
internal import QuorateConfiguration
internal import QuorateBundle

/// `quorate images`: what hosts need before they can start a member without a registry.
struct ImagesCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "images", abstract: "Lists the container images that the hosts need, and loads them there.",
    subcommands: [ImagesListCommand.self, ImagesLoadCommand.self], defaultSubcommand: ImagesListCommand.self)
}

/// `quorate images list`: which images, and whether they are there.
struct ImagesListCommand: ClusterCommand {
  static let configuration = CommandConfiguration(
    commandName: "list", abstract: "Lists the images that each host needs, and whether it has them.",
    discussion: """
      The names are those that the plan uses: etcd's image as the manifest has it, and the sandbox's as the container \
      runtime has it. With --detailed-exit-code, exits with 2 if one is missing.
      """)

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions

  @Option(name: .long, help: .imagesOfVersion)
  var to: TargetVersion?

  @Flag(name: .long, help: "Contact no host: use only the configuration.")
  var offline = false

  @Flag(name: .long, help: "Exit with status 2 when an image is missing on a host.")
  var detailedExitCode = false

  func run() async throws {
    let invocation = try begin("images list", connection)
    let report = try await invocation.call { try await (to.map(\.version).map($0.at) ?? $0).images(offline: offline) }
    ImagesOutput(console: invocation.console).show(report.hosts)
    invocation.tell([], report.failures, now: ClusterProblem.nothingChanged)
    try ExitStatus.check(report.failures)
    if detailedExitCode, report.hosts.contains(where: { !$0.missing.isEmpty }) { throw ExitStatus.changesDue.code }
  }
}

/// `quorate images load`: brings an archive to the hosts.
struct ImagesLoadCommand: ClusterCommand {
  static let configuration = CommandConfiguration(
    commandName: "load", abstract: "Streams an archive of images to the hosts and imports it there.",
    discussion: """
      ARCHIVE is a file as `docker save` or `ctr images export` writes it. It goes over the configuration's transport \
      straight into the container runtime (`ctr --namespace k8s.io images import`, `docker load` or `podman load`), \
      and is not kept on the hosts. Hosts that have all they need are skipped. Afterwards each host is checked again.
      """)

  @Argument(help: "The archive, on this machine.")
  var archive: String

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions

  @Option(
    name: .long, parsing: .upToNextOption, help: "Only these hosts, by name, separated by spaces or commas.")
  var hosts: [String] = []

  @Option(name: .long, help: .imagesOfVersion)
  var to: TargetVersion?

  @Option(
    name: .long, help: "The program that imports images on the hosts: ctr, docker or podman. By default it is detected."
  )
  var runtime: String?

  @Flag(name: .long, help: "Load the archive even on hosts that already have all images.")
  var again = false

  func validate() throws {
    if let runtime, !["ctr", "docker", "podman"].contains(runtime) {
      throw ValidationError("--runtime takes ctr, docker or podman, not '\(runtime)'.")
    }
  }

  func run() async throws {
    let invocation = try begin("images load", connection, journaled: "images")
    let console = invocation.console
    let loaded = try await invocation.call(summarizes: true) { cluster in
      try await (to.map(\.version).map(cluster.at) ?? cluster).loadImages(
        from: archive, hosts: hosts.separatedAtCommas, runtime: runtime, again: again,
        seen: ImagesOutput(console: console).show)
    }
    switch loaded?.count {
    case _ where console.format == .json: console.object("summary", [("outcome", .string("done"))])
    case nil: console.progress("No images are needed: no container runs on these hosts.")
    case 0: console.progress("No changes: every host has its images.")
    case let count?:
      console.finished(
        in: invocation.seconds, count == 1 ? "1 host has its images." : "\(count) hosts have their images.")
    }
  }
}

/// Images for a reader, or as objects.
struct ImagesOutput {
  let console: Console

  func show(_ hosts: [HostImages]) {
    let width = hosts.flatMap(\.images).map(\.name.count).max() ?? 0
    for host in hosts {
      for image in host.images {
        if console.format == .json {
          console.object(
            "image",
            [
              ("host", .string(host.host)), ("image", .string(image.name)),
              ("present", image.isPresent.map { .boolean($0) } ?? .null),
            ])
          continue
        }
        let word =
          switch image.isPresent {
          case true?: " " + console.styled("present", .green)
          case false?: " " + console.styled("missing", .red)
          case nil: ""
          }
        let name = word.isEmpty ? image.name : image.name.padded(to: width)
        console.result("  \(host.host.padded(to: 10)) \(name)\(word)")
      }
      if host.images.isEmpty, console.format == .text { console.result("  \(host.host.padded(to: 10)) needs none") }
    }
  }
}

extension ArgumentHelp {
  /// What `--to` is, of the verbs about images.
  fileprivate static let imagesOfVersion = ArgumentHelp(
    "What an upgrade to this version of Kubernetes or etcd needs, instead of what runs now.", valueName: "version")
}
