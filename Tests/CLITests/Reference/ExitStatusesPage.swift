import QuorateBundle

@testable import quorate

/// docs/reference/exit-statuses.md. Other pages link there.
enum ExitStatusesPage {
  static var text: String {
    let rows = quorate.ExitStatus.allCases.map { "| \($0.rawValue) | \(meaning(of: $0)) |\n" }
    return opening + rows.joined() + ending
  }

  private static func meaning(of status: quorate.ExitStatus) -> String {
    switch status {
    case .failed:
      "Something failed, the cluster or an API server is not healthy, or a change on the control plane is left open."
    case .changesDue: "Nothing failed, and there are differences. Only the commands below end like this."
    case .usage: "The command was typed wrongly."
    case .unreachable: "A host could not be reached."
    case .waiting: "Something else must finish first: \(codes(with: status)). Run the command again later."
    case .configuration: "The configuration or a plugin cannot be used."
    case .interrupted: "You stopped it. The first Ctrl-C stops after the current step, the second one at once."
    }
  }

  /// The codes of errors that lead to a status.
  private static func codes(with status: quorate.ExitStatus) -> String {
    ExplanationSubject.all.flatMap(\.explanations).map(\.code).filter {
      quorate.ExitStatus(ofErrorsIn: [Finding(.error, code: $0, what: "")]) == status
    }
    .sorted()
    .map { "`\($0)`" }.joined(separator: " or ")
  }

  private static let opening = """
    # Exit statuses

    <!-- Written by: QUORATE_RECORD=1 swift test --filter CLITests.ReferenceTests -->

    | status | meaning |
    |---|---|
    | 0 | Done, or there was nothing to do. |

    """

  private static let ending = """

    If a command fails for several reasons, 75 comes before 78, 64, 69 and 1.

    These commands compare something, and say with their status what they found:

    | command | 0 | 1 | 2 |
    |---|---|---|---|
    | `quorate plan --detailed-exit-code` | there are no changes | | there are changes |
    | `quorate diff` | nothing differs, and the members serve | a member does not serve | something differs |
    | `quorate images --detailed-exit-code` | every image is there | | an image is missing |
    | `quorate snapshot diff --detailed-exit-code` | nothing differs | | something differs |
    | `quorate certs check` | every certificate is right | one is critical | one has a warning |
    | `quorate verify` | every file is right | a file is wrong, or a member does not serve | |
    | `quorate status`, `quorate health` | the cluster is healthy | it is not | it is, and its backups are older than you allow |
    | `quorate alarms` | no alarm is active | an alarm is active | |
    | `quorate doctor` | no cause was found | a member or the cluster does not serve | it is slow or at risk |
    | `quorate doctor --disk`, `--security` | all passes | | a disk is too slow, or a control fails |
    | `quorate upkeep` | all that was due is done | a task failed, or the cluster needs you | a task was held back |

    The API servers of the [control-plane nodes](../operations/control-plane.md) count like members here.

    The commands that only look also end with 69 if a host refuses the login or sudo: its member may well be serving.

    `certs check` ends with 69 only if nothing critical was found on the hosts that could be reached.

    `quorate fleet` ends with [the worst status](../operations/many-clusters.md#the-worst-first) of its clusters.

    """
}
