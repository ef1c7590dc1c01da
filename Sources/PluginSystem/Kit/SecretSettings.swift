public import QuorateContracts

extension PluginContext {
  /// A secret from settings: from a setting that is one (`pin: "${file:./pin}"`), or from the path of a file that no
  /// one else can read (`pinFile: ./pin`). A final line break in the file is not part of it.
  ///
  /// - Parameters:
  ///   - name: The setting's name, `pin`; the file's is `pinFile`.
  ///   - settings: The settings.
  ///   - plugin: The plugin's name, for errors.
  /// - Returns: The secret; nil if neither is set.
  /// - Throws: ``PluginError`` when both are set, or the file cannot be taken.
  public func secret(
    _ name: String, in settings: SettingsValue, of plugin: String
  ) throws(PluginError) -> SecretBytes? {
    let file = name + "File"
    guard let path = settings[file].string else { return settings[name].secret }
    guard settings[name] == .null else {
      throw PluginError(
        plugin: plugin, why: "both `\(name)` and `\(file)` are set", fix: "remove one of them", setting: name)
    }
    do throws(RunFailure) {
      let content = try OperatorFiles().readPrivate(OperatorPath.resolved(path, from: baseFolder), limit: 8192)
      return content.withBytes { bytes in
        var count = bytes.count
        while count > 0, bytes[count - 1] == 10 || bytes[count - 1] == 13 { count -= 1 }
        return SecretBytes(UnsafeRawBufferPointer(rebasing: bytes[..<count]))
      }
    } catch {
      throw PluginError(plugin: plugin, why: "\(error.what): \(error.why)", fix: error.fix, setting: file)
    }
  }
}
