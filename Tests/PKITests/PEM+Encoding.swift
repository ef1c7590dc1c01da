import QuorateContracts

@testable import QuoratePKI

extension PEM {
  /// A block with any label and any content, as the bytes of a file.
  static func encode(_ label: String, _ content: [UInt8]) -> [UInt8] {
    Array(PEMBlock.text(content, label: label).utf8)
  }
}
