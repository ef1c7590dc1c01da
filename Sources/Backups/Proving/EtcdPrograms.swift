internal import Glibc
internal import QuorateCore
internal import QuorateProcesses

/// The etcd of this machine that a snapshot is tried with, and the tools that belong to it.
struct EtcdPrograms: Sendable {
  /// The program `etcd`.
  let etcd: String
  let version: Version
  /// Where its tools are looked for: next to it first.
  let searchPath: String

  /// Finds them.
  ///
  /// - Parameters:
  ///   - named: The full path of the program; nil: the first `etcd` in the search path.
  ///   - folder: The trial's.
  /// - Throws: ``RunFailure`` if there are none.
  static func find(_ named: String?, for folder: TrialFolder) async throws(RunFailure) -> EtcdPrograms {
    let own = environment("PATH") ?? "/usr/local/bin:/usr/bin:/bin"
    let found = named ?? first("etcd", in: own)
    guard let etcd = found, isProgram(etcd) else {
      throw missing(
        named == nil ? "there is no etcd on this machine to try the snapshot with" : "\(named ?? "") is not a program",
        why: named == nil ? "no folder of the search path has one" : "a trial restores the snapshot and starts it")
    }
    let place = etcd.lastIndex(of: "/").map { String(etcd[..<$0]) } ?? "."
    let path = "\(place):\(own)"
    // The folder's name is there only so that the program ends with it.
    let asked = try await TrialProgram(
      ["sh", "-c", #""$0" --version"#, etcd, folder.path], searchPath: path, seconds: 60, for: folder
    ).ended()
    guard let version = ProgramVersion.etcd.version(in: String(decoding: asked.output, as: UTF8.self)) else {
      throw missing("\(etcd) does not say which etcd it is", why: "`\(etcd) --version` says: \(asked.lastWords)")
    }
    let programs = EtcdPrograms(etcd: etcd, version: version, searchPath: path)
    let tool = try await programs.restore("tool", [], for: folder)
    guard tool.ending == .ended(.exited(0)) else {
      throw missing(
        "there is no tool on this machine that restores snapshots for etcd \(version.minorText)", why: tool.lastWords)
    }
    return programs
  }

  /// Runs a verb of the script that restores on hosts too, and waits for its end.
  ///
  /// - Parameter arguments: The verb's arguments after the version.
  func restore(_ verb: String, _ arguments: [String], for folder: TrialFolder) async throws(RunFailure) -> ProgramRun {
    // The first argument would be an image that has the tool.
    let words = RestoreScript.words(verb, folder.path, Self.id, ["", version.minorText] + arguments)
    return try await TrialProgram(words, searchPath: searchPath, seconds: 3600, for: folder).ended()
  }

  /// The restore's id: part of the names in the trial's folder.
  static let id = "trial"

  /// Checks that this etcd can open a snapshot: an older one cannot, and one that is much newer is not made for it.
  ///
  /// - Parameter from: The version of the snapshot's data; nil: unknown.
  /// - Throws: ``RunFailure`` if it cannot.
  func checkOpens(_ from: Version?) throws(RunFailure) {
    guard let from,
      from.major != version.major || !(from.minor...(from.minor + 1)).contains(version.minor)
    else { return }
    throw RunFailure(
      code: "snapshot.no-etcd",
      what: "the snapshot is from etcd \(from.minorText), and \(etcd) is \(version)",
      why: "an etcd opens data of its own minor version and of the one before",
      fix:
        "add --install, which downloads it for the trial; or name an etcd \(from.minorText) that has its tools next to it: --etcd PATH"
    )
  }

  private static func missing(_ what: String, why: String) -> RunFailure {
    RunFailure(
      code: "snapshot.no-etcd", what: what, why: why,
      fix:
        "add --install, which downloads etcd for the trial; or name one that has etcdutl (etcdctl before etcd 3.6) next to it: "
        + "--etcd PATH")
  }

  private static func first(_ name: String, in path: String) -> String? {
    path.split(separator: ":").lazy.filter { $0.hasPrefix("/") }.map { "\($0)/\(name)" }.first(where: isProgram)
  }

  private static func isProgram(_ path: String) -> Bool {
    var status = stat()
    return stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFREG && access(path, X_OK) == 0
  }
}
