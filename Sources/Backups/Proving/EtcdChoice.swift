internal import FolderStore
internal import Glibc
package import QuorateCore

/// Which etcd a snapshot is tried with: the one that the user names, this machine's own, or one that is fetched for the trial.
package struct EtcdChoice: Sendable {
  /// The full path of the program that the user names; nil: none.
  let named: String?
  /// Where etcd's release comes from if this machine has none that fits; nil: nowhere.
  let supply: (any ProgramSupply)?

  package init(named: String? = nil, supply: (any ProgramSupply)? = nil) { (self.named, self.supply) = (named, supply) }

  /// Finds or fetches the programs.
  ///
  /// - Parameter version: That of the etcd whose data the snapshot holds; nil: unknown.
  func programs(for version: Version?, in folder: TrialFolder) async throws(RunFailure) -> EtcdPrograms {
    guard named == nil, let supply, let version else { return try await EtcdPrograms.find(named, for: folder) }
    do throws(RunFailure) {
      let own = try await EtcdPrograms.find(nil, for: folder)
      if own.version.minorText == version.minorText { return own }
    } catch {
      guard error.subject != .connection(.cancelled) else { throw error }
    }
    return try await EtcdPrograms.find(try await fetch(version, from: supply, into: folder), for: folder)
  }

  /// Puts etcd and its tools into the trial's folder. Nothing is installed on this machine.
  ///
  /// - Returns: The path of `etcd`.
  private func fetch(_ version: Version, from supply: any ProgramSupply, into folder: TrialFolder)
    async throws(RunFailure) -> String
  {
    #if arch(arm64)
      let machine = "aarch64"
    #else
      let machine = "x86_64"
    #endif
    // The version of Kubernetes only chooses a container runtime, and none is asked for.
    let system = HostSystem(
      host: "this machine", machine: machine, distribution: "", release: "", relatives: [],
      kubernetesVersion: Version(1, KubernetesRelease.releasedMinors.upperBound), etcdVersion: version, sandboxImage: ""
    )
    let installation = try await supply.installation(
      of: [HostNeed(.program("etcd"), version: version, isMet: false)], on: system)
    if let refusal = installation.findings.first(where: { $0.severity == .error }) {
      throw RunFailure(code: refusal.code, what: refusal.what, why: refusal.why, fix: refusal.fix)
    }
    for file in installation.files {
      guard case .slot(let slot) = file.content else { continue }
      let (source, count) = try await supply.open(slot)
      defer { close(source) }
      let name = SnapshotFolder.parts(of: file.path).name
      do throws(SnapshotStoreError) {
        try await FolderStore(folder.path).put(
          PutRequest(name: name, content: .descriptor(source, count: Int64(count))))
      } catch { throw RunFailure(error) }
      chmod("\(folder.path)/\(name)", 0o700)
    }
    return "\(folder.path)/etcd"
  }
}
