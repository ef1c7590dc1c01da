internal import Glibc
internal import QuoratePlan
internal import QuorateProcesses

/// Writes bundles: a tar file of what is in the cache, with the index first. Unpacked below a web server's folder, it is a mirror.
struct BundleWriter: Sendable {
  /// Where the files come from.
  let cache: DownloadCache
  let contents: BundleContents

  /// Downloads what is missing, and writes the bundle. Until it is complete, it is called `PATH.partial`.
  ///
  /// - Parameters:
  ///   - path: Its absolute path.
  ///   - isReplacing: Whether it may take another file's place.
  func write(to path: String, isReplacing: Bool) async throws(RunFailure) -> BundleIndex {
    var entries: [BundleIndex.Entry] = []
    func add(_ place: String, _ file: CachedFile, image: String? = nil) {
      // Files of one release can share the text with their checksums.
      guard !entries.contains(where: { $0.place == place }) else { return }
      entries.append(BundleIndex.Entry(place: place, image: image, bytes: file.count, sha256: file.sha256))
    }
    var contents = contents
    for (index, wanted) in contents.files.enumerated() {
      let (file, kept) = try await cache.available(wanted)
      contents.files[index] = file
      add(file.place, kept)
      add(file.sums, try await cache.sums(of: file))
    }
    for name in contents.images {
      guard let place = DownloadCache.place(ofImage: name, architecture: contents.architecture),
        let file = try await cache.image(name, architecture: contents.architecture)
      else {
        throw RunFailure(
          code: "install.no-skopeo", what: "the image \(name) cannot be fetched", why: "skopeo is not installed here",
          fix: "install the package skopeo, and run the same command again")
      }
      add(place, file, image: name)
    }
    let index = BundleIndex(
      kubernetes: contents.kubernetes, etcd: contents.etcd, architecture: contents.architecture,
      versions: contents.versions, files: entries)
    return try await CancellableWork.run { [cache] stop throws(RunFailure) in
      try Self.pack(index, from: cache.folder, to: path, isReplacing: isReplacing, stop)
      return index
    }
  }

  /// Throws if the file exists and may not be replaced.
  static func check(_ path: String, isReplacing: Bool) throws(RunFailure) {
    guard !isReplacing, OperatorFiles().exists(path) else { return }
    throw RunFailure(
      code: "install.exists", what: "\(path) exists", why: "another file is replaced only if you say so",
      fix: "choose another name; if that file is an old bundle, give --replace")
  }

  private static func pack(
    _ index: BundleIndex, from folder: CacheFolder, to path: String, isReplacing: Bool, _ stop: CallStop
  ) throws(RunFailure) {
    let partial = try LockedPartial(for: path, stop)
    // Half a bundle is of no use to the next run.
    defer { partial.discard() }
    try partial.renew()
    let own = try folder.path(of: "bundles/\(Nonce.make())/\(BundleIndex.place)")
    let ownFolder = String(own.dropLast(BundleIndex.place.count + 1))
    let versions = "\(ownFolder)/\(ReleaseVersions.place)"
    defer {
      unlink(own)
      unlink(versions)
      rmdir(ownFolder)
    }
    try OperatorFiles().write(SecretBytes(index.text), to: own, mode: 0o644)
    try OperatorFiles().write(SecretBytes(ReleaseVersions.text(index.versions)), to: versions, mode: 0o644)
    // The owners and modes of this machine's files mean nothing where the bundle is unpacked.
    let outcome = try CancellableWork.runProgram(
      [
        "tar", "-c", "--format=ustar", "--owner=0", "--group=0", "--numeric-owner", "--mode=u=rw,go=r", "-f",
        partial.partial, "-C", ownFolder, BundleIndex.place, ReleaseVersions.place, "-C", folder.path,
      ] + index.files.map(\.place), in: folder.path, stop)
    switch outcome {
    case .succeeded: break
    case .notInstalled:
      throw RunFailure(
        code: "install.archive", what: "cannot write \(path)", why: "this machine has no tar", fix: "install tar")
    case .failed(let why):
      throw RunFailure(
        code: "install.bundle-not-written", what: "cannot write \(path)", why: why,
        fix: "make room for \(index.bytes >> 20) MiB there, or choose another folder")
    }
    try check(path, isReplacing: isReplacing)
    try partial.place(mode: 0o644)
  }
}
