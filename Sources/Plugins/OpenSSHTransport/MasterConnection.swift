import Glibc
import QuorateContracts
import QuorateProcesses
import Synchronization

/// The only connection to a host: an `ssh` in the background that the others use, and a watcher that ends it as soon
/// as this process closes a pipe, for whatever reason.
final class MasterConnection: Sendable {
  /// How ssh is called for this host.
  let client: ClientArguments
  /// The login name, as ssh has it.
  let user: String
  /// Limits the commands that run at once.
  let turns = SessionSlots()
  /// The privileges that commands run with.
  let elevation: Elevation
  private let name: String
  private let watcher: Mutex<ChildProcess?>
  private let refusesForwarding = Mutex(false)

  private init(
    name: String, client: ClientArguments, user: String, watcher: ChildProcess, elevation: Elevation
  ) {
    self.name = name
    self.client = client
    self.user = user
    self.elevation = elevation
    self.watcher = Mutex(watcher)
  }

  /// Connects and logs in. Blocks.
  ///
  /// - Parameters:
  ///   - name: The host's name, for errors.
  ///   - seconds: The timeout for all of this.
  ///   - questions: Answers what ssh asks; nil: it asks nothing.
  ///   - elevation: The rights that commands will run with, given the login name.
  static func open(
    _ client: ClientArguments, name: String, seconds: Double, stop: CallStop,
    questions: PassphrasePrompts?, elevation: (String) -> Elevation
  ) -> Result<MasterConnection, TransportError> {
    let deadline = Uptime.after(seconds)
    func failure(_ failure: ClientRun.Failure, _ address: String) -> TransportError {
      switch failure {
      case .notStarted(let why):
        return TransportError(
          .unsupported, host: name, why: why, fix: "install OpenSSH's client (apt-get install openssh-client)")
      case .stopped(let reason): return reason
      case .timedOut:
        return .connectTimedOut(host: name, address: address, seconds: seconds)
      }
    }
    let identity: ClientIdentity
    switch ClientRun.run(client.inquiry, stop: stop, until: deadline) {
    case .failure(let reason): return .failure(failure(reason, client.endpoint.host))
    case .success(let run):
      guard run.status.isSuccess, var told = ClientIdentity(run.output) else {
        return .failure(
          TransportError(
            .unsupported, host: name, why: "ssh rejects its configuration: \(HostWords.printable(run.errors))",
            fix:
              "correct ssh_config (`configFile`) or `options`; ssh -G \(client.endpoint.host) shows what is in effect"))
      }
      told.manualLogin = client.manualLogin
      if let file = client.knownHosts { told.knownHosts = file }
      identity = told
    }
    let watcher: ChildProcess
    switch ChildProcess.start(client.watch, isDetached: true) {
    case .success(let started): watcher = started
    case .failure(let error):
      return .failure(TransportError(.internal, host: name, why: "sh cannot be started: \(error.text)"))
    }
    for pipe in watcher.pipes.dropFirst() { Glibc.close(pipe) }
    let master = MasterConnection(
      name: name, client: client, user: identity.user, watcher: watcher, elevation: elevation(identity.user))
    let error: TransportError
    switch ClientRun.run(client.master(seconds: seconds), stop: stop, until: deadline, questions: questions) {
    case .success(let run) where run.status.isSuccess: return .success(master)
    case .success(let run):
      let told = ClientMessages(master.logText(from: 0) + "\n" + run.errors).error(host: name, identity: identity)
      error = told.code == .authenticationFailed ? questions?.failure(host: name) ?? told : told
    case .failure(let reason): error = failure(reason, identity.address)
    }
    master.end()
    return .failure(error)
  }

  /// Whether the connection is there.
  var isAlive: Bool {
    let descriptor = socket(AF_UNIX, FileDescriptors.streamSocket, 0)
    guard descriptor >= 0 else { return true }
    defer { close(descriptor) }
    return FileDescriptors.connect(descriptor, to: client.socket)
  }

  /// The error for everything on a connection that no longer exists.
  var loss: TransportError {
    let said = ClientMessages(logText(from: 0)).lastLine
    return TransportError(
      .connectionLost, host: name,
      why: "the connection to \(name) (\(client.endpoint.host)) was lost" + (said.isEmpty ? "" : ": \(said)"),
      fix: "run the same command again: it continues where it stopped")
  }

  /// Whether sshd has refused to forward, so that it is not asked again.
  var forwardingIsRefused: Bool {
    get { refusesForwarding.withLock { $0 } }
    set { refusesForwarding.withLock { $0 = newValue } }
  }

  /// The size of the master's log, in bytes.
  var logLength: Int {
    var status = stat()
    return stat(client.log, &status) == 0 ? Int(status.st_size) : 0
  }

  /// The master's log from an offset; at most the last 64 KiB.
  func logText(from offset: Int) -> String {
    let descriptor = Glibc.open(client.log, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { return "" }
    defer { close(descriptor) }
    let bytes = FileDescriptors.read(65_536, from: descriptor, at: max(offset, logLength - 65_536))
    return String(decoding: bytes ?? [], as: UTF8.self)
  }

  /// Ends the connection, and waits until the master is gone. Blocks, for some seconds at most; may be called twice.
  func end() {
    let watcher = self.watcher.withLock { watcher in
      defer { watcher = nil }
      return watcher
    }
    guard let watcher else { return }
    var line = UInt8(ascii: "\n")
    _ = write(watcher.pipes[0], &line, 1)
    close(watcher.pipes[0])
    for wait in [1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1000, 1000, 1000] as [Int32] {
      if watcher.hasEnded { break }
      poll(nil, 0, wait)
    }
    if watcher.hasEnded { _ = watcher.reap() } else { watcher.end() }
    unlink(client.socket)
    unlink(client.log)
  }
}

/// The login name and the host, as `ssh -G` prints them.
struct ClientIdentity: Sendable, Hashable {
  /// The login name.
  var user: String
  /// The host's name or address.
  var host: String
  /// The port.
  var port: String
  /// The jump hosts, as ProxyJump has them; nil: a direct connection.
  var jump: String?
  /// The file that a new host key belongs in.
  var knownHosts = "~/.ssh/known_hosts"
  /// The arguments after `ssh` for a login by hand.
  var manualLogin: String

  /// Reads what `ssh -G` printed; nil when one of the three is missing.
  init?(_ text: String) {
    var values: [Substring: String] = [:]
    for line in text.split(separator: "\n") {
      let words = line.split(separator: " ", maxSplits: 1)
      if words.count == 2, values[words[0]] == nil { values[words[0]] = String(words[1]) }
    }
    guard let user = values["user"], let host = values["hostname"], let port = values["port"] else { return nil }
    self.user = user
    self.host = host
    self.port = port
    jump = values["proxyjump"].flatMap { $0 == "none" ? nil : $0 }
    if let file = values["userknownhostsfile"]?.split(separator: " ").first, file.first == "/" || file.first == "~" {
      knownHosts = String(file)
    }
    manualLogin = (port == "22" ? "" : "-p \(port) ") + "\(user)@\(host)"
  }

  /// The command that prints a host's key.
  ///
  /// - Parameters:
  ///   - name: The host as a known hosts file names it: `name`, or `[name]:port`.
  ///   - type: The key's type as ssh writes it (`ED25519`).
  func scan(_ name: String, type: String) -> String {
    var (host, port) = (name, "")
    if name.hasPrefix("["), let end = name.lastIndex(of: "]") {
      host = String(name[name.index(after: name.startIndex)..<end])
      port = "-p \(name[end...].dropFirst(2)) "
    }
    var way = ""
    // A different name is that of a jump host.
    if let jump, host == self.host, let last = jump.split(separator: ",").last {
      let before = jump.dropLast(last.count + 1)
      way = "ssh " + (before.isEmpty ? "" : "-J \(before) ") + (last.contains(":") ? "ssh://" : "") + "\(last) "
    }
    return "\(way)ssh-keyscan \(port)-t \(type.lowercased()) \(host)"
  }

  /// The host for messages.
  var address: String { port == "22" ? host : "\(host) port \(port)" }
}
