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
}
