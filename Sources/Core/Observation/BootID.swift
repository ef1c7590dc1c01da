import Glibc

/// The id that a kernel makes at each boot.
enum BootID {
  static let path = "/proc/sys/kernel/random/boot_id"

  static let probe = Probe.command(id: "core:boot", HostCommand(["cat", path], timeoutSeconds: 10))

  /// The id in a host's answers; nil: unknown.
  static func read(_ answers: ProbeAnswers) -> String? {
    answers.output(probe.key).flatMap { $0.trimmed.isEmpty ? nil : $0.trimmed }
  }

  /// That of the operator's machine; nil: unknown.
  static var ofThisMachine: String? {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { return nil }
    defer { close(descriptor) }
    var bytes = [UInt8](repeating: 0, count: 64)
    let count = Glibc.read(descriptor, &bytes, bytes.count)
    return count > 0 ? String(decoding: bytes[..<count], as: UTF8.self).trimmed : nil
  }
}
