/// An edit of the configuration's file. It is worked out before anything is done, and written when the cluster matches it.
package struct ConfigurationChange: Sendable {
  /// What the file says afterwards.
  package enum Subject: Sendable {
    case hosts([String])
    case controlPlane([String])
    /// A version of Kubernetes or of etcd.
    case version(Version)
  }

  let reference: ConfigurationReference
  /// The bytes that the file has now.
  let before: [UInt8]
  /// The file's bytes afterwards.
  let after: [UInt8]
  package let subject: Subject

  private var path: String { reference.file }

  /// Whether the file said so already.
  var isEmpty: Bool { before == after }

  /// Whether the file says so now.
  var isWritten: Bool { reference.bytes == after }

  /// `The hosts in the configuration are now infra0, infra1.`
  package var sentence: String {
    switch subject {
    case .hosts(let names): "The hosts in the configuration are now \(names.joined(separator: ", "))."
    case .controlPlane(let names): "The control-plane nodes in \(path) are now \(names.joined(separator: ", "))."
    case .version(let version): "The configuration now says \(Self.line(version))."
    }
  }

  private var byHand: String {
    switch subject {
    case .hosts(let names): "make its hosts \(names.joined(separator: ", "))"
    case .controlPlane: "add the nodes"
    case .version(let version): "write \(Self.line(version))"
    }
  }

  private static func line(_ version: Version) -> String {
    version.isOfKubernetes ? "kubernetesVersion: v\(version)" : "etcd.version: \(version)"
  }

  /// Changes the file, unless someone else changed it meanwhile.
  ///
  /// - Throws: ``RunFailure``.
  func write() throws(RunFailure) {
    guard !isEmpty else { return }
    let files = OperatorFiles()
    let now = try files.read(path, limit: 1 << 20)
    guard now == before else {
      throw RunFailure(
        code: "config.changed", what: "\(path) was not updated: somebody else changed it in the meantime",
        why: "the members are as they should be, but the file does not say so yet",
        fix: "\(byHand); quorate plan shows whether it is right")
    }
    // If the path is a link, the link stays.
    try files.replace(SecretBytes(after), at: ThisMachine.resolved(path) ?? path, mode: files.mode(of: path) ?? 0o644)
  }
}
