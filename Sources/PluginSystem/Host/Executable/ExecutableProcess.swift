internal import CPluginProcess
internal import Glibc
internal import QuorateContracts
internal import QuoratePluginMessages

/// The process of an executable, and our ends of its standard input, output and error.
struct ExecutableProcess: Sendable {
  let process: PluginProcess
  let input: OwnedDescriptor
  let output: OwnedDescriptor
  let errors: OwnedDescriptor
  /// Our end of the socket that descriptors are passed through; nil: it is given none.
  let streams: OwnedDescriptor?

  /// Starts it. Blocks for a few milliseconds.
  ///
  /// - Parameters:
  ///   - path: The executable.
  ///   - file: The executable opened, if the file that was checked must be the one started; nil: the path is opened.
  ///   - limits: What the process may do.
  ///   - program: This program, which limits itself and then becomes the executable.
  ///   - takesStreams: Whether it is given descriptors.
  ///   - plugin: The plugin's name, for errors.
  init(
    path: String, file: OwnedDescriptor?, limits: ChildCarrier.Limits, program: String, takesStreams: Bool,
    plugin: String
  ) throws(PluginFault) {
    let input = try OwnedDescriptor.pipe(for: plugin)
    let (output, errors) = (try OwnedDescriptor.pipe(for: plugin), try OwnedDescriptor.pipe(for: plugin))
    var descriptors = [input.read, output.write, errors.write]
    if let file { descriptors.append(file) }
    var environment = PluginProcess.environment(for: nil)
    environment[Self.folderVariable] = Self.folder(of: path)
    var streams: OwnedDescriptor?
    if takesStreams {
      let (ours, theirs) = try OwnedDescriptor.socketPair(for: plugin)
      streams = ours
      environment[Self.streamsVariable] = "\(descriptors.count)"
      descriptors.append(theirs)
    }
    let order = ExecRequest(
      parent: getpid(), path: file == nil ? path : "/proc/self/fd/3", limits: ProcessLimits(limits))
    process = try PluginProcess(
      program: program, arguments: [PluginHostProgram.argument] + order.arguments, descriptors: descriptors,
      environment: environment, plugin: plugin)
    self.input = input.write
    self.output = output.read
    self.errors = errors.read
    self.streams = streams
  }

  /// Where an executable finds its own files: its name only leads to an open file.
  private static let folderVariable = "QUORATE_PLUGIN_FOLDER"
  /// The number of the socket that descriptors come through.
  private static let streamsVariable = "QUORATE_PLUGIN_STREAMS"

  /// The folder of a file, with links resolved.
  private static func folder(of path: String) -> String {
    let real = realpath(path, nil)
    defer { free(real) }
    let file = real.map { String(cString: $0) } ?? path
    let folder = file.lastIndex(of: "/").map { String(file[..<$0]) } ?? "."
    return folder.isEmpty ? "/" : folder
  }

}

/// The command line of `quorate plugin-host` that makes it an executable.
struct ExecRequest: Sendable {
  /// The number of the process that it ends with.
  var parent: Int32
  /// The executable.
  var path: String
  var limits: ProcessLimits
}

extension ExecRequest {

  /// Reads an order; nil if the arguments are not one.
  init?(_ arguments: some Collection<String>) {
    let words = Array(arguments)
    guard words.count == 6, words[0] == "execute", let parent = Int32(words[1]), let memory = UInt64(words[2]),
      let files = UInt64(words[3])
    else { return nil }
    let limits = ProcessLimits(
      memoryBytes: memory, openFiles: files, mayStartPrograms: words[4] != "alone",
      mayGainPrivileges: words[4] == "privileged")
    self.init(parent: parent, path: words[5], limits: limits)
  }

  /// The arguments after `plugin-host`.
  var arguments: [String] {
    let programs = !limits.mayStartPrograms ? "alone" : limits.mayGainPrivileges ? "privileged" : "programs"
    return ["execute", "\(parent)", "\(limits.memoryBytes)", "\(limits.openFiles)", programs, path]
  }
}
