/// Members that get another address or data folder: each in its turn, behind the gate, like any other change.
extension MemberUpdate {
  /// Whether a host's member is somewhere else than the configuration says.
  func moves(_ part: HostDifference) -> Bool {
    let name = part.host.host.name
    return input.moves.addresses.contains(name) || input.moves.data[name] != nil
  }

  /// How the cluster learns a member's new address. The others get it before the member restarts. If they are not a
  /// quorum without it, they can only get it when the member is back, and it reaches them without their help. One that
  /// is listed by a name stays reachable by it, and its old certificate may lack the address: it comes afterwards too.
  func newAddress(_ part: HostDifference) -> (before: [Step], after: [Step]) {
    let host = part.host.host
    guard input.moves.addresses.contains(host.name) else { return ([], []) }
    let step = Step.etcd(.updatePeer(host: host.name, peerURL: host.peerURL))
    return input.spec.hosts.count > 2 && !input.moves.named.contains(host.name) ? ([step], []) : ([], [step])
  }

  /// Stops a member, moves its data to the configuration's folder, and starts it there.
  func movingData(_ part: HostDifference, _ move: MemberMoves.Data) -> HostSteps {
    let layout = part.host.host.layout
    let address = newAddress(part)
    func command(_ text: String, _ summary: String, seconds: Int) -> Step {
      let stamp = input.now.text.filter { $0 != ":" && $0 != "-" }
      return .execute(
        HostCommand(
          ["sh", "-c", text, "quorate", move.folder, layout.dataFolder, stamp], timeoutSeconds: seconds,
          summary: summary))
    }
    let before = part.service + part.folders + part.files + address.before
    let moving =
      [command(Self.roomText, "check that \(layout.dataFolder) has room for the data", seconds: 120)]
      + move.stop.map(Step.execute)
      + [command(Self.moveText, "move the data from \(move.folder) to \(layout.dataFolder)", seconds: 3600)]
    let after = part.startAfterStop + [part.awaitHealth(restarted: true)] + address.after
    return HostSteps(part, before + moving + after + part.awaitServed + part.leftovers)
  }

  /// Fails if the folder $2 is on another file system than $1, and there is no room for the data: before the member
  /// is stopped.
  private static let roomText =
    #"[ "$(stat -c %d -- "$1")" = "$(stat -c %d -- "$2")" ] && exit 0; "#
    + #"need=$(du -sk -- "$1/member" | cut -f 1); free=$(df -Pk -- "$2" | awk 'END { print $4 }'); "#
    + #"[ "$need" -lt "$free" ] || { echo "$2 has $free KiB free, and the data needs $need KiB"; exit 1; }"#

  /// Moves $1/member to $2/member. To another file system it is copied, and the old copy is kept under another name first:
  /// a member that started from it later would not know what it has promised since.
  private static let moveText =
    #"[ ! -e "$2/member" ] || mv -T -- "$2/member" "$2/member.removed-$3" || exit 1; "#
    + #"if [ "$(stat -c %d -- "$1")" = "$(stat -c %d -- "$2")" ]; then exec mv -T -- "$1/member" "$2/member"; fi; "#
    + #"rm -rf -- "$2/member.moving"; cp -a -- "$1/member" "$2/member.moving" && sync -f -- "$2" "#
    + #"&& mv -T -- "$1/member" "$1/member.moved-$3" && mv -T -- "$2/member.moving" "$2/member""#

  /// That clients are cut off which know a member by its old address or client port.
  func changedClientEndpoints(_ parts: [HostDifference]) -> [Finding] {
    let facts = ClusterFacts(input.observation)
    return parts.compactMap { part in
      let host = part.host.host
      guard !part.manifest.isEmpty, let member = facts.member(on: host.name), let old = member.clientURLs.first,
        !member.clientURLs.map(ClusterFacts.plain).contains(ClusterFacts.plain(host.clientURL)),
        !(EtcdURL.hasName(old, port: host.ports.client) && host.serverSANs.contains(EtcdURL(old)?.host ?? ""))
      else { return nil }
      return Finding(
        .warning, code: "members.client-endpoint", host: host.name,
        what: "clients that use \(old) are cut off: \(host.name) answers on \(host.clientURL) afterwards",
        why: "its address or client port changes",
        fix:
          "give the clients the new endpoint, a kube-apiserver by --etcd-servers: quorate export kubeadm prints them all"
      )
    }
  }
}
