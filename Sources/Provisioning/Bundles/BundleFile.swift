internal import QuoratePlan

/// The files of a bundle, for sites without a network. Files are extracted into the cache as needed and verified
/// against the index; the rest of the bundle is not read.
struct BundleFile: ReleaseFiles {
  private let path: String
  private let members: ArchiveMembers

  /// Names a bundle; it is read when something of it is needed.
  ///
  /// - Parameters:
  ///   - path: Its absolute path.
  ///   - cacheFolder: Where its files go on this machine.
  init(path: String, cacheFolder: String) {
    self.path = path
    members = ArchiveMembers(folder: cacheFolder)
  }

  func file(_ file: ReleaseFile) async throws(RunFailure) -> CachedFile {
    let index = try await index()
    guard let entry = index.files.first(where: { $0.place == file.place }) else {
      throw .notInBundle(file.name, path, index)
    }
    return try await take(entry)
  }

  func isAbsence(_ failure: RunFailure) -> Bool { failure.code == RunFailure.notInBundleCode }

  func image(_ name: String, architecture: String) async throws(RunFailure) -> CachedFile? {
    let index = try await index()
    if let entry = index.files.first(where: { $0.image == name }), index.architecture == architecture {
      return try await take(entry)
    }
    // If the bundle has another version of the image, it was made for another cluster. Any other image comes from a registry of
    // the site.
    let repository = Self.repository(of: name)
    guard !index.files.contains(where: { $0.image.map(Self.repository) == repository }) else {
      throw .notInBundle(name, path, index)
    }
    return nil
  }

  func versions() async throws(RunFailure) -> [String: String] { try await index().versions }

  func origin(of file: ReleaseFile) -> String { "the bundle \(path.split(separator: "/").last ?? "")" }

  func origin(ofImage name: String) -> String { "the bundle \(path.split(separator: "/").last ?? "")" }

  private func index() async throws(RunFailure) -> BundleIndex {
    try await CancellableWork.run { [path] _ throws(RunFailure) in try BundleIndex(ofBundleAt: path) }
  }

  private func take(_ entry: BundleIndex.Entry) async throws(RunFailure) -> CachedFile {
    try await members.member(entry.place, ofArchiveAt: path, sum: entry.sha256)
  }

  /// An image's name without its tag.
  private static func repository(of name: String) -> String {
    let tag = name.lastIndex(of: ":").map { name[$0...] } ?? ""
    return tag.contains("/") ? name : String(name.dropLast(tag.count))
  }
}

extension RunFailure {
  fileprivate static let notInBundleCode = "install.not-in-bundle"

  fileprivate static func notInBundle(_ name: String, _ path: String, _ index: BundleIndex) -> RunFailure {
    RunFailure(
      code: notInBundleCode, what: "the bundle \(path) does not have \(name)",
      why: "it is for Kubernetes \(index.kubernetes) with etcd \(index.etcd) on \(index.architecture)",
      fix: "make one for this cluster: quorate bundle make --kubernetes-version VERSION --etcd-version VERSION")
  }
}
