import QuorateTesting
import Testing

@testable import QuorateKubeadm

@Suite struct MemberManifestTests {
  private static let pod = """
    # by hand
    apiVersion: v1
    kind: Pod
    metadata:
      name: etcd
    spec:
      containers:
      - args: ["--verbose"]
        image: registry.example/watch:1
        name: watch
      - command:
        - etcd
        - --name=infra0   # the member
        - "--data-dir=/var/lib/etcd"
        # - --debug=true
        - '--initial-cluster=infra0=https://10.0.0.1:2380'
        - --auto-tls
        env:
        - name: ETCD_SNAPSHOT_COUNT
          value: "5000"
        - name: ETCD_NAME
          value: other
        - name: ETCD_UNSUPPORTED_ARCH
          value: arm64
        - name: TOKEN
          valueFrom:
            secretKeyRef: {name: a, key: b}
        image: 'registry.k8s.io/etcd:3.5.15-0'
        livenessProbe:
          failureThreshold: 8
          httpGet:
            path: /livez
            port: 2381
          timeoutSeconds: 15
        name: etcd
      hostNetwork: true
    """

  @Test func `A pod's manifest gives etcd's arguments, and nothing about other containers`() {
    let manifest = MemberManifest(Self.pod)
    #expect(manifest.program == "etcd")
    #expect(
      manifest.arguments == [
        "--name=infra0", "--data-dir=/var/lib/etcd", "--initial-cluster=infra0=https://10.0.0.1:2380", "--auto-tls",
      ])
    #expect(
      manifest.flags == [
        "name": "infra0", "data-dir": "/var/lib/etcd", "initial-cluster": "infra0=https://10.0.0.1:2380",
        "auto-tls": "true", "snapshot-count": "5000",
      ])
    #expect(manifest.images == ["registry.k8s.io/etcd:3.5.15-0", "registry.example/watch:1"])
    #expect(manifest.livenessProbe?.path == "/livez" && manifest.livenessProbe?.patience == 120)
  }

  @Test func `A unit file gives the same in its own form`() {
    let unit = MemberUnit(
      name: "infra0", binary: "/usr/bin/etcd", dataFolder: "/var/lib/etcd", record: "/r", arguments: ["--name=infra0"])
    let manifest = MemberManifest("# a note\n" + unit.text)
    #expect(manifest == MemberManifest(unit))
    #expect(manifest.program == "/usr/bin/etcd" && manifest.flags == ["name": "infra0"])
    #expect(manifest.images.isEmpty && manifest.livenessProbe == nil)
  }

  @Test(arguments: [
    "  --name=infra0 \\\n  --data-dir=/d", "services:\n  etcd:\n    image: e:1\n    command:\n    - --name=infra0",
  ])
  func `A foreign manifest is read if each argument has its own line`(_ text: String) {
    #expect(MemberManifest(text).flags["name"]?.hasPrefix("infra0") == true)
  }

  @Test(arguments: [
    "", "\n", "existing manifest", "apiVersion: v1\nkind: Secret\n", "spec:\n  containers: []\n", "- - - -",
  ])
  func `Text that is not a manifest gives nothing`(_ text: String) {
    let manifest = MemberManifest(text)
    #expect(manifest.flags.isEmpty && manifest.program == nil && manifest.images.isEmpty)
  }

  @Test func `A running member differs in its flags, but not in what only a new member reads`() {
    let manifest = MemberManifest(Self.pod)
    let running = ["etcd"] + manifest.arguments
    #expect(manifest.differences(fromRunning: running).isEmpty)
    #expect(
      manifest.differences(fromRunning: ["/bin/etcd"] + manifest.arguments + ["--initial-cluster-state=new"]).isEmpty)
    #expect(manifest.differences(fromRunning: Array(running.dropLast()) + ["--debug=true"]) == ["auto-tls", "debug"])
    // No member is running, so there is nothing to compare.
    #expect(manifest.differences(fromRunning: []).isEmpty)
    let unit = MemberUnit(name: "a", binary: "/usr/bin/etcd", dataFolder: "/d", record: "/r", arguments: ["--name=a"])
    #expect(unit.differences(fromRunning: ["/opt/etcd", "--name=a"]) == ["/opt/etcd", "/usr/bin/etcd"])
  }

  @Test func `Every argument that kubeadm's library writes is read back unchanged`() {
    var numbers = RepeatableNumbers(seed: 11)
    let characters = Array("abcé09 :#'\"\\,=-[]{}|>*&%@\t\u{1}")
    for _ in 0..<EveryTest.inputs(2000) {
      var argument = "--x="
      for _ in 0..<numbers.next(below: 120) { argument.append(characters[numbers.next(below: characters.count)]) }
      let text =
        "spec:\n  containers:\n  - command:\n    - etcd\n    - \(GoYAML.scalar(argument, column: 6, indent: 6))\n"
        + "    image: x/etcd:1\n"
      let manifest = MemberManifest(text)
      #expect(manifest.arguments == [argument] && manifest.images == ["x/etcd:1"], "\(text)")
    }
  }

  @Test func `Mutated manifests are read or refused, and never cause a crash`() {
    var numbers = RepeatableNumbers(seed: 5)
    let bytes = Array(Self.pod.utf8)
    for _ in 0..<EveryTest.inputs(1500) {
      var mutated = bytes
      for _ in 0...numbers.next(below: 6) {
        switch numbers.next(below: 4) {
        case 0: mutated[numbers.next(below: mutated.count)] = UInt8(numbers.next(below: 256))
        case 1: mutated.remove(at: numbers.next(below: mutated.count))
        case 2:
          mutated.insert(Array(" -:#'\"[]\n".utf8)[numbers.next(below: 9)], at: numbers.next(below: mutated.count))
        default: mutated.removeLast(numbers.next(below: mutated.count / 4))
        }
      }
      let manifest = MemberManifest(String(decoding: mutated, as: UTF8.self))
      #expect(manifest.flags.values.allSatisfy { !$0.contains("\n") })
    }
    #expect(MemberManifest(String(repeating: "- ", count: 5_000)).arguments.isEmpty)
  }
}
