internal import CPluginABI
internal import Glibc
internal import QuorateContracts

/// Reads `quorate_descriptor` from a plugin of any version, and gives the found and expected value of each wrong
/// field.
struct DescriptorReader {
  /// The name of the library's file, for errors.
  let library: String
  let hostVersion: String

  /// The major version of the contract.
  static let major = Int(QUORATE_ABI_MAJOR)

  /// The sizes of the structs in ABI 1.0, the minimum for any plugin.
  private static let descriptorSize = MemoryLayout<quorate_descriptor>.offset(of: \.functions).map { $0 + 8 } ?? 64
  private static let functionsSize = MemoryLayout<quorate_functions>.offset(of: \.cancel).map { $0 + 8 } ?? 48

  /// Reads a descriptor.
  ///
  /// - Parameter start: At least the first four fields, which have the same place in every version.
  func read(_ start: UnsafeRawPointer) throws(PluginFault) -> (PluginIdentity, PluginFunctions) {
    let head = start.loadUnaligned(as: Head.self)
    var wrong: [FieldMismatch] = []
    if head.magic != QUORATE_PLUGIN_MAGIC {
      wrong.append(
        FieldMismatch(
          "magic", expected: "0x\(Hexadecimal.text(of: QUORATE_PLUGIN_MAGIC))",
          found: "0x\(Hexadecimal.text(of: head.magic))"))
    }
    if head.size < UInt32(Self.descriptorSize) {
      wrong.append(FieldMismatch("struct_size", expected: "at least \(Self.descriptorSize)", found: "\(head.size)"))
    }
    if head.major != UInt16(QUORATE_ABI_MAJOR) {
      wrong.append(FieldMismatch("abi_major", expected: "\(QUORATE_ABI_MAJOR)", found: "\(head.major)"))
    }
    guard wrong.isEmpty else { throw PluginFault(plugin: library, .incompatible(wrong)) }

    var descriptor = quorate_descriptor()
    Self.copy(start, size: head.size, into: &descriptor)
    let id = Self.text(descriptor.id)
    let version = Self.text(descriptor.version)
    let lowest = Self.text(descriptor.lowest_host)
    wrong += mismatches(id: id, version: version, lowestHost: lowest)
    let kinds = PluginKind.allCases.filter { descriptor.kinds & $0.abiBit != 0 }
    if kinds.isEmpty {
      let known = PluginKind.allCases.map { "\($0.rawValue) (\($0.abiBit))" }.joined(separator: ", ")
      wrong.append(FieldMismatch("kinds", expected: "one of \(known)", found: "\(descriptor.kinds)"))
    }
    let functions = readFunctions(descriptor.functions, &wrong)
    guard wrong.isEmpty, let id, let version, let functions else {
      throw PluginFault(plugin: library, .incompatible(wrong))
    }
    let identity = PluginIdentity(
      id: id, version: version, summary: Self.text(descriptor.summary) ?? "", lowestHost: lowest, kinds: kinds,
      abiMajor: Int(descriptor.abi_major), abiMinor: Int(descriptor.abi_minor))
    return (identity, functions)
  }

  /// The faults in a plugin's description of itself, whatever carries it.
  func mismatches(id: String?, version: String?, lowestHost: String?) -> [FieldMismatch] {
    var wrong: [FieldMismatch] = []
    if !Self.isName(id) {
      wrong.append(
        FieldMismatch(
          "id", expected: "1 to 63 characters of a-z, 0-9 and '-', the first one a letter", found: Self.shown(id)))
    }
    if version.flatMap(Version.init) == nil {
      wrong.append(FieldMismatch("version", expected: "a semantic version", found: Self.shown(version)))
    }
    if let lowestHost, !fits(lowestHost) {
      wrong.append(
        FieldMismatch(
          "lowest_host", expected: "a version up to \(hostVersion), which this is", found: Self.shown(lowestHost)))
    }
    return wrong
  }

  private func fits(_ lowestHost: String) -> Bool {
    guard let needed = Version(lowestHost) else { return false }
    return Version(hostVersion).map { needed <= $0 } ?? true
  }

  private func readFunctions(
    _ start: UnsafePointer<quorate_functions>?, _ wrong: inout [FieldMismatch]
  ) -> PluginFunctions? {
    guard let start else {
      wrong.append(FieldMismatch("functions", expected: "a table", found: "NULL"))
      return nil
    }
    let size = UnsafeRawPointer(start).loadUnaligned(as: UInt32.self)
    guard size >= UInt32(Self.functionsSize) else {
      wrong.append(
        FieldMismatch("functions.struct_size", expected: "at least \(Self.functionsSize)", found: "\(size)"))
      return nil
    }
    var table = quorate_functions()
    Self.copy(start, size: size, into: &table)
    if table.create == nil { wrong.append(FieldMismatch("functions.create", expected: "a function", found: "NULL")) }
    if table.destroy == nil { wrong.append(FieldMismatch("functions.destroy", expected: "a function", found: "NULL")) }
    if table.call == nil { wrong.append(FieldMismatch("functions.call", expected: "a function", found: "NULL")) }
    if table.cancel == nil { wrong.append(FieldMismatch("functions.cancel", expected: "a function", found: "NULL")) }
    guard let create = table.create, let destroy = table.destroy, let call = table.call, let cancel = table.cancel
    else { return nil }
    return PluginFunctions(userdata: table.userdata, create: create, destroy: destroy, call: call, cancel: cancel)
  }

  /// The first fields of every descriptor.
  private struct Head {
    var magic: UInt64
    var size: UInt32
    var major: UInt16
    var minor: UInt16
  }

  /// Copies as much of a struct as the plugin has; the rest stays zero.
  static func copy<Struct: BitwiseCopyable>(_ start: UnsafeRawPointer, size: UInt32, into target: inout Struct) {
    withUnsafeMutableBytes(of: &target) { bytes in
      bytes.copyMemory(from: UnsafeRawBufferPointer(start: start, count: min(Int(size), bytes.count)))
    }
  }

  /// A text from a descriptor, up to 1 KiB.
  private static func text(_ start: UnsafePointer<CChar>?) -> String? {
    guard let start else { return nil }
    return String(
      decoding: UnsafeRawBufferPointer(start: start, count: strnlen(start, 1024)).map { $0 < 32 ? 32 : $0 },
      as: UTF8.self)
  }

  private static func shown(_ text: String?) -> String {
    guard let text else { return "NULL" }
    return "`\(String(String.UnicodeScalarView(text.unicodeScalars.prefix(128).map { $0.value < 32 ? " " : $0 })))`"
  }

  private static func isName(_ text: String?) -> Bool {
    guard let text, (1...63).contains(text.utf8.count), let first = text.utf8.first, (97...122).contains(first) else {
      return false
    }
    return text.utf8.allSatisfy { (97...122).contains($0) || (48...57).contains($0) || $0 == 45 }
  }
}

extension PluginKind {
  /// `QUORATE_KIND_…`.
  var abiBit: UInt32 {
    switch self {
    case .certIssuer: QUORATE_KIND_ISSUER
    case .transport: QUORATE_KIND_TRANSPORT
    case .serviceManager: QUORATE_KIND_SERVICE_MANAGER
    case .manifestWriter: QUORATE_KIND_MANIFEST_WRITER
    case .snapshotStore: QUORATE_KIND_SNAPSHOT_STORE
    }
  }
}
