import Testing

extension OnTheLab {
  /// Objects are put back while a real controller manager runs.
  @Suite(.needsNodes) struct KubernetesObjects {
    @Test(.long, arguments: [false, true])
    func `A deleted namespace comes back at the first run, and is still whole a minute later`(encrypted: Bool)
      async throws
    {
      let someone = try await Lab.founded(altering: true)
      let plane = try await ControlPlane.external(of: someone, encrypted: encrypted)
      let shop = try await ShopNamespace.make()
      try #require(try await someone.quorate("snapshot", "save", "monday.db").status == 0)
      try await shop.delete()

      let restored = try await someone.quorate("restore", "monday.db", "--namespace", "shop", "--yes")
      try #require(restored.status == 0, "\(restored.everything)")
      #expect(restored.everything.contains("brought back unread") == encrypted, "\(restored.everything)")
      #expect(restored.everything.contains("warning:") == encrypted, "\(restored.everything)")
      try await shop.expectWhole()
      // Nobody deletes the namespace, so this ends after its minute.
      try await shop.shell("! kubectl wait --for=delete --timeout=60s namespace/shop")
      try await shop.expectWhole()
      if !encrypted {
        // The volume and the definition go too, and kinds are named as with kubectl.
        try await shop.delete()
        try await plane.kubectl("delete", "pv/shop-disk", "crd/tills.example.org")
        let volume = try await someone.quorate("restore", "monday.db", "--only", "pv/shop-disk")
        #expect(volume.everything.contains("belongs to persistentvolumeclaims/shop/data"), "\(volume.everything)")
        let all = try await someone.quorate(
          "restore", "monday.db", "--namespace", "shop", "--only", "pv/shop-disk", "--only", "crd/tills.example.org",
          "--yes")
        try #require(all.status == 0 && !all.everything.contains("warning:"), "\(all.everything)")
        try await shop.expectWhole()

        // A Secret comes back without an owner that stays away, and Kubernetes can read it.
        try await plane.kubectl("-n", "shop", "delete", "tl/first", "--cascade=foreground")
        let secret = try await someone.quorate("restore", "monday.db", "--only", "Secret/shop/till-code", "--yes")
        try #require(secret.status == 0 && secret.everything.contains("without owners"), "\(secret.everything)")
        let shown = "jsonpath={.metadata.ownerReferences}{.data.code}"
        #expect(try await plane.kubectl("-n", "shop", "get", "secret/till-code", "-o", shown) == "Y2FuYXJ5")
        let till = try await someone.quorate("restore", "monday.db", "--only", "tl/shop/first", "--yes")
        #expect(till.status == 0, "\(till.everything)")
        try await plane.kubectl("-n", "shop", "get", "till/first")
      }
    }
  }
}
