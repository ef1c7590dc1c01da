import Foundation
import QuorateTesting
import Testing

/// Where `scripts/test-programs` has put kube-apiserver and kubectl.
private let programs = ProcessInfo.processInfo.environment["QUORATE_TEST_PROGRAMS"] ?? "/nonexistent"

/// A real kube-apiserver keeps its objects in the cluster.
@Suite(
  .timeLimit(.minutes(10)),
  .enabled(if: FileManager.default.isExecutableFile(atPath: programs + "/kube-apiserver"), "there is no kube-apiserver")
)
struct APIServerScenarios {
  @Test(.long) func `What kubectl has deleted is found by a diff, comes back, and can be changed again`() async throws {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try await laptop.found()
      let exported = try await someone.quorate("export", "certs", "--to", "pki")
      try #require(exported.status == 0, "\(exported.everything)")
      let port = LoopbackPorts.free(1)[0]
      let server = try await start(on: port, for: laptop)
      defer { server.signal(SIGKILL) }
      let client =
        "\(programs)/kubectl --server=https://127.0.0.1:\(port) --token=trial "
        + "--certificate-authority=server/apiserver.crt --namespace=shop "
      @discardableResult func kubectl(_ words: String) async throws -> String {
        let ending = try await someone.run("sh", "-c", client + words)
        try #require(ending.status == 0, "\(words): \(ending.everything)")
        return ending.output
      }
      while try await someone.run("sh", "-c", client + "get --raw /readyz").status != 0 { try Task.checkCancellation() }

      try await kubectl("create namespace shop")
      try await kubectl("create configmap prices --from-literal=tea=3")
      try await kubectl("create secret generic till --from-literal=code=canary")
      try await kubectl("create deployment web --image=example.com/web")
      let objects = "configmap/prices secret/till deployment/web"
      let show = "get \(objects) -o 'jsonpath={.items[*].metadata.uid} {.items[*].data} {.items[*].spec}'"
      let before = try await kubectl(show)
      try #require(try await someone.quorate("snapshot", "save", "backup.db").status == 0)
      try await kubectl("delete \(objects)")

      let diff = try await someone.quorate("snapshot", "diff", "backup.db")
      for name in ["prices", "till", "web"] { #expect(diff.output.contains(name), "\(diff.everything)") }
      let restored = try await someone.quorate("restore", "backup.db", "--namespace", "shop", "--yes")
      try #require(restored.status == 0, "\(restored.everything)")
      #expect(restored.everything.contains("3 added"), "\(restored.everything)")
      #expect(try await kubectl(show) == before)
      try await kubectl("label \(objects) back=yes")
      #expect(try await kubectl("get configmaps --selector back=yes -o name") == "configmap/prices\n")
    }
  }

  /// Starts the server with the exported certificates, and waits until it listens.
  private func start(on port: UInt16, for laptop: Laptop) async throws -> Program {
    let someone = laptop.someone
    try someone.write("trial,admin,1,system:masters\n", to: "tokens.csv")
    try #require(try await someone.run("openssl", "genrsa", "-out", "accounts.key").status == 0)
    let flags = """
      --etcd-servers=\((0..<3).map(laptop.clientURL).joined(separator: ",")) --etcd-cafile=pki/etcd/ca.crt
      --etcd-certfile=pki/apiserver-etcd-client.crt --etcd-keyfile=pki/apiserver-etcd-client.key
      --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --endpoint-reconciler-type=none --secure-port=\(port)
      --cert-dir=server --token-auth-file=tokens.csv --service-cluster-ip-range=10.96.0.0/24
      --service-account-issuer=trial --service-account-key-file=accounts.key --service-account-signing-key-file=accounts.key
      """
    let server = try Program(
      [programs + "/kube-apiserver"] + flags.split(whereSeparator: \.isWhitespace).map(String.init), in: someone.folder,
      environment: [:])
    guard await server.complained("Serving securely") else {
      throw Program.StartFailure(description: await server.ended().everything)
    }
    return server
  }
}
