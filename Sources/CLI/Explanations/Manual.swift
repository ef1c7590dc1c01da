internal import QuorateBundle

/// The pages that are installed with the program.
enum Manual {
  /// A text in which pages of the sources (`docs/configuration.md`) have their paths on this machine, if they are here.
  static func located(_ text: String, program: String? = ThisMachine.program) -> String {
    guard let program else { return text }
    let folder = "/" + (program.split(separator: "/").dropLast(2) + ["share/doc/quorate/"]).joined(separator: "/")
    guard OperatorFiles().exists(folder + "reference/errors.md") else { return text }
    return text.replacing("plugins.d/README.md", with: "docs/plugins.d.md").replacing(#/(^|[ (`])docs\//#) {
      $0.1 + folder
    }
  }
}
