internal import ArgumentParser
internal import Glibc
internal import QuorateBundle

/// How a command reaches the hosts, and where passwords come from.
struct ConnectionOptions: ParsableArguments {
  @Option(
    name: .long,
    help: "How long connecting to a host may take: 5s. The default is the transport's own setting, or 10s.")
  var connectTimeout: SecondsArgument?

  @Flag(name: .long, help: "Ask for sudo's password once, on the terminal.")
  var askBecomePass = false

  @Option(name: .long, help: "Read sudo's password from this descriptor.")
  var becomePassFd: Int32?

  @Option(name: .long, help: "Read the private key's passphrase from this descriptor.")
  var keyPassFd: Int32?

  @Flag(name: [.customShort("v"), .long], help: "Also print what transports and plugins note while they work.")
  var verbose = false

  func validate() throws {
    if let connectTimeout = connectTimeout?.seconds, !(connectTimeout > 0 && connectTimeout <= 600) {
      throw ValidationError("--connect-timeout takes 1 to 600 seconds, not \(connectTimeout).")
    }
    for (name, descriptor) in [("--become-pass-fd", becomePassFd), ("--key-pass-fd", keyPassFd)] {
      if let descriptor, descriptor < 0 {
        throw ValidationError("\(name) takes a descriptor's number, not \(descriptor).")
      }
      if let descriptor, fcntl(descriptor, F_GETFD) < 0 {
        throw ValidationError(
          "\(name) \(descriptor): descriptor \(descriptor) is not open; open it with \(descriptor)<FILE.")
      }
    }
  }

  /// - Throws: ``RunFailure`` if someone would have to answer a question: a timer has no one to ask.
  func refuseQuestions() throws(RunFailure) {
    for (isGiven, option) in [
      (askBecomePass, "--ask-become-pass"), (becomePassFd != nil, "--become-pass-fd"),
      (keyPassFd != nil, "--key-pass-fd"),
    ] where isGiven {
      throw RunFailure(
        code: "timer.asks", what: "a timer cannot use \(option)", why: "nobody is there to answer when it runs",
        fix: "let the login use sudo without a password for this, and a key without a passphrase")
    }
  }

  /// The names of those that are given.
  var given: [String] {
    [
      ("--connect-timeout", connectTimeout != nil), ("--ask-become-pass", askBecomePass),
      ("--become-pass-fd", becomePassFd != nil), ("--key-pass-fd", keyPassFd != nil), ("--verbose", verbose),
    ].filter(\.1).map(\.0)
  }

  /// The options that a timer passes on.
  var words: [String] {
    (connectTimeout.map { ["--connect-timeout", "\($0.seconds)"] } ?? []) + (verbose ? ["--verbose"] : [])
  }

  /// Asks no one.
  static var none: TerminalSecrets {
    TerminalSecrets(asksForBecomePassword: false, becomeDescriptor: nil, keyDescriptor: nil)
  }

  var secrets: TerminalSecrets {
    TerminalSecrets(asksForBecomePassword: askBecomePass, becomeDescriptor: becomePassFd, keyDescriptor: keyPassFd)
  }
}
