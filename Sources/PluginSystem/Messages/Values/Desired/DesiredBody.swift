internal import QuorateContracts

/// A file that should be on a host.
public struct FileBody: Codable, Sendable {
  /// Its absolute path.
  public var path: String
  /// Permission bits, octal (`0600`).
  public var mode: String
  /// Its owner; absent: the service manager's `owner`.
  public var owner: OwnerBody?
  /// Its content.
  public var content: ContentBody

  init(_ file: DesiredFile) {
    path = file.path
    mode = HostValue.octal(file.mode)
    owner = file.owner.map { OwnerBody($0) }
    content =
      switch file.content {
      case .bytes(let bytes): ContentBody(bytes)
      // Slots are internal to Core, so they are sent without content.
      case .slot: ContentBody()
      }
  }

  func file() throws(MessageFault) -> DesiredFile {
    DesiredFile(
      path: try HostValue.path(path), mode: try HostValue.mode(mode),
      owner: try owner.map { owner throws(MessageFault) in try owner.owner() },
      content: .bytes(try content.bytes("the content of \(HostValue.shown(path))")))
  }
}

/// A folder that should be on a host.
public struct DesiredFolderBody: Codable, Sendable {
  /// Its absolute path.
  public var path: String
  /// Permission bits, octal (`0755`).
  public var mode: String
  /// Its owner; absent: the service manager's `owner`.
  public var owner: OwnerBody?

  init(_ folder: DesiredFolder) {
    path = folder.path
    mode = HostValue.octal(folder.mode)
    owner = folder.owner.map { OwnerBody($0) }
  }

  func folder() throws(MessageFault) -> DesiredFolder {
    DesiredFolder(
      path: try HostValue.path(path), mode: try HostValue.mode(mode),
      owner: try owner.map { owner throws(MessageFault) in try owner.owner() })
  }
}

/// A program to run on a host.
public struct CommandBody: Codable, Sendable {
  /// The program and its arguments; none has a line break.
  public var arguments: [String]
  /// How long it may take, in seconds.
  public var timeoutSeconds: Int
  /// What it does, for the plan: `restart kubelet`.
  public var summary: String

  init(_ command: HostCommand) {
    arguments = command.arguments
    timeoutSeconds = command.timeoutSeconds
    summary = command.summary
  }

  func command() throws(MessageFault) -> HostCommand {
    guard arguments.first?.isEmpty == false else { throw MessageFault("a command has no program") }
    for argument in arguments { _ = try HostValue.line(argument, "an argument") }
    guard (1...86_400).contains(timeoutSeconds) else {
      throw MessageFault("timeoutSeconds \(timeoutSeconds) is not in 1...86400")
    }
    return HostCommand(arguments, timeoutSeconds: timeoutSeconds, summary: HostValue.shown(summary))
  }
}

/// Something that was found wrong or worth knowing.
public struct FindingBody: Codable, Sendable {
  /// `error`: nothing is changed until it is fixed; `warning`; `note`.
  public var severity: String
  /// A stable name for programs (`host.port-taken`).
  public var code: String
  /// The host it was found on.
  public var host: String?
  /// What is wrong, in a sentence without a full stop.
  public var what: String
  /// Why it matters.
  public var why: String?
  /// How to fix it.
  public var fix: String?

  init(_ finding: Finding) {
    severity = finding.severity.rawValue
    code = finding.code
    host = finding.host
    what = finding.what
    why = finding.why.isEmpty ? nil : finding.why
    fix = finding.fix.isEmpty ? nil : finding.fix
  }

  func finding() throws(MessageFault) -> Finding {
    guard let severity = Finding.Severity(rawValue: severity) else {
      throw MessageFault("severity `\(HostValue.shown(severity))` is not known")
    }
    return Finding(
      severity, code: HostValue.shown(code), host: host, what: HostValue.shown(what),
      why: HostValue.shown(why ?? ""), fix: HostValue.shown(fix ?? ""))
  }
}
