import Foundation
import Testing

/// The lab of three hosts (Tests/Lab), if `scripts/test` has started it.
enum Lab {
  /// Whether the lab with this run's name is up. Only root can use it.
  static let isUp = geteuid() == 0 && FileManager.default.fileExists(atPath: folder + "/up")

  static let variables = ProcessInfo.processInfo.environment
  /// What is built only once, including the keys.
  static let cache = variables["QUORATE_LAB_CACHE"] ?? "/var/tmp/quorate-lab"
  private static let name = variables["QUORATE_LAB_NAME"] ?? "quorate"
  private static let network = variables["QUORATE_LAB_NET"] ?? "10.77.0"
  /// The running lab's folder.
  static let folder = cache + "/" + (name == "quorate" ? "run" : "run-" + name)

  /// Whether nothing is installed on the hosts: `Tests/Lab/up --bare`.
  static let isBare = FileManager.default.fileExists(atPath: Mirror.folder)

  /// Where the operator is in the hosts' network.
  static let operatorAddress = network + ".1"

  static let hosts = Array(all.prefix(3))

  /// All the lab's hosts; three if it is not up.
  static let all = (0..<max(3, lines("hosts").count)).map {
    LabHost(name: "host\($0)", member: "infra\($0)", address: "\(network).\(11 + $0)")
  }

  /// The machines for a control plane: `Tests/Lab/up --nodes`. No member is on them.
  static let nodes = lines("nodes").enumerated().map {
    LabHost(name: $1, member: $1, address: "\(network).\(21 + $0)")
  }

  /// The version of kubeadm and kubelet on the hosts and in the mirror, like `v1.33.4`.
  static let kubernetes = "v" + (lines("kubernetes").first ?? "1.33.4")

  /// Whether that is 1.20, the oldest that is tried.
  static let isOldest = kubernetes.hasPrefix("v1.20.")

  /// Where its images are from, and the one of its sandboxes.
  static let registry = isOldest ? "k8s.gcr.io" : "registry.k8s.io"
  static let pauseImage = registry + "/pause:" + (isOldest ? "3.2" : kubernetes.hasPrefix("v1.33.") ? "3.10" : "3.10.1")

  /// The `apiVersion` of its kubeadm's configuration.
  static let kubeadmAPI = "kubeadm.k8s.io/" + (isOldest ? "v1beta2" : "v1beta4")

  private static func lines(_ file: String) -> [String] {
    let text = try? String(contentsOfFile: "\(folder)/\(file)", encoding: .utf8)
    return text?.split(separator: "\n").map(String.init) ?? []
  }

  /// The path of one of the lab's commands.
  static func verb(_ name: String) -> String { Repository.folder.appending(path: "Tests/Lab/\(name)").path }

  /// Runs one of the lab's commands. If it fails, the test fails.
  @discardableResult
  static func call(_ verb: String, _ arguments: String...) async throws -> String {
    try await run([Self.verb(verb)] + arguments)
  }

  static func run(_ arguments: [String]) async throws -> String {
    let ending = try await Program(
      arguments, in: Repository.folder, environment: variables
    ).ended()
    guard ending.status == 0 else {
      throw Failure(description: "\(arguments.joined(separator: " ")): status \(ending.status)\n\(ending.everything)")
    }
    return ending.output
  }

  /// Starts a server, does some work once it has printed a text, and ends it.
  static func serving(_ command: [String], once text: String, _ work: () async throws -> Void) async throws {
    let server = try Program(command, in: Repository.folder, environment: variables)
    // The next one needs the port.
    func end() async -> Program.Ending {
      server.signal(SIGKILL)
      return await server.ended()
    }
    guard await server.wrote(text) else { throw Failure(description: await end().everything) }
    do { try await work() } catch {
      _ = await end()
      throw error
    }
    _ = await end()
  }

  struct Failure: Error, CustomStringConvertible { let description: String }

  /// Blank hosts, and an operator with a configuration for them.
  static func blank(_ file: ClusterFile = .lab()) async throws -> Operator {
    await Founded.shared.forget()
    try await keepLogs()
    try await call("reset")
    let someone = try Operator(at: .lab)
    try someone.write(file.text, to: "cluster.yaml")
    return someone
  }

  /// Saves the logs of kubelet, containerd and etcd on the hosts in a new folder below QUORATE_LAB_LOGS, if that is
  /// set. `down` and `reset` delete them.
  static func keepLogs() async throws {
    guard let folder = variables["QUORATE_LAB_LOGS"] else { return }
    for host in hosts {
      let file = "\(folder)/\(Int(Date().timeIntervalSince1970))-\(host.name).log"
      let logs = "journalctl -o short-precise --no-pager; tail -n +1 /var/log/pods/*/etcd/* || true"
      guard let text = try? await host.shell(logs) else { continue }
      try Data(text.utf8).write(to: URL(filePath: file))
    }
  }

  /// Hosts with the cluster that a plain `apply` makes, for a scenario that does not change them: the next scenario
  /// that asks gets the same cluster. Pass `altering` for one that does change them.
  static func founded(altering: Bool = false) async throws -> Operator {
    try await Founded.shared.cluster(altering: altering)
  }
}

/// One of the lab's hosts.
struct LabHost: Sendable {
  /// Its name in the lab.
  let name: String
  /// Its member's name in the cluster.
  let member: String
  let address: String

  /// Runs a script as root, without ssh. If its status is not 0, the test fails.
  @discardableResult
  func shell(_ script: String) async throws -> String { try await Lab.call("enter", name, "sh", "-euc", script) }

  /// A file's text.
  func read(_ path: String) async throws -> String { try await shell("cat '\(path)'") }

  /// `MODE OWNER:GROUP` of each file and folder below a folder, by path.
  func modes(below folder: String) async throws -> [String: String] {
    let lines = try await shell("find \(folder) -printf '%m %u:%g %p\\n'").split(separator: "\n")
    return Dictionary(
      lines.map { line in
        let parts = line.split(separator: " ", maxSplits: 2).map(String.init)
        return (parts[2], parts[0] + " " + parts[1])
      }, uniquingKeysWith: { $1 })
  }

  /// What would differ if anything on the host had been touched: the times of files, and the relevant processes. An
  /// unconfigured kubelet is left out: it ends at once and is restarted every ten seconds.
  func fingerprint() async throws -> String {
    try await shell(
      """
      find /etc -newermt 2000-01-01 -printf '%p %T@ %i %m %u\\n' | sort
      if [ -e /etc/systemd/system/kubelet.service.d/20-etcd-service-manager.conf ]; then systemctl show kubelet -p MainPID; fi
      pidof etcd || true
      """)
  }

  /// Where this machine sees the running host's files, including those in `/run`.
  func root() async throws -> String {
    let process = try await Lab.run(["bash", "-c", ". \"$0\"; host_pid1 \"$1\"", Lab.verb("lab.bash"), name])
    return "/proc/\(process.trimmingCharacters(in: .newlines))/root"
  }

  /// The folder on this machine with everything written to the host's disk.
  var disk: String { "\(Lab.folder)/\(name)/disk/upper" }
}

/// The cluster that scenarios share as long as they do not change it.
private actor Founded {
  static let shared = Founded()
  private var owner: Operator?

  func forget() { owner = nil }

  func cluster(altering: Bool) async throws -> Operator {
    if let owner {
      if altering { self.owner = nil }
      return owner
    }
    let someone = try await Lab.blank()
    let ending = try await someone.quorate("apply", "--yes")
    guard ending.status == 0 else { throw Lab.Failure(description: ending.everything) }
    if !altering { owner = someone }
    return someone
  }
}

extension Trait where Self == ConditionTrait {
  /// For scenarios about Kubernetes 1.20, or that upgrade from it.
  static var needsOldest: Self { .enabled(if: Lab.isOldest, "it needs Tests/Lab/up --kubernetes 1.20.2") }
}

/// All scenarios on the lab, one after the other, because there is only one lab.
@Suite(
  .serialized, .enabled(if: Lab.isUp, "the lab is not up: `scripts/test`, as root, brings it up"),
  .timeLimit(.minutes(20)))
enum OnTheLab {}
