import Foundation
import Testing

/// What fills a cluster, and the pictures of it: the page and the live view.
@Suite(.timeLimit(.minutes(10))) struct UsageScenarios {
  private static let canary = "canary-of-a-value"

  /// Founds a cluster with a Secret, and rewrites an object until the database is full.
  private func fill(_ laptop: Laptop, with object: String) async throws {
    let someone = laptop.someone
    let quota = "spec:\n  etcd: {extraArgs: {quota-backend-bytes: 4194304}}\n"
    try someone.write(try someone.read("cluster.yaml").replacing("spec:\n", with: quota), to: "cluster.yaml")
    try await laptop.found()
    try #require(try await laptop.etcdctl(0, ["put", "/registry/secrets/bank/pin", Self.canary]).status == 0)
    try someone.write(String(repeating: Self.canary, count: 30_000), to: "value")
    while true {
      let put = try await laptop.etcdctl(0, ["put", "/registry/\(object)"], input: someone.folder.path + "/value")
      if put.everything.contains("database space exceeded") { break }
      try #require(put.status == 0, "\(put.everything)")
    }
  }

  @Test func `What fills a full database is shown, without any value`() async throws {
    try await Laptop.scenario(members: 1) { laptop in
      let someone = laptop.someone
      try await fill(laptop, with: "configmaps/shop/prices\u{1B}[2J")
      #expect(try await laptop.etcdctl(0, ["alarm", "list"]).output.contains("NOSPACE"))
      try #require(try await laptop.etcdctl(0, ["snapshot", "save", "backup.db"]).status == 0)
      let shown = try await someone.follow(.operation("what-fills-it"))
      let rewritten = /most rewritten objects\n +498 KiB +\d\.\d MiB +1 +\d+ +configmaps shop.prices/
      #expect(shown.output.matches(of: rewritten).count == 2, "\(shown.everything)")
      #expect(shown.output.contains(/\n +43 bytes +- +1 +1 +secrets bank.pin\n/), "\(shown.everything)")
      #expect(!shown.everything.contains("\u{1B}"))
      let objects = try await someone.quorate("snapshot", "usage", "backup.db", "--output", "json")
      #expect(
        objects.output.contains(#""list":"namespace","name":"bank","keys":1,"liveBytes":43,"historyBytes":0"#),
        "\(objects.everything)")
      #expect(!(shown.everything + objects.everything + someone.journals).contains("canary"))
      #expect(try await someone.run("grep", "-rl", Self.canary, "home").status == 1)
    }
  }

  @Test(.long) func `The page fits a phone, keeps names as text, and has no secret`() async throws {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      let (namespace, name) = (
        #""><img src=x onerror='alert(1)'>"#, "<script>alert(2)&amp;" + String(repeating: "x", count: 90)
      )
      try await fill(laptop, with: "configmaps/\(namespace)/\(name)")
      // The page must show all three. Beside other scenarios, a host may be too slow for the doctor's timeout of 4 s.
      let look = { try await someone.quorate("doctor", "--watch", "2s", "--html", "page.html") }
      var doctor = try await look()
      for _ in 0..<4 where doctor.everything.contains("did not answer in time") { doctor = try await look() }
      try #require(doctor.status == 1, "\(doctor.everything)")
      let file = try someone.read("page.html")
      let key = try someone.read("infra0/etc/kubernetes/pki/etcd/peer.key").split(separator: "\n")[1]
      #expect(!file.contains("canary") && !file.contains(key))

      // The page runs no script, so another one looks at it in a frame.
      try someone.write(
        """
        <body onload="const page = frames[0].document, all = [...page.querySelectorAll('*')]; document.body.textContent = [
          'foreign ' + page.querySelectorAll('script, img, link, [src], [href], [onerror]').length,
          'too wide ' + all.filter(each => each.getBoundingClientRect().right > 390).length,
          'charts ' + page.querySelectorAll('svg line.limit').length, page.body.innerText].join('; ')">
        <iframe src="page.html" width="390" height="9000"></iframe>
        """, to: "frame.html")
      let browser = try await someone.run(
        "chromium", "--headless", "--no-sandbox", "--disable-background-networking",
        "--host-resolver-rules=MAP * ~NOTFOUND", "--allow-file-access-from-files", "--dump-dom",
        "file://\(someone.folder.path)/frame.html")
      let seen = browser.output.replacing("&lt;", with: "<").replacing("&gt;", with: ">").replacing("&amp;", with: "&")
      let texts = [
        "foreign 0; too wide 0; charts 6;", "configmaps \(namespace)/\(name)", "NOSPACE", "from infra2",
        "secrets bank/pin", "was elected leader", "quorate apply: ",
      ]
      for text in texts { #expect(seen.contains(text), "\(browser.everything)") }
    }
  }

  @Test(.long) func `The live view keeps to 80 columns, shows a member stop, and ends with Ctrl-C`() async throws {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      let long = "name: etcd-of-the-production-cluster-in-europe-west-infra"
      try someone.write(try someone.read("cluster.yaml").replacing("name: infra", with: long), to: "cluster.yaml")
      try await laptop.found()
      let terminal = #"""
        import os, pty, re, sys, termios
        process, terminal = pty.fork()
        if process == 0:
            termios.tcsetwinsize(0, (24, 80))
            os.execve(sys.argv[1], ["quorate", "status", "--watch"], {**os.environ, "TERM": "xterm"})
        said = b""
        while b"quorum 3 of 3" not in said: said += os.read(terminal, 4096)
        os.spawnlp(os.P_WAIT, "sh", "sh", sys.argv[2] + "/supervise.sh", "stop", sys.argv[2] + "/member.unit")
        while b"quorum 2 of 3" not in said: said += os.read(terminal, 4096)
        os.write(terminal, b"\x03")
        try:
            while more := os.read(terminal, 4096): said += more
        except OSError: pass
        print(re.sub(r"\x1b\[[0-9;?]*[a-zA-Z]|\r", "", said.decode()))
        print("redrawn:", b"\x1b[6F" in said, "wraps again:", said.rfind(b"\x1b[?7h") > said.rfind(b"\x1b[?7l"))
        print("status:", os.waitstatus_to_exitcode(os.waitpid(process, 0)[1]))
        """#
      let shown = try await someone.run("python3", "-c", terminal, Repository.quorate, laptop.quorateFolder(1))
      #expect(shown.output.hasSuffix("redrawn: True wraps again: True\nstatus: 0\n"), "\(shown.everything)")
      #expect(shown.output.split(separator: "\n").allSatisfy { $0.count < 80 }, "\(shown.output)")
      #expect(shown.output.contains(/infra1 +healthy/) && shown.output.contains(/infra1 +no answer/), "\(shown.output)")
      #expect(!shown.output.contains("error"), "\(shown.output)")
    }
  }
}
