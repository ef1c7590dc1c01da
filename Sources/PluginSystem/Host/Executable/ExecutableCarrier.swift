internal import Glibc
public import QuorateContracts
public import QuoratePluginMessages
internal import Synchronization

/// A plugin that is a program of its own, in any language: JSON lines on its standard input and output. It can be of every
/// kind but a transport, which answers with file descriptors.
public final class ExecutableCarrier: PluginCarrier {
  /// The identity that the plugin reports.
  public let identity: PluginIdentity
  private let connection: Connection

  /// Starts an executable, and asks it who it is.
  ///
  /// - Parameters:
  ///   - file: The executable; opened, if the file that was checked must be the one started.
  ///   - kind: The kind to run it as.
  ///   - hostVersion: The version of Quorate.
  ///   - limits: What the process may do.
  ///   - program: The program to run as `quorate plugin-host`; this program.
  ///   - secrets: The source of secrets that the plugin asks for; nil: there are none.
  ///   - log: Receives the plugin's log lines, on any thread.
  public static func start(
    executable file: PluginFile, kind: PluginKind, hostVersion: String, limits: ChildCarrier.Limits = .init(),
    program: String = "/proc/self/exe", secrets: (any SecretSource)? = nil,
    log: @escaping @Sendable (PluginLogLine) -> Void
  ) async throws(PluginFault) -> ExecutableCarrier {
    let name = file.name
    guard kind != .transport else {
      throw PluginFault(
        plugin: name,
        .notStarted(why: "a transport answers with file descriptors, so it must be a library, not an executable"))
    }
    let child = try await PluginFault.onThread(of: name) { () throws(PluginFault) in
      try ExecutableProcess(
        path: file.path, file: file.descriptor, limits: limits, program: program, takesStreams: kind == .snapshotStore,
        plugin: name)
    }
    let connection = Connection(
      child, plugin: name, kind: kind, mayStartPrograms: limits.mayStartPrograms, secrets: secrets, log)
    // Not `child` itself: it has our end of the input, which the writer alone may keep open.
    guard
      DetachedThread.start({ [output = child.output, errors = child.errors] in connection.listen(output, errors, log) })
    else {
      child.process.kill()
      _ = child.process.reap(within: .zero)
      throw PluginFault(plugin: name, .noThreads)
    }
    do throws(PluginFault) {
      let identity = try await describe(connection, name, kind, hostVersion, limits.loading)
      connection.pending.name = identity.id
      return ExecutableCarrier(identity: identity, connection: connection)
    } catch {
      // Nothing is left of a plugin that does not fit.
      child.process.kill()
      throw error
    }
  }

  private init(identity: PluginIdentity, connection: Connection) {
    self.identity = identity
    self.connection = connection
  }

  // Closing its input makes it exit; the reader thread then reaps it.
  deinit { connection.writer.close() }

  /// Whether it may start programs.
  public var mayStartPrograms: Bool { connection.mayStartPrograms }

  /// The number of its process.
  public var processID: Int32 { connection.process.id }

  /// Calls a function of the plugin.
  public func call(
    _ function: String, _ message: PluginMessage, deadline: Duration?
  ) async throws(PluginFault) -> CarriedReply {
    try await connection.call(function, message, deadline: deadline)
  }

  /// Fails all calls and kills the plugin's process.
  public func end(_ fault: PluginFault) {
    connection.pending.end(fault, call: 0)
    connection.process.kill()
  }

  /// Asks the plugin's process to exit, and kills it after five seconds.
  public func close() async {
    connection.pending.end(PluginFault(plugin: identity.id, .closed))
    connection.writer.close()
    _ = await DetachedThread.value { [connection] in connection.process.awaitReaped(within: PluginLimits.grace) }
  }

  private static func describe(
    _ connection: Connection, _ name: String, _ kind: PluginKind, _ hostVersion: String, _ time: Duration
  ) async throws(PluginFault) -> PluginIdentity {
    let function = PluginFunction<HostDescription, PluginDescription>.describe.name
    let question = try Self.message(HostDescription(quorate: hostVersion, kind: kind), name)
    let reply: CarriedReply
    do throws(PluginFault) { reply = try await connection.call(function, question, deadline: time) } catch {
      // If it exited before the call was sent, report that exit.
      guard case .ended(let earlier) = error.kind else { throw error }
      var fault = earlier
      (fault.plugin, fault.call) = (name, function)
      throw fault
    }
    let description: PluginDescription
    do throws(MessageFault) {
      guard reply.status == .ok else { throw MessageFault("it does not identify itself") }
      description = try reply.message.value()
    } catch { throw PluginFault(plugin: name, call: function, .garbage(why: error.why)) }
    return try PluginIdentity(description, plugin: name, kind: kind, hostVersion: hostVersion)
  }

  private static func message(_ value: HostDescription, _ name: String) throws(PluginFault) -> PluginMessage {
    do throws(MessageFault) { return try PluginMessage(value) } catch {
      throw PluginFault(plugin: name, .notStarted(why: error.why))
    }
  }
}

extension PluginIdentity {
  /// Checks an executable's description, as ``DescriptorReader`` checks a library's descriptor.
  init(
    _ description: PluginDescription, plugin: String, kind: PluginKind, hostVersion: String
  ) throws(PluginFault) {
    let host = DescriptorReader(library: plugin, hostVersion: hostVersion)
    var wrong = host.mismatches(
      id: description.id, version: description.version, lowestHost: description.lowestHost)
    let numbers = description.abi.split(separator: ".").map { Int($0) }
    if numbers.count != 2 || numbers.contains(nil) || numbers[0] != DescriptorReader.major {
      wrong.insert(
        FieldMismatch("abi", expected: "\(DescriptorReader.major).x", found: "`\(description.abi.prefix(16))`"), at: 0)
    }
    let kinds = description.kinds.compactMap { PluginKind(rawValue: $0) }
    if !kinds.contains(kind) {
      let has = description.kinds.joined(separator: ", ")
      wrong.append(FieldMismatch("kinds", expected: kind.rawValue, found: has.isEmpty ? "none" : has))
    }
    guard wrong.isEmpty, let major = numbers[0], let minor = numbers[1] else {
      throw PluginFault(plugin: plugin, .incompatible(wrong))
    }
    self.init(
      id: description.id, version: description.version, summary: description.summary,
      lowestHost: description.lowestHost, kinds: kinds, abiMajor: major, abiMinor: minor)
  }
}
