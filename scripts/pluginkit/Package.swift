// swift-tools-version: 6.1
import PackageDescription

// What an author of a plugin in Swift imports, as `scripts/install` puts it beside the program: sources, and no
// dependency but the C library and, for QuoratePKI, OpenSSL. QuorateCore is compiled only for those who name it.

let settings: [SwiftSetting] = [
  .enableUpcomingFeature("ExistentialAny"),
  .enableUpcomingFeature("InternalImportsByDefault"),
  .enableUpcomingFeature("MemberImportVisibility"),
]

let package = Package(
  name: "quorate",
  products: [
    .library(name: "QuorateContracts", targets: ["QuorateContracts"]),
    .library(name: "QuorateCore", targets: ["QuorateCore"]),
    .library(name: "QuoratePluginKit", targets: ["QuoratePluginKit"]),
    .library(name: "QuoratePKI", targets: ["QuoratePKI"]),
    .library(name: "QuorateTesting", targets: ["QuorateTesting"]),
  ],
  targets: [
    .target(name: "QuorateContracts", path: "Sources/Contracts", swiftSettings: settings),
    .target(
      name: "QuorateKubeadm", dependencies: ["QuorateContracts"], path: "Sources/Kubeadm", swiftSettings: settings),
    .target(
      name: "QuorateEtcdAPI", dependencies: ["QuorateContracts"], path: "Sources/EtcdAPI", swiftSettings: settings),
    .target(
      name: "QuoratePlan", dependencies: ["QuorateContracts", "QuorateKubeadm", "QuorateEtcdAPI"], path: "Sources/Plan",
      swiftSettings: settings),
    .target(
      name: "QuorateCore", dependencies: ["QuoratePlan", "QuorateContracts", "QuorateKubeadm", "QuorateEtcdAPI"],
      path: "Sources/Core",
      resources: [
        "Host/program.sh", "Host/restore.sh", "ControlPlane/control-plane.sh", "Operations/Migrate/stacked.sh",
      ].map { .embedInCode($0) },
      swiftSettings: settings),
    .target(
      name: "QuoratePKI", dependencies: ["QuorateContracts", "COpenSSL", "CMemoryWiping"], path: "Sources/PKI",
      exclude: ["COpenSSL", "CMemoryWiping"], swiftSettings: settings),
    .target(name: "CMemoryWiping", dependencies: ["COpenSSL"], path: "Sources/PKI/CMemoryWiping"),
    .systemLibrary(
      name: "COpenSSL", path: "Sources/PKI/COpenSSL", pkgConfig: "libcrypto", providers: [.apt(["libssl-dev"])]),
    .systemLibrary(name: "CPluginABI", path: "Sources/PluginSystem/ABI/include"),
    .target(
      name: "QuoratePluginMessages", dependencies: ["QuorateContracts", "QuorateKubeadm"],
      path: "Sources/PluginSystem/Messages", swiftSettings: settings),
    .target(
      name: "QuoratePluginKit",
      dependencies: ["QuorateContracts", "QuorateKubeadm", "QuorateEtcdAPI", "QuoratePluginMessages", "CPluginABI"],
      path: "Sources/PluginSystem/Kit", swiftSettings: settings),
    .target(
      name: "QuorateTesting", dependencies: ["QuorateContracts", "QuorateKubeadm"], path: "Sources/Testing",
      swiftSettings: settings),
  ]
)
