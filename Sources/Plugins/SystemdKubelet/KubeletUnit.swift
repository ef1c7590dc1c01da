internal import QuorateContracts
internal import QuorateSystemd

/// What the files and the process of `kubelet.service` say besides the unit's state.
enum KubeletUnit {
  static let name = "kubelet.service"

  /// The drop-ins that come after ours and set `ExecStart`, by their paths (`systemctl cat`: each file follows a line
  /// with `# ` and its path). systemd applies drop-ins in the order of their names, whatever folder they are in.
  static func laterExecStarts(cat output: String) -> [String] {
    var path: Substring?
    var found: [String] = []
    for line in output.split(whereSeparator: \.isNewline) {
      if line.hasPrefix("# /") && !line.dropFirst(2).contains(" ") {
        path = line.dropFirst(2)
      } else if line.drop(while: { $0 == " " || $0 == "\t" }).hasPrefix("ExecStart="), let path,
        let name = path.split(separator: "/").last, path.hasSuffix(".conf"), name > KubeletFiles.dropInName,
        found.last != String(path)
      {
        found.append(String(path))
      }
    }
    return found
  }

  /// Prints the kubelet's process, and a kubeconfig that it was given and that exists.
  static func processProbe(id: String) -> Probe {
    UnitProcess.probe(
      id: id, unit: name,
      more: "k=$(tr '\\000' '\\n' <\"/proc/$p/cmdline\" | sed -n 's/^--kubeconfig=//p'); "
        + "[ -z \"$k\" ] || [ ! -e \"$k\" ] || echo \"kubeconfig=$k\"; ")
  }
}

extension UnitProcess {
  /// The configuration that the kubelet was started with.
  var fingerprint: String? { environment[KubeletFiles.variable] }
  /// An existing kubeconfig that the kubelet was given, which means that it talks to an API server.
  var kubeconfig: String? { environment["kubeconfig"] }
}
