internal import QuoratePlan

/// Lets hosts install packages of their distribution, with apt or dnf. Nothing comes from this machine but the script that does it.
///
/// Only the host knows what is installed there, and from which repository. So the script chooses the releases, and
/// keeps the names of the packages that it has installed, to remove these and no others.
struct PackageSupply: ProgramSupply {
  /// Where the script is on a host. The list of packages is beside it.
  private static let script = HostLayout().quorateFolder + "/packages.sh"

  /// What manages a distribution's packages.
  private enum Manager {
    case apt, dnf

    /// Reads `/etc/os-release`; nil: neither of them.
    init?(_ system: HostSystem) {
      let names = [system.distribution] + system.relatives
      if names.contains(where: ["debian", "ubuntu"].contains) {
        self = .apt
      } else if names.contains(where: ["fedora", "rhel", "centos"].contains) {
        self = .dnf
      } else {
        return nil
      }
    }

    /// The packages of a program. Debian has etcd's server and its tools in two.
    func packages(of program: CatalogProgram) -> [String] {
      program == .etcd && self == .apt ? ["etcd-server", "etcd-client"] : [program.rawValue]
    }
  }

  func installation(of needs: [HostNeed], on system: HostSystem) async throws(RunFailure) -> HostInstallation {
    let unmet = UnmetNeeds(needs, on: system.host)
    var result = HostInstallation(findings: unmet.findings)
    if !unmet.programs.isEmpty {
      guard let manager = Manager(system) else {
        result.findings.append(Self.unknownDistribution(system))
        return result
      }
      add(unmet.programs, by: manager, on: system, to: &result)
    }
    if unmet.hasSwap {
      result.items.append(.noSwap)
      result.add([.noSwap])
    }
    if !unmet.images.isEmpty { result.findings.append(.pulled(unmet.images, by: system.host)) }
    return result
  }

  func open(_ slot: String) async throws(RunFailure) -> (descriptor: Int32, count: Int) {
    throw RunFailure(
      code: "install.content", what: "there is no content for `\(slot)`",
      why: "the plan was made for another source of programs; hosts fetch packages themselves",
      fix: "make the plan again")
  }

  private func add(
    _ programs: [UnmetNeeds.Program], by manager: Manager, on system: HostSystem, to result: inout HostInstallation
  ) {
    var packages: [String] = []
    for need in programs {
      let version = need.version.map { "=\($0)" } ?? ""
      packages += manager.packages(of: need.program).map { $0 + version }
      result.items.append(
        HostInstallation.Item(
          name: need.program.rawValue, version: need.version.map { "v\($0.minorText)" } ?? "",
          origin: "\(Self.name(of: system.distribution))'s packages"))
    }
    result.files.append(
      DesiredFile(
        path: Self.script, mode: 0o700, owner: .root, content: .bytes(PackageResources.packages_sh)))
    result.activation.append(
      HostCommand(
        ["sh", Self.script, "install"] + packages, timeoutSeconds: 1_200,
        summary: "install \(programs.map(\.program.rawValue).joined(separator: ", "))"))
    let remove = HostCommand(
      ["sh", Self.script, "remove"], timeoutSeconds: 600, summary: "remove the packages that Quorate has installed")
    if programs.contains(where: { $0.program == .containerd }) {
      result.removal.before += RuntimeCommands.emptyContainerd + [remove, RuntimeCommands.unmount]
    } else {
      result.removal.before.append(remove)
    }
  }

  private static func unknownDistribution(_ system: HostSystem) -> Finding {
    let name = system.distribution.isEmpty ? "an unknown distribution" : system.distribution
    return Finding(
      .error, code: "install.distribution", host: system.host,
      what: "the host has \(name), whose packages Quorate cannot install",
      why: "it knows apt and dnf, on the relatives of Debian and Fedora",
      fix: "let Quorate bring the projects' own releases: install.from: upstream")
  }

  /// A distribution's name as people write it.
  private static func name(of id: String) -> String {
    switch id {
    case "rhel": "RHEL"
    case "centos": "CentOS"
    case "almalinux": "AlmaLinux"
    default: id.prefix(1).uppercased() + id.dropFirst()
    }
  }
}
