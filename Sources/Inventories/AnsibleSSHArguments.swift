internal import QuorateContracts
internal import QuorateProcesses
internal import QuorateReading

/// What Ansible passes to OpenSSH's client for a host (`ansible_ssh_common_args`): the jump hosts, and the other
/// options.
///
/// People write jump hosts as `-J HOSTS`, as `-o ProxyJump=HOSTS`, or, as in Ansible's own guide, with a second
/// client that makes the connection: `-o ProxyCommand="ssh -W %h:%p -q ops@bastion"`.
struct AnsibleSSHArguments {
  /// The jump hosts, the nearest one first.
  private(set) var jump: [String] = []
  /// The private key for the jump host; nil: none is named.
  private(set) var jumpIdentityFile: String?
  /// The options that have no counterpart here, as they would be typed.
  private(set) var others: [String] = []

  /// An option of the client, or a word that is not one.
  private struct Option {
    /// Its letter; nil: the word is not an option.
    var letter: Character?
    var value = ""

    var text: String { letter.map { value.isEmpty ? "-\($0)" : "-\($0) \(value)" } ?? value }
  }

  /// The client's options that take a value (ssh(1)).
  private static let valued = Set("BbcDEeFIiJLlmOoPpQRSWw")
  /// Options that change how it connects or what it prints, but not where it connects.
  private static let harmless = Set("Cqv")
  private static let harmlessSettings: Set = ["controlmaster", "controlpath", "controlpersist", "compression"]

  /// Parses the arguments.
  init(_ text: String) {
    for option in Self.options(ShellWords.split(text)[...]) { take(option) }
  }

  private mutating func take(_ option: Option) {
    switch option.letter {
    case "J"?: take(hosts: option.value)
    case "o"?:
      let name = option.value.prefix { $0 != "=" && $0 != " " }
      let value = String(option.value.dropFirst(name.count).drop { $0 == "=" || $0 == " " })
      switch name.lowercased() {
      case "proxyjump": take(hosts: value)
      case "proxycommand": if !take(command: value) { others.append(option.text) }
      case let name where Self.harmlessSettings.contains(name): break
      default: others.append(option.text)
      }
    case let letter? where Self.harmless.contains(letter): break
    default: others.append(option.text)
    }
  }

  /// The client uses the first route that it is given.
  private mutating func take(hosts: String) {
    guard jump.isEmpty, hosts.lowercased() != "none" else { return }
    jump = hosts.split(separator: ",").map { SSHJumpHost(String($0)).text }
  }

  /// Parses a proxy command that is itself an ssh client.
  private mutating func take(command: String) -> Bool {
    let words = ShellWords.split(command)
    guard words.first?.split(separator: "/").last == "ssh" else { return false }
    var hosts: [SSHJumpHost] = []
    var (user, port, key): (String?, String?, String?) = (nil, nil, nil)
    var further: [String] = []
    var connectsOn = false
    for option in Self.options(words.dropFirst()) {
      switch option.letter {
      case nil: hosts.append(SSHJumpHost(option.value))
      case "W"?: connectsOn = ["%h:%p", "[%h]:%p"].contains(option.value)
      case "l"?: user = option.value
      case "p"?: port = option.value
      case "i"?: key = option.value
      case let letter? where Self.harmless.contains(letter): break
      default: further.append(option.text)
      }
    }
    guard connectsOn, hosts.count == 1, var host = hosts.first else { return false }
    others += further
    guard jump.isEmpty else { return true }
    host.user = user ?? host.user
    host.port = port ?? host.port
    jump = [host.text]
    jumpIdentityFile = key
    return true
  }

  private static func options(_ words: ArraySlice<String>) -> [Option] {
    var options: [Option] = []
    var rest = words
    while let word = rest.popFirst() {
      guard word.hasPrefix("-"), word.count > 1 else {
        options.append(Option(value: word))
        continue
      }
      var letters = word.dropFirst()
      while let letter = letters.popFirst() {
        var option = Option(letter: letter)
        if valued.contains(letter) {
          option.value = letters.isEmpty ? rest.popFirst() ?? "" : String(letters)
          letters = ""
        }
        options.append(option)
      }
    }
    return options
  }
}
