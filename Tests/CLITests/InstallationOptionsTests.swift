import ArgumentParser
import QuorateBundle
import Testing

@testable import quorate

/// The source of the programs that hosts lack.
@Suite struct InstallationOptionsTests {
  private func source(_ arguments: [String], _ configured: InstallationSpec? = nil) throws -> InstallationSpec? {
    let options = try InstallationOptions.parse(arguments)
    return InstallationOptions.source(install: options.install, bundle: options.bundle, besides: configured)
  }

  @Test func `Without an option, the configuration decides`() throws {
    #expect(try source([]) == nil)
    #expect(try source([], InstallationSpec(source: .packages)) == InstallationSpec(source: .packages))
    #expect(try source(["--install"], InstallationSpec(source: .packages)) == InstallationSpec(source: .packages))
  }

  @Test func `Without a configured source, programs come from their projects, or from the named bundle`() throws {
    #expect(try source(["--install"]) == InstallationSpec(source: .upstream))
    #expect(try source(["--install"], InstallationSpec(source: .hosts)) == InstallationSpec(source: .upstream))
    let bundle = InstallationSpec(source: .bundle, bundleFile: "/srv/site.quorate")
    #expect(try source(["--install", "--bundle", "/srv/site.quorate"]) == bundle)
    #expect(try source(["--bundle", "/srv/site.quorate"], InstallationSpec(source: .packages)) == bundle)
  }
}
