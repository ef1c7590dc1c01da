// swift-tools-version: 6.1
import PackageDescription

// Sources/<folder> is the module Quorate<folder>, Sources/PluginSystem/<folder> the module QuoratePlugin<folder>; a bundled
// plugin is Sources/Plugins/<name>, one line below, and one line in Sources/BundledPlugins. A module can import
// what stands in its `needs`, and nothing else: `scripts/build` holds it to that.

let settings: [SwiftSetting] = [
  .enableUpcomingFeature("ExistentialAny"),
  .enableUpcomingFeature("InternalImportsByDefault"),
  .enableUpcomingFeature("MemberImportVisibility"),
]

/// A module of the framework, in a folder of its own below Sources.
func module(
  _ folder: String, needs: [Target.Dependency] = [], exclude: [String] = [], resources: [Resource] = []
) -> Target {
  .target(
    name: "Quorate\(folder)", dependencies: needs, path: "Sources/\(folder)", exclude: exclude, resources: resources,
    swiftSettings: settings)
}

/// A part of what loads, checks, lists, tests and makes plugins from outside.
func pluginSystem(
  _ folder: String, needs: [Target.Dependency] = [], exclude: [String] = [], resources: [Resource] = []
) -> Target {
  .target(
    name: "QuoratePlugin\(folder)", dependencies: needs, path: "Sources/PluginSystem/\(folder)", exclude: exclude,
    resources: resources, swiftSettings: settings)
}

/// A plugin that comes with Quorate. It may use Contracts, Kubeadm, PKI, Processes and its own C module; never Core or another
/// plugin.
func plugin(
  _ name: String, needs: [Target.Dependency] = [], exclude: [String] = [], resources: [Resource] = []
) -> Target {
  .target(
    name: name, dependencies: ["QuorateContracts"] + needs, path: "Sources/Plugins/\(name)", exclude: exclude,
    resources: resources, swiftSettings: settings)
}

/// A C library of the system, with its module map and shim below the Swift module that uses it.
func library(_ name: String, in folder: String, pkgConfig: String, package: String) -> Target {
  .systemLibrary(name: name, path: "Sources/\(folder)/\(name)", pkgConfig: pkgConfig, providers: [.apt([package])])
}

/// Tests that only run the command do not name it in `needs`: a build with tests builds it anyway, and they would be
/// compiled again each time it is linked.
func tests(
  _ name: String, at path: String? = nil, needs: [Target.Dependency], resources: [Resource] = []
) -> Target {
  .testTarget(name: "\(name)Tests", dependencies: needs, path: path, resources: resources, swiftSettings: settings)
}

/// An example, and what the tests load: a plugin as an author writes it.
func example(_ name: String, in folder: String, needs: [Target.Dependency] = [], exclude: [String] = []) -> Target {
  .target(
    name: name, dependencies: ["QuoratePluginKit"] + needs, path: "examples/plugins/\(folder)",
    exclude: ["\(folder).yaml"] + exclude, swiftSettings: settings)
}

let bundled: [Target] = [
  plugin("LocalTransport", needs: ["QuorateProcesses"]),
  plugin("OpenSSHTransport", needs: ["QuorateProcesses"]),
  plugin("CommandTransport", needs: ["QuorateProcesses"]),
  plugin("SSHTransport", needs: ["CLibSSH2"], exclude: ["CLibSSH2"]),
  plugin("OpenSSLIssuer", needs: ["QuoratePKI"]),
  plugin("CSRIssuer", needs: ["QuoratePKI"]),
  plugin("SystemdKubelet", needs: ["QuorateKubeadm", "QuorateSystemd"]),
  plugin("SystemdEtcd", needs: ["QuorateKubeadm", "QuorateSystemd"], resources: [.embedInCode("start-etcd.sh")]),
  plugin("ProcessSupervisor", needs: ["QuorateKubeadm"], resources: [.embedInCode("supervise.sh")]),
  plugin("StaticPod", needs: ["QuorateKubeadm"]),
  plugin("KubeadmWriter", needs: ["QuorateKubeadm"]),
  plugin("UnitFile", needs: ["QuorateKubeadm"]),
  plugin("FolderStore"),
  plugin("S3Store", needs: ["QuorateHTTP", "CCurl", "COpenSSL", "QuorateProcesses"]),
]

/// Plugins that come as libraries, and are in no program: the target that exports one, and what it exports.
let loadable: [Target] = [
  plugin(
    "PKCS11Issuer", needs: ["QuoratePluginKit", "QuoratePKI", "CTokenKey"], exclude: ["CTokenKey", "Library"]),
  .target(name: "CTokenKey", path: "Sources/Plugins/PKCS11Issuer/CTokenKey"),
  .target(
    name: "PKCS11Library", dependencies: ["PKCS11Issuer", "QuoratePluginKit"],
    path: "Sources/Plugins/PKCS11Issuer/Library", swiftSettings: settings),
  plugin("CFSSLIssuer", needs: ["QuoratePluginKit", "QuoratePKI", "QuorateHTTP", "CCurl"], exclude: ["Library"]),
  .target(
    name: "CFSSLLibrary", dependencies: ["CFSSLIssuer", "QuoratePluginKit"],
    path: "Sources/Plugins/CFSSLIssuer/Library", swiftSettings: settings),
]

// Each bundled plugin as a library that is loaded from outside, libquorate-<id>.so. Linked only where
// QUORATE_PLUGIN_LIBRARIES is set, as scripts/test does it: each has its own copy of all that it uses. 1 means all of them,
// anything else those that it names, as in "local,openssl".
let plugins = [
  "local": "LocalTransport", "openssh": "OpenSSHTransport", "ssh": "SSHTransport", "openssl": "OpenSSLIssuer",
  "csr": "CSRIssuer", "systemd-kubelet": "SystemdKubelet", "systemd-etcd": "SystemdEtcd",
  "process": "ProcessSupervisor", "static-pod": "StaticPod", "kubeadm": "KubeadmWriter", "unit-file": "UnitFile",
  "folder": "FolderStore", "command": "CommandTransport",
]
let wanted = Context.environment["QUORATE_PLUGIN_LIBRARIES"] ?? ""
let chosen = plugins.sorted { $0.key < $1.key }.filter { id, _ in
  wanted == "1" || wanted.split(separator: ",").contains { $0 == id }
}
let libraryTargets = chosen.map { _, name in
  Target.target(
    name: "\(name)Library", dependencies: [.byName(name: name), "QuoratePluginKit"],
    path: "Sources/PluginSystem/Libraries/\(name)", swiftSettings: settings)
}
let libraryProducts = chosen.map { id, name in
  Product.library(name: "quorate-\(id)", type: .dynamic, targets: ["\(name)Library"])
}

// scripts/package names the commit that it builds. Then the packages below have exactly the versions that stand there, so
// that a commit always gives the same program.
let commit = Context.environment["QUORATE_COMMIT"]

func dependency(_ url: String, _ version: Version) -> Package.Dependency {
  commit == nil ? .package(url: url, from: version) : .package(url: url, exact: version)
}

let package = Package(
  name: "quorate",
  products: [
    .library(name: "QuorateContracts", targets: ["QuorateContracts"]),
    .library(name: "QuorateCore", targets: ["QuorateCore"]),
    .library(name: "QuoratePluginKit", targets: ["QuoratePluginKit"]),
    .library(name: "QuoratePluginMessages", targets: ["QuoratePluginMessages"]),
    .library(name: "QuoratePluginHost", targets: ["QuoratePluginHost"]),
    .library(name: "QuoratePKI", targets: ["QuoratePKI"]),
    .library(name: "QuorateTesting", targets: ["QuorateTesting"]),
    // Programs that depend on one of these two can import QuorateCore as well.
    .library(name: "QuorateConfiguration", targets: ["QuorateConfiguration", "QuorateCore"]),
    .library(name: "QuoratePluginDirectory", targets: ["QuoratePluginDirectory", "QuorateCore"]),
    .library(name: "QuorateBundle", targets: ["QuorateBundle"]),
    .executable(name: "quorate", targets: ["quorate"]),
    .library(name: "swift-issuer", type: .dynamic, targets: ["SwiftIssuer"]),
    .library(name: "swift-transport", type: .dynamic, targets: ["SwiftTransport"]),
    .library(name: "swift-service-manager", type: .dynamic, targets: ["SwiftServiceManager"]),
    .library(name: "swift-manifest-writer", type: .dynamic, targets: ["SwiftManifestWriter"]),
    .library(name: "swift-snapshot-store", type: .dynamic, targets: ["SwiftSnapshotStore"]),
    .library(name: "quorate-pkcs11", type: .dynamic, targets: ["PKCS11Library"]),
    .library(name: "quorate-cfssl", type: .dynamic, targets: ["CFSSLLibrary"]),
  ] + libraryProducts,
  dependencies: [dependency("https://github.com/apple/swift-argument-parser", "1.8.2")],
  targets: bundled + loadable + libraryTargets + [
    module("Contracts"),
    module("Kubeadm", needs: ["QuorateContracts"]),
    module("EtcdAPI", needs: ["QuorateContracts"]),
    // Values only. Whatever needs no more than these is not compiled again when Core changes.
    module("Plan", needs: ["QuorateContracts", "QuorateKubeadm", "QuorateEtcdAPI"]),
    module(
      "Core", needs: ["QuoratePlan", "QuorateContracts", "QuorateKubeadm", "QuorateEtcdAPI"],
      resources: [
        "Host/program.sh", "Host/restore.sh", "ControlPlane/control-plane.sh", "Operations/Migrate/stacked.sh",
      ].map { .embedInCode($0) }),
    // What hosts lack: which programs belong together, where they come from, and the file that brings them to sites without a
    // network.
    module(
      "Provisioning",
      needs: ["QuoratePlan", "QuorateKubeadm", "QuoratePKI", "QuorateProcesses", "QuorateHTTP", "CCurl"],
      resources: [.embedInCode("Supplies/packages.sh")]),
    // Snapshots on the operator's side: taking, checking, keeping, pruning, proving and comparing them.
    module("Backups", needs: ["QuorateCore", "QuorateEtcd", "QuoratePKI", "QuorateProcesses", "FolderStore"]),
    // Why a cluster is slow: what is measured on its hosts, the causes that follow from it, and pages that show them.
    module(
      "Diagnosis", needs: ["QuorateCore", "QuorateConfiguration"], resources: [.embedInCode("Watching/watch.sh")]),
    module("Systemd", needs: ["QuorateContracts"]),
    module("Processes", needs: ["QuorateContracts", "CSpawn"], exclude: ["CSpawn"]),
    module("Reading", needs: ["QuorateContracts", "QuorateKubeadm", "CLibYAML"], exclude: ["CLibYAML"]),
    module("Inventories", needs: ["QuorateContracts", "QuorateKubeadm", "QuorateProcesses", "QuorateReading"]),
    module("Configuration", needs: ["QuoratePlan", "QuorateReading", "QuorateInventories"]),
    module("PKI", needs: ["QuorateContracts", "COpenSSL", "CMemoryWiping"], exclude: ["COpenSSL", "CMemoryWiping"]),
    .target(name: "CMemoryWiping", dependencies: ["COpenSSL"], path: "Sources/PKI/CMemoryWiping"),
    module("HTTP", needs: ["QuorateContracts", "CCurl"], exclude: ["CCurl"]),
    module("Etcd", needs: ["QuorateContracts", "QuorateEtcdAPI", "QuoratePKI", "QuorateHTTP", "CCurl", "COpenSSL"]),
    .systemLibrary(name: "CPluginABI", path: "Sources/PluginSystem/ABI/include"),
    pluginSystem("Messages", needs: ["QuorateContracts", "QuorateKubeadm"]),
    pluginSystem(
      "Kit",
      needs: ["QuorateContracts", "QuorateKubeadm", "QuorateEtcdAPI", "QuoratePluginMessages", "CPluginABI"]),
    pluginSystem(
      "Host",
      needs: ["QuorateContracts", "QuorateProcesses", "QuoratePluginMessages", "CPluginABI", "CPluginProcess"],
      exclude: ["CPluginProcess"]),
    .target(name: "CPluginProcess", path: "Sources/PluginSystem/Host/CPluginProcess"),
    pluginSystem(
      "Directory",
      needs: [
        "QuoratePlan", "QuorateConfiguration", "QuoratePKI", "QuoratePluginMessages", "QuoratePluginHost",
        "COpenBeneath",
      ], exclude: ["COpenBeneath"]),
    .systemLibrary(name: "COpenBeneath", path: "Sources/PluginSystem/Directory/COpenBeneath"),
    pluginSystem("Trial", needs: ["QuorateContracts", "QuoratePluginHost", "QuoratePluginMessages", "QuorateTesting"]),
    pluginSystem(
      "Templates",
      resources: [
        "c-issuer.c", "SwiftIssuer.swift", "python-issuer.py", "quorate_plugin.h", "SwiftTransport.swift",
        "OpenCalls.swift", "CommandProcess.swift", "CommandInput.swift", "TCPStream.swift", "SwiftTransportTests.swift",
        "swift-transport.yaml", "SwiftServiceManager.swift", "swift-service-manager.yaml", "SwiftManifestWriter.swift",
        "swift-manifest-writer.yaml", "SwiftSnapshotStore.swift", "BlockingWork.swift", "swift-snapshot-store.yaml",
        "python-service-manager.py", "python-manifest-writer.py", "python-snapshot-store.py",
        "go-issuer.go", "rust-issuer.rs", "Cargo.toml", "shell-issuer.sh",
      ].map { .embedInCode("Files/\($0)") }),
    module("Testing", needs: ["QuorateContracts", "QuorateKubeadm"]),
    module("BundledPlugins", needs: ["QuorateContracts"] + bundled.map { .byName(name: $0.name) }),
    module(
      "Bundle",
      needs: [
        "QuorateBundledPlugins", "QuorateCore", "QuorateConfiguration", "QuoratePKI", "QuorateEtcd", "QuorateProcesses",
        "QuorateProvisioning", "QuorateBackups", "QuorateDiagnosis", "QuoratePluginHost", "QuoratePluginDirectory",
      ]),
    library("CLibYAML", in: "Reading", pkgConfig: "yaml-0.1", package: "libyaml-dev"),
    library("COpenSSL", in: "PKI", pkgConfig: "libcrypto", package: "libssl-dev"),
    library("CCurl", in: "HTTP", pkgConfig: "libcurl", package: "libcurl4-openssl-dev"),
    .target(name: "CSpawn", path: "Sources/Processes/CSpawn"),
    library("CLibSSH2", in: "Plugins/SSHTransport", pkgConfig: "libssh2", package: "libssh2-1-dev"),
    .executableTarget(
      name: "quorate",
      dependencies: [
        "QuorateCore", "QuorateConfiguration", "QuorateBundle", "QuorateEtcd", "QuoratePKI", "QuorateProvisioning",
        "QuoratePluginHost", "QuoratePluginDirectory", "QuoratePluginTrial", "QuoratePluginTemplates",
        "QuorateBackups", "QuorateDiagnosis", "QuorateProcesses", "CCommit", "CArguments",
        .product(name: "ArgumentParser", package: "swift-argument-parser"),
      ],
      path: "Sources/CLI", exclude: ["CCommit", "CArguments"], swiftSettings: settings),
    .target(name: "CArguments", path: "Sources/CLI/CArguments"),
    .target(
      name: "CCommit", path: "Sources/CLI/CCommit",
      cSettings: commit.map { [.define("QUORATE_COMMIT", to: "\"\($0)\"")] } ?? []),
    .executableTarget(
      name: "certificate-benchmark",
      dependencies: [
        "QuorateCore", "QuoratePKI", "OpenSSLIssuer", "COpenSSL", "QuoratePluginHost", "QuoratePluginMessages",
      ],
      path: "Benchmarks/Certificates", swiftSettings: settings),
    .executableTarget(
      name: "snapshot-benchmark", dependencies: ["SnapshotMaker"], path: "Benchmarks/Snapshots",
      swiftSettings: settings),
    .executableTarget(
      name: "upload-benchmark", dependencies: ["S3Store", "S3TestServer", "QuorateContracts"],
      path: "Benchmarks/Uploads", swiftSettings: settings),
    tests(
      "LocalTransport",
      needs: ["LoadedPlugins", "LocalTransport", "QuorateProcesses", "QuorateContracts", "QuorateTesting"]),
    tests(
      "SSHTransport", needs: ["LoadedPlugins", "SSHTransport", "SSHTestHost", "QuorateContracts", "QuorateTesting"]),
    tests(
      "OpenSSHTransport",
      needs: ["LoadedPlugins", "OpenSSHTransport", "SSHTestHost", "QuorateContracts", "QuorateTesting"]),
    tests(
      "CommandTransport",
      needs: ["LoadedPlugins", "CommandTransport", "SSHTestHost", "QuorateContracts", "QuorateTesting"]),
    // No test: the sshd, the cable and the secrets that the tests of the transports share.
    .target(
      name: "SSHTestHost", dependencies: ["QuorateContracts", "QuorateProcesses", "QuorateTesting"],
      path: "Tests/SSHTestHost", swiftSettings: settings),
    // No test: the bundled plugins as the tests of each load them from their libraries.
    .target(
      name: "LoadedPlugins", dependencies: ["QuorateContracts", "QuoratePluginHost", "QuoratePluginMessages"],
      path: "Tests/LoadedPlugins", swiftSettings: settings),
    // No test: writes snapshots for tests and benchmarks.
    .target(
      name: "SnapshotMaker", dependencies: ["QuorateTesting"], path: "Tests/SnapshotMaker", swiftSettings: settings),
    tests(
      "Core",
      needs: [
        "QuorateContracts", "QuorateKubeadm", "QuorateEtcdAPI", "QuoratePlan", "QuorateCore", "QuorateTesting",
        "SnapshotMaker",
        "LocalTransport",
      ]),
    tests("Contracts", needs: ["QuorateContracts", "QuorateKubeadm", "QuorateEtcdAPI", "QuorateTesting"]),
    tests("Kubeadm", needs: ["QuorateKubeadm", "QuorateTesting"]),
    tests(
      "StaticPod", needs: ["LoadedPlugins", "StaticPod", "QuorateKubeadm", "QuorateTesting"],
      resources: [.copy("Golden")]),
    tests("KubeadmWriter", needs: ["LoadedPlugins", "KubeadmWriter", "StaticPod", "QuorateKubeadm", "QuorateTesting"]),
    tests("ProcessSupervisor", needs: ["LoadedPlugins", "ProcessSupervisor", "QuorateContracts", "QuorateTesting"]),
    tests(
      "SystemdKubelet",
      needs: ["LoadedPlugins", "SystemdKubelet", "QuorateContracts", "QuorateKubeadm", "QuorateTesting"]),
    tests("SystemdEtcd", needs: ["LoadedPlugins", "SystemdEtcd", "QuorateContracts", "QuorateTesting"]),
    tests("Systemd", needs: ["QuorateSystemd", "QuorateContracts"]),
    tests("FolderStore", needs: ["LoadedPlugins", "FolderStore", "QuorateContracts", "QuorateTesting"]),
    tests("S3Store", needs: ["S3Store", "S3TestServer", "QuorateContracts", "QuorateTesting", "COpenSSL"]),
    // No test: the server that the store `s3` is tried with.
    .target(
      name: "S3TestServer", dependencies: ["QuorateTesting"], path: "Tests/S3TestServer", swiftSettings: settings),
    tests("UnitFile", needs: ["LoadedPlugins", "UnitFile", "QuorateKubeadm", "QuorateTesting"]),
    tests(
      "Configuration",
      needs: ["QuoratePlan", "QuorateConfiguration", "QuorateReading", "QuorateBundledPlugins", "QuorateTesting"],
      resources: [.copy("Cases")]),
    tests(
      "PKI", needs: ["QuoratePKI", "QuorateContracts", "QuorateKubeadm", "QuorateTesting", "COpenSSL"],
      resources: [.copy("Fixtures")]),
    tests(
      "OpenSSLIssuer", needs: ["LoadedPlugins", "OpenSSLIssuer", "QuoratePKI", "QuorateKubeadm", "QuorateTesting"]),
    tests(
      "CSRIssuer",
      needs: [
        "LoadedPlugins", "CSRIssuer", "OpenSSLIssuer", "QuoratePKI", "QuorateContracts", "QuorateKubeadm",
        "QuorateTesting",
      ]),
    example("SwiftIssuer", in: "swift-issuer", needs: ["QuoratePKI"]),
    example("SwiftTransport", in: "swift-transport", exclude: ["Tests"]),
    example("SwiftServiceManager", in: "swift-service-manager"),
    example("SwiftManifestWriter", in: "swift-manifest-writer"),
    example("SwiftSnapshotStore", in: "swift-snapshot-store"),
    tests(
      "SwiftTransport", at: "examples/plugins/swift-transport/Tests",
      needs: ["SwiftTransport", "QuoratePluginKit", "QuorateTesting"]),
    tests(
      "PluginTrial",
      needs: [
        "QuoratePluginTrial", "QuoratePluginTemplates", "QuoratePluginHost", "QuoratePluginMessages",
        "QuorateContracts", "QuoratePKI", "QuorateTesting",
      ], resources: [.copy("own-authority.py")]),
    tests(
      "PluginHost",
      needs: [
        "QuoratePluginHost", "QuoratePluginMessages", "QuorateContracts", "QuorateKubeadm", "QuoratePKI",
        "OpenSSLIssuer", "QuorateTesting",
      ], resources: [.copy("Plugins")]),
    tests(
      "IssuerPlugins",
      needs: [
        "PKCS11Issuer", "CFSSLIssuer", "QuoratePluginDirectory", "QuoratePluginHost",
        "QuoratePluginMessages", "QuorateContracts", "QuoratePKI", "OpenSSLIssuer", "QuorateTesting",
      ]),
    tests(
      "PluginDirectory",
      needs: [
        "QuoratePluginDirectory", "QuoratePluginHost", "QuoratePluginMessages", "QuorateConfiguration",
        "QuoratePlan", "QuoratePKI", "StaticPod", "OpenSSLIssuer", "QuorateTesting",
      ]),
    tests(
      "CLI",
      needs: [
        "quorate", "QuorateBackups", "QuorateTesting", "SnapshotMaker",
        .product(name: "ArgumentParser", package: "swift-argument-parser"),
      ],
      resources: [.copy("Cases")]),
    tests("Backups", needs: ["QuorateBackups", "QuorateCore", "QuorateEtcdAPI", "QuorateTesting", "SnapshotMaker"]),
    tests("Diagnosis", needs: ["QuorateDiagnosis", "QuorateCore"]),
    tests("Bundle", needs: ["QuorateBundle", "QuorateTesting"]),
    tests("Provisioning", needs: ["QuorateProvisioning", "QuoratePlan", "QuorateProcesses", "QuorateTesting"]),
    tests(
      "EndToEnd", at: "Tests/EndToEnd",
      needs: [
        "QuorateBundledPlugins", "QuorateContracts", "QuorateKubeadm", "QuorateProcesses", "QuorateTesting",
        "S3TestServer",
      ]),
    // No tests: programs whose libraries `scripts/check` looks at.
    .executableTarget(
      name: "ContractsAlone", dependencies: ["QuorateContracts"], path: "Tests/ContractsAlone", swiftSettings: settings),
    .executableTarget(
      name: "CoreAlone", dependencies: ["QuorateCore"], path: "Tests/CoreAlone", swiftSettings: settings),
    tests("Etcd", needs: ["QuorateCore", "QuorateEtcd", "QuorateProcesses", "QuorateTesting", "COpenSSL"]),
  ]
)
