import QuorateContracts
import QuorateTesting
import SystemdEtcd
import Testing

/// Whether a host is said to lack etcd, so that Quorate can bring it. The member is made for 3.4.13.
@Suite struct EtcdNeedTests {
  private func need(_ change: (inout EtcdHostAnswers) -> Void = { _ in }) async throws -> HostNeed? {
    var host = EtcdHostAnswers()
    change(&host)
    let needs = try await SystemdEtcd().service(for: #require(MemberFixture.member()), answers: host.answers).needs
    #expect(needs.count <= 1)
    return needs.first
  }

  private static func need(seen: Version?, isMet: Bool) -> HostNeed {
    HostNeed(.program("etcd"), version: Version(3, 4, 13), seen: seen, isMet: isMet)
  }

  @Test func `A host without etcd needs one, and another patch release is enough`() async throws {
    #expect(try await need { $0.etcd = nil } == Self.need(seen: nil, isMet: false))
    #expect(try await need() == Self.need(seen: Version(3, 4, 23), isMet: true))
  }

  @Test func `Another minor version is not enough, unless a member runs it already`() async throws {
    let later = "etcd Version: 3.5.16\n"
    #expect(try await need { $0.etcd = later } == Self.need(seen: Version(3, 5, 16), isMet: false))
    let unit = MemberUnit(
      name: "infra0", binary: "/usr/bin/etcd", dataFolder: "/var/lib/etcd", record: "/r",
      arguments: ["--name=infra0"])
    let running = try await need {
      $0.etcd = later
      $0.files["/etc/kubernetes/quorate/member.unit"] = unit.text
    }
    #expect(running == Self.need(seen: Version(3, 5, 16), isMet: true))
  }

  @Test func `The program that the configuration names counts, and only the user can put it there`() async throws {
    let named = try await need {
      $0.etcd = nil
      $0.described = "etcd Version: 3.5.16\n"
      $0.isNamed = true
    }
    #expect(named == Self.need(seen: Version(3, 5, 16), isMet: true))
    let absent = try await need {
      $0.described = ""
      $0.isNamed = true
    }
    #expect(absent == nil)
  }

  @Test func `A host that is too busy to answer is not said to lack etcd`() async throws {
    var answers = EtcdHostAnswers().answers
    answers.byKey["systemd-etcd.etcd"] = .command(status: 124, output: [])
    let reply = try await SystemdEtcd().service(for: #require(MemberFixture.member()), answers: answers)
    #expect(reply.needs == [Self.need(seen: nil, isMet: true)])
  }

  @Test func `etcd is asked for its version as unit-file asks it, so that hosts start it once`() async throws {
    let member = try #require(MemberFixture.member())
    let commands = try await SystemdEtcd().probes(for: member).compactMap { probe -> HostCommand? in
      if case .command("systemd-etcd.etcd", let command) = probe { command } else { nil }
    }
    #expect(commands == [HostCommand(["etcd", "--version"], timeoutSeconds: 10)])
  }
}
