internal import Glibc
internal import QuorateContracts
internal import QuoratePKI

/// The folder for requests and certificates. This program writes `NAME.csr`, `NAME.ext`, `REQUESTS.txt` and
/// `cfssl.json`; the person who signs adds `NAME.crt`. None of it is secret.
struct RequestFolder {
  private let folder: String
  private let toolkit: OpenSSLToolkit
  private let files = OperatorFiles()

  init(_ folder: String, toolkit: OpenSSLToolkit) {
    self.folder = folder
    self.toolkit = toolkit
  }

  /// The name of a request's files: `infra0-server` for `infra0/server`; nil if it cannot be a file name.
  static func name(of id: String) -> String? {
    let name = id.split(separator: "/", omittingEmptySubsequences: false).joined(separator: "-")
    return name.isAlphanumeric(or: "-_.") && (1...200).contains(name.utf8.count) && !name.hasPrefix(".")
      && !name.hasPrefix("-") ? name : nil
  }

  /// Creates the folder if it is missing.
  func prepare() throws(PluginError) {
    guard mkdir(folder, 0o755) != 0, errno != EEXIST else { return }
    throw PluginError(
      plugin: "csr", why: "cannot make the folder \(folder): \(String(cString: strerror(errno)))",
      fix: "check `folder`, and who may write there", setting: "folder")
  }

  private func path(_ name: String, _ ending: String) -> String { "\(folder)/\(name).\(ending)" }

  /// Answers a request: with its certificate if that is in the folder; otherwise the request is left there to be
  /// signed.
  ///
  /// - Throws: ``PluginError`` if the folder cannot be read or written.
  func answer(to request: IssueRequest, name: String, authority: [UInt8]) throws(PluginError) -> IssueAnswer {
    do throws(PluginError) { try toolkit.check(request, authority: authority) } catch {
      return .refused(why: error.why, retryable: false)
    }
    let (csr, certificate) = (path(name, "csr"), path(name, "crt"))
    let text = try toolkit.pem(signingRequest: request.csr)
    let there = files.exists(csr) ? try read(csr) : nil
    let isKnown = there == text
    if files.exists(certificate) {
      let fault: PluginError
      do throws(PluginError) {
        let chain = try toolkit.certificates(in: try read(certificate))
        _ = try toolkit.verify(chain: chain, against: request, authority: authority)
        return .issued(chain: chain)
      } catch { fault = error }
      if isKnown {
        return .refused(
          why: "\(certificate): \(fault.why); put the right certificate there, or remove the file", retryable: false)
      }
      // It was the certificate for an earlier request of the same name.
      guard rename(certificate, certificate + ".old") == 0 else {
        throw PluginError(
          plugin: "csr", why: "cannot move \(certificate) aside: \(String(cString: strerror(errno)))",
          fix: "it answers an earlier request; remove it")
      }
    }
    if !isKnown {
      try write(SigningHints.extensions(for: request.profile), to: path(name, "ext"))
      try write(text, to: csr)
    }
    return .pending(token: name, awaiting: certificate)
  }

  /// The requests of earlier runs that still have no certificate. A run may cover some of the hosts only.
  ///
  /// - Parameter names: The requests of this run.
  private func earlier(besides names: [String]) -> [String] {
    (files.names(in: folder) ?? []).compactMap { file in
      guard file.hasSuffix(".csr"), let name = Self.name(of: String(file.dropLast(4))), !names.contains(name),
        files.exists(path(name, "ext")), !files.exists(path(name, "crt"))
      else { return nil }
      return name
    }
  }

  /// Writes `REQUESTS.txt`: which certificates are awaited, and what each must contain. Removes it if none are.
  func describe(_ pending: [(name: String, request: IssueRequest)], authority: ParsedCertificate) throws(PluginError) {
    let summary = "\(folder)/REQUESTS.txt"
    let earlier = earlier(besides: pending.map(\.name))
    guard !pending.isEmpty || !earlier.isEmpty else {
      unlink(summary)
      return
    }
    let hints = SigningHints(pending, earlier: earlier, authority: authority)
    try write(hints.cfssl, to: "\(folder)/cfssl.json")
    try write(hints.text, to: summary)
  }

  private func read(_ path: String) throws(PluginError) -> [UInt8] {
    do throws(RunFailure) { return try files.read(path, limit: 256 << 10) } catch {
      throw PluginError(plugin: "csr", why: "\(error.what): \(error.why)", fix: error.fix, setting: "folder")
    }
  }

  private func write(_ content: [UInt8], to path: String) throws(PluginError) {
    do throws(RunFailure) { try files.replace(SecretBytes(content), at: path, mode: 0o644) } catch {
      throw PluginError(plugin: "csr", why: "\(error.what): \(error.why)", fix: error.fix, setting: "folder")
    }
  }
}
