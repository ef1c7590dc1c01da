import Foundation
import QuorateContracts
import QuorateTesting

/// A real `cfssl serve` on this machine, with its own CA. It ends when this value is released.
final class SigningService: Sendable {
  static let key = "00112233445566778899aabbccddeeff"

  let folder: WorkFolder
  let port: Int
  private let process: pid_t

  /// Starts it.
  ///
  /// - Parameters:
  ///   - expiry: How long its certificates are valid.
  ///   - more: More options of `cfssl serve`.
  init(expiry: String = "8760h", _ more: String = "") async throws {
    folder = try WorkFolder()
    port = Int(LoopbackPorts.free()[0])
    try folder.write(Self.key + "\n", to: "auth.key")
    let profile = { (usages: String) in
      #"{"expiry":"\#(expiry)","usages":["signing","key encipherment",\#(usages)],"auth_key":"quorate"}"#
    }
    try folder.write(
      """
      {"signing": {"default": \(profile(#""client auth""#)), "profiles": {
        "server": \(profile(#""server auth""#)), "client": \(profile(#""client auth""#)),
        "peer": \(profile(#""server auth","client auth""#))}},
       "auth_keys": {"quorate": {"type": "standard", "key": "\(Self.key)"}}}
      """, to: "config.json")
    try folder.write(
      #"{"CN":"company-ca","key":{"algo":"ecdsa","size":256},"ca":{"expiry":"87600h"}}"#, to: "ca.json")
    try await folder.run(
      """
      cfssl gencert -initca ca.json 2>cfssl.log | cfssljson -bare ca
      mv ca.pem ca.crt
      openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout tls.key -out tls.crt \
        -subj /CN=cfssl -addext subjectAltName=IP:127.0.0.1 -days 30
      """)
    process = try await Self.start(
      in: folder, port,
      "cfssl serve -address 127.0.0.1 -port \(port) -ca ca.crt -ca-key ca-key.pem -config config.json -tls-cert tls.crt "
        + "-tls-key tls.key \(more)")
  }

  /// Starts a server in a folder, and waits until it accepts a TLS connection.
  static func start(in folder: WorkFolder, _ port: Int, _ command: String) async throws -> pid_t {
    let text = try await folder.run(
      """
      \(command) >serve.log 2>&1 </dev/null &
      process=$!
      echo $process
      until openssl s_client -connect 127.0.0.1:$1 -CAfile tls.crt -cert tls.crt -key tls.key </dev/null >/dev/null 2>&1
      do kill -0 $process || { cat serve.log >&2; exit 1; }
      done
      """, "\(port)")
    return pid_t(text.trimmingCharacters(in: .whitespacesAndNewlines)) ?? 0
  }

  deinit { if process > 0 { kill(process, SIGKILL) } }

  /// Stops it until it is told to continue.
  func pause() { kill(process, SIGSTOP) }
  func goOn() { kill(process, SIGCONT) }

  /// How many certificates it signed.
  var signatures: Int {
    get throws {
      let log = String(decoding: try folder.read("serve.log"), as: UTF8.self)
      return log.components(separatedBy: "signed certificate with serial number").count - 1
    }
  }

  var authority: AuthorityMaterial {
    get throws { AuthorityMaterial(certificate: try folder.read("ca.crt")) }
  }

  /// An issuer that uses it.
  func issuer(isolated: Bool = true, _ changes: [String: SettingsValue?] = [:]) -> any CertIssuer {
    var settings: [String: SettingsValue] = [
      "url": .string("https://127.0.0.1:\(port)"), "tlsCA": .string("./tls.crt"), "authKeyFile": .string("./auth.key"),
    ]
    for (key, value) in changes { settings[key] = value }
    return LoadedIssuer.make("cfssl", isolated: isolated, settings: settings, in: folder.path)
  }
}
