/// The settings that etcd starts with: its flags, as etcd reads them from its arguments and its environment.
public enum EtcdSettings {
  /// The variable that makes etcd run on an architecture that it does not support.
  public static let architectureVariable = "ETCD_UNSUPPORTED_ARCH"
  /// etcd's variables that do not stand for a flag: etcd reads them directly (`etcdmain/etcd.go`, `checkSupportArch`;
  /// `client/pkg/verify`).
  private static let variablesWithoutFlag: Set = [architectureVariable, "ETCD_VERIFY"]

  /// Shell text that prints the configuration file of the etcd whose folder in `/proc` is `$d`, if it has one that can be
  /// read. The path is the process's own, which may be in a container.
  package static let fileText =
    #"f=$(tr '\000' '\n' <"$d/cmdline" | sed -n -e 's/^--*config-file=//p' -e '/^--*config-file$/{n;p;}' | tail -n 1); "#
    + #"[ -n "$f" ] || f=$(tr '\000' '\n' <"$d/environ" | sed -n 's/^ETCD_CONFIG_FILE=//p'); "#
    + #"case $f in "") ;; /*) head -c 65536 "$d/root$f" ;; *) head -c 65536 "$d/cwd/$f" ;; esac; echo"#

  /// The flags with their values, by name. An argument overrides a variable (etcd `pkg/flags`, `SetFlagsFromEnv`).
  ///
  /// - Parameters:
  ///   - arguments: The arguments, without the program.
  ///   - environment: The variables. Those that do not begin with `ETCD_` belong to other programs, and an empty one
  ///     counts as not set.
  public static func flags(
    arguments: some Collection<String>, environment: [String: String] = [:]
  ) -> [String: String] {
    var flags: [String: String] = [:]
    for (variable, value) in environment where variable.hasPrefix("ETCD_") && !value.isEmpty {
      guard !variablesWithoutFlag.contains(variable) else { continue }
      flags[variable.dropFirst("ETCD_".count).lowercased().replacing("_", with: "-")] = value
    }
    // `--name=value`, `--name value`, and a bare `--name`, which is true (Go's package flag).
    var rest = Array(arguments)[...]
    while let argument = rest.popFirst() {
      guard argument.hasPrefix("-") else { continue }
      let bare = argument.drop { $0 == "-" }
      if let mark = bare.firstIndex(of: "=") {
        flags[String(bare[..<mark])] = String(bare[bare.index(after: mark)...])
      } else if let next = rest.first, !next.hasPrefix("-") {
        flags[String(bare)] = next
        rest = rest.dropFirst()
      } else {
        flags[String(bare)] = "true"
      }
    }
    return flags
  }
}
