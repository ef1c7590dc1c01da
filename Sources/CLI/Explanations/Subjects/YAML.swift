extension ExplanationSubject {
  /// The form of YAML files.
  static let yaml = ExplanationSubject(
    title: "YAML", about: "Errors in the form of a file, before its content is looked at.",
    text: """
      config.yaml.alias
      An alias (`*name`) refers to an anchor that does not exist before it.
      fix: Write the value itself. A text that begins with `*` goes in quotes.

      config.yaml.control-character
      The file has an invisible character in it that YAML does not allow.
      fix: Remove it. The error names it and its place.

      config.yaml.empty
      The file is empty.
      fix: Write it, or name another one.

      config.yaml.encoding
      The file is not UTF-8. It was read as Windows-1252, which most editors use then.
      fix: Save it as UTF-8.

      config.yaml.key
      A key is missing before the colon, or the key is not a plain name.
      fix: Write the name of the key.

      config.yaml.merge-key
      The file uses `<<`, which YAML 1.2 no longer has.
      fix: Repeat the keys, or use an environment.

      config.yaml.repeated-key
      The same key is written twice in one mapping, and only one of the two could count.
      fix: Remove one of them.

      config.yaml.several-documents
      The file has a second document, after a line `---`. A configuration is one document.
      fix: Keep each cluster in a file of its own.

      config.yaml.syntax
      The file is not valid YAML.
      fix: Correct the place that the error names. Most often, a line is not indented like its neighbours, or a quote
      or bracket is not closed.

      config.yaml.tab
      A line is indented with a tab. YAML takes spaces only.
      fix: Replace the tab with spaces.

      config.yaml.tag
      The file has a tag (`!name`), which is not read.
      fix: Remove it. A text that begins with `!` goes in quotes.

      config.yaml.too-deep
      The values are nested more deeply than any configuration.
      fix: Remove brackets or indentation.

      config.yaml.too-many-values
      The file holds more values than any configuration, once its aliases are expanded. A long text that an alias
      repeats counts as many values.
      fix: Remove the aliases, or whatever is repeated.
      """)
}
