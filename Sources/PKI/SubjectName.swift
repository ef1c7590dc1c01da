internal import QuorateContracts
internal import COpenSSL

/// A certificate's subject, limited to what kubeadm's certificates use.
struct SubjectName: Equatable {
  /// The last common name, which is the one Go's `crypto/x509` uses; nil if there is none.
  var commonName: String?
  /// The organizations, in order.
  var organizations: [String]
  /// Every attribute with its value, in order (`O=system:masters`, `CN=infra0`).
  var attributes: [String]

  /// The subject of a requested certificate: the organization, then the common name.
  init(commonName: String, organization: String?) {
    self.commonName = commonName
    organizations = organization.map { [$0] } ?? []
    attributes = organizations.map { "O=\($0)" } + ["CN=\(commonName)"]
  }

  /// Reads a name (X509_NAME).
  init(_ name: OpaquePointer?) throws(PluginError) {
    organizations = []
    attributes = []
    guard let name else { return }
    for index in 0..<max(0, X509_NAME_entry_count(name)) {
      guard let entry = X509_NAME_get_entry(name, index) else { continue }
      let type = OBJ_obj2nid(X509_NAME_ENTRY_get_object(entry))
      let value = try readableText(UnsafeRawPointer(X509_NAME_ENTRY_get_data(entry)), "the name")
      switch type {
      case NID_commonName: commonName = value
      case NID_organizationName: organizations.append(value)
      default: break
      }
      let label = OBJ_nid2sn(type).map { String(cString: $0) } ?? "?"
      attributes.append("\(label)=\(value)")
    }
  }

  /// One line: `O=system:masters, CN=kube-apiserver-etcd-client`.
  var text: String { attributes.joined(separator: ", ") }

  /// The name for OpenSSL (X509_NAME), encoded as Go does: PrintableString if the text allows it, otherwise
  /// UTF8String. The caller frees it.
  func make() throws(PluginError) -> OpaquePointer {
    let name = try OpenSSLLibrary.allocated(X509_NAME_new())
    let entries = organizations.map { (NID_organizationName, $0) } + (commonName.map { [(NID_commonName, $0)] } ?? [])
    for (type, value) in entries {
      let bytes = Array(value.utf8)
      // The characters of a PrintableString (X.680).
      let encoding = value.isAlphanumeric(or: " '()+,-./:=?") ? V_ASN1_PRINTABLESTRING : V_ASN1_UTF8STRING
      guard X509_NAME_add_entry_by_NID(name, type, encoding, bytes, Int32(bytes.count), -1, 0) == 1 else {
        X509_NAME_free(name)
        throw OpenSSLLibrary.failure("the name cannot be written")
      }
    }
    return name
  }

}

/// The text of an ASN.1 string. Bytes that could disturb a terminal or look like the end of the text are shown as
/// `\xNN`.
///
/// - Parameter what: Whose text it is, for the error.
func readableText(_ string: UnsafeRawPointer?, _ what: String) throws(PluginError) -> String {
  var bytes: UnsafeMutablePointer<UInt8>?
  let count = quorate_ASN1_STRING_to_UTF8(&bytes, string)
  guard count >= 0 else { throw OpenSSLLibrary.refusal("\(what) cannot be read") }
  defer { quorate_OPENSSL_free(bytes) }
  return readableText(UnsafeBufferPointer(start: bytes, count: bytes == nil ? 0 : Int(count)))
}

/// Bytes as text, with control characters, backslashes and invalid UTF-8 made visible.
func readableText(_ bytes: some Sequence<UInt8>) -> String {
  var text = ""
  for scalar in String(decoding: Array(bytes), as: UTF8.self).unicodeScalars {
    if scalar.isUnprintable {
      text +=
        scalar.value < 256
        ? "\\x" + Hexadecimal.text(of: [UInt8(scalar.value)]) : "\\u{\(String(scalar.value, radix: 16))}"
    } else {
      text += scalar == "\\" ? "\\\\" : String(scalar)
    }
  }
  return text
}
