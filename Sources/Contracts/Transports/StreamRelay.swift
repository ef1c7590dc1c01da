internal import Glibc
internal import Synchronization

/// Carries a stream through a program on the host, for hosts whose sshd does not forward connections. socat, nc (from
/// OpenBSD or nmap) or bash connects to the address, and the stream's bytes are that program's input and output.
///
/// The command is a constant; the address arrives on its input. While the stream is open, it takes up one of the
/// commands that a transport may run at once.
public enum StreamRelay {
  /// The result of an attempt.
  public enum Outcome: Sendable {
    /// A connected stream socket; the caller owns it.
    case connected(Int32)
    /// The host has none of the programs.
    case noProgram
    /// The program could not connect: its message.
    case unreachable(String)
  }

  /// Reads address and port, one per line. Prints `connected` on a line once it is, and then carries bytes. Exits with
  /// 97 if it cannot connect, and with 98 if no suitable program exists.
  ///
  /// socat and nc do not report that they are connected, so they make a test connection first. bash cannot close one
  /// direction alone: ten seconds after the end of the input it closes both, by ending its process group, which
  /// contains only this command.
  static let command = FixedCommand(
    shell: """
      LC_ALL=C; IFS= read -r h; IFS= read -r p; has() { command -v $1 >/dev/null 2>&1; }; \
      case $h in *:*) s=TCP6:[$h]:$p;; *) s=TCP:$h:$p;; esac; \
      if has socat; then \
      socat -u -T 20 /dev/null "$s,connect-timeout=20" || exit 97; echo connected; exec socat -t 86400 - "$s"; \
      elif has nc && nc -h 2>&1 | grep -q -e OpenBSD; then \
      nc -z -w 20 $h $p || exit 97; echo connected; exec nc -N $h $p; \
      elif has ncat; then \
      ncat -z -w 20 $h $p || exit 97; echo connected; exec ncat $h $p; \
      elif has bash; then \
      exec bash -c "exec 4<&0; exec 3<>/dev/tcp/\\$0/\\$1 || exit 97; echo connected; \
      { cat <&4 >&3; sleep 10; kill 0; } >/dev/null 2>&1 & cat <&3; kill 0" $h $p; \
      else exit 98; fi
      """)

  /// Opens a stream.
  ///
  /// - Parameters:
  ///   - address: An IP address or a DNS name, without brackets.
  ///   - port: The TCP port.
  ///   - host: The host's name, for errors.
  ///   - seconds: How long connecting may take. If relays already take up all commands that may run at once, it starts
  ///     only when one of them ends.
  ///   - run: Runs a command on the host, as ``Transport/run(_:on:)`` does. It runs until the stream ends.
  /// - Throws: What `run` threw before the stream was connected; ``TransportError/Code/cancelled``;
  ///   ``TransportError/Code/streamTargetUnreachable`` on timeout.
  public static func open(
    to address: String, port: UInt16, host: String, seconds: Double = 30,
    run: @escaping @Sendable (RunRequest) async throws(TransportError) -> RunReply
  ) async throws(TransportError) -> Outcome {
    guard isPlain(address) else {
      throw TransportError(.streamTargetUnreachable, host: host, why: "`\(address)` is not an address")
    }
    guard let (near, far) = FileDescriptors.socketPair() else { throw .noDescriptors(host: host) }
    let request = RunRequest(
      command: command, input: [.bytes(Array("\(address)\n\(port)\n".utf8)), .descriptor(far)],
      output: .descriptor(far), errorLimit: 4096, elevated: false)
    let program = Task<Result<RunReply, TransportError>, Never> {
      let result: Result<RunReply, TransportError>
      do throws(TransportError) { result = .success(try await run(request)) } catch { result = .failure(error) }
      close(far)
      return result
    }
    let race = Race()
    let alarm = Task {
      try await Task.sleep(for: .seconds(seconds))
      if race.ends(as: .late) { program.cancel() }
    }
    defer { alarm.cancel() }
    let isConnected = await DetachedThread.value(of: { readMark(near) }, onCancel: { program.cancel() }) ?? false
    if isConnected, !Task.isCancelled, race.ends(as: .connected) { return .connected(near) }
    program.cancel()
    close(near)
    let result = await program.value
    if !race.ends(as: .failed) {
      throw TransportError(
        .streamTargetUnreachable, host: host,
        why:
          "\(host) got no answer from \(address) port \(port) within \(Int(seconds)) seconds, through a program there, "
          + "because its sshd does not forward connections; at most eight such programs run at once",
        fix: "set `AllowTcpForwarding local` in sshd_config on \(host), then: systemctl reload ssh")
    }
    switch result {
    case .failure(let error): throw error
    case .success(let reply):
      if Task.isCancelled { throw .cancelled(host: host) }
      if reply.status == .exited(98) { return .noProgram }
      return .unreachable(HostWords.printable(String(decoding: reply.errorOutput, as: UTF8.self)))
    }
  }

  /// Opens a stream, and turns a failure into its error.
  ///
  /// - Parameter log: Takes a line for `--verbose`.
  package static func open(
    to target: StreamTarget, host: String, log: (String) -> Void,
    run: @escaping @Sendable (RunRequest) async throws(TransportError) -> RunReply
  ) async throws(TransportError) -> Int32 {
    let (name, port, address) = target.parts
    switch try await open(to: name, port: port, host: host, run: run) {
    case .connected(let descriptor):
      log("\(host): sshd does not forward connections; a program there relays to \(address)")
      return descriptor
    case .noProgram: throw .forwardingRefused(host: host, place: host, address: address, relayIsMissing: true)
    case .unreachable(let said): throw .streamUnreachable(host: host, address: address, reason: said)
    }
  }

  /// Records which came first: the connection, its failure, or the timeout.
  private final class Race: Sendable {
    enum End { case connected, failed, late }

    private let end = Mutex<End?>(nil)

    /// Records an outcome; false if another one came first.
    func ends(as end: End) -> Bool {
      self.end.withLock { known in
        known = known ?? end
        return known == end
      }
    }
  }

  /// Reads the line that reports the connection, and not a byte more. Blocks.
  private static func readMark(_ descriptor: Int32) -> Bool {
    for expected in Array("connected\n".utf8) {
      var byte: UInt8 = 0
      var count = read(descriptor, &byte, 1)
      while count < 0, errno == EINTR { count = read(descriptor, &byte, 1) }
      guard count == 1, byte == expected else { return false }
    }
    return true
  }

  /// Whether an address has nothing that means something to socat or a shell.
  static func isPlain(_ address: String) -> Bool {
    !address.isEmpty && address.utf8.count <= 255 && address.first != "-"
      && address.isAlphanumeric(or: ".:-_%")
  }
}

extension TransportError {
  /// The error if sshd forwards no connections and the host has no program that could carry them.
  ///
  /// - Parameter place: Which sshd it is, as messages name it.
  public static func forwardingRefused(
    host: String, place: String, address: String, relayIsMissing: Bool
  ) -> TransportError {
    TransportError(
      .forwardingRefused, host: host,
      why: "sshd on \(place) does not forward connections (to \(address))"
        + (relayIsMissing ? ", and the host has no socat, nc, ncat or bash to relay through" : ""),
      fix: "set `AllowTcpForwarding local` in sshd_config on \(place) (and look for DisableForwarding, PermitOpen and "
        + "`restrict` in authorized_keys), then: systemctl reload ssh")
  }
}
