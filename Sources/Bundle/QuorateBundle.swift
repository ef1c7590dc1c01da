// A program that looks after a cluster needs the types of specifications, plans and events too: one import brings them.
@_exported public import QuorateBundledPlugins
@_exported public import QuorateCore
@_exported public import QuorateDiagnosis
