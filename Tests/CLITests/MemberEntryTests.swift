import Testing

@testable import QuorateBundle
@testable import quorate

@Suite struct MemberEntryTests {
  @Test(arguments: ["root: ./a", "{root: ./a}", " { root: ./a } ", "{root: ./a}\n"])
  func `What --entry adds may be in the braces of a mapping`(_ entry: String) throws {
    let member = try #require(NewMember(argument: "infra3=10.0.0.9"))
    #expect(member.with(entry).text == #"{name: infra3, address: "10.0.0.9", root: ./a}"#)
    #expect(member.text == #"{name: infra3, address: "10.0.0.9"}"#)
  }
}
