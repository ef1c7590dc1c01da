/// What `quorate plugins new` makes: an example under another name, with what builds it.
public struct PluginTemplate: Sendable {
  /// What a plugin is written in.
  public enum Language: String, Sendable, CaseIterable {
    case swift, c, python, go, rust, shell
  }

  /// What a plugin is.
  public enum Kind: String, Sendable, CaseIterable {
    case issuer, transport
    case serviceManager = "service-manager"
    case manifestWriter = "manifest-writer"
    case snapshotStore = "snapshot-store"
  }

  /// A file of the new folder.
  public struct File: Sendable {
    /// Its path in the folder.
    public var path: String
    /// What is in it.
    public var text: String
    /// Whether it is a program.
    public var isExecutable = false
  }

  /// There is no example of a kind in a language.
  public struct Unavailable: Error, Sendable {
    /// Why, as a sentence without a full stop.
    public var why: String
    /// The languages that have one.
    public var languages: [Language]
  }

  private let name: String
  private let kind: Kind
  private let language: Language
  private let kit: String

  /// Creates a template.
  ///
  /// - Parameters:
  ///   - name: The plugin's name.
  ///   - kind: What it is.
  ///   - language: What it is written in.
  ///   - kit: For Swift: the folder of the package with `QuoratePluginKit`.
  /// - Throws: ``Unavailable`` for a kind that has no example in the language.
  public init(name: String, kind: Kind, language: Language, kit: String = "") throws(Unavailable) {
    switch (language, kind) {
    case (.swift, _), (_, .issuer), (.python, .serviceManager), (.python, .manifestWriter), (.python, .snapshotStore):
      break
    case (.python, .transport), (.go, .transport), (.shell, .transport):
      throw Unavailable(
        why: "a transport answers with file descriptors, so it must be a library, and \(language.name) cannot make one",
        languages: [.swift])
    case (.go, .serviceManager), (.go, .manifestWriter), (.rust, .serviceManager), (.rust, .manifestWriter),
      (.shell, .serviceManager), (.shell, .manifestWriter), (.go, .snapshotStore), (.rust, .snapshotStore),
      (.shell, .snapshotStore), (.c, .snapshotStore):
      throw Unavailable(why: "there is an example for it in Swift and in Python", languages: [.swift, .python])
    case (.c, .transport), (.rust, .transport):
      throw Unavailable(
        why: "it needs types from QuoratePluginKit, such as a transport's errors, and that is Swift",
        languages: [.swift])
    case (.c, .serviceManager), (.c, .manifestWriter):
      throw Unavailable(
        why: "the messages are deeply nested JSON, and C has nothing to read it with",
        languages: [.swift, .python])
    }
    self.name = name
    self.kind = kind
    self.language = language
    self.kit = kit
  }

  /// All files.
  public var files: [File] {
    switch language {
    case .c:
      [
        File(path: "\(name).c", text: renamed(PackageResources.c_issuer_c, from: "c-issuer")),
        File(path: "quorate_plugin.h", text: Self.text(PackageResources.quorate_plugin_h)), manifest, make, readme,
      ]
    case .swift: swiftSources + [package, manifest, make, readme]
    case .python: pythonSources + [manifest, readme]
    case .go:
      [
        File(path: "\(name).go", text: renamed(PackageResources.go_issuer_go, from: "go-issuer")),
        File(path: "go.mod", text: "module \(name)\n\ngo 1.19\n"), manifest, make, readme,
      ]
    case .rust:
      [
        File(path: "\(name).rs", text: renamed(PackageResources.rust_issuer_rs, from: "rust-issuer")),
        File(path: "Cargo.toml", text: renamed(PackageResources.Cargo_toml, from: "rust-issuer")), manifest, make,
        readme,
      ]
    case .shell:
      [
        File(
          path: "\(name).sh", text: renamed(PackageResources.shell_issuer_sh, from: "shell-issuer"), isExecutable: true),
        manifest, readme,
      ]
    }
  }

  /// What to type next, a line each, from the folder that the new one is in.
  public var next: [String] {
    (isBuilt ? ["make -C \(name)"] : []) + [
      "quorate plugins test \(name)" + (kind == .transport ? " -f cluster.yaml    # with a host that it reaches" : ""),
      "quorate \(kind.firstUse) --plugin-dir \(name)    # with `\(kind.key): {plugin: \(name)}` in cluster.yaml",
    ]
  }

  /// Whether something has to be built.
  private var isBuilt: Bool { ![.python, .shell].contains(language) }

  /// The file that the manifest names.
  private var product: String {
    switch language {
    case .swift, .c: "\(name).so"
    case .python: "\(name).py"
    case .shell: "\(name).sh"
    case .go, .rust: name
    }
  }

  private static func text(_ bytes: [UInt8]) -> String { String(decoding: bytes, as: UTF8.self) }

  private func renamed(_ bytes: [UInt8], from example: String) -> String {
    Self.text(bytes).replacing(example, with: name)
  }

  /// What the plugin's type and module are called: `AcmeCaPlugin` for `acme-ca`. Nothing that its author imports ends
  /// so: a transport that is called `transport` would hide the contract that it fulfils. An example under its own name is
  /// the example.
  private var typeName: String {
    let example = kind.swiftExample
    guard name != example.name else { return example.type }
    return name.split(separator: "-").map { $0.prefix(1).uppercased() + $0.dropFirst() }.joined() + "Plugin"
  }

  /// The sources of the example in Swift.
  private var swiftSources: [File] {
    let example = kind.swiftExample
    func file(_ folder: String, _ name: String, _ bytes: [UInt8]) -> File {
      File(
        path: "\(folder)/\(name.replacing(example.type, with: typeName)).swift",
        text: renamed(bytes, from: example.name).replacing(example.type, with: typeName))
    }
    return example.sources.map { file("Sources/\(typeName)", $0.name, $0.bytes) }
      + example.tests.map { file("Tests/\(typeName)Tests", $0.name, $0.bytes) }
  }

  /// The program of the example in Python, which makes no transport.
  private var pythonSources: [File] {
    let (example, source): (String, [UInt8])
    switch kind {
    case .issuer: (example, source) = ("python-issuer", PackageResources.python_issuer_py)
    case .serviceManager: (example, source) = ("python-service-manager", PackageResources.python_service_manager_py)
    case .manifestWriter: (example, source) = ("python-manifest-writer", PackageResources.python_manifest_writer_py)
    case .snapshotStore: (example, source) = ("python-snapshot-store", PackageResources.python_snapshot_store_py)
    case .transport: return []
    }
    return [File(path: "\(name).py", text: renamed(source, from: example), isExecutable: true)]
  }

  private var manifest: File {
    let library = "library: \(name).so"
    let file = [.swift, .c].contains(language) ? library : "executable: \(product)"
    // The example in Swift makes a CA if there is none.
    let special =
      ([.rust, .shell].contains(language) ? "mayStartPrograms: true\n" : "")
      + (language == .swift ? "" : "issuer: {needsAuthorityKey: true}\n")
    if let manifest = kind.swiftExample.manifest {
      let text = renamed(manifest, from: kind.swiftExample.name)
      return File(path: "\(name).yaml", text: text.replacing(library, with: file))
    }
    return File(
      path: "\(name).yaml",
      text: """
        apiVersion: quorate-plugin/v1
        id: \(name)
        version: 1.0.0
        summary: Issues certificates.
        kinds: [issuer]
        \(file)
        abi: 1.0
        \(special)# The settings under `with:`:
        # settings:
        #   url: {type: url, required: true, summary: Where the CA is.}
        #   token: {type: text, secret: true, summary: What lets in.}

        """)
  }

  private var make: File {
    let rule =
      switch language {
      case .c:
        """
        \(product): \(name).c quorate_plugin.h
        \tcc -std=c11 -O2 -Wall -Wextra -fPIC -shared -fvisibility=hidden -I . -o $@ $< -lcrypto
        \tchmod go-w $@
        """
      case .go:
        """
        \(product): \(name).go go.mod
        \tCGO_ENABLED=0 go build -o $@ .
        \tchmod go-w $@
        """
      case .rust:
        """
        \(product): \(name).rs Cargo.toml
        \tcargo build --release
        \tcp target/release/$@ $@
        \tchmod go-w $@
        """
      default:
        """
        # Swift knows what has to be compiled again.
        .PHONY: \(product)
        \(product):
        \tswift build -c release
        \tcp .build/release/lib\(name).so $@
        \tchmod go-w $@
        """
      }
    return File(path: "Makefile", text: rule + "\n\n.PHONY: test\ntest: \(product)\n\tquorate plugins test .\n")
  }

  private var package: File {
    let products = kind == .issuer ? ["QuoratePluginKit", "QuoratePKI"] : ["QuoratePluginKit"]
    func list(_ products: [String]) -> String {
      products.map { ".product(name: \"\($0)\", package: \"quorate\")" }.joined(separator: ", ")
    }
    let tests =
      kind.swiftExample.tests.isEmpty
      ? ""
      : """

        .testTarget(
          name: "\(typeName)Tests",
          dependencies: ["\(typeName)", \(list(["QuoratePluginKit", "QuorateTesting"]))]),
      """
    return File(
      path: "Package.swift",
      text: """
        // swift-tools-version: 6.1
        import PackageDescription

        let package = Package(
          name: "\(name)",
          products: [.library(name: "\(name)", type: .dynamic, targets: ["\(typeName)"])],
          dependencies: [.package(name: "quorate", path: "\(kit)")],
          targets: [
            .target(name: "\(typeName)", dependencies: [\(list(products))]),\(tests)
          ]
        )

        """)
  }

  private var readme: File {
    let test = "quorate plugins test ." + (kind == .transport ? " -f cluster.yaml" : "")
    return File(
      path: "README.md",
      text: """
        # \(name)

        \(kind.introduction)

        ```sh
        \(isBuilt ? "make\n" : "")\(test)
        ```

        To use it, name this folder by `--plugin-dir`, or copy `\(name).yaml` and `\(product)` to
        `~/.config/quorate/plugins.d`; select it with `\(kind.key): {plugin: \(name)}`.

        """)
  }
}

extension PluginTemplate.Language {
  /// As a sentence has it.
  fileprivate var name: String { rawValue.prefix(1).uppercased() + rawValue.dropFirst() }
}
