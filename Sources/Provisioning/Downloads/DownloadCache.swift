internal import QuoratePlan
internal import QuoratePKI
internal import QuorateProcesses
internal import Synchronization

/// Files of releases from the projects' servers or a mirror, and images from their registries, kept in a folder of this machine.
///
/// The folder has the same tree as a mirror. Next to each file is the text with its checksum, as it was published, so
/// what is there is checked again in each run, without the network. Files from a mirror are kept apart, because their
/// checksums come from it too.
final class DownloadCache: ReleaseFiles {
  /// Where the files are.
  let folder: CacheFolder
  let report: @Sendable (DownloadEvent) -> Void
  /// How `skopeo` is started, which downloads images.
  let skopeo: [String]
  private let mirror: String?
  private let silence: Int
  private let known = Mutex(Known())

  private struct Known {
    /// What this run has already downloaded or checked. It is reported only once.
    var places: Set<String> = []
    var versions: [String: String]?
  }

  /// How many times an interrupted download is retried.
  private static let maxInterruptions = 5

  /// Names a cache; nothing is read or written yet.
  ///
  /// - Parameters:
  ///   - folder: Its absolute path.
  ///   - mirror: The URL below which a mirror has the files' places; nil: the projects' own servers.
  ///   - silence: The number of seconds without a byte after which a connection times out.
  ///   - skopeo: How `skopeo` is started.
  ///   - report: Receives download progress. It is called on any thread, also of several files at a time.
  init(
    folder: String, mirror: String?, silence: Int = 30, skopeo: [String] = ["skopeo"],
    report: @escaping @Sendable (DownloadEvent) -> Void
  ) {
    let mirror = mirror.map { mirror in
      var mirror = mirror[...]
      while mirror.last == "/" { mirror = mirror.dropLast() }
      return String(mirror)
    }
    self.folder = CacheFolder(mirror.map { "\(folder)/mirrors/\(Self.folder(ofMirror: $0))" } ?? folder)
    self.mirror = mirror
    self.silence = silence
    self.skopeo = skopeo
    self.report = report
  }

  func file(_ file: ReleaseFile) async throws(RunFailure) -> CachedFile {
    try await CancellableWork.run { [self] stop throws(RunFailure) in try take(file, stop) }
  }

  /// A mirror in a bucket answers 403 for a file that it does not have.
  func isAbsence(_ failure: RunFailure) -> Bool {
    failure.code == RunFailure.notFoundCode || mirror != nil && failure.code == RunFailure.refusedCode
  }

  func origin(of file: ReleaseFile) -> String { mirror.map(Self.server) ?? Self.server("https://" + file.place) }

  func origin(ofImage name: String) -> String {
    // As Docker has it: what has no dot or port before its first slash is a name on Docker's own registry.
    let parts = name.split(separator: "/", maxSplits: 1)
    guard parts.count == 2, parts[0].contains(where: { $0 == "." || $0 == ":" }) || parts[0] == "localhost" else {
      return "Docker Hub"
    }
    return String(parts[0])
  }

  func versions() async throws(RunFailure) -> [String: String] {
    guard mirror != nil else { return [:] }
    if let versions = known.withLock({ $0.versions }) { return versions }
    let versions = try await CancellableWork.run { [self] stop throws(RunFailure) in try fetchVersions(stop) }
    known.withLock { $0.versions = versions }
    return versions
  }

  private func fetchVersions(_ stop: CallStop) throws(RunFailure) -> [String: String] {
    let text: [UInt8]
    do throws(RunFailure) { text = try fetchText(at: ReleaseVersions.place, stop) } catch {
      // A mirror need not have it.
      if error.code == RunFailure.notFoundCode { return [:] }
      throw error
    }
    guard let versions = ReleaseVersions.read(text) else {
      throw RunFailure(
        code: "install.versions", what: "\(shownAddress(of: ReleaseVersions.place)) cannot be read",
        why: "it is not a JSON object of names and versions", fix: "write it like this: {\"containerd\": \"1.7.27\"}")
    }
    return versions
  }

  /// The text with the checksum of a file that ``file(_:)`` has returned, as it was published.
  func sums(of file: ReleaseFile) async throws(RunFailure) -> CachedFile {
    try await CancellableWork.run { [folder] _ throws(RunFailure) in
      let path = try folder.path(of: file.sums)
      guard let stored = folder.file(at: path) else { throw RunFailure.noSum(of: file.name, at: path) }
      return stored
    }
  }
}

extension DownloadCache {
  /// Whether this run has not reported a place before. It counts as reported from now on.
  func isNew(_ place: String) -> Bool { known.withLock { $0.places.insert(place).inserted } }

  /// Downloads a file if it is missing or has the wrong checksum.
  private func take(_ file: ReleaseFile, _ stop: CallStop) throws(RunFailure) -> CachedFile {
    let path = try folder.path(of: file.place)
    if let kept = try cachedFile(file, path) { return kept }
    let progress = DownloadProgress(name: file.name, report: report)
    let partial = try LockedPartial(for: path, stop, whileWaiting: { progress.tell(received: $0, total: nil) })
    defer { partial.release() }
    // Another run may have downloaded it while this one waited.
    if let kept = try cachedFile(file, path) { return kept }
    let text = String(decoding: try fetchText(at: file.sums, stop), as: UTF8.self)
    guard let sum = PublishedSums.sum(of: file.name, in: text) else {
      throw .noSum(of: file.name, at: shownAddress(of: file.sums))
    }
    if let stored = folder.file(at: path), stored.sha256 == sum { return keep(stored, file) }
    let clock = ContinuousClock()
    let begin = clock.now
    try fill(partial, from: file.place, sum: sum, progress, stop)
    let count = partial.count
    try partial.place()
    _ = isNew(file.place)
    report(.fetched(name: file.name, bytes: count, seconds: (clock.now - begin) / .seconds(1)))
    return CachedFile(path: path, sha256: sum, count: count)
  }

  /// A cached file with the published checksum; nil: it must be downloaded.
  private func cachedFile(_ file: ReleaseFile, _ path: String) throws(RunFailure) -> CachedFile? {
    let sums = try folder.path(of: file.sums)
    guard let stored = folder.file(at: path), let text = try? OperatorFiles().read(sums, limit: Self.longestText),
      PublishedSums.sum(of: file.name, in: String(decoding: text, as: UTF8.self)) == stored.sha256
    else { return nil }
    return keep(stored, file)
  }

  private func keep(_ stored: CachedFile, _ file: ReleaseFile) -> CachedFile {
    if isNew(file.place) { report(.kept(name: file.name)) }
    return stored
  }

  /// The longest text that is read from a server, in bytes. Kubernetes' own list of checksums has 100 KB.
  private static let longestText = 1 << 20

  /// Downloads a text that has no published checksum. It is kept for the next run, and for bundles.
  private func fetchText(at place: String, _ stop: CallStop) throws(RunFailure) -> [UInt8] {
    let path = try folder.path(of: place)
    let partial = try LockedPartial(for: path, stop)
    defer { partial.release() }
    // If an earlier run left its beginning, the text may have changed since.
    try partial.empty()
    try fill(partial, from: place, sum: nil, nil, stop)
    try partial.place()
    // A longer text is something else. It counts as empty, so no checksum and no versions are found in it.
    return (try? OperatorFiles().read(path, limit: Self.longestText)) ?? []
  }

  /// Downloads the rest of a file, until it is complete and has the right checksum.
  ///
  /// - Parameters:
  ///   - checksum: Its published SHA-256; nil: there is none.
  ///   - progress: Told how far it is; nil: it is small.
  private func fill(
    _ partial: LockedPartial, from place: String, sum: String?, _ progress: DownloadProgress?, _ stop: CallStop
  ) throws(RunFailure) {
    guard let transfer = FileTransfer(stop: stop, report: { progress?.tell(received: $0, total: $1) }) else {
      throw RunFailure(code: "run.internal", what: "nothing can be fetched", why: "libcurl does not start")
    }
    let address = shownAddress(of: place)
    var interruptions = 0
    while true {
      let count = partial.count
      switch transfer.fetch(url(of: place), to: partial.descriptor, from: count, silence: silence) {
      case .whole:
        guard let sum else { return }
        let found = OpenSSLToolkit.sha256(descriptor: partial.descriptor) ?? "unknown"
        if found == sum { return }
        try partial.empty()
        // What was here may have been the beginning of another file.
        if count > 0 { continue }
        throw .wrongSum(
          address, found: found, expected: sum,
          fix: mirror == nil
            ? "try again; if it stays so, something between here and the server changes files"
            : "copy the file to the mirror again, with its sum")
      case .lost(let why):
        interruptions += 1
        guard partial.count > count, interruptions < Self.maxInterruptions else {
          throw .lost(address, why: why, received: partial.count)
        }
      case .refused(let status):
        guard [404, 410].contains(status) else { throw .refused(address, status: status) }
        throw .notFound(address, status: status, isMirror: mirror != nil)
      case .unreachable(let why): throw .unreachable(address, why: why)
      case .notHTTP(let why): throw .notHTTP(address, why: why)
      case .notWritten(let error): throw .notStored(partial.partial, error: error)
      case .stopped: throw .downloadCancelled
      }
    }
  }

  private func url(of place: String) -> String { mirror.map { "\($0)/\(place)" } ?? "https://\(place)" }

  /// The address for error messages.
  private func shownAddress(of place: String) -> String { Self.withoutUser(url(of: place)) }

  /// A URL without the name and the password that it may have before the server.
  private static func withoutUser(_ url: String) -> String {
    guard let scheme = url.firstRange(of: "://") else { return url }
    let rest = url[scheme.upperBound...]
    let authority = rest.prefix { $0 != "/" }
    guard let end = authority.lastIndex(of: "@") else { return url }
    return String(url[..<scheme.upperBound] + rest[rest.index(after: end)...])
  }

  /// The folder for files from a mirror: `http:/mirror.example/releases`. It is never outside the cache.
  static func folder(ofMirror url: String) -> String {
    withoutUser(url).split(separator: "/").filter { $0 != "." && $0 != ".." }.joined(separator: "/")
  }

  /// The server of a URL, with its port.
  private static func server(_ url: String) -> String {
    let url = withoutUser(url)
    return String((url.firstRange(of: "://").map { url[$0.upperBound...] } ?? url[...]).prefix { $0 != "/" })
  }
}

/// Reports a download's progress, at most ten times a second.
private final class DownloadProgress {
  private let name: String
  private let report: @Sendable (DownloadEvent) -> Void
  private let clock = ContinuousClock()
  private var next: ContinuousClock.Instant

  init(name: String, report: @escaping @Sendable (DownloadEvent) -> Void) {
    self.name = name
    self.report = report
    next = clock.now
  }

  func tell(received: Int, total: Int?) {
    guard clock.now >= next else { return }
    next = clock.now + .milliseconds(100)
    report(.progress(name: name, received: received, total: total))
  }
}
