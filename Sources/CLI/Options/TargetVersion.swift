internal import ArgumentParser
internal import QuorateBundle

/// A version that members are to run: one of Kubernetes (`v1.33.9`), which decides etcd's, or one of etcd (`3.5.32`).
struct TargetVersion: ExpressibleByArgument, Equatable {
  let version: Version

  init?(argument: String) {
    guard let version = Version(argument), version.major == 1 || version.major == 3 else { return nil }
    self.version = version
  }
}
