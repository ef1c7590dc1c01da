/// Where an adopted member listens now, and will no longer listen once Quorate runs it.
package enum LostListeners {
  /// A warning for each flag that loses a listener.
  ///
  /// - Parameters:
  ///   - flags: The flags that the member runs with.
  ///   - host: Its host, as the configuration has it.
  package static func findings(_ flags: [String: String], on host: HostSpec) -> [Finding] {
    let local = NetworkEndpoint(address: host.address.loopback, port: host.ports.client).url()
    let clients = (
      kept: [host.clientURL, local], why: "clients reach it only with TLS, at \(host.clientURL) or \(local)"
    )
    let metrics = host.metricsEndpoint.url(scheme: "http")
    return [
      ("listen-client-urls", clients), ("listen-client-http-urls", clients),
      (
        "listen-metrics-urls",
        (kept: [metrics], why: "its metrics are available only on the host itself, at \(metrics)")
      ),
    ].compactMap { flag, after in
      let kept = after.kept.compactMap(EtcdURL.init)
      let lost = (flags[flag] ?? "").split(separator: ",").filter { text in
        guard let url = EtcdURL(text) else { return ManagedFlags.isValue(String(text)) }
        return !kept.contains { $0.isSecure == url.isSecure && $0.port == url.port && $0.address == url.address }
      }
      guard !lost.isEmpty else { return nil }
      return Finding(
        .warning, code: .adoptListener, host: host.name,
        what: "\(host.name) will no longer listen on \(lost.joined(separator: ", ")) (--\(flag))", why: after.why,
        fix: "before quorate apply, check that nothing depends on it, such as a backup script or your monitoring")
    }
  }
}
