apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: first
  namespace: metallb-system
spec:
  addresses:
  - 192.168.1.0/24
  - 192.168.2.20-192.168.2.10
  autoasign: true
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: second, namespace: metallb-system}
spec:
  addresses: [10.0.0.0/24]
  autoAssign: "yes"
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: third, namespace: metallb-system}
spec:
  addresses:
  - 10.1.0.0/16
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: zebra, namespace: metallb-system}
spec:
  addresses:
  - 10.1.2.0/24
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: {name: all, namespace: default}
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: {name: some, namespace: metallb-system}
spec:
  ipAddressPools: [first, thrid]
  nodeSelectors:
  - matchExpressions:
    - {key: zone, operator: In}
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: {name: router, namespace: metallb-system}
spec:
  myASN: 64512
  peerAddress: 10.0.0.300
  holdTime: 1s
  bfdProfile: fast
---
apiVersion: metallb.io/v1beta1
kind: BGPAdvertisement
metadata: {name: Wrong_Name, namespace: metallb-system}
spec: {communities: ["70000:1", "vpn"], aggregationLength: 33}
---
apiVersion: metallb.io/v1beta1
kind: AddressPool
metadata: {name: old}
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: default, annotations: {metallb.io/loadBalancerIPs: 192.168.1.2411}}
spec: {type: LoadBalancer, ports: [{port: 80}]}
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: {name: guarded, namespace: metallb-system}
spec: {myASN: 64512, peerASN: 64513, peerAddress: 10.0.0.2, passwordSecret: {name: opaque}}
---
apiVersion: v1
kind: Secret
metadata: {name: opaque, namespace: metallb-system}
stringData: {password: secret}
---
kind: IPAddressPool
metadata: {name: versionless}
---
just words
---
apiVersion: metallb.io/v1beta1
kind: [
