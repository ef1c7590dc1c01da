internal import Glibc
internal import QuorateBundle
internal import QuoratePluginDirectory
internal import QuorateProcesses

/// A systemd timer on this machine that runs this program: of the system for root, else of the user's own systemd.
struct OperatorTimer: Sendable {
  /// A unit's file.
  struct Unit: Sendable {
    var name: String
    var content: String
  }

  /// The units' name, without its ending.
  let name: String
  /// Service and timer.
  let units: [Unit]
  /// Whether it belongs to the user's own systemd.
  let isUsers: Bool
  /// The folder of systemd's units.
  var folder: String
  private let calendar: String
  private let program: String
  /// What a run needs to find its plugins, its configuration and what earlier runs kept.
  private static let variables = ["XDG_STATE_HOME", "HOME", "XDG_CONFIG_HOME", PluginSearchPath.variable]

  /// Describes a timer; nothing is written yet.
  ///
  /// - Parameters:
  ///   - about: What it does, for systemd's lists.
  ///   - calendar: When, as systemd.time(7) writes it.
  ///   - commands: What this program is started with, one after the other.
  ///   - mayFail: How many of them, from the first on, may fail without keeping the others from being run.
  /// - Throws: ``RunFailure`` if this machine has no place for it.
  init(
    name: String, about: String, calendar: String, commands: [[String]], mayFail: Int = 0
  ) throws(RunFailure) {
    self.name = name
    self.calendar = calendar
    isUsers = geteuid() != 0
    guard let program = Self.executable else {
      throw RunFailure(
        code: "timer.program", what: "cannot find out where quorate is", why: "/proc/self/exe cannot be read",
        fix: "mount /proc")
    }
    self.program = program
    if isUsers {
      guard let folder = ThisMachine.configurationFolder else {
        throw RunFailure(code: "timer.folder", what: "there is no folder for a timer", why: "HOME is not set", fix: "")
      }
      self.folder = folder + "/systemd/user"
    } else {
      folder = "/etc/systemd/system"
    }
    guard calendar.allSatisfy({ !$0.isNewline }), !calendar.isEmpty else {
      throw RunFailure(
        code: "usage.calendar", what: "the time is not one line", why: "systemd takes one",
        fix: "see systemd.time(7); systemd-analyze calendar checks it")
    }
    let path = ThisMachine.variable("PATH") ?? "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
    let variables =
      [("PATH", path)]
      + Self.variables.compactMap { key in
        ThisMachine.variable(key).map { (key, $0) }
      }
    // A `$` means nothing there (systemd.exec(5)), and would stay double.
    let settings = variables.map { key, value in "Environment=" + Self.quoted("\(key)=\(value)", dollar: "$") }
    let service =
      [
        "[Unit]", "Description=\(Self.escaped(about))", "Wants=network-online.target", "After=network-online.target",
        "",
      ]
      + ["[Service]", "Type=oneshot", "UMask=0077"]
      + settings
      + commands.enumerated().map { index, words in
        "ExecStart=" + (index < mayFail ? "-" : "") + ([program] + words).map { Self.quoted($0) }.joined(separator: " ")
      }
    let timer = [
      "[Unit]", "Description=\(Self.escaped(about))", "", "[Timer]", "OnCalendar=\(calendar)",
      "RandomizedDelaySec=60", "Persistent=true", "", "[Install]", "WantedBy=timers.target",
    ]
    units = [
      Unit(name: name + ".service", content: service.joined(separator: "\n") + "\n"),
      Unit(name: name + ".timer", content: timer.joined(separator: "\n") + "\n"),
    ]
  }

  /// A word for `ExecStart=` and `Environment=`: quoted, and nothing in it means anything to systemd (systemd.service(5),
  /// "Command lines", and systemd.unit(5), "Specifiers").
  ///
  /// - Parameter dollar: What to write for a `$`.
  static func quoted(_ word: String, dollar: String = "$$") -> String {
    var text = "\""
    for character in word.unicodeScalars {
      switch character {
      case "\\", "\"": text += "\\\(character)"
      case "%": text += "%%"
      case "$": text += dollar
      case _ where character.value < 32 || character.value == 127:
        let digits = String(character.value, radix: 16)
        text += "\\x" + (digits.count == 1 ? "0" : "") + digits
      default: text.unicodeScalars.append(character)
      }
    }
    return text + "\""
  }

  private static func escaped(_ text: String) -> String {
    text.split(separator: "%", omittingEmptySubsequences: false).joined(separator: "%%")
  }

  private static var executable: String? {
    withUnsafeTemporaryAllocation(of: CChar.self, capacity: Int(PATH_MAX) + 1) { buffer in
      guard let base = buffer.baseAddress else { return nil }
      let count = readlink("/proc/self/exe", base, Int(PATH_MAX))
      guard count > 0 else { return nil }
      return String(decoding: buffer[..<count].map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }
  }

  /// Runs this program as the timer will: in its folder, without a terminal, without an agent, with nothing of this session.
  ///
  /// - Parameters:
  ///   - fix: What to do where it does not end well.
  ///   - isGood: Whether it ended well, by its status and the end of what it said.
  /// - Throws: ``RunFailure`` when it does not end well.
  func rehearse(
    _ words: [String],
    fix: String = "let it log in with a key that has no passphrase, and use sudo without a password; then try again",
    isGood: (QuorateCore.ExitStatus, String) -> Bool = { status, _ in status == .exited(0) }
  ) async throws(RunFailure) {
    let kept = (["PATH"] + Self.variables).compactMap { key in ThisMachine.variable(key).map { "\(key)=\($0)" } }
    // systemd starts a user's units in the home folder, and the system's in / (systemd.exec(5), WorkingDirectory=).
    let (program, start) = (program, isUsers ? ThisMachine.homeFolder ?? "/" : "/")
    let (status, said) = try await DetachedThread.run { () throws(RunFailure) in
      try Self.run(["env", "-i"] + kept + [program] + words, in: start)
    }
    guard !isGood(status, said) else { return }
    throw RunFailure(
      code: "timer.rehearsal",
      what: "what the timer would run fails in the folder \(start), without a terminal and an SSH agent",
      why: "`quorate \(words.joined(separator: " "))` says: \(said)",
      fix: (words.contains("--through") ? "give every file in --through with its full path; " : "") + fix)
  }

  /// Asks systemd whether it understands the time, before anything is changed. It blocks. If systemd cannot be asked,
  /// starting the timer will show it.
  ///
  /// - Throws: ``RunFailure`` when it does not.
  func checkCalendar() throws(RunFailure) {
    guard let (status, said) = try? Self.run(["systemd-analyze", "--", "calendar", calendar]), status != .exited(0),
      said.contains("Failed to parse")
    else { return }
    throw RunFailure(
      code: "usage.calendar", what: "systemd does not understand the time `\(calendar)`", why: said,
      fix: "see systemd.time(7); systemd-analyze calendar checks it")
  }

  /// Writes the units and starts the timer. If that fails, an earlier timer with this name continues as before. It
  /// blocks.
  func install() throws(RunFailure) { try install(asking: systemctl) }

  /// Likewise.
  ///
  /// - Parameter systemctl: Runs systemctl with some words; throws if it fails.
  func install(asking systemctl: ([String]) throws(RunFailure) -> Void) throws(RunFailure) {
    SnapshotFile.makeFolders(folder)
    let files = OperatorFiles()
    let paths = units.map { "\(folder)/\($0.name)" }
    let before = paths.map { try? files.read($0, limit: 1 << 20) }
    let wasActive =
      before.contains { $0 != nil } && (try? systemctl(["is-active", "--quiet", name + ".timer"])) != nil
    do throws(RunFailure) {
      for (unit, path) in zip(units, paths) {
        try files.replace(SecretBytes(Array(unit.content.utf8)), at: path, mode: 0o644)
      }
      try systemctl(["daemon-reload"])
      try systemctl(["enable", "--now", name + ".timer"])
    } catch {
      for (path, content) in zip(paths, before) {
        if let content { _ = try? files.replace(SecretBytes(content), at: path, mode: 0o644) } else { unlink(path) }
      }
      _ = try? systemctl(["daemon-reload"])
      // A timer whose new time was not understood has no next time, and does not return to the old one.
      if wasActive { _ = try? systemctl(["restart", name + ".timer"]) }
      throw error
    }
  }

  /// Two clusters of one name have one timer: the second must not take the first one's away. It blocks.
  ///
  /// - Throws: ``RunFailure`` if there is a timer with this name for another configuration that still exists.
  func checkOwn() throws(RunFailure) {
    let path = "\(folder)/\(name).service"
    guard let bytes = try? OperatorFiles().read(path, limit: 1 << 20),
      let start = String(decoding: bytes, as: UTF8.self).split(separator: "\n").first(where: {
        $0.hasPrefix("ExecStart=")
      })
    else { return }
    let there = Subject(start), wanted = Subject(units[0].content[...])
    guard let file = there.file, there != wanted else { return }
    throw RunFailure(
      code: "timer.other", what: "\(name).timer already exists, for another cluster",
      why: "its configuration is \(file)\(there.environment.map { ", with the environment \($0)" } ?? "")",
      fix:
        "give each cluster a name of its own (metadata.name). Only if that cluster no longer needs its timer, run the "
        + "same command with --remove first")
  }

  /// What a unit's command is about.
  private struct Subject: Equatable {
    /// The configuration, without links; nil: none, or one that is gone.
    var file: String?
    var environment: String?

    init(_ text: Substring) {
      func word(behind option: String) -> String? {
        guard let range = text.firstRange(of: "\(quoted(option)) \"") else { return nil }
        // As systemd reads it, but for characters that no path should have.
        return text[range.upperBound...].firstIndex(of: "\"").map { end in
          String(text[range.upperBound..<end]).replacing("%%", with: "%").replacing("$$", with: "$")
        }
      }
      file = word(behind: "--file").flatMap { path in
        guard let real = realpath(path, nil) else { return nil }
        defer { free(real) }
        return String(cString: real)
      }
      environment = word(behind: "--environment")
    }
  }

  /// Stops the timer and removes the units. It blocks.
  ///
  /// - Returns: Whether there was one.
  func remove() throws(RunFailure) -> Bool {
    let there = units.filter { access("\(folder)/\($0.name)", F_OK) == 0 }
    guard !there.isEmpty else { return false }
    try systemctl(["disable", "--now", name + ".timer"])
    for unit in there { unlink("\(folder)/\(unit.name)") }
    try systemctl(["daemon-reload"])
    return true
  }

  private func systemctl(_ words: [String]) throws(RunFailure) {
    let command = ["systemctl"] + (isUsers ? ["--user"] : []) + words
    let (status, said) = try Self.run(command)
    guard status != .exited(0) else { return }
    throw RunFailure(
      code: "timer.systemctl", what: "`\(command.joined(separator: " "))` failed",
      why: said.isEmpty ? "\(status)" : said,
      fix: "run it by hand; --show prints the units for another scheduler")
  }

  /// Runs a program to its end; it blocks.
  ///
  /// - Returns: How it ended, and the end of what it said.
  static func run(_ words: [String], in folder: String? = nil) throws(RunFailure) -> (
    ExitStatus: QuorateCore.ExitStatus, said: String
  ) {
    let process: ChildProcess
    switch ChildProcess.start(words, isDetached: true, in: folder) {
    case .success(let started): process = started
    case .failure(let error):
      throw RunFailure(
        code: "timer.program", what: "cannot start \(words.first ?? "")", why: error.text, fix: "install it")
    }
    close(process.pipes[0])
    var entries = process.pipes.dropFirst().map { pollfd(fd: $0, events: Int16(POLLIN), revents: 0) }
    defer { for descriptor in process.pipes.dropFirst() { close(descriptor) } }
    var said: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: 16 << 10)
    while entries.contains(where: { $0.fd >= 0 }) {
      poll(&entries, nfds_t(entries.count), -1)
      for index in entries.indices where entries[index].fd >= 0 && entries[index].revents != 0 {
        let count = read(entries[index].fd, &buffer, buffer.count)
        if count < 0 && (errno == EAGAIN || errno == EINTR) { continue }
        guard count > 0 else {
          entries[index].fd = -1
          continue
        }
        said = Array((said + buffer[..<count]).suffix(2000))
      }
    }
    let text = String(decoding: said, as: UTF8.self).split(whereSeparator: \.isNewline).joined(separator: "; ")
    return (process.reap(), text)
  }
}
