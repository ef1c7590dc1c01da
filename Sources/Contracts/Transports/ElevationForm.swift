/// The privileges that a command runs with on a host, and the constant command line that starts it.
///
/// Every command line does the same: it skips a line of its input, reads a nonce (the next line), writes the nonce and a
/// dot as a line to standard output and standard error, reads one line of shell text, and does what it says, with the rest
/// of the input as its input. Whatever comes before the nonce is noise: banners of login shells, sudo's
/// lecture, warnings. ``ElevationDialogue`` is the other side.
///
/// The skipped line is for a login shell whose start-up files replace it by another shell (`exec bash`). That one takes the
/// input for commands: it finds `exit` there and ends, before it runs anything.
///
/// A word may follow the nonce. Then `sudo -n` is left out if it would count as a failed login: sudo-rs before 0.2.9
/// has PAM authenticate even with `-n` (its change log, 0.2.9, `noninteractive_auth`), and pam_faillock locks the
/// account after three failures. The nonce followed by a hyphen means this.
///
/// The lines mean the same to sh, bash, dash, zsh, csh, tcsh and fish as login shells, and hold no value: nonce,
/// password, text and data all travel on the input. `read` takes single bytes from a pipe (POSIX, "read"), so what
/// follows a line stays for the next reader. Messages are in the C locale, so that sudo's can be told apart.
public enum ElevationForm: String, Sendable, Hashable, CaseIterable {
  /// As the user who logged in.
  case none
  /// With `sudo -n`: never asks, reads nothing from the input, and ends at once if a password is needed.
  case sudo
  /// With `sudo -S -p PROMPT`: the password is sent after the prompt, which contains the nonce.
  case sudoWithPassword = "sudo-with-password"

  /// The command as an argument vector, for a transport that starts programs itself.
  public var words: [String] { words(run: #"set -- && eval "$t""#) }

  /// The command as one line for any login shell.
  public var line: String { Self.line(words) }

  /// Like ``line``, for a client that reports only exit statuses. If a signal ends the command, a shell that keeps
  /// running reports it with its own status, 128 plus the signal's number.
  public var lineWithStatus: String { Self.line(words(run: #"{ sh -c "$t"; exit $?; }"#)) }

  private func words(run: String) -> [String] {
    switch self {
    case .none: ["sh", "-c", Self.prefix + " && " + Self.begin(nonce: "$n", run)]
    case .sudo:
      [
        "sh", "-c", Self.prefix + " && " + Self.sparing + #" && exec sudo -n -- sh -c "$0" quorate "$n""#,
        Self.begin(nonce: "$1", run),
      ]
    case .sudoWithPassword:
      [
        "sh", "-c", Self.prefix + #" && exec sudo -S -p "$n?" -- sh -c "$0" quorate "$n""#,
        Self.begin(nonce: "$1", run),
      ]
    }
  }

  private static func line(_ words: [String]) -> String {
    words.map { $0.contains(" ") ? "'\($0)'" : $0 }.joined(separator: " ")
  }

  private static let prefix = "LC_ALL=C; export LC_ALL; read -r n && read -r n v"

  private static let sparing =
    #"{ [ -z "$v" ] || case $(sudo -V 2>/dev/null </dev/null) in "sudo-rs 0.2."[1-9][0-9]*) ;; "#
    + #""sudo-rs 0."[01].*|"sudo-rs 0.2."[0-8]*) echo "$n-" >&2; exit 1;; esac; }"#

  private static func begin(nonce: String, _ run: String) -> String {
    #"echo "\#(nonce)." && echo "\#(nonce)." >&2 && IFS= read -r t && \#(run)"#
  }
}
