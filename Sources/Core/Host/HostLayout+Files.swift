extension HostLayout {
  /// The file that lists the programs that Quorate has installed on the host.
  public var installedRecord: String { quorateFolder + "/installed.json" }

  /// The file that says how far a roll has come on the host, until it is done on all of them.
  var rollRecord: String { quorateFolder + "/roll" }

  /// The output of a roll's command, while it runs and if it fails.
  var rollLog: String { rollRecord + ".log" }

  /// The list of a pipeline's commands that are still to run after work that has begun.
  var owedCommands: String { quorateFolder + "/owed" }

  /// What `upkeep` remembers between its runs.
  var upkeepRecord: String { quorateFolder + "/upkeep.json" }

  /// The file that switches `upkeep` off. It says who did that, and why.
  var upkeepSwitch: String { quorateFolder + "/upkeep.off" }

  /// The files above, which come and go with the verbs that write them.
  var notes: [String] { [rollRecord, rollLog, owedCommands, upkeepRecord, upkeepSwitch] }

  /// The file that says which verb has begun work on the cluster and not finished it (``Reservation``).
  var reservation: String { quorateFolder + "/reserved.json" }
  /// Where a stage's files are kept before they are renamed into place.
  func stagingFolder(of stage: Stage.ID) -> String { quorateFolder + "/staged-" + stage.rawValue }
}
