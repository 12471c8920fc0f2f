apiVersion: v1
kind: ConfigMap
metadata:
  namespace: metallb-system
  name: config
data:
  config: |
    address-pools:
    - name: default
      protocol: layer2
      addresses:
      - 192.168.1.240-192.168.1.250
      - 192.168.1.9-192.168.1.1
    - name: other
      protocol: arp
      addresses: [192.168.3.0/24]
    peers:
    - peer-address: 10.0.0.1
      peer-asn: 64501
