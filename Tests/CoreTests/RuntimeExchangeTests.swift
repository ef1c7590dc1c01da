import Testing

@testable import QuorateCore

/// Plans that replace the programs that run a member.
@Suite struct RuntimeExchangeTests {
  private let path = "/usr/local/bin/containerd"
  private let old = String(repeating: "0a", count: 32)
  private let new = String(repeating: "0b", count: 32)

  /// A cluster whose first host has this record; nil: one with containerd alone.
  private func input(_ record: InstalledRecord? = nil) -> PlanInput {
    var input = PlannerInputs().input(isFounded: true)
    let record = record ?? InstalledRecord(files: [InstalledRecord.File(path: path, sha256: old)])
    input.hosts[0].observed.answers.byKey[HostLayout().installedRecord] = .file(
      ObservedFile(kind: .regular, mode: 0o600, fingerprint: "record", content: record.json))
    input.hosts[0].service.restartUnchanged = [HostCommand(["restart"])]
    input.hosts[0].service.watchPause = WatchPause(begin: [HostCommand(["pause"])], end: [HostCommand(["resume"])])
    return input
  }

  /// What becomes of containerd 1.7.24 and a missing image if a supply offers only this containerd.
  private func exchange(offering version: String, sum: String) -> ProgramExchange {
    var there = FilesOnHost()
    there.seen[path] = ObservedFile(kind: .regular, mode: 0o755, fingerprint: "seen")
    there.sums[path] = old
    let installation = HostInstallation(
      items: [HostInstallation.Item(name: "containerd", version: version, origin: "a mirror")],
      files: [DesiredFile(path: path, mode: 0o755, content: .slot("program:\(sum)"))],
      activation: [HostCommand(["activate"])])
    return ProgramExchange(
      programs: [.init(name: "containerd", path: path, present: Version(1, 7, 24))], images: ["etcd:3"]
    )
    .brought(by: PlannedInstallation(installation: installation, there: there), to: input().hosts[0])
  }

  private func update() throws -> Stage {
    var input = input()
    input.exchanges[input.hosts[0].host.name] = exchange(offering: "v2.1.9", sum: new)
    return try #require(Planner(input).bootstrap().stages.first)
  }

  private func commands(_ host: HostSteps?) -> [String] {
    (host?.steps ?? []).compactMap { if case .execute(let command) = $0 { command.summary } else { nil } }
  }

  @Test func `A new containerd is tried before anything is stopped, and then has to start the member`() throws {
    let stage = try update()
    #expect(
      commands(stage.hosts.first).dropFirst() == [
        "check that the new containerd runs", "pause", "activate", "resume", "restart",
      ])
    #expect(stage.hosts.first?.steps.contains(where: \.stopsMember) == true)
  }

  @Test func `If it fails, the earlier containerd comes back, and a member that still runs is left alone`() throws {
    #expect(commands(try update().undoing.first) == ["put the earlier programs back", "activate", "resume"])
  }

  @Test func `A run without a source finishes an exchange that was interrupted, even if the runtime is down`() throws {
    let records = try #require(try update().hosts.first).steps.compactMap { step -> InstalledRecord? in
      guard case .write(let change) = step, case .bytes(let bytes) = change.file.content else { return nil }
      return InstalledRecord(json: bytes)
    }
    var begun = input(records.first)
    begun.findings = [Finding(.error, code: "host.no-runtime", host: begun.hosts[0].host.name, what: "no runtime")]
    let rest = Planner(begun).bootstrap()
    #expect(!rest.isRefused && rest.stages.first?.undoing.count == 1)
    let turns = begun.hosts.reversed().map { HostSteps(host: $0.host.name, steps: []) }
    #expect(begun.unfinishedFirst(turns).first == turns.last)
    #expect(commands(rest.stages.first?.hosts.first) == ["pause", "activate", "resume", "restart"])
    #expect(Planner(input(records.last)).bootstrap().isEmpty)
  }

  @Test func `Nothing is exchanged if the source has the same containerd or an older one, and no image`() {
    #expect(exchange(offering: "v1.7.24", sum: old).isEmpty)
    #expect(exchange(offering: "v1.6.20", sum: new).isEmpty)
  }
}
