/// The source of programs that hosts lack.
public struct InstallationSpec: Sendable, Codable, Hashable {
  /// A source of programs.
  public enum Source: String, Sendable, Codable, Hashable, CaseIterable {
    /// The hosts have them already: nothing is installed.
    case hosts
    /// The packages of the hosts' distribution, by apt or dnf.
    case packages
    /// The projects' own releases, verified against their published checksums.
    case upstream
    /// One file that `quorate bundle make` has written.
    case bundle
  }

  /// The source.
  public var source: Source
  /// For `upstream`: where to ask instead of the projects' servers, `http://mirror.example/releases`. What is at
  /// `https://dl.k8s.io/release/…` is at `http://mirror.example/releases/dl.k8s.io/release/…` there. Nil: the projects' servers.
  public var mirror: String?
  /// For `bundle`: the file on the operator's machine, absolute.
  public var bundleFile: String?

  /// Creates a value.
  public init(source: Source, mirror: String? = nil, bundleFile: String? = nil) {
    self.source = source
    self.mirror = mirror
    self.bundleFile = bundleFile
  }
}
