internal import Glibc
internal import QuorateConfiguration
internal import QuorateCore

/// The configurations that files and folders stand for.
struct FleetFiles {
  /// Each file once, and each folder that cannot be read or has no configuration, with its problem.
  private(set) var found: [(path: String, problem: ClusterProblem?)] = []
  private var seen: Set<String> = []

  init(_ paths: [String]) {
    for path in paths {
      guard Self.isFolder(path) else {
        add(path)
        continue
      }
      var visited: Set<String> = []
      guard !search(path, isNamed: true, &visited) else { continue }
      add(
        path,
        Finding(
          .error, code: "config.file.missing", what: "there is no configuration in `\(path)`",
          why: "a folder stands for its .yaml and .yml files, and for each \(ConfigurationFile.defaultName) below it",
          fix: "name the files, or the folders that they are in"))
    }
  }

  /// - Returns: Whether it found anything, new or not.
  private mutating func search(_ folder: String, isNamed: Bool, _ visited: inout Set<String>) -> Bool {
    // Links can lead in a circle.
    guard visited.insert(ThisMachine.resolved(folder) ?? folder).inserted else { return false }
    guard let names = OperatorFiles().names(in: folder) else {
      let why = String(cString: strerror(errno))
      add(
        folder,
        Finding(
          .error, code: "config.file.unreadable", what: "the folder `\(folder)` cannot be read", why: why,
          fix: "give your user permission to read it, or name the files instead"))
      return true
    }
    let start = folder == "." ? "" : folder.hasSuffix("/") ? folder : folder + "/"
    // What is next to a cluster's own file belongs to that cluster.
    let descends = isNamed || !names.contains(ConfigurationFile.defaultName)
    var hasFound = false
    for name in names where !name.hasPrefix(".") {
      let path = start + name
      if Self.isFolder(path) {
        if descends, search(path, isNamed: false, &visited) { hasFound = true }
      } else if name == ConfigurationFile.defaultName || isNamed && Self.mayBeConfiguration(path) {
        add(path)
        hasFound = true
      }
    }
    return hasFound
  }

  private mutating func add(_ path: String, _ fault: Finding? = nil) {
    // A link to a file is a configuration of its own: its relative paths start from the link's folder.
    let name = path.lastIndex(of: "/").map(path.index(after:)) ?? path.startIndex
    let identity = ThisMachine.resolved(path[..<name] + ".").map { $0 + "/" + path[name...] } ?? path
    guard seen.insert(identity).inserted else { return }
    found.append((path, fault.map { ClusterProblem(.configurationUnusable, [$0]) }))
  }

  private static func isFolder(_ path: String) -> Bool {
    !path.isEmpty && ConfigurationFile.isFolder(path, from: ThisMachine.workingFolder)
  }

  /// Only a file that is plainly another program's is skipped. One that is broken or unreadable must get its row.
  private static func mayBeConfiguration(_ path: String) -> Bool {
    guard path.hasSuffix(".yaml") || path.hasSuffix(".yml") else { return false }
    guard case .success(let bytes) = ConfigurationFile.read(path, from: ThisMachine.workingFolder) else { return true }
    func has(_ text: String) -> Bool { bytes.firstRange(of: text.utf8) != nil }
    return has("quorate/v") || has("EtcdCluster") || !has("apiVersion:")
  }
}
