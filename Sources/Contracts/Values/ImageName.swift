/// Names of container images, as manifests and hosts have them (`k8s.gcr.io/etcd:3.4.13-0`).
public enum ImageName {
  /// Whether a text is a valid name: it has only the characters of the distribution project's reference grammar, and
  /// none that is special to a terminal or a shell.
  public static func isName(_ text: some StringProtocol) -> Bool {
    guard let first = text.utf8.first, first != UInt8(ascii: "-"), text.utf8.count <= 512 else { return false }
    return text.isAlphanumeric(or: "._-/:@")
  }
}
