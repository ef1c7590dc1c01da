internal import QuorateCore
internal import Synchronization

/// Tells what happens in a run, as it happens: a calm line a host and step, or one object a line.
final class EventReporter: Sendable {
  private let console: Console
  private let journal: Journal?
  private let isVerbose: Bool
  /// The control plane's nodes: no member runs there.
  private let nodes: Set<String>
  private let state = Mutex(State())

  private struct State {
    var waiting: [String: Double] = [:]
    var stage: Stage.ID?
    /// What people read of the stages of the plan that is carried out.
    var words: [Stage.ID: StageWords] = [:]
    /// How much of an archive each host has, in percent.
    var sent: [String: Int] = [:]
    /// How much of the leader's log each learner has, in percent.
    var caughtUp: [String: Int] = [:]
    /// Which member's snapshot is arriving, and how much has arrived.
    var received: String?
    /// The hosts whose previous files are being restored.
    var takenBack: Set<String> = []
    var ticker: Task<Void, Never>?
  }

  /// - Parameters:
  ///   - isVerbose: Whether plugins' detailed notes are shown too.
  ///   - nodes: The names of the control plane's nodes.
  init(console: Console, journal: Journal?, isVerbose: Bool = false, nodes: Set<String> = []) {
    self.console = console
    self.journal = journal
    self.isVerbose = isVerbose
    self.nodes = nodes
  }

  /// Takes the plan that is carried out from here on.
  func follow(_ plan: Plan) {
    state.withLock { $0.words = Dictionary(plan.stages.map { ($0.id, $0.words) }) { first, _ in first } }
  }

  /// Takes an event.
  func report(_ event: RunEvent) {
    journal?.record(event.json)
    if console.format == .json {
      console.result(event.json.text)
      return
    }
    track(event)
    for line in lines(for: event) { console.progress(line) }
  }

  /// Takes a plugin's message for people; the journal has only what is shown.
  func tell(_ note: PluginNote) {
    guard isVerbose || note.level.isForEverybody else { return }
    journal?.record(note.json)
    if console.format == .json {
      console.result(note.json.text)
    } else if note.level == .progress {
      console.progress(line(note.plugin ?? "", note.text, nil))
    } else {
      console.complaint(note.sentence)
    }
  }

  /// Removes the line that shows what is waited for.
  func finish() {
    state.withLock { state in
      state.ticker?.cancel()
      state.ticker = nil
      state.waiting = [:]
    }
    console.transient("")
  }

  private func track(_ event: RunEvent) {
    guard console.isLive else { return }
    state.withLock { state in
      switch event {
      case .surveyStarted(let hosts): for host in hosts { state.waiting[host] = Environment.now() }
      case .hostStarted(let stage, let host):
        state.stage = stage
        state.waiting[host] = Environment.now()
      case .imagesSent(let host, let sent, let total):
        state.sent[host] = total > 0 ? Int(Double(sent) / Double(total) * 100) : 100
        state.waiting[host] = state.waiting[host] ?? Environment.now()
      case .imagesLoaded(let host, _):
        state.sent[host] = nil
        state.waiting[host] = nil
      case .programsSent(let host, let sent, let total):
        // Once they are there, the line shows the time of the steps that follow.
        state.sent[host] = sent < total ? Int(Double(sent) / Double(total) * 100) : nil
      case .snapshotReceived(let host, let received, let total):
        state.received = received < total ? "\(host) \(Int(Double(received) / Double(total) * 100)) %" : nil
        state.waiting[host] = received < total ? state.waiting[host] ?? Environment.now() : nil
      case .surveyed(let host, _), .surveyFailed(let host, _), .hostFinished(_, let host, _, _),
        .hostFailed(_, let host, _):
        state.waiting[host] = nil
        state.sent[host] = nil
      default: break
      }
      if state.ticker == nil, !state.waiting.isEmpty {
        state.ticker = Task { [self] in
          while !Task.isCancelled {
            showWaiting()
            try? await Task.sleep(for: .milliseconds(200))
          }
        }
      }
    }
  }

  private func showWaiting() {
    let (waiting, stage, sent, received) = state.withLock { ($0.waiting, $0.stage, $0.sent, $0.received) }
    guard let since = waiting.values.min() else { return }
    if let received {
      console.transient("    snapshot: \(received)  \((Environment.now() - since).secondsText)")
      return
    }
    guard sent.isEmpty else {
      let shares = sent.sorted { $0.key < $1.key }.map { "\($0.key) \($0.value) %" }.joined(separator: ", ")
      console.transient(
        "    \(stage == nil ? "images" : "programs"): \(shares)  \((Environment.now() - since).secondsText)")
      return
    }
    let what = stage.map { $0.rawValue } ?? "survey"
    console.transient(
      "    \(what): \(waiting.keys.sorted().joined(separator: ", "))  \((Environment.now() - since).secondsText)")
  }

  /// The lines that report an event.
  func lines(for event: RunEvent) -> [String] {
    switch event {
    case .surveyStarted(let hosts) where hosts.isEmpty: []
    case .surveyStarted(let hosts): ["\(arrow) Survey \(hosts.count == 1 ? "1 host" : "\(hosts.count) hosts")"]
    case .surveyed(let host, let seconds): [line(host, "surveyed", seconds)]
    case .surveyFailed(let host, let why): [line(host, console.styled("cannot be surveyed: \(why)", .red), nil)]
    // What is awaited is reported at the end, with what to do.
    case .locked, .hostStarted, .stageFinished, .certificatePending: []
    case .imagesSent(let host, 0, let total): [line(host, "gets the archive (\(total.sizeText))", nil)]
    case .imagesSent: []
    case .programsSent(let host, 0, let total): [line(host, "gets the programs (\(total.sizeText))", nil)]
    case .programsSent: []
    case .imagesLoaded(let host, let seconds): [line(host, "images loaded", seconds)]
    case .stageStarted(let stage): ["\(arrow) \(words(of: stage).title)"]
    case .certificatesIssued(0, _): []
    case .certificatesIssued(let count, let seconds):
      [line("", count == 1 ? "1 certificate issued" : "\(count) certificates issued", seconds)]
    case .hostFinished(let stage, let host, let steps, let seconds):
      [line(host, "\(done(stage, host)) (\(steps == 1 ? "1 step" : "\(steps) steps"))", seconds)]
    case .hostFailed(_, let host, let why): [line(host, console.styled("failed: \(why)", .red), nil)]
    case .gate(let host, let isOpen, let reasons):
      isOpen ? [] : [line(host, console.styled("not now: \(reasons.joined(separator: "; "))", .yellow), nil)]
    case .commandOutput(_, let host, let command, let output):
      [line(host, "\(command):", nil)]
        + output.split(whereSeparator: \.isNewline).map { "    \("".padded(to: 10)) | \($0)" }
    case .stopRequested: ["\(arrow) Stopping when the current step has ended"]
    case .etcdChanged(_, let host, let what, let seconds): [line(host, what, seconds)]
    case .catchingUp(let host, let applied, let all): catchingUp(host, applied, all)
    case .leaderStays(_, let host, let why): [line(host, console.styled("still leads: \(why)", .yellow), nil)]
    case .snapshotReceived(let host, 0, let total): [line(host, "sends a snapshot (\(Int(total).sizeText))", nil)]
    case .snapshotReceived: []
    case .takingBack(_, let host, let why): takingBack(host, why)
    case .lastMember(_, let host):
      [line(host, "is the last one: its restart switches the whole cluster to the new version", nil)]
    case .snapshotSent(let host, let bytes, let seconds):
      [line(host, "has the snapshot (\(Int(bytes).sizeText))", seconds)]
    case .snapshotKept(let host, let path, let revision, _):
      [line(host, "snapshot of revision \(revision) kept:", nil), "    \("".padded(to: 10)) \(path)"]
    }
  }

  private func takingBack(_ host: String, _ why: String) -> [String] {
    state.withLock { _ = $0.takenBack.insert(host) }
    return [line(host, console.styled("did not start, and is being rolled back: \(why)", .yellow), nil)]
  }

  /// What a host's steps came to; those that take others back are of the same stage.
  private func done(_ stage: Stage.ID, _ host: String) -> String {
    let words = words(of: stage)
    if nodes.contains(host), let done = words.doneOnNode { return done }
    return state.withLock { $0.takenBack.contains(host) } ? "rolled back, healthy" : words.done
  }

  private func words(of stage: Stage.ID) -> StageWords { state.withLock { $0.words[stage] } ?? stage.words }

  /// A line for each tenth of the way.
  private func catchingUp(_ host: String, _ applied: UInt64, _ all: UInt64) -> [String] {
    let percent = all == 0 ? 0 : Int(min(1, Double(applied) / Double(all)) * 100)
    let isNew = state.withLock { state in
      let before = state.caughtUp.updateValue(percent, forKey: host)
      return before.map { $0 / 10 != percent / 10 } ?? true
    }
    return isNew ? [line(host, "has \(percent) % of the leader's log", nil)] : []
  }

  private var arrow: String { console.styled("==>", .bold) }

  private func line(_ host: String, _ text: String, _ seconds: Double?) -> String {
    "    \(host.padded(to: 10)) \(text.padded(to: 44))\(seconds.map { " " + $0.secondsText } ?? "")".trimmedRight
  }
}

extension Double {
  /// Seconds with one decimal place: `6.1s`.
  var secondsText: String {
    let tenths = Int((self * 10).rounded())
    return "\(tenths / 10).\(abs(tenths % 10))s"
  }
}

extension Int {
  /// Bytes in the unit that suits: `23 MiB`.
  var sizeText: String {
    self >= 1 << 20 ? "\(self >> 20) MiB" : self >= 1 << 10 ? "\(self >> 10) KiB" : "\(self) bytes"
  }
}

extension String {
  fileprivate var trimmedRight: String {
    var text = Substring(self)
    while text.last == " " { text.removeLast() }
    return String(text)
  }
}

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
