package import QuorateContracts

/// What systemd says about a unit (`systemctl show`).
package struct SystemdUnit: Sendable, Hashable {
  /// The properties to ask for.
  private static let properties = [
    "LoadState", "ActiveState", "SubState", "UnitFileState", "NeedDaemonReload", "ExecMainStatus", "DropInPaths",
    "ExecStart",
  ]

  /// `loaded`, `not-found`, `masked`.
  package var loadState = ""
  /// `active`, `inactive`, `failed`, `activating`.
  package var activeState = ""
  /// `running`, `dead`, `auto-restart`.
  package var subState = ""
  /// `enabled`, `disabled`, `static`.
  package var fileState = ""
  /// Whether its files have changed since systemd read them.
  package var needsReload = false
  /// The last exit status of its main process.
  package var exitStatus = 0
  /// The drop-ins that change it, by their paths.
  package var dropIns: [String] = []
  /// The path of the program that it starts, according to the host; nil if the host does not name one.
  package var program: String?

  /// Reads the output of `systemctl show`; nil if it is something else.
  package init?(show output: String) {
    var isUnit = false
    for line in output.split(whereSeparator: \.isNewline) {
      guard let mark = line.firstIndex(of: "=") else { continue }
      let value = String(line[line.index(after: mark)...])
      switch line[..<mark] {
      case "LoadState":
        loadState = value
        isUnit = true
      case "ActiveState": activeState = value
      case "SubState": subState = value
      case "UnitFileState": fileState = value
      case "NeedDaemonReload": needsReload = value == "yes"
      case "ExecMainStatus": exitStatus = Int(value) ?? 0
      case "DropInPaths": dropIns = value.split(separator: " ").map(String.init)
      case "ExecStart": program = Self.program(in: value)
      default: break
      }
    }
    guard isUnit else { return nil }
  }

  /// The path in `{ path=/usr/bin/kubelet ; argv[]=/usr/bin/kubelet --config=… ; … }`.
  private static func program(in execStart: String) -> String? {
    execStart.firstRange(of: "path=").map { String(execStart[$0.upperBound...].prefix { $0 != " " && $0 != ";" }) }
  }

  /// Whether one of its processes is running, or systemd is about to restart it.
  package var isUp: Bool { ["active", "activating", "reloading"].contains(activeState) }

  /// Whether it will be started at the next boot.
  package var isEnabled: Bool { fileState.hasPrefix("enabled") }

  /// The probe whose answer ``init(show:)`` reads.
  package static func probe(id: String, unit: String) -> Probe {
    .command(
      id: id,
      HostCommand(
        ["systemctl", "show", "--no-pager", "--property=" + properties.joined(separator: ","), unit],
        timeoutSeconds: 10))
  }
}

extension SystemdUnit {
  /// Makes systemd read changed unit files.
  package static let reload = HostCommand(
    ["systemctl", "daemon-reload"], timeoutSeconds: 60, summary: "reload systemd's units")

  /// Fails if systemd would start another command than $2 for the unit $1, and names the files that say so.
  private static let effectiveText =
    "systemctl show --property=ExecStart \"$1\" | grep -qF -- \"argv[]=$2 ;\" && exit 0; "
    + "echo \"$1 starts something else than $2; ExecStart is set in:\"; "
    + "systemctl cat --no-pager \"$1\" | grep -e \"^# /\" -e \"^ExecStart=\"; exit 1"

  /// Checks, after a reload, that a unit starts the command that its files were written for: someone else's drop-in
  /// may override it.
  package static func check(_ unit: String, starts command: [String]) -> HostCommand {
    HostCommand(
      ["sh", "-c", effectiveText, "quorate", unit, command.joined(separator: " ")], summary: "check what \(unit) starts"
    )
  }
}
