internal import QuorateContracts

/// Which host keys are accepted: those of the known hosts files, or those pinned in the configuration. Never any
/// other.
struct HostKeyPolicy: Sendable {
  /// A known key of the host, and its place.
  struct Known: Sendable, Hashable {
    var key: PublicKey
    var file: String
    var line: Int

    var place: String { "\(file):\(line)" }
  }

  /// The host's name in the configuration.
  let name: String
  /// Where it listens.
  let endpoint: HostEndpoint
  /// The start of a command on the last jump host, with a space at its end (`ssh bastion `); empty if there is no
  /// jump host.
  let through: String
  /// The files that exist, for messages.
  let files: [String]
  /// A clause about each file that cannot be read.
  let unreadable: [String]
  /// The file that a new key belongs in.
  let firstFile: String
  /// The transport to suggest for what libssh2 cannot do.
  let fallback: String
  /// Pinned fingerprints. If there are any, the files do not count.
  let pinned: [String]
  /// The host's keys.
  let known: [Known]
  /// Keys for the same name on port 22, if the host listens on another port and is not known there. As with OpenSSH,
  /// the same key is accepted, and a different one does not count as a changed key.
  let knownOnPort22: [Known]
  /// Revoked keys.
  let revoked: [Known]
  /// Lines that know the host only by a CA.
  let authorities: [Known]

  /// Collects what is known about a host.
  init(
    name: String, endpoint: HostEndpoint, through: String = "", knownHosts: [KnownHosts], unreadable: [String] = [],
    firstFile: String, pinned: [String], fallback: String = Self.fallback(becomesRoot: false)
  ) {
    self.name = name
    self.endpoint = endpoint
    self.through = through
    self.pinned = pinned
    self.fallback = fallback
    files = knownHosts.map(\.file)
    self.unreadable = unreadable
    self.firstFile = firstFile
    let names = endpoint.port == 22 ? [endpoint.host] : ["[\(endpoint.host)]:\(endpoint.port)", endpoint.host]
    func entries(_ marker: KnownHosts.Entry.Marker, of host: String) -> [Known] {
      knownHosts.flatMap { file in
        file.entries.filter { $0.marker == marker && $0.hosts.matches(host) }
          .map { Known(key: $0.key, file: file.file, line: $0.line) }
      }
    }
    known = entries(.none, of: names[0])
    knownOnPort22 = known.isEmpty ? names.dropFirst().flatMap { entries(.none, of: $0) } : []
    revoked = names.flatMap { entries(.revoked, of: $0) }
    authorities = names.flatMap { entries(.authority, of: $0) }
  }

  /// The host key algorithms to offer, best first; empty when no known key is of a type that the library checks.
  ///
  /// A server proves only one key. If the files know the host, only their types are asked for: so a file with only an
  /// ed25519 line causes no false alarm on a server that also has an ECDSA key.
  func algorithms(supported: [String]) -> [String] {
    let all = [
      "ssh-ed25519", "ecdsa-sha2-nistp256", "ecdsa-sha2-nistp384", "ecdsa-sha2-nistp521", "rsa-sha2-512",
      "rsa-sha2-256", "ssh-rsa",
    ].filter(supported.contains)
    guard pinned.isEmpty else { return all }
    let types = Set((known + knownOnPort22).map(\.key.type))
    func isKnown(_ algorithm: String) -> Bool { types.contains(algorithm.hasPrefix("rsa-") ? "ssh-rsa" : algorithm) }
    return all.filter(isKnown) + (known.isEmpty ? all.filter { !isKnown($0) } : [])
  }

  /// Checks the key that the host proved to have.
  ///
  /// - Parameter server: The server's version line.
  /// - Returns: Nil if it is the right one.
  func rejection(of offered: PublicKey, server: String = "") -> TransportError? {
    let shown = "\(offered.shortType) \(offered.fingerprint)"
    let console = console(offered.type, server: server)
    if let line = revoked.first(where: { $0.key == offered }) {
      return error(
        why: "the host key of \(address) is revoked: \(shown), marked @revoked in \(line.place)",
        fix: "do not connect; create a new host key on that host, and add it to known_hosts")
    }
    if !pinned.isEmpty {
      if pinned.contains(offered.fingerprint) { return nil }
      return error(
        why: "the host key of \(address) is not the one in the configuration: it offers \(shown), and `hostKeys` has "
          + pinned.joined(separator: ", "),
        fix: "find out why it differs; \(console), and correct `hostKeys` only if they match")
    }
    if (known + knownOnPort22).contains(where: { $0.key == offered }) { return nil }
    if let expected = known.first(where: { $0.key.type == offered.type }) ?? known.first {
      return error(
        why: "the host key of \(address) has changed: it offers \(shown), but \(expected.place) knows "
          + "\(expected.key.shortType) \(expected.key.fingerprint)",
        fix: "somebody may be intercepting the connection. If the host was reinstalled, \(console), and then: "
          + "ssh-keygen -R '\(knownName)' -f \(expected.file) && \(addCommand(offered.type))")
    }
    return unknown(shown, type: offered.type, console: console)
  }

  /// The error if the library can check none of the known types.
  func unusableTypes(offered: [String]?) -> TransportError {
    let places = known.map { "\($0.key.shortType) in \($0.place)" }.joined(separator: ", ")
    let better = ["ssh-ed25519", "ecdsa-sha2-nistp256"].first { offered?.contains($0) ?? true } ?? "ssh-ed25519"
    let why =
      known.allSatisfy { $0.key.type == "ssh-rsa" }
      ? "the only known host key for \(address) is \(places), and \(Self.rsaReason)"
      : "\(SSHLibrary.name) cannot check the known host keys for \(address): \(places)"
    return TransportError(
      .unsupported, host: name, why: why,
      fix:
        "make the host's \(PublicKey.shortType(better)) key known too: \(addCommand(better)); \(console(better)); or use "
        + fallback)
  }

  /// The error if the server and the library have no host key algorithm in common.
  func noCommonAlgorithm(offered: [String], asked: [String]) -> TransportError {
    let rsaOnly = !offered.isEmpty && offered.allSatisfy { PublicKey.shortType($0) == "RSA" }
    if rsaOnly, !SSHLibrary.hasRSAWithSHA2 {
      return TransportError(
        .unsupported, host: name,
        why: "the host \(address) has an RSA host key only, and \(Self.rsaReason)",
        fix:
          "give it an ED25519 host key (`ssh-keygen -A` there, and a `HostKey` line if sshd_config lists them), or use "
          + fallback)
    }
    if !known.isEmpty, pinned.isEmpty {
      // The server chose these names: only a harmless one may become part of a command.
      let type = offered.first { PublicKey.shortType($0) != $0 } ?? "ssh-ed25519"
      let places = known.map { "\($0.key.shortType) \($0.key.fingerprint) in \($0.place)" }.joined(separator: ", ")
      return error(
        why: "the host \(address) does not offer its known host key (\(places)); it offers "
          + offered.joined(separator: ", "),
        fix: "find out why; if the host was reinstalled, compare its fingerprint on its console, and then: ssh-keygen "
          + "-R '\(knownName)' && \(addCommand(type))")
    }
    return TransportError(
      .unsupported, host: name,
      why: "\(SSHLibrary.name) knows none of the host key algorithms that \(address) offers: "
        + offered.joined(separator: ", "),
      fix: "give the host an ED25519 host key (`ssh-keygen -A` there), or use " + fallback)
  }

  /// The transport that can do what libssh2 cannot, as it is written in the configuration.
  static func fallback(becomesRoot: Bool) -> String {
    "`transport: {plugin: openssh\(becomesRoot ? ", with: {become: sudo}" : "")}`, which uses the system's own ssh"
  }

  static var rsaReason: String {
    "\(SSHLibrary.name) signs and checks RSA with SHA-1 only, which OpenSSH 8.8 and later refuse, and RHEL 9"
  }

  private func unknown(_ shown: String, type: String, console: String) -> TransportError {
    if let first = unreadable.first {
      return error(
        why: "the host key of \(address) cannot be checked: it offers \(shown), and \(first)",
        fix: "make that file readable, or name another one with `knownHosts`")
    }
    let places =
      files.isEmpty
      ? "there is no \(firstFile)"
      : "\(files.joined(separator: " and ")) \(files.count == 1 ? "does" : "do") not know it"
    let ca =
      authorities.first.map { "; \($0.place) names a CA for it, but \(SSHLibrary.name) cannot check host certificates" }
      ?? ""
    return error(
      why: "the host key of \(address) is unknown: it offers \(shown), and \(places)\(ca)",
      fix: "\(console); if they match: \(addCommand(type))"
        + (authorities.isEmpty ? "" : "; or use \(fallback)"))
  }

  private func error(why: String, fix: String) -> TransportError {
    TransportError(.hostKeyRejected, host: name, why: why, fix: fix)
  }

  private var address: String { endpoint.port == 22 ? endpoint.host : "\(endpoint.host) port \(endpoint.port)" }

  /// The host as a known hosts file names it.
  private var knownName: String {
    endpoint.port == 22 ? endpoint.host : "[\(endpoint.host)]:\(endpoint.port)"
  }

  private func console(_ type: String, server: String = "") -> String {
    let type = PublicKey.toolType(type)
    return "compare the fingerprint on the host's own console: "
      + (server.contains("dropbear")
        ? "dropbearkey -y -f /etc/dropbear/dropbear_\(type)_host_key"
        : "ssh-keygen -lf /etc/ssh/ssh_host_\(type)_key.pub")
  }

  private func addCommand(_ type: String) -> String {
    let port = endpoint.port == 22 ? "" : "-p \(endpoint.port) "
    return "\(through)ssh-keyscan \(port)-t \(PublicKey.toolType(type)) \(endpoint.host) >> \(firstFile)"
  }
}
