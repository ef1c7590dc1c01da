import Testing

@testable import QuorateCore

/// What the keys written by a kube-apiserver mean.
@Suite struct StoredObjectTests {
  private func object(_ key: String, prefix: String = "/registry") -> StoredObject? {
    Array(key.utf8).withUnsafeBytes { ObjectKeys(prefix: prefix).object($0) }
  }

  @Test(
    arguments: [
      ("/registry/deployments/shop/web", "deployments", "shop", "web"),
      ("/registry/configmaps/kube-system/kubeadm-config", "configmaps", "kube-system", "kubeadm-config"),
      ("/registry/namespaces/shop", "namespaces", nil, "shop"),
      ("/registry/minions/worker-1", "nodes", nil, "worker-1"),
      ("/registry/services/specs/default/kubernetes", "services", "default", "kubernetes"),
      ("/registry/services/endpoints/default/kubernetes", "endpoints", "default", "kubernetes"),
      ("/registry/controllers/shop/old", "replicationcontrollers", "shop", "old"),
      ("/registry/ingress/shop/web", "ingresses", "shop", "web"),
      ("/registry/clusterroles/system:node", "clusterroles", nil, "system:node"),
      ("/registry/ranges/serviceips", "ranges", nil, "serviceips"),
      ("/registry/cert-manager.io/certificates/shop/web", "certificates.cert-manager.io", "shop", "web"),
      ("/registry/cert-manager.io/clusterissuers/own", "clusterissuers.cert-manager.io", nil, "own"),
      (
        "/registry/apiextensions.k8s.io/customresourcedefinitions/issuers.cert-manager.io",
        "customresourcedefinitions.apiextensions.k8s.io", nil, "issuers.cert-manager.io"
      ),
    ] as [(String, String, String?, String)])
  func `A key names its object`(_ key: String, _ kind: String, _ namespace: String?, _ name: String) {
    #expect(object(key) == StoredObject(group: StoredObject.Group(kind: kind, namespace: namespace), name: name))
  }

  @Test(arguments: [
    "compact_rev_key", "/registry", "/registry/", "/registry/pods", "/registry/pods/", "/registry/pods//web",
    "/registry/pods/a/b/c", "/registryx/pods/shop/web", "registry/pods/shop/web", "/registry/example.com/things", "",
  ])
  func `A key that Kubernetes did not write names no object`(_ key: String) {
    #expect(object(key) == nil)
  }

  @Test func `A key that is not UTF-8 names no object`() {
    let key = Array("/registry/pods/shop/".utf8) + [0xFF]
    #expect(key.withUnsafeBytes { ObjectKeys(prefix: "/registry").object($0) } == nil)
  }

  @Test(arguments: ["/kubernetes.io", "kubernetes.io", "/kubernetes.io/"])
  func `A prefix means the same with or without its slashes`(_ prefix: String) {
    #expect(object("/kubernetes.io/pods/shop/web", prefix: prefix)?.name == "web")
    #expect(object("/registry/pods/shop/web", prefix: prefix) == nil)
  }

  @Test(arguments: [
    ("deployment.apps", "deployments"), ("deployments.v1.apps", "deployments"), ("deploy", "deployments"),
    ("ingresses.networking.k8s.io", "ingress"), ("ing.networking", "ingress"), ("cm", "configmaps"),
    ("pvc", "persistentvolumeclaims"), ("Gateway", "gateway.networking.k8s.io/gateways"), ("svc", "services/specs"),
    ("Endpoints", "services/endpoints"), ("pods.v1.", "pods"), ("roles", "roles"), ("Sandbox", "example.org/sandboxes"),
  ])
  func `A kind has the names that kubectl takes`(_ name: String, _ folder: String) throws {
    let filter = ObjectFilter(namespaces: [], kinds: [name])
    let key = "/registry/\(folder)/shop/web"
    let meant = try #require(object(key))
    #expect(filter.accepts(meant) && ObjectKeys(prefix: "/registry").key(of: meant) == key)
    for other in ["serving.knative.dev/services", "iam.example.org/roles", "example.org/deployments", "secrets"] {
      #expect(!filter.accepts(try #require(object("/registry/\(other)/shop/web"))))
    }
  }

  @Test func `A filter accepts kinds as people write them`() throws {
    func accepts(_ key: String, _ kinds: [String], _ namespaces: [String] = []) throws -> Bool {
      ObjectFilter(namespaces: namespaces, kinds: kinds).accepts(try #require(object(key)))
    }
    for kind in ["deployments", "deployment", "Deployment"] {
      #expect(try accepts("/registry/deployments/shop/web", [kind]))
      #expect(try !accepts("/registry/pods/shop/web", [kind]))
    }
    #expect(try accepts("/registry/networkpolicies/shop/web", ["NetworkPolicy"]))
    #expect(try accepts("/registry/ingress/shop/web", ["Ingress"]))
    let certificate = "/registry/cert-manager.io/certificates/shop/web"
    #expect(try accepts(certificate, ["certificate"]) && accepts(certificate, ["certificate.cert-manager.io"]))
    #expect(try !accepts(certificate, ["certificate.example.com"]))
    #expect(try accepts(certificate, [], ["shop"]) && !accepts(certificate, [], ["default"]))
    #expect(try !accepts("/registry/namespaces/shop", [], ["shop"]))
  }
}
