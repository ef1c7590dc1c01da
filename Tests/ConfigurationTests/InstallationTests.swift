import QuorateConfiguration
import QuoratePlan
import Testing

/// The source of the programs that hosts lack, according to the configuration.
@Suite struct InstallationTests {
  private func spec(_ install: String) throws -> InstallationSpec? {
    let loaded = load(document("install: \(install)"))
    return try #require(loaded.spec, "\(text(loaded.findings))").installation
  }

  @Test func `Nothing is installed unless the configuration says from where`() throws {
    #expect(load(document()).spec?.installation == nil)
    #expect(try spec("{}") == nil)
    #expect(try spec("{from: hosts}") == InstallationSpec(source: .hosts))
  }

  @Test func `A mirror or a bundle says by itself what the source is`() throws {
    let mirror = InstallationSpec(source: .upstream, mirror: "http://mirror.example/releases")
    #expect(try spec("{mirror: http://mirror.example/releases}") == mirror)
    #expect(try spec("{from: upstream, mirror: http://mirror.example/releases//}") == mirror)
    let bundle = InstallationSpec(source: .bundle, bundleFile: "/srv/clusters/site.quorate")
    #expect(try spec("{bundle: ./site.quorate}") == bundle)
    #expect(try spec("{from: bundle, bundle: site.quorate}") == bundle)
    #expect(try spec("{bundle: ~/site.quorate}")?.bundleFile == "/home/op/site.quorate")
  }

  @Test(arguments: [
    ("{from: upstraem}", "10:19", "`spec.install.from` is `upstraem`"),
    ("{from: bundle}", "10:19", "`spec.install.from` is `bundle`, but `spec.install.bundle` is missing"),
    (
      "{from: packages, mirror: http://mirror.example}", "10:37",
      "`spec.install.mirror` is set, but `spec.install.from` is `packages`"
    ),
    (
      "{from: upstream, bundle: ./site.quorate}", "10:37",
      "`spec.install.bundle` is set, but `spec.install.from` is `upstream`"
    ),
    (
      "{mirror: http://mirror.example, bundle: ./site.quorate}", "10:21",
      "`spec.install.mirror` is set, but so is `spec.install.bundle`"
    ),
    ("{mirror: mirror.example}", "10:21", "`spec.install.mirror` is `mirror.example`, which is a URL without a scheme"),
    ("{mirror: ftp://mirror.example}", "10:21", "`spec.install.mirror` is not an address of http or https"),
    (#"{mirror: "http://mirror.example/?token=s3cret"}"#, "10:21", "`spec.install.mirror` has a `?` in it"),
    (#"{mirror: "http://mirror.example/#top"}"#, "10:21", "`spec.install.mirror` has a `#` in it"),
    ("{mirror: http://anna:s3cret@mirror.example}", "10:21", "`spec.install.mirror` has a user name in it"),
  ])
  func `What does not go together is reported once, where it is written`(
    _ install: String, _ place: String, _ what: String
  ) throws {
    let loaded = load(document("install: \(install)"))
    #expect(loaded.spec == nil && loaded.findings.count == 1, "\(text(loaded.findings))")
    let finding = try #require(loaded.findings.first)
    #expect(finding.position?.description == "cluster.yaml:\(place)")
    #expect(finding.what.hasPrefix(what), "\(finding.what)")
    #expect(!text(loaded.findings).contains("s3cret"))
  }

  @Test func `The effective configuration shows the source, and names no other one as the default`() throws {
    let named = try #require(load(document("install: {bundle: ./site.quorate}")).effective)
    #expect(named.yaml(defaults: false).contains("\n  install:\n    bundle: ./site.quorate"))
    #expect(!named.yaml(origins: false).contains("from:"))
    let unnamed = try #require(load(document()).effective)
    #expect(unnamed.yaml().contains("#   from: upstream with a mirror, "))
    let again = load(named.yaml())
    #expect(again.spec?.installation?.bundleFile == "/srv/clusters/site.quorate", "\(text(again.findings))")
  }

  @Test func `An environment takes its programs from elsewhere`() throws {
    let environments = "environments: {closed: {install: {mirror: ~, bundle: ./site.quorate}}}\n"
    let text = document("install: {mirror: http://mirror.example}") + environments
    #expect(load(text).spec?.installation?.source == .upstream)
    let closed = load(text, environment: "closed")
    #expect(
      closed.spec?.installation == InstallationSpec(source: .bundle, bundleFile: "/srv/clusters/site.quorate"),
      "\(ConfigurationTests.text(closed.findings))")
  }
}
