internal import Glibc
internal import QuoratePlan
internal import QuorateProcesses

extension DownloadCache {
  /// Where an image's archive is, in the cache and in a bundle; nil: the name has a digest, and archives have none.
  static func place(ofImage name: String, architecture: String) -> String? {
    // skopeo gives a colon in a file's name a meaning. `@` stands in for it, because these names have none.
    guard ImageName.isName(name), !name.contains("@") else { return nil }
    return "images/\(architecture)/\(name.replacing(":", with: "@")).tar"
  }

  /// Downloads an image with `skopeo`; nil if that is not installed.
  func image(_ name: String, architecture: String) async throws(RunFailure) -> CachedFile? {
    guard let place = Self.place(ofImage: name, architecture: architecture) else { return nil }
    return try await CancellableWork.run { [self] stop throws(RunFailure) in
      try takeImage(name, architecture, place, stop)
    }
  }

  private func takeImage(
    _ name: String, _ architecture: String, _ place: String, _ stop: CallStop
  ) throws(RunFailure) -> CachedFile? {
    let path = try folder.path(of: place)
    if let kept = cachedImage(name, path) { return kept }
    let partial = try LockedPartial(for: path, stop)
    defer { partial.release() }
    // Another run may have downloaded it while this one waited.
    if let kept = cachedImage(name, path) { return kept }
    // skopeo cannot continue with half an archive.
    try partial.renew()
    let clock = ContinuousClock()
    let begin = clock.now
    let parts = partial.partial.split(separator: "/")
    // skopeo gets the file's name alone and runs in its folder: it would end a path at the first colon.
    let outcome = try CancellableWork.runProgram(
      skopeo + [
        "--override-os", "linux", "--override-arch", architecture, "copy", "docker://\(name)",
        "docker-archive:\(parts.last ?? ""):\(name)",
      ], in: parts.dropLast().map { "/" + $0 }.joined(), stop)
    switch outcome {
    case .succeeded: break
    case .notInstalled: return nil
    case .failed(let why):
      try partial.empty()
      throw RunFailure(
        code: "install.image", what: "the image \(name) cannot be fetched", why: why,
        fix: "check that its registry can be reached from here: skopeo inspect docker://\(name)")
    }
    try partial.place()
    guard let stored = folder.file(at: path) else { throw .notStored(path, error: ENOENT) }
    try folder.record(stored)
    _ = isNew(path)
    report(.fetched(name: name, bytes: stored.count, seconds: (clock.now - begin) / .seconds(1)))
    return stored
  }

  private func cachedImage(_ name: String, _ path: String) -> CachedFile? {
    guard let stored = folder.recordedFile(at: path) else { return nil }
    if isNew(path) { report(.kept(name: name)) }
    return stored
  }
}
