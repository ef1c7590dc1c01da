/// The commands of `control-plane.sh`, for one node.
struct NodeScript {
  let node: HostSpec

  init(_ node: HostSpec) { self.node = node }

  private static let script = InlineScript(PackageResources.control_plane_sh)

  /// Looks at the API server, and tries its endpoints and those of the members (``APIServerStatus``).
  func look(at members: [HostSpec]) -> HostCommand {
    command("look", [members.map(\.clientURL).joined(separator: ",")], seconds: 30, "look at the kube-apiserver")
  }

  /// Tries the API server's own endpoints, and nothing else.
  var lookAtEndpoints: HostCommand {
    command("look", ["", "brief"], seconds: 30, "try the kube-apiserver's endpoints")
  }

  /// Fails unless the node reaches each of the new endpoints; if none is new, one of all.
  func reaches(_ new: [String], among all: [String]) -> HostCommand {
    command(
      "reaches", [new.joined(separator: ","), all.joined(separator: ",")], seconds: 60,
      "connect to \(new.isEmpty ? "a member" : new.joined(separator: ", ")) with the kube-apiserver's certificate")
  }

  /// Restarts the kube-apiserver, and waits until it is ready. Does nothing if it is not a static pod.
  ///
  /// - Parameters:
  ///   - endpoints: Those that it must have then; nil: any.
  ///   - mustBeReady: Whether the command fails if it does not become ready.
  func restart(with endpoints: [String]? = nil, mustBeReady: Bool = true) -> HostCommand {
    command(
      "restart", ["always", mustBeReady ? "must" : "try", endpoints?.joined(separator: ",") ?? ""], seconds: 300,
      "restart the kube-apiserver and wait until it is ready")
  }

  /// Spares a kube-apiserver that has crashed without etcd the kubelet's back-off.
  var revive: HostCommand {
    command("restart", ["unless-ready", "try"], seconds: 300, "restart the kube-apiserver if it is not ready")
  }

  /// Writes the endpoints into the ConfigMap that kubeadm makes manifests from.
  func configure(_ endpoints: [String], mustSucceed: Bool) -> HostCommand {
    command(
      "configure", [mustSucceed ? "must" : "try", endpoints.joined(separator: ",")], seconds: 240,
      "set etcd.external.endpoints in the ConfigMap kubeadm-config")
  }

  /// Replaces the key `etcd` in that ConfigMap.
  ///
  /// - Parameters:
  ///   - section: Its lines, as ``KubeadmConfigMap/etcdSection`` has them.
  ///   - meaning: What they name, for the plan.
  func configure(section: String, meaning: String) -> HostCommand {
    command(
      "section", [Base64.encode(Array(section.utf8))], seconds: 240, "name \(meaning) in the ConfigMap kubeadm-config")
  }

  /// Stops the programs that keep etcd's old data in memory.
  var stop: HostCommand { command("stop", [], seconds: 240, "stop the control plane") }

  /// Starts them again.
  var start: HostCommand { command("start", [], seconds: 120, "start the control plane") }

  private func command(_ verb: String, _ arguments: [String], seconds: Int, _ summary: String) -> HostCommand {
    HostCommand(Self.script.words + [verb, node.layout.root] + arguments, timeoutSeconds: seconds, summary: summary)
  }
}
