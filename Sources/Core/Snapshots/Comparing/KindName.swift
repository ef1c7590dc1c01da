/// A kind of objects as kubectl takes it: `deployments`, `Deployment`, `deploy`, each with or without its group, as in
/// `deployment.apps` and `deployments.v1.apps`.
struct KindName: Sendable, Hashable {
  /// The kind of Kubernetes' own that it means, as ``StoredObject`` has it. Then it means no custom one.
  private let builtIn: String?
  /// The plurals that it may stand for.
  private let resources: [String]
  /// What the group may be; empty: any.
  private let groups: [String]
  /// Custom kinds whose definitions give them this name, and whose plurals cannot be guessed from it.
  private var defined: Set<String> = []

  /// Reads what somebody has typed.
  ///
  /// - Parameter definitions: The custom kinds, as far as they are known.
  init(_ text: String, definitions: [KindDefinition] = []) {
    let parts = text.lowercased().split(separator: ".", maxSplits: 1, omittingEmptySubsequences: false)
    var groups = parts.dropFirst().map(String.init)
    if let rest = groups.first, rest.first == "v", rest.dropFirst().first?.isNumber == true {
      groups.append(String(rest.drop { $0 != "." }.dropFirst()))
    }
    self.init(word: String(parts.first ?? ""), groups: groups, definitions: definitions)
  }

  private init(word: String, groups: [String], definitions: [KindDefinition]) {
    let resources = [word, Self.plural(of: word)]
    (self.resources, self.groups) = (resources, groups)
    builtIn =
      Self.builtIn.first { kind in
        (resources.contains(kind.resource) || kind.names.contains(word)) && Self.fits(kind.group, groups)
      }?.kind
    guard builtIn == nil else { return }
    for kind in definitions
    where kind.names.contains(word) && !resources.contains(kind.resource) && Self.fits(kind.group, groups) {
      defined.insert(kind.kind)
    }
  }

  /// Whether it means a kind, as ``StoredObject`` has it.
  func means(_ kind: String) -> Bool {
    if let builtIn { return kind == builtIn }
    if defined.contains(kind) { return true }
    let resource = kind.prefix { $0 != "." }
    return resources.contains(String(resource)) && Self.fits(String(kind.dropFirst(resource.count + 1)), groups)
  }

  /// The kind, as ``StoredObject`` has it, that one object names in a reference to another.
  ///
  /// - Parameters:
  ///   - name: `StatefulSet`.
  ///   - group: `apps`; empty for the core group.
  static func stored(_ name: String, group: String, definitions: [KindDefinition]) -> String {
    let word = name.lowercased()
    let plural = plural(of: word)
    let known = (builtIn + definitions).first { kind in
      kind.group == group && (kind.resource == plural || kind.resource == word || kind.names.contains(word))
    }
    return known?.kind ?? (group.contains(".") ? "\(plural).\(group)" : plural)
  }

  /// kubectl also takes the beginning of a group: `ingress.networking`.
  private static func fits(_ group: String, _ groups: [String]) -> Bool {
    groups.isEmpty || groups.contains { group == $0 || group.hasPrefix($0 + ".") }
  }

  private static func plural(of word: String) -> String {
    if ["s", "x", "ch", "sh"].contains(where: { word.hasSuffix($0) }) { return word + "es" }
    guard word.last == "y", let before = word.dropLast().last, !"aeiou".contains(before) else { return word + "s" }
    return String(word.dropLast()) + "ies"
  }

  /// What a kube-apiserver stores, by group, with short names after colons (`kubectl api-resources`). Keys do not say
  /// the group of these kinds.
  private static let builtIn: [KindDefinition] = [
    "": """
    configmaps:cm endpoints:ep events:ev limitranges:limits namespaces:ns nodes:no persistentvolumeclaims:pvc \
    persistentvolumes:pv pods:po podtemplates replicationcontrollers:rc resourcequotas:quota secrets \
    serviceaccounts:sa services:svc
    """,
    "admissionregistration.k8s.io": """
    mutatingadmissionpolicies mutatingadmissionpolicybindings mutatingwebhookconfigurations \
    validatingadmissionpolicies validatingadmissionpolicybindings validatingwebhookconfigurations
    """,
    "apiextensions.k8s.io": "customresourcedefinitions:crd:crds",
    "apiregistration.k8s.io": "apiservices",
    "apps": "controllerrevisions daemonsets:ds deployments:deploy replicasets:rs statefulsets:sts",
    "autoscaling": "horizontalpodautoscalers:hpa",
    "batch": "cronjobs:cj jobs",
    "certificates.k8s.io": "certificatesigningrequests:csr clustertrustbundles",
    "coordination.k8s.io": "leasecandidates leases",
    "discovery.k8s.io": "endpointslices",
    "events.k8s.io": "events:ev",
    "flowcontrol.apiserver.k8s.io": "flowschemas prioritylevelconfigurations",
    "networking.k8s.io": "ingressclasses ingresses:ing ipaddresses:ip networkpolicies:netpol servicecidrs",
    "node.k8s.io": "runtimeclasses",
    "policy": "poddisruptionbudgets:pdb podsecuritypolicies:psp",
    "rbac.authorization.k8s.io": "clusterrolebindings clusterroles rolebindings roles",
    "resource.k8s.io": "deviceclasses resourceclaims resourceclaimtemplates resourceslices",
    "scheduling.k8s.io": "priorityclasses:pc",
    "storage.k8s.io": """
    csidrivers csinodes csistoragecapacities storageclasses:sc volumeattachments volumeattributesclasses:vac
    """,
  ].flatMap { (group: String, kinds: String) -> [KindDefinition] in
    let isInKey = group == "apiextensions.k8s.io" || group == "apiregistration.k8s.io"
    return kinds.split(separator: " ").map { entry -> KindDefinition in
      let names = entry.split(separator: ":").map(String.init)
      return KindDefinition(
        kind: isInKey ? "\(names[0]).\(group)" : names[0], resource: names[0], group: group, names: names)
    }
  }
}
