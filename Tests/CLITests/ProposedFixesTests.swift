import Foundation
import Testing

@testable import quorate

/// The commands, options and keys that errors propose exist.
@Suite struct ProposedFixesTests {
  /// Words after "quorate" that do not make it a command: the sentence is about the program, or they are another
  /// program's arguments.
  private static let prose: Set = ["is", "itself", "may", "ask", "command", "nor", "/run", "…"]

  /// Names in fixes that are not keys of `cluster.yaml`. They belong to a plugin's manifest and settings, kubeadm,
  /// X.509 and Swift.
  private static let otherNames: Set = [
    "mayStartPrograms", "pinFile", "keyCertSign", "timeoutSeconds", "minAvailable", "abi", "executable", "id",
    "isolation", "kinds", "library", "limits", "of", "type", "words", "wraps", "etcd.local", "infra0", "claimRef",
    "imagePullSecrets", "hostProgram", "managedFields", "metadata.managedFields",
  ]

  /// The text after each "quorate ", up to the end of the command.
  private static func commands(in text: String) -> [[String]] {
    var found: [[String]] = []
    var rest = text[...]
    while let mark = rest.range(of: "quorate ") {
      let before = rest[..<mark.lowerBound].last
      rest = rest[mark.upperBound...]
      if let before, before.isLetter || "/.-".contains(before) { continue }
      let command = rest.prefix { !"`'\";:,()\n".contains($0) }
      found.append(command.split(separator: " ").map { String($0.prefix { $0 != "…" && $0 != "." }) })
    }
    return found
  }

  @Test func `Every command that the program names exists, with the options given there`() async throws {
    let known = try await KnownCommands()
    var count = 0
    for (file, text) in try SourceTexts.all().literals {
      for words in Self.commands(in: text) {
        switch known.verdict(of: words) {
        case .exists: count += 1
        case .noOption(let name): Issue.record("\(file): \(words.joined(separator: " ")) has no --\(name)")
        case .noCommand:
          let isProse = words.first.map { $0.isEmpty || Self.prose.contains($0) } ?? true
          #expect(isProse, "\(file): there is no command \(words[0]) in \"\(text.prefix(200))\"")
        }
      }
    }
    #expect(count > 100)
  }

  private static let explanations = ExplanationSubject.all.flatMap(\.explanations)

  /// Every text that says how to fix something, with its place: the fixes of errors, and those of `quorate explain`.
  private static func cures() throws -> [(place: String, text: String)] {
    let fixes = try SourceTexts.all().fixes.map { (place: $0.file, text: $0.text) }
    return fixes + explanations.map { (place: $0.code, text: $0.cure) }
  }

  /// What an explanation says about the cause.
  private static let meanings = explanations.map { (place: $0.code, text: $0.meaning) }

  /// Commands that are named for what they did, not to be typed: "the id that `quorate adopt` found".
  private static let mentioned: Set = ["adopt"]

  @Test func `Every command in a fix can be typed exactly as written`() throws {
    var count = 0
    var known: Set<ProposedCommand> = []
    for (place, text) in try Self.cures() {
      for command in ProposedCommand.all(in: text) where command.namesCommand {
        count += 1
        guard known.insert(command).inserted else { continue }
        let isMentioned = command.isWhole && Self.mentioned.contains(command.words.joined(separator: " "))
        #expect(command.canBeTyped || isMentioned, "\(place): \(command.words.joined(separator: " ")) in \"\(text)\"")
      }
    }
    #expect(count > 150)
  }

  /// What deletes data for good, or takes a rule or a version from an example instead of from the user's cluster.
  private static let harmful = [
    "--delete-data", "kubeadm reset", "uninstall", "rm -r", "rm -f", "mkfs", "purge", "kubectl delete", "etcdctl del",
    "--force-new-cluster", "prune --keep", "--to 3.", "--to v1.",
  ]

  @Test func `No fix destroys data if it is typed while Quorate's guess is wrong`() throws {
    // A reset that the user has asked for says what it keeps, and how to delete that too.
    let ofReset: Set = ["ResetPlanner.swift", "reset.keeps"]
    for (place, text) in try Self.cures() {
      for words in Self.harmful where text.contains(words) {
        #expect(words == "--delete-data" && ofReset.contains(place), "\(place): \(words) in \"\(text)\"")
      }
    }
  }

  @Test func `A command in a sentence ends where the sentence continues`() {
    func canBeTyped(_ text: String) -> [Bool] { ProposedCommand.all(in: text).map(\.canBeTyped) }
    #expect(canBeTyped("see quorate health; quorate apply starts members that are down") == [true, true])
    #expect(canBeTyped("`quorate member remove NAME`, or quorate member replace … NAME=ADDRESS") == [true, true])
    #expect(canBeTyped("stop after the first phase: quorate certs rotate-ca --until trust-both") == [true])
    // One lacks an argument, one has an unknown option, and one is only half a command.
    #expect(canBeTyped("put another in its place: quorate member replace") == [false])
    #expect(canBeTyped("quorate restore --from-membr NAME, `quorate health --everything`") == [false, false])
    #expect(canBeTyped("quorate member shows them") == [false])
  }

  /// Options of other programs that fixes name: etcd's, the kube-apiserver's, etcdctl's, systemctl's, ansible's,
  /// faillock's.
  private static let otherOptions: Set = [
    "enable-grpc-gateway", "encryption-provider-config", "wal-dir", "etcd-servers", "peer-urls", "now", "list", "reset",
    "patch", "event-ttl", "etcd-compaction-interval",
  ]

  @Test func `Every option in a fix is one of the program's`() async throws {
    let known = try await KnownCommands()
    let anOption = #/(?:^|[ (`])--([a-z][a-z-]*)/#
    for (place, text) in try Self.cures() + Self.meanings {
      for option in text.matches(of: anOption).map({ String($0.1) }) {
        #expect(known.hasOption(option) || Self.otherOptions.contains(option), "\(place): --\(option) in \"\(text)\"")
      }
    }
  }

  /// File extensions, which make a name look like a path of keys: `etcd.service`.
  private static let fileTypes: Set = ["crt", "yaml", "json", "service", "io", "deny", "allow"]

  @Test func `Every key in a fix is one of the configuration's`() async throws {
    let keys = try await KnownKeys()
    #expect(["kubernetesVersion", "peerSANs", "extraArgs"].allSatisfy(keys.contains))
    #expect(keys.contains(path: ["etcd", "version"]) && !keys.contains(path: ["etcd", "etcdVersion"]))
    #expect(keys.unknownKey(in: "ca: {keyAt: operator, file: ./ca.key}") == "file")
    let cures = try Self.cures() + Self.meanings
    #expect(cures.count > 800)
    let aPath = #/(?:^|[ (`])([a-z][A-Za-z]*(?:\.[A-Za-z0-9]+)+)/#
    for (place, text) in cures {
      // The configuration's names are written like this: peerSANs.
      for word in text.split(whereSeparator: { !$0.isASCII || !($0.isLetter || $0.isNumber) }).map(String.init) {
        guard word.first?.isLowercase == true, word.contains(where: \.isUppercase), word.allSatisfy(\.isLetter) else {
          continue
        }
        #expect(keys.contains(word) || Self.otherNames.contains(word), "\(place): \(word) in \"\(text)\"")
      }
      for name in text.matches(of: aPath).map({ String($0.1) }) {
        let path = name.split(separator: ".").map(String.init)
        guard let first = path.first, keys.contains(first), !Self.fileTypes.contains(path.last ?? "") else { continue }
        #expect(keys.contains(path: path) || Self.otherNames.contains(name), "\(place): \(name) in \"\(text)\"")
      }
      for (index, span) in text.split(separator: "`", omittingEmptySubsequences: false).enumerated()
      where !index.isMultiple(of: 2) {
        guard let unknown = keys.unknownKey(in: String(span)) else { continue }
        #expect(Self.otherNames.contains(unknown), "\(place): \(unknown) in `\(span)`")
      }
    }
  }
}
