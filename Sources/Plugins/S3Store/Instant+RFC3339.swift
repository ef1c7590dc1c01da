internal import QuorateContracts

extension Instant {
  /// Reads a time that may have a fraction of a second and an offset from UTC: `2026-12-01T07:00:01.5+01:00`.
  init?(rfc3339 text: String) {
    guard let local = Instant(text.prefix(19) + "Z") else { return nil }
    let zone = text.dropFirst(19).drop { $0 == "." || $0.isNumber }
    if zone == "Z" {
      self = local
      return
    }
    guard zone.count == 6, zone.first == "+" || zone.first == "-", let hours = Int64(zone.dropFirst().prefix(2)),
      let minutes = Int64(zone.suffix(2))
    else { return nil }
    self = local.advanced(bySeconds: (hours * 60 + minutes) * (zone.first == "+" ? -60 : 60))
  }
}
