// `import QuorateCore` includes the modules below it, and no file of this module imports them again.
@_exported public import QuoratePlan
