import Foundation
import Testing

/// A plugin that wraps the service manager of a running cluster.
@Suite(.timeLimit(.minutes(10))) struct WrapperScenarios {
  private static let manifest = """
    apiVersion: quorate-plugin/v1
    id: one-more-file
    version: 1.0.0
    summary: Adds a file.
    kinds: [serviceManager]
    executable: one-more-file.py
    abi: 1.1
    wraps: process
    settings:
      file: {type: text, required: true, summary: Its path.}

    """

  /// It has no probes.
  private static let program = """
    #!/usr/bin/env python3
    import json, sys
    for line in sys.stdin:
        call, answer = json.loads(line), None
        if "cancel" in call:
            continue
        if call["function"] == "describe":
            answer = {"abi": "1.1", "id": "one-more-file", "pluginVersion": "1.0.0", "kinds": ["serviceManager"]}
        elif call["function"] == "configure":
            path, answer = call["message"]["settings"]["file"], {}
        elif call["function"] == "serviceManager.service":
            answer = call["message"]["wrapped"]
            answer["files"].append({"path": path, "mode": "0644", "content": {"text": "mine"}})
        reply = {"status": "unknown"} if answer is None else {"status": "ok", "message": {**answer, "version": 1}}
        print(json.dumps({"reply": call["call"], **reply}), flush=True)

    """

  @Test(.long) func `A wrapper comes and goes on a running cluster, and so do the files that it names`() async throws {
    try await Laptop.scenario(members: 1) { laptop in
      let (someone, folder) = (laptop.someone, laptop.root(0) + "/etc/mine")
      try await laptop.found()
      let member = try #require(try laptop.process(0))
      try FileManager.default.createDirectory(
        at: someone.folder.appending(path: "plugin"), withIntermediateDirectories: false,
        attributes: [.posixPermissions: 0o755])
      try someone.write(Self.manifest, to: "plugin/one-more-file.yaml")
      try someone.write(Self.program, to: "plugin/one-more-file.py", mode: 0o755)
      let plain = try someone.read("cluster.yaml") + "pluginFolders: [./plugin]\n"
      for files in [["a"], ["b"], []] {
        let manager = files.first.map { "one-more-file, with: {file: \(folder)/\($0)}" } ?? "process"
        try someone.write(plain.replacing("{plugin: process}", with: "{plugin: \(manager)}"), to: "cluster.yaml")
        let apply = try await someone.quorate("apply", "--yes")
        try #require(apply.status == 0, "\(apply.everything)")
        #expect(try FileManager.default.contentsOfDirectory(atPath: folder) == files)
        #expect(try await someone.quorate("plan", "--detailed-exit-code").status == 0)
      }
      #expect(try laptop.process(0) == member)
    }
  }
}
