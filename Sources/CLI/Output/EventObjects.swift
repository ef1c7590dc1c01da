internal import QuorateBundle
internal import QuoratePluginHost

extension RunEvent {
  /// The event as an object of `--output json` and of the journal.
  var json: JSONLine {
    switch self {
    case .surveyStarted(let hosts): JSONLine("survey-started", [("hosts", .strings(hosts))])
    case .surveyed(let host, let seconds):
      JSONLine("surveyed", [("host", .string(host)), ("seconds", .number(seconds))])
    case .surveyFailed(let host, let why): JSONLine("survey-failed", [("host", .string(host)), ("why", .string(why))])
    case .locked(let seconds): JSONLine("locked", [("seconds", .number(seconds))])
    case .stageStarted(let stage): JSONLine("stage-started", [("stage", .string(stage.rawValue))])
    case .certificatesIssued(let count, let seconds):
      JSONLine("certificates-issued", [("count", .integer(count)), ("seconds", .number(seconds))])
    case .certificatePending(let host, let role, let awaiting):
      JSONLine(
        "certificate-pending",
        [("host", .string(host)), ("role", .string(role.rawValue)), ("awaiting", .string(awaiting))])
    case .hostStarted(let stage, let host):
      JSONLine("host-started", [("stage", .string(stage.rawValue)), ("host", .string(host))])
    case .hostFinished(let stage, let host, let steps, let seconds):
      JSONLine(
        "host-finished",
        [
          ("stage", .string(stage.rawValue)), ("host", .string(host)), ("steps", .integer(steps)),
          ("seconds", .number(seconds)),
        ])
    case .hostFailed(let stage, let host, let why):
      JSONLine("host-failed", [("stage", .string(stage.rawValue)), ("host", .string(host)), ("why", .string(why))])
    case .gate(let host, let isOpen, let reasons):
      JSONLine("gate", [("host", .string(host)), ("open", .boolean(isOpen)), ("reasons", .strings(reasons))])
    case .commandOutput(let stage, let host, let command, let output):
      JSONLine(
        "output",
        [
          ("stage", .string(stage.rawValue)), ("host", .string(host)), ("command", .string(command)),
          ("output", .string(output)),
        ])
    case .stageFinished(let stage, let seconds, let outcome):
      JSONLine(
        "stage-finished",
        [("stage", .string(stage.rawValue)), ("seconds", .number(seconds)), ("outcome", .string(outcome))])
    case .imagesSent(let host, let sent, let total):
      JSONLine("images-sent", [("host", .string(host)), ("sent", .integer(sent)), ("total", .integer(total))])
    case .imagesLoaded(let host, let seconds):
      JSONLine("images-loaded", [("host", .string(host)), ("seconds", .number(seconds))])
    case .programsSent(let host, let sent, let total):
      JSONLine("programs-sent", [("host", .string(host)), ("sent", .integer(sent)), ("total", .integer(total))])
    case .stopRequested: JSONLine("stop-requested")
    case .etcdChanged(let stage, let host, let what, let seconds):
      JSONLine(
        "etcd-changed",
        [
          ("stage", .string(stage.rawValue)), ("host", .string(host)), ("what", .string(what)),
          ("seconds", .number(seconds)),
        ])
    case .catchingUp(let host, let applied, let all):
      JSONLine(
        "catching-up", [("host", .string(host)), ("applied", .integer(Int(applied))), ("of", .integer(Int(all)))])
    case .leaderStays(let stage, let host, let why):
      JSONLine("leader-stays", [("stage", .string(stage.rawValue)), ("host", .string(host)), ("why", .string(why))])
    case .snapshotReceived(let host, let received, let total):
      JSONLine(
        "snapshot-received",
        [("host", .string(host)), ("received", .integer(Int(received))), ("total", .integer(Int(total)))])
    case .takingBack(let stage, let host, let why):
      JSONLine(
        "taking-back", [("stage", .string(stage.rawValue)), ("host", .string(host)), ("why", .string(why))])
    case .lastMember(let stage, let host):
      JSONLine("last-member", [("stage", .string(stage.rawValue)), ("host", .string(host))])
    case .snapshotSent(let host, let bytes, let seconds):
      JSONLine(
        "snapshot-sent", [("host", .string(host)), ("bytes", .integer(Int(bytes))), ("seconds", .number(seconds))])
    case .snapshotKept(let host, let path, let revision, let sha256):
      JSONLine(
        "snapshot-kept",
        [
          ("host", .string(host)), ("file", .string(path)), ("revision", .integer(Int(revision))),
          ("sha256", .string(sha256)),
        ])
    }
  }
}

extension PluginNote {
  /// The line as an object of `--output json`.
  var json: JSONLine {
    JSONLine("note", [("plugin", .optional(plugin)), ("level", .string(level.rawValue)), ("text", .string(text))])
  }
}

extension ConfigurationChange.Subject {
  /// What the file says now, for programs.
  var fields: [(String, JSONLine.Value)] {
    switch self {
    case .hosts(let names): [("hosts", .strings(names))]
    case .controlPlane(let names): [("controlPlane", .strings(names))]
    case .version(let version): [("version", .string("\(version)"))]
    }
  }
}

extension Console {
  /// Prints a new configuration that goes to no file.
  func configuration(_ text: String) {
    result(format == .json ? JSONLine("configuration", [("text", .string(text))]).text : text)
  }

  /// Shows what an outside plugin wrote, if it is for everyone: for the commands about plugins.
  func tell(_ plugin: String, _ line: PluginLogLine) {
    let note = PluginNote(plugin, line)
    guard note.level.isForEverybody else { return }
    if format == .json { result(note.json.text) } else { complaint(note.sentence) }
  }
}
