internal import Glibc

/// What a program finds on the machine that it runs on.
package enum ThisMachine {
  /// The current folder.
  package static var workingFolder: String {
    guard let path = getcwd(nil, 0) else { return "/" }
    defer { free(path) }
    return String(cString: path)
  }

  /// The user's home folder; nil: `HOME` is not set.
  package static var homeFolder: String? { variable("HOME") }

  /// This program's own file; nil if the system does not say.
  package static var program: String? { resolved("/proc/self/exe") }

  /// Whether a program is there and may be run. A name without a slash is looked for in `PATH`.
  ///
  /// - Parameter folder: Where a relative path starts.
  static func hasProgram(_ name: String, from folder: String) -> Bool {
    let places = (variable("PATH") ?? "/bin:/usr/bin").split(separator: ":").map { "\($0)/\(name)" }
    return (name.contains("/") ? [name] : places).contains {
      access($0.hasPrefix("/") ? $0 : "\(folder)/\($0)", X_OK) == 0
    }
  }

  /// Why no file can be made at a path; nil: one can.
  package static func whyNotWritable(_ path: String) -> String? {
    if access(path + "/.", F_OK) == 0 { return "it is a folder" }
    let folder = path.lastIndex(of: "/").map { String(path[...$0]) } ?? "."
    return access(folder, W_OK) == 0 ? nil : String(cString: strerror(errno))
  }

  /// A path without links; nil: nothing is there.
  static func resolved(_ path: String) -> String? {
    guard let resolved = realpath(path, nil) else { return nil }
    defer { free(resolved) }
    return String(cString: resolved)
  }

  /// A path in full: a relative one starts from the current folder. An empty one names nothing, and stays so.
  package static func absolute(_ path: String) -> String {
    if path.isEmpty || path.hasPrefix("/") { return path }
    var path = path[...]
    while path.hasPrefix("./") { path = path.dropFirst(2).drop { $0 == "/" } }
    return path.isEmpty || path == "." ? workingFolder : (workingFolder == "/" ? "" : workingFolder) + "/" + path
  }

  /// The folder for a user's configuration of programs (XDG base directories).
  package static var configurationFolder: String? {
    if let folder = variable("XDG_CONFIG_HOME"), folder.hasPrefix("/") { return folder }
    return homeFolder.map { $0 + "/.config" }
  }

  /// The folder for what programs keep between runs (XDG base directories).
  package static var stateFolder: String? {
    if let folder = variable("XDG_STATE_HOME"), folder.hasPrefix("/") { return folder }
    return homeFolder.map { $0 + "/.local/state" }
  }

  /// The folder in which snapshots are while they are worked with.
  static func workFolder() throws(RunFailure) -> String {
    guard let stateFolder else {
      throw RunFailure(
        code: .snapshotFile, what: "there is no folder for snapshots", why: "HOME is not set", fix: "set HOME")
    }
    return "\(stateFolder)/quorate"
  }

  /// The folder of a cluster's snapshots.
  package static func snapshotFolder(of cluster: String) throws(RunFailure) -> String {
    try workFolder() + "/snapshots/\(cluster)"
  }

  /// The folder for what programs can download again (XDG base directories).
  ///
  /// - Throws: `RunFailure` if this machine does not say where it is.
  package static func cacheFolder() throws(RunFailure) -> String {
    if let folder = variable("XDG_CACHE_HOME"), folder.hasPrefix("/") { return folder + "/quorate" }
    // A system service of systemd has no HOME.
    guard let home = homeFolder ?? getpwuid(geteuid()).map({ String(cString: $0.pointee.pw_dir) }) else {
      throw RunFailure(
        code: "install.no-cache", what: "there is nowhere to keep downloads", why: "your user has no home folder",
        fix: "set HOME, or XDG_CACHE_HOME to a folder")
    }
    return home + "/.cache/quorate"
  }

  /// Who holds the hosts' locks, in the form that `quorate unlock` reads: `ann on laptop, process 4711, since …`.
  static var holder: String { "\(whoAndWhere), process \(getpid()), since \(moment().text)" }

  /// The login name, and this machine's.
  package static var whoAndWhere: String {
    var name = [CChar](repeating: 0, count: 256)
    gethostname(&name, name.count - 1)
    let machine = String(decoding: name.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
    let user = getpwuid(getuid()).map { String(cString: $0.pointee.pw_name) } ?? "uid \(getuid())"
    return "\(user) on \(machine)"
  }

  /// Seconds since 1970.
  @Sendable package static func now() -> Double {
    var time = timespec()
    clock_gettime(CLOCK_REALTIME, &time)
    return Double(time.tv_sec) + Double(time.tv_nsec) / 1e9
  }

  /// This moment.
  @Sendable package static func moment() -> Instant { Instant(secondsSinceEpoch: Int64(now())) }

  /// Has a lost connection seen as a failed write, not as a signal that ends the program. A program that handles the signal
  /// itself is left alone.
  static func ignoreBrokenPipes() {
    var action = sigaction()
    guard sigaction(SIGPIPE, nil, &action) == 0, action.__sigaction_handler.sa_handler == nil else { return }
    signal(SIGPIPE, SIG_IGN)
  }

  /// An environment variable's value.
  package static func variable(_ name: String) -> String? { getenv(name).map { String(cString: $0) } }
}
