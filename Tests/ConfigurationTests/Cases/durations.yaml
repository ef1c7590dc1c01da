apiVersion: quorate/v1
kind: EtcdCluster
metadata: {name: prod}
spec:
  kubernetesVersion: v1.20.2
  hosts:
    - {name: infra0, address: 10.0.0.6}
    - {name: infra1, address: 10.0.0.7}
    - {name: infra2, address: 10.0.0.8}
  ca: {validity: 3650 days}
  issuer: {plugin: openssl, with: {validity: 1y}}
  transport: {plugin: ssh, with: {connectTimeout: 15}}
