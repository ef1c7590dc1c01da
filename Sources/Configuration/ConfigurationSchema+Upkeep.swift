internal import QuoratePlan

extension ConfigurationSchema {
  /// Whether the keys of a mapping may not be left empty. In upkeep, an absent key means no backups, no encryption or no
  /// time window, and a forgotten value must not.
  static func needsValues(in path: String) -> Bool {
    ["spec.upkeep", "spec.upkeep.keep", "spec.upkeep.defrag"].contains(path)
  }

  /// The keys of `spec.upkeep`.
  var upkeep: SchemaObject {
    let words = SchemaType.list(of: .scalar(form: TextForm.text))
    return SchemaObject(
      [
        SchemaKey("backupEvery", .duration, example: "6h", "Takes a snapshot if the last one is this old."),
        SchemaKey("proveEvery", .duration, example: "24h", "Proves the latest snapshot if the last proof is this old."),
        SchemaKey(
          "keep", .object(keep), example: "{latest: 28, daily: 14}",
          "Removes other snapshots after each new one, as `quorate snapshot prune` does."),
        SchemaKey(
          "encrypt", words, example: "[age, -R, /etc/quorate/recipients]", "A program that snapshots go through."),
        SchemaKey(
          "decrypt", words, example: "[age, -d, -i, /etc/quorate/key]", "The program that undoes it for a proof."),
        SchemaKey("renew", .boolean, default: "false", "Renews certificates that are due, on control-plane nodes too."),
        SchemaKey("defrag", .object(defragmentation), example: "{window: 02:00-05:00}", "Defragments by this rule."),
        SchemaKey(
          "retries", .integer(minimum: 1, maximum: 100), default: "\(UpkeepPolicy().retries)",
          "How often a renewal or a defragmentation may fail within 24 hours."),
      ] + closingKeys)
  }

  private var keep: SchemaObject {
    let count = SchemaType.integer(minimum: 1, maximum: 100_000)
    return SchemaObject(
      [SchemaKey("latest", count, default: "1", "How many of the latest snapshots stay.")]
        + [("hourly", "hours"), ("daily", "days"), ("weekly", "weeks"), ("monthly", "months")].map {
          SchemaKey($0, count, "For how many \($1) the last snapshot of each stays.")
        })
  }

  private var defragmentation: SchemaObject {
    let usual = UpkeepPolicy.Defragmentation()
    return SchemaObject([
      SchemaKey(
        "window", .string(form: TextForm.text), default: "any time", example: "02:00-05:00",
        "The time of day, in UTC, at which a routine defragmentation may begin."),
      SchemaKey(
        "unusedPercent", .integer(minimum: 10, maximum: 99), default: "\(usual.unusedPercent)",
        "It is due if this much of a member's database is unused."),
      SchemaKey(
        "minimumMiB", .integer(minimum: 1, maximum: 1 << 20), default: "\(usual.minimumBytes >> 20)",
        "A smaller database is left alone, unless it is near its quota."),
      SchemaKey(
        "quotaPercent", .integer(minimum: 10, maximum: 99), default: "\(usual.quotaPercent)",
        "From this share of the quota on, it does not wait for the window, and drops the history if that is needed."),
    ])
  }
}
