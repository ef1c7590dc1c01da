public import QuoratePlan

/// The sources of programs that come with Quorate.
public enum ProgramSupplies {
  /// Makes the one that a configuration, or `--install`, names. Nothing is downloaded yet.
  ///
  /// - Parameters:
  ///   - spec: The source. ``InstallationSpec/Source/hosts`` installs nothing, but anyone who asks for a supply wants one: it gives
  ///     the projects' releases.
  ///   - cacheFolder: Where this machine keeps what it has downloaded. An absolute path.
  ///   - report: Receives download progress. It is called on any thread.
  /// - Throws: ``RunFailure`` if a bundle is wanted and none is named.
  public static func make(
    _ spec: InstallationSpec, cacheFolder: String, report: @escaping @Sendable (DownloadEvent) -> Void
  ) throws(RunFailure) -> any ProgramSupply {
    switch spec.source {
    case .packages: return PackageSupply()
    case .hosts, .upstream:
      return ReleaseSupply(
        files: DownloadCache(folder: cacheFolder, mirror: spec.mirror, report: report), cacheFolder: cacheFolder)
    case .bundle:
      guard let path = spec.bundleFile else {
        throw RunFailure(
          code: "install.no-bundle", what: "no bundle is named", why: "the hosts' programs are to come from one",
          fix: "name it with --bundle FILE, or in the configuration: install.bundle")
      }
      return ReleaseSupply(files: BundleFile(path: path, cacheFolder: cacheFolder), cacheFolder: cacheFolder)
    }
  }
}
