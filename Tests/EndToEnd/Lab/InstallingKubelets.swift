import Foundation
import Testing

/// Bare hosts whose members are static pods.
extension OnTheLab.Installing {
  private var fromMirror: ClusterFile { .lab(also: ["install: {from: upstream, mirror: \"\(Mirror.url)\"}"]) }

  @Test(.long) func `apt brings the kubelet and containerd, and the hosts pull the images`() async throws {
    let someone = try await Lab.blank(.lab(also: ["install: {from: packages}"]))
    try await Mirror.openToApt()
    try await Registry.serving(someone) {
      try await Registry.openToHosts(of: someone)
      try await Mirror.serving {
        let apply = try await someone.quorate("apply", "--yes")
        try #require(apply.status == 0, "\(apply.everything)")
      }
    }
    try await expectHealth(someone)
    let reset = try await someone.quorate("reset", "--delete-data", "prod", "--yes")
    #expect(reset.status == 0, "\(reset.everything)")
    for host in Lab.hosts {
      try await host.shell("! command -v kubelet && ! command -v containerd && ! pidof etcd kubelet")
    }
  }

  @Test(.long, .needsOldest, .needsRecentMirror)
  func `An upgrade replaces kubelet, containerd and etcd together, also after it has failed and was killed`()
    async throws
  {
    let someone = try await Lab.blank(fromMirror)
    let before = try await files()
    let command = ["upgrade", "--to", "v1.33.4", "--yes"]
    let list = "cd /usr/local/bin; sha256sum $(ls -A) /etc/containerd/config.toml /etc/kubernetes/manifests/*"
    try await Registry.serving(someone) {
      try await Mirror.serving {
        let apply = try await someone.quorate("apply", "--yes")
        try #require(apply.status == 0, "\(apply.everything)")
      }
      let traffic = try await Lab.traffic([0, 1, 2], of: someone)
      try await Mirror.serving(Mirror.recent) {
        // The new containerd does not start.
        let obstacle = "/etc/systemd/system/containerd.service.d/obstacle.conf"
        var earlier: [String] = []
        for host in Lab.hosts {
          try await host.shell(
            "printf '[Service]\\nExecStartPre=grep -x version.=.2 /etc/containerd/config.toml\\n' >\(obstacle)")
          earlier.append(try await host.shell(list))
        }
        let failed = try await someone.start(command).ended()
        #expect(failed.status == 1, "\(failed.everything)")
        #expect(failed.errorOutput.contains("it was rolled back, and runs as before"), "\(failed.everything)")
        for (host, files) in zip(Lab.hosts, earlier) {
          #expect(try await host.shell(list) == files)
          try await host.shell("systemctl is-active kubelet; systemctl is-active containerd; rm \(obstacle)")
        }

        // The run ends while the first host has new programs, and no kubelet that runs.
        let killed = try someone.start(command)
        try await awaitPausedKubelet(by: killed)
        killed.signal(SIGKILL)
        let ending = await killed.ended()
        #expect(ending.status == 128 + SIGKILL, "\(ending.everything)")

        let upgrade = try await Program.unlocked {
          try await someone.type(.operation("update-all-programs"), replacing: ["v1.33.9": "v1.33.4"])
        }
        try #require(upgrade.status == 0, "\(upgrade.everything)")
        #expect(upgrade.output.contains("+ kubelet v1.33.4"), "\(upgrade.everything)")
      }
      try await traffic.expectAllIsWell()
    }
    for host in Lab.hosts {
      let running = try await host.shell("for p in kubelet containerd etcd; do /proc/$(pidof $p)/exe --version; done")
      for version in ["Kubernetes v1.33.4", "containerd/v2 ", "etcd Version: 3.5."] {
        #expect(running.contains(version))
      }
      #expect(try await host.shell("ls -A /usr/local/bin") == "containerd\ncontainerd-shim-runc-v2\nctr\nkubelet\n")
    }
    try await expectHealth(someone)
    try await expectReset(by: someone, to: before)
  }

  /// Waits until a run has stopped the kubelet of any host, or has ended.
  private func awaitPausedKubelet(by run: Program) async throws {
    let timer = "/run/systemd/transient/quorate-kubelet.timer"
    var paths: [String] = []
    for host in Lab.hosts { paths.append(try await host.root() + timer) }
    while !paths.contains(where: FileManager.default.fileExists), kill(run.process, 0) == 0 {
      try Task.checkCancellation()
      await Task.yield()
    }
  }
}

extension Trait where Self == ConditionTrait {
  /// For scenarios with the mirror that only `make test-all` makes.
  static var needsRecentMirror: Self {
    .enabled(if: FileManager.default.fileExists(atPath: Mirror.recent), "there is no recent kubelet: Tests/Lab/build")
  }
}
