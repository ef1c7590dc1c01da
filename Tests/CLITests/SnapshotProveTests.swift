import Foundation
import QuorateTesting
import SnapshotMaker
import Testing

/// Whether this machine can try a snapshot.
private let hasEtcd = ["etcd", "etcdctl"].allSatisfy { access("/usr/bin/\($0)", X_OK) == 0 }

/// `quorate snapshot prove`, on snapshots that are made here, with this machine's etcd.
@Suite(.enabled(if: hasEtcd, "etcd and etcdctl are not installed"), .timeLimit(.minutes(10)))
struct SnapshotProveTests {
  /// Runs shell commands in a folder with the snapshot `a.db`; `quorate` is in its search path.
  ///
  /// - Returns: How it ended; the files that exist afterwards, without `a.db`; and what the last proof says.
  private static func run(
    _ command: String
  ) async throws -> (result: LocalProgram.Result, left: [String], proof: [String: Any]) {
    let folder = FileManager.default.temporaryDirectory.appending(path: "quorate-prove-\(UUID().uuidString)").path
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(atPath: folder) }
    var maker = try SnapshotMaker("\(folder)/a.db")
    for index in 0..<200 { try maker.put("/registry/pods/shop/pod-\(index % 150)", [UInt8](repeating: 7, count: 300)) }
    try maker.delete("/registry/pods/shop/pod-3")
    try await maker.finish()
    let programs = (CommandTests.binary as NSString).deletingLastPathComponent
    let result = await LocalProgram.run([
      "env", "--ignore-environment", "--chdir=\(folder)", "PATH=\(programs):/usr/bin:/bin", "HOME=\(folder)/home",
      "LC_ALL=C", "sh", "-c", command,
    ])
    let left = FileManager.default.enumerator(atPath: folder)?.allObjects.map { "\($0)" } ?? []
    var proof: [String: Any] = [:]
    if let name = left.filter({ $0.contains(".proof-") }).max() {
      let json = try JSONSerialization.jsonObject(with: Data(contentsOf: URL(filePath: "\(folder)/\(name)")))
      proof = try #require(json as? [String: Any])
    }
    return (result, left.filter { $0 != "a.db" && !$0.hasPrefix("home") || $0.contains("trial") }.sorted(), proof)
  }

  @Test func `A snapshot that etcd serves is proven, and only the proof is left`() async throws {
    let (result, left, proof) = try await Self.run("quorate snapshot prove a.db")
    #expect(result.status == 0, "\(result.text)\(result.errorText)")
    #expect(result.text.contains("\n  a.db\n  proven    revision 202, 149 keys, hash "), "\(result.text)")
    #expect(left.count == 1 && left.first?.hasPrefix("a.db.proof-") == true, "\(left)")
    #expect(proof["failure"] == nil && (proof["answer"] as? [String: Any])?["keys"] as? Int == 149, "\(proof)")
  }

  @Test(arguments: [
    ("truncate -s 9000 a.db", "it is cut off"),
    ("printf x | dd of=a.db bs=1 seek=16000 conv=notrunc", "the checksum at the "),
  ])
  func `A damaged snapshot is not proven, and its proof says why`(_ damage: String, _ why: String) async throws {
    let (result, left, proof) = try await Self.run("(\(damage)) 2>/dev/null; quorate snapshot prove a.db --output json")
    #expect(result.status == 1 && result.errorText.contains("  why: \(why)"), "\(result.errorText)")
    #expect(result.text.hasSuffix("{\"type\":\"summary\",\"outcome\":\"failed\"}\n"), "\(result.text)")
    #expect(left.count == 1 && (proof["failure"] as? String)?.hasPrefix(why) == true, "\(left) \(proof)")
  }

  @Test func `A snapshot that etcd does not start with is not proven`() async throws {
    // It reports the same version as this machine's etcd, but ends when it is started.
    let broken = """
      mkdir bin && printf '%s\\n' '#!/bin/sh' '[ "$1" != --version ] || exec /usr/bin/etcd --version' \
      'echo "panic: no such bucket" >&2; exit 2' >bin/etcd && chmod +x bin/etcd
      """
    let (result, left, proof) = try await Self.run("\(broken); quorate snapshot prove a.db --etcd bin/etcd")
    #expect(result.status == 1, "\(result.errorText)")
    #expect(result.errorText.contains("error: the snapshot is not proven\n"), "\(result.errorText)")
    #expect((proof["failure"] as? String)?.hasSuffix("panic: no such bucket") == true, "\(left) \(proof)")
  }

  @Test(arguments: [
    ("quorate snapshot prove a.db --etcd /nowhere/etcd", "/nowhere/etcd is not a program"),
    ("quorate snapshot prove a.db --etcd /bin/true", "/bin/true does not say which etcd it is"),
    ("quorate snapshot prove b.db", "cannot read "),
    ("gzip a.db; quorate snapshot prove a.db.gz", "cannot look inside a.db.gz"),
  ])
  func `A trial that cannot run says nothing about the snapshot`(_ command: String, _ what: String) async throws {
    let (result, left, _) = try await Self.run(command)
    #expect(result.status == 1 && result.errorText.contains("error: \(what)"), "\(result.errorText)")
    #expect(result.errorText.contains("  now: the snapshot is neither proven nor refuted"), "\(result.errorText)")
    #expect(!left.contains { $0.contains("proof") || $0.contains("trial") }, "\(left)")
  }

  @Test func `A compressed snapshot is proven through a program`() async throws {
    let (result, left, _) = try await Self.run("gzip a.db; quorate snapshot prove a.db.gz --through 'gzip -dc'")
    #expect(result.status == 0 && left.count == 2, "\(result.errorText) \(left)")
  }
}
