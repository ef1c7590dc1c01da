/// The state of a host's lock: who is recorded as its holder, which processes have it, and when they last heard from
/// the holder.
public struct LockState: Sendable, Codable, Hashable {
  /// A process on the host that has the lock, or works under it.
  public struct Process: Sendable, Codable, Hashable {
    /// Its number.
    public var id: Int
    /// How many seconds it has run.
    public var seconds: Int
    /// The name of its program.
    public var name: String
  }

  /// The holder's own note; nil: there is none.
  public var holder: LockHolder?
  /// The processes that hold the lock.
  public var holding: [Process] = []
  /// The processes of programs that change the host under the lock; one that was left running also keeps others out.
  public var working: [Process] = []
  /// The address that the holder's connection came from, if the host knows it.
  public var origin: String?

  /// Reads what ``probe(_:)`` prints. Lines that do not fit are skipped.
  init(output: String) {
    for line in output.split(separator: "\n") {
      let words = line.split(separator: " ", omittingEmptySubsequences: true)
      switch words.first {
      case "holder": holder = LockHolder(String(line.dropFirst("holder ".count)))
      case "from" where words.count == 2: origin = String(words[1].filter { $0.isHexDigit || $0 == "." || $0 == ":" })
      case "lock", "running":
        guard words.count >= 4, let id = Int(words[1]), id > 1, let seconds = Int(words[2]) else { continue }
        let name = String(words[3].filter { $0.isLetter || $0.isNumber || "-_.".contains($0) })
        let process = Process(id: id, seconds: max(0, seconds), name: name)
        if words[0] == "lock" { holding.append(process) } else { working.append(process) }
      default: break
      }
    }
  }

  /// Whether the lock is taken.
  public var isHeld: Bool { !holding.isEmpty }

  /// Whether nothing holds it or works under it, and no holder is noted.
  public var isFree: Bool { holding.isEmpty && working.isEmpty && holder == nil }

  /// Seconds since the last beat from the holder: it sends one every 8 seconds, and the program that holds the lock
  /// waits for each in a separate process. Nil: it is not held.
  public var silentSeconds: Int? { holding.map(\.seconds).min() }

  /// Whether the holder sent a beat recently. Two missing beats mean that it is gone or cut off; after 30 seconds the
  /// host releases the lock.
  public var isAlive: Bool { silentSeconds.map { $0 <= 16 } ?? false }

  // MARK: on a host

  /// Prints the holder's note, or that of a run that has ended and is still at work; each process that has $1 open,
  /// or $1.running: kind, number, seconds since its start, name. Then where the one that holds the lock was started
  /// from, according to its nearest ancestor that knows (sudo forgets it).
  private static let text =
    "f=$1; read -r up _ </proc/uptime; hz=$(getconf CLK_TCK 2>/dev/null) || hz=100; "
    + "stat_of() { { read -r l <\"/proc/$1/stat\"; } 2>/dev/null || return 1; set -- ${l##*) }; "
    + "parent=$2; age=$((${up%%.*} - ${20} / hz)); }; "
    + "look() { before=; for e in /proc/[0-9]*/fd/*; do [ \"$e\" -ef \"$2\" ] || continue; p=${e#/proc/}; p=${p%%/*}; "
    + "[ \"$p\" != \"$before\" ] || continue; before=$p; stat_of \"$p\" || continue; read -r name <\"/proc/$p/comm\" || continue; echo \"$1 $p $age $name\"; "
    + "if [ \"$1\" = running ]; then works=$p; else first=${first:-$p}; fi; done; }; "
    + "look lock \"$f\"; look running \"$f.running\"; p=$first; n=$f.holder; "
    + "[ -e \"$n\" ] || [ -z \"$works\" ] || n=$f.former; "
    + "[ ! -e \"$n\" ] || { read -r note <\"$n\"; echo \"holder $note\"; }; "
    + "while [ \"${p:-1}\" -gt 1 ]; do "
    + "a=$(tr '\\000' '\\n' <\"/proc/$p/environ\" 2>/dev/null | sed -n 's/^SSH_CONNECTION=\\([^ ]*\\) .*/\\1/p'); "
    + "[ -z \"$a\" ] || { echo \"from $a\"; break; }; stat_of \"$p\" || break; p=$parent; done; true"

  /// Ends the processes $2 and on, each only while it has the lock $1 open, and removes the holder's note.
  private static let endingText =
    "f=$1; shift; "
    + "has() { for e in /proc/$1/fd/*; do [ ! \"$e\" -ef \"$f\" ] && [ ! \"$e\" -ef \"$f.running\" ] || return 0; done; return 1; }; "
    + "for p in \"$@\"; do ! has \"$p\" || kill -TERM \"$p\"; done 2>/dev/null; i=0; "
    + "for p in \"$@\"; do while has \"$p\"; do i=$((i + 1)); [ \"$i\" -lt 50 ] || kill -KILL \"$p\"; "
    + "[ \"$i\" -lt 60 ] || { echo \"process $p does not end\"; exit 1; }; sleep 0.1; done; done 2>/dev/null; "
    + "rm -f -- \"$f.holder\" \"$f.former\""

  static func probe(_ layout: HostLayout) -> HostCommand {
    HostCommand(["sh", "-c", text, "quorate", layout.lockFile], timeoutSeconds: 20, summary: "look at the lock")
  }

  /// The command that ends everything this state names.
  func ending(_ layout: HostLayout) -> HostCommand {
    HostCommand(
      ["sh", "-c", Self.endingText, "quorate", layout.lockFile] + (holding + working).map { "\($0.id)" },
      timeoutSeconds: 30, summary: "end what holds the lock")
  }
}

/// The holder of a lock, as its own note says: `ann on laptop, process 4711, since 2026-11-29T05:40:00Z`.
public struct LockHolder: Sendable, Codable, Hashable, CustomStringConvertible {
  /// The whole note, on one line, without control characters.
  public var description: String
  /// The machine that the run was started on; nil if the note does not say it.
  public var machine: String?
  /// The run's process there.
  public var process: Int32?

  /// Reads a note; it comes from a host.
  public init(_ note: String) {
    description = String(String.UnicodeScalarView(note.unicodeScalars.filter { $0.value >= 32 && $0.value != 127 }))
    guard let mark = description.firstRange(of: ", process "), let on = description.firstRange(of: " on ") else {
      return
    }
    machine = on.upperBound <= mark.lowerBound ? String(description[on.upperBound..<mark.lowerBound]) : nil
    process = Int32(description[mark.upperBound...].prefix { $0.isNumber })
  }
}

extension ClusterSession {
  /// Reads the locks of hosts.
  ///
  /// - Returns: What each host says, in the hosts' order; or why it could not be asked.
  func lockStates(of hosts: [HostSpec]) async -> [(host: HostSpec, state: Result<LockState, RunFailure>)] {
    let answers = await forEachHost(hosts) { [sessions] host -> Result<LockState, RunFailure> in
      guard let session = sessions[host.name] else { return .failure(RunFailure.notConnected(host)) }
      do {
        let answer = try await session.perform([.command(LockState.probe(host.layout))], timeoutSeconds: 60)
        guard case .command(0, let output)? = answer.replies.first else {
          return .failure(
            RunFailure(
              host: host.name, code: "host.lock", what: "\(host.name) does not say who holds its lock",
              why: "the program that checks it ended with an error", fix: "look at \(host.layout.lockFile).holder there"
            ))
        }
        return .success(LockState(output: String(decoding: output, as: UTF8.self)))
      } catch { return .failure(RunFailure(error, doing: "look at the lock of", host: host)) }
    }
    return zip(hosts, answers).map { ($0, $1) }
  }

  /// Ends what holds a host's lock, and what works under it. The run that it belonged to can no longer change
  /// anything there.
  ///
  /// - Parameters:
  ///   - host: The host.
  ///   - state: What was seen there; only the processes that it names are ended.
  /// - Returns: Why it could not be done; nil: it was.
  func endLock(on host: HostSpec, as state: LockState) async -> RunFailure? {
    guard let session = sessions[host.name] else { return RunFailure.notConnected(host) }
    do {
      _ = try await session.perform([.execute(state.ending(host.layout))], timeoutSeconds: 60)
      return nil
    } catch { return RunFailure(error, doing: "unlock", host: host) }
  }
}
