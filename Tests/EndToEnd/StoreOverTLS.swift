import Foundation
import QuorateTesting
import S3TestServer
import Testing

/// A store like a company's own: TLS with its own CA, and the bucket in the server's name.
@Suite(.timeLimit(.minutes(10)), .enabled("MinIO is not here") { await S3TestServer.Program.minio.isInstalled })
struct StoreOverTLS {
  @Test func `A server with its own CA is refused until that CA is named`() async throws {
    let server = try await S3TestServer(.minio)
    defer { server.stop() }
    let someone = try Operator(at: .here)
    try someone.takeKeys(of: server)
    let ports = LoopbackPorts.free(4).map(Int.init)
    // libcurl takes every name that ends in .localhost for this machine.
    let text = """
      openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=store -addext subjectAltName=DNS:backups.s3.localhost \
      -keyout store.key -out store.crt
      exec socat -d -d OPENSSL-LISTEN:\(ports[3]),bind=127.0.0.1,reuseaddr,fork,verify=0,cert=store.crt,key=store.key \
      \(server.url.replacing("http://", with: "TCP:"))
      """
    let front = try Program(["sh", "-ec", text], in: someone.folder, environment: ["PATH": "/usr/bin:/bin"])
    defer { front.signal(SIGKILL) }
    try #require(await front.complained("listening on"))
    func list(_ more: String) async throws -> Program.Ending {
      var file = ClusterFile.laptop(ports: Array(ports.prefix(3)))
      file.spec.append(
        server.setting.replacing(server.url, with: "https://s3.localhost:\(ports[3])")
          .replacing("endpoint:", with: "bucketIn: host, \(more)endpoint:"))
      try someone.write(file.text, to: "cluster.yaml")
      return try await someone.quorate("snapshot", "list")
    }
    let refused = try await list("")
    #expect(refused.status != 0 && refused.errorOutput.contains("`caFile`"), "\(refused.everything)")
    let listed = try await list("caFile: ./store.crt, ")
    #expect(listed.status == 0, "\(listed.everything)")
  }
}
