import QuorateContracts

/// The part of docs/plugin-protocol.md that says when a plugin answers with which code. A new code does not compile
/// without its row.
enum FailureCodes {
  static var text: String {
    "### Error codes\n\nQuorate decides by the `code` of a failure, and `quorate plugins test` checks it.\n\n"
      + table("of a transport", TransportError.Code.allCases.map { ($0.rawValue, occasion(of: $0)) })
      + table("of a snapshot store", SnapshotStoreError.Code.allCases.map { ($0.rawValue, occasion(of: $0)) })
  }

  private static func table(_ title: String, _ rows: [(code: String, occasion: String)]) -> String {
    "| \(title) | when |\n|---|---|\n" + rows.map { "| `\($0.code)` | \($0.occasion) |\n" }.joined() + "\n"
  }

  private static func occasion(of code: TransportError.Code) -> String {
    switch code {
    case .unreachable: "`transport.open` gets no connection, or no answer in time."
    case .hostKeyRejected: "The host's key is unknown or has changed."
    case .authenticationFailed: "The host accepts none of the credentials."
    case .credentialUnusable: "A key, agent or passphrase on this machine cannot be used."
    case .elevationRefused: "sudo needs a password and there is none, or the user may not use it."
    case .elevationPasswordWrong: "sudo rejects the password."
    case .forwardingRefused: "The host does not allow streams."
    case .streamTargetUnreachable: "The host cannot connect to a stream's address, for example because nothing listens."
    case .commandNotStarted: "`sh` cannot be started. A program that `sh` does not find is no failure: `exited` is 127."
    case .connectionLost: "The connection breaks or is closed during a call, was closed before, or was never opened."
    case .timedOut: "`transport.run` takes longer than its `timeoutSeconds`."
    case .outputTooLarge: "Never: Quorate limits the output itself."
    case .cancelled: "Quorate cancels the call, or the reader of a command's `output` has closed it."
    case .unsupported: "The transport cannot do what is asked."
    case .internal: "Anything else. An absent or unknown code means this too."
    }
  }

  private static func occasion(of code: SnapshotStoreError.Code) -> String {
    switch code {
    case .absent: "No file has this name, or the store does not exist."
    case .exists: "`snapshotStore.put` names a file that exists."
    case .busy: "Another run is writing a file of this name."
    case .denied: "Authentication fails, or permission is denied."
    case .locked: "The file may not be removed yet."
    case .unreachable: "The store does not answer."
    case .damaged: "A file is incomplete, or the content for `snapshotStore.put` ends early."
    case .file: "A file on this machine cannot be read or written."
    case .cancelled: "Quorate cancels the call."
    case .failed: "Anything else. An absent or unknown code means this too."
    }
  }
}
