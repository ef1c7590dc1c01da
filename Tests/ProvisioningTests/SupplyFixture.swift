import QuoratePlan

@testable import QuorateProvisioning

/// Release files that exist by name alone, and archives that have whatever is asked for.
struct NamedReleases: ReleaseFiles {
  var stated: [String: String] = [:]
  var hasImages = true
  /// Parts of the places of files that it does not have.
  var missing: [String] = []

  func file(_ file: ReleaseFile) async throws(RunFailure) -> CachedFile {
    if missing.contains(where: { file.place.contains($0) }) { throw .notFound(file.place, status: 404, isMirror: true) }
    return Self.stored(file.place)
  }

  func isAbsence(_ failure: RunFailure) -> Bool { failure.code == RunFailure.notFoundCode }

  func image(_ name: String, architecture: String) async throws(RunFailure) -> CachedFile? {
    hasImages ? Self.stored("images/\(architecture)/\(name)") : nil
  }

  func versions() async throws(RunFailure) -> [String: String] { stated }

  func origin(of file: ReleaseFile) -> String { String(file.place.prefix { $0 != "/" }) }

  func origin(ofImage name: String) -> String { String(name.prefix { $0 != "/" }) }

  /// A file with a sum of its own.
  static func stored(_ name: String) -> CachedFile {
    let number = name.utf8.reduce(UInt64(14_695_981_039_346_656_037)) { ($0 ^ UInt64($1)) &* 1_099_511_628_211 }
    let digits = String(number, radix: 16)
    return CachedFile(
      path: "/nowhere/" + name, sha256: String(repeating: "0", count: 64 - digits.count) + digits,
      count: name.utf8.count)
  }

  /// A supply of them.
  var supply: ReleaseSupply {
    ReleaseSupply(files: self) { names, archive in
      var members: [String: CachedFile] = [:]
      for name in names { members[name] = Self.stored(archive.path + "!" + name) }
      return members
    }
  }
}

extension HostInstallation.Item {
  /// Name and version.
  var words: String { version.isEmpty ? name : "\(name) \(version)" }
}

extension HostSystem {
  /// A host of a cluster.
  static func host(
    machine: String = "x86_64", distribution: String = "debian", relatives: [String] = [],
    kubernetes: Version = Version(1, 33, 4)
  ) -> HostSystem {
    HostSystem(
      host: "infra0", machine: machine, distribution: distribution, release: "12", relatives: relatives,
      kubernetesVersion: kubernetes, etcdVersion: Version(3, 5, 21), sandboxImage: "registry.k8s.io/pause:3.10")
  }
}

extension [HostNeed] {
  /// What a host without anything needs for a static pod.
  static var ofBareHost: [HostNeed] {
    [
      HostNeed(.program("kubelet"), version: Version(1, 33, 4), isMet: false),
      HostNeed(.program("containerd"), isMet: false), HostNeed(.program("runc"), isMet: false),
      HostNeed(.image("registry.k8s.io/etcd:3.5.21-0"), isMet: false), HostNeed(.noSwap, isMet: false),
    ]
  }
}
