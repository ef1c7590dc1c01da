internal import ArgumentParser
internal import QuorateConfiguration
internal import QuorateBundle

/// `quorate export`: what a Kubernetes control plane needs of the cluster.
struct ExportCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "export", abstract: "Gives a Kubernetes control plane, or Prometheus, what it needs of the cluster.",
    subcommands: [ExportKubeadmCommand.self, ExportCertsCommand.self, ExportPrometheusCommand.self])
}

/// `quorate export kubeadm`: `etcd.external` for the control plane's kubeadm.
struct ExportKubeadmCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "kubeadm", abstract: "Prints the etcd.external part of the control plane's ClusterConfiguration.",
    discussion: """
      It contacts no host, unless the configuration leaves the Kubernetes version to the hosts. Put the output into \
      the file that the control plane's `kubeadm init --config` reads; `quorate export certs` copies the files that it \
      names.

      Each kubeadm needs an external etcd of a certain version or later. If this cluster's etcd is older, a warning \
      says so, and how to upgrade it.
      """)

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions

  @Option(name: .long, help: "The version of the control plane's kubeadm, if not the configuration's.")
  var kubernetesVersion: String?

  func run() async throws {
    let console = outputOptions.begin("export kubeadm", isData: true)
    let invocation = Invocation(try configuration.load(console), console, connection)
    let external = try await invocation.call(now: ClusterProblem.nothingDone) {
      try await $0.externalEtcd(kubeadm: try kubernetesVersion.map(version))
    }
    guard console.format == .json else {
      console.result(String(external.text.dropLast()))
      return
    }
    console.object(
      "external-etcd",
      [
        ("apiVersion", .string(external.api.rawValue)), ("endpoints", .strings(external.endpoints)),
        ("caFile", .string(external.authorityFile)), ("certFile", .string(external.certificateFile)),
        ("keyFile", .string(external.keyFile)), ("text", .string(external.text)),
      ])
  }

  private func version(_ text: String) throws -> Version {
    if let version = Version(text), KubernetesRelease(version) != nil { return version }
    throw RunFailure(
      code: "usage.version", what: "--kubernetes-version is \(text), which is not known",
      why: "Quorate knows what kubeadm needs for \(KubernetesRelease.knownRangeText)",
      fix: "give the version that `kubeadm version -o short` prints on the control plane")
  }
}
