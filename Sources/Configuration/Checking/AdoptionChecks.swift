internal import QuoratePlan

/// What a cluster was before Quorate took it over.
extension SpecAssembly {
  mutating func adopted(_ value: SettingsValue) -> AdoptedCluster? {
    guard let text = value["clusterID"].string else { return nil }
    guard let id = EtcdID(hexadecimal: text) else {
      findings.error(
        "adopted.cluster-id", at: place("spec.adopted.clusterID"),
        "`spec.adopted.clusterID` is \(shown(text)), which is not a cluster id",
        why: "etcd shows it as up to 16 hexadecimal digits", fix: "write the one that `quorate adopt` found")
      return nil
    }
    return AdoptedCluster(clusterID: id.description, token: value["token"].string ?? AdoptedCluster.defaultToken)
  }

  func adoptedMember(_ value: SettingsValue) -> AdoptedMember? {
    guard let unit = value["unit"].string, let certificate = value["certificate"].string,
      let key = value["key"].string, let authority = value["authority"].string
    else { return nil }
    return AdoptedMember(
      unit: unit, certificate: certificate, key: key, authority: authority, authorityKey: value["authorityKey"].string)
  }
}
