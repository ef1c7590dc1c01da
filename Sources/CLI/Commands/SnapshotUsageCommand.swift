internal import ArgumentParser
internal import QuorateBundle

/// `quorate snapshot usage`: what fills the database.
struct SnapshotUsageCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "usage", abstract: "Shows what fills the database: by kind, by namespace, and the largest objects.",
    discussion: """
      Without a snapshot, it takes one and removes it afterwards. That works while NOSPACE is active, and needs no API \
      server. No value is ever shown.
      """)

  @Argument(help: "A snapshot: a file, s3://BUCKET/FOLDER/NAME, or a name in the store. The default is the cluster.")
  var file: String?

  @Option(name: .long, help: ArgumentHelp("How many lines each list has, at most 20.", valueName: "count"))
  var top = 10

  @Option(name: .long, help: "What the keys of objects begin with: kube-apiserver's --etcd-prefix.")
  var prefix = "/registry"

  @Option(name: .long, help: "A program, with its arguments, that decrypts the file.")
  var through: String?

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions
  @OptionGroup var storing: StoreOptions

  func validate() throws {
    if !(1...SnapshotUsage.listed).contains(top) { throw ValidationError("--top takes 1 to \(SnapshotUsage.listed).") }
    if file == nil, through != nil || storing.store != nil {
      throw ValidationError("--through and --store are about a snapshot: name it too.")
    }
  }

  func run() async throws {
    let console = outputOptions.begin("snapshot usage")
    var snapshot = file.map { SnapshotReference($0, store: storing.store) }
    let cluster =
      try snapshot.map { try configuration.loadIfAny(console, readsDefault: $0.needsStore) }
      ?? configuration.load(console)
    let usage = try await Invocation(cluster, console, connection).call(summarizes: true) { cluster in
      snapshot?.through = try CommandWords.through(through)
      return try await cluster.snapshotUsage(snapshot, prefix: prefix)
    }
    let lists = [
      ("kind", usage.kinds), ("namespace", usage.namespaces), ("largest", usage.largest),
      ("rewritten", usage.mostRewritten),
    ]
    if console.format == .json { showObjects(usage, lists, console) } else { showTables(usage, lists, console) }
  }

  private func showObjects(_ usage: SnapshotUsage, _ lists: [(String, [SnapshotUsage.Share])], _ console: Console) {
    for (list, shares) in lists {
      for share in shares.prefix(top) {
        console.object(
          "share",
          [
            ("list", .string(list)), ("name", .string(share.name)), ("keys", .integer(Int(share.keys))),
            ("liveBytes", .integer(Int(share.liveBytes))), ("historyBytes", .integer(Int(share.historyBytes))),
            ("versions", .integer(Int(share.changes))),
          ])
      }
    }
    console.object(
      "summary",
      [
        ("bytes", .integer(Int(usage.fileBytes))), ("keys", .integer(Int(usage.total.keys))),
        ("liveBytes", .integer(Int(usage.total.liveBytes))), ("historyBytes", .integer(Int(usage.total.historyBytes))),
        ("freeBytes", .integer(Int(usage.freeBytes))),
      ])
  }

  private func showTables(_ usage: SnapshotUsage, _ lists: [(String, [SnapshotUsage.Share])], _ console: Console) {
    console.result("The database has \(usage.fileBytes.shareText):")
    Table(rows: [
      [
        "live", usage.total.liveBytes.shareText,
        "\(usage.total.keys) \(usage.total.keys == 1 ? "key with its value" : "keys with their values")",
      ],
      ["history", usage.total.historyBytes.shareText, "earlier values; a compaction drops them"],
      ["free", usage.freeBytes.shareText, "unused pages and overhead; a defragmentation frees most"],
    ]).show(console)
    let titles = ["by kind", "by namespace", "largest objects", "most rewritten objects"]
    for (title, (_, shares)) in zip(titles, lists) where !shares.isEmpty {
      console.result("")
      let rows = shares.prefix(top).map { share in
        [share.liveBytes, share.historyBytes].map { $0 == 0 ? "-" : $0.shareText }
          + ["\(share.keys)", "\(share.changes)", HostWords.printable(share.name)]
      }
      Table(rows: [["live", "history", "keys", "versions", console.styled(title, .bold)]] + rows).show(console)
    }
  }
}
