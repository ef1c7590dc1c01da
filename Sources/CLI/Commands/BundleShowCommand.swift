internal import ArgumentParser
internal import QuorateBundle
internal import QuorateProvisioning

/// `quorate bundle show`: what a bundle is for, and what it has.
struct BundleShowCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "show", abstract: "Says what a bundle is for and what it has; reaches no host.",
    discussion: """
      Only the index at the beginning is read, and compared with the length of the file. Each file is compared with its \
      sum when `quorate apply` takes it out.
      """)

  @Argument(help: "The bundle.")
  var file: String

  @OptionGroup var outputOptions: OutputOptions

  func run() async throws {
    let console = outputOptions.begin("bundle show")
    do throws(RunFailure) {
      console.show(try BundleIndex(ofBundleAt: ThisMachine.absolute(file)), path: file)
    } catch {
      ProblemReport(console: console).report(error, now: "no host can be installed from \(file)")
      throw console.end(ExitStatus(of: [error]).code)
    }
  }
}
