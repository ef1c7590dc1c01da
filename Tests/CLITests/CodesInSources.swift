import Foundation
import QuorateCore

/// The codes of errors, warnings and notes, as written in the sources: complete (`host.port-taken`), or only the last
/// part (`port-conflict`), if a shared function adds the beginning.
struct CodesInSources {
  /// The codes and last parts, each with a file that has it.
  let written: [String: String]

  /// Codes that are built from the cases of an enumeration or the names of operations.
  let derived: Set<String>

  /// Functions that take a code as their first text.
  private static let reporters = [
    "error", "warning", "note", "tell", "finding", "add", "refuse", "TextFault", "failure",
  ]

  /// Texts that look like codes but are not: questions to hosts and plugins, names of files and machines, settings.
  private static let others: Set = [
    "core.free-space", "core.network", "core.sockets", "core.peer-ports", "core.received", "core.threads",
    "adopt.kubelet", "adopt.members", "adopt.status",
    "kubeadm.manifests", "process.running", "unit-file.etcd-path",
    "unit-file.etcd-version", "swift-service-manager.running", "swift-service-manager.user", "functions.call",
    "functions.cancel", "functions.create", "functions.destroy", "issuer.authority", "issuer.issue", "issuer.approve",
    "go.mod", "transport.close",
    "transport.open", "transport.run", "transport.shutdown", "transport.stream", "etcd.service", "kubelet.service",
    "containerd.service", "quorate-no-swap.service", "swap.target", "runc.sha256sum", "io.containerd.cri.v1.runtime",
    "quorate-etcd.service", "plugins.d", "quorate.lock", "k8s.gcr.io",
    "io.containerd.cri.v1", "io.containerd.grpc.v1.cri", "elsewhere.example", "infra0.example.com", "v1.20.2",
    "v.0123456789", "limits.answer", "settings.validity", "error", "health", "kubelet", "environment", "interrupted",
    "waiting", "prometheus.yml", "defrag.window",
  ]

  private static let otherBeginnings = ["systemd-kubelet.", "systemd-etcd.", "spec."]
  private static let otherEnds = [".crt", ".key", ".yaml", ".so", ".py", ".sh", ".json", ".k8s.io"]

  init() throws {
    var written: [String: String] = [:]
    for file in try SourceTexts.files() {
      var before = ""
      for part in file.parts {
        switch part {
        case .code(let text): before = text
        case .literal(let text):
          let isCode =
            text.contains(".") ? Self.isName(text, dots: true) : Self.isName(text, dots: false) && Self.reports(before)
          if isCode, !Self.isOther(text) { written[text] = file.name }
        }
      }
    }
    self.written = written
    derived = Set(TransportError.Code.allCases.map { "transport.\($0.rawValue)" })
      .union(EtcdError.Code.allCases.map { "etcd.\($0.rawValue)" })
      .union(try Self.operations().map { "host.\($0)" })
      // The user who owns a member's files.
      .union(["host.not-root", "host.not-owner"])
  }

  /// What the program on hosts can be asked to do, and its own beginning and end.
  private static func operations() throws -> [String] {
    let program = URL(filePath: #filePath).deletingLastPathComponent().appending(
      path: "../../Sources/Core/Host/program.sh")
    let lines = try String(contentsOf: program, encoding: .utf8).split(separator: "\n")
    // `  commit | resume) # STAGE …`
    let names = lines.compactMap { try? #/^  ([a-z |]+)\) #/#.prefixMatch(in: $0)?.output.1 }
    return names.flatMap { $0.split { !$0.isLetter }.map(String.init) } + ["start", "end"]
  }

  /// Whether a text after this code is the code of a finding or failure.
  private static func reports(_ code: String) -> Bool {
    let code = code.trimmingCharacters(in: .whitespacesAndNewlines)
    if code.hasSuffix("code:") { return true }
    // `error(`, or with an argument before it: `finding(.error,`
    guard let open = code.lastIndex(of: "("), !code[open...].dropFirst().contains(where: { "\")".contains($0) }) else {
      return false
    }
    let rest = code[open...].dropFirst()
    return (rest.isEmpty || rest.hasSuffix(",") && !rest.contains(":") || rest.contains("?") && rest.hasSuffix(","))
      && reporters.contains(String(code[..<open].reversed().prefix { $0.isLetter }.reversed()))
  }

  private static func isName(_ text: String, dots: Bool) -> Bool {
    text.first?.isLowercase == true && !text.hasSuffix(".") && !text.hasSuffix("-") && !text.contains("..")
      && text.allSatisfy { $0.isASCII && ($0.isLowercase || $0.isNumber || $0 == "-" || dots && $0 == ".") }
  }

  private static func isOther(_ text: String) -> Bool {
    others.contains(text) || otherBeginnings.contains { text.hasPrefix($0) }
      || otherEnds.contains { text.hasSuffix($0) }
  }
}
