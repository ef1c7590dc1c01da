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

  /// Starts it. Blocks for some milliseconds.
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
    let (input, output, errors) = (try Self.pipe(plugin), try Self.pipe(plugin), try Self.pipe(plugin))
    var descriptors = [input.read, output.write, errors.write]
    if let file { descriptors.append(file) }
    var environment = PluginProcess.environment(for: nil)
    environment[Self.folderVariable] = Self.folder(of: path)
    var streams: OwnedDescriptor?
    if takesStreams {
      let (ours, theirs) = try Self.socket(plugin)
      streams = ours
      environment[Self.streamsVariable] = "\(descriptors.count)"
      descriptors.append(theirs)
    }
    process = try PluginProcess(
      program: program,
      arguments: [PluginHostProgram.argument]
        + ExecutableOrder(
          parent: getpid(), path: file == nil ? path : "/proc/self/fd/3", memoryBytes: limits.memoryBytes,
          openFiles: limits.openFiles, mayStartPrograms: limits.mayStartPrograms,
          mayGainPrivileges: limits.mayGainPrivileges
        ).arguments, descriptors: descriptors, environment: environment, plugin: plugin)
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

  private static func pipe(_ plugin: String) throws(PluginFault) -> (read: OwnedDescriptor, write: OwnedDescriptor) {
    var ends: [Int32] = [-1, -1]
    guard pipe2(&ends, O_CLOEXEC) == 0 else {
      throw PluginFault(plugin: plugin, .notStarted(why: String(cString: strerror(errno))))
    }
    return (OwnedDescriptor(owning: ends[0]), OwnedDescriptor(owning: ends[1]))
  }

  private static func socket(_ plugin: String) throws(PluginFault) -> (ours: OwnedDescriptor, theirs: OwnedDescriptor) {
    var ends: [Int32] = [-1, -1]
    let failure = quorate_socket_pair(&ends)
    guard failure == 0 else { throw PluginFault(plugin: plugin, .notStarted(why: String(cString: strerror(failure)))) }
    return (OwnedDescriptor(owning: ends[0]), OwnedDescriptor(owning: ends[1]))
  }
}

/// The command line of `quorate plugin-host` that makes it an executable.
struct ExecutableOrder: Sendable, Hashable {
  /// The number of the process that it ends with.
  var parent: Int32
  /// The executable.
  var path: String
  /// The most memory that the process may map, in bytes; 0: no limit.
  var memoryBytes: UInt64
  /// The most descriptors that it may have open; 0: no limit.
  var openFiles: UInt64
  /// Whether it may start programs.
  var mayStartPrograms: Bool
  /// Whether it and those may act as another user.
  var mayGainPrivileges: Bool

  /// Makes an order.
  init(
    parent: Int32, path: String, memoryBytes: UInt64, openFiles: UInt64, mayStartPrograms: Bool,
    mayGainPrivileges: Bool = false
  ) {
    self.parent = parent
    self.path = path
    self.memoryBytes = memoryBytes
    self.openFiles = openFiles
    self.mayStartPrograms = mayStartPrograms
    self.mayGainPrivileges = mayGainPrivileges
  }

  /// Reads an order; nil if the arguments are not one.
  init?(_ arguments: some Collection<String>) {
    let words = Array(arguments)
    guard words.count == 6, words[0] == "execute", let parent = Int32(words[1]), let memory = UInt64(words[2]),
      let files = UInt64(words[3])
    else { return nil }
    self.init(
      parent: parent, path: words[5], memoryBytes: memory, openFiles: files, mayStartPrograms: words[4] != "alone",
      mayGainPrivileges: words[4] == "privileged")
  }

  /// The arguments after `plugin-host`.
  var arguments: [String] {
    let programs = !mayStartPrograms ? "alone" : mayGainPrivileges ? "privileged" : "programs"
    return ["execute", "\(parent)", "\(memoryBytes)", "\(openFiles)", programs, path]
  }
}
