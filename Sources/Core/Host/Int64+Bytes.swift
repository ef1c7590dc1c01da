extension Int64 {
  /// Bytes in the unit that suits: `1.4 GiB`, `23 MiB`.
  package var bytesText: String {
    self >= 1 << 30
      ? "\(self >> 30).\((self & ((1 << 30) - 1)) * 10 >> 30) GiB"
      : self >= 1 << 20 ? "\(self >> 20) MiB" : self >= 1 << 10 ? "\(self >> 10) KiB" : "\(self) bytes"
  }
}
