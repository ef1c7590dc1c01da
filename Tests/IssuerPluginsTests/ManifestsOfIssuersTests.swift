import CFSSLIssuer
import Foundation
import PKCS11Issuer
import QuorateContracts
import QuoratePluginDirectory
import Testing

/// The manifests in `plugins.d`, which describe the libraries before they are loaded.
@Suite struct ManifestsOfIssuersTests {
  @Test(arguments: [PKCS11Issuer.registration.descriptor, CFSSLIssuer.registration.descriptor])
  func `A plugin's manifest says the same as its code`(_ descriptor: PluginDescriptor) throws {
    let repository = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
      .deletingLastPathComponent()
    let file = repository.appending(path: "plugins.d/\(descriptor.id).yaml")
    let outcome = ManifestReader.read(
      file: file.lastPathComponent, name: descriptor.id, bytes: Array(try Data(contentsOf: file)))
    #expect(outcome.findings.isEmpty)
    let manifest = try #require(outcome.manifest)
    #expect(manifest.file == .library("libquorate-\(descriptor.id).so"))
    let told = manifest.descriptor(as: .certIssuer)
    #expect(told.settings.keys.count == descriptor.settings.keys.count)
    for (own, other) in zip(descriptor.settings.keys, told.settings.keys) { #expect(own == other) }
    #expect(told == descriptor)
  }
}
