# Member infra0 of the etcd cluster prod, for this host's kubeadm.
# Quorate writes this file; change its configuration instead.
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
nodeRegistration:
  name: infra0
localAPIEndpoint:
  advertiseAddress: 10.0.0.6
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v1.31.4
encryptionAlgorithm: ECDSA-P256
etcd:
  local:
    serverCertSANs:
    - 10.0.0.6
    peerCertSANs:
    - 10.0.0.6
    extraArgs:
    - name: initial-cluster
      value: infra0=https://10.0.0.6:2380,infra1=https://10.0.0.7:2380,infra2=https://10.0.0.8:2380
    - name: initial-cluster-state
      value: new
    - name: initial-cluster-token
      value: prod-7f3a1c
