internal import QuorateContracts
internal import QuoratePluginMessages

/// Handles one call.
typealias Handler = @Sendable (PluginMessage) async throws(Failure) -> PluginMessage

/// An issuer's handlers. Each kind of plugin has such a list.
func issuerHandlers(_ issuer: any CertIssuer, _ id: String) -> [String: Handler] {
  if let approval = issuer as? ApprovalAlone {
    return table([
      handler(.issuerApprove, id) { question throws(PluginError) in try await approval.approvals(of: question) }
    ])
  }
  return table([
    handler(.issuerAuthority, id) { question throws(PluginError) in try await issuer.authority(question) },
    handler(.issuerIssue, id) { question throws(PluginError) in IssueReplies(try await issuer.issue(question)) },
  ])
}

/// A service manager's handlers.
func serviceManagerHandlers(_ manager: any ServiceManager, _ id: String) -> [String: Handler] {
  if let change = manager as? ServiceChange {
    return table([
      handler(.serviceManagerService, id) { question throws(PluginError) in try await change.changed(question) }
    ])
  }
  return table([
    handler(.serviceManagerProbes, id) { question throws(PluginError) in
      ProbeList(try await manager.probes(for: question.member))
    },
    handler(.serviceManagerService, id) { question throws(PluginError) in
      try await manager.service(for: question.member, answers: question.answers)
    },
  ])
}

/// A manifest writer's handlers.
func manifestWriterHandlers(_ writer: any ManifestWriter, _ id: String) -> [String: Handler] {
  if let change = writer as? ManifestChange {
    return table([
      handler(.manifestWriterManifest, id) { question throws(PluginError) in try await change.changed(question) }
    ])
  }
  return table([
    handler(.manifestWriterProbes, id) { question throws(PluginError) in
      ProbeList(try await writer.probes(for: question.member))
    },
    handler(.manifestWriterManifest, id) { question throws(PluginError) in
      try await writer.manifest(for: question.answered.member, answers: question.answered.answers)
    },
  ])
}

/// A transport's handlers.
func transportHandlers(_ transport: any Transport, _ id: String) -> [String: Handler] {
  table([
    transportHandler(.transportOpen, id) { question throws(TransportError) in try await transport.open(question) },
    transportHandler(.transportRun, id) { question throws(TransportError) in
      // The request's descriptors stay open only while `question` is alive.
      let input = question.input.map { part in
        switch part {
        case .bytes(let bytes): InputPart.bytes(bytes)
        case .secret(let secret): InputPart.secret(secret)
        case .descriptor(let descriptor): InputPart.descriptor(descriptor.number)
        }
      }
      let request = RunRequest(
        command: FixedCommand(carried: question.command), input: input, output: .descriptor(question.output.number),
        errorLimit: question.errorLimit, timeoutSeconds: question.timeoutSeconds, elevated: question.elevated)
      let reply = try await transport.run(request, on: question.connection)
      return withExtendedLifetime(question) { RunAnswer(reply.status, errorOutput: reply.errorOutput) }
    },
    transportHandler(.transportStream, id) { question throws(TransportError) in
      StreamAnswer(
        OwnedDescriptor(
          owning: try await transport.stream(
            to: .tcp(host: question.host, port: question.port), on: question.connection)))
    },
    transportHandler(.transportClose, id) { question throws(TransportError) in
      await transport.close(question.connection)
      return NoAnswer()
    },
    transportHandler(.transportShutdown, id) { _ throws(TransportError) in
      await transport.shutdown()
      return NoAnswer()
    },
  ])
}

/// A snapshot store's handlers.
func snapshotStoreHandlers(_ store: any SnapshotStore, _ id: String) -> [String: Handler] {
  table([
    storeHandler(.snapshotStoreList, id) { _ throws(SnapshotStoreError) in StoredFileList(try await store.list()) },
    storeHandler(.snapshotStorePut, id) { question throws(SnapshotStoreError) in
      // The request's descriptor stays open only while `question` is alive.
      let content = PutRequest.Content.descriptor(question.content.number, count: question.bytes)
      let file = try await store.put(PutRequest(name: question.name, content: content))
      return withExtendedLifetime(question) { PutAnswer(file) }
    },
    storeHandler(.snapshotStoreGet, id) { question throws(SnapshotStoreError) in
      let reply = try await store.get(GetRequest(name: question.name, output: .descriptor(question.output.number)))
      return withExtendedLifetime(question) { GetAnswer(bytes: reply.bytes) }
    },
    storeHandler(.snapshotStoreDelete, id) { question throws(SnapshotStoreError) in
      try await store.delete(question.name)
      return NoAnswer()
    },
  ])
}

private func table(_ handlers: [(String, Handler)]) -> [String: Handler] {
  Dictionary(handlers, uniquingKeysWith: { first, _ in first })
}

/// Wraps a contract's method in a handler.
private func handler<Question, Answer>(
  _ function: PluginFunction<Question, Answer>, _ id: String,
  _ body: @escaping @Sendable (Question) async throws(PluginError) -> Answer
) -> (String, Handler) {
  answering(function, id) { question throws(Failure) in
    do throws(PluginError) { return try await body(question) } catch { throw Failure(error) }
  }
}

/// The same for a transport, whose errors have a code.
private func transportHandler<Question, Answer>(
  _ function: PluginFunction<Question, Answer>, _ id: String,
  _ body: @escaping @Sendable (Question) async throws(TransportError) -> Answer
) -> (String, Handler) {
  answering(function, id) { question throws(Failure) in
    do throws(TransportError) { return try await body(question) } catch { throw Failure(error) }
  }
}

/// The same for a snapshot store.
private func storeHandler<Question, Answer>(
  _ function: PluginFunction<Question, Answer>, _ id: String,
  _ body: @escaping @Sendable (Question) async throws(SnapshotStoreError) -> Answer
) -> (String, Handler) {
  answering(function, id) { question throws(Failure) in
    do throws(SnapshotStoreError) { return try await body(question) } catch { throw Failure(error) }
  }
}

private func answering<Question, Answer>(
  _ function: PluginFunction<Question, Answer>, _ id: String,
  _ body: @escaping @Sendable (Question) async throws(Failure) -> Answer
) -> (String, Handler) {
  (
    function.name,
    { message throws(Failure) in
      let question: Question = try message.question(function.name, of: id)
      return try PluginMessage.answer(try await body(question), of: id)
    }
  )
}

extension PluginMessage {
  /// Decodes a request.
  func question<Value: MessageValue>(_ function: String, of plugin: String) throws(Failure) -> Value {
    do throws(MessageFault) { return try value() } catch {
      throw Failure(
        PluginError(
          plugin: plugin, why: "the question \(function) cannot be read: \(error.why)",
          fix: "install a version of the plugin that is made for this quorate"))
    }
  }

  /// Encodes a response.
  static func answer(_ value: some MessageValue, of plugin: String) throws(Failure) -> PluginMessage {
    do throws(MessageFault) { return try PluginMessage(value) } catch {
      throw Failure(PluginError(plugin: plugin, why: "the answer \(error.why)"))
    }
  }
}
