import Foundation
import QuoratePlan
import QuorateTesting

@testable import QuorateProvisioning

/// A host with packages for the script of ``PackageSupply``. The script finds only fake programs, which keep their
/// state in a folder.
final class SupplyPackageHost: Sendable {
  let folder: String

  /// Makes a host.
  ///
  /// - Parameters:
  ///   - tool: `apt` or `dnf`.
  ///   - offers: What its repositories have, `kubelet 1.33.4-1.1`, one a line, the newest of each package first.
  ///   - later: Likewise, after the lists were fetched again.
  init(_ tool: String = "apt", offers: String, later: String? = nil) throws {
    folder = NSTemporaryDirectory() + "quorate-packages-" + UUID().uuidString
    for name in ["bin", "made", "installed", "needed", "masked"] {
      try FileManager.default.createDirectory(atPath: "\(folder)/\(name)", withIntermediateDirectories: true)
    }
    for name in ["sh", "awk", "grep", "head", "mv", "rm", "sed", "sort", "tac", "tail", "touch", "tr", "cat"] {
      let place = ["/usr/bin/", "/bin/"].first { FileManager.default.fileExists(atPath: $0 + name) } ?? ""
      try FileManager.default.createSymbolicLink(atPath: "\(folder)/bin/\(name)", withDestinationPath: place + name)
    }
    try write("offers", offers + "\n")
    try write("later", (later ?? offers) + "\n")
    try write("calls", "")
    try write("packages.sh", String(decoding: PackageResources.packages_sh, as: UTF8.self))
    try program("systemctl", Self.systemctl)
    for (name, text) in tool == "apt" ? Self.debian : Self.fedora { try program(name, text) }
  }

  deinit { try? FileManager.default.removeItem(atPath: folder) }

  /// Runs the script; its error output is empty if it succeeds.
  func run(_ arguments: String...) async -> (status: Int32, errors: String) {
    // A program that this process has written may still be open in a child that another test is starting. Copies are not.
    let text =
      #"cp -n -p "$0"/made/* "$0/bin/" && exec env -i PATH="$0/bin" HOST="$0" SCRIPT=$$ /bin/sh "$0/packages.sh" "$@""#
    let result = await LocalProgram.run(["sh", "-c", text, folder] + arguments)
    return (result.status, result.errorText)
  }

  /// Puts a package there, as its user would.
  func install(_ name: String, _ version: String) throws { try write("installed/" + name, version + "\n") }

  /// Lets a package be needed by another one.
  func need(_ name: String, by other: String) throws { try write("needed/" + name, other + "\n") }

  /// Kills the script, and apt with it, in the middle of the next package.
  func killDuringNextInstallation() throws { try write("killing", "") }

  /// The units that are masked.
  var masked: [String] { ((try? FileManager.default.contentsOfDirectory(atPath: folder + "/masked")) ?? []).sorted() }

  /// The installed packages with their versions.
  var installed: [String] {
    let names = (try? FileManager.default.contentsOfDirectory(atPath: folder + "/installed")) ?? []
    return names.sorted().map { name in "\(name) \(read("installed/" + name).trimmingCharacters(in: .newlines))" }
  }

  /// What was done there, one a line.
  var calls: [String] { read("calls").split(separator: "\n").map(String.init) }

  private func read(_ name: String) -> String {
    (try? String(contentsOfFile: "\(folder)/\(name)", encoding: .utf8)) ?? ""
  }

  private func write(_ name: String, _ text: String) throws {
    try text.write(toFile: "\(folder)/\(name)", atomically: false, encoding: .utf8)
  }

  private func program(_ name: String, _ text: String) throws {
    try write("made/" + name, "#!/bin/sh\n" + text + "\n")
    try FileManager.default.setAttributes([.posixPermissions: 0o755], ofItemAtPath: "\(folder)/made/\(name)")
  }

  /// `systemctl cat` finds no unit. A masked unit is a file in a folder.
  private static let systemctl = #"""
    verb=
    for word; do
      case $word in
      cat) exit 1 ;;
      mask | unmask | enable | disable) verb=$word ;;
      -*) ;;
      *)
        echo "$verb $word" >>"$HOST/calls"
        case $verb in mask) touch "$HOST/masked/$word" ;; unmask) rm "$HOST/masked/$word" ;; esac
        ;;
      esac
    done
    """#

  /// Installs what it is given, as `NAME=VERSION` or `NAME`. Debian's packages start what they bring, unless it is masked.
  private static let debian = [
    "apt-get": #"""
    verb=
    simulated=
    for word; do
      case $word in
      -s) simulated=1 ;;
      -* | *::*) ;;
      update) cat "$HOST/later" >"$HOST/offers"; echo update >>"$HOST/calls" ;;
      install | remove) verb=$word ;;
      *)
        name=${word%%=*}
        if [ -e "$HOST/interrupted" ]; then
          echo "E: dpkg was interrupted, you must manually run 'dpkg --configure -a' to correct the problem."
          exit 100
        elif [ -e "$HOST/killing" ]; then
          rm "$HOST/killing"
          touch "$HOST/interrupted"
          kill -KILL "$SCRIPT" $$
        elif [ "$verb" = install ]; then
          grep "^$name " "$HOST/offers" | head -n 1 | sed "s/^$name //" >"$HOST/installed/$name"
          [ "$name" = "$word" ] || echo "${word#*=}" >"$HOST/installed/$name"
          case $name in etcd-server) unit=etcd.service ;; *) unit=$name.service ;; esac
          [ -e "$HOST/masked/$unit" ] || echo "started $unit" >>"$HOST/calls"
        elif [ -n "$simulated" ]; then
          echo "Remv $name [1]"
          [ ! -e "$HOST/needed/$name" ] || echo "Remv $(cat "$HOST/needed/$name") [1]"
        else
          rm "$HOST/installed/$name"
        fi
        ;;
      esac
    done
    """#,
    "dpkg": #"case $* in *"--configure -a") rm -f "$HOST/interrupted" ;; esac"#,
    "apt-cache": #"grep "^$2 " "$HOST/offers" | sed 's/ / | /; s/$/ | repository/'"#,
    "dpkg-query": #"""
    for name; do :; done
    [ -e "$HOST/installed/$name" ] || exit 1
    echo "installed $(cat "$HOST/installed/$name")"
    """#,
  ]

  /// Installs what it is given, as `NAME-VERSION` or `NAME`.
  private static let fedora = [
    "dnf": #"""
    verb=
    for word; do
      case $word in
      -*) ;;
      %*) ;;
      repoquery | install) verb=$word ;;
      *)
        name=${word%%-[0-9]*}
        if [ "$verb" = repoquery ]; then
          grep "^$name " "$HOST/offers" | sed "s/^$name //"
        else
          echo "${word#"$name"-}" >"$HOST/installed/$name"
        fi
        ;;
      esac
    done
    """#,
    "rpm": #"""
    for name; do :; done
    [ -e "$HOST/installed/$name" ] || { echo "package $name is not installed"; exit 1; }
    case "$*" in
    *--test*) [ ! -e "$HOST/needed/$name" ] || { echo "$name is needed by $(cat "$HOST/needed/$name")"; exit 1; } ;;
    -e*) rm "$HOST/installed/$name" ;;
    *) cat "$HOST/installed/$name" ;;
    esac
    """#,
  ]
}
