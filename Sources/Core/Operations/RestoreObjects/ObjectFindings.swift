/// A plan's findings about the selected objects: why one does not come back, and what to look out for if it does.
struct ObjectFindings {
  typealias Object = SelectedObjects.Object

  let request: RestoreObjects
  let present: PresentKeys
  let returning: ReturningObjects

  var all: [Finding] {
    let parts: [[Finding]] = [
      leftOut, doomed, newer, pullSecrets, lacking, unclaimed, lostClaims, withoutOwners, encrypted,
    ]
    return parts.flatMap(\.self)
  }

  private static func list(of objects: [Object]) -> String { objects.map(\.key.name).firstTen }

  private var leftOut: [Finding] {
    SelectedObjects.Reason.allCases.compactMap { reason in
      guard let names = request.leftOut[reason], !names.isEmpty else { return nil }
      return Finding(
        // Nothing else was asked for.
        request.objects.isEmpty ? .error : .note, code: "restore.left-out",
        what: "not brought back: \(names.firstTen)", why: reason.why, fix: reason.fix)
    }
  }

  private var doomed: [Finding] {
    let severity: Finding.Severity = returning.doomed.count == request.objects.count ? .error : .warning
    let byCause = Dictionary(grouping: returning.doomed) { object in
      object.ties(.holder).first { returning.holds($0) == false }?.name ?? ""
    }
    return byCause.sorted { $0.key < $1.key }.map { holder, objects in
      Finding(
        severity, code: "restore.would-be-deleted", what: "not brought back: \(Self.list(of: objects))",
        why: (holder.isEmpty ? "their owners are gone, or were recreated" : "\(holder) is gone, or was recreated")
          + ", so Kubernetes would delete them again",
        fix: "bring back what they belong to with another --only, or recreate them with kubectl")
    }
  }

  /// Objects that exist with another value. They are never overwritten, because there is no other copy of them.
  private var newer: [Finding] {
    let changed = request.objects.filter { present.changed[$0.key.key] != nil }
    guard !changed.isEmpty else { return [] }
    let last = changed.compactMap { present.changed[$0.key.key] }.max() ?? 0
    let holders = changed.filter { Self.holdingData.contains($0.kind ?? "") }
    return [
      Finding(
        // If nothing else was requested, this is not a success.
        changed.count == request.objects.count ? .error : .warning, code: "restore.newer",
        what: "something newer exists and is left as it is: \(Self.list(of: changed))",
        why: "it differs from the snapshot, and was last changed at revision \(last)",
        fix: holders.count == changed.count
          ? "change them with kubectl if need be; deleting them would delete the data in them"
          : "to get an old one back, save what exists (kubectl get -o yaml), delete it, then run the same command again"
            + (holders.isEmpty ? "" : "; but keep \(Self.list(of: holders)): the data in them would go too"))
    ]
  }

  /// Kinds whose deletion takes other objects, or a disk, along.
  private static let holdingData: Set = [
    StoredObject.namespaces, StoredObject.definitions, "persistentvolumeclaims", "persistentvolumes",
  ]

  /// Deleting the account `default` does not make room for the old one: Kubernetes makes another at once.
  private var pullSecrets: [Finding] {
    request.objects.compactMap { account in
      guard account.kind == "serviceaccounts", let object = account.object, object.name == "default",
        let namespace = object.group.namespace, let old = account.metadata, let new = present.metadata[account.key.key],
        new.isMessage, new.uid != old.uid
      else { return nil }
      let lost = old.pullSecrets.filter { !new.pullSecrets.contains($0) }
      guard !lost.isEmpty else { return nil }
      let names = new.pullSecrets + lost
      let patch = #"{"imagePullSecrets":["# + names.map { #"{"name":"\#($0)"}"# }.joined(separator: ",") + "]}"
      // Kubernetes does not check these names, and the command is pasted into a shell.
      let isPlain = (names + [namespace]).joined().allSatisfy {
        $0.isASCII && ($0.isLetter || $0.isNumber || "-.".contains($0))
      }
      return Finding(
        .warning, code: "restore.pull-secrets",
        what: "\(account.key.name) lacks its imagePullSecrets: \(EtcdGateway.printable(lost.firstTen))",
        why: "Kubernetes has recreated this account, and it is left as it is; pods may not get their images",
        fix: isPlain
          ? "kubectl --namespace \(namespace) patch serviceaccount default --patch '\(patch)'"
          : "add them with `kubectl edit serviceaccount default`")
    }
  }

  /// Objects whose namespace or definition neither exists, nor comes back with them.
  private var lacking: [Finding] {
    var lacking: [String: [Object]] = [:]
    for object in request.objects {
      for tie in object.ties(.home) where returning.holds(tie) == false {
        // What still exists in a namespace that is being deleted is about to go.
        guard !present.contains(object.key.key) || present.metadata[tie.key]?.isBeingDeleted == true else { continue }
        lacking[tie.name, default: []].append(object)
      }
    }
    return lacking.sorted { $0.key < $1.key }.map { need, objects in
      Finding(
        .error, code: "restore.needs",
        what: "\(need) does not exist, or is being deleted, and is needed for \(Self.list(of: objects))",
        why: "without it, what is put back cannot be used, or is deleted again",
        fix: "create it, or bring it back too with --only \(need); if it is being deleted, wait until it is gone")
    }
  }

  /// Volumes whose claims are not sure to be there. Somebody may have kept the disk by changing the reclaim policy after
  /// the snapshot was taken.
  private var unclaimed: [Finding] {
    let recreating = "recreate the volume with kubectl, with the reclaim policy Retain"
    return returning.objects.filter { $0.kind == "persistentvolumes" }.compactMap { volume in
      guard let metadata = volume.metadata, metadata.isMessage else {
        return Finding(
          .error, code: "restore.unclaimed", what: "\(volume.key.name) cannot be read, so it is not put back",
          why: "if its claim is gone, Kubernetes runs its reclaim policy, which may delete the disk", fix: recreating)
      }
      guard let claim = volume.ties(.claim).first, returning.holds(claim) != true else { return nil }
      let state = returning.holds(claim) == nil ? "cannot be read" : "is gone, or was recreated"
      return Finding(
        metadata.keepsDisk ? .warning : .error, code: "restore.unclaimed",
        what: "\(volume.key.name) belongs to \(claim.name), which \(state)",
        why: metadata.keepsDisk
          ? "without that claim the volume is Released: its disk stays, and no other claim gets it"
          : "without that claim Kubernetes runs the volume's old reclaim policy, which deletes what is on the disk",
        fix: "bring the claim back too, with --only \(claim.name); or "
          + (metadata.keepsDisk ? "remove the volume's claimRef afterwards, with kubectl" : recreating))
    }
  }

  /// Claims whose volumes are gone, or belong to other claims by now.
  private var lostClaims: [Finding] {
    returning.objects.compactMap { claim in
      guard let volume = claim.ties(.volume).first else { return nil }
      let isGone = returning.holds(volume) == false
      let user = returning.metadata(at: volume)?.partner?.uid
      guard isGone || user != nil && user != claim.metadata?.uid else { return nil }
      let recreating = "delete the claim afterwards and recreate it, for an empty disk"
      return Finding(
        .warning, code: "restore.no-volume", what: "\(claim.key.name) comes back without its data, and will be Lost",
        why: "\(volume.name) " + (isGone ? "is gone, or is being deleted" : "belongs to another claim now"),
        fix: isGone ? "if the disk still exists, add --only \(volume.name); if not, \(recreating)" : recreating)
    }
  }

  private var withoutOwners: [Finding] {
    let objects = returning.objects.filter { $0.key.withoutOwners == true }
    guard !objects.isEmpty else { return [] }
    return [
      Finding(
        .warning, code: "restore.without-owners", what: "brought back without owners: \(Self.list(of: objects))",
        why: "the objects that owned them are not sure to be there, and Kubernetes deletes what has lost its owners",
        fix: "check afterwards that their controllers use them; they are no longer deleted with an owner")
    ]
  }

  /// Only the kube-apiserver can tell whether it still has the key. If it cannot decrypt one object, listing others of that kind
  /// fails as well (kubernetes/enhancements, KEP-3926).
  private var encrypted: [Finding] {
    let objects = returning.objects.filter { $0.encryption != nil }
    guard !objects.isEmpty else { return [] }
    let keys = Set(objects.compactMap(\.encryption)).sorted()
    return [
      Finding(
        .warning, code: "restore.encrypted", what: "some objects are encrypted with \(keys.joined(separator: ", "))",
        why: "if the kube-apiserver no longer has that key, it cannot read them, nor list others of their kind",
        fix: "check that the key is still in the file that --encryption-provider-config names"),
      Finding(
        .warning, code: "restore.unread", what: "brought back unread: \(Self.list(of: objects))",
        why:
          "they are encrypted, so nobody here knows their owners, accounts or volumes, or if they were being deleted",
        fix: "look at them afterwards with kubectl: Kubernetes deletes one whose owner or account is gone"),
    ]
  }
}

extension SelectedObjects.Reason {
  fileprivate var why: String {
    switch self {
    case .ofCluster: "Kubernetes makes such objects itself, and these say how things were"
    case .beingDeleted: "they were being deleted when the snapshot was taken, and would be deleted again"
    case .owned: "other objects own them: their controllers make them again where they are needed"
    case .unread: "they are encrypted, or cannot be read for another reason, and controllers make most of their kind"
    case .leased: "these keys were to end with a lease; put back, they would have none and stay forever"
    case .notText: "their keys are not text, so Kubernetes did not write them"
    }
  }

  fileprivate var fix: String {
    switch self {
    case .ofCluster, .notText: ""
    case .beingDeleted: "if you need them, use an earlier snapshot"
    case .owned, .unread: "to bring one back anyway, give its own name: --only KIND/NAMESPACE/NAME"
    case .leased: "let the program that wrote them write them again"
    }
  }
}
