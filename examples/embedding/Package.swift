// swift-tools-version: 6.1
import PackageDescription

// Programs of their own that drive Quorate. Outside this repository, name it by URL instead of by path.
let package = Package(
  name: "embedding",
  dependencies: [.package(name: "quorate", path: "../..")],
  targets: [
    .executableTarget(name: "embedding", dependencies: [.product(name: "QuorateBundle", package: "quorate")]),
    .executableTarget(name: "backup", dependencies: [.product(name: "QuorateBundle", package: "quorate")]),
    .executableTarget(
      name: "step-by-step",
      dependencies: [
        .product(name: "QuorateCore", package: "quorate"),
        .product(name: "QuorateConfiguration", package: "quorate"),
        .product(name: "QuorateBundle", package: "quorate"),
      ]),
  ]
)
