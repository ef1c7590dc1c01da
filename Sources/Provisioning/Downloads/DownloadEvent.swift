/// What is reported while files are downloaded to this machine. It comes on any thread.
public enum DownloadEvent: Sendable, Hashable {
  /// This many bytes have arrived, including those from an earlier run. `total` is the file's size; nil if unknown.
  case progress(name: String, received: Int, total: Int?)
  /// A file was downloaded and verified.
  case fetched(name: String, bytes: Int, seconds: Double)
  /// A file was found in the cache and verified.
  case kept(name: String)
}
