internal import Glibc
public import QuorateContracts
internal import QuoratePluginMessages
internal import Synchronization

/// An external transport. Bytes and secrets of a command's input go with the question; large input, and all output,
/// goes through descriptors lent to the plugin.
public final class RemoteTransport: Transport {
  /// More bytes than this go through a descriptor.
  private static let largestPart = 4 << 20

  private let plugin: RemotePlugin
  private let names = Mutex<[ConnectionHandle: String]>([:])

  /// Creates a transport of a plugin.
  public init(_ plugin: RemotePlugin) { self.plugin = plugin }

  /// Asks for a connection.
  public func open(_ request: OpenRequest) async throws(TransportError) -> OpenReply {
    let reply = try await ask(.transportOpen, request, request.name, deadline: plugin.deadline)
    let other = names.withLock { names -> String? in
      if let other = names[reply.connection] { return other }
      names[reply.connection] = request.name
      return nil
    }
    if let other {
      // A call for one of them could end up on either host.
      throw TransportError(
        .internal, host: request.name,
        why: "the plugin \(plugin.name) gave the connection to \(request.name) the number of the one to \(other)",
        fix: "report this to the plugin's author")
    }
    return reply
  }

  /// Asks for a command to be run.
  public func run(_ request: RunRequest, on connection: ConnectionHandle) async throws(TransportError) -> RunReply {
    let host = try name(of: connection)
    let input = try parts(of: request.input, host)
    let deadline = request.timeoutSeconds.map { Duration.seconds(max(0, min($0, 1e9))) + plugin.deadline }
    func question(_ output: OwnedDescriptor) -> RunQuestion {
      RunQuestion(
        connection, command: request.command.text, input: input, output: output, errorLimit: request.errorLimit,
        timeoutSeconds: request.timeoutSeconds, elevated: request.elevated)
    }
    switch request.output {
    case .descriptor(let number):
      guard let output = OwnedDescriptor(duplicating: number) else { throw .noDescriptors(host: host) }
      let answer = try await ask(.transportRun, question(output), host, deadline: deadline)
      return RunReply(status: answer.status, errorOutput: answer.errorOutput)
    case .collected(let limit):
      guard let collector = OutputCollector(limit: limit) else { throw .noDescriptors(host: host) }
      let run = question(collector.takeWriteEnd())
      let outcome = await collector.collect { () async throws(TransportError) in
        try await self.ask(.transportRun, run, host, deadline: deadline)
      }
      guard let (result, collected) = outcome else { throw .noThreads(host: host) }
      if collected.isTooLarge { throw .outputTooLarge(host: host) }
      let answer = try result.get()
      return RunReply(status: answer.status, output: collected.bytes, errorOutput: answer.errorOutput)
    }
  }

  /// Asks for a stream.
  public func stream(to target: StreamTarget, on connection: ConnectionHandle) async throws(TransportError) -> Int32 {
    let name = try name(of: connection)
    let (host, port, _) = target.parts
    let answer = try await ask(
      .transportStream, StreamQuestion(connection, host: host, port: port), name, deadline: plugin.deadline)
    let number = withExtendedLifetime(answer) { fcntl(answer.stream.number, F_DUPFD_CLOEXEC, 3) }
    guard number >= 0 else { throw .noDescriptors(host: name) }
    return number
  }

  /// Closes a connection.
  public func close(_ connection: ConnectionHandle) async {
    guard let name = names.withLock({ $0.removeValue(forKey: connection) }) else { return }
    _ = try? await ask(.transportClose, ConnectionQuestion(connection), name, deadline: plugin.deadline)
  }

  /// Shuts down the transport and stops the plugin.
  public func shutdown() async {
    guard plugin.isStarted else { return }
    _ = try? await ask(.transportShutdown, NoAnswer(), "", deadline: .seconds(10))
    await plugin.close()
  }

  private func name(of connection: ConnectionHandle) throws(TransportError) -> String {
    guard let name = names.withLock({ $0[connection] }) else { throw .unknownHandle }
    return name
  }

  private func ask<Question, Answer>(
    _ function: PluginFunction<Question, Answer>, _ question: Question, _ host: String, deadline: Duration?
  ) async throws(TransportError) -> Answer {
    do throws(RemotePlugin.CallFailure) {
      return try await plugin.ask(function, question, deadline: deadline)
    } catch {
      switch error {
      case .unusable(let error): throw TransportError(.internal, host: host, why: error.why, fix: error.fix)
      case .said(let failure):
        let code = failure.code.flatMap { TransportError.Code(rawValue: $0) } ?? .internal
        throw TransportError(code, host: host, why: failure.why, fix: failure.fix)
      case .fault(let fault):
        if case .cancelled = fault.kind { throw .cancelled(host: host) }
        throw TransportError(.internal, host: host, why: "\(fault)", fix: fault.fix)
      }
    }
  }

  private func parts(of input: [InputPart], _ host: String) throws(TransportError) -> [RunQuestion.Part] {
    var parts: [RunQuestion.Part] = []
    for part in input {
      switch part {
      case .bytes(let bytes) where bytes.count > Self.largestPart:
        guard let file = OwnedDescriptor(holding: bytes) else { throw .noDescriptors(host: host) }
        parts.append(.descriptor(file))
      case .bytes(let bytes): parts.append(.bytes(bytes))
      case .secret(let secret):
        // A single secret has a size limit; several in a row mean the same bytes.
        for start in stride(from: 0, to: max(secret.count, 1), by: PluginLimits.secret) {
          let end = min(start + PluginLimits.secret, secret.count)
          parts.append(
            .secret(
              SecretBytes(count: end - start) { part in secret.withBytes { part.copyBytes(from: $0[start..<end]) } }))
        }
      case .descriptor(let number):
        guard let descriptor = OwnedDescriptor(duplicating: number) else { throw .noDescriptors(host: host) }
        parts.append(.descriptor(descriptor))
      }
    }
    return parts
  }
}
