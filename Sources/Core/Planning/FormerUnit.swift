/// The systemd unit that runs an adopted member until Quorate's service takes it over.
struct FormerUnit {
  private let host: HostInput
  private let name: String

  /// - Returns: Nil if the service manager does not say that it takes the member over.
  init?(_ host: HostInput) {
    guard let name = host.host.adopted?.unit, host.service.findings.contains(where: { $0.subject == .host(.takenOver) })
    else { return nil }
    (self.host, self.name) = (host, name)
  }

  /// What ends the unit for good: the service manager's restart, without the start that follows.
  var ending: [HostCommand] { host.service.restart.filter { !host.service.start.contains($0) } }

  /// What gives the data back to its owner, and starts the unit again, now and at every boot.
  var revival: HostCommand {
    let folder = host.host.layout.dataFolder
    return HostCommand(
      [
        "sh", "-c", #"chown -R -h "$3" -- "$2" && systemctl enable --now --no-block -- "$1""#, "quorate", name, folder,
        "\(host.seen(folder).owner)",
      ], timeoutSeconds: 120, summary: "give the member back to \(name)")
  }
}
