/// The manifest of a kube-apiserver's static pod, as far as etcd is concerned.
struct APIServerManifest: Sendable, Hashable {
  /// The file, as it was seen.
  let file: ObservedFile
  /// The kube-apiserver's flags, by name.
  let flags: [String: String]
  /// kubeadm has written this annotation since 1.18 (`KubeAPIServerAdvertiseAddressEndpointAnnotationKey`).
  private let isKubeadms: Bool

  private static let flag = "--etcd-servers="

  /// Reads a file; nil if its content is not known.
  init?(_ file: ObservedFile) {
    guard let text = file.text else { return nil }
    self.file = file
    let pod = ManifestYAML(text)
    isKubeadms =
      pod["metadata"]?["annotations"]?["kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint"] != nil
    let containers = pod["spec"]?["containers"]?.elements ?? []
    let server = containers.first { $0["name"]?.text == "kube-apiserver" } ?? containers.first
    let words = ((server?["command"]?.elements ?? []) + (server?["args"]?.elements ?? [])).compactMap(\.text)
    let pairs = words.filter { $0.hasPrefix("--") }.map { $0.dropFirst(2).split(separator: "=", maxSplits: 1) }
    flags = Dictionary(pairs.filter { $0.count == 2 }.map { (String($0[0]), String($0[1])) }) { $1 }
  }

  /// The value of `--etcd-servers`.
  var endpoints: [String] { flags["etcd-servers"]?.split(separator: ",").map(String.init) ?? [] }

  /// Whether Quorate changes the endpoints here: kubeadm made it, and the flag is written once, in one piece.
  var isEditable: Bool { isKubeadms && value != nil }

  /// The same bytes, but for the flag's value; nil if it is not editable.
  func with(_ endpoints: [String]) -> [UInt8]? {
    guard isKubeadms, let value, var bytes = file.content else { return nil }
    bytes.replaceSubrange(value, with: endpoints.joined(separator: ",").utf8)
    return bytes
  }

  /// Where the flag's value is in the file. A line that is commented out does not count.
  private var value: Range<Int>? {
    guard let old = flags["etcd-servers"], let bytes = file.content else { return nil }
    let wanted = Array((Self.flag + old).utf8)
    let items = bytes.split(separator: UInt8(ascii: "\n")).compactMap { line -> ArraySlice<UInt8>? in
      let item = line.drop { $0 == UInt8(ascii: " ") }
      guard item.starts(with: "- ".utf8) else { return nil }
      let word = item.dropFirst().drop { " \"'".utf8.contains($0) }
      return word.starts(with: Self.flag.utf8) ? word : nil
    }
    guard items.count == 1, let item = items.first, item.starts(with: wanted) else { return nil }
    return item.startIndex + Self.flag.utf8.count..<item.startIndex + wanted.count
  }
}
