/// How far a roll has come on a host. The host itself records that the command has succeeded, so the record is right even
/// if the run is killed meanwhile, and a colleague can continue.
struct RollProgress {
  /// The host's boot id; nil: unknown.
  let boot: String?
  /// When the command succeeded, as the host wrote it; nil: it has not.
  var ranAt: String?
  /// Whether the host was rebooted since.
  var isRebooted = false

  /// Runs the command ($3…) with a login's umask. If it succeeds, writes the record ($1): the roll ($2), boot id, and time.
  ///
  /// Its output goes to a file, so that a process which it leaves running keeps nobody waiting. The trap lets the end of that
  /// be shown after a timeout too.
  private static let runText =
    #"f=$1 r=$2; shift 2; trap : TERM; (umask 022; exec "$@") >"$f.log" 2>&1; s=$?; tail -c 65536 "$f.log"; "#
    + #"[ $s = 0 ] || { printf '\nthe whole output is in %s\n' "$f.log"; exit $s; }; rm -f "$f.log"; "#
    + #"echo "$r $(cat \#(BootID.path)) $(date -u +%Y-%m-%dT%H:%M:%SZ)" >"$f""#

  /// The arguments that run a roll's command, and record it.
  static func recording(_ request: RollRequest, on host: HostSpec) -> [String] {
    ["sh", "-c", runText, "quorate", host.layout.rollRecord, id(of: request)]
      + (request.command.isEmpty ? ["true"] : request.command)
  }

  /// A digest, so that the command's arguments do not stay on the host.
  private static func id(of request: RollRequest) -> String {
    SHA256.text(of: Array((["\(request.reboots)"] + request.command).joined(separator: "\0").utf8))
  }

  /// Reads a host's record. The record of another roll says nothing.
  init(of request: RollRequest, on host: HostInput, boot: String?) {
    self.boot = boot
    let fields = (host.seen(host.host.layout.rollRecord).text ?? "").split(whereSeparator: \.isWhitespace)
    guard !request.startsOver, fields.count == 3, fields[0] == Self.id(of: request) else { return }
    ranAt = HostWords.printable(String(fields[2]))
    isRebooted = boot.map { $0 != fields[1] } ?? false
  }
}
