import Glibc
internal import QuorateContracts

/// A private key file: what it shows without its passphrase, and its bytes.
struct PrivateKeyFile: Sendable {
  /// The file's path.
  let path: String
  /// Its content followed by a zero byte, as libssh2 needs it.
  let content: SecretBytes
  /// What kind of file it is.
  let form: PrivateKeyForm

  /// Reads a key file.
  ///
  /// - Throws: ``TransportError`` with the code `credentialUnusable`, which says what is wrong and how to fix it.
  init(path: String, host: String) throws(TransportError) {
    func unusable(_ why: String, _ fix: String) -> TransportError {
      TransportError(.credentialUnusable, host: host, why: why, fix: fix)
    }
    let descriptor = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
    guard descriptor >= 0 else {
      throw unusable(
        "the key file \(path) cannot be opened: \(SystemError.text(errno))", "correct `identityFile`")
    }
    defer { close(descriptor) }
    var status = stat()
    guard fstat(descriptor, &status) == 0, status.st_mode & S_IFMT == S_IFREG, status.st_size <= 1 << 16 else {
      throw unusable("\(path) is not a key file", "correct `identityFile`")
    }
    // Like ssh, this accepts another user's key that others can read: that is its owner's decision (a team's key,
    // root:team 0640).
    guard status.st_mode & 0o077 == 0 || status.st_uid != getuid() else {
      throw unusable("other users can read the private key \(path)", "chmod 600 \(path)")
    }
    let size = Int(status.st_size)
    var count: Int?
    content = SecretBytes(count: size + 1) {
      count = FileDescriptors.fill(.init(rebasing: $0[..<size]), from: descriptor)
    }
    guard count != nil else { throw unusable("\(path) cannot be read: \(SystemError.text(errno))", "check the disk") }
    self.path = path
    switch content.withBytes({ PrivateKeyForm.read($0.dropLast()) }) {
    case .success(let form): self.form = form
    case .failure(let problem): throw unusable("\(path) \(problem.what)", problem.fix)
    }
  }
}

/// What a private key shows without its passphrase.
struct PrivateKeyForm: Sendable, Hashable {
  /// Why a file is not a usable key.
  struct Problem: Error, Hashable {
    var what: String
    var fix: String
  }

  /// Its type (`ssh-ed25519`, `ecdsa`, `ssh-rsa`), if the file has it unencrypted.
  var type: String?
  /// Whether it needs a passphrase.
  var isEncrypted: Bool
  /// Its public key, if the file has it unencrypted.
  var publicKey: PublicKey?
  /// What it is encrypted with, in the container of OpenSSH (`aes256-ctr`); nil: it is not, or the file is another one.
  var cipher: String?

  /// Looks at a file's content.
  static func read(_ content: some Collection<UInt8>) -> Result<PrivateKeyForm, Problem> {
    var bytes = Array(content)
    defer { wipe(&bytes) }
    return form(of: bytes)
  }

  private static func form(of bytes: [UInt8]) -> Result<PrivateKeyForm, Problem> {
    func has(_ text: String) -> Bool { bytes.firstRange(of: Array(text.utf8)) != nil }
    if has("-----BEGIN OPENSSH PRIVATE KEY-----") { return openSSH(bytes) }
    let isEncrypted = has("ENCRYPTED")
    if has("-----BEGIN EC PRIVATE KEY-----") {
      return .success(PrivateKeyForm(type: "ecdsa", isEncrypted: isEncrypted))
    }
    if has("-----BEGIN RSA PRIVATE KEY-----") {
      return .success(PrivateKeyForm(type: "ssh-rsa", isEncrypted: isEncrypted))
    }
    if has("-----BEGIN PRIVATE KEY-----") || has("-----BEGIN ENCRYPTED PRIVATE KEY-----") {
      return .success(PrivateKeyForm(type: isEncrypted ? nil : pkcs8Type(bytes), isEncrypted: isEncrypted))
    }
    if bytes.starts(with: Array("PuTTY-User-Key-File".utf8)) {
      return .failure(
        Problem(what: "is a PuTTY key", fix: "convert it: puttygen FILE -O private-openssh-new -o NEWFILE"))
    }
    if bytes.starts(with: Array("ssh-".utf8)) || bytes.starts(with: Array("ecdsa-".utf8)) {
      return .failure(Problem(what: "is a public key", fix: "name the private key: the file without .pub"))
    }
    return .failure(Problem(what: "is not a private key", fix: "correct `identityFile`"))
  }

  /// Whether an unencrypted key is an RSA key: its algorithm comes first (RFC 5208), for RSA with this identifier.
  private static func pkcs8Type(_ bytes: [UInt8]) -> String? {
    guard let begin = bytes.firstRange(of: Array("-----BEGIN PRIVATE KEY-----".utf8)) else { return nil }
    var text = Array(bytes[begin.upperBound...].lazy.filter { !(9...13).contains($0) && $0 != 32 }.prefix(40))
    defer { wipe(&text) }
    guard var start = Base64.decode(text) else { return nil }
    defer { wipe(&start) }
    return start.firstRange(of: [0x2A, 0x86, 0x48, 0x86, 0xF7, 0x0D, 0x01, 0x01, 0x01]) == nil ? nil : "ssh-rsa"
  }

  /// OpenSSH's container (its `PROTOCOL.key`): the public key in it is unencrypted.
  private static func openSSH(_ bytes: [UInt8]) -> Result<PrivateKeyForm, Problem> {
    let damaged = Result<PrivateKeyForm, Problem>.failure(
      Problem(what: "is a damaged OpenSSH key", fix: "copy it again, or create a new one with ssh-keygen -t ed25519"))
    guard let begin = bytes.firstRange(of: Array("-----BEGIN OPENSSH PRIVATE KEY-----".utf8)),
      let end = bytes.firstRange(of: Array("-----END OPENSSH PRIVATE KEY-----".utf8)),
      begin.upperBound <= end.lowerBound
    else { return damaged }
    var text = bytes[begin.upperBound..<end.lowerBound].filter { !(9...13).contains($0) && $0 != 32 }
    defer { wipe(&text) }
    guard var decoded = Base64.decode(text) else { return damaged }
    defer { wipe(&decoded) }
    return container(decoded).map { .success($0) } ?? damaged
  }

  private static func container(_ bytes: [UInt8]) -> PrivateKeyForm? {
    var reader = SSHReader(bytes)
    guard reader.take(15).map({ $0.elementsEqual(Array("openssh-key-v1".utf8) + [0]) }) == true,
      let cipher = reader.name(), reader.name() != nil, reader.string() != nil, reader.number() == 1,
      let blob = reader.string(), let key = PublicKey(blob)
    else { return nil }
    return PrivateKeyForm(
      type: key.type, isEncrypted: cipher != "none", publicKey: key, cipher: cipher == "none" ? nil : cipher)
  }

  private static func wipe(_ bytes: inout [UInt8]) { bytes.withUnsafeMutableBytes { $0.wipe() } }
}
