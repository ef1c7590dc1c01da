/// The control plane while a cluster is restored under it.
///
/// Its parts keep what they read of etcd in memory. After a restore they would keep using that, and take new objects for old
/// ones where revisions come again (kubernetes/kubernetes#107457). So they are stopped before the data is exchanged and
/// started afterwards, as Kubernetes' own page on etcd has it ("Restoring an etcd cluster").
struct ControlPlaneReaders: Sendable {
  /// The node.
  var node: HostSpec
  /// What is at the paths of its static pods' manifests.
  var answers: ProbeAnswers

  /// Whether there is anything that can be stopped, or was.
  var areStaticPods: Bool { ControlPlaneNode.readerPaths(node.layout).contains { answers.file($0).kind != .absent } }

  /// Whether an interrupted restore has left any stopped.
  var areStopped: Bool { ControlPlaneNode.movedReaderPaths(node.layout).contains { answers.file($0).kind != .absent } }
}

extension [ControlPlaneReaders] {
  /// Adds the control plane's nodes to the stages that stop the members and start them again.
  ///
  /// - Parameter start: Nil: they have a stage of their own for that.
  func restarting(in stages: [Stage], startingIn start: Stage.ID?) -> [Stage] {
    let stops = stages.contains { $0.id == .stopping }
    let nodes = filter { stops ? $0.areStaticPods : $0.areStopped }.map(\.node)
    guard !nodes.isEmpty else { return stages }
    return stages.map { stage in
      var stage = stage
      if stage.id == .stopping {
        stage.hosts += nodes.map { HostSteps(host: $0.name, steps: [.run(NodeScript($0).stop)]) }
      } else if stage.id == start {
        stage.hosts += nodes.map { HostSteps(host: $0.name, steps: [.run(NodeScript($0).start)]) }
      }
      return stage
    }
  }
}
