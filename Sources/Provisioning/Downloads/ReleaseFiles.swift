internal import QuoratePlan

/// Where files of releases come from: the projects' servers, a mirror of them, or a bundle.
protocol ReleaseFiles: Sendable {
  /// A file, on this machine and checked against its published checksum. It is downloaded once.
  func file(_ file: ReleaseFile) async throws(RunFailure) -> CachedFile

  /// Whether a failure of ``file(_:)`` means that this source does not have the file.
  func isAbsence(_ failure: RunFailure) -> Bool

  /// A container image as an archive that `ctr images import` reads; nil: none is available here, and the hosts pull it
  /// themselves.
  ///
  /// - Parameter architecture: As registries name it: `amd64`.
  func image(_ name: String, architecture: String) async throws(RunFailure) -> CachedFile?

  /// What `versions.json` says at the root of a mirror or bundle: which versions of programs it has (`containerd`: `1.7.27`).
  /// Empty if there is none.
  func versions() async throws(RunFailure) -> [String: String]

  /// Where a file comes from, for the plan: `dl.k8s.io`, `the bundle site.quorate`.
  func origin(of file: ReleaseFile) -> String

  /// The same for an image.
  func origin(ofImage name: String) -> String
}

extension ReleaseFiles {
  /// A file, or the first of its substitutes that this source has.
  ///
  /// - Throws: The failure for the file itself, if the source has none of them.
  func available(_ wanted: ReleaseFile) async throws(RunFailure) -> (release: ReleaseFile, kept: CachedFile) {
    do throws(RunFailure) { return (wanted, try await file(wanted)) } catch let absence {
      guard isAbsence(absence) else { throw absence }
      for substitute in wanted.substitutes {
        do throws(RunFailure) { return (substitute, try await file(substitute)) } catch {
          guard isAbsence(error) else { throw error }
        }
      }
      throw absence
    }
  }
}

/// A file that a project publishes with its release.
struct ReleaseFile: Sendable, Codable, Hashable {
  /// Its address without the scheme: `dl.k8s.io/release/v1.33.4/bin/linux/amd64/kubelet`.
  var place: String
  /// The address of the text with its SHA-256, likewise. Either the checksum alone, or a line for each file, which
  /// begins with the checksum and ends with the file's name.
  var sums: String
  /// What mirrors and bundles that were filled for an earlier Quorate have instead, the best first.
  var substitutes: [ReleaseFile] = []

  /// The project and the version of a release on GitHub: `github.com/containerd/containerd/releases/download/v1.7.27/…`.
  var githubRelease: (project: String, version: Version)? {
    let parts = place.split(separator: "/").map(String.init)
    guard parts.count > 5, parts[3] == "releases", parts[4] == "download" else { return nil }
    return Version(parts[5]).map { (parts[2], $0) }
  }

  /// The last part of its address.
  var name: String { String(place.split(separator: "/").last ?? "") }
}

/// A file on this machine whose content is known.
struct CachedFile: Sendable, Codable, Hashable {
  /// Its absolute path.
  var path: String
  /// The SHA-256 of its content, lowercase hexadecimal.
  var sha256: String
  /// Its size in bytes.
  var count: Int
}
