/// Whether etcd may go from the versions that run to another one, by etcd's own pages (``UpgradeRule``, ``FaultyRelease``).
struct UpgradePath: Sendable, Hashable {
  /// The versions that the members run, by host name.
  var running: [String: Version]
  /// Where it goes.
  var target: Version

  /// Its errors and warnings.
  var findings: [Finding] {
    guard let oldest = running.values.min() else { return [] }
    let way = [back(oldest), jump(oldest)].compactMap(\.self)
    return way + (way.isEmpty ? [rule(oldest)].compactMap(\.self) : []) + [fault ?? older].compactMap(\.self)
  }

  // MARK: the way

  /// The versions to go through so that no step is one that etcd warns of, the last one last.
  var route: [Version] {
    guard var here = running.values.min(), here.major == target.major, here.minor <= target.minor else {
      return [target]
    }
    var route: [Version] = []
    func go(to version: Version) {
      route.append(version)
      here = version
    }
    while here.minor < target.minor {
      if let rule = UpgradeRule.leading(to: Version(here.major, here.minor + 1)), here < rule.advised {
        go(to: rule.advised)
      }
      guard here.minor + 1 < target.minor else { break }
      let next = Version(here.major, here.minor + 1)
      go(to: UpgradeRule.leading(to: Version(next.major, next.minor + 1))?.advised ?? next)
    }
    route.append(FaultyRelease.of(target)?.isForbidden == true ? Self.sound(like: target) : target)
    return route
  }

  /// A release of the same minor version, the same one or a later one, that nothing is known against.
  static func sound(like version: Version) -> Version {
    let next = UpgradeRule.leading(to: Version(version.major, version.minor + 1))
    return max(version, FaultyRelease.of(version)?.until ?? version, next?.advised ?? version)
  }

  /// What to type, one after the other.
  var commands: String {
    route.map { "quorate upgrade --to \($0)" }.joined(separator: ", and when that is done ")
  }

  /// The first etcd from which a cluster can go back by a minor version while it serves (`etcdctl downgrade`).
  static let firstWithWayBack = Version(3, 6)

  /// Whether it is such a way back: every member runs the minor version after the one that is asked for.
  var isDowngrade: Bool {
    !running.isEmpty
      && running.values.allSatisfy {
        $0 >= Self.firstWithWayBack && $0.major == target.major && $0.minor == target.minor + 1
      }
  }

  /// A cluster speaks the oldest of its members' versions; while one is left of it, the others can go back.
  private func back(_ oldest: Version) -> Finding? {
    guard (oldest.major, oldest.minor) > (target.major, target.minor) else { return nil }
    guard !isDowngrade else {
      return Finding(
        .note, code: "upgrade.downgrade", what: "etcd goes back from \(oldest.minorText) to \(target.minorText)",
        why:
          "before the first member is restarted, the whole cluster switches to \(target.minorText), and loses what is "
          + "new in \(oldest.minorText)")
    }
    if let newest = running.values.max(), newest.major == target.major, oldest >= Self.firstWithWayBack,
      target >= Version(3, 5)
    {
      let between = Self.sound(like: Version(newest.major, newest.minor - 1))
      return Finding(
        .error, code: "upgrade.downgrade",
        what: "etcd does not go back from \(newest.minorText) to \(target.minorText) at once",
        why: "it goes back by one minor version at a time",
        fix: "quorate upgrade --to \(between), and when that is done quorate upgrade --to \(target)")
    }
    return Finding(
      .error, code: "upgrade.downgrade",
      what: "etcd does not go back from \(oldest.minorText) to \(target.minorText)",
      why:
        "every member runs \(oldest.minorText), so the data has that format: \(target.minorText) would not start on it",
      fix:
        "stay with \(oldest.minorText). The only way back loses all later writes: it is to restore a snapshot that was "
        + "taken under \(target.minorText), with quorate restore FILE")
  }

  private func jump(_ oldest: Version) -> Finding? {
    guard oldest.major == target.major else {
      return Finding(
        .error, code: "upgrade.path", what: "etcd cannot go from \(oldest) to \(target)",
        why: "the major versions differ", fix: "choose a version of etcd \(oldest.major)")
    }
    guard target.minor > oldest.minor + 1 else { return nil }
    return Finding(
      .error, code: "upgrade.path", what: "etcd cannot go from \(oldest.minorText) to \(target.minorText) at once",
      why: "etcd supports only one minor version at a time", fix: commands)
  }

  /// What the page of the one step asks of the members.
  private func rule(_ oldest: Version) -> Finding? {
    guard target.minor == oldest.minor + 1 else { return nil }
    guard let rule = UpgradeRule.leading(to: target) else {
      return Finding(
        .warning, code: "upgrade.unknown-path",
        what: "Quorate does not know etcd's upgrade guide for \(target.minorText)",
        why: "it may require a certain version first", fix: "read it first: https://etcd.io/docs/latest/upgrades/")
    }
    let old = running.filter { $0.value < rule.advised }
    guard !old.isEmpty else { return nil }
    let isForbidden = old.contains { $0.value < rule.required }
    let list = old.sorted { $0.key < $1.key }.map { "\($0.key) \($0.value)" }.joined(separator: ", ")
    return Finding(
      isForbidden ? .error : .warning, code: rule.code,
      what: isForbidden
        ? "before \(target.minorText) every member must run etcd \(rule.required) or later: \(list)"
        : "before \(target.minorText) every member should run etcd \(rule.advised) or later: \(list)",
      why: "\(isForbidden ? rule.why : "etcd's upgrade guide says so"); see \(rule.page)", fix: commands)
  }

  /// What is known against the release itself.
  private var fault: Finding? {
    guard let fault = FaultyRelease.of(target), running.values.contains(where: { $0 != target }) else { return nil }
    var path = self
    path.target = Self.sound(like: target)
    return Finding(
      fault.isForbidden ? .error : .warning, code: "upgrade.faulty", what: "do not go to etcd \(target)",
      why: fault.why, fix: path.commands)
  }

  /// That members run a later release of the same minor version.
  private var older: Finding? {
    let later = running.values.filter { $0.minorText == target.minorText && $0 > target }
    guard let newest = later.max() else { return nil }
    return Finding(
      .warning, code: "upgrade.older-release", what: "etcd \(target) is older than \(newest), which members run",
      why: "fixes made in between would be lost")
  }
}
