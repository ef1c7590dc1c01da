internal import ArgumentParser
internal import QuorateConfiguration
internal import QuorateBundle

/// `quorate export certs`: the three files that a control-plane node needs.
struct ExportCertsCommand: ClusterCommand {
  static let configuration = CommandConfiguration(
    commandName: "certs",
    abstract: "Copies the CA's certificate and the kube-apiserver's client pair to a folder or to control-plane nodes.",
    usage: """
      quorate export certs --to DIR
      quorate export certs --to-hosts HOST ...
      """,
    discussion: """
      The files are read from the first host and checked. In DIR they have the same names as in /etc/kubernetes/pki: \
      etcd/ca.crt, apiserver-etcd-client.crt and apiserver-etcd-client.key, the key with mode 0600. To hosts they go \
      over the configured transport, straight into /etc/kubernetes/pki; the key is stored nowhere else. Files that are \
      correct stay as they are; other files are replaced only with --replace.

      Nodes are added to `controlPlane` in the configuration, unless they are there. From then on Quorate renews their \
      certificate, and tells their API servers when members change.
      """)

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions

  @Option(name: .long, help: "A folder on this machine; it is created if it is missing.")
  var to: String?

  @Option(
    name: .long, parsing: .upToNextOption,
    help: ArgumentHelp(
      "Control-plane nodes, separated by spaces or commas: [USER@]ADDRESS[:PORT] each; an IPv6 address with a port in "
        + "brackets. A node of the configuration can be given by its name."))
  var toHosts: [String] = []

  @Flag(name: .long, help: "Replace other files that have these names.")
  var replace = false

  func validate() throws {
    guard (to == nil) != toHosts.isEmpty else {
      throw ValidationError("Give either --to DIR or --to-hosts HOST ....")
    }
    let names = toHosts.separatedAtCommas
    for text in names where NodeAddress(text) == nil {
      throw ValidationError("--to-hosts takes [USER@]ADDRESS[:PORT], not '\(text)'.")
    }
    if Set(names).count < names.count { throw ValidationError("--to-hosts names a host twice.") }
  }

  func run() async throws {
    let nodes = toHosts.separatedAtCommas.compactMap { NodeAddress($0)?.host }
    let invocation = try begin("export certs", connection, journaled: nodes.isEmpty ? nil : "export")
    let console = invocation.console
    let export = try await invocation.call(summarizes: true) { cluster in
      try await cluster.exportCertificates(toFolder: to, nodes: nodes, replacing: replace) {
        show($1, host: $0, console)
      }
    }
    guard console.format == .text else {
      return console.object(
        "summary",
        [
          ("outcome", .string("done")), ("changed", .integer(export.changed)),
          ("notAfter", .string(export.notAfter.text)),
        ])
    }
    let written = export.changed == 1 ? "1 file written." : "\(export.changed) files written."
    console.progress(
      (export.changed == 0 ? "No changes: the files are as they should be." : written)
        + " The certificate is valid until \(export.notAfter.dayText).")
  }

  private func show(_ placed: [PlacedFile], host: String?, _ console: Console) {
    for file in placed {
      if console.format == .json {
        console.object(
          "file",
          [("host", .optional(host)), ("path", .string(file.path)), ("change", .string(file.change.rawValue))]
        )
        continue
      }
      let (mark, note) =
        switch file.change {
        case .added: (console.styled("+", .green), "")
        case .replaced: (console.styled("~", .yellow), "  replaced")
        case .mode: (console.styled("~", .yellow), "  mode corrected")
        case .unchanged: (" ", "  as it should be")
        }
      console.result("  \(mark) \(host.map { "\($0): " } ?? "")\(file.path)\(note)")
    }
  }
}
