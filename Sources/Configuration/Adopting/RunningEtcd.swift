package import QuoratePlan

/// The etcd that a host runs, whatever started it: its flags, and what runs it.
public struct RunningEtcd: Sendable, Hashable {
  /// Its flags by name, as etcd reads them: from its configuration file, or else from its arguments and then its
  /// environment (`ETCD_…`).
  public var flags: [String: String] = [:]
  /// The architecture that it runs on although etcd does not support it, as it was told (`ETCD_UNSUPPORTED_ARCH`); nil: it
  /// was told none.
  public var unsupportedArchitecture: String?
  /// The path of its program, as it was started.
  public var program = ""
  /// The systemd unit that runs it; nil: none does.
  public var unit: String?
  /// Whether it is a static pod's.
  public var isStaticPod = false
  /// Its process id.
  package var process = ""
  /// The path of its configuration file; nil: it has none.
  var file: String?
  /// Whether ``flags`` are known. They are not if it has a configuration file that cannot be read.
  var isRead = true
  /// What the names in its URLs resolve to on its host.
  var addresses: [String: [IPAddress]] = [:]

  package static let id = "adopt.etcd"

  /// Prints of each process called etcd its number, its arguments, its variables, its configuration file, and the unit and
  /// pod of its cgroup, a line each. Then the addresses of the names in members' URLs.
  private static let text =
    "o=$(for c in /proc/[0-9]*/comm; do { read -r n <\"$c\"; } 2>/dev/null || continue; [ \"$n\" = etcd ] || continue; "
    + "d=${c%/comm}; echo \"process ${d#/proc/}\"; tr '\\000' '\\n' <\"$d/cmdline\" | sed 's/^/arg /'; "
    + "tr '\\000' '\\n' <\"$d/environ\" | grep '^ETCD_' | sed 's/^/env /'; "
    + "{ \(EtcdSettings.fileText); } | sed 's/^/file /'; "
    + "sed -n -e 's/.*[^a-z0-9]pod\\([0-9a-f]\\{32\\}\\).*/pod \\1/p' -e 's|.*/\\([^/]*\\.service\\)$|unit \\1|p' "
    + "<\"$d/cgroup\" | sort -u; done); printf '%s\\n' \"$o\"; "
    + #"for n in $(printf '%s\n' "$o" | grep -v '^file *#' | grep -oE 'https://[A-Za-z0-9][A-Za-z0-9.-]*:' | "#
    + #"sed 's|^https://||; s|:$||' | grep '[A-Za-z]' | sort -u | head -n 20); do "#
    + #"timeout 5 getent ahosts "$n" | sed -n "s/^\([^ ]*\) *STREAM.*/name $n \1/p" & done; wait"#

  package static let probe = Probe.command(id: id, HostCommand(["sh", "-c", text], timeoutSeconds: 20))

  /// Reads what the probe printed: each etcd that runs.
  package static func all(in output: String) -> [RunningEtcd] {
    var found: [RunningEtcd] = []
    var arguments: [String] = []
    var variables: [String: String] = [:]
    var file = ""
    var addresses: [String: [IPAddress]] = [:]
    func finish() {
      guard !found.isEmpty else { return }
      found[found.count - 1].program = arguments.first ?? ""
      found[found.count - 1].flags = EtcdSettings.flags(arguments: arguments.dropFirst(), environment: variables)
      found[found.count - 1].unsupportedArchitecture = variables[EtcdSettings.architectureVariable]
      found[found.count - 1].read(file: file)
      (arguments, variables, file) = ([], [:], "")
    }
    for line in output.split(separator: "\n", omittingEmptySubsequences: true) {
      guard let blank = line.firstIndex(of: " ") else { continue }
      let value = String(line[line.index(after: blank)...])
      switch line[..<blank] {
      case "process":
        finish()
        found.append(RunningEtcd())
        found[found.count - 1].process = value
      case "arg" where !found.isEmpty: arguments.append(value)
      case "env" where !found.isEmpty:
        guard let mark = value.firstIndex(of: "="), value.index(after: mark) < value.endIndex else { continue }
        variables[String(value[..<mark])] = String(value[value.index(after: mark)...])
      case "file" where !found.isEmpty: file += value + "\n"
      case "name":
        let words = value.split(separator: " ")
        guard words.count == 2, let address = IPAddress(String(words[1])) else { continue }
        addresses[words[0].lowercased(), default: []].append(address)
      case "unit" where !found.isEmpty: found[found.count - 1].unit = value
      case "pod" where !found.isEmpty: found[found.count - 1].isStaticPod = true
      default: break
      }
    }
    finish()
    for index in found.indices {
      found[index].addresses = addresses
      if found[index].isStaticPod { found[index].unit = nil }
    }
    return found
  }

  /// Takes the flags from its configuration file, if its arguments or variables name one.
  private mutating func read(file text: String) {
    guard let path = flags["config-file"], !path.isEmpty else { return }
    let read = EtcdConfigurationFile.flags(in: text)
    (file, flags, isRead) = (path, read ?? [:], read != nil)
  }
}

extension RunningEtcd {
  /// The first address in a flag with URLs that others can use, or else the first one.
  package func endpoint(_ flag: String) -> NetworkEndpoint? {
    let all = (flags[flag] ?? "").split(separator: ",").compactMap { NetworkEndpoint(url: String($0)) }
    return all.first { !$0.address.isLoopback && !$0.address.isUnspecified } ?? all.first
  }

  /// The address of a URL that this member advertises. For a name, that is the address that the member listens on, or
  /// else what the name resolves to. Loopback does not count, since many hosts have their own name there.
  ///
  /// - Parameter listener: The flag that says where it listens.
  package func address(of url: EtcdURL, listener: String) -> IPAddress? {
    if let address = url.address { return address }
    let resolved = (addresses[url.host] ?? []).filter { !$0.isLoopback }
    let listening = EtcdURL.all(in: flags[listener]).compactMap(\.address).filter {
      !$0.isLoopback && !$0.isUnspecified
    }
    return resolved.first(where: listening.contains) ?? listening.first ?? resolved.first
  }

  /// Where its clients reach it; nil: unknown.
  package var clientEndpoint: NetworkEndpoint? {
    let named = EtcdURL.all(in: flags["advertise-client-urls"]).first { $0.isSecure && $0.address == nil }
    let resolved = named.flatMap { url in
      address(of: url, listener: "listen-client-urls").map { NetworkEndpoint(address: $0, port: url.port) }
    }
    let all = [endpoint("advertise-client-urls"), resolved, endpoint("listen-client-urls")].compactMap(\.self)
    return all.first { !$0.address.isLoopback && !$0.address.isUnspecified } ?? all.first
  }

  /// The path in a flag that names a file, simplified; nil if it is not absolute.
  package func path(_ flag: String) -> String? {
    guard let path = flags[flag], path.hasPrefix("/"), !path.contains("//"), !path.contains("/../") else { return nil }
    return path
  }
}
