internal import QuorateConfiguration
internal import QuorateCore

/// Writes the nodes that got the kube-apiserver's files into the configuration, so that later runs look after them.
struct NodeRecording {
  let configuration: ConfigurationOptions
  let loaded: LoadedConfiguration
  let driver: RunDriver

  /// Records the nodes that are new. If that cannot be done, it says what to write: the files are in place all the same.
  ///
  /// - Returns: Whether the configuration has all of them now.
  func record(_ nodes: [(host: HostSpec, identity: NodeIdentity)]) -> Bool {
    let new = nodes.filter { node in !driver.spec.controlPlane.contains { $0.name == node.host.name } }
    guard !new.isEmpty else { return true }
    var edit = ControlPlaneEdit(of: driver.spec)
    let nameless = new.filter { !edit.add($0.identity, at: $0.host.endpoint) }.map(\.host.name)
    let why = nameless.isEmpty ? write(edit) : "\(nameless.joined(separator: ", ")) did not say its IP address"
    guard let why else { return true }
    let entries = edit.entries + nameless.map { _ in "{name: NAME, address: ADDRESS}" }
    driver.tell([
      Finding(
        .warning, code: "control-plane.not-recorded", what: "the nodes were not added to \(configuration.title)",
        why: "\(why); until they are there, nobody renews their certificate or tells them when members change",
        fix: "add them under `spec.controlPlane`: \(entries.joined(separator: ", "))")
    ])
    return false
  }

  /// - Returns: Why the file was not changed; nil: it was.
  private func write(_ edit: ControlPlaneEdit) -> String? {
    guard configuration.file != ConfigurationFile.standardInput,
      case .success(let before) = ConfigurationFile.read(configuration.file, from: ConfigurationOptions.workingFolder)
    else { return "it is not a file that can be read again" }
    let names = (driver.spec.controlPlane + edit.nodes).map(\.name)
    guard let after = edit.text(before, loaded), let read = configuration.read(after).spec,
      Set(read.controlPlane.map(\.name)) == Set(names), read.hosts == driver.spec.hosts
    else { return "it is written in a way that Quorate does not edit" }
    let change = ConfigurationChange(
      path: configuration.file, before: before, after: after,
      sentence: "The control-plane nodes in \(configuration.title) are now \(names.joined(separator: ", ")).",
      byHand: "add the nodes", fields: [("controlPlane", .strings(names))])
    do { try change.write() } catch { return error.what }
    change.tell(driver.console)
    return nil
  }
}
