internal import QuorateCore

extension Int64 {
  /// A size with a decimal from 1 to 100 MiB too. An object has at most 1.5 MiB, so whole ones would not tell two apart.
  package var shareText: String {
    ((1 << 20)..<(100 << 20)).contains(self) ? "\(self >> 20).\(((self * 10) >> 20) % 10) MiB" : bytesText
  }
}
