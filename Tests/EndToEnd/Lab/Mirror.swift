import Foundation

/// A server at the operator's address with the programs that bare hosts lack, like a company's mirror for machines
/// without internet access.
enum Mirror {
  /// The lab's own files. Other labs share them, so they are never changed.
  static let folder = Lab.folder + "/mirror"

  /// Another one, with kubelet 1.33.4 and containerd 2. Only `make test-all` makes it.
  static let recent = Lab.cache + "/cache/containerd-2"

  /// Its URL. Nothing answers there unless ``serving(_:while:)`` runs.
  static let url = "http://\(Lab.operatorAddress):\(port)"
  private static let port = 8080

  /// Serves a folder until the work is done.
  static func serving(_ folder: String = Mirror.folder, while work: () async throws -> Void) async throws {
    try await Lab.serving(
      [
        Lab.verb("run"), "python3", "-u", "-m", "http.server", "\(port)", "--bind", Lab.operatorAddress, "--directory",
        folder,
      ], once: "Serving HTTP", work)
  }

  /// Serves it like a server whose connections break: every archive ends after its first megabyte.
  static func breakingOff(while work: () async throws -> Void) async throws {
    try await serving(overriding: "def copyfile(self, source, target): target.write(source.read(1 << 20))", work)
  }

  /// Serves it like a proxy, which is asked for whole URLs.
  static func proxying(for server: String, while work: () async throws -> Void) async throws {
    try await serving(
      overriding: "def translate_path(self, url): return super().translate_path(url.removeprefix('\(server)'))", work)
  }

  private static func serving(overriding method: String, _ work: () async throws -> Void) async throws {
    let text = """
      import functools, http.server as h
      class Handler(h.SimpleHTTPRequestHandler):
          \(method)
      h.test(functools.partial(Handler, directory="\(folder)"), port=\(port), bind="\(Lab.operatorAddress)")
      """
    try await Lab.serving([Lab.verb("run"), "python3", "-u", "-c", text], once: "Serving HTTP", work)
  }

  /// Makes it the only source of the hosts' apt.
  static func openToApt() async throws {
    for host in Lab.hosts { try await host.shell("echo 'deb [trusted=yes] \(url)/debian ./' >/etc/apt/sources.list") }
  }

  /// The version of etcd that it has. A configuration for members without a kubelet must name it. (3.4.13 and 3.5.21
  /// are there for bundles, and have the programs of other releases.)
  static func etcdVersion() throws -> String { try etcdVersions().present }

  /// The version of the hosts' etcd, and that of the next minor version, for upgrades.
  static func etcdVersions() throws -> (present: String, next: String) {
    let releases = try FileManager.default.contentsOfDirectory(atPath: "\(folder)/\(etcdReleases)")
      .filter { $0 != "v3.5.21" }.sorted()
    guard releases.count > 1 else { throw Lab.Failure(description: "the mirror has too few releases of etcd") }
    return (String(releases[releases.count - 2].dropFirst()), String(releases[releases.count - 1].dropFirst()))
  }

  /// A copy in which the next etcd is a program that ends at once.
  static func withBrokenUpgrade(in folder: URL) async throws -> String {
    let copy = folder.appending(path: "broken").path
    let version = try etcdVersions().next
    _ = try await Lab.run(["cp", "--recursive", self.folder, copy])
    let text = """
      cd "$1"
      name=etcd-v$2-linux-amd64
      mkdir "$name"
      for program in etcd etcdctl etcdutl; do
        printf '#!/bin/sh\\necho "this etcd is broken" >&2\\nexit 1\\n' >"$name/$program"
        chmod 755 "$name/$program"
      done
      tar --create --gzip --file="$name.tar.gz" "$name"
      sha256sum "$name.tar.gz" >SHA256SUMS
      """
    _ = try await Lab.run(["sh", "-euc", text, "sh", "\(copy)/\(etcdReleases)/v\(version)", version])
    return copy
  }

  /// A copy in which the sum of the etcd archive is that of another file.
  static func withWrongSum(in folder: URL) async throws -> String {
    let copy = folder.appending(path: "wrong").path
    _ = try await Lab.run(["cp", "--recursive", self.folder, copy])
    let version = try etcdVersion()
    let sums = "\(String(repeating: "0", count: 64))  etcd-v\(version)-linux-amd64.tar.gz\n"
    try Data(sums.utf8).write(to: URL(filePath: "\(copy)/\(etcdReleases)/v\(version)/SHA256SUMS"))
    return copy
  }

  private static let etcdReleases = "github.com/etcd-io/etcd/releases/download"
}
