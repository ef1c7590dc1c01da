internal import Glibc
internal import QuorateConfiguration
internal import QuorateBundle
internal import QuorateProcesses

extension ProgramAnswer {
  /// The most that is taken of an answer, in bytes.
  private static let limit = AnsibleInventory.sizeLimit

  /// Runs a program of this machine to its end, without input and without a terminal: what would ask cannot wait for an
  /// answer. Blocks, but never longer than a minute: a plugin of Ansible's may ask a cloud.
  ///
  /// - Parameter words: The program, searched in `PATH`, and its arguments. No shell reads them.
  /// - Returns: nil if it cannot be started: most likely it is not installed.
  static func run(_ words: [String]) -> ProgramAnswer? {
    guard case .success(let process) = ChildProcess.start(words, isDetached: true) else { return nil }
    close(process.pipes[0])
    defer { for descriptor in process.pipes.dropFirst() { close(descriptor) } }
    var output: [UInt8] = []
    var said: [UInt8] = []
    let clock = ContinuousClock()
    let end = clock.now + .seconds(60)
    var entries = process.pipes.dropFirst().map { pollfd(fd: $0, events: Int16(POLLIN), revents: 0) }
    var buffer = [UInt8](repeating: 0, count: 64 << 10)
    while entries.contains(where: { $0.fd >= 0 }) {
      guard clock.now < end, output.count <= limit else {
        process.end()
        return ProgramAnswer(
          isSuccess: false, output: [],
          complaint: output.count > limit
            ? "its answer is larger than \(limit >> 20) MiB" : "it did not answer within a minute")
      }
      // What it left running may keep its standard error open.
      var milliseconds: Int32 = 200
      if entries[0].fd < 0, process.hasEnded { milliseconds = 0 }
      if poll(&entries, nfds_t(entries.count), milliseconds) == 0, milliseconds == 0 { break }
      for index in entries.indices where entries[index].fd >= 0 && entries[index].revents != 0 {
        let count = read(entries[index].fd, &buffer, buffer.count)
        if count < 0 && (errno == EAGAIN || errno == EINTR) { continue }
        guard count > 0 else {
          entries[index].fd = -1
          continue
        }
        if index == 0 {
          output.append(contentsOf: buffer[..<count])
        } else {
          said = Array((said + buffer[..<count]).suffix(8000))
        }
      }
    }
    while !process.hasEnded {
      guard clock.now < end else {
        process.end()
        return ProgramAnswer(isSuccess: false, output: [], complaint: "it did not end within a minute")
      }
      poll(nil, 0, 5)
    }
    let status = process.reap()
    let lines = lines(said)
    // The first line that mentions an error, else the last one.
    let complaint = lines.first { $0.hasPrefix("ERROR") || $0.hasPrefix("[ERROR") } ?? lines.last
    var answer = ProgramAnswer(
      isSuccess: status == .exited(0), output: output,
      complaint: complaint ?? (status == .exited(0) ? "" : "it ended with \(status)"))
    answer.complaints = lines
    return answer
  }

  /// The lines that say something, each up to 300 characters, without what would control a terminal.
  private static func lines(_ said: [UInt8]) -> [String] {
    String(decoding: said, as: UTF8.self).split(whereSeparator: \.isNewline).compactMap { line in
      var text = String.UnicodeScalarView()
      text.append(
        contentsOf: line.drop { $0 == " " }.unicodeScalars.filter { $0.value >= 32 && $0.value != 127 }.prefix(300))
      return text.isEmpty ? nil : String(text)
    }
  }
}
