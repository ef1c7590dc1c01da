internal import QuoratePlan

/// Installs programs as their projects publish them, whether from their servers, from a mirror, or from a bundle.
///
/// The operator's machine downloads and checks each file once. Hosts get them over their connection and need no
/// internet access.
struct ReleaseSupply: ProgramSupply {
  /// Extracts files from an archive by name.
  typealias Unpacking =
    @Sendable (_ names: [String], _ archive: CachedFile) async throws(RunFailure) -> [String: CachedFile]

  /// How the names of slots begin. The SHA-256 of the content follows.
  static let slotPrefix = "program:"

  private let files: any ReleaseFiles
  private let unpack: Unpacking
  private let planned: PlannedFiles

  /// Creates a supply.
  ///
  /// - Parameters:
  ///   - files: Where release files come from.
  ///   - cacheFolder: Where this machine keeps what it has downloaded; nil: nowhere.
  ///   - unpack: What gets programs out of their archives.
  init(files: any ReleaseFiles, cacheFolder: String? = nil, unpack: @escaping Unpacking) {
    self.files = files
    self.unpack = unpack
    planned = PlannedFiles(cacheFolder: cacheFolder)
  }

  /// Creates a supply that uses the system's `tar`.
  ///
  /// - Parameters:
  ///   - files: Where release files come from.
  ///   - cacheFolder: Where this machine keeps what it has downloaded. An absolute path.
  init(files: any ReleaseFiles, cacheFolder: String) {
    let archives = ArchiveMembers(folder: cacheFolder)
    self.init(files: files, cacheFolder: cacheFolder) {
      (names: [String], archive: CachedFile) async throws(RunFailure) -> [String: CachedFile] in
      try await archives.members(names, of: archive)
    }
  }

  func installation(of needs: [HostNeed], on system: HostSystem) async throws(RunFailure) -> HostInstallation {
    guard let architecture = Architecture(machine: system.machine) else {
      return HostInstallation(findings: [Architecture.finding(about: system.machine, host: system.host)])
    }
    let unmet = UnmetNeeds(needs, on: system.host)
    var result = HostInstallation(findings: unmet.findings)
    guard unmet.findings.allSatisfy({ $0.severity != .error }) else { return result }
    var units: [InstalledUnit] = []
    if !unmet.programs.isEmpty {
      let stated = try await files.versions()
      let runtime = try RuntimeVersions(kubernetes: system.kubernetesVersion, stated: stated)
      for need in unmet.programs {
        let version: Version
        var release: ReleaseFile?
        switch need.program {
        case .kubelet:
          version = need.version ?? system.kubernetesVersion
          units.append(.kubelet)
        case .containerd:
          (version, release) = (runtime.containerd, runtime.release(of: .containerd, architecture))
          units.append(.containerd(version))
          result.files.append(
            DesiredFile(
              path: ContainerdConfiguration.path, mode: 0o644, owner: .root,
              text: ContainerdConfiguration.text(version, sandboxImage: system.sandboxImage)))
        case .runc: (version, release) = (runtime.runc, runtime.release(of: .runc, architecture))
        case .etcd:
          version = need.version ?? system.etcdVersion
          if let finding = architecture.finding(aboutEtcd: version, host: system.host) {
            return HostInstallation(findings: [finding])
          }
        }
        let wanted = release ?? need.program.release(version, architecture)
        try await add(need.program, version, architecture, from: wanted, to: &result)
      }
    }
    if unmet.hasSwap {
      units.append(.noSwap)
      result.items.append(.noSwap)
    }
    result.add(units)
    try await add(unmet.images, on: system, architecture, to: &result)
    return result
  }

  func open(_ slot: String) async throws(RunFailure) -> (descriptor: Int32, count: Int) {
    try planned.open(slot.hasPrefix(Self.slotPrefix) ? String(slot.dropFirst(Self.slotPrefix.count)) : "")
  }

  /// Downloads a program, and adds those of its files that go to the host.
  private func add(
    _ program: CatalogProgram, _ version: Version, _ architecture: Architecture, from wanted: ReleaseFile,
    to result: inout HostInstallation
  ) async throws(RunFailure) {
    let (release, published) = try await files.available(wanted)
    let version = release.githubRelease?.version ?? version
    let parts = program.parts(version, architecture)
    let members = parts.compactMap(\.member)
    var unpacked: [String: CachedFile] = [:]
    if !members.isEmpty { unpacked = try await unpack(members, published) }
    var bytes = 0
    for part in parts {
      let content: CachedFile? = if let member = part.member { unpacked[member] } else { published }
      guard let content else {
        throw RunFailure(
          code: "install.archive", what: "\(release.name) has no \(part.member ?? part.path)",
          why: "the releases of \(program.rawValue) that are known have it",
          fix: "check where the file comes from: \(files.origin(of: release))")
      }
      bytes += content.count
      result.files.append(
        DesiredFile(path: part.path, mode: 0o755, owner: .root, content: .slot(promise(content))))
    }
    result.items.append(
      HostInstallation.Item(
        name: program.rawValue, version: "v\(version)", bytes: bytes, origin: files.origin(of: release)))
  }

  /// Downloads images, and adds them and their import.
  private func add(
    _ images: [String], on system: HostSystem, _ architecture: Architecture, to result: inout HostInstallation
  ) async throws(RunFailure) {
    var imported: [String] = []
    for image in images {
      guard let archive = try await files.image(image, architecture: architecture.rawValue) else {
        result.findings.append(.pulled([image], by: system.host))
        continue
      }
      imported.append(image)
      result.files.append(
        DesiredFile(
          path: RuntimeCommands.archive(of: image), mode: 0o600, owner: .root, content: .slot(promise(archive))))
      result.items.append(
        HostInstallation.Item(name: image, version: "", bytes: archive.count, origin: files.origin(ofImage: image)))
    }
    guard !imported.isEmpty else { return }
    result.activation.append(RuntimeCommands.importImages(imported, at: system.runtimeEndpoint))
    result.removal.before.insert(RuntimeCommands.removeImages(imported, at: system.runtimeEndpoint), at: 0)
  }

  private func promise(_ file: CachedFile) -> String {
    planned.add(file)
    return Self.slotPrefix + file.sha256
  }
}
