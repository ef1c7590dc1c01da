import SnapshotMaker
import Synchronization
import Testing

@testable import QuorateCore

/// Objects are put back while Kubernetes' controllers act on each of them.
@Suite struct ObjectsUnderControllersTests {
  /// By key, without `/registry/`.
  typealias Values = [String: [UInt8]]

  /// What came of planning a restore and, unless that was refused, of carrying it out.
  private struct Outcome {
    var plan: Plan
    var store: StoredKeys
    /// Nil: it succeeded, or was not carried out.
    var failure: (why: String, code: String)?

    var back: [String] { RestoreObjectsTests.back(plan) }
    var errors: [String] { RestoreObjectsTests.codes(plan, .error) }
    var warnings: [String] { RestoreObjectsTests.codes(plan, .warning) }
    var transactions: [[String]] { store.transactions.map { $0.map { String($0.dropFirst("/registry/".count)) } } }
  }

  /// - Parameters:
  ///   - names: What `--only` is given; none: `--namespace shop`.
  ///   - cluster: What exists when the plan is made.
  ///   - meanwhile: What somebody creates before it is carried out.
  ///   - later: Changes the cluster while the run waits.
  ///   - controller: Changes it after each write.
  private func restore(
    _ names: [String] = [], from snapshot: Values, into cluster: Values = shop, meanwhile: Values = [:],
    later: @escaping @Sendable (StoredKeys, Duration) -> Void = { _, _ in },
    controller: @escaping @Sendable (inout Values) -> Void = { _ in }
  ) async throws -> Outcome {
    let selection = ObjectSelection(names: names, namespaces: names.isEmpty ? ["shop"] : [])
    let selected = try await SelectedObjectsTests.selected(selection) { maker in
      for (key, value) in snapshot { try maker.put("/registry/" + key, value) }
    }
    let place = Place()
    let time = SimulatedTime { time in
      if let store = place.store.withLock({ $0 }) { later(store, time) }
    }
    return try await TemporaryFolder.with { folder in
      let run = try TrialRun(in: folder, objects: selected, time: time)
      let store = run.member.store
      place.store.withLock { $0 = store }
      for (key, value) in cluster { store[bytes: "/registry/" + key] = value }
      store.react(controller)
      let observation = ObservedClusters(states: [.healthy, .healthy, .healthy]).observation
      var request = RestoreObjectsTests.request(selected, nil)
      request.present = try await run.presentKeys(for: request, observation)
      var outcome = Outcome(plan: request.plan(for: RestoreObjectsTests.input()), store: store)
      guard !outcome.plan.isRefused,
        case .etcd(.putBack(let keys))? = outcome.plan.stages.last?.hosts.first?.steps.first
      else { return outcome }
      for (key, value) in meanwhile { store[bytes: "/registry/" + key] = value }
      switch await run.execution.putBack(keys, ClusterFacts(observation)) {
      case .refused(let why, _, let code): outcome.failure = (why, code)
      case .again(let why): Issue.record("\(why)")
      case .done(_):
        request.isDone = true
        request.present = try await run.presentKeys(for: request, observation)
        let after = request.plan(for: RestoreObjectsTests.input())
        #expect(after.isEmpty && after.findings.isEmpty, "\(after.findings)")
      }
      return outcome
    }
  }

  private final class Place: Sendable {
    let store = Mutex<StoredKeys?>(nil)
  }

  private static let definition = "apiextensions.k8s.io/customresourcedefinitions/mice.example.org"
  private static let mouse = "example.org/mice/shop/first"
  private static let owner = StoredValue.Owner("example.org/v1", "Mouse", "first")
  private static let shop: Values = ["namespaces/shop": StoredValue.object(), definition: StoredValue.definitionOfMice]
  private static let database: Values = [
    definition: StoredValue.definitionOfMice, mouse: StoredValue.custom(),
    "secrets/shop/password": StoredValue.object(
      StoredValue.text(2, String(repeating: "s", count: 90)), owners: [owner]),
    "persistentvolumeclaims/shop/data": StoredValue.claim("", owners: [owner]),
  ]
  private static let disk: Values = [
    "persistentvolumeclaims/shop/data": StoredValue.claim("disk"),
    "persistentvolumes/disk": StoredValue.volume(of: "data"),
  ]

  @Test func `A deleted namespace comes back at the first run, though controllers fill it at once`() async throws {
    let account = StoredValue.account(pulling: ["registry"])
    let snapshot: Values = [
      "namespaces/shop": StoredValue.object(), "configmaps/shop/kube-root-ca.crt": StoredValue.object(),
      "serviceaccounts/shop/default": account, "serviceaccounts/shop/robot": StoredValue.account(),
      "secrets/shop/a-token": StoredValue.token(of: "robot"), "secrets/shop/registry": StoredValue.object(),
      "deployments/shop/web": StoredValue.object(), "persistentvolumeclaims/shop/data": StoredValue.claim(""),
      "services/specs/shop/web": StoredValue.service(hasSelector: true), Self.mouse: StoredValue.custom(),
    ]
    let outcome = try await restore(
      from: snapshot, into: [Self.definition: StoredValue.definitionOfMice],
      controller: { values in
        if values["/registry/serviceaccounts/shop/robot"] == nil { values["/registry/secrets/shop/a-token"] = nil }
        if values["/registry/namespaces/shop"] != nil {
          for key in ["/registry/serviceaccounts/shop/default", "/registry/configmaps/shop/kube-root-ca.crt"]
          where values[key] == nil {
            values[key] = StoredValue.object(uid: "new")
          }
        }
      })
    #expect(outcome.failure == nil && outcome.errors == [] && outcome.warnings == [], "\(outcome.plan.findings)")
    #expect(
      outcome.back == [
        "serviceaccounts shop/default", "serviceaccounts shop/robot", "secrets shop/a-token", "secrets shop/registry",
        "namespaces shop", "persistentvolumeclaims shop/data", "services shop/web", "deployments shop/web",
        "mice.example.org shop/first",
      ])
    #expect(outcome.store[bytes: "/registry/serviceaccounts/shop/default"] == account)
  }

  @Test(arguments: [nil, StoredValue.object(uid: "new"), StoredValue.object(isBeingDeleted: true)] as [[UInt8]?])
  func `What is counted as back is still there some seconds later`(_ then: [UInt8]?) async throws {
    let outcome = try await restore(
      from: ["jobs/shop/once": StoredValue.object(), "deployments/shop/web": StoredValue.object()],
      later: { store, _ in
        store[bytes: "/registry/jobs/shop/once"] = then
        store[bytes: "/registry/deployments/shop/web"] = StoredValue.object(StoredValue.text(3, "a new status"))
      })
    #expect(outcome.failure?.code == "restore.deleted-again")
    #expect(outcome.failure?.why.hasSuffix("seconds: jobs shop/once; 1 of 2 are back") == true)
  }

  @Test func `An account that Kubernetes has recreated stays, and the plan says what it lacks`() async throws {
    let snapshot: Values = [
      "serviceaccounts/shop/default": StoredValue.account(pulling: ["registry"]),
      "secrets/shop/token": StoredValue.token(of: "default"), "secrets/shop/registry": StoredValue.object(),
    ]
    var cluster = Self.shop
    cluster["serviceaccounts/shop/default"] = StoredValue.account(uid: "new", pulling: ["mirror"])
    let outcome = try await restore(from: snapshot, into: cluster)
    #expect(outcome.failure == nil && outcome.back == ["secrets shop/registry"])
    #expect(outcome.warnings == ["restore.would-be-deleted", "restore.newer", "restore.pull-secrets"])
    #expect(outcome.plan.findings.last?.fix.contains(#"[{"name":"mirror"},{"name":"registry"}]"#) == true)
  }

  @Test func `Nothing comes back into a namespace that is still being deleted`() async throws {
    let snapshot: Values = ["namespaces/shop": StoredValue.object(), "configmaps/shop/prices": StoredValue.object()]
    var cluster = snapshot
    cluster["namespaces/shop"] = StoredValue.object(isBeingDeleted: true)
    #expect(try await restore(from: snapshot, into: cluster).errors == ["restore.needs"])
  }

  @Test func `A volume without its claim is refused, because Kubernetes would delete the disk`() async throws {
    #expect(try await restore(["pv/disk"], from: Self.disk).errors == ["restore.unclaimed"])
    for (claim, errors) in [
      (StoredValue.claim("disk"), []), (StoredValue.claim("disk", uid: "new"), ["restore.unclaimed"]),
      (StoredValue.encrypted, ["restore.unclaimed"]), (StoredValue.object(isBeingDeleted: true), ["restore.unclaimed"]),
    ] as [([UInt8], [String])] {
      let outcome = try await restore(["pv/disk"], from: Self.disk, into: ["persistentvolumeclaims/shop/data": claim])
      #expect(outcome.errors == errors)
    }
    let unread = try await restore(["pv/disk"], from: ["persistentvolumes/disk": StoredValue.encrypted])
    #expect(unread.errors == ["restore.unclaimed"])
    let kept = try await restore(
      ["pv/disk"], from: ["persistentvolumes/disk": StoredValue.volume(of: "data", policy: "Retain")])
    #expect(kept.warnings == ["restore.unclaimed"] && kept.transactions == [["persistentvolumes/disk"]])
  }

  @Test func `A volume is written together with its claim, or not at all`() async throws {
    let (names, claim) = (["pv/disk", "pvc/shop/data"], "persistentvolumeclaims/shop/data")
    let both = try await restore(names, from: Self.disk)
    #expect(both.plan.findings.isEmpty && both.transactions == [[claim, "persistentvolumes/disk"]])
    let late = try await restore(names, from: Self.disk, meanwhile: [claim: StoredValue.claim("", uid: "new")])
    #expect(late.failure?.code == "restore.newer" && late.transactions.isEmpty)
    #expect(late.failure?.why.contains("were not written: persistentvolumes disk") == true)
  }

  @Test func `A claim whose volume is gone, or has another claim, gets a warning`() async throws {
    let gone = try await restore(from: Self.disk)
    #expect(gone.warnings == ["restore.no-volume"] && gone.back == ["persistentvolumeclaims shop/data"])
    for (uid, warnings) in [("old", []), ("new", ["restore.no-volume"])] as [(String, [String])] {
      var cluster = Self.shop
      cluster["persistentvolumes/disk"] = StoredValue.volume(of: "data", uid: uid)
      #expect(try await restore(from: Self.disk, into: cluster).warnings == warnings)
    }
  }

  @Test func `Claims and Secrets come back at the same moment as their owner`() async throws {
    let outcome = try await restore(from: Self.database)
    #expect(outcome.plan.findings.isEmpty && outcome.failure == nil, "\(outcome.plan.findings)")
    #expect(outcome.transactions == [[Self.mouse, "secrets/shop/password", "persistentvolumeclaims/shop/data"]])
    #expect(outcome.store[bytes: "/registry/secrets/shop/password"] == Self.database["secrets/shop/password"])
  }

  @Test func `A Secret keeps an owner that exists, and loses one that is gone`() async throws {
    var cluster = Self.shop
    cluster[Self.mouse] = StoredValue.custom()
    let kept = try await restore(["secrets/shop/"], from: Self.database, into: cluster)
    #expect(kept.warnings == [] && kept.back == ["secrets shop/password"])
    cluster[Self.mouse] = StoredValue.custom(uid: "new")
    let lost = try await restore(["secrets/shop/"], from: Self.database, into: cluster)
    #expect(lost.warnings == ["restore.without-owners"] && lost.failure == nil)
    let expected = StoredValue.object(StoredValue.text(2, String(repeating: "s", count: 90)))
    #expect(lost.store[bytes: "/registry/secrets/shop/password"] == expected)
    #expect(try JSONCoding.decode(Plan.self, from: try JSONCoding.encode(lost.plan)) == lost.plan)
  }

  @Test func `A claim whose owner a controller recreates is there before that controller begins`() async throws {
    let snapshot: Values = [
      Self.definition: StoredValue.definitionOfMice, Self.mouse: StoredValue.custom(),
      "statefulsets/shop/db": StoredValue.object(owners: [Self.owner]),
      "persistentvolumeclaims/shop/data": StoredValue.claim("", owners: [.init("apps/v1", "StatefulSet", "db")]),
      "persistentvolumeclaims/shop/scratch": StoredValue.claim("", owners: [.init("v1", "Pod", "db-0")]),
    ]
    let outcome = try await restore(from: snapshot)
    #expect(outcome.back == ["persistentvolumeclaims shop/data", "mice.example.org shop/first"])
    #expect(outcome.warnings == ["restore.without-owners"])
  }

  @Test func `A new kind gets time to be served before its objects own anything`() async throws {
    let outcome = try await restore(
      ["crd/mice.example.org", "mice/", "secrets/"], from: Self.database, into: ["namespaces/shop": [1]],
      later: { store, time in
        if time < ObjectWriter.patience { store["before the wait"] = store.writes.joined() }
      })
    #expect(outcome.failure == nil && outcome.store["before the wait"] == "/registry/" + Self.definition)
  }

  @Test(arguments: ["Delete", "Retain"])
  func `No disk depends on how soon a new kind is served`(policy: String) async throws {
    var snapshot = Self.database
    snapshot["persistentvolumeclaims/shop/data"] = StoredValue.claim("disk", owners: [Self.owner])
    snapshot["persistentvolumes/disk"] = StoredValue.volume(of: "data", policy: policy)
    let outcome = try await restore(["crd/", "mice/", "pvc/", "pv/"], from: snapshot, into: ["namespaces/shop": [1]])
    #expect(outcome.failure == nil && outcome.warnings == (policy == "Delete" ? ["restore.without-owners"] : []))
  }

  @Test func `Nobody is told to delete a namespace that is newer, and events are only counted`() async throws {
    let snapshot: Values = [
      "namespaces/shop": StoredValue.object(uid: "older"), "events/shop/a": [1], "events/shop/b": [1],
      "configmaps/shop/prices": [1],
    ]
    let findings = try await restore(from: snapshot).plan.findings
    #expect(findings.first?.what == "not brought back: 2 events")
    #expect(findings.last?.code == "restore.newer" && findings.last?.fix.hasPrefix("change them") == true)
  }

  @Test func `A pod whose node is gone, and an object whose owner is gone, are left out`() async throws {
    let snapshot: Values = [
      "pods/shop/a": StoredValue.pod(on: "here"), "pods/shop/b": StoredValue.pod(on: "gone"),
      "replicasets/shop/web-1": StoredValue.object(owners: [.init("apps/v1", "Deployment", "web")]),
    ]
    var cluster = Self.shop
    cluster["minions/here"] = StoredValue.object(uid: "new")
    let pods = try await restore(["pods/"], from: snapshot, into: cluster)
    #expect(pods.back == ["pods shop/a"] && pods.warnings == ["restore.would-be-deleted"])
    #expect(try await restore(["rs/shop/web-1"], from: snapshot).errors == ["restore.would-be-deleted"])
    cluster["deployments/shop/web"] = StoredValue.object()
    #expect(try await restore(["rs/shop/web-1"], from: snapshot, into: cluster).back == ["replicasets shop/web-1"])
  }

  @Test func `A key that had a lease is left out and named`() async throws {
    let objects = try await SelectedObjectsTests.selected(ObjectSelection(names: ["/app/"])) { maker in
      try maker.put(Array("/app/leader".utf8), [1], lease: 0x694d_8e9e_05c5_2164)
      try maker.put(Array("/app/settings".utf8), [1], lease: 7)
      try maker.put("/app/settings", [2])
    }
    let plan = RestoreObjectsTests.request(objects, PresentKeys()).plan(for: RestoreObjectsTests.input())
    #expect(RestoreObjectsTests.back(plan) == ["/app/settings"])
    #expect(plan.findings.map(\.what) == ["not brought back: /app/leader"] && plan.findings[0].why.contains("lease"))
  }

  @Test func `The plan says that encrypted objects were not read, and such Secrets follow their possible owners`()
    async throws
  {
    let snapshot: Values = [
      Self.mouse: StoredValue.custom(), "secrets/shop/password": StoredValue.encrypted,
      "pods/shop/web-1-a": StoredValue.encrypted, "deployments/shop/web": StoredValue.object(),
    ]
    let outcome = try await restore(from: snapshot)
    #expect(outcome.warnings == ["restore.encrypted", "restore.unread"] && outcome.failure == nil)
    #expect(outcome.transactions == [["deployments/shop/web"], [Self.mouse, "secrets/shop/password"]])
  }

  @Test func `An owner of many objects is written first, and ten of a kind at a time`() async throws {
    var snapshot: Values = [Self.definition: StoredValue.definitionOfMice, Self.mouse: StoredValue.custom()]
    for number in 0..<25 { snapshot["secrets/shop/\(number)"] = StoredValue.object(owners: [Self.owner]) }
    let transactions = try await restore(from: snapshot).transactions
    #expect(transactions.map(\.count) == [11, 10, 5] && transactions.first?.first == Self.mouse)
  }

  @Test func `Objects that own each other come back together`() async throws {
    let snapshot: Values = [
      "configmaps/shop/a": StoredValue.object(owners: [.init("v1", "ConfigMap", "b")]),
      "configmaps/shop/b": StoredValue.object(owners: [.init("v1", "ConfigMap", "a")]),
    ]
    #expect(try await restore(["cm/shop/a", "cm/shop/b"], from: snapshot).transactions.map(\.count) == [2])
  }
}
