internal import QuorateBundle

/// A check of certificates as a table, or as JSON lines.
struct CertificateText {
  let console: Console

  /// Prints every certificate.
  func show(_ check: CertificateCheck, of spec: ClusterSpec) {
    guard console.format == .text else {
      for certificate in check.certificates { console.result(line(certificate).text) }
      return
    }
    console.result(console.styled(spec.name, .bold) + "  " + authority(check))
    let table = table(check)
    let widths = (0..<7).map { column in table.map { $0.cells[column].count }.max() ?? 0 }
    for row in table {
      let text = zip(row.cells, widths).enumerated().map { index, cell in
        // The days are aligned to the right, as numbers are.
        index == 2 ? cell.0.paddedLeft(to: cell.1) : cell.0.padded(to: cell.1)
      }.joined(separator: "  ")
      var line = "  " + text
      while line.last == " " { line.removeLast() }
      console.result(row.level == .right ? line : console.styled(line, row.level == .critical ? .red : .yellow))
    }
  }

  /// Prints what it amounts to.
  func summarize(_ check: CertificateCheck) {
    let critical = check.certificates.count { $0.level == .critical }
    let warnings = check.certificates.count { $0.level == .warning }
    let first = check.firstToEnd
    guard console.format == .text else { return console.result(check.summary.text) }
    let end = first.map { first in
      let days = first.daysLeft ?? 0
      let when = days < 0 ? "expired on \(first.certificate?.notAfter.dayText ?? "")" : "expires in \(days.daysText)"
      return "; the first \(when) (\(first.place) \(first.name))"
    }
    let count = check.certificates.count
    let what =
      critical + warnings == 0
      ? (count == 1 ? "The certificate is good" : "All \(count) certificates are good")
      : "\(critical) critical, \(warnings == 1 ? "1 warning" : "\(warnings) warnings") among \(count) certificates"
    let unreached = check.places.filter { !$0.isReached }.map(\.host)
    let missing = unreached.isEmpty ? "" : " Not reached: \(unreached.joined(separator: ", "))."
    console.result((count == 0 ? "No certificate was found." : what + (end ?? "") + ".") + missing)
  }

  private func authority(_ check: CertificateCheck) -> String {
    guard let authority = check.authority else { return "no CA" }
    let days = check.checkedAt.days(until: authority.notAfter)
    return "CA \(authority.commonName ?? authority.issuer), valid until \(authority.notAfter.dayText), \(days.daysText)"
  }

  private func table(_ check: CertificateCheck) -> [(cells: [String], level: CertificateLevel)] {
    [(["where", "certificate", "days", "until", "issuer", "shown", ""], .right)]
      + check.certificates.map { each in
        (
          [
            each.place, each.name, each.daysLeft.map { "\($0)" } ?? "-", each.certificate?.notAfter.dayText ?? "-",
            each.certificate.map { $0.issuer.hasPrefix("CN=") ? String($0.issuer.dropFirst(3)) : $0.issuer } ?? "-",
            each.served?.word ?? "-", each.level == .right ? "" : each.level.word,
          ], each.level
        )
      }
  }

  private func line(_ each: CheckedCertificate) -> JSONLine {
    let certificate = each.certificate
    return JSONLine(
      "certificate",
      [
        ("holder", .string(each.holder.rawValue)), ("host", .optional(each.host)), ("name", .string(each.name)),
        ("path", .string(each.path)), ("level", .string(each.level.word)),
        ("daysLeft", each.daysLeft.map { .integer(Int($0)) } ?? .null),
        ("notBefore", .optional(certificate?.notBefore.text)), ("notAfter", .optional(certificate?.notAfter.text)),
        ("serial", .optional(certificate?.serial)), ("commonName", .optional(certificate?.commonName)),
        ("issuer", .optional(certificate?.issuer)),
        (
          "names",
          .strings(
            (certificate?.dnsNames ?? []) + (certificate?.addresses.map(\.description) ?? [])
              + (certificate?.otherNames ?? []))
        ),
        ("shown", .optional(each.served?.word)), ("endpoint", .optional(each.served.map { "\($0.endpoint)" })),
        (
          "findings",
          .list(
            each.findings.map { finding in
              .object([
                ("severity", .string(finding.severity.rawValue)), ("code", .string(finding.code)),
                ("what", .string(finding.what)), ("why", .string(finding.why)),
              ])
            })
        ),
      ])
  }
}

extension CertificateCheck {
  /// The last object of `--output json`.
  var summary: JSONLine {
    JSONLine(
      "summary",
      [
        ("certificates", .integer(certificates.count)),
        ("critical", .integer(certificates.count { $0.level == .critical })),
        ("warnings", .integer(certificates.count { $0.level == .warning })), ("level", .string(level.word)),
        ("daysLeft", firstToEnd?.daysLeft.map { .integer(Int($0)) } ?? .null),
        ("unreached", .strings(places.filter { !$0.isReached }.map(\.host))),
      ])
  }
}

extension CertificateLevel {
  /// The level as it is printed.
  var word: String {
    switch self {
    case .right: "right"
    case .warning: "warning"
    case .critical: "critical"
    }
  }
}

extension CheckedCertificate.Served {
  /// What is shown in place of the certificate, in a word.
  var word: String {
    switch self {
    case .same: "yes"
    case .other: "another"
    case .unseen: "unseen"
    }
  }
}

extension String {
  /// Blanks before a text, up to a width.
  fileprivate func paddedLeft(to width: Int) -> String {
    String(repeating: " ", count: Swift.max(0, width - count)) + self
  }
}
