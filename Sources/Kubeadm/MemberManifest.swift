/// What a member's manifest says, in any of its forms. A manifest is read once, and the result is used wherever it is
/// needed.
///
/// There is a reader for each form: a pod's manifest, a ``MemberUnit``, and any other text with one argument per
/// line, as an external manifest writer may produce it. From any other text, nothing is read.
public struct MemberManifest: Sendable, Hashable {
  /// The program that it starts, as written: a path or a name; nil if the manifest does not say.
  public let program: String?
  /// The program's arguments, in order.
  public let arguments: [String]
  /// The variables that it sets.
  public let environment: [String: String]
  /// The container images that it names, the member's first; empty if it runs no container.
  public let images: [String]
  /// The kubelet's liveness probe for the member; nil if there is none.
  public let livenessProbe: LivenessProbe?
  /// etcd's flags with their values, by name, as etcd reads them. A value that no line can hold is `?`.
  public let flags: [String: String]

  /// Reads a manifest.
  public init(_ text: String) {
    if let unit = MemberUnit(text: text) {
      self.init(unit)
    } else if let containers = ManifestYAML(text)["spec"]?["containers"]?.elements, !containers.isEmpty {
      self.init(pod: containers)
    } else {
      self.init(lines: text)
    }
  }

  /// Creates the manifest of a unit.
  public init(_ unit: MemberUnit) { self.init(program: unit.binary, arguments: unit.arguments) }

  private init(
    program: String?, arguments: [String], environment: [String: String] = [:], images: [String] = [],
    livenessProbe: LivenessProbe? = nil
  ) {
    self.program = program
    self.arguments = arguments
    self.environment = environment
    self.images = images
    self.livenessProbe = livenessProbe
    flags = EtcdSettings.flags(arguments: arguments, environment: environment).mapValues { value in
      value.unicodeScalars.allSatisfy { $0.value >= 32 && $0.value != 127 } ? value : "?"
    }
  }

  /// The container called `etcd` is the member (kubeadm `GetEtcdPodSpec`). If there is none, the first container is.
  private init(pod containers: [ManifestYAML]) {
    let index = containers.firstIndex { $0["name"]?.text == "etcd" } ?? 0
    let member = containers[index]
    let others = containers.indices.filter { $0 != index }.map { containers[$0] }
    let command = ((member["command"]?.elements ?? []) + (member["args"]?.elements ?? [])).compactMap(\.text)
    var environment: [String: String] = [:]
    for variable in member["env"]?.elements ?? [] {
      // A variable whose value comes from elsewhere has no value here.
      if let name = variable["name"]?.text, let value = variable["value"]?.text { environment[name] = value }
    }
    // If an image has its own entry point, there are flags without a program.
    let hasProgram = command.first?.hasPrefix("-") == false
    self.init(
      program: hasProgram ? command.first : nil, arguments: Array(command.dropFirst(hasProgram ? 1 : 0)),
      environment: environment, images: ([member] + others).compactMap { $0["image"]?.text },
      livenessProbe: member["livenessProbe"].map(LivenessProbe.init))
  }

  /// Reads only lines with `--name=value`, as a list element or after `argument=`, and lines with `image: `.
  private init(lines text: String) {
    var arguments: [String] = []
    var images: [String] = []
    for line in text.split(whereSeparator: \.isNewline) {
      let content = line.drop { $0 == " " }
      if content.hasPrefix("image: ") { images.append(content.dropFirst(7).filter { !" \"'".contains($0) }) }
      guard !content.hasPrefix("#"), let mark = line.firstRange(of: "--") else { continue }
      let before = line[..<mark.lowerBound]
      guard before.allSatisfy({ $0 == " " || $0 == "-" }) || before == "argument=" else { continue }
      let argument = line[mark.lowerBound...].prefix { $0 != "\"" && $0 != "'" }
      if argument.contains("=") { arguments.append(String(argument)) }
    }
    self.init(program: nil, arguments: arguments, images: images)
  }
}

extension MemberManifest {
  /// The names of the flags in which a running member differs from this manifest. Flags that etcd reads only if it
  /// has no data (`initial-cluster…`) do not count. If the program is a path, the running program must have the same
  /// path.
  ///
  /// - Parameter running: The running member's program and arguments; empty if none is running.
  public func differences(fromRunning running: [String]) -> [String] {
    guard !running.isEmpty, !arguments.isEmpty else { return [] }
    let path = program.flatMap { $0.hasPrefix("/") ? $0 : nil }
    func matters(_ arguments: some Sequence<String>) -> Set<String> {
      Set(arguments.filter { !$0.hasPrefix("--initial-cluster") })
    }
    let wanted = matters([path].compactMap(\.self) + arguments)
    let names = matters(path == nil ? running.dropFirst() : running[...]).symmetricDifference(wanted)
      .map { String($0.drop { $0 == "-" }.prefix { $0 != "=" }.filter { !$0.isNewline }) }
    return Set(names).sorted()
  }
}

extension MemberUnit {
  /// The names of the flags in which a running member differs from this manifest; see
  /// ``MemberManifest/differences(fromRunning:)``.
  ///
  /// - Parameter running: The running member's program and arguments.
  public func differences(fromRunning running: [String]) -> [String] {
    MemberManifest(self).differences(fromRunning: running)
  }
}
