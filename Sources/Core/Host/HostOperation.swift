/// One operation of the program on a host. `program.sh` documents them.
enum HostOperation: Sendable {
  /// What is at these paths, with the content of regular files of at most `limit` bytes.
  case files(limit: Int, paths: [String])
  /// The same for all files of a survey: the content only of those to `read`.
  case look(seen: [String], read: [String], limit: Int)
  /// The names in folders.
  case folders([String])
  /// Runs a command that changes nothing.
  case command(HostCommand)
  /// Runs several of them, under one time limit as long as they keep it.
  ///
  /// - `versionsIn`: a folder of Quorate's, if it exists, keeps what large programs say when they are asked for their
  ///   version. They are asked again when their file has changed.
  case commands([HostCommand], versionsIn: String?)
  /// GET from a plain HTTP listener of the host.
  case http(host: String, port: UInt16, path: String)
  /// Requests to a member with one client certificate, on one connection. They all have the same endpoint and
  /// certificate.
  case etcd([EtcdProbe])
  /// The same, and a GET from a plain HTTP listener: one program asks for all of it, if the host has one that can.
  case member([EtcdProbe], host: String, port: UInt16, path: String)
  /// Holds the lock until the input ends.
  case lock(file: String, holder: String)
  /// Checks that the run holds the lock.
  case holding(file: String, holder: String)
  /// Checks that paths have not changed since they were seen.
  case expect([(path: String, seen: ObservedFile)])
  /// Prepares a folder for staged files.
  case stage(String)
  /// Makes a folder, or sets its mode.
  case makeFolder(path: String, mode: UInt16, owner: FileOwner?)
  /// Stages a file.
  case put(index: Int, path: String, mode: UInt16, owner: FileOwner?, content: InputPart, count: Int)
  /// Stages a large file, and checks its sum. If it cannot be written, nothing stays staged.
  case stream(
    index: Int, path: String, mode: UInt16, owner: FileOwner?, content: InputPart, count: Int, sha256: String)
  /// Renames staged files into place.
  case commit(stage: String, keep: Bool)
  /// Finishes an interrupted `commit` from its staged copies.
  case resume(stage: String, keep: Bool)
  /// Removes staged copies. `onlyIfSeen`: keeps them if an earlier ``served(_:certificate:seconds:)`` could not be
  /// answered here.
  case discard(stage: String, onlyIfSeen: Bool)
  /// Sets mode and owner.
  case setAttributes(path: String, mode: UInt16, owner: FileOwner?)
  /// Removes a file.
  case remove(String)
  /// Runs a command; a status other than 0 ends the program.
  case execute(HostCommand)
  /// Imports an archive of container images with a runtime's own program; `at`: containerd's socket, if it is not the
  /// usual one.
  case importImages(ImageStore.Program, at: String? = nil, archive: InputPart, count: Int)
  /// Writes bytes directly to a file. For large files, which are not staged.
  case receive(path: String, content: InputPart, count: Int, sha256: String)
  /// Remembers which instance of the member is running: what the command prints, or when the member's process started.
  case mark(NetworkEndpoint, instance: HostCommand? = nil)
  /// Waits until the member itself reports healthy.
  ///
  /// - `restarted`: it must be another instance than the marked one.
  /// - `despiteAlarms`: any answer will do, since no member is healthy while an alarm is active.
  /// - `unchangedAfter`: the seconds after which the old instance will do; nil: it never does.
  /// - `failure`: a command that says why the member will not start. It is run after two seconds, and then every five.
  ///   If it says so twice, a second apart, the wait ends (``MemberDiagnosis/failure``).
  case await(
    NetworkEndpoint, seconds: Int, restarted: Bool, despiteAlarms: Bool = false, instance: HostCommand? = nil,
    unchangedAfter: Int? = 90, failure: HostCommand? = nil)
  /// Waits until the server there shows this certificate. Its key is next to it.
  case served(NetworkEndpoint, certificate: String, seconds: Int)
  /// Waits until the server there accepts certificates from the CAs in a file. Connects with the layout's peer
  /// certificate.
  case trusts(NetworkEndpoint, authorities: String, layout: HostLayout, seconds: Int)

  /// Whether it changes nothing on the host, and may be done again.
  var onlyLooks: Bool {
    switch self {
    case .files, .look, .folders, .command, .commands, .http, .etcd, .member, .holding: true
    default: false
    }
  }

  /// Whether it answers in several parts, of which some are missing if the program was ended meanwhile.
  var answersInParts: Bool {
    switch self {
    case .folders, .commands, .member: true
    default: false
    }
  }

  /// The operation's name, its arguments, and the bytes that follow it.
  var wire: (name: String, arguments: [String], data: InputPart?) {
    switch self {
    case .files(let limit, let paths): ("files", ["\(limit)", "0"] + paths, nil)
    case .look(let seen, let read, let limit): ("files", ["0", "\(limit)"] + seen + [Self.reading] + read, nil)
    case .folders(let paths): ("folder", paths, nil)
    case .command(let command): ("command", Self.words([command], versionsIn: nil), nil)
    case .commands(let commands, let folder): ("command", Self.words(commands, versionsIn: folder), nil)
    case .http(let host, let port, let path): ("http", [host, "\(port)", path], nil)
    case .etcd(let probes): ("etcd", ["", "", ""] + Self.words(probes), nil)
    case .member(let probes, let host, let port, let path):
      ("etcd", [host, "\(port)", path] + Self.words(probes), nil)
    case .lock(let file, let holder): ("lock", [file, holder], nil)
    case .holding(let file, let holder): ("holding", [file, holder], nil)
    case .expect(let files):
      (
        "expect",
        ["\(files.count)"] + files.map(\.path)
          + files.compactMap { $0.seen.kind == .absent ? nil : $0.seen.fingerprint }, nil
      )
    case .stage(let folder): ("stage", [folder], nil)
    case .makeFolder(let path, let mode, let owner): ("makefolder", [path, mode.octalText, ownerText(owner)], nil)
    case .put(let index, let path, let mode, let owner, let content, let count):
      // A file is created with at most 0666.
      (
        "put", ["\(index)", "\(count)", mode.octalText, (0o666 & ~mode).octalText, ownerText(owner), path],
        count == 0 ? nil : content
      )
    case .stream(let index, let path, let mode, let owner, let content, let count, let sha256):
      ("stream", ["\(index)", "\(count)", mode.octalText, ownerText(owner), path, sha256], content)
    case .commit(let stage, let keep): ("commit", [stage, keep ? "keep" : "clear"], nil)
    case .resume(let stage, let keep): ("resume", [stage, keep ? "keep" : "clear"], nil)
    case .discard(let stage, let onlyIfSeen): ("discard", [stage, onlyIfSeen ? "seen" : "always"], nil)
    case .setAttributes(let path, let mode, let owner):
      ("setattributes", [mode.octalText, ownerText(owner), path], nil)
    case .remove(let path): ("remove", [path], nil)
    case .execute(let command): ("execute", ["\(command.timeoutSeconds)"] + command.arguments, nil)
    case .importImages(let program, let endpoint, let archive, let count):
      ("import", ["\(count)", program.rawValue] + (endpoint.map { [ImageStore.socket(of: $0)] } ?? []), archive)
    case .receive(let path, let content, let count, let sha256): ("receive", ["\(count)", path, sha256], content)
    case .mark(let endpoint, let instance):
      ("mark", [endpoint.address.description, "\(endpoint.port)"] + (instance?.arguments ?? []), nil)
    case .await(
      let endpoint, let seconds, let restarted, let despiteAlarms, let instance, let unchangedAfter, let failure):
      (
        "await",
        [
          endpoint.address.description, "\(endpoint.port)", "\(seconds)",
          restarted ? unchangedAfter.map { "\($0)" } ?? "never" : "any",
          despiteAlarms ? "answering" : "healthy", "\(instance?.arguments.count ?? 0)",
        ] + (instance?.arguments ?? []) + (failure?.arguments ?? []), nil
      )
    case .served(let endpoint, let certificate, let seconds):
      ("served", ["\(endpoint)", certificate, "\(seconds)"], nil)
    case .trusts(let endpoint, let authorities, let layout, let seconds):
      ("trusts", ["\(endpoint)", authorities, layout.certificate(.peer), layout.key(.peer), "\(seconds)"], nil)
    }
  }

  /// Each command in one argument: its time limit, the file that keeps what it says, and its words, all followed by a character
  /// that none of them contains.
  private static func words(_ commands: [HostCommand], versionsIn folder: String?) -> [String] {
    let words = commands.map { command in
      ["\(command.timeoutSeconds)", folder == nil ? "-" : command.versionFile ?? "-"] + command.arguments
    }
    // Any control character but those that a shell treats as blanks, or that separate operations.
    let used = Set(words.joined().flatMap(\.utf8))
    let ends: ClosedRange<UInt8> = 14...29
    let end = String(UnicodeScalar(ends.last { !used.contains($0) } ?? ends.upperBound))
    return ["\(commands.map(\.timeoutSeconds).max() ?? 1)", end, folder ?? ""]
      + words.map { $0.map { $0 + end }.joined() }
  }

  private static func words(_ probes: [EtcdProbe]) -> [String] {
    (probes.first.map { ["\($0.endpoint)", $0.certificate, $0.key, $0.authority] } ?? [])
      + probes.flatMap { [$0.path, $0.body] }
  }

  private func ownerText(_ owner: FileOwner?) -> String { owner.map { "\($0)" } ?? "-" }

  /// Stands between the files of ``look(seen:read:limit:)``: a path that every host has, and nobody else asks for.
  static let reading = "/."
}

extension HostCommand {
  /// The name of the file that keeps what the command says; nil: it does not ask a program for its version.
  var versionFile: String? {
    let asked = arguments.dropFirst().joined(separator: " ")
    guard let program = arguments.first, asked == "--version" || asked == "version -o short" else { return nil }
    return "version-" + program.split(separator: "/").joined(separator: "-")
  }
}

extension Probe {
  /// The largest certificate, key or configuration file that is read, in bytes.
  static let fileLimit = 65_536
}
