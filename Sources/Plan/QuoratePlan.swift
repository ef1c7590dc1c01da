// `import QuoratePlan` includes the modules below it, and no file of this module imports them again.
@_exported public import QuorateContracts
@_exported public import QuorateEtcdAPI
@_exported public import QuorateKubeadm
