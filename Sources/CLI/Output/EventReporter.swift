internal import QuorateBundle
internal import Synchronization

/// Tells what happens in a run, as it happens: a calm line a host and step, or one object a line.
final class EventReporter: Sendable {
  private let console: Console
  private let journal: Journal?
  private let cluster: String
  private let isVerbose: Bool
  private let showsDifferences: Bool
  private let downloads: DownloadReporter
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
  init(
    console: Console, journal: Journal?, cluster: String = "", isVerbose: Bool = false, showsDifferences: Bool = false,
    nodes: Set<String> = []
  ) {
    self.console = console
    self.journal = journal
    self.cluster = cluster
    self.isVerbose = isVerbose
    self.showsDifferences = showsDifferences
    self.nodes = nodes
    downloads = DownloadReporter(console: console, journal: journal, cluster: cluster)
  }

  /// Takes an event of the library.
  @Sendable func report(_ event: ClusterEvent) {
    switch event.content {
    case .run(let event): return report(event)
    case .plugin(let note): return tell(note)
    case .download(let event): return downloads.report(event)
    case .planned(let plan):
      follow(plan)
      if !plan.isEmpty || console.format == .json { show(plan, withDifferences: showsDifferences) }
    case .differing(let plan): show(plan, withDifferences: true)
    case .diagnostics(let diagnostics): ProblemReport(console: console).report(diagnostics)
    case .step(let text): console.progress("\(console.arrow) \(text)")
    case .note(let text, let host): console.progress(host.map { line($0, text, nil) } ?? text)
    case .configurationChanged(let change) where console.format == .json:
      console.object("configuration-changed", change.subject.fields)
    case .configurationChanged(let change): console.progress(change.sentence)
    }
    finish()
  }

  private func show(_ plan: Plan, withDifferences: Bool) {
    PlanOutput(console: console, showsDifferences: withDifferences, showsEachHost: isVerbose, total: "plan").show(plan)
  }

  /// Takes the plan that is carried out from here on.
  func follow(_ plan: Plan) {
    state.withLock { $0.words = Dictionary(plan.stages.map { ($0.id, $0.words) }) { first, _ in first } }
  }

  /// Takes an event.
  func report(_ event: RunEvent) {
    let json = event.json.stamped(cluster: cluster)
    journal?.record(json)
    if console.format == .json {
      console.result(json.text)
      return
    }
    track(event)
    for line in lines(for: event) { console.progress(line) }
  }

  /// Takes a plugin's message for people; the journal has only what is shown.
  private func tell(_ note: PluginNote) {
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
      case .surveyStarted(let hosts): for host in hosts { state.waiting[host] = ThisMachine.now() }
      case .hostStarted(let stage, let host):
        state.stage = stage
        state.waiting[host] = ThisMachine.now()
      case .imagesSent(let host, let sent, let total):
        state.sent[host] = total > 0 ? Int(Double(sent) / Double(total) * 100) : 100
        state.waiting[host] = state.waiting[host] ?? ThisMachine.now()
      case .imagesLoaded(let host, _):
        state.sent[host] = nil
        state.waiting[host] = nil
      case .programsSent(let host, let sent, let total):
        // Once they are there, the line shows the time of the steps that follow.
        state.sent[host] = sent < total ? Int(Double(sent) / Double(total) * 100) : nil
      case .snapshotReceived(let host, let received, let total):
        state.received = received < total ? "\(host) \(Int(Double(received) / Double(total) * 100)) %" : nil
        state.waiting[host] = received < total ? state.waiting[host] ?? ThisMachine.now() : nil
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
      console.transient("    snapshot: \(received)  \((ThisMachine.now() - since).secondsText)")
      return
    }
    guard sent.isEmpty else {
      let shares = sent.sorted { $0.key < $1.key }.map { "\($0.key) \($0.value) %" }.joined(separator: ", ")
      console.transient(
        "    \(stage == nil ? "images" : "programs"): \(shares)  \((ThisMachine.now() - since).secondsText)")
      return
    }
    let what = stage.map { $0.rawValue } ?? "survey"
    console.transient(
      "    \(what): \(waiting.keys.sorted().joined(separator: ", "))  \((ThisMachine.now() - since).secondsText)")
  }

  /// The lines that report an event.
  func lines(for event: RunEvent) -> [String] {
    switch event {
    case .surveyStarted(let hosts) where hosts.isEmpty: []
    case .surveyStarted(let hosts): ["\(console.arrow) Survey \(hosts.count == 1 ? "1 host" : "\(hosts.count) hosts")"]
    case .surveyed(let host, let seconds): [line(host, "surveyed", seconds)]
    case .surveyFailed(let host, let why): [line(host, console.styled("cannot be surveyed: \(why)", .red), nil)]
    // What is awaited is reported at the end, with what to do.
    case .locked, .hostStarted, .stageFinished, .certificatePending: []
    case .imagesSent(let host, 0, let total): [line(host, "gets the archive (\(total.sizeText))", nil)]
    case .imagesSent: []
    case .programsSent(let host, 0, let total): [line(host, "gets the programs (\(total.sizeText))", nil)]
    case .programsSent: []
    case .imagesLoaded(let host, let seconds): [line(host, "images loaded", seconds)]
    case .stageStarted(let stage): ["\(console.arrow) \(words(of: stage).title)"]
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
    case .stopRequested: ["\(console.arrow) Stopping when the current step has ended"]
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
