extension ObservedHost {
  /// The flags that the host's member was last started with, from the file that describes it; empty if there is none.
  func memberFlags(_ layout: HostLayout) -> [String: String] {
    let texts = [layout.staticPodManifest, layout.parkedManifest, layout.memberUnit].compactMap {
      answers.file($0).text
    }
    return texts.lazy.map { MemberManifest($0).flags }.first { !$0.isEmpty } ?? [:]
  }

  /// The members' peer URLs, by name, that the host's member was last started with; empty if there are none.
  func initialCluster(_ layout: HostLayout) -> [String: String] {
    let text = memberFlags(layout)["initial-cluster"] ?? ""
    let members = text.split(separator: ",").compactMap { member -> (String, String)? in
      let parts = member.split(separator: "=", maxSplits: 1).map(String.init)
      return parts.count == 2 ? (parts[0], parts[1]) : nil
    }
    return Dictionary(members) { first, _ in first }
  }

  /// The data folder that the host's member was last started with, if it is not the configured one.
  func formerDataFolder(_ layout: HostLayout) -> String? {
    guard let folder = memberFlags(layout)["data-dir"], folder.hasPrefix(layout.root + "/"), folder != layout.dataFolder
    else { return nil }
    return folder
  }
}
