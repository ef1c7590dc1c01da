/// A program whose version is probed on hosts, and the one parser of its output.
public enum ProgramVersion: Sendable, Hashable {
  /// `etcd --version`: `etcd Version: 3.4.23`, and lines of its build.
  case etcd
  /// `kubelet --version`: `Kubernetes v1.20.2`.
  case kubelet
  /// `kubeadm version -o short`: `v1.20.2`.
  case kubeadm
  /// `containerd --version`: `containerd github.com/containerd/containerd v1.6.20 8165feab`, or with a distribution's
  /// own suffix after the numbers.
  case containerd

  /// The version in a program's output; nil if there is none.
  public func version(in output: String) -> Version? {
    switch self {
    case .etcd: Self.version(behind: "etcd Version:", in: output)
    case .kubelet: Self.version(behind: "Kubernetes v", in: output)
    case .kubeadm:
      output.split(whereSeparator: \.isNewline).first.flatMap { $0.hasPrefix("v") ? Version(String($0)) : nil }
    case .containerd:
      output.split(whereSeparator: \.isWhitespace).dropFirst().lazy
        .compactMap { Version(String($0.prefix { "v.0123456789".contains($0) })) }.first
    }
  }

  private static func version(behind mark: String, in output: String) -> Version? {
    for line in output.split(whereSeparator: \.isNewline) {
      let text = line.drop { $0 == " " }
      if text.hasPrefix(mark) { return Version(String(text.dropFirst(mark.count).drop { $0 == " " })) }
    }
    return nil
  }
}

extension ProbeAnswers {
  /// The version in a program's answer; nil if the program is missing or gave no version.
  ///
  /// - Parameters:
  ///   - program: What was asked.
  ///   - id: The id of the probe that asked it.
  public func version(of program: ProgramVersion, _ id: String) -> Version? {
    output(id).flatMap(program.version)
  }

  /// Whether a command timed out (timeout(1): 124, or 137 if it had to be killed). That says nothing about the program,
  /// not even that it exists.
  public func ranOutOfTime(_ id: String) -> Bool {
    command(id).map { $0.status == 124 || $0.status == 137 } ?? false
  }
}

extension Finding {
  /// The finding about a host that did not answer in time when a program was asked for its version.
  ///
  /// - Parameters:
  ///   - command: The command, as a user would type it.
  ///   - host: The host's name.
  public static func silent(_ command: String, host: String) -> Finding {
    Finding(
      .error, code: "host.silent", host: host, what: "`\(command)` did not end in time on the host",
      why: "the host is very busy, or one of its disks hangs, so Quorate cannot tell whether it is the right program",
      fix: "find out there what takes so long (uptime, dmesg), then run the same command again")
  }
}
