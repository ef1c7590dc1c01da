internal import QuorateContracts

/// Finds the name that the user most likely meant.
public enum NearestName {
  /// The candidate that is most similar to a name; nil if none is similar enough. At most a third of the letters may
  /// differ.
  public static func find(_ name: String, among candidates: [String]) -> String? {
    if let other = namesElsewhere[name.lowercased()], candidates.contains(other) { return other }
    return EditDistance.nearest(name, among: candidates)
  }

  /// What kubeadm, etcd and others call things that have another name here.
  private static let namesElsewhere = [
    "datadir": "dataFolder", "data-dir": "dataFolder", "servercertsans": "serverSANs", "peercertsans": "peerSANs",
    "certsans": "sans", "advertiseaddress": "address", "ip": "address", "internalip": "address", "members": "hosts",
    "nodes": "hosts", "extraargs": "extraArgs", "args": "extraArgs", "certificatevalidityperiod": "validity",
    "cacertificatevalidityperiod": "validity", "encryptionalgorithm": "keyAlgorithm", "username": "user",
    "keyfile": "key", "certfile": "certificate", "cert": "certificate", "crt": "certificate", "cafile": "certificate",
  ]
}
