internal import QuorateContracts

/// Asks the host for passwords and passphrases: only the host has a terminal.
struct HostSecrets: SecretSource {
  let host: HostFunctions

  func secret(_ request: SecretRequest) async -> SecretBytes? {
    // Blocks while the user types.
    await DetachedThread.value { [host] in host.secret(request) } ?? nil
  }
}
