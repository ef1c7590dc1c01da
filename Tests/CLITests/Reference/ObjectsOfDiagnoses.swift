extension PrintedObject.Section {
  static let diagnoses = PrintedObject.Section(
    title: "`doctor`, `snapshot usage` and `upkeep`", about: "A figure that could not be measured is null.",
    text: """
      measured of `doctor`
      A member in figures.
      - host (text): The member's name.
      - role (text or null): `leader`, `follower`, `learner`, `no leader` or `down`.
      - version (text or null): Its version of etcd.
      - fsyncSeconds (number or null): 99 % of its log's fsyncs ended within this time.
      - commitSeconds (number or null): The same of its database's commits.
      - roundTripSeconds (number or null): The longest round trip from its host to another member.
      - dbSize (whole number or null): The size of its database, in bytes.
      - quota (whole number or null): The quota for that.

      cause of `doctor`
      Something that slows or stops the cluster. The worst comes first.
      - code (text): What it is, for programs. [Error codes](errors.md) has all of them.
      - severity (text): `error`, `warning` or `note`.
      - hosts (list of texts): The members that have it; empty if it is the whole cluster's.
      - what (text): What it is.
      - evidence (list of texts): What was measured.
      - limit (text): What that is held against. It can be empty.
      - fix (text): What to do.
      - symptoms (list of objects): What it explains, each with these same keys.

      summary of `doctor`
      The last line.
      - causes (whole number): How many causes were found.
      - unknown (list of texts): What could not be measured, and why.

      disk of `doctor --disk`
      The test of one host's disk.
      - host (text): The host.
      - folder (text): Where it wrote.
      - writes (whole number): How many synced writes were timed.
      - medianMilliseconds (number): The time of the middle one.
      - p99Milliseconds (number): 99 % of them ended within this time.
      - fastEnough (true or false): Whether that is below 10 ms.

      control of `doctor --security`
      A control of the CIS Kubernetes Benchmark.
      - number (text): Its number: `2.1`.
      - title (text): What it demands.
      - result (text): `pass`, `fail`, `exception` or `unknown`.
      - details (list of texts): What is wrong or unknown, with the hosts.

      share of `snapshot usage`
      A line of one of its lists, the largest first.
      - list (text): `kind`, `namespace`, `largest` or `rewritten`.
      - name (text): The kind, the namespace, or the object.
      - keys (whole number): How many keys a client finds.
      - liveBytes (whole number): Their size, with their values.
      - historyBytes (whole number): The size of earlier values and deleted keys.
      - versions (whole number): How many changes are stored.

      summary of `snapshot usage`
      The last line.
      - bytes (whole number): The size of the database.
      - keys (whole number): How many keys a client finds.
      - liveBytes (whole number): Their size, with their values.
      - historyBytes (whole number): The size of earlier values and deleted keys.
      - freeBytes (whole number): The rest: unused pages, and overhead.

      task of `upkeep`
      A task that was due.
      - name (text): `backup`, `prune`, `proof`, `renew` or `defrag`.
      - outcome (text): `done`, `failed`, `held` back, left for `later`, or `due` in a dry run.
      - why (text): Why it was due, and why it was not done.

      summary of `upkeep`
      The last line.
      - done (list of texts): The tasks that were done.
      - failed (list of texts): Those that failed.
      - held (list of texts): Those that were due, and must not be done as things are.
      - off (text or null): Who switched upkeep off, and why; null if it is on.

      summary of `upkeep off` and `upkeep on`
      The last line.
      - outcome (text): `done`.
      """)
}
