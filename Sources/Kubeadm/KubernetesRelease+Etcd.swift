/// Which etcd belongs to a Kubernetes release: the one that its kubeadm deploys, and the oldest external one that its
/// kubeadm accepts.
extension KubernetesRelease {
  /// The etcd version that this release's kubeadm deploys.
  ///
  /// A patch release that is newer than the table gets the etcd of the newest known one with the same minor version.
  public var etcdVersion: Version {
    let known = Self.deployed.last { $0.since.minor == version.minor && $0.since.patch <= version.patch }
    return known?.etcd ?? Version(3, 7, 1)
  }

  /// The first release whose kubeadm deploys each etcd version, in release order.
  ///
  /// Sources: what `kubeadm config images list` of each release says, as minikube keeps it
  /// (`pkg/minikube/constants/constants_kubeadm_images.go`, up to 1.32); after that, `SupportedEtcdVersion` in
  /// `cmd/kubeadm/app/constants/constants.go` at the releases' tags, and these pull requests of
  /// kubernetes/kubernetes: 127951 (1.29.11), 134861 with its picks 135018 to 135020 (3.5.24), 135271 (1.35), 140333
  /// (1.37), 141032 (1.38). Lists that kubeadm 1.34.10, 1.35.10, 1.36.5 and 1.37.2 printed agree.
  static let deployed: [(since: Version, etcd: Version)] = [
    (Version(1, 20, 0), Version(3, 4, 13)),
    (Version(1, 21, 0), Version(3, 4, 13)),
    (Version(1, 22, 0), Version(3, 5, 0)), (Version(1, 22, 17), Version(3, 5, 6)),
    (Version(1, 23, 0), Version(3, 5, 1)), (Version(1, 23, 14), Version(3, 5, 5)),
    (Version(1, 23, 15), Version(3, 5, 6)),
    (Version(1, 24, 0), Version(3, 5, 3)), (Version(1, 24, 8), Version(3, 5, 5)),
    (Version(1, 24, 9), Version(3, 5, 6)),
    (Version(1, 25, 0), Version(3, 5, 4)), (Version(1, 25, 4), Version(3, 5, 5)),
    (Version(1, 25, 5), Version(3, 5, 6)), (Version(1, 25, 15), Version(3, 5, 9)),
    (Version(1, 26, 0), Version(3, 5, 6)), (Version(1, 26, 10), Version(3, 5, 9)),
    (Version(1, 26, 13), Version(3, 5, 10)),
    (Version(1, 27, 0), Version(3, 5, 7)), (Version(1, 27, 7), Version(3, 5, 9)),
    (Version(1, 27, 10), Version(3, 5, 10)), (Version(1, 27, 12), Version(3, 5, 12)),
    (Version(1, 28, 0), Version(3, 5, 9)), (Version(1, 28, 6), Version(3, 5, 10)),
    (Version(1, 28, 8), Version(3, 5, 12)), (Version(1, 28, 14), Version(3, 5, 15)),
    (Version(1, 29, 0), Version(3, 5, 10)), (Version(1, 29, 3), Version(3, 5, 12)),
    (Version(1, 29, 9), Version(3, 5, 15)), (Version(1, 29, 11), Version(3, 5, 16)),
    (Version(1, 30, 0), Version(3, 5, 12)), (Version(1, 30, 5), Version(3, 5, 15)),
    (Version(1, 31, 0), Version(3, 5, 15)), (Version(1, 31, 14), Version(3, 5, 24)),
    (Version(1, 32, 0), Version(3, 5, 16)), (Version(1, 32, 10), Version(3, 5, 24)),
    (Version(1, 33, 0), Version(3, 5, 21)), (Version(1, 33, 6), Version(3, 5, 24)),
    (Version(1, 34, 0), Version(3, 6, 4)), (Version(1, 34, 2), Version(3, 6, 5)),
    (Version(1, 35, 0), Version(3, 6, 6)),
    (Version(1, 36, 0), Version(3, 6, 8)),
    (Version(1, 37, 0), Version(3, 7, 0)),
    (Version(1, 38, 0), Version(3, 7, 1)),
  ]

  /// The oldest external etcd that this release's kubeadm works with: `kubeadm init` and `kubeadm join` stop at an
  /// older one with `ExternalEtcdVersion`.
  ///
  /// Source: `MinExternalEtcdVersion` in `constants.go`: 3.2.18 for years, 3.4.13 since 1.28 (pull request 118733),
  /// 3.5.11 since 1.31 (124465), 3.5.21 in 1.34.0 and 1.35, 3.5.24 since 1.36. Of the older minor versions 1.31.14
  /// and 1.32.10 ask for 3.5.24 too, by a pick that 1.33.6 and 1.34.2 got as well (134861).
  public var minimumExternalEtcd: Version {
    if isAtLeast(minor: 36, orPatches: [31: 14, 32: 10, 33: 6, 34: 2]) { return Version(3, 5, 24) }
    return switch version.minor {
    case ...27: Version(3, 2, 18)
    case 28...30: Version(3, 4, 13)
    case 31...33: Version(3, 5, 11)
    default: Version(3, 5, 21)
    }
  }
}
