extension [Stage] {
  /// Stages that can do nothing without their certificates, and what comes before them is done for them alone: a service
  /// that is set up, a member that makes room for another.
  ///
  /// None after members that only need a start, which must not wait for an issuer; and none after a user's command,
  /// which may be what makes the issuer answer.
  var askingBeforehand: [Stage] {
    filter { stage in
      stage.rules.contains(.asksIssuerFirst) && stage.asksIssuer && !stage.after.isEmpty
        && !isPreceded(stage) { $0.asksIssuer || $0.rules.contains(.waitsForNoIssuer) || $0.runsCommands }
    }
  }

  private func isPreceded(_ stage: Stage, by isMeant: (Stage) -> Bool) -> Bool {
    stage.after.contains { id in
      first { $0.id == id }.map { isMeant($0) || isPreceded($0, by: isMeant) } ?? false
    }
  }
}

extension Stage {
  /// Whether a command of the user's runs in it.
  var runsCommands: Bool {
    command != nil || hosts.contains { $0.steps.contains(where: \.isCommand) }
  }

  /// Whether it needs something of the issuer before it can begin.
  var asksIssuer: Bool { !certificates.isEmpty || needsAuthority }

  /// Whether a CA file is among what it writes.
  var needsAuthority: Bool {
    hosts.contains { host in
      host.steps.contains { step in
        guard case .write(let change) = step, case .slot(let name) = change.file.content else { return false }
        return [Slot.authorityCertificate, Slot.authorityKey, Slot.authorityBundle].contains(name)
      }
    }
  }
}

extension Step {
  /// Whether it is a user's command.
  var isCommand: Bool {
    switch self {
    case .run, .runHere: true
    default: false
    }
  }

  /// Whether it writes a file whose content came to be.
  func isFilled(from slots: SlotValues) -> Bool {
    guard case .write(let change) = self, case .slot(let name) = change.file.content else { return false }
    return slots.holds(name)
  }
}
