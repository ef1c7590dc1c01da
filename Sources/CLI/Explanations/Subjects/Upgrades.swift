extension ExplanationSubject {
  /// Other versions of etcd.
  static let upgrades = ExplanationSubject(
    title: "Upgrades", about: "What speaks against another version of etcd, or is worth knowing before it.",
    text: """
      upgrade.authentication
      etcd's authentication is on, or no member says whether it is. A cluster does not serve with it while members of 3.4 and 3.5 are mixed.
      fix: Switch it off for the upgrade, and on again afterwards. The error prints the commands.

      upgrade.downgrade
      The cluster goes back to an earlier minor version, or cannot. Since etcd 3.6 it can go back one minor version at
      a time.
      fix: If it is an error, go back in the steps that it names, or restore a snapshot that was taken under the old
      version.

      upgrade.faulty
      This release of etcd has a known fault.
      fix: Go to the release that the error names.

      upgrade.going-back
      A downgrade is enabled, and some members still run the later version. A snapshot that was taken during a downgrade
      brings it back when it is restored.
      fix: Run `quorate upgrade --to VERSION`: with the earlier version to finish it, with the later one to cancel it.

      upgrade.learner
      A member has no vote. An upgrade begins only when all members have one.
      fix: Wait until it has caught up, or remove it with `quorate member remove NAME`.

      upgrade.learners
      Before etcd 3.6, the members must run a late release of 3.5. From earlier ones, members can lose their vote, or
      removed ones can come back.
      fix: Upgrade in the steps that the error names.

      upgrade.moved-on
      A member did not start with the new version, and cannot get the old one back: the cluster already uses the new
      one. The other members serve.
      fix: Fix the cause, write the new version into the configuration, and run `quorate apply`.

      upgrade.needed
      The members would come up with another minor version of etcd than they run. That needs an upgrade, with its own
      rules.
      fix: Run `quorate upgrade --to VERSION`, or set `etcd.version` to the one that runs.

      upgrade.older-release
      The members would come up with an older release than they run, and lose what was fixed in between.
      fix: To stay with what runs, set `etcd.version` to it.

      upgrade.patch
      Before this version, the members must run a later release of the current one.
      fix: Upgrade in the steps that the error names.

      upgrade.path
      etcd cannot go to this version at once. It goes one minor version at a time.
      fix: Upgrade in the steps that the error names.

      upgrade.program
      The members run the program `etcd` that is on their hosts, and it has another version than the one that you
      asked for.
      fix: If Quorate has installed it, add `--install`. Otherwise install the new version on every host first. The members
      keep running the old one until they are restarted.

      upgrade.taken-back
      A member did not become healthy with the new version, and got its old files back.
      fix: Fix the cause that the error gives, then run the same command again.

      upgrade.unknown
      A member does not say which version it runs. An upgrade begins only when all members are healthy.
      fix: See with `quorate health` what is wrong with it.

      upgrade.unknown-path
      Quorate does not know etcd's instructions for this version. They may ask for a certain version first.
      fix: Read them at https://etcd.io/docs/latest/upgrades/ before you continue.

      upgrade.unsettled
      All members run the new version, but the cluster or a member's storage has not switched to it. That usually takes
      seconds. Until then, etcd refuses a downgrade.
      fix: Check `quorate health`, and the leader's log.

      upgrade.way-back
      Until when you can go back, and how to go back afterwards.
      """)
}
