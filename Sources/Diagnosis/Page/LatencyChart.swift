internal import Glibc

/// A histogram of disk times as SVG, with its limit drawn in. The buckets double, so the axis is logarithmic.
struct LatencyChart {
  let times: Histogram
  let limit: Double

  /// From "up to 1 ms" to "more than 512 ms".
  private static let bars = 11
  private static let (left, step, floor, height) = (6.0, 28.0, 86.0, 58.0)

  var html: HTML {
    let kept = Array(times.buckets.prefix(Self.bars - 1))
    let totals = [0] + kept.map(\.count) + [times.count]
    let counts = zip(totals.dropFirst(), totals).map { $0 - $1 }
    let tallest = max(1, counts.max() ?? 1)
    let bars = counts.enumerated().filter { $1 > 0 }.map { index, count -> HTML in
      let x = Self.left + Double(index) * Self.step
      let height = max(2, count / tallest * Self.height)
      let isSlow = index > 0 && kept[index - 1].bound >= limit
      // Counts since a member's start can be wider than a bar.
      let label =
        count >= 1e6 ? (count / 1e6).wholeText + "M" : count >= 1e4 ? (count / 1e3).wholeText + "k" : count.wholeText
      return """
        <rect class="\(isSlow ? "slow" : "fast")" x="\(x + 2)" y="\(Self.floor - height)" width="\(Self.step - 4)" \
        height="\(height)" rx="2"/><text x="\(x + Self.step / 2)" y="\(Self.floor - height - 3)">\(label)</text>
        """
    }
    let ticks = kept.enumerated().map { index, bucket -> HTML in
      "<text x=\"\(Self.left + Double(index + 1) * Self.step)\" y=\"100\">\((bucket.bound * 1000).wholeText)</text>"
    }
    let mark = Self.left + (1 + log2(limit * 1000)) * Self.step
    return """
      <svg viewBox="0 0 320 104" role="img" aria-label="\(times.count.wholeText) operations, \(times.mean.latencyText) on average">
      <line class="axis" x1="4" x2="316" y1="\(Self.floor)" y2="\(Self.floor)"/>
      <line class="limit" x1="\(mark)" x2="\(mark)" y1="2" y2="\(Self.floor)"/>
      <text class="limit" x="\(mark + 4)" y="11">limit \(limit.latencyText)</text>
      \(bars)\(ticks)<text x="310" y="100">ms</text></svg>
      """
  }
}
