internal import QuorateContracts
internal import QuorateKubeadm
internal import QuorateSystemd

/// The distribution's own etcd: Debian's package starts `etcd.service` when it is installed.
struct OtherEtcd: Equatable {
  static let unit = "etcd.service"

  /// Prints the listeners in the configuration file of the unit's process, if it has such a file.
  static let listenersInFile = HostCommand(
    [
      "sh", "-c",
      "d=/proc/$(systemctl show --property=MainPID --value \"$1\"); { \(EtcdSettings.fileText); } | "
        + #"sed -n 's/^\(listen-[a-z-]*\): *\([^#]*\).*/--\1=\2/p' | tr -d "\"' \r""#, "quorate", unit,
    ], timeoutSeconds: 10)

  let state: SystemdUnit
  /// The flags that it runs with; of a configuration file, only the listeners.
  let flags: [String: String]
  /// Its data folder; nil: unknown.
  let dataFolder: String?
  /// The ports that it listens on.
  let ports: Set<UInt16>

  /// What its process says, or else etcd's defaults (etcd `embed/config.go`).
  ///
  /// - Parameter listenersInFile: What ``listenersInFile`` printed.
  init(state: SystemdUnit, process: UnitProcess, listenersInFile: String = "") {
    self.state = state
    let arguments = process.command.dropFirst() + listenersInFile.split(separator: "\n").map(String.init)
    flags = EtcdSettings.flags(arguments: arguments, environment: process.environment)
    dataFolder = flags["data-dir"]
    let urls = [
      flags["listen-client-urls"] ?? "http://localhost:2379", flags["listen-peer-urls"] ?? "http://localhost:2380",
      flags["listen-metrics-urls"] ?? "",
    ]
    ports = Set(
      urls.flatMap { $0.split(separator: ",") }.compactMap { url in
        url.lastIndex(of: ":").flatMap { UInt16(url[url.index(after: $0)...].prefix { $0.isNumber }) }
      })
  }

  /// The member's ports and folder that it occupies, in words; empty if none.
  func conflicts(with host: HostSpec) -> [String] {
    guard state.isUp else { return [] }
    let wanted = [("client", host.ports.client), ("peer", host.ports.peer), ("metrics", host.ports.metrics)]
    var taken = wanted.filter { ports.contains($0.1) }.map { "the \($0.0) port \($0.1)" }
    // Debian's data is in a folder below /var/lib/etcd.
    let own = host.layout.dataFolder + "/"
    if let dataFolder, own.hasPrefix(dataFolder + "/") || (dataFolder + "/").hasPrefix(own) {
      taken.append("the folder \(dataFolder)")
    }
    return taken
  }
}
