/// The copy of a snapshot that is taken before a change.
extension PlanExecution {
  /// Also sends a snapshot on this machine to the configuration's store. If the store does not take it, the user is
  /// warned and the run continues: the snapshot is here, and the store may need the very cluster that is being
  /// repaired.
  ///
  /// It contains every Secret of Kubernetes. If the user encrypts what goes to the store, nothing is sent there in
  /// plain text.
  func sendCopy(of path: String, _ record: SnapshotRecord) async {
    do throws(RunFailure) {
      let archive = SnapshotArchive(try store())
      if let program = try await archive.program(ofLatest: plan.spec.name) {
        return warn(
          path, why: "the snapshots in the store went through \(program), and this one is in plain text",
          fix: "take another one, through the same program: quorate snapshot save --through COMMAND")
      }
      let file = try await archive.keep(path, record)
      guard file.address != path else { return }
      settings.report(
        .snapshotKept(
          host: record.member, path: file.address, revision: record.contents.revision, sha256: record.snapshot.sha256))
    } catch {
      warn(
        path, why: "\(error.what): \(error.why)",
        fix: (error.fix.isEmpty ? "" : error.fix + "; then ") + "take another one: quorate snapshot save")
    }
  }

  private func warn(_ path: String, why: String, fix: String) {
    warnings.add(
      Finding(
        .warning, code: "snapshot.not-copied",
        what: "the snapshot that was taken first is on this machine only: \(path)", why: why, fix: fix))
  }

  private func store() throws(RunFailure) -> any SnapshotStore {
    guard let make = settings.plugins.snapshotStore else {
      throw RunFailure(
        code: "plugin.refused", what: "there is no store \(plan.spec.snapshotStore?.plugin ?? "")",
        why: "no plugin has this name", fix: "")
    }
    do throws(PluginError) { return try make() } catch {
      throw RunFailure(
        code: "plugin.refused", what: "the store \(error.plugin) cannot be used", why: error.why, fix: error.fix)
    }
  }
}
