internal import Glibc
internal import QuoratePlan

/// The errors of downloads.
extension RunFailure {
  /// The task was cancelled. What has come so far is kept.
  static let downloadCancelled = RunFailure(
    code: .transportCancelled, what: "fetching files was interrupted", why: "you stopped it",
    fix: "run the same command again: it continues with what is there")

  /// The code of ``notFound(_:status:isMirror:)``.
  static let notFoundCode = "install.not-found"

  /// The server does not have it.
  static func notFound(_ address: String, status: Int, isMirror: Bool) -> RunFailure {
    RunFailure(
      code: notFoundCode, what: "there is no \(address)", why: "the server answers with status \(status)",
      fix: isMirror
        ? "put the file on the mirror, at that place" : "check that the version exists: open the address in a browser")
  }

  /// The code of ``refused(_:status:)``.
  static let refusedCode = "install.refused"

  /// The server answers, but not with the file.
  static func refused(_ address: String, status: Int) -> RunFailure {
    RunFailure(
      code: refusedCode, what: "the server refuses to send \(address)", why: "it answers with status \(status)",
      fix: status == 407
        ? "name the proxy's user and password in https_proxy"
        : "try again later, or name a mirror (install.mirror)")
  }

  /// No connection could be made.
  static func unreachable(_ address: String, why: String) -> RunFailure {
    RunFailure(
      code: "install.unreachable", what: "\(address) cannot be reached", why: why,
      fix: "check the network; name a proxy in https_proxy, a mirror in install.mirror, or use a bundle "
        + "(`quorate bundle make --kubernetes-version VERSION`)")
  }

  /// Something answers that does not speak HTTP.
  static func notHTTP(_ address: String, why: String) -> RunFailure {
    RunFailure(
      code: "install.not-http", what: "what answers at \(address) is not a web server", why: why,
      fix: "check the address and the port of the mirror and of the proxy")
  }

  /// The connection was lost repeatedly, or before any byte arrived.
  static func lost(_ address: String, why: String, received: Int) -> RunFailure {
    RunFailure(
      code: "install.interrupted", what: "the download of \(address) was interrupted", why: why,
      fix: received > 0
        ? "run the same command again: it continues after the \(received) bytes that are here" : "try again later")
  }

  /// A file is not the one that was published.
  static func wrongSum(_ address: String, found: String, expected: String, fix: String) -> RunFailure {
    RunFailure(
      code: "install.wrong-sum", what: "\(address) is not the file that was published",
      why: "its SHA-256 is \(found), and should be \(expected)", fix: fix)
  }

  /// The published text does not have a file's checksum.
  static func noSum(of name: String, at address: String) -> RunFailure {
    RunFailure(
      code: "install.no-sum", what: "there is no checksum for \(name)", why: "\(address) does not have its SHA-256",
      fix: "open the address in a browser: a login page may answer in its place, or the mirror has another text there")
  }

  /// A file on this machine cannot be written or read.
  static func notStored(_ path: String, error: Int32) -> RunFailure {
    let why = String(cString: strerror(error))
    guard error == ENOSPC || error == EDQUOT else {
      return RunFailure(
        code: "install.file", what: "cannot use \(path)", why: why, fix: "check who may read and write there")
    }
    return RunFailure(
      code: "install.disk-full", what: "cannot write \(path)", why: why,
      fix: "make room there, or set XDG_CACHE_HOME to a folder that has some")
  }
}
