internal import Glibc

/// The large files that a host's steps write, open for as long as they are sent.
struct SuppliedFiles: Sendable {
  /// The files, by the names that the steps have for them.
  private(set) var slots = SlotValues()
  private var descriptors: [Int32] = []
  /// How many bytes they have together.
  private(set) var total = 0

  /// Opens what steps need and no earlier stage has made.
  ///
  /// - Throws: ``RunFailure`` if there is no supply, or it has lost a file.
  init(for steps: [Step], besides known: SlotValues, from supply: (any ProgramSupply)?) async throws(RunFailure) {
    for case .write(let change) in steps {
      guard case .slot(let name) = change.file.content, !known.holds(name) else { continue }
      do throws(RunFailure) {
        guard let supply else {
          throw RunFailure(
            code: "install.no-source", what: "\(change.file.path) cannot be installed",
            why: "a saved plan does not contain the programs, and this run has no source for them",
            fix: "add --install, or make a new plan")
        }
        let (descriptor, count) = try await supply.open(name)
        descriptors.append(descriptor)
        // A descriptor is read once, so a second file with the same content has its own, under its path.
        slots.set(slots.holds(name) ? change.file.path : name, descriptor, count: count)
        total += count
      } catch {
        close()
        throw error
      }
    }
  }

  /// Closes all of them.
  func close() { for descriptor in descriptors { _ = Glibc.close(descriptor) } }

  /// Reports how much is sent, until the task is cancelled.
  func watch(_ report: @escaping @Sendable (_ sent: Int, _ total: Int) -> Void) -> Task<Void, Never>? {
    guard total > 0 else { return nil }
    let progress = SendingProgress(descriptors: descriptors, total: total)
    return Task { for await sent in progress.updates() { report(sent, progress.total) } }
  }
}
