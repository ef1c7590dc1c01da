internal import QuoratePlan

/// The policy of `quorate upkeep`.
extension SpecAssembly {
  mutating func upkeep(of content: SettingsValue) -> UpkeepPolicy? {
    guard content.object != nil else { return nil }
    if content.object?.isEmpty == true, positions["spec.upkeep"] != nil, !lacksKeys {
      findings.error(
        "upkeep", at: place("spec.upkeep"), "`spec.upkeep` is empty", why: "only the tasks that it names are done",
        fix: "name some: `{backupEvery: 6h, renew: true}`")
    }
    var policy = UpkeepPolicy()
    policy.backupSeconds = age("backupEvery", in: content, at: "spec.upkeep")
    policy.proofSeconds = age("proveEvery", in: content, at: "spec.upkeep")
    (policy.encrypt, policy.decrypt) = (program("encrypt", in: content), program("decrypt", in: content))
    policy.renews = content["renew"].boolean ?? false
    policy.retries = content["retries"].integer ?? policy.retries
    policy.closing = closingCommands(of: content, at: "spec.upkeep")
    if let counts = content["keep"].object {
      var keep = UpkeepPolicy.Keep()
      keep.latest = counts["latest"]?.integer ?? 1
      (keep.hourly, keep.daily) = (counts["hourly"]?.integer ?? 0, counts["daily"]?.integer ?? 0)
      (keep.weekly, keep.monthly) = (counts["weekly"]?.integer ?? 0, counts["monthly"]?.integer ?? 0)
      policy.keep = keep
      if positions["spec.upkeep.keep"] != nil, counts.isEmpty, !lacksKeys {
        reject("keep", "is empty", why: "only the latest snapshot would stay", fix: "say how many stay: `{latest: 28}`")
      }
    }
    policy.defragmentation = content["defrag"].object.map { _ in defragmentation(of: content["defrag"]) }
    for key in ["keep", "encrypt"] where content[key] != .null && positions["spec.upkeep.backupEvery"] == nil {
      reject(key, "has no effect", why: "no snapshot is taken", fix: "add `backupEvery: 6h`, or remove it")
    }
    if policy.encrypt != nil, policy.proofSeconds != nil, content["decrypt"] == .null {
      reject(
        "proveEvery", "needs `decrypt`", why: "the snapshots are encrypted", fix: "add the program that decrypts them")
    }
    return policy
  }

  private mutating func defragmentation(of content: SettingsValue) -> UpkeepPolicy.Defragmentation {
    var rule = UpkeepPolicy.Defragmentation()
    rule.unusedPercent = content["unusedPercent"].integer ?? rule.unusedPercent
    rule.quotaPercent = content["quotaPercent"].integer ?? rule.quotaPercent
    rule.minimumBytes = content["minimumMiB"].integer.map { Int64($0) << 20 } ?? rule.minimumBytes
    rule.window = content["window"].string.flatMap(DailyWindow.init)
    if let text = content["window"].string, rule.window == nil {
      reject(
        "defrag.window", "is \(shown(text)), which is not a time window", fix: "write two times in UTC: `02:00-05:00`")
    }
    return rule
  }

  private mutating func program(_ key: String, in content: SettingsValue) -> [String]? {
    guard let words = content[key].list?.compactMap(\.string) else { return nil }
    if words.isEmpty { reject(key, "is empty", fix: "write a program and its arguments, or remove it") }
    return words
  }

  private mutating func reject(_ key: String, _ fault: String, why: String = "", fix: String) {
    let path = "spec.upkeep.\(key)"
    findings.error("upkeep", at: place(path), "`\(path)` \(fault)", why: why, fix: fix)
  }
}
