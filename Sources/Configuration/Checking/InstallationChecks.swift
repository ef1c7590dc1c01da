internal import QuoratePlan

/// The source of programs that hosts lack.
extension SpecAssembly {
  mutating func installation(of install: SettingsValue) -> InstallationSpec? {
    let written = install["from"].string.flatMap(InstallationSpec.Source.init(rawValue:))
    let hasMirror = positions["spec.install.mirror"] != nil
    let hasBundle = positions["spec.install.bundle"] != nil
    let mirror = install["mirror"].string.flatMap { checkedMirror($0) }
    let bundle = install["bundle"].string.flatMap { resolved($0, at: "spec.install.bundle") }
    // A source that is not known has its finding already.
    guard written != nil || positions["spec.install.from"] == nil else { return nil }
    guard written != nil || hasMirror || hasBundle else { return nil }
    let source = written ?? (hasBundle ? .bundle : .upstream)
    if hasMirror, source != .upstream {
      findings.error(
        "install", at: place("spec.install.mirror"),
        "`spec.install.mirror` is set, but "
          + (written == nil ? "so is `spec.install.bundle`" : "`spec.install.from` is `\(source.rawValue)`"),
        why: "a mirror is asked instead of the projects' own servers, which is what `from: upstream` means",
        fix: "remove `mirror`, or \(hasBundle ? "remove `bundle` and " : "")write `from: upstream`")
    }
    if hasBundle, source != .bundle {
      findings.error(
        "install", at: place("spec.install.bundle"),
        "`spec.install.bundle` is set, but `spec.install.from` is `\(source.rawValue)`",
        why: "a bundle has all programs in it, and nothing else is asked",
        fix: "remove `bundle`, or write `from: bundle`"
      )
    }
    if source == .bundle, !hasBundle {
      findings.error(
        "install", at: place("spec.install.from"),
        "`spec.install.from` is `bundle`, but `spec.install.bundle` is missing",
        why: "it says where on your machine the file is", fix: "add `bundle: ./site.quorate`")
    }
    return InstallationSpec(source: source, mirror: mirror, bundleFile: bundle)
  }

  /// An address that the places of files can follow, without a slash at its end; nil, with a finding, if it is not one. The
  /// finding does not show it: what is wrong with it may be a password.
  private mutating func checkedMirror(_ text: String) -> String? {
    let path = "spec.install.mirror"
    let scheme = text.prefix { $0 != ":" }.lowercased()
    let rest = text.dropFirst(scheme.count + "://".count)
    let (what, why, fix): (String, String, String)
    if !["http", "https"].contains(scheme) {
      (what, why, fix) = (
        "is not an address of http or https", "files are fetched with nothing else",
        "write it as `http://mirror.example/releases`"
      )
    } else if rest.prefix(while: { !"/?#".contains($0) }).contains("@") {
      (what, why, fix) = (
        "has a user name in it", "plans and errors show the address, and a password with it",
        "remove what is before the `@`"
      )
    } else if let mark = rest.first(where: { "?#".contains($0) }) {
      (what, why, fix) = (
        "has a `\(mark)` in it", "the place of each file is written after the address",
        "remove the `\(mark)` and what follows it"
      )
    } else {
      var address = text
      while address.hasSuffix("/") { address.removeLast() }
      return address
    }
    findings.error("install", at: place(path), "`\(path)` \(what)", why: why, fix: fix)
    return nil
  }
}
