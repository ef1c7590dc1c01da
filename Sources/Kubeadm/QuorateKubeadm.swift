// These declarations use the contracts' types, so `import QuorateKubeadm` re-exports them.
@_exported public import QuorateContracts
