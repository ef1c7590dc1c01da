import QuorateContracts
import Testing

/// A token of SoftHSM 2 with a CA's key in it, and the CA's certificate.
final class SoftToken: Sendable {
  static let module = "/usr/lib/softhsm/libsofthsm2.so"

  let folder: WorkFolder
  let pin: String

  /// Makes a token.
  ///
  /// - Parameters:
  ///   - keyType: The type of the key, as for pkcs11-tool.
  ///   - more: More options for the key: `--extractable`.
  ///   - pin: Its PIN.
  init(keyType: String = "EC:prime256v1", _ more: String = "", pin: String = "4711") async throws {
    self.pin = pin
    folder = try WorkFolder()
    try folder.write(
      "directories.tokendir = \(folder.path)/tokens\nobjectstore.backend = file\nlog.level = ERROR\n",
      to: "softhsm2.conf")
    try folder.write(pin + "\n", to: "pin")
    // The CA's certificate is made with the key in the token. The key was never anywhere else.
    try await folder.run(
      """
      export SOFTHSM2_CONF=$PWD/softhsm2.conf PKCS11_MODULE_PATH=\(Self.module)
      mkdir tokens
      softhsm2-util --init-token --free --label etcd --pin "$(cat pin)" --so-pin 12345678
      pkcs11-tool --module "$PKCS11_MODULE_PATH" --token-label etcd --login --pin "$(cat pin)" \
        --keypairgen --key-type "$1" --label etcd-ca --id 0a1b --usage-sign $2
      openssl req -x509 -new -engine pkcs11 -keyform engine -key 'pkcs11:token=etcd;object=etcd-ca;type=private' \
        -passin file:pin -subj /CN=company-ca -days 3650 -out ca.crt \
        -addext 'basicConstraints=critical,CA:TRUE' -addext 'keyUsage=critical,keyCertSign,cRLSign'
      """, keyType, more)
  }

  var authority: AuthorityMaterial {
    get throws { AuthorityMaterial(certificate: try folder.read("ca.crt")) }
  }

  /// Stores the certificate next to its key.
  func storeCertificate() async throws {
    try await folder.run(
      """
      export SOFTHSM2_CONF=$PWD/softhsm2.conf
      openssl x509 -in ca.crt -outform DER -out ca.der
      pkcs11-tool --module \(Self.module) --token-label etcd --login --pin "$(cat pin)" \
        --write-object ca.der --type cert --id 0a1b --label etcd-ca
      """)
  }

  /// The settings under `with:`, with changes.
  func settings(_ changes: [String: SettingsValue?] = [:]) -> [String: SettingsValue] {
    var settings: [String: SettingsValue] = [
      "module": .string(Self.module), "key": .string("pkcs11:token=etcd;object=etcd-ca"), "pinFile": .string("./pin"),
      "environment": .object(["SOFTHSM2_CONF": .string("\(folder.path)/softhsm2.conf")]),
    ]
    for (key, value) in changes { settings[key] = value }
    return settings
  }

  func issuer(isolated: Bool = true, _ changes: [String: SettingsValue?] = [:]) -> any CertIssuer {
    LoadedIssuer.make("pkcs11", isolated: isolated, settings: settings(changes), in: folder.path)
  }
}
