internal import CLibSSH2
import Glibc
internal import QuorateContracts

/// A key to log in with.
enum SSHCredential {
  /// A key of an agent.
  case agent(AgentMessages.Identity, socket: String)
  /// A key file.
  case file(PrivateKeyFile)

  /// The key in words.
  var text: String {
    switch self {
    case .agent(let identity, _):
      "the agent's \(identity.key.shortType) key \(identity.key.fingerprint) (\(HostWords.printable(identity.comment)))"
    case .file(let file):
      file.path + (file.form.publicKey.map { " (\($0.shortType) \($0.fingerprint))" } ?? "")
    }
  }

  /// Its type, if it is known.
  var type: String? {
    switch self {
    case .agent(let identity, _): identity.key.type
    case .file(let file): file.form.type
    }
  }
}

extension SSHConnection {
  /// sshd ends a connection after this many failures (`MaxAuthTries` is 6 by default).
  private static let maxAttempts = 5

  /// Logs in with the first key that the host accepts.
  func logIn(_ greeting: SSHGreeting, _ deadline: inout Deadline) async throws(TransportError) {
    var report = LoginReport()
    let credentials = try await credentials(&report, &deadline)
    for case .file(let file) in credentials where access(file.path + "-cert.pub", F_OK) == 0 {
      report.notes.append(
        "the certificate \(file.path)-cert.pub was not used: \(SSHLibrary.name) cannot use certificates")
      report.needsOpenSSH = true
    }
    for credential in credentials {
      if report.refused.count >= Self.maxAttempts {
        report.notes.append(
          "some keys were left out, because sshd allows only so many tries (`identityFile` names the right one)")
        break
      }
      if credential.type == "ssh-rsa", !SSHLibrary.hasRSAWithSHA2, Self.refusesSHA1(greeting.version) {
        report.leftOut.append(credential.text)
        report.needsOpenSSH = true
        continue
      }
      if let type = credential.type, type.hasPrefix("sk-") {
        report.notes.append("\(credential.text) is on a FIDO token, which \(SSHLibrary.name) cannot use")
        report.needsOpenSSH = true
        continue
      }
      let isAccepted =
        switch credential {
        case .agent(let identity, let socket): try await attempt(identity, socket, &deadline)
        case .file(let file): try await attempt(file, &report, &deadline)
        }
      switch isAccepted {
      case true?: return
      case false?: report.refuse(credential.text, type: credential.type)
      case nil: break
      }
    }
    let methods = report.refused.isEmpty ? nil : await acceptedMethods(deadline)
    throw report.error(host: name, endpoint: endpoint, user: user, methods: methods, fallback: settings.fallback)
  }

  /// Whether a server is OpenSSH 8.8 or later, which accepts no RSA signatures with SHA-1.
  static func refusesSHA1(_ version: String) -> Bool {
    guard let range = version.firstRange(of: "OpenSSH_") else { return false }
    let numbers = version[range.upperBound...].prefix { $0.isNumber || $0 == "." }
    return (Version(String(numbers)) ?? Version(0, 0)) >= Version(8, 8)
  }

  // MARK: Which keys

  private func credentials(
    _ report: inout LoginReport, _ deadline: inout Deadline
  ) async throws(TransportError) -> [SSHCredential] {
    var files: [PrivateKeyFile] = []
    if let path = settings.identityFile {
      files = [try PrivateKeyFile(path: path, host: name)]
    } else {
      for path in SSHSettings.usualIdentityFiles where access(path, F_OK) == 0 {
        do { files.append(try PrivateKeyFile(path: path, host: name)) } catch { report.notes.append(error.why) }
      }
    }
    var identities: [AgentMessages.Identity] = []
    if let socket = settings.agentSocket {
      if let answer = await askAgent(AgentMessages.listRequest, socket, &deadline),
        let list = AgentMessages.identities(answer)
      {
        identities = list.filter { Self.agentTypes.contains($0.key.type) }
        let others = Set(list.map(\.key.type)).subtracting(Self.agentTypes).sorted()
        if !others.isEmpty {
          report.notes.append(
            "\(SSHLibrary.name) cannot use the agent's keys of type \(others.joined(separator: ", "))")
          report.needsOpenSSH = true
        }
      } else if settings.agent == true {
        throw TransportError(
          .credentialUnusable, host: name, why: "the agent at \(socket) does not answer",
          fix: "start it again (eval $(ssh-agent) && ssh-add), or set `agent: false`")
      } else {
        report.notes.append("the agent at \(socket) does not answer")
      }
    } else if settings.agent == true {
      throw TransportError(
        .credentialUnusable, host: name, why: "`agent: true` is set, but SSH_AUTH_SOCK names no agent",
        fix: "eval $(ssh-agent) && ssh-add, or set `agent: false`")
    }
    let socket = settings.agentSocket ?? ""
    // A key in the agent needs no passphrase; a named key comes before the agent's others.
    let held = identities.filter { identity in files.contains { $0.form.publicKey == identity.key } }
    let others = identities.filter { !held.contains($0) }
    let onlyInFiles = files.filter { file in !held.contains { $0.key == file.form.publicKey } }
    let first = held.map { SSHCredential.agent($0, socket: socket) }
    let second = onlyInFiles.map { SSHCredential.file($0) }
    let third = others.map { SSHCredential.agent($0, socket: socket) }
    return settings.identityFile == nil ? first + third + second : first + second + third
  }

  /// The types that libssh2 can put an agent's signature into a message for.
  private static let agentTypes = [
    "ssh-ed25519", "ecdsa-sha2-nistp256", "ecdsa-sha2-nistp384", "ecdsa-sha2-nistp521", "ssh-rsa",
  ]

  // MARK: Trying one

  /// Tries a key file; nil: it could not be tried.
  private func attempt(
    _ file: PrivateKeyFile, _ report: inout LoginReport, _ deadline: inout Deadline
  ) async throws(TransportError) -> Bool? {
    // No passphrase is asked for if it cannot help.
    if let cipher = file.form.cipher, !SSHLibrary.names(of: LIBSSH2_METHOD_CRYPT_CS).contains(cipher) {
      let error = unusable(file, cipher: cipher)
      guard settings.identityFile == nil else { throw error }
      report.notes.append(error.why)
      report.needsOpenSSH = true
      return nil
    }
    var passphrase: SecretBytes?
    if file.form.isEncrypted {
      let begin = Uptime.now
      let answer = await context.secrets.secret(SecretRequest(purpose: .keyPassphrase, subject: file.path))
      deadline.extend(by: Uptime.now - begin)
      guard let answer else {
        let why = "the key \(file.path) needs a passphrase, and there is no way to ask for it"
        if settings.identityFile == nil {
          report.notes.append(why)
          return nil
        }
        throw TransportError(
          .credentialUnusable, host: name, why: why,
          fix:
            "run the command in a terminal, give the passphrase with --key-pass-fd N, or load the key into an agent: "
            + "ssh-add \(file.path)"
        )
      }
      passphrase = SecretBytes(count: answer.count + 1) { memory in
        answer.withBytes { memory.copyMemory(from: $0) }
      }
    }
    while let session {
      switch session.authenticate(user: user, key: file.content, passphrase: passphrase) {
      case .done: return true
      case .again: try await pause(until: deadline)
      case .failed(let failure):
        if failure.code == LIBSSH2_ERROR_AUTHENTICATION_FAILED || failure.code == LIBSSH2_ERROR_PUBLICKEY_UNVERIFIED {
          return false
        }
        note(failure)
        if let lost { throw loginLost(lost) }
        throw unusable(file, failure)
      }
    }
    return nil
  }

  /// The error for a key that libssh2 cannot decrypt: before 1.11, those that `ssh-keygen -Z` encrypts with AES-GCM
  /// and ChaCha20.
  private func unusable(_ file: PrivateKeyFile, cipher: String) -> TransportError {
    TransportError(
      .credentialUnusable, host: name,
      why: "\(SSHLibrary.name) cannot read the key \(file.path): it is encrypted with \(cipher)",
      fix: "load it into an agent (ssh-add \(file.path)), encrypt it in the usual way (ssh-keygen -p -Z aes256-ctr -f "
        + "\(file.path)), or use \(settings.fallback)")
  }

  private func unusable(_ file: PrivateKeyFile, _ failure: SSHFailure) -> TransportError {
    // Ciphers that check what they decrypt are in the list for connections. Whether they work for keys is another
    // matter.
    if let cipher = file.form.cipher, cipher.hasSuffix("@openssh.com") {
      var error = unusable(file, cipher: cipher)
      error.why += ", or the passphrase is wrong"
      return error
    }
    return file.form.isEncrypted
      ? TransportError(
        .credentialUnusable, host: name, why: "the passphrase is wrong for the key \(file.path)",
        fix: "run the command again with the right one; ssh-keygen -y -f \(file.path) tries it")
      : TransportError(
        .credentialUnusable, host: name,
        why: "\(SSHLibrary.name) cannot use the key \(file.path): \(failure.message)",
        fix: "create a new one (ssh-keygen -t ed25519), or use \(settings.fallback)")
  }

  /// Tries a key of an agent.
  private func attempt(
    _ identity: AgentMessages.Identity, _ socket: String, _ deadline: inout Deadline
  ) async throws(TransportError) -> Bool? {
    let signing = SignatureExchange()
    while let session {
      switch session.authenticate(user: user, publicKey: identity.key.blob, signing: signing) {
      case .done: return true
      case .again:
        if let data = signing.question {
          let request = AgentMessages.signRequest(
            key: identity.key, data: data, flags: AgentMessages.flags(toSign: data))
          signing.answer(await askAgent(request, socket, &deadline).flatMap { AgentMessages.signature($0) })
        } else {
          try await pause(until: deadline)
        }
      case .failed(let failure):
        note(failure)
        if let lost { throw loginLost(lost) }
        return false
      }
    }
    return nil
  }

  // MARK: The agent

  /// Asks an agent one question; nil if it does not answer within a minute. The user may have to confirm, so the time
  /// does not count.
  private func askAgent(_ message: [UInt8], _ path: String, _ deadline: inout Deadline) async -> [UInt8]? {
    let begin = Uptime.now
    defer { deadline.extend(by: Uptime.now - begin) }
    guard let agent = Self.connectToAgent(path) else { return nil }
    let limit = Deadline(seconds: 60, error: cancelled)
    var unsent = message[...]
    var answer: [UInt8] = []
    while true {
      if !unsent.isEmpty {
        if case .moved(let count) = unsent.withUnsafeBytes({ agent.io.write($0) }) {
          unsent = unsent.dropFirst(count)
          continue
        }
      } else {
        switch agent.io.read(into: scratch) {
        case .moved(let count): answer.append(contentsOf: scratch[..<count])
        case .wouldBlock: break
        case .ended, .failed: return nil
        }
        var reader = SSHReader(answer.prefix(4))
        if let length = reader.number() {
          guard length <= AgentMessages.longest else { return nil }
          if answer.count >= 4 + Int(length) { return Array(answer[4..<4 + Int(length)]) }
        }
      }
      agent.wake(self, when: unsent.isEmpty ? EPOLLIN.rawValue : EPOLLOUT.rawValue)
      do { try await pause(until: limit) } catch { return nil }
    }
  }

  private static func connectToAgent(_ path: String) -> BorrowedDescriptor? {
    let descriptor = Glibc.socket(AF_UNIX, FileDescriptors.streamSocket | Int32(SOCK_NONBLOCK.rawValue), 0)
    guard descriptor >= 0 else { return nil }
    let agent = BorrowedDescriptor(owning: descriptor)
    return FileDescriptors.connect(descriptor, to: path) ? agent : nil
  }

  // MARK: Errors

  private func loginLost(_ lost: TransportError) -> TransportError {
    TransportError(
      .authenticationFailed, host: name, why: "\(address) ended the login of \(user): \(lost.why)",
      fix: "see the log of sshd on the host")
  }

  private func acceptedMethods(_ deadline: Deadline) async -> String? {
    while let session, lost == nil {
      switch session.acceptedMethods(user: user) {
      case .done(let list): return list
      case .failed: return nil
      case .again: do { try await pause(until: deadline) } catch { return nil }
      }
    }
    return nil
  }
}
