/// The container images on a host, in the store of its kubelet's runtime.
struct ImageStore: Sendable, Hashable {
  /// A program that imports images into a runtime's store.
  enum Program: String, Sendable, Hashable {
    /// containerd's own tool, for the kubelet's namespace.
    case ctr
    /// With cri-dockerd.
    case docker
    /// It shares its store with CRI-O.
    case podman

    /// The socket to import through. Only `ctr` takes one, and only containerd's. The user may name `ctr` although the
    /// kubelet has another runtime.
    func endpoint(_ runtime: String?) -> String? {
      runtime.flatMap { self == .ctr && $0.contains("containerd") ? $0 : nil }
    }
  }

  /// The program that imports.
  var program: Program
  /// The names of the images in it.
  var images: Set<String>

  /// Lists a runtime's images: first the name of the program that imports there, then one image per line. Exits with
  /// 127 and the reason if there is no such program. $1: the program, if the user named one. $2: the runtime's socket,
  /// as the service manager reports it. Without one, the usual sockets are tried.
  private static let listText = [
    "exec 2>&1", "t=$1 a=$2",
    "for s in /run/cri-dockerd.sock /run/containerd/containerd.sock /run/crio/crio.sock; do "
      + "if [ -z \"$t$a\" ] && [ -S \"$s\" ]; then a=$s; fi; done",
    "if [ -z \"$t\" ]; then case $a in *docker*) t=docker;; *containerd*) t=ctr;; *crio*) t=podman;; \"\") echo \"no "
      + "container runtime listens on its usual socket\"; exit 127;; *) echo \"cannot tell which program imports "
      + "images into the runtime at $a\"; exit 127;; esac; fi",
    "command -v $t >/dev/null || { echo \"$t is not installed, but it is needed to import images into this runtime\"; "
      + "exit 127; }",
    "echo $t",
    "case $t in ctr) case $a in *containerd*) ;; *) a=;; esac; "
      + "exec ctr ${a:+--address \"$a\"} --namespace k8s.io images ls -q;; "
      + "*) exec $t images --format \"{{.Repository}}:{{.Tag}}\";; esac",
  ].joined(separator: "; ")

  /// The command whose answer ``init(status:output:)`` reads.
  ///
  /// - Parameter endpoint: The runtime's socket, `unix:///run/containerd/containerd.sock`; nil if it is not known.
  static func listing(_ program: Program?, at endpoint: String? = nil) -> HostCommand {
    HostCommand(
      ["sh", "-c", listText, "quorate", program?.rawValue ?? "", endpoint.map(socket) ?? ""],
      summary: "list the container images")
  }

  /// The path of a runtime's socket.
  static func socket(of endpoint: String) -> String {
    endpoint.hasPrefix("unix://") ? String(endpoint.dropFirst("unix://".count)) : endpoint
  }

  /// Reads the answer.
  ///
  /// - Throws: ``Unusable`` if the host has no such store.
  init(status: Int32, output: [UInt8]) throws(Unusable) {
    let lines = String(decoding: output, as: UTF8.self).split(separator: "\n").map(String.init)
    guard let program = lines.first.flatMap(Program.init(rawValue:)), status == 0 else {
      let said = lines.filter { Program(rawValue: $0) == nil }.prefix(3)
        .map { String(String.UnicodeScalarView($0.unicodeScalars.filter { $0.value >= 0x20 && $0.value != 0x7F })) }
      let what = lines.first.flatMap(Program.init(rawValue:)).map { "\($0.rawValue) ended" } ?? "it ended"
      throw Unusable(why: said.isEmpty ? "\(what) with status \(status)" : said.joined(separator: "; "))
    }
    self.program = program
    images = Set(lines.dropFirst())
  }

  /// Why a host's images cannot be listed.
  struct Unusable: Error { var why: String }
}
