import Foundation
import Testing

/// A cluster on this machine that uses some plugins from outside.
struct OutsideSite {
  let laptop: Laptop

  /// Runs a scenario and stops the members, whatever the outcome.
  static func scenario(_ body: (OutsideSite) async throws -> Void) async throws {
    try await Laptop.scenario { try await body(OutsideSite(laptop: $0)) }
  }

  /// Writes the configuration with another issuer.
  func configure(issuer: String, _ more: [String] = [], sans: [String] = []) throws {
    var file = ClusterFile.laptop(ports: laptop.ports)
    file.spec += ["issuer: \(issuer)"] + more
    if !sans.isEmpty {
      file.hosts[1] = file.hosts[1].replacing(
        "{name: infra1,", with: "{name: infra1, serverSANs: [\(sans.joined(separator: ", "))],")
    }
    try laptop.someone.write(file.text, to: "cluster.yaml")
  }

  /// Runs a shell script in the operator's folder.
  func sh(_ script: String, _ arguments: String...) async throws -> String {
    let command = ["sh", "-ec", script, "sh"] + arguments
    let ended = try await Program(
      command, in: laptop.someone.folder, environment: ["PATH": "/usr/local/bin:/usr/bin:/bin", "LC_ALL": "C.UTF-8"]
    ).ended()
    try #require(ended.status == 0, "\(ended.everything)")
    return ended.output
  }

  /// Installs one of this repository's plugins as a user would.
  func install(_ name: String) async throws {
    _ = try await sh(
      """
      mkdir -p home/.config/quorate/plugins.d
      install -m 644 "$1/plugins.d/$2.yaml" home/.config/quorate/plugins.d/
      install -m 755 "$3/libquorate-$2.so" home/.config/quorate/plugins.d/
      """, Repository.folder.path, name, Repository.products.path)
  }

  /// Writes the configuration with another plugin of one kind.
  func configure(_ kind: String, plugin: String) throws {
    var file = ClusterFile.laptop(ports: laptop.ports)
    file.spec.removeAll { $0.hasPrefix(kind + ":") }
    file.spec.append("\(kind): {plugin: \(plugin)}")
    try laptop.someone.write(file.text, to: "cluster.yaml")
  }

  /// Compiles one of the tests' faulty plugins into its own folder, with a manifest.
  ///
  /// - Parameters:
  ///   - name: Its source file.
  ///   - id: The name it reports.
  ///   - kind: Its kind.
  ///   - more: More lines for the manifest.
  ///   - flags: One more argument for the compiler.
  ///   - answer: The time limit for its answers.
  func compile(
    _ name: String, as id: String, kind: String = "issuer", _ more: String = "", flags: String = "",
    answer: String = "2s"
  ) async throws {
    _ = try await sh(
      """
      mkdir -p "plugins/$2"
      cc -std=c11 -fPIC -shared -fvisibility=hidden -I"$1/Sources/PluginSystem/ABI/include" -o "plugins/$2/$3.so" \
        "$1/Tests/PluginHostTests/Plugins/$2.c" -lcrypto $6
      cat >"plugins/$2/$3.yaml" <<END
      apiVersion: quorate-plugin/v1
      id: $3
      version: 1.0.0
      kinds: [$4]
      library: $3.so
      abi: 1.0
      limits: {$8answer: $7}
      $5
      END
      """, Repository.folder.path, name, id, kind, more, flags, answer,
      more.contains("in-process") ? "" : "memoryMiB: 2048, ")
  }

  /// Writes a plugin as a shell script into the folder `plugins`, with its manifest. It introduces itself and accepts
  /// its configuration.
  ///
  /// - Parameters:
  ///   - id: Its name.
  ///   - kind: Its kind.
  ///   - script: What it does for every other call. `reply KEYS FIELDS` answers, with keys for the line and fields for
  ///     the message.
  func write(plugin id: String, kind: String = "issuer", answering script: String) async throws {
    _ = try await sh(
      #"""
      mkdir -p plugins
      cat >"plugins/$1.yaml" <<END
      apiVersion: quorate-plugin/v1
      id: $1
      version: 1.0.0
      kinds: [$3]
      executable: $1.sh
      abi: 1.0
      END
      [ "$3" = issuer ] || echo 'manifestForm: member-unit' >>"plugins/$1.yaml"
      cat >"plugins/$1.sh" <<END
      #!/bin/sh
      id=$1 kind=$3
      END
      cat >>"plugins/$1.sh" <<'END'
      reply() { printf '%s\n' '{"reply":'"$call,$1"'"message":{"version":1'"${2:+,$2}"'}}'; }
      while IFS= read -r line; do
        call=${line#'{"call":'} call=${call%%,*}
        case $line in
        *'"describe"'*) reply '' '"abi":"1.0","id":"'"$id"'","pluginVersion":"1.0.0","kinds":["'"$kind"'"]' ;;
        *'"configure"'*) reply '' '' ;;
        *)
      END
      printf '%s\n' "$2" ';; esac; done' >>"plugins/$1.sh"
      chmod 755 "plugins/$1.sh"
      """#, id, script, kind)
  }

  /// Founds the cluster, with plugins from a folder.
  func apply(plugins folder: String) async throws -> Program.Ending {
    try await laptop.someone.quorate("apply", "--yes", "--plugin-dir", "plugins/\(folder)")
  }

  /// Everything on the hosts (paths, modes, times and contents), except for the lock and the files that etcd writes
  /// while it runs.
  func hosts() async throws -> String {
    try await sh(
      """
      find infra0 infra1 infra2 \\( -path '*/var/lib/etcd/*' -o -path '*/run/quorate' -o -name '*.log' \\) -prune -o \
        -type f -printf '%p %m %T@ ' -exec sha256sum {} \\; 2>/dev/null | sort
      """)
  }
}
