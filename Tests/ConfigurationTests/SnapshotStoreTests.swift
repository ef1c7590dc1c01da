import QuorateConfiguration
import QuoratePlan
import Testing

/// Where snapshots are kept, according to the configuration.
@Suite struct SnapshotStoreTests {
  @Test func `A store counts if it is named, and a folder without an address gets the general one`() {
    #expect(load(document()).spec?.snapshotStore == nil)
    let unnamed = load(document("snapshotStore: {plugin: folder}"))
    #expect(unnamed.spec != nil && unnamed.spec?.snapshotStore == nil)
    let named = load(document("snapshotStore: {plugin: folder, with: {address: /srv/backups}}"))
    #expect(named.spec?.snapshotStore?.settings["address"] == .string("/srv/backups"))
  }

  @Test func `Backups may be of any age, unless the configuration says how old`() {
    #expect(load(document()).spec?.backupLimits == nil)
    let both = load(document("backups: {maxAge: 7h30m, maxProofAge: 48h}"))
    #expect(both.spec?.backupLimits == BackupLimits(snapshotSeconds: 27_000, proofSeconds: 172_800))
    let none = load(document("backups: {maxAge: 0s}"))
    #expect(none.findings.map(\.code) == ["config.backup-age"])
    #expect(none.findings.map(\.what) == ["`spec.backups.maxAge` is `0s`, which must be more than 0"])
  }
}
