internal import FoundationEssentials
internal import Glibc
internal import QuorateBundle

/// An earlier run, as the first and the last line of its journal describe it.
struct PastRun: Decodable {
  var startedAt: String?
  var command: String?
  var cluster: String?
  var by: String?
  /// Its exit status; nil: it did not end.
  var status: Int?
  /// The journal's path.
  var journal = ""

  private var type: String
  private enum CodingKeys: CodingKey { case type, startedAt, command, cluster, by, status }

  /// How it ended, in words.
  var ending: String { status.map { $0 == 0 ? "done" : "status \($0)" } ?? "did not end" }

  /// The runs from this machine, the newest last.
  static func all() -> [PastRun] {
    guard let folder = Journal.folder, let files = OperatorFiles().names(in: folder) else { return [] }
    // Their names have whole seconds; within one, the process's number says nothing of which was first.
    let journals = files.filter { $0.hasSuffix(".jsonl") }.map { name in
      (path: folder + "/" + name, start: name.prefix { $0 != "-" }, changed: changed(folder + "/" + name))
    }
    return journals.sorted { ($0.start, $0.changed) < ($1.start, $1.changed) }.compactMap { read($0.path) }
  }

  private static func read(_ path: String) -> PastRun? {
    let lines = FileManager.default.contents(atPath: path)?.split(separator: 10) ?? []
    guard let first = lines.first, var run = try? JSONDecoder().decode(PastRun.self, from: Data(first)) else {
      return nil
    }
    let last = lines.last.flatMap { try? JSONDecoder().decode(PastRun.self, from: Data($0)) }
    (run.status, run.journal) = (last?.type == "exit" ? last?.status : nil, path)
    return run
  }

  /// When a file was changed, in nanoseconds since 1970.
  private static func changed(_ path: String) -> Int {
    var status = stat()
    guard stat(path, &status) == 0 else { return 0 }
    return status.st_mtim.tv_sec * 1_000_000_000 + status.st_mtim.tv_nsec
  }
}
