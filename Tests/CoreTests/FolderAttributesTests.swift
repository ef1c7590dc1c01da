import Testing

@testable import QuorateCore

/// Existing folders are checked like files.
@Suite struct FolderAttributesTests {
  private let inputs = PlannerInputs()

  /// What is changed on host `b` if one of its folders is in this state.
  private func corrected(
    _ path: (HostLayout) -> String, mode: UInt16, owner: FileOwner = .root, memberOwner: FileOwner? = nil
  ) -> [Step] {
    var input = inputs.input(isFounded: true)
    let folder = path(input.hosts[1].host.layout)
    input.hosts[1].service.memberOwner = memberOwner
    input.hosts[1].observed.answers.byKey[folder] = .file(
      ObservedFile(kind: .folder, mode: mode, owner: owner, fingerprint: "folder"))
    return Planner(input).plan(.bootstrap).steps(for: "b").flatMap(\.steps).filter { step in
      if case .setAttributes(folder, _, _, _, _) = step { true } else { false }
    }
  }

  @Test func `A folder that others can write to is a difference, no matter who made it`() throws {
    for (path, right) in [(\HostLayout.etcdPKIFolder, UInt16(0o755)), (\.dataFolder, 0o700)] {
      let steps = corrected({ $0[keyPath: path] }, mode: 0o777)
      guard case .setAttributes(_, let mode, _, _, let reasons)? = steps.first else {
        Issue.record("nothing is set on \(path)")
        continue
      }
      #expect(mode == right && reasons == ["others can write in it (mode 0777)"])
      // Files come and go in the folder while a plan waits. This must not make the plan invalid.
      #expect(steps.expectations.isEmpty)
    }
  }

  @Test func `A folder with the wrong owner is given to the right one, and etcd's data to etcd's user`() {
    let nobody = FileOwner(user: "nobody", group: "nogroup")
    let etcd = FileOwner(user: "etcd", group: "etcd")
    #expect(corrected(\.etcdPKIFolder, mode: 0o755, owner: nobody).count == 1)
    #expect(corrected(\.dataFolder, mode: 0o700, owner: .root, memberOwner: etcd).count == 1)
    #expect(corrected(\.dataFolder, mode: 0o700, owner: etcd, memberOwner: etcd).isEmpty)
  }

  @Test func `A folder with a stricter mode than kubeadm's stays as it is`() {
    #expect(corrected(\.manifestsFolder, mode: 0o700).isEmpty)
    #expect(corrected(\.dataFolder, mode: 0o755).isEmpty)
  }

  @Test func `A folder that keeps etcd's user from its certificates is opened`() throws {
    let etcd = FileOwner(user: "etcd", group: "etcd")
    #expect(corrected(\.pkiFolder, mode: 0o700).isEmpty)
    let steps = corrected(\.pkiFolder, mode: 0o700, memberOwner: etcd)
    guard case .setAttributes(_, 0o755, nil, _, let reasons)? = steps.first else {
      Issue.record("\(steps)")
      return
    }
    #expect(reasons == ["etcd cannot get in (mode 0700)"])
  }

  @Test func `A folder above the data that keeps etcd's user out is an error with the command that opens it`() throws {
    func found(_ mode: UInt16, isHealthy: Bool = false, user: String = "etcd") -> Finding? {
      var input = inputs.input(isFounded: true)
      input.hosts[1].host.dataFolder = "/data/disk 1/etcd"
      input.hosts[1].service.memberOwner = FileOwner(user: user, group: user)
      input.hosts[1].isHealthy = isHealthy
      for path in ["/data", "/data/disk 1"] {
        input.hosts[1].observed.answers.byKey[path] = .file(ObservedFile(kind: .folder, mode: mode, owner: .root))
      }
      return Planner(input).plan(.bootstrap).findings.first { $0.code == "host.closed-folder" }
    }
    let finding = try #require(found(0o700))
    #expect(finding.severity == .error && finding.host == "b")
    #expect(finding.what == "the user etcd, as whom etcd runs, cannot get into /data/disk 1/etcd")
    #expect(finding.why == "/data is open to root alone (mode 0700)")
    #expect(finding.fix == "run this on the host: chmod o+x /data '/data/disk 1'")
    #expect(found(0o700, isHealthy: true)?.severity == .warning)
    // If the group may enter, an access control list may let etcd in.
    for mode in [0o755, 0o711, 0o710] as [UInt16] { #expect(found(mode) == nil) }
    #expect(found(0o700, user: "root") == nil)
  }
}
