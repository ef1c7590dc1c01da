internal import QuoratePlan

/// What a host lacks that a supply can install. The host's service manager decides whether a program that is already
/// there is good enough; if so, the need is met.
struct UnmetNeeds {
  /// A program to install.
  struct Program: Hashable {
    var program: CatalogProgram
    /// The release that the member needs; nil: any compatible one.
    var version: Version?
  }

  /// The programs.
  private(set) var programs: [Program] = []
  /// The images.
  private(set) var images: [String] = []
  /// Whether swap must be turned off.
  private(set) var hasSwap = false
  /// What cannot be installed.
  private(set) var findings: [Finding] = []

  /// Sorts the needs of a host.
  init(_ needs: [HostNeed], on host: String) {
    for need in needs where !need.isMet {
      switch need.kind {
      case .image(let name): images.append(name)
      case .noSwap: hasSwap = true
      case .program(let name):
        if let program = CatalogProgram(rawValue: name) {
          programs.append(Program(program: program, version: need.version))
        } else {
          findings.append(
            Finding(
              .error, code: "install.program", host: host, what: "the host has no \(name)",
              why: "Quorate does not know how to install that program", fix: "install it on the host yourself"))
        }
      }
    }
    // What others need comes first: the kubelet uses containerd, and containerd runc.
    programs.sort { $0.program.rank < $1.program.rank }
  }
}

extension CatalogProgram {
  fileprivate var rank: Int {
    switch self {
    case .runc: 0
    case .containerd: 1
    case .kubelet: 2
    case .etcd: 3
    }
  }
}

extension Finding {
  /// A note that the host's container runtime pulls the images itself.
  static func pulled(_ images: [String], by host: String) -> Finding {
    Finding(
      .note, code: "install.images", host: host, what: "the host pulls \(images.joined(separator: ", ")) itself",
      why: "there is no archive of it where the programs come from",
      fix: "if the host cannot reach the registry, load it from an archive: quorate images load")
  }
}

extension HostInstallation.Item {
  /// How a plan shows that swap is turned off.
  static let noSwap = HostInstallation.Item(name: "swap off", version: "", origin: InstalledUnit.noSwap.name)
}
