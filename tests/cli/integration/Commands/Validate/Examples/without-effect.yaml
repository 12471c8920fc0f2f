# All of these objects are valid, but some of them do not have the intended effect.
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: first, namespace: metallb-system}
spec:
  addresses:
  - 10.89.0.243/24
---
apiVersion: metallb.io/v1beta1
kind: BGPAdvertisement
metadata: {name: fabric, namespace: metallb-system}
spec: {ipAddressPools: [first]}
---
apiVersion: metallb.io/v1beta1
kind: BGPAdvertisement
metadata: {name: fabric-again, namespace: metallb-system}
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: {name: same-router, namespace: metallb-system}
spec: {myASN: 64512, peerASN: 64513, peerAddress: 10.0.0.1, disableMP: true, passwordSecret: {name: key}}
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: {name: router, namespace: metallb-system}
spec: {myASN: 64512, peerASN: 64513, peerAddress: 10.0.0.1, bfdProfile: fast}
---
apiVersion: metallb.io/v1beta1
kind: BFDProfile
metadata: {name: fast, namespace: metallb-system}
spec: {detectMultiplier: 3}
---
apiVersion: metallb.io/v1beta1
kind: Community
metadata: {name: names, namespace: metallb-system}
spec: {communities: [{name: vpn, value: "65000:1"}]}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: config, namespace: default}
data:
  config: |
    address-pools:
    - {name: old, protocol: layer2, addresses: [192.0.2.0/28]}
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: default, annotations: {clarion-lb.dev/pool: first, clarion-lb.dev/weight: heavy}}
spec: {type: LoadBalancer, ports: [{port: 80}]}
---
# This object has the form that MetalLB's speaker writes.
apiVersion: metallb.io/v1beta1
kind: ConfigurationState
metadata:
  name: speaker-n1
  namespace: metallb-system
  labels: {metallb.io/component-type: speaker, metallb.io/node-name: n1}
status:
  result: Valid
  errorSummary: ""
  conditions:
  - type: configReconcilerValid
    status: "True"
    reason: Reconciled
    message: ""
    lastTransitionTime: "2026-01-01T00:00:00Z"
