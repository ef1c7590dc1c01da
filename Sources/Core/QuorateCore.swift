// What is below Core belongs to it: `import QuorateCore` means all of it, and no file of this module imports it again.
@_exported public import QuorateContracts
@_exported public import QuorateEtcdAPI
@_exported public import QuorateKubeadm
