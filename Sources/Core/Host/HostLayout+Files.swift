extension HostLayout {
  /// The file that lists the programs that Quorate has installed on the host.
  public var installedRecord: String { quorateFolder + "/installed.json" }

  /// The file that says how far a roll has come on the host, until it is done on all of them.
  var rollRecord: String { quorateFolder + "/roll" }

  /// Where a stage's files are kept before they are renamed into place.
  func stagingFolder(of stage: Stage.ID) -> String { quorateFolder + "/staged-" + stage.rawValue }
}
