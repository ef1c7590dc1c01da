import Foundation
import Testing

/// The user's commands around stages and after runs: when they fail, when a signal comes, and around other commands.
@Suite(.serialized, .timeLimit(.minutes(10))) struct HookScenarios {
  /// Notes that it ran, and fails once if there is a file that says so.
  private static let note = """
    #!/bin/sh
    echo "$1" ${QUORATE_MEMBER:-} ${QUORATE_OUTCOME:-} ${QUORATE_ERROR_CODE:-} >>notes
    if [ -e "fail-$1" ]; then rm "fail-$1"; exit 3; fi

    """

  /// Adds a pipeline that is named after its goal, with commands around one stage.
  private func pipelines(_ stages: KeyValuePairs<String, String>, to someone: Operator) throws {
    let pipelines = stages.map { goal, stage in
      """
        my-\(goal):
          goal: \(goal)
          parts:
            - stage: \(stage)
              beforeEach: [{on: operator, command: [./note, drain]}]
              afterEach: [{on: operator, command: [./note, fill]}]
              after: [{on: operator, command: [./note, after]}]
            - health
          onFailure: [{command: [./note, onFailure]}]
          always: [{command: [./note, always]}]

      """
    }
    try someone.write(Self.note, to: "note", mode: 0o755)
    try someone.write(try someone.read("cluster.yaml") + "pipelines:\n" + pipelines.joined(), to: "cluster.yaml")
  }

  /// Runs a command, and returns the notes of its pipeline.
  ///
  /// - Parameter failing: The pipeline's command that fails once.
  private func notes(of arguments: [String], failing: String? = nil, _ someone: Operator) async throws -> [String] {
    try someone.write("", to: "notes")
    if let failing { try someone.write("", to: "fail-\(failing)") }
    let ending = try await someone.start(arguments).ended()
    try #require(ending.status == (failing == nil ? 0 : 1), "\(ending.everything)")
    #expect(
      !ending.errorOutput.contains("undoing") && !ending.errorOutput.contains("it was undone"), "\(ending.everything)")
    return try someone.read("notes").split(separator: "\n").map(String.init)
  }

  private let failed = ["onFailure failed operator.command", "always failed operator.command"]

  @Test func `After a failed afterEach, the same command fills the member that was drained`() async throws {
    try await Laptop.scenario(members: 1) { laptop in
      let someone = laptop.someone
      try await laptop.found()
      let flag = "spec:\n  etcd: {extraArgs: {snapshot-count: 5000}}\n"
      try someone.write(try someone.read("cluster.yaml").replacing("spec:\n", with: flag), to: "cluster.yaml")
      try pipelines(["bootstrap": "update"], to: someone)
      let run = ["run", "my-bootstrap", "--yes", "--accept-downtime"]
      #expect(try await notes(of: run, failing: "fill", someone) == ["drain infra0", "fill infra0"] + failed)
      for verb in ["plan", "diff"] {
        #expect(try await someone.quorate(verb).errorOutput.contains("my-bootstrap has not run `afterEach`"))
      }
      #expect(try await notes(of: run, someone) == ["fill infra0", "after", "always done"])
      #expect(try await notes(of: run, failing: "always", someone) == ["always done"])
    }
  }

  @Test func `A command on the operator's machine gets SIGTERM when Quorate does`() async throws {
    try await Laptop.scenario(members: 1) { laptop in
      let someone = laptop.someone
      try someone.write(Self.note, to: "note", mode: 0o755)
      let pipeline = """
        pipelines:
          slow:
            parts:
              - run: {on: operator, command: [sh, -c, 'trap "./note TERM; exit 1" TERM; kill $PPID; sleep 50 & wait']}
            always: [{command: [./note, always]}]

        """
      try someone.write(try someone.read("cluster.yaml") + pipeline, to: "cluster.yaml")
      let run = try await someone.quorate("run", "slow", "--yes")
      #expect(run.status == 130, "\(run.everything)")
      #expect(try someone.read("notes") == "TERM\nalways interrupted run.interrupted\n")
    }
  }

  @Test func `The page's webhook gets the error of a run, and its URL shows up nowhere`() async throws {
    let laptop = try Laptop(members: 1, spare: 1)
    let someone = laptop.someone
    let page = try String(contentsOf: Repository.folder.appending(path: "docs/pipelines.md"), encoding: .utf8)
    let pipeline = try #require(page.firstMatch(of: /```yaml\n(pipelines:\n  nightly:(?s).*?)```/)).output.1
    try someone.write(try someone.read("cluster.yaml") + pipeline, to: "cluster.yaml")
    try someone.write(
      "url = \"http://127.0.0.1:\(laptop.ports[3])/hooks/t0ps3cret\"\n", to: "webhook.conf", mode: 0o600)
    let script = """
      import http.server, json, sys
      class Handler(http.server.BaseHTTPRequestHandler):
          def do_POST(self):
              body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
              print(self.path, self.headers["Content-Type"], body["goal"], body["outcome"], body["text"])
              self.send_response(204)
              self.end_headers()
      server = http.server.HTTPServer(("127.0.0.1", int(sys.argv[1])), Handler)
      print("ready")
      server.handle_request()
      """
    let server = try Program(
      ["python3", "-uc", script, "\(laptop.ports[3])"], in: someone.folder, environment: ["PATH": "/usr/bin:/bin"])
    try #require(await server.wrote("ready"))
    // There is no cluster to defragment.
    let run = try await someone.quorate("defrag", "--pipeline", "nightly", "--yes")
    server.signal(SIGTERM)
    let posted = await server.ended().output
    #expect(run.status == 1, "\(run.everything)")
    #expect(
      posted.contains("/hooks/t0ps3cret application/json defrag failed laptop: defrag failed: "),
      "\(posted)\n\(run.everything)")
    #expect(!run.everything.contains("t0ps3cret") && !someone.journals.contains("t0ps3cret"))
  }

  @Test(.long) func `Pipelines run around defrag, rotate-ca, upgrade and changes of members`() async throws {
    try await Laptop.scenario(spare: 2) { laptop in
      let someone = laptop.someone
      try await laptop.found()
      try pipelines(
        [
          "defrag": "defrag", "rotate-ca": "trust-both", "upgrade": "update", "add-member": "joining",
          "remove-member": "leaving", "replace-member": "joining",
        ], to: someone)
      let done = ["after", "always done"]
      let version = try #require(try await someone.run("etcd", "--version").output.firstMatch(of: /Version: (\S+)/))
      for (goal, command) in [
        ("defrag", ["defrag"]), ("rotate-ca", ["certs", "rotate-ca"]),
        ("upgrade", ["upgrade", "--to", String(version.output.1)]),
      ] {
        let notes = try await notes(of: command + ["--pipeline", "my-\(goal)", "--yes"], someone)
        let members = notes.filter { $0.hasPrefix("drain ") }.map { $0.dropFirst(6) }
        #expect(members.sorted() == ["infra0", "infra1", "infra2"], "\(goal)")
        #expect(notes == members.flatMap { ["drain \($0)", "fill \($0)"] } + done, "\(goal)")
      }
      // The change stays although `afterEach` fails, and the same command makes up for it.
      for command in [
        laptop.adding(3) + ["--pipeline", "my-add-member"],
        ["member", "remove", "infra3", "--yes", "--pipeline", "my-remove-member"],
      ] {
        #expect(try await notes(of: command, failing: "fill", someone) == ["drain infra3", "fill infra3"] + failed)
        #expect(try await notes(of: command, someone) == ["fill infra3"] + done)
      }
      let replacing = laptop.replacing(2, with: 4) + ["--pipeline", "my-replace-member"]
      #expect(try await notes(of: replacing, someone) == ["drain infra4", "fill infra4"] + done)
      let plan = try await someone.quorate("plan", "--detailed-exit-code")
      #expect(plan.status == 0 && !plan.errorOutput.contains("has not run"), "\(plan.everything)")
    }
  }
}
