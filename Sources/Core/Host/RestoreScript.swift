/// What is done on a host with etcd's own tools (`restore.sh`): restoring, and defragmenting a stopped member.
package enum RestoreScript {
  /// Its text, as it is written to a host.
  static let bytes = PackageResources.restore_sh

  /// The command that runs one of its verbs on this machine.
  ///
  /// - Parameters:
  ///   - folder: What stands for etcd's data folder. The restored data is then in `quorate-restore-ID` there.
  ///   - id: The restore's id.
  ///   - arguments: The verb's own.
  package static func words(_ verb: String, _ folder: String, _ id: String, _ arguments: [String]) -> [String] {
    ["sh", "-c", String(decoding: bytes, as: UTF8.self), "restore.sh", verb, folder, id] + arguments
  }

  /// Runs one of the verbs that change nothing. The script is passed as an argument, so nothing is written on the host
  /// for it.
  static func looking(
    _ verb: String, _ layout: HostLayout, _ arguments: [String] = [], timeoutSeconds: Int = 60
  ) -> HostCommand {
    command(verb, layout, arguments, timeoutSeconds: timeoutSeconds, summary: "\(verb) at \(layout.dataFolder)")
  }

  /// Runs a verb that belongs to no restore, in the same way.
  static func command(
    _ verb: String, _ layout: HostLayout, _ arguments: [String], timeoutSeconds: Int, summary: String
  ) -> HostCommand {
    HostCommand(
      inline.words + [verb, layout.dataFolder, "00000000"] + arguments, timeoutSeconds: timeoutSeconds, summary: summary
    )
  }

  private static let inline = InlineScript(bytes)
}
