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
      <p class="faint">Report by quorate doctor, \(Self.time(watch.now)) UTC. It has names of objects, but no values.</p>
      <p class="verdict \(tone)">\(diagnosis.summary)</p>
      \(diagnosis.causes.map(card))
      <h2>Members</h2>\(members)
      <h2>Disks</h2><p class="faint">A bar counts the operations between two times. Red ones are above the limit.</p>
      \(DiskOperation.allCases.map(charts))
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

  private func table(_ style: String, head: [String], _ rows: [[HTML]]) -> HTML {
    let heads = head.map { name -> HTML in "<th>\(name)</th>" }
    return """
      <div class="scroll"><table class="\(style)"><thead><tr>\(heads)</tr></thead>\(rows.map { "<tr>\($0)</tr>" })</table></div>
      """
  }

  private var members: HTML {
    let columns = Diagnosis.Member.columns
    let rows = diagnosis.members.map { member -> [HTML] in
      let tone = diagnosis.causes.first { $0.hosts.contains(member.name) }?.severity.rawValue ?? ""
      return ["<th class=\"\(tone)\">\(member.name)</th>"]
        + zip(columns, member.cells).dropFirst().map { "<td data-label=\"\($0)\">\($1)</td>" }
    }
    return table("members", head: columns, rows)
  }

  private func charts(of operation: DiskOperation) -> HTML {
    let figures = watch.members.map { member -> HTML in
      guard let (times, isRecent) = member.recentOrAllTimes(of: operation) else {
        return "<figure><figcaption>\(member.name) <span>unknown</span></figcaption></figure>"
      }
      let note = "\(times.mean.latencyText) on average" + (isRecent ? "" : ", since start")
      return """
        <figure><figcaption>\(member.name) <span>\(note)</span></figcaption>\(LatencyChart(times: times, limit: operation.limit).html)</figure>
        """
    }
    return "<h3>How long \(operation.plural) took</h3><div class=\"grid\">\(figures)</div>"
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
        return "<td class=\"\(link.isLossy || link.isSlow(for: from.target) ? "warning" : "")\">\(trip + loss)</td>"
      }
      return ["<th>from \(from.name)</th>"] + cells
    }
    return "<h2>Round trips between members</h2>\(table("matrix", head: [""] + names.map { "to \($0)" }, rows))"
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
        "<div class=\"share\"><span>\(share.name)</span><span class=\"size\">\(note(share))</span></div>\(bar(share, of: whole))"
      }
      return shares.isEmpty ? "" : "<div><h3>\(title)</h3>\(rows)</div>"
    }
    return """
      <h2>What fills the database</h2>\(bar(usage.total, of: usage.fileBytes, "whole"))
      <p class="legend"><span><i class="live"></i>live \(usage.total.liveBytes.shareText)</span>
      <span><i class="history"></i>history \(usage.total.historyBytes.shareText)</span>
      <span><i class="free"></i>free \(usage.freeBytes.shareText)</span></p>
      <div class="grid">\(list("Kinds", usage.kinds) { $0.bytes.shareText })\(list("Namespaces", usage.namespaces) { $0.bytes.shareText })</div>
      <div class="grid">\(list("Largest objects", usage.largest.map(\.withoutHistory)) { $0.liveBytes.shareText })\
      \(list("Most rewritten", usage.mostRewritten) { "\($0.changes) versions, \($0.bytes.shareText)" })</div>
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
    return "<h2>Elections and Quorate's runs</h2>\(items.isEmpty ? none : "<ol>\(items)</ol>")"
  }
}

extension SnapshotUsage.Share {
  fileprivate var withoutHistory: Self {
    var share = self
    share.historyBytes = 0
    return share
  }
}
