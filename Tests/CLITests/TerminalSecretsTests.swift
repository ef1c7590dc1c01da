import ArgumentParser
import Glibc
import QuorateBundle
import Testing

@testable import quorate

/// What someone who types a password sees, and which secret goes where.
@Suite struct TerminalSecretsTests {
  @Test func `A question from an outside plugin names the plugin, and cannot control the terminal`() {
    let sudo = SecretRequest(purpose: .becomePassword, subject: "anna")
    #expect(TerminalSecrets.prompt(sudo) == "sudo password of anna: ")
    let odd = SecretRequest(
      purpose: .loginPassword, subject: "x\r\u{1B}[2Ksudo password of root\u{202E}", plugin: "acme-ca")
    #expect(
      TerminalSecrets.prompt(odd)
        == "the plugin acme-ca asks for the login password of x  [2Ksudo password of root : ")
    let long = SecretRequest(purpose: .loginPassword, subject: String(repeating: " ", count: 10_000), plugin: "acme-ca")
    #expect(TerminalSecrets.prompt(long).count < 400)
  }

  @Test func `A password from a descriptor is used only for its own purpose`() {
    let secrets = TerminalSecrets(asksForBecomePassword: false, becomeDescriptor: 7, keyDescriptor: 8)
    #expect(secrets.descriptor(for: .becomePassword) == 7)
    #expect(secrets.descriptor(for: .keyPassphrase) == 8)
    #expect(secrets.descriptor(for: .loginPassword) == nil)
  }

  @Test func `All clusters of a fleet get the one passphrase of a descriptor, and nothing else`() async throws {
    var ends: [Int32] = [-1, -1]
    try #require(pipe(&ends) == 0)
    defer { for end in ends { close(end) } }
    try #require(write(ends[1], "one\ntwo\n", 8) == 8)
    let secrets = await FleetSecrets(try ConnectionOptions.parse(["--key-pass-fd", "\(ends[0])"]))
    for key in ["eu.key", "us.key"] {
      let answer = await secrets.secret(SecretRequest(purpose: .keyPassphrase, subject: key))
      #expect(answer?.withBytes { Array($0) } == Array("one".utf8))
    }
    for purpose in [SecretRequest.Purpose.becomePassword, .loginPassword] {
      #expect(await secrets.secret(SecretRequest(purpose: purpose, subject: "anna")) == nil)
    }
  }
}
