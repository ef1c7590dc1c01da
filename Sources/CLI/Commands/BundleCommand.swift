internal import ArgumentParser
internal import QuorateBundle
internal import QuorateProvisioning

/// `quorate bundle`: one file with all that hosts need, for sites without a network.
struct BundleCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "bundle",
    abstract: "Makes and shows bundles: one file with all programs and images, for sites without a network.",
    subcommands: [BundleMakeCommand.self, BundleShowCommand.self])
}

extension Console {
  /// Prints what a bundle has.
  func show(_ index: BundleIndex, path: String) {
    guard format == .text else {
      result(
        JSONLine(
          "bundle",
          [
            ("path", .string(path)), ("kubernetesVersion", .string("v\(index.kubernetes)")),
            ("etcdVersion", .string(index.etcd.description)), ("architecture", .string(index.architecture)),
            ("bytes", .integer(index.bytes)),
          ]
        ).text)
      for file in index.files {
        result(
          JSONLine(
            "bundled",
            [
              ("place", .string(file.place)), ("image", .optional(file.image)), ("bytes", .integer(file.bytes)),
              ("sha256", .string(file.sha256)),
            ]
          ).text)
      }
      return
    }
    result(path)
    result("  for       Kubernetes v\(index.kubernetes) with etcd \(index.etcd), on \(index.architecture)")
    // The texts with sums are small, and nobody looks for them.
    for file in index.files where file.image != nil || file.bytes >= 1 << 16 {
      result("  \(file.bytes.sizeText.padded(to: 9)) \(file.image ?? file.place)")
    }
    result("  \(index.bytes.sizeText.padded(to: 9)) together")
  }
}
