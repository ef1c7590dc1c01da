import QuorateTesting
import Testing

@testable import QuorateCore

/// Plans that install what hosts lack, and remove it again.
@Suite struct InstallationPlanTests {
  private let sum = String(repeating: "0a", count: 32)
  private let other = String(repeating: "0b", count: 32)
  private let kubelet = "/usr/local/bin/kubelet"
  private let layout = HostLayout()

  private var installation: HostInstallation {
    HostInstallation(
      items: [HostInstallation.Item(name: "kubelet", version: "v1.33.4", bytes: 74_000_000, origin: "dl.k8s.io")],
      files: [DesiredFile(path: kubelet, mode: 0o755, content: .slot("program:\(sum)"))],
      activation: [HostCommand(["systemctl", "start", "kubelet"], summary: "start the kubelet")],
      removal: HostInstallation.Removal(before: [HostCommand(["stop"], summary: "stop the kubelet")]))
  }

  /// Blank hosts. `a` lacks a kubelet.
  ///
  /// - Parameters:
  ///   - found: The sum of the file at the kubelet's path; nil: there is none.
  ///   - record: What Quorate installed there earlier.
  private func input(found: String? = nil, record: InstalledRecord? = nil) -> PlanInput {
    var input = PlannerInputs().input()
    input.findings = [Finding(.error, code: "host.no-kubelet", host: "a", what: "the host has no kubelet")]
    var there = FilesOnHost()
    for folder in ["/etc", "/etc/kubernetes", "/usr", "/usr/local", "/usr/local/bin"] {
      there.seen[folder] = ObservedFile(kind: .folder, mode: 0o755)
    }
    if let found {
      there.seen[kubelet] = ObservedFile(kind: .regular, mode: 0o755, fingerprint: "seen")
      there.sums[kubelet] = found
    }
    if let record {
      let file = ObservedFile(kind: .regular, mode: 0o600, fingerprint: "record", content: record.json)
      input.hosts[0].observed.answers.byKey[layout.installedRecord] = .file(file)
    }
    input.installations["a"] = PlannedInstallation(installation: installation, there: there)
    input.installedFiles["a"] = there
    return input
  }

  private func record(_ sum: String) -> InstalledRecord {
    InstalledRecord(
      items: installation.items, files: [InstalledRecord.File(path: kubelet, sha256: sum)],
      removal: installation.removal)
  }

  private func steps(_ plan: Plan) -> [String] { plan.stages.flatMap(\.hosts).flatMap(\.steps).map(\.summary) }

  @Test func `What a host lacks is installed first and alone, and its absence is then not an error`() throws {
    let plan = Planner(input()).bootstrap()
    #expect(!plan.isRefused && plan.onlyInstalls && plan.onlyResumes, "\(plan.findings)")
    #expect(plan.stages.first?.hosts.map(\.host) == ["a"])
    #expect(
      steps(plan) == [
        "install kubelet v1.33.4", "make /etc/kubernetes/quorate", "write \(layout.installedRecord)",
        "write \(kubelet)", "check that kubelet runs", "start the kubelet", "write \(layout.installedRecord)",
      ])
    #expect(try Coded.again(plan) == plan)
  }

  @Test func `A folder that cannot be written refuses the plan, before anything is installed`() async {
    // Not even root may write there.
    let look = await LocalProgram.run(["sh", "-c", FilesOnHost.lookText, "quorate", "/proc/sys/new/a", "/tmp/a"])
    #expect(FilesOnHost.readOnly(look.output) == ["/proc/sys/new/a": "/proc/sys"])
    var input = input()
    input.installations["a"]?.there.readOnly = [kubelet: "/usr/local/bin"]
    let plan = Planner(input).bootstrap()
    #expect(plan.isRefused && plan.findings.contains { $0.code == "install.read-only" })
  }

  @Test func `Any other error prevents the installation`() {
    var input = self.input()
    input.findings.append(Finding(.error, code: "host.kubernetes-node", host: "b", what: "b is a node"))
    #expect(Planner(input).bootstrap().isRefused)
  }

  @Test func `The record names what is installed before it is there, and what is left to do`() throws {
    let plan = Planner(input()).bootstrap()
    let records = plan.stages.flatMap(\.hosts).flatMap(\.steps).compactMap { step -> InstalledRecord? in
      guard case .write(let change) = step, case .bytes(let bytes) = change.file.content else { return nil }
      return InstalledRecord(json: bytes)
    }
    try #require(records.count == 2)
    #expect(records[0].files.map(\.path) == [kubelet] && records[0].folders == ["/etc/kubernetes/quorate"])
    #expect(records[0].pending?.map(\.summary) == ["start the kubelet"] && records[1].pending == nil)
  }

  @Test func `A file that somebody else put there is not replaced`() {
    let plan = Planner(input(found: other)).bootstrap()
    #expect(plan.findings.filter { $0.severity == .error }.map(\.code) == ["install.foreign-file"])
    #expect(!steps(plan).contains("write \(kubelet)"))
    let changed = Planner(input(found: other, record: record(sum))).bootstrap()
    #expect(changed.isRefused, "it was Quorate's, and is another one now")
  }

  @Test func `A file of Quorate's own is replaced by another version, and one that is right stays`() {
    let newer = Planner(input(found: other, record: record(other))).bootstrap()
    #expect(!newer.isRefused && steps(newer).contains("write \(kubelet)"), "\(newer.findings)")
    let right = Planner(input(found: sum)).bootstrap()
    #expect(!right.isRefused && !steps(right).contains("write \(kubelet)"), "\(right.findings)")
  }

  @Test func `An interrupted installation continues with what was left to do`() {
    var begun = record(sum)
    begun.pending = installation.activation
    var input = self.input(found: sum, record: begun)
    input.installations["a"]?.installation = HostInstallation()
    #expect(steps(Planner(input).bootstrap()).prefix(4).contains("start the kubelet"))
  }

  @Test func `A program is staged beside its place, when the record that names it is in place`() throws {
    let plan = Planner(input()).bootstrap()
    let steps = try #require(plan.stages.first?.hosts.first?.steps)
    var slots = SlotValues()
    slots.set("program:\(sum)", 0, count: 5)
    let program = try StepCompiler(
      steps, stage: .installing, host: PlannerInputs().host("a"), holder: "ann", slots: slots)
    let names = program.operations.map(\.wire.name)
    #expect(
      names == [
        "holding", "expect", "makefolder", "stage", "put", "commit", "stage", "stream", "commit", "execute", "execute",
        "stage",
        "put", "commit",
      ])
    #expect(program.operations[6].wire.arguments == ["/usr/local/bin/.quorate-bin"])
    #expect(program.operations[7].wire.arguments.last == sum)
  }

  @Test func `Nothing is put in place before all programs are there, also if sbin is a link to bin`() throws {
    var input = self.input()
    let runc = DesiredFile(path: "/usr/local/sbin/runc", mode: 0o755, content: .slot("program:\(other)"))
    // A plugin may name a need twice.
    input.installations["a"]?.installation.files += [runc, runc]
    input.installations["a"]?.there.seen["/usr/local/sbin"] = ObservedFile(kind: .symlink)
    let steps = try #require(Planner(input).bootstrap().stages.first?.hosts.first?.steps)
    var slots = SlotValues()
    for sum in [sum, other] { slots.set("program:\(sum)", 0, count: 5) }
    let program = try StepCompiler(
      steps, stage: .installing, host: PlannerInputs().host("a"), holder: "ann", slots: slots)
    // After those of the record.
    let own = program.operations.drop { $0.wire.name != "commit" }.dropFirst().prefix(6)
    #expect(own.map { $0.wire.name } == ["stage", "stream", "stage", "stream", "commit", "commit"])
    let folders = own.filter { $0.wire.name == "stage" }.flatMap { $0.wire.arguments }
    #expect(folders == ["/usr/local/bin/.quorate-bin", "/usr/local/sbin/.quorate-sbin"])
  }

  @Test func `If the record cannot be read, nothing is installed over it, and a reset says what stays`() {
    let newer = ObservedFile(kind: .regular, mode: 0o600, fingerprint: "record", content: Array("{\"format\": 2}".utf8))
    var input = self.input()
    input.hosts[0].observed.answers.byKey[layout.installedRecord] = .file(newer)
    let plan = Planner(input).bootstrap()
    #expect(plan.findings.filter { $0.severity == .error }.map(\.code) == ["install.unreadable-record"])
    let reset = Planner(input).reset(ResetRequest())
    #expect(reset.findings.contains { $0.code == "install.unreadable-record" && $0.severity == .warning })
    #expect(!self.steps(reset).contains { $0.contains("remove \(kubelet)") })
  }

  @Test func `A reset removes the programs that are still as they were installed, and its record last`() {
    let plan = Planner(input(found: sum, record: record(sum))).reset(ResetRequest())
    let steps = self.steps(plan)
    #expect(
      Array(steps.suffix(4)) == [
        "stop the kubelet", "remove \(kubelet)", "remove \(layout.installedRecord)",
        "remove the empty folders that Quorate made",
      ])
  }

  @Test func `A reset removes imported images, although their archives are no longer there`() {
    #expect(steps(Planner(input(record: record(sum))).reset(ResetRequest())).contains("stop the kubelet"))
    var begun = record(sum)
    begun.pending = []
    let interrupted = steps(Planner(input(record: begun)).reset(ResetRequest()))
    #expect(!interrupted.contains("stop the kubelet"), "nothing has come yet that it could run with")
    #expect(interrupted.contains("remove \(layout.installedRecord)"))
  }

  @Test func `A reset leaves a program that somebody has changed since, and says so`() {
    let plan = Planner(input(found: other, record: record(sum))).reset(ResetRequest())
    #expect(!steps(plan).contains("remove \(kubelet)") && !steps(plan).contains("stop the kubelet"))
    #expect(steps(plan).contains("remove \(layout.installedRecord)"))
    #expect(plan.findings.contains { $0.code == "install.changed-file" && $0.severity == .warning })
  }

  @Test func `A reset touches no program if Quorate has installed none`() {
    #expect(Planner(input(found: sum)).reset(ResetRequest()).isEmpty)
  }
}
