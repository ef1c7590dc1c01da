internal import Glibc
internal import QuorateContracts
internal import QuorateReading

/// The options that OpenSSH's client uses for each host.
///
/// `ssh -G HOST` prints them without opening a connection. Commands of `Match exec` run as they do at a login
/// (ssh_config(5)). If the client is not installed, the configuration is read here.
struct SSHClientOptions {
  typealias Option = SSHConfigReader.Option

  private let reader: SSHConfigReader
  private let surroundings: InventorySurroundings
  /// The arguments that name the configuration to the client. The user's own needs none: the client reads it together
  /// with the system's.
  private let arguments: [String]
  /// Whether the client is asked.
  private(set) var isAsked: Bool
  private var known: [String: [String: Option]] = [:]

  /// Creates the options for a configuration.
  ///
  /// - Parameters:
  ///   - file: The configuration as the user named it.
  ///   - reader: What was read of the configuration here: which hosts there are, and where each option is written.
  init(file: String, reader: SSHConfigReader, surroundings: InventorySurroundings) {
    self.reader = reader
    self.surroundings = surroundings
    let path = surroundings.absolute(file)
    // Without -F, ssh reads the system's file too. It finds the user's file by the account, and ignores HOME.
    let own = getpwuid(getuid()).map { PathCheck.normalized(String(cString: $0.pointee.pw_dir) + "/.ssh/config") }
    arguments = path == own ? [] : ["-F", path]
    // Input from a pipe cannot be read again.
    isAsked = !path.hasPrefix("/dev/") && !path.hasPrefix("/proc/") && file != "stdin"
  }

  /// The options that are set for a host, by their names in lowercase letters.
  ///
  /// - Parameter place: The host's position, for options that are not set in this file.
  mutating func options(
    of name: String, at place: SourcePosition, _ builder: inout InventoryBuilder
  ) -> [String: Option] {
    if let options = known[name] { return options }
    let written = reader.options(of: name)
    let options = asked(name, written, at: place, &builder) ?? written
    known[name] = options
    return options
  }

  private mutating func asked(
    _ name: String, _ written: [String: Option], at place: SourcePosition, _ builder: inout InventoryBuilder
  ) -> [String: Option]? {
    guard isAsked, !name.hasPrefix("-") else { return nil }
    guard let answer = surroundings.answer(["ssh", "-G"] + arguments + [name]),
      let usual = surroundings.answer(["ssh", "-G", "-F", "/dev/null", name])
    else {
      isAsked = false
      return nil
    }
    guard answer.isSuccess, usual.isSuccess else {
      isAsked = false
      builder.warning(
        "ssh-config.refused", at: place, "`ssh -G` cannot read the configuration, so Quorate reads it itself",
        why: answer.complaint,
        fix: "see what `\((["ssh", "-G"] + arguments + [name]).map(ShellWord.quoted).joined(separator: " "))` says")
      return nil
    }
    // ssh prints every option. An option that is not set has the same value without a configuration.
    let defaults = Self.lines(usual.output)
    var options: [String: Option] = [:]
    for (keyword, values) in Self.lines(answer.output) where written[keyword] != nil || defaults[keyword] != values {
      options[keyword] = values.first.map { Option(value: $0, position: written[keyword]?.position ?? place) }
    }
    return options
  }

  /// The values of each keyword, in their order.
  private static func lines(_ output: [UInt8]) -> [String: [String]] {
    var values: [String: [String]] = [:]
    for line in String(decoding: output, as: UTF8.self).split(whereSeparator: \.isNewline) {
      guard let blank = line.firstIndex(of: " ") else { continue }
      values[line[..<blank].lowercased(), default: []].append(String(line[line.index(after: blank)...]))
    }
    return values
  }
}
