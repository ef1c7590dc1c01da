internal import QuorateBundle
internal import QuorateProvisioning
internal import Synchronization

/// Reports what is fetched to this machine, for hosts or a bundle: the progress on a terminal, and a line for each file that has
/// arrived.
final class DownloadReporter: Sendable {
  private let console: Console
  private let journal: Journal?
  /// The cluster's name; nil: the files are for a bundle.
  private let cluster: String?
  /// How much of each file was reported, in tenths: JSON output and journal get an object for each tenth only.
  private let told = Mutex<[String: Int]>([:])

  init(console: Console, journal: Journal?, cluster: String? = nil) {
    self.cluster = cluster
    self.console = console
    self.journal = journal
  }

  /// Takes an event.
  func report(_ event: DownloadEvent) {
    switch event {
    case .progress(let name, let received, let total):
      console.show(event)
      let tenths = total.map { received * 10 / max($0, 1) } ?? 0
      guard told.withLock({ $0.updateValue(tenths, forKey: name) != tenths }) else { return }
      record(
        JSONLine(
          "download",
          [
            ("name", .string(name)), ("received", .integer(received)),
            ("total", total.map { JSONText.integer($0) } ?? .null),
          ]))
    case .fetched(let name, let bytes, let seconds):
      console.show(event)
      record(
        JSONLine(
          "downloaded", [("name", .string(name)), ("bytes", .integer(bytes)), ("seconds", .number(seconds))]))
    // An earlier run has fetched it, or this one for another host.
    case .kept: break
    }
  }

  private func record(_ line: JSONLine) {
    let line = line.stamped(cluster: cluster)
    journal?.record(line)
    if console.format == .json { console.result(line.text) }
  }
}

extension Console {
  /// Prints what is fetched to this machine.
  func show(_ event: DownloadEvent) {
    switch event {
    case .progress(let name, let received, let total):
      transient("    \(name)  \(received.sizeText)\(total.map { " of \($0.sizeText)" } ?? "")")
    case .fetched(let name, let bytes, let seconds):
      progress("    \(name)  \(bytes.sizeText), \(seconds.secondsText)")
    case .kept(let name): progress("    \(name)  is here already")
    }
  }
}
