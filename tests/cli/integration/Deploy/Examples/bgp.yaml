# At least one object for each BGP and BFD feature in MetalLB's documentation.
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: {name: simple, namespace: metallb-system}
spec: {myASN: 64500, peerASN: 64501, peerAddress: 10.0.0.1}
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: {name: every-option, namespace: metallb-system}
spec:
  myASN: 4200000000
  peerASN: 64501
  localASN: 64510
  peerAddress: 2001:db8::1
  sourceAddress: 2001:db8::2
  peerPort: 180
  holdTime: 3m0s
  keepaliveTime: 1m
  connectTime: 10s
  routerID: 10.10.10.10
  nodeSelectors:
    - matchExpressions:
        - {key: kubernetes.io/hostname, operator: In, values: [node-a, node-b]}
  password: secret
  bfdProfile: fast
  enableGracefulRestart: true
  ebgpMultiHop: true
  vrf: red
  disableMP: true
  dualStackAddressFamily: true
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: {name: secret-and-dynamic, namespace: metallb-system}
spec:
  myASN: 64500
  dynamicASN: external
  peerAddress: 10.0.0.3
  passwordSecret: {name: bgp-password, namespace: metallb-system}
  holdTime: 0s
  keepaliveTime: 0s
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: {name: unnumbered, namespace: metallb-system}
spec: {myASN: 64500, dynamicASN: internal, interface: eth1, peerASN: 0}
---
apiVersion: metallb.io/v1beta1
kind: BGPPeer
metadata: {name: of-the-old-version, namespace: metallb-system}
spec:
  myASN: 64500
  peerASN: 64501
  peerAddress: 10.0.0.4
  sourceAddress: 10.0.0.5
  peerPort: 0
  holdTime: 90s
  keepaliveTime: 30s
  routerID: 10.0.0.6
  nodeSelectors:
    - matchLabels: {rack: one}
      matchExpressions:
        - {key: zone, operator: In, values: [east]}
  password: secret
  bfdProfile: fast
  ebgpMultiHop: true
---
apiVersion: metallb.io/v1beta1
kind: BGPAdvertisement
metadata: {name: everything, namespace: metallb-system}
---
apiVersion: metallb.io/v1beta1
kind: BGPAdvertisement
metadata: {name: every-option, namespace: metallb-system}
spec:
  aggregationLength: 26
  aggregationLengthV6: 64
  localPref: 100
  asPathPrepend: 3
  communities: [65535:65282, "large:4200000000:1:2", no-export]
  ipAddressPools: [prefixes-and-ranges]
  ipAddressPoolSelectors:
    - matchLabels: {zone: east}
  nodeSelectors:
    - matchLabels: {kubernetes.io/hostname: node-a}
  peers: [simple, every-option]
---
apiVersion: metallb.io/v1beta1
kind: BGPAdvertisement
metadata: {name: some-services, namespace: metallb-system}
spec:
  aggregationLength: 32
  aggregationLengthV6: 128
  serviceSelectors:
    - matchLabels: {exposed: "true"}
---
apiVersion: metallb.io/v1beta1
kind: Community
metadata: {name: names, namespace: metallb-system}
spec:
  communities:
    - {name: no-export, value: "65535:65281"}
    - {name: ours, value: "large:64500:1:1"}
---
apiVersion: metallb.io/v1beta1
kind: BFDProfile
metadata: {name: fast, namespace: metallb-system}
spec:
  receiveInterval: 150
  transmitInterval: 150
  detectMultiplier: 5
  echoInterval: 50
  echoMode: true
  passiveMode: true
  minimumTtl: 254
---
apiVersion: metallb.io/v1beta1
kind: BFDProfile
metadata: {name: defaults, namespace: metallb-system}
