public import ArgumentParser
public import QuorateBundle

extension NewMember: ExpressibleByArgument {
  /// Reads `infra3=10.0.0.9`.
  public init?(argument: String) {
    let parts = argument.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
    guard parts.count == 2, let address = IPAddress(String(parts[1])) else { return nil }
    self.init(name: String(parts[0]), address: address)
  }

  func with(_ entry: String?) -> NewMember {
    var member = self
    member.entry = entry
    return member
  }
}
