import Foundation
import QuorateTesting

/// A server on this machine that speaks S3, with the bucket `backups`, and `locked`, which locks its objects if the
/// server can do that.
public final class S3TestServer: Sendable {
  /// The programs that can be such a server.
  public enum Program: String, Sendable, CaseIterable {
    /// moto's server, which accepts any keys.
    case moto = "moto_server"
    /// rclone since 1.65. Debian's is built without this server.
    case rclone
    /// SeaweedFS.
    case seaweed = "weed"
    /// MinIO.
    case minio

    /// The program's path, or its name if it is looked up in `PATH`. `QUORATE_TEST_PROGRAMS` names a folder with some of
    /// them (scripts/test-programs).
    var path: String {
      let folder = ProcessInfo.processInfo.environment["QUORATE_TEST_PROGRAMS"] ?? ""
      let own = "\(folder)/\(rawValue)"
      return !folder.isEmpty && FileManager.default.isExecutableFile(atPath: own) ? own : rawValue
    }

    /// Asked once, because moto's server takes a second to print its help.
    private static let hasMoto = Task { await LocalProgram.run([Program.moto.path, "--help"]).status == 0 }

    /// Whether it is on this machine.
    public var isInstalled: Bool {
      get async {
        switch self {
        case .moto: await Self.hasMoto.value
        // Without this server, the program describes its other ones.
        case .rclone: await LocalProgram.run([path, "serve", "s3", "--help"]).text.contains("--auth-key")
        case .seaweed: await LocalProgram.run([path, "version"]).status == 0
        case .minio: await LocalProgram.run([path, "--version"]).status == 0
        }
      }
    }

    /// The commands that start it in the current folder; the last one becomes the server. None of them may ask other
    /// machines anything.
    fileprivate func commands(_ ports: [UInt16]) -> String {
      let server = "exec '\(path)'"
      let address = "127.0.0.1:\(ports[0])"
      switch self {
      case .moto: return "\(server) -H 127.0.0.1 -p \(ports[0])"
      case .rclone: return "mkdir data; \(server) serve s3 --addr \(address) --auth-key \"$id,$secret\" data"
      case .seaweed:
        return """
          mkdir data
          export AWS_ACCESS_KEY_ID="$id" AWS_SECRET_ACCESS_KEY="$secret"
          \(server) -logtostderr=true server -dir=data -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.telemetry=false \
          -master.volumeSizeLimitMB=64 -volume.max=0 -filer -s3 -s3.port=\(ports[0]) -s3.port.grpc=\(ports[1]) \
          -s3.port.iceberg=0 -master.port=\(ports[2]) -master.port.grpc=\(ports[3]) \
          -volume.port=\(ports[4]) -volume.port.grpc=\(ports[5]) -filer.port=\(ports[6]) -filer.port.grpc=\(ports[7])
          """
      case .minio:
        return """
          export MINIO_ROOT_USER="$id" MINIO_ROOT_PASSWORD="$secret" MINIO_UPDATE=off MINIO_DOMAIN=s3.localhost
          \(server) --certs-dir certs server --address \(address) --console-address 127.0.0.1:\(ports[1]) data
          """
      }
    }
  }

  /// Keys that the server accepts.
  public static let keys = ["AWS_ACCESS_KEY_ID": "operator", "AWS_SECRET_ACCESS_KEY": "canary-of-the-secret-key"]

  /// Its URL.
  public let url: String
  private let ports: [UInt16]
  private let folder: URL
  private let process: pid_t

  /// Why it could not be started.
  public struct StartFailure: Error, CustomStringConvertible {
    /// What it printed.
    public let description: String
  }

  /// Starts it, and waits until it has its buckets. ``stop()`` ends it.
  ///
  /// - Parameter words: What to put before the command, to run it where it can be reached.
  public init(_ program: Program, through words: [String] = []) async throws {
    ports = LoopbackPorts.free(8)
    url = "http://127.0.0.1:\(ports[0])"
    folder = FileManager.default.temporaryDirectory.appending(path: "quorate-s3-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    let started = await LocalProgram.run(
      words + [
        "sh", "-ec",
        """
        cd "$0"
        id=$2 secret=$3
        # Whatever a server may want to tell or ask its makers does not leave this machine.
        export http_proxy=http://127.0.0.1:9 https_proxy=http://127.0.0.1:9 no_proxy=127.0.0.1
        {
        \(program.commands(ports))
        } >log 2>&1 </dev/null &
        process=$!
        echo $process
        until curl -s -o answer "$1/"; do kill -0 $process || { cat log >&2; exit 1; }; done
        # Some answer before they can do anything.
        make() {
          curl -sS -o answer --retry 60 --retry-delay 1 --retry-all-errors --aws-sigv4 aws:amz:us-east-1:s3 \\
            --user "$id:$secret" -X PUT "$@"
        }
        make -f "$1/backups" || { cat log >&2; exit 1; }
        make -H 'x-amz-bucket-object-lock-enabled: true' "$1/locked"
        """, folder.path, url, Self.keys["AWS_ACCESS_KEY_ID"] ?? "", Self.keys["AWS_SECRET_ACCESS_KEY"] ?? "",
      ])
    process = pid_t(started.text.trimmingCharacters(in: .whitespacesAndNewlines)) ?? 0
    guard started.status == 0 else {
      stop()
      throw StartFailure(description: started.errorText)
    }
  }

  /// Stops it. Everything in it is lost.
  public func stop() {
    if process > 0 { kill(process, SIGKILL) }
    try? FileManager.default.removeItem(at: folder)
    // SeaweedFS leaves sockets that are called by their ports.
    for port in ports {
      for name in ["filer", "filer-grpc", "s3", "s3-grpc", "master-grpc", "volume-grpc"] {
        try? FileManager.default.removeItem(atPath: "/tmp/seaweedfs-\(name)-\(port).sock")
      }
    }
  }
}
