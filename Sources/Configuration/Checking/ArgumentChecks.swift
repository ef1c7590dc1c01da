internal import QuoratePlan

/// Extra arguments for etcd.
extension SpecAssembly {
  /// The arguments of a mapping, in written order, with a finding for each invalid one.
  mutating func checkedArguments(_ value: SettingsValue, at path: String, dataFolderKey: String) -> [EtcdArgument] {
    let names = (value.object ?? [:]).keys.map { name in
      (name: name, place: positions.keys[ConfigurationPositions.path(path, name)])
    }
    let ordered = names.sorted {
      ($0.place?.line ?? 0, $0.place?.column ?? 0, $0.name) < ($1.place?.line ?? 0, $1.place?.column ?? 0, $1.name)
    }
    let all = ordered.map { EtcdArgument(name: $0.name, value: value[$0.name].string ?? "") }
    var arguments: [EtcdArgument] = []
    var seen: [String: SourcePosition?] = [:]
    for (name, place) in ordered {
      let bare = String(name.drop { $0 == "-" }.prefix { $0 != "=" })
      if let earlier = seen[bare] {
        findings.error(
          "etcd.repeated-argument", at: place, "`\(path)` sets \(shown(bare)) twice",
          why: earlier.map { "it is already in line \($0.line)" } ?? "", fix: "remove one of them")
        continue
      }
      seen[bare] = place
      guard isFlagName(name, at: path, place: place) else { continue }
      let isSwitchedOn = bare == "enable-grpc-gateway" && value[name].string.flatMap(EtcdFlagValue.boolean) != false
      if let managed = ManagedFlag.all[bare], !isSwitchedOn {
        findings.error(
          "etcd.managed-flag", at: place,
          managed.flag == bare
            ? "`\(path)` sets `\(bare)`, but Quorate manages `--\(bare)` itself"
            : "`\(path)` sets `\(bare)`, which conflicts with `--\(managed.flag)`, which Quorate manages",
          why: managed.why, fix: managed.fix(dataFolderKey: dataFolderKey))
        continue
      }
      if name == "wal-dir" {
        findings.warning(
          "etcd.wal-dir", at: place, "`\(path)` sets `wal-dir`, a folder that Quorate does not know about",
          why: "it is not mounted into a static pod, kept, or read when a member is created",
          fix: "leave the log in the data folder, or mount that folder yourself")
      }
      let inner = ConfigurationPositions.path(path, name)
      guard let text = value[name].string else {
        if case .null = value[name] {
          findings.error(
            "missing-value", at: positions[inner], "`\(inner)` has no value",
            why: "every flag is written as `--\(bare)=VALUE`",
            fix: "write the value; an empty one is `\"\"`")
        }
        continue
      }
      checkURLs(text, of: bare, at: inner)
      let argument = EtcdArgument(name: name, value: text)
      if var fault = EtcdFlagFault.of(argument, for: startingEtcd, besides: all) {
        if fault.kind == .value, pathsFromFiles.contains(inner) {
          fault.what = "the value that `\(inner)` gets from a file is not one that etcd accepts"
          fault.fix = "correct the file, or name another one"
        }
        report(fault, at: fault.kind == .name ? place : positions[inner])
      }
      arguments.append(argument)
    }
    checkPairs(arguments, at: path)
    return arguments
  }

  /// The etcd that the members start with, as far as the configuration decides it: if the hosts' own program is
  /// started, the Kubernetes version says nothing about it.
  var startingEtcd: Version? {
    let spec = value["spec"]
    if let version = spec["etcd"]["version"].string.flatMap(Version.init) { return version }
    if let tag = spec["etcd"]["imageTag"].string { return Version(tag) }
    let writer = spec["manifestWriter"]["plugin"].string ?? DefaultPlugin.manifestWriter
    guard schema.plugins(of: .manifestWriter).first(where: { $0.id == writer })?.manifestForm == .staticPod else {
      return nil
    }
    return spec["kubernetesVersion"].string.flatMap(Version.init).flatMap(KubernetesRelease.init)?.etcdVersion
  }

  /// Values that etcd compares with each other; a host's own ones with the cluster's.
  private mutating func checkPairs(_ own: [EtcdArgument], at path: String) {
    let shared = (value["spec"]["etcd"]["extraArgs"].object ?? [:]).compactMap { name, value in
      value.string.map { EtcdArgument(name: name, value: $0) }
    }
    for (flags, fault) in EtcdFlagFault.ofPairs(
      in: shared.filter { old in !own.contains { $0.name == old.name } } + own)
    {
      let places = flags.compactMap { positions[ConfigurationPositions.path(path, $0)] }
      if let place = places.first { report(fault, at: place) }
    }
  }

  private mutating func report(_ fault: EtcdFlagFault, at place: SourcePosition?) {
    findings.add(
      Finding(
        fault.isCertain ? .error : .warning, code: "config." + fault.kind.rawValue, position: place,
        what: fault.what,
        why: fault.why, fix: fault.fix))
  }

  private mutating func isFlagName(_ name: String, at path: String, place: SourcePosition?) -> Bool {
    let bare = String(name.drop { $0 == "-" })
    if let equals = bare.firstIndex(of: "=") {
      findings.error(
        "etcd.argument-name", at: place, "`\(path)` has the key \(shown(name)), with `=` in it",
        why: "a flag's name and its value are written separately here",
        fix: "write `\(bare[..<equals]): \(shown(String(bare[bare.index(after: equals)...])).dropFirst().dropLast())`")
      return false
    }
    if bare != name {
      findings.error(
        "etcd.argument-name", at: place, "`\(path)` has the key \(shown(name)), with dashes before the flag's name",
        why: "Quorate writes them", fix: "write \(shown(bare))")
      return false
    }
    let isPlain = name.allSatisfy { $0.isASCIIAlphanumeric && !$0.isUppercase || $0 == "-" }
    guard isPlain, !name.isEmpty, name.count <= 100 else {
      findings.error(
        "etcd.argument-name", at: place, "`\(path)` has the key \(shown(name)), which is not the name of an etcd flag",
        why: "it consists of a-z, 0-9 and `-`", fix: "write the flag's name, as `etcd --help` shows it")
      return false
    }
    return true
  }

  /// etcd takes several URLs with commas between them.
  private mutating func checkURLs(_ text: String, of flag: String, at path: String) {
    guard flag.hasSuffix("-urls") || flag.hasSuffix("-url"), !pathsFromFiles.contains(path) else { return }
    for url in text.split(separator: ",", omittingEmptySubsequences: false) {
      guard let fault = AddressCheck.url(String(url)) else { continue }
      findings.error(
        fault.code, at: place(path), "`\(path)` has \(shown(String(url))), \(fault.what)", why: fault.why,
        fix: fault.fix)
    }
  }
}
