import Testing

/// The namespace `shop`, with one of everything that controllers make hard to bring back. kubectl makes it and judges it.
struct ShopNamespace {
  /// What kubectl showed when it was made.
  private var before = ""

  /// Makes it, and waits until its pods run. The lab must have a control plane.
  static func make() async throws -> ShopNamespace {
    var shop = ShopNamespace()
    try await shop.shell(script)
    try await shop.awaitControllers()
    shop.before = try await shop.described()
    return shop
  }

  /// Deletes it, and waits until it is gone. The definition and the volume stay.
  func delete() async throws { try await shell("kubectl delete namespace shop --timeout=180s") }

  /// Expects that the same objects are there as when it was made, and that they work.
  func expectWhole(sourceLocation: SourceLocation = #_sourceLocation) async throws {
    try await awaitControllers()
    #expect(try await described() == before, sourceLocation: sourceLocation)
    // The old token still opens the door.
    let user = try await shell(
      """
      token=$(kubectl -n shop get secret robot-token -o 'jsonpath={.data.token}' | base64 -d)
      kubectl create -o 'jsonpath={.status.user.username}' -f - <<END
      {"apiVersion": "authentication.k8s.io/v1", "kind": "TokenReview", "spec": {"token": "$token"}}
      END
      """)
    #expect(user == "system:serviceaccount:shop:robot", sourceLocation: sourceLocation)
  }

  /// Runs a script on the operator's side, and returns its output. If a command fails, the test fails.
  @discardableResult
  func shell(_ script: String) async throws -> String { try await Lab.call("run", "sh", "-euc", script) }

  private func awaitControllers() async throws {
    try await shell(
      """
      await() { kubectl -n shop wait --timeout=120s "$@"; }
      await --for=create configmap/kube-root-ca.crt
      await --for='jsonpath={.data.token}' secret/robot-token
      await --for='jsonpath={.status.phase}=Bound' pvc/data pv/shop-disk
      await --for=create pods --selector app=web
      await --for=condition=Ready pods --all
      kubectl -n shop rollout status --timeout=120s deployment/web
      """)
  }

  /// A line for each object, with what must not change.
  private func described() async throws -> String {
    let objects = """
      namespace/shop deployment/web pod/bare configmap/prices secret/registry secret/robot-token secret/till-code \
      sa/default sa/robot pvc/data pvc/till-roll service/web service/bank endpoints/bank till/first
      """
    let fields = [
      "kind", "metadata.name", "metadata.uid", "metadata.deletionTimestamp", "metadata.ownerReferences", "spec", "data",
      "imagePullSecrets", "subsets",
    ].map { "{.\($0)}" }.joined(separator: " ")
    return try await shell(#"kubectl -n shop get \#(objects) -o 'jsonpath={range .items[*]}\#(fields){"\n"}{end}'"#)
  }

  private static let pod = """
    {hostNetwork: true, terminationGracePeriodSeconds: 1, tolerations: [{operator: Exists}], \
    containers: [{name: pause, image: "\(Lab.pauseImage)", imagePullPolicy: Never}]}
    """
  private static let claim = """
    accessModes: [ReadWriteOnce], storageClassName: "", resources: {requests: {storage: 1Mi}}
    """

  private static let script = """
    kubectl apply -f - <<END
    apiVersion: v1
    kind: List
    items:
    - {apiVersion: v1, kind: Namespace, metadata: {name: shop}}
    - apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata: {name: tills.example.org}
      spec:
        group: example.org
        scope: Namespaced
        names: {plural: tills, singular: till, kind: Till, shortNames: [tl]}
        versions:
        - name: v1
          served: true
          storage: true
          schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
    - apiVersion: v1
      kind: PersistentVolume
      metadata: {name: shop-disk}
      spec:
        accessModes: [ReadWriteOnce]
        capacity: {storage: 1Mi}
        claimRef: {namespace: shop, name: data}
        hostPath: {path: /srv/shop}
        persistentVolumeReclaimPolicy: Retain
    END
    kubectl wait --for=condition=Established crd/tills.example.org
    kubectl -n shop wait --timeout=120s --for=create serviceaccount/default
    kubectl -n shop patch serviceaccount default --patch '{"imagePullSecrets": [{"name": "registry"}]}'
    kubectl -n shop create secret docker-registry registry --docker-username=shop --docker-password=canary
    kubectl -n shop create configmap prices --from-literal=tea=3
    kubectl -n shop create serviceaccount robot
    till=$(echo '{"apiVersion": "example.org/v1", "kind": "Till", "metadata": {"name": "first"}, "spec": {"coins": 7}}' |
      kubectl -n shop create -o 'jsonpath={.metadata.uid}' -f -)
    owners="ownerReferences: [{apiVersion: example.org/v1, kind: Till, name: first, uid: $till, controller: true}]"
    kubectl -n shop create -f - <<END
    apiVersion: v1
    kind: List
    items:
    - apiVersion: v1
      kind: Secret
      type: kubernetes.io/service-account-token
      metadata: {name: robot-token, annotations: {kubernetes.io/service-account.name: robot}}
    - {apiVersion: v1, kind: Secret, metadata: {name: till-code, $owners}, stringData: {code: canary}}
    - {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: till-roll, $owners}, spec: {\(claim)}}
    - {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, spec: {volumeName: shop-disk, \(claim)}}
    - {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}
    - {apiVersion: v1, kind: Service, metadata: {name: bank}, spec: {ports: [{port: 443}]}}
    - {apiVersion: v1, kind: Endpoints, metadata: {name: bank}, subsets: [{addresses: [{ip: 192.0.2.7}], ports: [{port: 443}]}]}
    - {apiVersion: v1, kind: Pod, metadata: {name: bare}, spec: \(pod)}
    - apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web}
      spec:
        selector: {matchLabels: {app: web}}
        template: {metadata: {labels: {app: web}}, spec: \(pod)}
    END
    """
}
