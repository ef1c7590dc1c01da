internal import Glibc
internal import QuoratePlan

/// A file's owner, and who may write it. A plugin's files must belong to root or the user, and no one else may write
/// them: anyone who can decides what runs as the user.
struct FileOwnership {
  let path: String
  let owner: uid_t
  let mode: mode_t

  /// The state of an open descriptor; nil if it is unknown.
  init?(descriptor: Int32, path: String) {
    var status = stat()
    guard fstat(descriptor, &status) == 0 else { return nil }
    self.init(status, path: path)
  }

  init(_ status: stat, path: String) {
    self.path = path
    owner = status.st_uid
    mode = status.st_mode
  }

  /// Whether it is a folder.
  var isFolder: Bool { mode & S_IFMT == S_IFDIR }
  /// Whether it is a regular file.
  var isFile: Bool { mode & S_IFMT == S_IFREG }

  /// What is wrong with it, if anything.
  ///
  /// - Parameters:
  ///   - position: Where the manifest names it.
  ///   - isAround: Whether it is a parent folder, which others may write to if it is sticky (`/tmp`).
  func faults(at position: SourcePosition? = nil, isAround: Bool = false) -> [Finding] {
    var faults: [Finding] = []
    if owner != 0 && owner != geteuid() {
      let name = UserAccount(owner)?.name ?? "the user \(owner)"
      faults.append(
        Finding(
          .error, code: "plugin.owner", position: position, what: "`\(path)` belongs to \(name)",
          why: "a plugin's files must belong to root or to you, because their owner decides what runs as you",
          fix: "if you know what is in it, make it yours: chown \"$(id -un)\" \(ShellWord.quoted(path))"))
    }
    let writers = mode & (S_IWGRP | S_IWOTH)
    if writers != 0, !(isAround && mode & S_ISVTX != 0) {
      let who = writers & S_IWOTH != 0 ? "everybody" : "its group"
      faults.append(
        Finding(
          .error, code: "plugin.writable", position: position,
          what: "`\(path)` can be written by \(who) (mode \(UInt16(mode & 0o7777).octalText))",
          why: "anyone who can write it decides what runs as you", fix: "chmod go-w \(ShellWord.quoted(path))"))
    }
    return faults
  }

  /// The faults of the parent folders of an absolute path, up to another one.
  static func faults(around path: String, below top: String = "", at position: SourcePosition? = nil) -> [Finding] {
    var faults: [Finding] = []
    var folder = path
    while let slash = folder.lastIndex(of: "/") {
      folder = String(folder[..<slash])
      if !top.isEmpty, folder.count <= top.count { break }
      var status = stat()
      let name = folder.isEmpty ? "/" : folder
      if stat(name, &status) == 0 {
        faults += FileOwnership(status, path: name).faults(at: position, isAround: top.isEmpty)
      }
    }
    return faults
  }

  /// The symbolic links on an absolute path, each by its path without links: anyone who can replace one decides where
  /// the path leads.
  static func links(on path: String) -> [String] {
    var links: [String] = []
    var rest = path.split(separator: "/").map(String.init)
    var folder = ""
    // As many as the kernel follows (path_resolution(7)).
    while !rest.isEmpty, links.count <= 40 {
      let name = rest.removeFirst()
      if name == "." { continue }
      if name == ".." {
        folder = folder.lastIndex(of: "/").map { String(folder[..<$0]) } ?? ""
        continue
      }
      let place = folder + "/" + name
      var bytes = [UInt8](repeating: 0, count: Int(PATH_MAX))
      let count = readlink(place, &bytes, bytes.count)
      guard count > 0 else {
        folder = place
        continue
      }
      links.append(place)
      let target = String(decoding: bytes[..<count], as: UTF8.self)
      if target.hasPrefix("/") { folder = "" }
      rest = target.split(separator: "/").map(String.init) + rest
    }
    return links
  }

  /// The present path of a descriptor, without links; nil if there is none.
  static func realPath(of descriptor: Int32) -> String? {
    var bytes = [UInt8](repeating: 0, count: Int(PATH_MAX))
    let count = readlink("/proc/self/fd/\(descriptor)", &bytes, bytes.count)
    guard count > 0, count < bytes.count else { return nil }
    let path = String(decoding: bytes[..<count], as: UTF8.self)
    return path.hasPrefix("/") ? path : nil
  }
}
