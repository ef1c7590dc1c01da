import Glibc
import QuorateContracts
import QuorateProcesses
import Testing

@Suite struct ProgramStartTests {
  @Test func `A program has the descriptors that it is given, and no others`() async throws {
    let zero = open("/dev/zero", O_RDONLY)
    defer { close(zero) }
    // `ls` opens the folder that it reads as descriptor 4.
    #expect(try await output(of: ["ls", "/proc/self/fd"], [nil, zero]) == "0\n1\n2\n3\n4\n")
    #expect(try await output(of: ["readlink", "/proc/self/fd/2"], [nil, zero]) == "/dev/null\n")
    #expect(try await output(of: ["readlink", "/proc/self/fd/3"], [nil, zero]) == "/dev/zero\n")
  }

  @Test func `A descriptor reaches the program even if another one takes its number`() async throws {
    // Our descriptor 1 becomes the program's 2, while the program's 1 is a pipe.
    let own = try #require(link("/proc/self/fd/1"))
    #expect(try await output(of: ["readlink", "/proc/self/fd/2"], [1]) == own + "\n")
  }

  @Test func `A missing program is reported as missing`() {
    let start = ProgramStart(["/nowhere/at-all"], descriptors: [nil, nil, nil], group: .own)
    guard case .failure(let error) = start.start() else {
      Issue.record("it was started")
      return
    }
    #expect(error.code == ENOENT)
    #expect(error.text == "No such file or directory")
  }

  @Test func `A signal that ended a program is reported by name, and by number as in a shell`() async throws {
    let process = try ProgramStart(["sh", "-c", "kill -s KILL $$"], descriptors: [nil, nil, nil], group: .own)
      .start().get()
    let status = try #require(await DetachedThread.value { process.reap() })
    #expect(status.exitStatus == .signalled("KILL"))
    #expect(status.shellStatus == 128 + SIGKILL)
  }

  /// What a program wrote to its standard output, which is a pipe. The given descriptors come after that one.
  private func output(of words: [String], _ others: [Int32?]) async throws -> String {
    var ends: [Int32] = [-1, -1]
    try #require(pipe(&ends) == 0)
    defer { for end in ends { close(end) } }
    let process = try ProgramStart(words, descriptors: [nil, ends[1]] + others, group: .own).start().get()
    let status = try #require(await DetachedThread.value { process.reap() })
    #expect(status.word == 0)
    // By now, all of it is in the pipe.
    var buffer = [UInt8](repeating: 0, count: 4096)
    let count = read(ends[0], &buffer, buffer.count)
    return String(decoding: buffer[..<max(0, count)], as: UTF8.self)
  }

  private func link(_ path: String) -> String? {
    var buffer = [CChar](repeating: 0, count: 4096)
    let count = readlink(path, &buffer, buffer.count)
    return count < 0 ? nil : String(decoding: buffer[..<count].map { UInt8(bitPattern: $0) }, as: UTF8.self)
  }
}
