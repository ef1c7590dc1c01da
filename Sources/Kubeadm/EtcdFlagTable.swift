/// The flags of etcd's server by minor version: the type of each, and the first patch version that knows it.
///
/// Sources: etcd `etcdmain/config.go` (3.4), `server/etcdmain/config.go` (3.5) and `server/embed/config.go`
/// (`AddFlags`, since 3.6) with `server/etcdmain/config.go`. For flags added in a patch version: etcd's
/// `CHANGELOG-3.4.md` and `CHANGELOG-3.5.md`, and pull requests 17330 and 17808. A test compares the rows with the
/// etcd programs that are installed.
package enum EtcdFlagTable {
  /// The minor versions of etcd 3 that are known.
  static let minors = 4...7

  /// The newest patch version that was examined for each minor version. Later ones may have more flags.
  static let newestPatch = [4: 31, 5: 36, 6: 14, 7: 1]

  /// A row each; a flag whose values changed has two.
  package static let flags: [EtcdFlag] = rows.split(separator: "\n").compactMap { EtcdFlag(row: $0) }

  /// The rows of each flag.
  static let byName = Dictionary(grouping: flags, by: \.name)

  /// Each row has the name, then the first patch version that knows it for 3.4, 3.5, 3.6 and 3.7 (`-`: none), then its
  /// type (``EtcdFlagValue``). Words separated by bars are the only values allowed.
  static let rows = """
    advertise-client-urls                              0  0  0  0  urls
    auth-token                                         0  0  0  0  text
    auth-token-ttl                                    10  0  0  0  unsigned
    auto-compaction-mode                               0  0  0  0  periodic|revision
    auto-compaction-retention                          0  0  0  0  retention
    auto-tls                                           0  0  0  0  boolean
    backend-batch-interval                             0  0  0  0  duration
    backend-batch-limit                                0  0  0  0  integer
    backend-bbolt-freelist-type                        -  0  0  0  text
    bcrypt-cost                                        0  0  0  0  unsigned
    bootstrap-defrag-threshold-megabytes               -  -  0  0  unsigned
    cert-file                                          0  0  0  0  text
    cipher-suites                                      0  0  0  0  text
    client-cert-allowed-hostname                       0  0  0  0  text
    client-cert-auth                                   0  0  0  0  boolean
    client-cert-file                                   -  0  0  0  text
    client-crl-file                                    0  0  0  0  text
    client-key-file                                    -  0  0  0  text
    cluster-active-size                                0  0  0  0  ignored
    cluster-remove-delay                               0  0  0  0  ignored
    cluster-sync-interval                              0  0  0  0  ignored
    compact-hash-check-time                            -  -  0  0  interval
    compaction-batch-limit                             -  -  0  0  integer
    compaction-sleep-interval                          -  -  0  0  duration
    config                                             0  0  0  0  ignored
    config-file                                        0  0  0  0  text
    corrupt-check-time                                 -  -  0  0  duration
    cors                                               0  0  0  0  origins
    data-dir                                           0  0  0  0  text
    debug                                              0  -  -  -  boolean
    discovery                                          0  0  0  -  text
    discovery-cacert                                   -  -  0  0  text
    discovery-cert                                     -  -  0  0  text
    discovery-dial-timeout                             -  -  0  0  duration
    discovery-endpoints                                -  -  0  0  text
    discovery-fallback                                 0  0  -  -  exit|proxy
    discovery-fallback                                 -  -  0  0  exit
    discovery-insecure-skip-tls-verify                 -  -  0  0  boolean
    discovery-insecure-transport                       -  -  0  0  boolean
    discovery-keepalive-time                           -  -  0  0  duration
    discovery-keepalive-timeout                        -  -  0  0  duration
    discovery-key                                      -  -  0  0  text
    discovery-password                                 -  -  0  0  text
    discovery-proxy                                    0  0  0  -  text
    discovery-request-timeout                          -  -  0  0  duration
    discovery-srv                                      0  0  0  0  text
    discovery-srv-name                                 0  0  0  0  text
    discovery-token                                    -  -  0  0  text
    discovery-user                                     -  -  0  0  text
    distributed-tracing-address                        -  -  0  0  text
    distributed-tracing-instance-id                    -  -  0  0  text
    distributed-tracing-sampling-rate                  -  -  0  0  integer
    distributed-tracing-service-name                   -  -  0  0  text
    downgrade-check-time                               -  -  0  0  duration
    election-timeout                                   0  0  0  0  unsigned
    enable-distributed-tracing                         -  -  0  0  boolean
    enable-grpc-gateway                                0  0  0  0  boolean
    enable-log-rotation                                -  0  0  0  boolean
    enable-pprof                                       0  0  0  0  boolean
    enable-v2                                          0  0  -  -  boolean
    experimental-backend-bbolt-freelist-type           0  -  -  -  text
    experimental-bootstrap-defrag-threshold-megabytes  -  0  0  -  unsigned
    experimental-compact-hash-check-enabled            -  5  0  -  boolean
    experimental-compact-hash-check-time               -  5  0  -  interval
    experimental-compaction-batch-limit                0  0  0  -  integer
    experimental-compaction-sleep-interval             - 16  0  -  duration
    experimental-corrupt-check-time                    0  0  0  -  duration
    experimental-distributed-tracing-address           -  0  0  -  text
    experimental-distributed-tracing-instance-id       -  0  0  -  text
    experimental-distributed-tracing-sampling-rate     - 11  0  -  integer
    experimental-distributed-tracing-service-name      -  0  0  -  text
    experimental-downgrade-check-time                  -  0  0  -  duration
    experimental-enable-distributed-tracing            -  0  0  -  boolean
    experimental-enable-lease-checkpoint               0  0  0  -  boolean
    experimental-enable-lease-checkpoint-persist      20  2  0  -  boolean
    experimental-enable-v2v3                           0  0  -  -  text
    experimental-initial-corrupt-check                 0  0  0  -  boolean
    experimental-memory-mlock                          -  0  0  -  boolean
    experimental-peer-skip-client-san-verification     0  0  0  -  boolean
    experimental-snapshot-catchup-entries              - 14  0  -  unsigned
    experimental-stop-grpc-service-on-defrag           - 14  0  -  boolean
    experimental-txn-mode-write-with-shared-buffer     -  0  0  -  boolean
    experimental-warning-apply-duration               16  0  0  -  duration
    experimental-warning-unary-request-duration        -  -  0  -  duration
    experimental-watch-progress-notify-interval       11  0  0  -  duration
    feature-gates                                      -  -  0  0  gates
    force                                              0  0  0  0  ignored
    force-new-cluster                                  0  0  0  0  boolean
    grpc-keepalive-interval                            0  0  0  0  duration
    grpc-keepalive-min-time                            0  0  0  0  duration
    grpc-keepalive-timeout                             0  0  0  0  duration
    heartbeat-interval                                 0  0  0  0  unsigned
    host-whitelist                                     0  0  0  0  text
    initial-advertise-peer-urls                        0  0  0  0  urls
    initial-cluster                                    0  0  0  0  text
    initial-cluster-state                              0  0  0  0  new|existing
    initial-cluster-token                              0  0  0  0  text
    initial-election-tick-advance                      0  0  0  0  boolean
    key-file                                           0  0  0  0  text
    listen-client-http-urls                           25  8  0  0  urls
    listen-client-urls                                 0  0  0  0  urls
    listen-metrics-urls                                0  0  0  0  urls
    listen-peer-urls                                   0  0  0  0  urls
    log-format                                         -  -  0  0  json|console
    log-level                                          0  0  0  0  debug|info|warn|error|dpanic|panic|fatal
    log-output                                         0  -  -  -  text
    log-outputs                                        0  0  0  0  text
    log-package-levels                                 0  -  -  -  text
    log-rotation-config-json                           -  0  0  0  text
    logger                                             0  -  -  -  capnslog|zap
    logger                                             -  0  0  0  zap
    max-concurrent-streams                            20  5  0  0  unsigned32
    max-learners                                       -  -  0  0  integer
    max-request-bytes                                  0  0  0  0  unsigned
    max-result-buffer                                  0  0  0  0  ignored
    max-retry-attempts                                 0  0  0  0  ignored
    max-snapshots                                      0  0  0  0  unsigned
    max-txn-ops                                        0  0  0  0  unsigned
    max-wals                                           0  0  0  0  unsigned
    memory-mlock                                       -  -  0  0  boolean
    metrics                                            0  0  0  0  text
    name                                               0  0  0  0  text
    next-cluster-version-compatible                   31  -  -  -  boolean
    peer-auto-tls                                      0  0  0  0  boolean
    peer-cert-allowed-cn                               0  0  0  0  text
    peer-cert-allowed-hostname                         0  0  0  0  text
    peer-cert-file                                     0  0  0  0  text
    peer-client-cert-auth                              0  0  0  0  boolean
    peer-client-cert-file                              -  0  0  0  text
    peer-client-key-file                               -  0  0  0  text
    peer-crl-file                                      0  0  0  0  text
    peer-election-timeout                              0  0  0  0  ignored
    peer-heartbeat-interval                            0  0  0  0  ignored
    peer-key-file                                      0  0  0  0  text
    peer-skip-client-san-verification                  -  -  0  0  boolean
    peer-trusted-ca-file                               0  0  0  0  text
    pre-vote                                           0  0  0  0  boolean
    proxy                                              0  0  -  -  off|readonly|on
    proxy-dial-timeout                                 0  0  -  -  unsigned
    proxy-failure-wait                                 0  0  -  -  unsigned
    proxy-read-timeout                                 0  0  -  -  unsigned
    proxy-refresh-interval                             0  0  -  -  unsigned
    proxy-write-timeout                                0  0  -  -  unsigned
    quota-backend-bytes                                0  0  0  0  integer
    raft-read-timeout                                  -  0  0  0  duration
    raft-write-timeout                                 -  0  0  0  duration
    retry-interval                                     0  0  0  0  ignored
    self-signed-cert-validity                          -  0  0  0  unsigned
    snapshot                                           0  0  0  0  ignored
    snapshot-catchup-entries                           -  -  0  0  unsigned
    snapshot-count                                     0  0  0  0  unsigned
    socket-reuse-address                               -  0  0  0  boolean
    socket-reuse-port                                  -  0  0  0  boolean
    strict-reconfig-check                              0  0  0  0  boolean
    test.coverprofile                                  0  0  0  0  ignored
    test.outputdir                                     0  0  0  0  ignored
    tls-max-version                                   25  8  0  0  |TLS1.2|TLS1.3
    tls-min-version                                   25  8  0  0  TLS1.2|TLS1.3
    trusted-ca-file                                    0  0  0  0  text
    unsafe-no-fsync                                   10  0  0  0  boolean
    v                                                  0  0  0  0  ignored
    v2-deprecation                                     -  0  -  -  not-yet|write-only|write-only-skip-check|write-only-drop-data|gone
    v2-deprecation                                     -  -  0  0  write-only|write-only-skip-check|write-only-drop-data|gone
    version                                            0  0  0  0  boolean
    vv                                                 0  0  0  0  ignored
    wal-dir                                            0  0  0  0  text
    warning-apply-duration                             -  -  0  0  duration
    warning-unary-request-duration                     -  -  0  0  duration
    watch-progress-notify-interval                     -  -  0  0  duration
    """
}
