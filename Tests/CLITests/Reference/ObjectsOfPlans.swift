extension PrintedObject.Section {
  /// The keys that `plan` and the commands that carry out a plan have in common.
  private static let keysOfPlan = """
    - cluster (text): The cluster's name.
    - token (text): The cluster's token, by which etcd tells clusters apart.
    - kubernetesVersion (text or null): The version of Kubernetes that is followed: `v1.33.4`.
    - kubernetesVersionFrom (text): Who names it: the `configuration` or the `hosts`.
    - add (whole number): How many files are added.
    - change (whole number): How many files are changed.
    - remove (whole number): How many files are removed.
    - certificates (whole number): How many certificates are issued.
    - hosts (whole number): How many hosts are changed.
    - refused (true or false): Whether an error stands against it.
    - leftOut (list of texts): Stages that were left out.
    - disruptedMembers (list of texts): The hosts whose running members may be stopped or restarted.
    - changesMembers (true or false): Whether members join or leave.
    - causesDowntime (true or false): Whether etcd may take no writes for longer than an election.
    - losesData (true or false): Whether data is taken away that clients were told is kept.
    """

  /// Plans, and their results.
  static let plans = PrintedObject.Section(
    title: "Plans and changes",
    about: """
      `plan`, `apply`, `run` and every other command that changes members print these.
      """,
    text: """
      planned
      A step of the plan.
      - stage
      - host
      - action (text): What kind of step it is: `install`, `add`, `change`, `remove`, `execute` and others.
      - summary (text): What it does, in words.
      - path (text or null): The file or folder that it is about.
      - reasons (list of texts): Why it is done.

      plan of commands that change something
      The whole plan, after its steps.
      \(keysOfPlan)

      summary of `plan` and `show`
      As `plan` above.
      \(keysOfPlan)

      configuration-changed of `member add`, `member remove`, `member replace`, `upgrade` and `export certs`
      The configuration file now says what the cluster is.
      - hosts (list of texts): The hosts that it has now. `upgrade` has `version` instead, `export certs` has `controlPlane`.
      - version (text): The version that it has now.
      - controlPlane (list of texts): The control-plane nodes that it has now.

      summary of commands that change something
      The last line, if all went well.
      - outcome (text): `done`.
      - changed (true or false): Whether anything was changed.
      - seconds
      - stages (object): How many seconds each stage took.
      - outcomes (object): How each stage ended: `done`, `failed`, `interrupted`, `not-begun`, `left-out`, or `nothing` if
      there was no work for it.
      - leftOut (list of texts): Stages that were left out.
      """)
}
