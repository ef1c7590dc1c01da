# Member infra2 of the etcd cluster prod, for this host's kubeadm.
# Quorate writes this file; change its configuration instead.
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
nodeRegistration:
  name: infra2
localAPIEndpoint:
  advertiseAddress: fd00::8
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v1.33.4
encryptionAlgorithm: ECDSA-P256
etcd:
  local:
    serverCertSANs:
    - fd00::8
    peerCertSANs:
    - fd00::8
    extraArgs:
    - name: initial-cluster
      value: infra0=https://[fd00::6]:2380,infra1=https://[fd00::7]:2380,infra2=https://[fd00::8]:2380
    - name: initial-cluster-state
      value: existing
    - name: initial-cluster-token
      value: prod-7f3a1c
