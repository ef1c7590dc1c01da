import Foundation
import QuorateTesting
import Testing

/// A cluster of three on this machine, with the plugins `local` and `process`. ``end()`` ends what it left running.
struct Laptop: Sendable {
  let someone: Operator
  let ports: [Int]

  /// Only a configuration so far, with ports that are free now.
  ///
  /// - Parameters:
  ///   - members: The number of hosts in the configuration.
  ///   - spare: How many more hosts to reserve ports for.
  ///   - parent: Where its folder is made; nil: with the temporary files.
  init(members: Int = 3, spare: Int = 0, in parent: URL? = nil) throws {
    someone = try Operator(at: .here, in: parent)
    ports = LoopbackPorts.free((members + spare) * 3).map(Int.init)
    var file = ClusterFile.laptop(ports: Array(ports.prefix(members * 3)))
    if spare > 0 { file.spec.append("allowEvenMembers: true") }
    try someone.write(file.text, to: "cluster.yaml")
  }

  /// Runs a scenario and ends the members, whatever the outcome.
  static func scenario(
    members: Int = 3, spare: Int = 0, in parent: URL? = nil, _ body: (Laptop) async throws -> Void
  ) async throws {
    let began = ContinuousClock.now
    // For the list of the slowest tests (scripts/test).
    defer { print("took: \((ContinuousClock.now - began).components.seconds) \(Test.current?.displayName ?? "")") }
    let laptop = try Laptop(members: members, spare: spare, in: parent)
    do { try await body(laptop) } catch {
      await laptop.end()
      throw error
    }
    await laptop.end()
  }

  /// A member's folder.
  func root(_ member: Int) -> String { someone.folder.appending(path: "infra\(member)").path }

  /// Quorate's own folder of a member.
  func quorateFolder(_ member: Int) -> String { root(member) + "/etc/kubernetes/quorate" }

  /// The process id of a member, from its pid file.
  func process(_ member: Int) throws -> pid_t? { process("member", of: member) }

  /// The process id of a member's supervisor, from its pid file.
  func supervisor(_ member: Int) throws -> pid_t? { process("supervisor", of: member) }

  private func process(_ name: String, of member: Int) -> pid_t? {
    let text = try? String(contentsOfFile: quorateFolder(member) + "/\(name).pid", encoding: .utf8)
    return text?.split(separator: " ").first.flatMap { pid_t($0) }
  }

  /// Waits until a process is gone, or is a zombie that no one waits for. The test's time limit bounds this.
  func awaitEnd(of process: pid_t) async throws {
    while let stat = try? String(contentsOfFile: "/proc/\(process)/stat", encoding: .utf8), !stat.contains(") Z ") {
      try Task.checkCancellation()
      await Task.yield()
    }
  }

  /// Runs etcdctl against one member, with the client certificate of the health check.
  ///
  /// - Parameter input: A file for its standard input; nil: none.
  func etcdctl(_ member: Int, _ arguments: [String], input: String? = nil) async throws -> Program.Ending {
    let pki = root(member) + "/etc/kubernetes/pki/etcd"
    let command =
      (input.map { ["sh", "-c", "f=$1; shift; exec \"$@\" <\"$f\"", "sh", $0] } ?? [])
      + ["etcdctl", "--endpoints=https://127.0.0.1:\(ports[member * 3])", "--cacert=\(pki)/ca.crt"] + [
        "--cert=\(pki)/healthcheck-client.crt", "--key=\(pki)/healthcheck-client.key",
      ] + arguments
    return try await Program(
      command, in: someone.folder, environment: ["PATH": "/usr/local/bin:/usr/bin:/bin", "ETCDCTL_API": "3"]
    ).ended()
  }

  /// Stops a member through its supervisor.
  func stop(_ member: Int) async throws {
    let folder = quorateFolder(member)
    guard FileManager.default.fileExists(atPath: folder + "/supervise.sh") else { return }
    let ending = try await someone.run("sh", folder + "/supervise.sh", "stop", folder + "/member.unit")
    #expect(ending.status == 0, "\(ending.everything)")
  }

  /// Ends everything that still runs for this cluster. Its folders are removed next, so no member needs to be stopped
  /// properly, which would take seconds and dozens of programs.
  func end() async {
    let left = running
    for process in left {
      // A supervisor has its own process group, with its member and whatever it waits for.
      let group = getpgid(process)
      _ = kill(group > 1 && group != getpgrp() ? -group : process, SIGKILL)
    }
    for process in left { try? await awaitEnd(of: process) }
  }

  /// The processes whose command line names the cluster's folder.
  private var running: [pid_t] {
    let folder = Data(someone.folder.path.utf8)
    let processes = (try? FileManager.default.contentsOfDirectory(atPath: "/proc")) ?? []
    return processes.compactMap { pid_t($0) }.filter { process in
      FileManager.default.contents(atPath: "/proc/\(process)/cmdline")?.range(of: folder) != nil
    }
  }
}
