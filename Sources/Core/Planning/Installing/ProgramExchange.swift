/// What a host gets at its member's turn: other versions of programs that Quorate has installed, and images that it lacks.
struct ProgramExchange: Sendable {
  /// A program that is replaced.
  struct Program: Sendable, Hashable {
    /// `etcd`, `kubelet`.
    var name: String
    /// Where it is.
    var path: String
    /// The version that is there; nil: unknown.
    var present: Version?
    /// The version that comes; nil: the supply decides, and was not asked yet.
    var version: Version?
    /// The probes that ask for its version, by their keys.
    var questions: [String] = []

    /// Whether it is the member itself. The others run the member: the kubelet, containerd, runc.
    var isMember: Bool { name == "etcd" }

    /// What the new one will print for `--version`; nil: unknown, or no plugin reads it.
    var answer: String? {
      guard let version else { return nil }
      switch name {
      case "etcd": return "etcd Version: \(version)\n"
      case "kubelet": return "Kubernetes v\(version)\n"
      case "containerd": return "containerd github.com/containerd/containerd v\(version)\n"
      default: return nil
      }
    }
  }

  var programs: [Program]
  var images: [String] = []
  /// What is put there; nil: nothing was fetched yet.
  var planned: PlannedInstallation?

  var isEmpty: Bool { programs.isEmpty && images.isEmpty }

  /// The member's own program, if that is replaced.
  var member: Program? { programs.first(where: \.isMember) }

  /// What a supply is asked for.
  var needs: [HostNeed] {
    programs.map { HostNeed(.program($0.name), version: $0.version, seen: $0.present, isMet: false) }
      + images.map { HostNeed(.image($0), isMet: false) }
  }

  /// The part of the exchange that a supply's answer really brings.
  func brought(by planned: PlannedInstallation, to host: HostInput) -> ProgramExchange {
    let items = planned.installation.items
    let written = HostInstalling(host: host, planned: planned).writes.map(\.file.path)
    // An interrupted run may have replaced a program, but not yet the files that belong to it.
    let isBegun = host.observed.installed(host.host.layout)?.pending != nil
    let coming = isBegun ? planned.installation.files.map(\.path) : written
    let programs = programs.compactMap { program -> Program? in
      // A package puts its program somewhere else. And a mirror may have the same program under both versions.
      guard coming.contains(program.path) else { return nil }
      guard program.version == nil else { return program }
      var program = program
      program.version = items.first { $0.name == program.name }.flatMap { Version($0.version) }
      // Only the configuration can make a version go down.
      if let present = program.present, let offered = program.version, offered < present { return nil }
      return program
    }
    return ProgramExchange(
      programs: programs, images: images.filter { image in items.contains { $0.name == image } }, planned: planned)
  }
}
