apiVersion: v1
kind: ConfigMap
metadata:
  namespace: metallb-system
  name: config
data:
  config: |
    peers:
    - my-asn: 64500
      peer-asn: 64501
      peer-address: 10.0.0.1
    - my-asn: 64500
      peer-asn: 64500
      peer-address: fd00::1
      source-address: fd00::2
      peer-port: 1179
      hold-time: 30.4s
      keepalive-time: 10s
      router-id: 10.10.10.10
      node-selectors:
      - match-labels:
          rack: frontend
      - match-expressions:
        - key: network-speed
          operator: NotIn
          values: [slow]
      password: "correct horse battery staple"
      bfd-profile: Fast_One
      ebgp-multihop: false
    - my-asn: 64500
      peer-asn: 64502
      peer-address: 10.0.9.1
      ebgp-multihop: true
    bgp-communities:
      vpn-only: 1234:1
      NO_ADVERTISE: 65535:65282
    bfd-profiles:
    - name: Fast_One
      receive-interval: 380
      transmit-interval: 270
      detect-multiplier: 5
      echo-interval: 62
      echo-mode: true
      passive-mode: true
      minimum-ttl: 200
    address-pools:
    - name: My_Pool
      protocol: bgp
      addresses:
      - 198.51.100.0/24
      - 2001:db8:1::/64
      avoid-buggy-ips: true
      auto-assign: false
      bgp-advertisements:
      - aggregation-length: 32
        localpref: 100
        communities: [vpn-only, "65000:100"]
      - aggregation-length: 24
        aggregation-length-v6: 64
    - name: plain-bgp
      protocol: bgp
      addresses: [203.0.113.0/24]
    - name: lan
      protocol: layer2
      addresses:
      - 192.168.1.240-192.168.1.250
