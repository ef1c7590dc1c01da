internal import Glibc
internal import QuorateContracts

/// Where the bytes of an object go. Used on one thread.
final class S3Output {
  /// Why no more bytes are accepted.
  struct Fault {
    var code: SnapshotStoreError.Code
    var text: String
    var fix: String
  }

  private let output: OutputSink
  private let stop: StopFlag
  /// The number of bytes received.
  private(set) var count: Int64 = 0
  /// The bytes, if they are collected.
  private(set) var collected: [UInt8] = []
  private(set) var fault: Fault?

  init(_ output: OutputSink, stop: StopFlag) {
    self.output = output
    self.stop = stop
  }

  /// Takes the next bytes.
  ///
  /// - Returns: Whether more is wanted; if not, ``fault`` says why, or the caller has cancelled.
  func take(_ bytes: UnsafeRawBufferPointer) -> Bool {
    switch output {
    case .collected(let limit):
      guard collected.count + bytes.count <= limit else {
        fault = Fault(code: .damaged, text: "it has more than \(limit) bytes", fix: "look at the file")
        return false
      }
      collected.append(contentsOf: bytes)
      count += Int64(bytes.count)
      return true
    case .descriptor(let descriptor):
      guard let code = DescriptorIO(descriptor).write(all: bytes, until: { stop.isSet }) else {
        count += Int64(bytes.count)
        return true
      }
      let text = "it cannot be written here: \(String(cString: strerror(code)))"
      if code != ECANCELED { fault = Fault(code: .file, text: text, fix: "check the space there") }
      return false
    }
  }

}
