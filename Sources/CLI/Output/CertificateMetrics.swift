internal import QuorateBundle

/// A check of certificates as metrics.
struct CertificateMetrics {
  private let check: CertificateCheck
  private let cluster: String

  init(_ check: CertificateCheck, cluster: String) {
    self.check = check
    self.cluster = cluster
  }

  /// The file: each metric with its help and type, once.
  var text: String { PrometheusText.text(gauges) }

  var gauges: [PrometheusText.Gauge] {
    let dated = check.certificates.compactMap { each in each.certificate.map { (each, $0.notAfter.secondsSinceEpoch) } }
    let shown = check.certificates.filter { $0.served != nil }
    return [
      PrometheusText.gauge(
        "quorate_certificate_expiry_timestamp_seconds", "When the certificate expires, in seconds since 1970.",
        dated.map { (labels(of: $0), "\($1)") }),
      PrometheusText.gauge(
        "quorate_certificate_level", "The state of the certificate: 0 good, 1 warning, 2 critical.",
        check.certificates.map { (labels(of: $0), "\($0.level.rawValue)") }),
      PrometheusText.gauge(
        "quorate_certificate_shown", "Whether the member presents the certificate that is on its disk.",
        shown.map { each in
          if case .same? = each.served { (labels(of: each), "1") } else { (labels(of: each), "0") }
        }),
      PrometheusText.gauge(
        "quorate_certificates_host_reached", "Whether the host could be checked.",
        check.places.map { ([("cluster", cluster), ("host", $0.host)], $0.isReached ? "1" : "0") }),
      PrometheusText.gauge(
        "quorate_certificates_checked_timestamp_seconds", "When the certificates were checked, in seconds since 1970.",
        [([("cluster", cluster)], "\(check.checkedAt.secondsSinceEpoch)")]),
    ]
  }

  private func labels(of each: CheckedCertificate) -> [(String, String)] {
    [
      ("cluster", cluster), ("holder", each.holder.rawValue), ("host", each.host ?? ""), ("certificate", each.name),
      ("path", each.path),
    ]
  }
}
