internal import FoundationEssentials

/// The programs that Quorate has installed on a host (`installed.json`). `quorate reset` removes these, and no others.
///
/// It is written before the first file, so that a file that is there after an interruption is known to be Quorate's.
public struct InstalledRecord: Sendable, Codable, Hashable {
  /// The version of the format that this program writes and reads.
  public static let currentFormat = 1

  /// A file that was put there.
  public struct File: Sendable, Codable, Hashable {
    /// Its absolute path.
    public var path: String
    /// The SHA-256 of its content, lower-case hexadecimal.
    public var sha256: String
    /// The SHA-256 of the file that it replaces, until that is done; nil: it replaces none.
    public var replacedSHA256: String?

    /// Makes a value.
    public init(path: String, sha256: String, replacedSHA256: String? = nil) {
      self.path = path
      self.sha256 = sha256
      self.replacedSHA256 = replacedSHA256
    }

    /// Whether a file with this sum is still the one that was put there.
    func isUnchanged(_ found: String?) -> Bool { found == sha256 || found != nil && found == replacedSHA256 }
  }

  /// The version of its format.
  public var format: Int
  /// What was installed, as the plan showed it.
  public var items: [HostInstallation.Item]
  /// The files, in the order in which they were written.
  public var files: [File]
  /// The folders that were made for them, the outermost first.
  public var folders: [String]
  /// What runs before the files are removed, and after it.
  public var removal: HostInstallation.Removal
  /// The commands that must still run before the programs can be used; nil: the installation is complete.
  public var pending: [HostCommand]?

  /// Makes a record.
  public init(
    items: [HostInstallation.Item] = [], files: [File] = [], folders: [String] = [],
    removal: HostInstallation.Removal = HostInstallation.Removal(), pending: [HostCommand]? = nil
  ) {
    format = Self.currentFormat
    self.items = items
    self.files = files
    self.folders = folders
    self.removal = removal
    self.pending = pending
  }

  /// Reads a record; nil if the bytes are not a record of this format.
  public init?(json: [UInt8]) {
    guard json.count <= Probe.fileLimit,
      let record = try? JSONDecoder().decode(InstalledRecord.self, from: Data(json)),
      record.format == Self.currentFormat
    else { return nil }
    self = record
  }

  /// The record as its file holds it: JSON, keys sorted, one a line.
  public var json: [UInt8] { (try? RecordText.json(self)) ?? [10] }

  /// Adds what another installation brings. The entries of earlier ones stay.
  mutating func add(_ installation: HostInstallation, files new: [File], folders made: [String]) {
    items.removeAll { item in installation.items.contains { $0.name == item.name } }
    items += installation.items
    files.removeAll { file in new.contains { $0.path == file.path } }
    files += new
    folders += made.filter { !folders.contains($0) }
    removal.before += installation.removal.before.filter { !removal.before.contains($0) }
    removal.after += installation.removal.after.filter { !removal.after.contains($0) }
  }

  /// Where Quorate has installed a program; nil: it has not.
  func path(of program: String) -> String? { files.map(\.path).first { $0.hasSuffix("/\(program)") } }

  /// The record once everything has run.
  var completed: InstalledRecord {
    var record = self
    record.pending = nil
    for index in record.files.indices { record.files[index].replacedSHA256 = nil }
    return record
  }
}

extension HostInput {
  /// A finding if the host has such a record, but this program cannot read it. Then nobody knows which files are Quorate's.
  func unreadableInstalledRecord(_ severity: Finding.Severity) -> Finding? {
    let path = host.layout.installedRecord
    guard seen(path).kind != .absent, observed.installed(host.layout) == nil else { return nil }
    return Finding(
      severity, code: "install.unreadable-record", host: host.name,
      what: "the programs that Quorate has installed here stay as they are",
      why: "\(path) names them, and is damaged or was written by a newer version of Quorate",
      fix: "use that version; or move the file away, and manage these programs yourself")
  }
}

extension ObservedHost {
  /// What Quorate has installed on the host; nil: nothing, or its record cannot be read.
  func installed(_ layout: HostLayout) -> InstalledRecord? {
    answers.file(layout.installedRecord).content.flatMap(InstalledRecord.init(json:))
  }
}
