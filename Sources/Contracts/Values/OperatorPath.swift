internal import Glibc

/// Paths on the operator's machine, as settings have them.
public enum OperatorPath {
  /// A path in full: `~` is the home folder, and a relative path starts from the configuration file's folder.
  public static func resolved(_ text: String, from baseFolder: String) -> String {
    if text == "~" || text.hasPrefix("~/") { return home + text.dropFirst() }
    return text.hasPrefix("/") ? text : baseFolder + "/" + (text.hasPrefix("./") ? String(text.dropFirst(2)) : text)
  }

  /// The home folder: `HOME` or, without it, what the system's list of users says.
  public static var home: String {
    if let home = getenv("HOME").map({ String(cString: $0) }), home.hasPrefix("/") { return home }
    return UserAccount(geteuid())?.home ?? "/root"
  }
}

/// An entry in this machine's user database.
package struct UserAccount {
  package let name: String
  package let home: String

  /// Nil if there is no such user. Thread-safe, unlike `getpwuid`, whose buffer is static.
  package init?(_ id: UInt32) {
    let buffer = UnsafeMutablePointer<CChar>.allocate(capacity: 16_384)
    defer { buffer.deallocate() }
    var (entry, found) = (passwd(), UnsafeMutablePointer<passwd>?.none)
    guard getpwuid_r(id, &entry, buffer, 16_384, &found) == 0, found != nil else { return nil }
    (name, home) = (String(cString: entry.pw_name), String(cString: entry.pw_dir))
  }
}
