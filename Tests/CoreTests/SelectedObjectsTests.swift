import QuorateTesting
import SnapshotMaker
import Testing

@testable import QuorateCore

/// What `quorate restore --only` selects from a snapshot.
@Suite struct SelectedObjectsTests {
  /// Makes a snapshot and selects from it.
  static func selected(
    _ selection: ObjectSelection, _ fill: (inout SnapshotMaker) throws -> Void
  ) async throws -> SelectedObjects {
    try await TemporaryFolder.with { folder in
      var maker = try SnapshotMaker(folder.path + "/snapshot")
      try fill(&maker)
      try await maker.finish()
      let bytes = try folder.read("snapshot")
      let reader = SnapshotReader()
      bytes.withUnsafeBytes { reader.take($0) }
      _ = try reader.finish()
      let pages = try reader.keyPages()
      return try await ObjectCollector.select(selection) { empty in
        var revisions = SnapshotRevisions(pages)
        var collector = empty
        do { try bytes.withUnsafeBytes { try revisions.take($0) { collector.add($0) } } } catch { Issue.record(error) }
        return collector
      }
    }
  }

  private static func fill(_ maker: inout SnapshotMaker) throws {
    try maker.put("/registry/configmaps/shop/prices", Array("old".utf8))
    try maker.put("/registry/configmaps/shop/hours", Array("9 to 5".utf8))
    try maker.put("/registry/configmaps/shop/prices", Array("new".utf8))
    try maker.put("/registry/configmaps/shop/gone", Array("gone".utf8))
    try maker.delete("/registry/configmaps/shop/gone")
    try maker.put("/registry/configmaps/shopping/prices", Array("others".utf8))
    try maker.put("/registry/namespaces/shop", Array("namespace".utf8))
    try maker.put("/registry/pods/shop/web", StoredValue.object(owners: [.init("apps/v1", "ReplicaSet", "web-1")]))
    try maker.put(
      "/registry/replicasets/shop/web-1", StoredValue.object(owners: [.init("apps/v1", "Deployment", "web")]))
    try maker.put("/registry/secrets/shop/leaving", StoredValue.object(isBeingDeleted: true))
    try maker.put("/registry/secrets/shop/token", Array("k8s:enc:aescbc:v1:key1:\u{1}\u{2}".utf8))
    try maker.put(
      "/registry/example.org/shops/shop/first",
      Array(#"{"metadata":{"name":"first","ownerReferences":[{"uid":"1"}]}}"#.utf8))
    try maker.put("/registry/example.org/shops/shop/second", Array(#"{"metadata":{"name":"second"}}"#.utf8))
    try maker.put("/elsewhere/key", [1])
  }

  private static func names(_ names: [String], namespaces: [String] = []) async throws -> [String] {
    try await selected(ObjectSelection(names: names, namespaces: namespaces), fill).objects.map(\.key.name)
  }

  @Test func `An object is found by its name and by its key, and a slash stands for all below it`() async throws {
    let prices = ["configmaps shop/prices"]
    #expect(try await Self.names(["configmaps/shop/prices"]) == prices)
    #expect(try await Self.names(["ConfigMap/shop/prices"]) == prices)
    #expect(try await Self.names(["/registry/configmaps/shop/prices"]) == prices)
    let all = ["configmaps shop/hours"] + prices
    #expect(try await Self.names(["configmaps/shop/"]) == all)
    #expect(try await Self.names(["/registry/configmaps/shop/"]) == all)
    #expect(try await Self.names(["/elsewhere/"]) == ["/elsewhere/key"])
    #expect(try await Self.names(["configmaps/shop/price", "/registry/configmaps/shop"]) == [])
  }

  @Test func `The newest value counts, and deleted objects do not exist`() async throws {
    let one = try await Self.selected(ObjectSelection(names: ["configmaps/shop/prices"]), Self.fill)
    #expect(one.has(Array("new".utf8), at: "/registry/configmaps/shop/prices"))
    #expect(one.objects.first?.key.revision == 4 && one.objects.first?.key.bytes == 3)
    let gone = try await Self.selected(ObjectSelection(names: ["configmaps/shop/gone"]), Self.fill)
    #expect(gone.isEmpty && gone.wasDeleted)
    let never = try await Self.selected(ObjectSelection(names: ["configmaps/shop/never"]), Self.fill)
    #expect(never.isEmpty && !never.wasDeleted)
  }

  @Test func `A namespace comes with what people made in it, not with what Kubernetes makes`() async throws {
    let selected = try await Self.selected(ObjectSelection(names: [], namespaces: ["shop"]), Self.fill)
    #expect(
      selected.objects.map(\.key.name) == [
        "configmaps shop/hours", "configmaps shop/prices", "shops.example.org shop/second", "namespaces shop",
        "secrets shop/token",
      ])
    #expect(
      selected.leftOut == [
        .ofCluster: ["pods shop/web"], .beingDeleted: ["secrets shop/leaving"],
        .owned: ["replicasets shop/web-1", "shops.example.org shop/first"],
      ])
    #expect(selected.objects.last?.encryption == "aescbc:v1:key1")
    #expect(selected.objects.dropLast().allSatisfy { $0.encryption == nil })
  }

  @Test func `An object with owners is selected only by its own name`() async throws {
    #expect(try await Self.names(["replicasets/shop/web-1"]) == ["replicasets shop/web-1"])
    #expect(try await Self.names(["replicasets/shop/"]) == [])
    #expect(try await Self.names(["pods/shop/web"]) == [])
  }

  @Test func `Bare pods, and the Endpoints of a Service without a selector, are selected`() async throws {
    func fill(_ maker: inout SnapshotMaker) throws {
      try maker.put("/registry/pods/shop/bare", StoredValue.object())
      for (path, hasSelector) in [("shop/web", true), ("shop/bank", false), ("default/kubernetes", false)] {
        try maker.put("/registry/services/endpoints/\(path)", StoredValue.object())
        try maker.put("/registry/services/specs/\(path)", StoredValue.service(hasSelector: hasSelector))
      }
      try maker.put("/registry/endpointslices/shop/own", StoredValue.object())
      try maker.put("/registry/endpointslices/shop/web-1", StoredValue.object(owners: [.init("v1", "Service", "web")]))
    }
    let found = try await Self.selected(ObjectSelection(names: ["pods/", "endpoints/", "endpointslices/"]), fill)
    #expect(found.objects.map(\.key.name) == ["endpointslices shop/own", "pods shop/bare", "endpoints shop/bank"])
    #expect(found.leftOut[.ofCluster] == ["endpoints default/kubernetes", "endpoints shop/web"])
    #expect(try await Self.selected(ObjectSelection(names: ["ep/shop/bank", "po/shop/bare"]), fill).objects.count == 2)
  }

  @Test func `Kinds are taken as kubectl takes them, with the names in their definitions`() async throws {
    func names(_ name: String) async throws -> [String] {
      try await Self.selected(ObjectSelection(names: [name])) { maker in
        try maker.put("/registry/services/specs/shop/web", [1])
        try maker.put("/registry/serving.knative.dev/services/shop/web", [1])
        try maker.put("/registry/example.org/mice/shop/first", [1])
        try maker.put(
          "/registry/apiextensions.k8s.io/customresourcedefinitions/mice.example.org", StoredValue.definitionOfMice)
        try maker.put("/registry/gateway.networking.k8s.io/gateways/shop/door", [1])
        try maker.put("/registry/networking.istio.io/gateways/shop/mesh", [1])
      }.objects.map(\.key.name)
    }
    #expect(try await names("services/shop/") == ["services shop/web"])
    #expect(try await names("services.serving.knative.dev/shop/") == ["services.serving.knative.dev shop/web"])
    for kind in ["mice", "Mouse", "ms", "mouse.example.org", "ms.v1.example.org"] {
      #expect(try await names("\(kind)/shop/first") == ["mice.example.org shop/first"], "\(kind)")
    }
    #expect(try await names("crd/mice.example.org").count == 1)
    #expect(try await names("Gateway/shop/door") == ["gateways.gateway.networking.k8s.io shop/door"])
    let failure = await #expect(throws: RunFailure.self) { try await names("Gateway/shop/") }
    #expect(failure?.code == "restore.ambiguous" && failure?.why.contains("gateways.networking.istio.io") == true)
  }

  @Test func `Damaged values never crash the program`() {
    var mutations = EtcdMutations(seed: 3)
    let owner = StoredValue.Owner("example.org/v1", "Mouse", "first")
    let values = [
      ("secrets", StoredValue.token(of: "robot")),
      ("persistentvolumeclaims", StoredValue.claim("disk", owners: [owner])),
      ("persistentvolumes", StoredValue.volume(of: "data")), ("mice.example.org", StoredValue.definitionOfMice),
    ]
    for (kind, value) in values {
      for _ in 0..<EveryTest.inputs(2000) {
        mutations.damaged(value).withUnsafeBytes { bytes in
          _ = KindDefinition(bytes)
          _ = StoredMessage.value(bytes, withoutMetadata: StoredMetadata.ownersField)
          let metadata = StoredMetadata(bytes, kind: kind)
          _ = ObjectTie.all(
            of: StoredObject(kind, "shop", "a"), metadata, keys: ObjectKeys(prefix: "/"), definitions: [])
        }
      }
    }
  }

  @Test(arguments: ["", "/", "/registry/", "configmaps"])
  func `A name that means everything, or nothing, is refused`(_ name: String) {
    #expect(ObjectSelection(names: [name]).fault != nil)
    #expect(ObjectSelection(names: ["configmaps/shop/prices", name]).fault != nil)
  }

  @Test func `Selections that name something are accepted`() {
    #expect(ObjectSelection(names: []).fault != nil)
    #expect(ObjectSelection(names: ["configmaps/"]).fault == nil)
    #expect(ObjectSelection(names: ["/registry/secrets/"]).fault == nil)
    #expect(ObjectSelection(names: [], namespaces: ["shop"]).fault == nil)
    #expect(ObjectSelection(names: [], namespaces: ["shop/"]).fault != nil)
  }
}
