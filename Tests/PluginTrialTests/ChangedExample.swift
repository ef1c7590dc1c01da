import Foundation
import QuorateContracts
import QuoratePKI
import QuoratePluginHost
@testable import QuoratePluginTrial
import QuorateTesting

/// The C example with one change, in its own folder, which is removed when this value is released.
final class ChangedExample: Sendable {
  static let repository = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
    .deletingLastPathComponent()
  /// The folder with the command and the libraries that were built with the tests.
  static let products = URL(filePath: CommandLine.arguments.first ?? "").deletingLastPathComponent()

  private let folder: URL
  private let library: String

  /// Compiles it.
  ///
  /// - Parameters:
  ///   - text: The text in the example to replace. It occurs once.
  ///   - other: The replacement.
  init(_ text: String, becomes other: String) async throws {
    folder = FileManager.default.temporaryDirectory.appending(path: "quorate-trial-\(UUID().uuidString)")
    library = folder.appending(path: "c-issuer.so").path
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    let example = Self.repository.appending(path: "examples/plugins/c-issuer/c-issuer.c")
    let source = try String(contentsOf: example, encoding: .utf8)
    guard source.ranges(of: text).count == 1 else { throw NotCompiled(description: "the example has no one `\(text)`") }
    let file = folder.appending(path: "c-issuer.c")
    try Data(source.replacing(text, with: other).utf8).write(to: file)
    let result = await LocalProgram.run([
      "cc", "-std=c11", "-fPIC", "-shared", "-fvisibility=hidden", "-Werror", "-D_GNU_SOURCE", "-include", "unistd.h",
      "-I\(Self.repository.path)/Sources/PluginSystem/ABI/include", "-o", library, file.path, "-lcrypto",
    ])
    guard result.status == 0 else { throw NotCompiled(description: result.errorText) }
  }

  deinit { try? FileManager.default.removeItem(at: folder) }

  /// A trial of the plugin, which counts the processes that it starts.
  func trial(deadline: Duration = .seconds(60), started: CarrierBox = CarrierBox()) throws -> PluginTrial {
    let now = Instant(secondsSinceEpoch: Int64(Date().timeIntervalSince1970))
    let profile = AuthorityProfile(
      commonName: "ca", commonNameIsSAN: true, keyAlgorithm: .ecdsaP256, notBefore: now.advanced(bySeconds: -3600),
      notAfter: now.advanced(bySeconds: 87_600 * 3600))
    let authority = try CertificateAuthority.make(profile)
    let material = AuthorityMaterial(certificate: try authority.certificatePEM(), key: try authority.keyPEM())
    return PluginTrial(
      name: "c-issuer", kind: .certIssuer, settings: .object([:]), baseFolder: "/", deadline: deadline,
      toolkit: OpenSSLToolkit(), now: now, authority: material
    ) { [library] () throws(PluginFault) in
      let carrier = try await ChildCarrier.start(
        library: library, kind: .certIssuer, hostVersion: "0.1.0",
        program: Self.products.appending(path: "quorate").path
      ) { _ in }
      started.set(carrier)
      return carrier
    }
  }

  struct NotCompiled: Error, CustomStringConvertible { let description: String }
}
