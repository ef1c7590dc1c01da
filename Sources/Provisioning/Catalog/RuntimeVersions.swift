internal import QuoratePlan

/// The releases of containerd and runc that belong to a Kubernetes version, and to each other.
///
/// Sources:
/// - containerd `RELEASES.md`, "Kubernetes Support": 1.7 for Kubernetes 1.24 and later, 2.x since 1.30. 1.7 speaks CRI v1alpha2
///   too, the only one that kubelets before 1.23 know; 2.0 dropped it.
/// - 2.3 is the containerd that is supported the longest, until April 2028. Its releases before 2.3.4 start no pod whose sandbox
///   image is named by its digest (kops pull request 18683, which has the same pair).
/// - runc: what containerd's releases are tested with, `script/setup/runc-version` (containerd pull requests 13059 for 1.7.31,
///   13590 for 2.3). containerd 1.7.33 (pull request 13631) and runc 1.3.6 add security fixes.
struct RuntimeVersions: Sendable, Hashable {
  /// containerd's.
  var containerd: Version
  /// runc's.
  var runc: Version
  /// The catalog's previous versions. A mirror without `versions.json` may have only those.
  private var earlier: [CatalogProgram: Version] = [:]

  /// The catalog's versions.
  init(kubernetes: Version) {
    if kubernetes < Version(1, 30) {
      containerd = Version(1, 7, 33)
      runc = Version(1, 3, 6)
      earlier = [.containerd: Version(1, 7, 31), .runc: Version(1, 3, 5)]
    } else {
      containerd = Version(2, 3, 4)
      runc = Version(1, 4, 3)
    }
  }

  /// Those that a mirror or a bundle has, and the catalog's if it says nothing.
  ///
  /// - Parameter stated: What its `versions.json` says: `["containerd": "1.6.20", "runc": "1.1.5"]`.
  init(kubernetes: Version, stated: [String: String]) throws(RunFailure) {
    self.init(kubernetes: kubernetes)
    if let version = try Self.version(of: "containerd", in: stated) { containerd = version }
    if let version = try Self.version(of: "runc", in: stated) { runc = version }
    earlier = earlier.filter { stated[$0.key.rawValue] == nil }
  }

  /// The release file of containerd or runc.
  func release(of program: CatalogProgram, _ architecture: Architecture) -> ReleaseFile {
    var file = program.release(program == .runc ? runc : containerd, architecture)
    if let old = earlier[program].map({ program.release($0, architecture) }) {
      file.substitutes += [old] + old.substitutes
    }
    return file
  }

  private static func version(of program: String, in stated: [String: String]) throws(RunFailure) -> Version? {
    guard let text = stated[program] else { return nil }
    guard let version = Version(text) else {
      throw RunFailure(
        code: "install.versions", what: "versions.json says that it has \(program) `\(text)`",
        why: "that is not a version", fix: "write it there as the project names its release: 1.7.33")
    }
    return version
  }
}
