extension Step {
  /// Moves $1/member to $1/$2, or to that name with a number if it is taken: a run that fails
  /// puts aside what it had put in place, too.
  private static let asideText =
    #"[ -e "$1/member" ] || exit 0; n=$2; i=1; while [ -e "$1/$n" ]; do i=$((i + 1)); n=$2-$i; done; "#
    + #"mv -T -- "$1/member" "$1/$n""#

  /// Keeps data of an earlier membership beside where it was: it is on the same file system, and nobody else's.
  static func setAside(_ host: HostSpec, at now: Instant) -> Step {
    let stamp = now.text.filter { $0 != ":" && $0 != "-" }
    let name = "member.removed-\(stamp)"
    return .execute(
      HostCommand(
        ["sh", "-c", asideText, "quorate", host.layout.dataFolder, name], timeoutSeconds: 30,
        summary: "keep \(host.layout.dataFolder)/member as \(name)"))
  }
}
