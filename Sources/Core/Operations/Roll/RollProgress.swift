/// How far a roll has come on a host. The host itself records that the command has succeeded, so the record is right even
/// if the run is killed meanwhile, and a colleague can continue.
struct RollProgress {
  /// The host's boot id; nil: unknown.
  let boot: String?
  /// When the command succeeded, as the host wrote it; nil: it has not.
  var ranAt: String?
  /// Whether the host was rebooted since.
  var isRebooted = false

  /// Runs the command ($4…) with a login's umask. If it succeeds, writes the record ($1): the roll ($3), boot id, and time.
  ///
  /// Its output goes to a file ($2), so that a process which it leaves running keeps nobody waiting. The trap lets the end of that
  /// be shown after a timeout too.
  private static let runText =
    #"f=$1 l=$2 r=$3; shift 3; trap : TERM; (umask 022; exec "$@") >"$l" 2>&1; s=$?; tail -c 65536 "$l"; "#
    + #"[ $s = 0 ] || { printf '\nthe whole output is in %s\n' "$l"; exit $s; }; rm -f "$l"; "#
    + #"echo "$r $(cat \#(BootID.path)) $(date -u +%Y-%m-%dT%H:%M:%SZ)" >"$f""#

  /// The arguments that run a roll's command, and record it.
  static func recording(_ request: RollRequest, on host: HostSpec) -> [String] {
    ["sh", "-c", runText, "quorate", host.layout.rollRecord, host.layout.rollLog, id(of: request)]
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
