internal import QuorateContracts
internal import QuorateReading

/// Reads the per-host files of the kubeadm guide "Set up a High Availability etcd cluster": a ClusterConfiguration
/// with `etcd.local`, and in later editions of the guide an InitConfiguration too; v1beta1 to v1beta4.
public enum KubeadmInventory {
  /// A file.
  public struct File: Sendable {
    /// Its name as the user gave it.
    public var name: String
    /// Its content.
    public var bytes: [UInt8]

    /// Creates a file.
    public init(name: String, bytes: [UInt8]) {
      self.name = name
      self.bytes = bytes
    }
  }

  /// Reads the files of all hosts.
  ///
  /// - Parameters:
  ///   - files: The files, one per host, HOST0's first.
  ///   - surroundings: Finds a CA next to a file.
  public static func read(_ files: [File], surroundings: InventorySurroundings) -> Inventory {
    let names = files.map(\.name)
    let source = names.count == 1 ? names[0] : "\(names.first ?? "") and \(names.count - 1) more"
    var builder = InventoryBuilder(source: "kubeadm's \(source)", surroundings: surroundings)
    var members: [KubeadmMember] = []
    for file in files {
      guard let text = SourceText(file: file.name, bytes: file.bytes, findings: &builder.findings) else { continue }
      var reader = DocumentReader(source: text)
      reader.fixOfEmpty = "name the file `kubeadmcfg.yaml` of each host"
      let documents = reader.readAll()
      builder.findings.merge(reader.findings)
      if let member = KubeadmMember(documents, file: file.name, &builder) { members.append(member) }
    }
    guard !builder.findings.hasErrors else { return builder.finished }
    let merged = KubeadmMembers(members)
    merged.agree(&builder)
    for host in merged.hosts(&builder) { builder.add(host, keepsName: true) }
    merged.common(&builder)
    authority(beside: names, &builder)
    return builder.finished
  }

  /// A CA in a file's folder, or in the folder below it that kubeadm uses.
  private static func authority(beside files: [String], _ builder: inout InventoryBuilder) {
    for file in files {
      let folder = file.lastIndex(of: "/").map { String(file[...$0]) } ?? "./"
      for place in ["", "pki/etcd/", "etcd/"] {
        let certificate = folder + place + "ca.crt"
        let key = folder + place + "ca.key"
        let found = [certificate, key].map { builder.surroundings.file(builder.surroundings.absolute($0)) != nil }
        if found == [true, true] {
          builder.inventory.authority = (certificate, key)
          builder.note(
            "kubeadm.ca", at: SourcePosition(file: file, line: 1, column: 1),
            "the CA \(shown(certificate)) is taken over, with the key next to it")
          return
        }
        // A key often belongs to root. That it cannot be read does not mean that there is no CA.
        let surroundings = builder.surroundings
        let unreadable = zip([certificate, key], found).first { path, isRead in
          !isRead && surroundings.matches(surroundings.absolute(path)).contains(surroundings.absolute(path))
        }
        if let (path, _) = unreadable {
          builder.warning(
            "kubeadm.ca", at: SourcePosition(file: file, line: 1, column: 1),
            "the CA \(shown(certificate)) is left out", why: "\(shown(path)) cannot be read",
            fix: "give your user permission to read it, or leave the CA on the first host, where it is found")
        } else if found == [true, false] {
          builder.warning(
            "kubeadm.ca", at: SourcePosition(file: file, line: 1, column: 1),
            "the CA \(shown(certificate)) is left out", why: "its key is not next to it",
            fix: "put `ca.key` there, or leave the CA on the first host, where it is found")
        }
      }
    }
  }
}
