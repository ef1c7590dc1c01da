extension ExplanationSubject {
  /// Plugins from outside.
  static let plugins = ExplanationSubject(
    title: "Plugins", about: "Plugins from outside: their folders, manifests and files.",
    text: """
      plugin.exists
      There is already a folder or file with this name.
      fix: Choose another name for the new plugin, or move the folder away.

      plugin.failed
      A plugin could not do what it was asked.
      fix: Do what the error says, then run the same command again.

      plugin.file
      The plugin's file is a folder or another kind of file, or may not be executed.
      fix: Correct the path in the manifest, or make the file executable with `chmod u+x`.

      plugin.folder
      A folder that should have plugins in it does not exist, cannot be read, or is given as a relative path.
      fix: Correct the path and write it in full, or make the folder.

      plugin.link
      The plugin's file is a link that leads out of its folder.
      fix: Put the file itself there, or a relative link within the folder.

      plugin.lock
      `quorate.lock` is missing or cannot be read.
      fix: Write it again with `quorate plugins lock`.

      plugin.manifest.abi
      The plugin is made for another version of the contract with Quorate.
      fix: Install a version of the plugin that is made for this Quorate.

      plugin.manifest.file
      The manifest does not say properly where the plugin is. It names either a `library` or an `executable`.
      fix: Name one of them, by a path from the manifest's folder or in full.

      plugin.manifest.id
      The plugin's `id` is not a valid name, or differs from the name of its manifest.
      fix: Give both the same name.

      plugin.manifest.isolation
      The manifest has settings that do not go together: some of them mean nothing to this kind of plugin.
      fix: Remove the setting that the error names.

      plugin.manifest.kinds
      The manifest names no kind of plugin, names one twice, or has keys that belong to another kind. An executable
      cannot be a transport.
      fix: Correct `kinds`, or remove the key that the error names.

      plugin.manifest.limits
      A limit in the manifest is out of range.
      fix: Choose a value in the range that the error shows.

      plugin.manifest.settings
      The manifest does not describe the plugin's settings properly.
      fix: Correct the place that the error names. `plugins.d/README.md` describes the form.

      plugin.manifest.sha256
      The checksum in the manifest is not a SHA-256.
      fix: Write what `sha256sum` prints for the plugin's file, or remove the key.

      plugin.manifest.too-large
      The file is larger than any manifest.
      fix: Check that it is the right file.

      plugin.manifest.version
      The plugin's version is not made of three numbers.
      fix: Write it as `1.0.0`.

      plugin.missing
      The plugin's file, or its manifest, does not exist.
      fix: Put it there, or correct the path.

      plugin.name
      The manifest has a name that no plugin can have.
      fix: Rename it: a small letter followed by up to 62 small letters, digits and `-`.

      plugin.new
      The folder for the new plugin could not be written.
      fix: Check the permissions of the folder around it and the space on the disk.

      plugin.no-kit
      A plugin in Swift needs the package with `QuoratePluginKit`, and it is not installed here.
      fix: Name its folder with `--kit`: `share/quorate/pluginkit` of an installed Quorate, or Quorate's sources.

      plugin.owner
      A file or folder of the plugin belongs to somebody else. Its owner would decide what runs as you.
      fix: If you know what is in it, make it yours with `chown`.

      plugin.quarantined
      The plugin crashed while it was loaded, so it is not loaded again until its file or manifest changes.
      fix: Install a version that works. `quorate plugins inspect NAME --again` tries it once more.

      plugin.refused
      The plugin cannot be used. The error says why.
      fix: Do what the error says. `quorate plugins doctor` lists everything that is wrong with plugins.

      plugin.suffix
      A file next to the manifests is not read, because a manifest's name ends in `.yaml`.
      fix: If it is a manifest, rename it.

      plugin.unknown
      There is no plugin of this name.
      fix: Correct the name, or name the plugin's folder with `--plugin-dir`.

      plugin.unreadable
      A file of the plugin cannot be read.
      fix: Give your user permission to read it.

      plugin.writable
      Others can write to a file or folder of the plugin. They would decide what runs as you.
      fix: Remove that permission with `chmod go-w`.
      """)
}
