import Foundation
import QuorateContracts
import QuoratePluginHost
import QuoratePluginMessages
import Synchronization
import Testing

/// Each faulty plugin, in a child process, ends with its own error, and this process continues.
@Suite struct FaultyPluginTests {
  struct Case: Sendable, CustomTestStringConvertible {
    var plugin: String
    var error: String
    var deadline = Duration.seconds(30)
    var limits = ChildCarrier.Limits()
    var testDescription: String { plugin }
  }

  static let cases = [
    Case(plugin: "segfault", error: "the plugin faulty crashed (SIGSEGV) in issuer.issue"),
    Case(plugin: "abort", error: "the plugin faulty crashed (SIGABRT) in issuer.issue"),
    Case(
      plugin: "panic",
      error: "the plugin faulty crashed (SIGABRT) in issuer.issue, and said: thread '<unnamed>' panicked at "
        + "src/lib.rs:7:5: no CA answers"),
    Case(
      plugin: "hang", error: "the plugin faulty did not answer in issuer.issue within 200 ms, and was ended",
      deadline: .milliseconds(200)),
    Case(
      plugin: "endless-log", error: "the plugin faulty did not answer in issuer.issue within 200 ms, and was ended",
      deadline: .milliseconds(200)),
    Case(
      plugin: "garbage",
      error: "the plugin faulty gave an unreadable answer in issuer.issue: it is not a JSON object"),
    Case(
      plugin: "wrong-status",
      error: "the plugin faulty gave an unreadable answer in issuer.issue: there is no status 77"),
    Case(
      plugin: "wrong-version",
      error: "the plugin faulty gave an unreadable answer in issuer.issue: its version is 2, expected 1"),
    Case(
      plugin: "wrong-magic",
      error: "the plugin plugin.so does not fit this quorate (magic: expected 0x00455441524f5551, found "
        + "0x1122334455667788)"),
    Case(
      plugin: "wrong-major", error: "the plugin plugin.so does not fit this quorate (abi_major: expected 1, found 7)"),
    Case(
      plugin: "short-struct",
      error: "the plugin plugin.so does not fit this quorate (struct_size: expected at least 64, found 24)"),
    Case(
      plugin: "newer-host",
      error: "the plugin plugin.so does not fit this quorate (lowest_host: expected a version up to 0.1.0, which this "
        + "is, found `99.0.0`)"),
    Case(
      plugin: "no-entry",
      error: "plugin.so is not a plugin: it has no function quorate_plugin that returns a descriptor"),
    Case(plugin: "double-reply", error: "the plugin faulty answered one call twice in issuer.issue"),
    Case(
      plugin: "unasked-reply",
      error: "the plugin faulty is no longer running in issuer.issue: the plugin faulty answered a call that was never "
        + "made"),
    Case(plugin: "exit", error: "the plugin faulty ended its process in issuer.issue, with status 3"),
    Case(
      plugin: "too-large",
      error: "the plugin faulty answered too much in issuer.issue: a message of 1073741824 bytes, at most 16777216"),
    Case(
      plugin: "many-secrets",
      error: "the plugin faulty answered too much in issuer.issue: 1000000 secrets, at most 64"),
    Case(plugin: "load-crash", error: "the plugin plugin.so crashed (SIGABRT) while it was loaded"),
    Case(
      plugin: "load-hang", error: "the plugin plugin.so was not loaded within 2 s, and was ended",
      limits: ChildCarrier.Limits(loading: .seconds(2))),
    Case(
      plugin: "socket-garbage",
      error: "the plugin faulty gave an unreadable answer in issuer.issue: it wrote to the connection of its process"
    ),
    Case(
      plugin: "runaway-memory", error: "the plugin faulty has used up its memory in issuer.issue",
      limits: ChildCarrier.Limits(memoryBytes: 2 << 30)),
    Case(
      plugin: "echo", error: "the plugin plugin.so has used up its memory while it was loaded",
      limits: ChildCarrier.Limits(memoryBytes: 64 << 20)),
    Case(
      plugin: "crash-beside-child", error: "the plugin faulty crashed (SIGABRT) in issuer.issue",
      limits: ChildCarrier.Limits(mayStartPrograms: true)),
  ]

  @Test(arguments: cases) func `A plugin's fault only causes its own error`(_ one: Case) async throws {
    let plugin = try await CompiledPlugin(test: one.plugin)
    let issuer = CompiledPlugin.issuer("faulty", deadline: one.deadline) { () throws(PluginFault) in
      try await plugin.inChild(limits: one.limits)
    }
    let batch = IssueBatch(authority: AuthorityMaterial(certificate: []), requests: [])
    let error = await #expect(throws: PluginError.self) { try await issuer.issue(batch) }
    #expect(error?.why == one.error)
    #expect(error?.fix.isEmpty == false)
    // The plugin stays faulty and is not asked again. If it did not load, the error is the same; otherwise it says
    // that the plugin is not running.
    let again = await #expect(throws: PluginError.self) { try await issuer.issue(batch) }
    #expect(again?.why.contains(one.error) == true)
    let isLoaded = !one.error.contains("plugin.so")
    #expect(again?.why.hasPrefix("the plugin faulty is no longer running in issuer.issue: ") == isLoaded)
  }

  @Test func `A plugin that hangs inside this process is left running, because nothing can end it`() async throws {
    let plugin = try await CompiledPlugin(test: "hang")
    let carrier = try await plugin.inProcess()
    let found = await fault { try await carrier.call("wait", PluginMessage(), deadline: .milliseconds(200)) }
    #expect(found?.kind == .deadline(milliseconds: 200, stopped: false))
    #expect(found.map { "\($0)" }?.hasSuffix("nothing can stop it before quorate itself ends") == true)
  }

  @Test(.timeLimit(.minutes(10)))
  func `A start that is no longer waited for is cancelled`() async throws {
    let (started, signal) = AsyncStream.makeStream(of: Void.self)
    let issuer = CompiledPlugin.issuer("slow") { () throws(PluginFault) in
      signal.yield()
      // Nothing arrives, so only a cancellation ends the wait.
      let (nothing, sender) = AsyncStream.makeStream(of: Void.self)
      for await _ in nothing {}
      withExtendedLifetime(sender) {}
      throw PluginFault(plugin: "slow", .cancelled(stopped: true))
    }
    let batch = IssueBatch(authority: AuthorityMaterial(certificate: []), requests: [])
    let calls = (0..<2).map { _ in Task { try await issuer.issue(batch) } }
    for await _ in started { break }
    for call in calls { call.cancel() }
    for call in calls { await #expect(throws: PluginError.self) { try await call.value } }
  }

  @Test func `Calls that end because another one crashed say so`() async throws {
    let plugin = try await CompiledPlugin(test: "hang")
    let carrier = try await plugin.inChild()
    async let short = fault { try await carrier.call("one", PluginMessage(), deadline: .milliseconds(200)) }
    async let long = fault { try await carrier.call("two", PluginMessage(), deadline: .seconds(60)) }
    let faults = await [short, long]
    #expect(faults[0]?.kind == .deadline(milliseconds: 200, stopped: true))
    #expect(faults[1]?.call == "two")
    #expect(
      faults[1].map { "\($0)" }
        == "the plugin faulty is no longer running in two: the plugin faulty did not answer in one within 200 ms, and "
        + "was ended")
  }

  @Test func `A plugin that answers again after a cancellation is at fault`() async throws {
    let plugin = try await CompiledPlugin(test: "reply-after-cancel")
    let (asked, signal) = AsyncStream.makeStream(of: Void.self)
    let carrier = try await plugin.inChild { if $0.isProgress { signal.yield() } }
    let task = Task { await fault { try await carrier.call("wait", PluginMessage(), deadline: .seconds(30)) } }
    for await _ in asked { break }
    task.cancel()
    #expect(await task.value?.kind == .repliedTwice)
  }

  @Test func `If a plugin does not stop after a cancellation, the call ends, and so does the plugin`() async throws {
    let plugin = try await CompiledPlugin(test: "hang")
    let (asked, signal) = AsyncStream.makeStream(of: Void.self)
    let carrier = try await plugin.inChild { if $0.isProgress { signal.yield() } }
    let task = Task { await fault { try await carrier.call("wait", PluginMessage(), deadline: .seconds(60)) } }
    for await _ in asked { break }
    task.cancel()
    #expect(await task.value?.kind == .cancelled(stopped: true))
    let next = await fault { try await carrier.call("wait", PluginMessage(), deadline: .seconds(60)) }
    #expect(next?.kind == .ended(because: PluginFault(plugin: "faulty", call: "wait", .cancelled(stopped: true))))
    // The carrier is released without being closed.
    let process = carrier.processID
    let isGone = await DetachedThread.value {
      for _ in 0..<20_000 where kill(process, 0) == 0 { poll(nil, 0, 1) }
      return kill(process, 0) != 0
    }
    #expect(isGone == true)
    withExtendedLifetime(carrier) {}
  }

  @Test func `The first ten thousand lines of an endless log are kept, without control characters`() async throws {
    let plugin = try await CompiledPlugin(test: "endless-log")
    let lines = Mutex<[PluginLogLine]>([])
    let (enough, signal) = AsyncStream.makeStream(of: Void.self)
    let carrier = try await plugin.inChild { line in
      lines.withLock { $0.append(line) }
      if line.level == .warning { signal.yield() }
    }
    let task = Task { await fault { try await carrier.call("log", PluginMessage(), deadline: .seconds(60)) } }
    for await _ in enough { break }
    task.cancel()
    #expect(await task.value?.kind == .cancelled(stopped: true))
    let taken = lines.withLock { $0 }
    #expect(taken.count == 10_001)
    #expect(taken.first?.text == " [31mline ")
    #expect(taken.last?.text == "10000 lines were written; the others are dropped")
  }

  @Test func `A plugin in a child process finds nothing of this one, and none of its threads can start programs`()
    async throws
  {
    let plugin = try await CompiledPlugin(test: "surroundings")
    // A descriptor that is not closed in children. Some library may leave one like this.
    var open: [Int32] = [-1, -1]
    #expect(pipe(&open) == 0)
    defer { for descriptor in open { close(descriptor) } }
    let carrier = try await plugin.inChild()
    let reply = try await carrier.call("look", PluginMessage(), deadline: .seconds(30))
    let found: Failure = try reply.message.value()
    // Its standard error is a pipe, from which its last words are read.
    let expected = "sockets=1 files=1 fork=refused spawn=refused exec=refused free-threads=0 core=1 dumpable=0 leads=1"
    #expect(found.why.contains(expected), "\(found.why)")
    let variables = found.why.split(separator: " ")[0].dropFirst("variables=".count).split(separator: ",")
    #expect(Set(variables).isSubset(of: ["HOME", "LANG", "LD_LIBRARY_PATH", "PATH", "SWIFT_BACKTRACE", "TZ"]))
    await carrier.close()
    let closed = await fault { try await carrier.call("look", PluginMessage(), deadline: .seconds(30)) }
    #expect(closed?.kind == .closed)
  }

  @Test func `A plugin that may start programs gains no rights from them, on any thread`() async throws {
    let plugin = try await CompiledPlugin(test: "surroundings")
    let carrier = try await plugin.inChild(limits: .init(mayStartPrograms: true))
    let reply = try await carrier.call("look-only", PluginMessage(), deadline: .seconds(30))
    let found: Failure = try reply.message.value()
    #expect(found.why.contains("fork=works spawn=works exec=untried free-threads=0"), "\(found.why)")
    await carrier.close()
  }

  @Test func `If the kernel cannot keep a plugin from starting programs, that is reported`() async throws {
    let program = try await CompiledPlugin.withoutFilters()
    let lines = Mutex<[PluginLogLine]>([])
    let plugin = try await CompiledPlugin(test: "echo")
    let library = try await plugin.inChild(program: program.library) { line in lines.withLock { $0.append(line) } }
    await library.close()
    let executable = try await Script("").start(program: program.library) { line in lines.withLock { $0.append(line) } }
    await executable.close()
    let said = lines.withLock { $0 }
    #expect(said.count == 2)
    for line in said {
      #expect(line.level == .warning)
      #expect(line.text.hasPrefix("its manifest does not let it start programs, but this machine cannot prevent that"))
    }
  }

  @Test func `A plugin in this process that does not stop is not waited for`() async throws {
    let carrier = try await CompiledPlugin(test: "slow-end").inProcess()
    #expect(try await carrier.call("x", PluginMessage(), deadline: .seconds(30)).status == .ok)
    await carrier.close()
  }

  @Test func `A plugin in this process is shut down once, even after a fault`() async throws {
    let lines = Mutex<[String]>([])
    let carrier = try await CompiledPlugin(test: "last-words").inProcess { line in
      lines.withLock { $0.append(line.text) }
    }
    let fault = await fault { try await carrier.call("x", PluginMessage(), deadline: .seconds(30)) }
    #expect(fault?.kind == .garbage(why: "reply was given NULL"))
    await carrier.close()
    await carrier.close()
    #expect(lines.withLock { $0 } == ["ended"])
  }

  @Test func `A plugin in this process is not shut down while it is being told about a cancellation`() async throws {
    let lines = Mutex<[String]>([])
    let (asked, signal) = AsyncStream.makeStream(of: Void.self)
    let carrier = try await CompiledPlugin(test: "slow-cancel").inProcess { line in
      if line.isProgress { signal.yield() } else { lines.withLock { $0.append(line.text) } }
    }
    let task = Task { await fault { try await carrier.call("wait", PluginMessage(), deadline: .seconds(60)) } }
    for await _ in asked { break }
    task.cancel()
    #expect(await task.value?.kind == .cancelled(stopped: true))
    await carrier.close()
    #expect(lines.withLock { $0 } == ["still there", "ended"])
  }

  @Test func `A plugin that has reached its limit of open files is reported as that, not as a crash`() async throws {
    let carrier = try await CompiledPlugin(test: "echo").inChild(limits: .init(openFiles: 16))
    let lent = try #require(OwnedDescriptor(duplicating: 0))
    let streams = PluginMessage(descriptors: [OwnedDescriptor](repeating: lent, count: 16))
    let fault = await fault { try await carrier.call("x", streams, deadline: .seconds(30)) }
    #expect(fault?.kind == .noDescriptors)
    #expect(fault?.fix.contains("limits: {openFiles: …}") == true)
    await carrier.close()
  }

  private func fault(_ body: () async throws -> CarriedReply) async -> PluginFault? {
    do {
      _ = try await body()
      return nil
    } catch { return error as? PluginFault }
  }
}
