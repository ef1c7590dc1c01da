import Glibc
import QuorateContracts
import QuoratePKI
import QuoratePluginHost
import QuoratePluginMessages
@testable import QuoratePluginTrial
import QuorateTesting
import Synchronization
import Testing

/// What a trial says about plugins that are correct except for one difficult case.
@Suite struct HardCaseTests {
  private static let cancel = """
    static void cancel(void *self, uint64_t call) {
      (void)self;
    """

  @Test func `A trial finds a plugin that crashes on a cancelled call`() async throws {
    let example = try await ChangedExample(Self.cancel, becomes: Self.cancel + " abort();")
    let check = await (try example.trial()).cancelAtOnce()
    #expect(check.outcome == .failed)
    #expect(check.notes.first?.contains("crashed (SIGABRT)") == true, "\(check.notes)")
  }

  @Test func `A plugin that ignores a cancellation is reported, and its process is ended`() async throws {
    let begin = "  const text requests = member(question, \"requests\");\n"
    let example = try await ChangedExample(
      begin, becomes: begin + "  if (next(requests, next(requests, (text){NULL, NULL})).start) sleep(60);\n")
    let started = CarrierBox()
    let check = await (try example.trial(started: started)).cancelAtOnce()
    #expect(check.outcome == .failed)
    #expect(check.notes == ["it did not answer a cancelled call within five seconds, and was ended"])
    let process = try #require(started.process)
    #expect(kill(process, 0) != 0 && errno == ESRCH)
  }

  @Test func `A plugin that stops, or soon finishes, passes`() async throws {
    let example = try await ChangedExample(Self.cancel, becomes: Self.cancel)
    let check = await (try example.trial()).cancelAtOnce()
    #expect(check.outcome == .passed, "\(check.notes)")
    #expect(check.notes.isEmpty, "none was cancelled while it was worked on")
  }

  @Test func `If an issuer refuses to name its CA, not every check asks again`() async throws {
    let example = try await ChangedExample(
      #"const text certificate = member(member(question, "existing"), "certificate");"#,
      becomes: #"const text certificate = member(member(question, "missing"), "certificate");"#)
    var checks: [TrialCheck] = []
    let isFine = await (try example.trial()).run { checks.append($0) }
    #expect(!isFine)
    #expect(checks.map(\.outcome) == [.passed, .failed, .passed, .passed, .passed, .skipped], "\(checks)")
    #expect(checks.count > 1 && checks[1].notes == ["there is no CA to issue from"])
  }

  @Test func `If an issuer grants a request that it must refuse, the report names the request`() async throws {
    let example = try await ChangedExample(
      "else if ((*names && !san) || !asks_for(request, san))", becomes: "else if (!names && !asks_for(request, san))")
    let check = await (try example.trial()).issuerChecks[0]()
    #expect(check.outcome == .failed)
    let difference = "its profile has the name `elsewhere.example`, and its signing request does not"
    #expect(check.notes.contains("issues other-names, which it must refuse: \(difference)"), "\(check.notes)")
  }

  @Test func `If an issuer's client certificates are valid for servers too, this is reported`() async throws {
    let example = try await ChangedExample(
      #"serves = is_true(member(profile, "isServer"))"#, becomes: "serves = true")
    let check = await (try example.trial()).issuerChecks[0]()
    #expect(check.outcome == .failed)
    #expect(check.notes.first?.hasPrefix("issues a wrong certificate for client: ") == true, "\(check.notes)")
    #expect(check.notes.first?.contains("extended key usage has serverAuth") == true, "\(check.notes)")
  }

  @Test func `If an issuer refuses everything for one reason, the report has it only once`() async throws {
    let first = "  if (!request)\n    why = "
    let example = try await ChangedExample(
      first,
      becomes: first.replacing("!request", with: "request") + "\"the server is sealed\";\n  else" + first.dropFirst())
    let check = await (try example.trial()).issuerChecks[0]()
    #expect(check.notes.first == "refuses member-0 and 39 others: the server is sealed")
    #expect(check.notes.count == 3, "\(check.notes)")
  }

  @Test func `If an issuer answers in another version of the protocol, this is reported`() async throws {
    let example = try await ChangedExample(
      #"if (number(member(question, "version")) != 1)"#, becomes: #"if (!member(question, "version").start)"#)
    let trial = try example.trial()
    #expect(await trial.wrongQuestions().outcome == .passed, "it refuses what else is wrong with them")
    let generous = try await ChangedExample(
      #"fail(self, call, "the question is of another version of messages", "install a newer c-issuer");"#,
      becomes: "reply(self, call, QUORATE_STATUS_OK, NULL, 0);")
    let check = await (try generous.trial()).wrongQuestions()
    #expect(check.outcome == .failed)
    #expect(check.notes.first == "answers a message of version 2 with the status 0", "\(check.notes)")
  }

  @Test func `If an issuer leaves out some of many requests, the report says how many`() async throws {
    let loop = "for (text one = next(requests, (text){NULL, NULL}); one.start; one = next(requests, one)) {"
    let example = try await ChangedExample(
      loop, becomes: "int left = 7;\n  " + loop.replacing("one.start;", with: "one.start && left--;"))
    let check = await (try example.trial()).issuerChecks[2]()
    #expect(check.outcome == .failed)
    #expect(check.notes.first?.contains("(trial-7: 0 times)") == true, "\(check.notes)")
  }

  @Test func `A slow issuer gets fewer requests at once, as many as it answers in a minute`() {
    let size = PluginTrial.batchSize
    #expect(size(.milliseconds(2800), 8, .seconds(300)) == 171)
    #expect(size(.milliseconds(8), 8, .seconds(300)) == 1_000)
    // Half of the available time, and never fewer than were already tried.
    #expect(size(.seconds(8), 8, .seconds(20)) == 10)
    #expect(size(.seconds(80), 8, .seconds(20)) == 8)
  }

  @Test func `A trial asks for certificates within the validity of a CA that is brand new`() async throws {
    let example = try await ChangedExample(Self.cancel, becomes: Self.cancel)
    let trial = try example.trial()
    let profile = AuthorityProfile(
      commonName: "young-ca", commonNameIsSAN: true, keyAlgorithm: .ecdsaP256, notBefore: trial.now,
      notAfter: trial.now.advanced(bySeconds: 86_400))
    let young = AuthorityMaterial(certificate: try CertificateAuthority.make(profile).certificatePEM())
    let requests = try await trial.requests(1, from: young)
    #expect(requests.first?.notBefore == profile.notBefore && requests.first?.notAfter == profile.notAfter)
  }

  @Test func `A plugin that leaves files open is reported with their number, even at its limit`() async throws {
    let begin = "  authority ca = {NULL, NULL};\n"
    let example = try await ChangedExample(begin, becomes: begin + "  if (dup(2) < 0) ca.key = NULL;\n")
    let check = await (try example.trial()).leaks()
    #expect(check.outcome == .failed)
    #expect(check.notes.contains { $0.hasSuffix("files open, more with every call") }, "\(check.notes)")
  }

  /// Records how long the caller would wait.
  private final class Recorder: PluginCarrier {
    let identity = PluginIdentity(
      id: "acme", version: "1.0.0", summary: "", lowestHost: nil, kinds: [.certIssuer], abiMajor: 1, abiMinor: 0)
    let deadlines = Mutex<[Duration?]>([])

    func call(
      _ function: String, _ message: PluginMessage, deadline: Duration?
    ) async throws(PluginFault) -> CarriedReply {
      deadlines.withLock { $0.append(deadline) }
      return CarriedReply(status: .ok)
    }

    func end(_ fault: PluginFault) {}
    func close() async {}
  }

  @Test func `A plugin has the same time for its configuration in a trial as in a run`() async throws {
    let example = try await ChangedExample(Self.cancel, becomes: Self.cancel)
    let recorder = Recorder()
    for seconds in [3, 600] {
      #expect(await (try example.trial(deadline: .seconds(seconds))).configure(recorder) == nil)
    }
    #expect(recorder.deadlines.withLock { $0 } == [.seconds(30), .seconds(600)])
  }

  @Test func `An issuer that needs most of its time for a few certificates gets a warning`() async throws {
    let example = try await ChangedExample(Self.cancel, becomes: Self.cancel)
    let slow = try example.trial(deadline: .seconds(2)).judged(slowest: .milliseconds(1100))
    #expect(slow.outcome == .failed)
    #expect(slow.notes.first?.hasSuffix(" s of 2 s") == true, "\(slow.notes)")
    #expect(await (try example.trial()).slowAnswer().outcome == .passed)
  }
}
