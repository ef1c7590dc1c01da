# Member infra2 of the etcd cluster prod, for this host's kubeadm.
# Quorate writes this file; change its configuration instead.
apiVersion: kubeadm.k8s.io/v1beta3
kind: InitConfiguration
nodeRegistration:
  name: infra2
localAPIEndpoint:
  advertiseAddress: fd00::8
---
apiVersion: kubeadm.k8s.io/v1beta3
kind: ClusterConfiguration
kubernetesVersion: v1.30.3
etcd:
  local:
    serverCertSANs:
    - fd00::8
    peerCertSANs:
    - fd00::8
    extraArgs:
      initial-cluster: infra0=https://[fd00::6]:2380,infra1=https://[fd00::7]:2380,infra2=https://[fd00::8]:2380
      initial-cluster-state: existing
      initial-cluster-token: prod-7f3a1c
