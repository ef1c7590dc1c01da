internal import CommandTransport
internal import QuoratePluginKit

/// What the loader looks for.
@_cdecl("quorate_plugin") public func entry() -> UnsafeRawPointer { exportedPlugin(CommandTransport.registration) }
