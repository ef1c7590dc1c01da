internal import QuorateContracts
internal import QuorateReading

/// An IP address found in what Terraform says about a machine.
///
/// Providers use different names, and many put the address into a list of network interfaces:
/// `network_interface[0].network_ip` for Google, `network[0].ip` for Hetzner, `ipv4_addresses[1][0]` for Proxmox. So
/// an address is recognized by words in its key.
struct TerraformAddress {
  /// Its key, or the key of the list that contains it.
  var key: String
  var address: IPAddress
  var position: SourcePosition

  /// Keys for a machine's own address, the best one first.
  static let keys = [
    "private_ip", "private_ipv4", "private_ip_address", "access_private_ipv4", "address", "internal_ip", "ip",
    "ip_address", "ipv4", "ipv4_address_private", "network_ip", "access_ip_v4", "primary_ip_address",
    "default_ip_address", "default_ipv4_address", "ipv4_address", "public_ip", "public_ip_address", "ipv6_address",
  ]
  private static let words: Set<Substring> = [
    "ip", "ips", "ipv4", "ipv6", "address", "addresses", "v4", "v6", "ipaddr",
  ]
  /// Words in the keys of other machines' addresses, and of values that are not addresses.
  private static let otherWords: Set<Substring> = [
    "gateway", "gw", "mask", "netmask", "dns", "nameserver", "nameservers", "subnet", "subnets", "cidr", "broadcast",
    "range", "ranges", "bastion", "proxy", "ntp", "tags", "labels", "metadata", "provisioner", "allowed", "denied",
  ]
  private static let depthLimit = 10

  /// The address that the other members can reach best: private before public, IPv4 before IPv6, then by the key.
  static func best(in value: ConfigurationNode) -> (best: TerraformAddress, all: [TerraformAddress])? {
    let all = all(in: value, key: "", depth: 0)
    let best = all.enumerated().min { ($0.element.rank, $0.offset) < ($1.element.rank, $1.offset) }
    return best.map { ($0.element, all) }
  }

  /// Whether a value has an address itself, and not only in one of its parts.
  static func isDirect(in value: ConfigurationNode) -> Bool {
    keys.contains { value[$0].map { !all(in: $0.value, key: $0.key, depth: depthLimit).isEmpty } ?? false }
  }

  /// An address as written, perhaps with a prefix length.
  static func address(_ text: String) -> IPAddress? {
    IPAddress(String(text.prefix { $0 != "/" })).flatMap { isUsable($0) ? $0 : nil }
  }

  /// Whether it is a private address: RFC 1918, RFC 6598, RFC 4193.
  var isPrivate: Bool {
    let bytes = address.bytes
    if address.isV6 { return bytes[0] & 0xFE == 0xFC }
    return switch (bytes[0], bytes[1]) {
    case (10, _), (192, 168), (172, 16...31), (100, 64...127): true
    default: false
    }
  }

  private var rank: Int {
    (isPrivate ? 0 : 1000) + (address.isV6 ? 500 : 0) + (Self.keys.firstIndex(of: key) ?? 100)
  }

  /// Other machines cannot reach a loopback or link-local address.
  private static func isUsable(_ address: IPAddress) -> Bool {
    let bytes = address.bytes
    let isOfLink = address.isV6 ? bytes[0] == 0xFE && bytes[1] & 0xC0 == 0x80 : bytes[0] == 169 && bytes[1] == 254
    return !address.isLoopback && !address.isUnspecified && !isOfLink
  }

  private static func all(in value: ConfigurationNode, key: String, depth: Int) -> [TerraformAddress] {
    switch value.content {
    case .text(let text, _):
      let parts = key.lowercased().split(separator: "_")
      guard keys.contains(key) || parts.contains(where: words.contains), let address = address(text) else { return [] }
      return [TerraformAddress(key: key, address: address, position: value.position)]
    case .list(let elements):
      guard depth <= depthLimit + 1 else { return [] }
      return elements.prefix(64).flatMap { all(in: $0, key: key, depth: depth + 1) }
    case .mapping(let entries):
      guard depth < depthLimit else { return [] }
      return entries.flatMap { entry -> [TerraformAddress] in
        let parts = entry.key.lowercased().split(separator: "_")
        return parts.contains(where: otherWords.contains) ? [] : all(in: entry.value, key: entry.key, depth: depth + 1)
      }
    case .unreadable: return []
    }
  }
}
