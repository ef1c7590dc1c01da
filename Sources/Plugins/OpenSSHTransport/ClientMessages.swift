import QuorateContracts

/// Recognizes ssh(1)'s messages about a failed connection. The sentences are those of OpenSSH 8 and 9, which does not
/// translate them; unknown ones are quoted.
struct ClientMessages: Sendable {
  private let lines: [String]

  /// Reads standard error and the log.
  init(_ text: String) {
    lines = text.split(whereSeparator: \.isNewline).map { HostWords.printable(String($0)) }.filter { !$0.isEmpty }
  }

  /// The last message.
  var lastLine: String { lines.last ?? "" }

  /// Why a channel of the master could not be opened, from the master's last message: `connect failed: Connection
  /// refused`.
  var refusal: String? { lines.last { $0.contains("open failed: ") }?.rest(after: "open failed: ") }

  /// The error for it.
  ///
  /// - Parameter identity: Who should have been logged in, and where.
  func error(host: String, identity: ClientIdentity) -> TransportError {
    hostKeyError(host, identity) ?? configurationError(host) ?? credentialError(host, identity)
      ?? forwardingError(host, identity) ?? networkError(host, identity)
      ?? TransportError(
        .unreachable, host: host,
        why: "ssh could not connect to \(identity.address)"
          + (lines.isEmpty ? "" : ": \(HostWords.printable(lines.suffix(3).joined(separator: "\n")))"),
        fix: "try it by hand: ssh -v \(identity.manualLogin)")
  }

  // MARK: Host keys

  private func hostKeyError(_ host: String, _ identity: ClientIdentity) -> TransportError? {
    func error(_ why: String, _ fix: String) -> TransportError {
      TransportError(.hostKeyRejected, host: host, why: why, fix: fix)
    }
    let shown = lines.firstIndex { $0.contains("key sent by the remote host is") }.flatMap { index in
      lines[(index + 1)...].first.map { $0.hasSuffix(".") ? String($0.dropLast()) : $0 }
    }
    if let line = line("has changed and you have requested strict checking") ?? line("HOST IDENTIFICATION HAS CHANGED")
    {
      let name = Self.name(word(of: line, between: "Host key for ", and: " has changed")) ?? identity.address
      let place = self.line("Offending ").flatMap { $0.split(separator: " ").last }.map(String.init)
      let file = place.flatMap { place in place.lastIndex(of: ":").map { String(place[..<$0]) } } ?? identity.knownHosts
      let type =
        Self.name(
          self.line("key sent by the remote host is").flatMap { word(of: $0, between: "for the ", and: " key sent") })
        ?? "ED25519"
      return error(
        "the host key of \(name) has changed: it offers \(shown ?? "another key")"
          + (place.map { ", but \($0) knows another" } ?? ""),
        "somebody may be intercepting the connection. If the host was reinstalled, compare the fingerprint with the "
          + "one on its own console: \(Self.console(type)); if they match: ssh-keygen -R '\(name)' -f "
          + "\(Self.typed(file)) && \(identity.scan(name, type: type)) >> \(Self.typed(file))")
    }
    if line("REVOKED HOST KEY") != nil || line("is revoked") != nil {
      return error(
        "the host key of \(identity.address) is marked @revoked",
        "do not connect; create a new host key on that host, and add it to known_hosts")
    }
    if let line = line("host key is known for") {
      let name = Self.name(word(of: line, between: "host key is known for ", and: " and you have")) ?? identity.address
      let type = Self.name(word(of: line, between: "No ", and: " host key is known")) ?? "ED25519"
      let scan = identity.scan(name, type: type)
      return error(
        "the host key of \(name) is unknown",
        "see its fingerprint: \(scan) | ssh-keygen -lf -; compare it with the one on the host's own console: "
          + "\(Self.console(type)); if they match: \(scan) >> \(Self.typed(identity.knownHosts))")
    }
    guard line("Host key verification failed") != nil || line("Host certificate") != nil else { return nil }
    return error(
      "the host key of \(identity.address), or of a jump host, could not be verified",
      "see what ssh -v \(identity.manualLogin) says")
  }

  /// A word that is safe in a command; nil: it has other characters. A jump host's banner may look like ssh's own
  /// lines.
  private static func name(_ word: String?) -> String? {
    word.flatMap { !$0.isEmpty && $0.isAlphanumeric(or: "._:[]-") ? $0 : nil }
  }

  /// A path as it is typed in a command, with `~/` for the home folder.
  private static func typed(_ path: String) -> String {
    guard path.hasPrefix("~/") else { return ShellWord.quoted(path) }
    return "~/" + ShellWord.quoted(String(path.dropFirst(2)))
  }

  /// The command that shows a key's fingerprint on the host itself. Which SSH server the host runs is not known here.
  private static func console(_ type: String) -> String {
    let type = type.lowercased()
    return "ssh-keygen -lf /etc/ssh/ssh_host_\(type)_key.pub (or, with dropbear: dropbearkey -y -f "
      + "/etc/dropbear/dropbear_\(type)_host_key)"
  }

  // MARK: This side

  private func configurationError(_ host: String) -> TransportError? {
    for sign in [
      "Bad configuration option", "bad configuration option", "Bad owner or permissions on", "extra arguments at end",
    ] {
      if let line = line(sign) {
        return TransportError(
          .unsupported, host: host, why: "ssh rejects its configuration: \(line)",
          fix: "correct ssh_config or `options`")
      }
    }
    guard let line = line("Unable to negotiate with") else { return nil }
    return TransportError(
      .unsupported, host: host, why: "ssh and the host support no common algorithm: \(line)",
      fix: "let the host's sshd_config or your ssh_config allow what the other side offers")
  }

  private func credentialError(_ host: String, _ identity: ClientIdentity) -> TransportError? {
    let denied = line("Permission denied (") ?? line("Too many authentication failures")
    if let line = line("UNPROTECTED PRIVATE KEY FILE") ?? line("bad permissions"), denied != nil {
      let file = self.line("Permissions 0").flatMap { word(of: $0, between: "for '", and: "'") }
      return TransportError(
        .credentialUnusable, host: host, why: file.map { "other users can read the private key \($0)" } ?? line,
        fix: "chmod 600 \(file ?? "FILE")")
    }
    let unusable =
      line("no such identity") ?? line("not accessible") ?? line("Load key ") ?? line("signing failed") ?? line(
        "sign_and_send_pubkey")
      ?? line("Enter passphrase")
    guard let denied else { return nil }
    if let unusable {
      return TransportError(
        .credentialUnusable, host: host,
        why: "\(identity.user) could not log in to \(identity.address), because a key could not be used: \(unusable)",
        fix: "correct `identityFile`; load a key with a passphrase or on a token into an agent: ssh-add FILE")
    }
    let methods = word(of: denied, between: "Permission denied (", and: ")").map { "; the host accepts: \($0)" } ?? ""
    return TransportError(
      .authenticationFailed, host: host, why: "\(identity.address) rejected the login of \(identity.user)\(methods)",
      fix:
        "check that the login name is right, that ~\(identity.user)/.ssh/authorized_keys on the host contains your "
        + "key, and which keys `ssh -v \(identity.manualLogin)` offers; a key with a passphrase must be in an agent "
        + "(ssh-add)")
  }

  // MARK: Network

  private func forwardingError(_ host: String, _ identity: ClientIdentity) -> TransportError? {
    guard line("stdio forwarding failed") != nil || line("Stdio forwarding request failed") != nil else { return nil }
    if line("administratively prohibited") != nil {
      return .forwardingRefused(
        host: host, place: "the jump host", address: identity.address, relayIsMissing: false)
    }
    let reason = line("open failed: ").flatMap { $0.rest(after: "open failed: ") } ?? "it gave no reason"
    return TransportError(
      .unreachable, host: host, why: "the jump host cannot connect to \(identity.address): \(reason)",
      fix: "check on the jump host whether the host can be reached: nc -z \(identity.host) \(identity.port)")
  }

  private func networkError(_ host: String, _ identity: ClientIdentity) -> TransportError? {
    func error(_ why: String, _ fix: String) -> TransportError {
      TransportError(.unreachable, host: host, why: why, fix: fix)
    }
    if let line = line("Could not resolve hostname ") {
      let name = word(of: line, between: "Could not resolve hostname ", and: ":") ?? identity.host
      let reason = line.rest(after: "\(name): ") ?? "it is not known"
      return error(
        "the name \(name) was not found: \(reason.lowercased())", "correct the host's address, or write its IP")
    }
    if let line = line("connect to host ") {
      let place = word(of: line, between: "connect to host ", and: ": ") ?? identity.address
      let reason = line.rest(after: "\(place): ") ?? "no answer"
      return error(
        "cannot connect to \(place): \(reason.lowercased())",
        "check that the host is up, that sshd runs there, and that its address and port are right")
    }
    if line("timed out") != nil {
      return error(
        "\(identity.address) did not answer in time",
        "check that the host is up, and that no firewall drops the connection; `connectTimeout` sets the time")
    }
    guard
      let line = line("kex_exchange_identification") ?? line("banner exchange") ?? line("closed by") ?? line("reset by")
    else { return nil }
    return error(
      "\(identity.address) ended the connection before the login: \(line)",
      "check that sshd is what listens there, and see its log (MaxStartups, hosts.deny, PerSourcePenalties)")
  }

  // MARK: Matching

  private func line(_ sign: String) -> String? { lines.first { $0.contains(sign) } }

  private func word(of line: String, between start: String, and end: String) -> String? {
    guard let rest = line.rest(after: start), let range = rest.firstRange(of: end) else { return nil }
    return String(rest[..<range.lowerBound])
  }
}

extension String {
  /// The text after the first occurrence of another one.
  fileprivate func rest(after text: String) -> String? {
    firstRange(of: text).map { String(self[$0.upperBound...]) }
  }
}
