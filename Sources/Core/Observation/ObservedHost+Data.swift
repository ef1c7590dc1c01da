extension ObservedHost {
  /// The id of the probe that lists the folder of the log.
  static let listingID = "core:list-log"

  /// Why the folder of the member's log cannot be listed; nil: it can, or it does not exist.
  var dataReadError: String? {
    if case .unavailable(let why)? = answers.byKey[Self.listingID] { return why }
    guard let (status, output) = answers.command(Self.listingID), status != 0 else { return nil }
    let reason = HostWords.printable(output.split(separator: ": ").last.map { String($0).trimmed } ?? "")
    if ["No such file or directory", "Not a directory"].contains(reason) { return nil }
    return reason.isEmpty ? "there is no answer" : reason
  }
}
