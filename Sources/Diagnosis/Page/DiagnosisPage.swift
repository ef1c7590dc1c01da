public import QuorateCore

/// A diagnosis as one HTML file that needs no network and runs no script.
public struct DiagnosisPage {
  private let diagnosis: Diagnosis
  private let cluster: String
  private let runs: [(time: Instant, text: String)]

  private var watch: ClusterWatch { diagnosis.watch }

  /// Makes a page.
  ///
  /// - Parameters:
  ///   - diagnosis: What it shows.
  ///   - cluster: The cluster's name.
  ///   - runs: What Quorate did to the cluster, for the timeline.
  public init(_ diagnosis: Diagnosis, cluster: String, runs: [(time: Instant, text: String)] = []) {
    (self.diagnosis, self.cluster, self.runs) = (diagnosis, cluster, runs)
  }

  /// The file's content.
  public var text: String {
    let tone = diagnosis.causes.first?.severity.rawValue ?? (diagnosis.failures.isEmpty ? "good" : "warning")
    let unknowns = diagnosis.failures.map { "\($0.what): \($0.why)" } + diagnosis.unknowns
    let unknown: HTML = unknowns.isEmpty ? "" : "<h2>Unknown</h2>\(paragraphs(unknowns))"
    let page: HTML = """
      <!DOCTYPE html>
      <html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
      <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
      <title>etcd cluster \(cluster): diagnosis</title><style>\(Self.style)</style></head><body>
      <h1>etcd cluster \(cluster)</h1>
      <p class="faint">Measured by quorate doctor at \(Self.time(watch.now)) UTC. No value from the database is in this file.</p>
      <p class="verdict \(tone)">\(diagnosis.summary)</p>
      \(diagnosis.causes.map(card))
      <h2>Members</h2>\(members)
      <h2>Disks</h2>\(DiskOperation.allCases.map(charts))
      \(matrix)\(usage)\(timeline)\(unknown)
      </body></html>

      """
    return page.text
  }

  private static func time(_ moment: Instant) -> String { String(moment.text.dropLast()).replacing("T", with: " ") }

  private func paragraphs(_ texts: [String]) -> [HTML] { texts.map { "<p>\($0)</p>" } }

  private func card(_ cause: Cause) -> HTML {
    let rows = cause.details.map { label, lines -> HTML in
      "<dt>\(label)</dt><dd>\(lines.map { "<div>\($0)</div>" })</dd>"
    }
    let severity = cause.severity.rawValue
    return "<article class=\"\(severity)\"><h3><b>\(severity)</b>\(cause.headline)</h3><dl>\(rows)</dl></article>"
  }

  private func table(head: [String], _ rows: [[HTML]]) -> HTML {
    let heads = head.map { name -> HTML in "<th>\(name)</th>" }
    return "<div class=\"scroll\"><table><tr>\(heads)</tr>\(rows.map { "<tr>\($0)</tr>" })</table></div>"
  }

  private var members: HTML {
    table(head: Diagnosis.Member.columns, diagnosis.members.map { $0.cells.map { "<td>\($0)</td>" } })
  }

  private func charts(of operation: DiskOperation) -> HTML {
    let figures = watch.members.map { member -> HTML in
      guard let (times, isRecent) = member.recentOrAllTimes(of: operation) else {
        return "<figure><figcaption>\(member.name) <span>unknown</span></figcaption></figure>"
      }
      let note = "\(times.mean.latencyText) on average" + (isRecent ? "" : ", since its start")
      return """
        <figure><figcaption>\(member.name) <span>\(note)</span></figcaption>\(LatencyChart(times: times, limit: operation.limit).html)</figure>
        """
    }
    return "<p class=\"faint\">How many \(operation.plural) took how long</p><div class=\"grid\">\(figures)</div>"
  }

  private var matrix: HTML {
    let names = watch.members.map(\.name)
    guard names.count > 1 else { return "" }
    let rows = watch.members.map { from -> [HTML] in
      let cells = names.map { to -> HTML in
        guard let link = watch.links.first(where: { ($0.from, $0.to) == (from.name, to) }) else { return "<td>–</td>" }
        if let fault = link.fault { return "<td class=\"error\">\(fault)</td>" }
        let trip = link.roundTrip.map { $0 < 0.001 ? "< 1 ms" : $0.latencyText } ?? "unknown"
        let loss = link.isLossy ? ", \((link.loss ?? 0).percentText) lost" : ""
        return "<td class=\"\(link.isLossy || link.isSlow(for: from.patient) ? "warning" : "")\">\(trip + loss)</td>"
      }
      return ["<th>from \(from.name)</th>"] + cells
    }
    return "<h2>Round trips between members</h2>\(table(head: [""] + names.map { "to \($0)" }, rows))"
  }

  private var usage: HTML {
    guard let usage = diagnosis.usage else { return "" }
    func bar(_ share: SnapshotUsage.Share, of whole: Int64, _ style: String = "") -> HTML {
      let (live, history) = (
        Double(share.liveBytes) * 100 / Double(max(1, whole)), Double(share.historyBytes) * 100 / Double(max(1, whole))
      )
      return """
        <div class="bar \(style)"><span class="live" style="width:\(live)%"></span><span class="history" style="width:\(history)%"></span></div>
        """
    }
    func list(_ title: String, _ all: [SnapshotUsage.Share], _ note: (SnapshotUsage.Share) -> String) -> HTML {
      let shares = all.prefix(6)
      let whole = shares.map(\.bytes).max() ?? 0
      let rows = shares.map { share -> HTML in
        "<tr><td>\(share.name)\(bar(share, of: whole))</td><td class=\"size\">\(note(share))</td></tr>"
      }
      return shares.isEmpty ? "" : "<div><h3>\(title)</h3><table>\(rows)</table></div>"
    }
    return """
      <h2>What fills the database</h2>\(bar(usage.total, of: usage.fileBytes, "whole"))
      <p><i class="live"></i>live \(usage.total.liveBytes.bytesText) &nbsp; <i class="history"></i>history \
      \(usage.total.historyBytes.bytesText) &nbsp; <i class="free"></i>free \(usage.freeBytes.bytesText)</p>
      <div class="grid">\(list("Kinds", usage.kinds) { $0.bytes.bytesText })\(list("Namespaces", usage.namespaces) { $0.bytes.bytesText })</div>
      <div class="grid">\(list("Largest objects", usage.largest.map(\.withoutHistory)) { $0.liveBytes.bytesText })\
      \(list("Most rewritten", usage.mostRewritten) { "\($0.changes) versions" })</div>
      """
  }

  private var timeline: HTML {
    var entries = runs.map { (time: $0.time, tone: "note", text: $0.text) }
    entries += watch.elections.map { election, isTransfer in
      let leader = watch.name(of: election.leader) ?? "a member"
      let text = isTransfer ? "leadership was handed to \(leader)" : "\(leader) was elected leader"
      return (election.time, isTransfer ? "good" : "warning", text + " (term \(election.term))")
    }
    let items = entries.sorted { $0.time < $1.time }.suffix(30).reversed().map { entry -> HTML in
      "<li class=\"\(entry.tone)\"><time>\(Self.time(entry.time))</time>\(entry.text)</li>"
    }
    let none: HTML = "<p class=\"faint\">None in what was read of the logs.</p>"
    return "<h2>Elections and runs, the latest first</h2>\(items.isEmpty ? none : "<ol>\(items)</ol>")"
  }
}

extension SnapshotUsage.Share {
  fileprivate var withoutHistory: Self {
    var share = self
    share.historyBytes = 0
    return share
  }
}
