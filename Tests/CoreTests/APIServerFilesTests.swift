import QuorateTesting
import Testing

@testable import QuorateCore

/// The manifest and the ConfigMap, as people leave them.
@Suite struct APIServerFilesTests {
  private let old = "https://10.0.0.1:2379"
  private let new = "https://10.0.0.2:2379,https://[fd00::3]:2379"

  private func edited(_ text: String) -> String? {
    APIServerManifest(PlannerInputs().seen(text))?.with(new.split(separator: ",").map(String.init)).map {
      String(decoding: $0, as: UTF8.self)
    }
  }

  @Test func `Only the flag changes in a manifest, also with quotes, comments and Windows line ends`() {
    let spellings: [(String) -> String] = [
      { $0 }, { $0.replacing("\n", with: "\r\n") }, { String($0.dropLast()) },
      { $0.replacing(#/    - (--etcd-servers=\S+)/#) { "    -   \"\($0.output.1)\"  # by hand" } },
    ]
    for spell in spellings {
      #expect(edited(spell(ControlPlaneInputs.manifest(old))) == spell(ControlPlaneInputs.manifest(new)))
    }
  }

  @Test func `A manifest that has the flag twice, or is not kubeadm's, is not edited`() {
    #expect(edited(ControlPlaneInputs.manifest("\(old)\n    - --etcd-servers=\(old)")) == nil)
    #expect(edited(ControlPlaneInputs.manifest(old, isKubeadms: false)) == nil)
  }

  @Test func `No damage to a manifest or to a node's answer crashes their readers`() {
    let answer = "flag etcd-servers \(old)\nstate ready \nreach \(old) fails no\nkubeadm-config read {\"data\":{}}\nend"
    let texts = [ControlPlaneInputs.manifest(old), answer].map { Array($0.utf8) }
    var state: UInt64 = 26
    func next(_ limit: Int) -> Int {
      state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      return Int(state >> 33) % limit
    }
    var edits = 0
    for round in 0..<EveryTest.inputs(5000) {
      var bytes = texts[round % 2]
      for _ in 0...next(3) { bytes[next(bytes.count)] = next(2) == 0 ? bytes[next(bytes.count)] : UInt8(next(256)) }
      _ = APIServerStatus(String(decoding: bytes, as: UTF8.self))
      let manifest = APIServerManifest(ObservedFile(kind: .regular, content: bytes))
      guard let manifest, let changed = manifest.with([new]) else { continue }
      edits += 1
      #expect(changed.count - new.utf8.count == bytes.count - (manifest.flags["etcd-servers"] ?? "").utf8.count)
    }
    #expect(edits > 0)
  }

  @Test func `Endpoints that the ConfigMap overrides, or does not have, are not kept there`() {
    let external = "etcd:\n  external:\n    endpoints:\n    - \(old)\n"
    #expect(KubeadmConfigMap(external).endpoints == [old] && KubeadmConfigMap(external).obstacle == nil)
    for extra in ["    etcd-servers: x\n", "  - name: etcd-servers\n    value: x\n"] {
      #expect(KubeadmConfigMap("apiServer:\n  extraArgs:\n" + extra + external).obstacle != nil)
    }
    #expect(KubeadmConfigMap("etcd:\n  local:\n    dataDir: /var/lib/etcd\n").obstacle != nil)
  }
}
