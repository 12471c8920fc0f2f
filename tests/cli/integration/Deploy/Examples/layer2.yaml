# At least one object for each address pool and layer 2 feature in MetalLB's documentation.
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: prefixes-and-ranges, namespace: metallb-system}
spec:
  addresses:
    - 192.168.10.0/24
    - 192.168.9.1-192.168.9.5
    - 192.168.8.1 - 192.168.8.9
    - 192.168.7.77/25
    - fc00:f853:0ccd:e799::/124
    - 2001:db8::10-2001:db8::20
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: only-on-request, namespace: metallb-system}
spec:
  addresses: [42.176.25.64/30]
  autoAssign: false
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: reserved
  namespace: metallb-system
  labels: {zone: east}
spec:
  addresses: [192.168.20.0/24]
  avoidBuggyIPs: true
  serviceAllocation:
    priority: 50
    namespaces: [shop, stock]
    namespaceSelectors:
      - matchLabels: {team: blue}
    serviceSelectors:
      - matchExpressions:
          - {key: app, operator: In, values: [web, api]}
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: single-addresses, namespace: metallb-system}
spec:
  addresses: [203.0.113.7/32, 203.0.113.9-203.0.113.9, "2001:db8:1::1/128"]
  serviceAllocation: {priority: -1}
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: {name: everything, namespace: metallb-system}
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: {name: empty-spec, namespace: metallb-system}
spec: {}
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: {name: some-pools, namespace: metallb-system}
spec:
  ipAddressPools: [prefixes-and-ranges, reserved]
  ipAddressPoolSelectors:
    - matchLabels: {zone: east}
    - matchExpressions:
        - {key: zone, operator: NotIn, values: [west]}
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: {name: some-nodes, namespace: metallb-system}
spec:
  ipAddressPools: [only-on-request]
  nodeSelectors:
    - matchLabels: {kubernetes.io/hostname: node-a}
    - matchExpressions:
        - {key: rack, operator: Exists}
        - {key: retired, operator: DoesNotExist}
  interfaces: [eth0, bond0.100]
  serviceSelectors:
    - matchLabels: {exposed: "true"}
  preferredNodeSelectors:
    - {weight: 1, preference: {}}
    - weight: 100
      preference:
        matchExpressions:
          - {key: speed, operator: In, values: [10g]}
