# Two pools, each with an advertisement, and objects that are not Clarion configuration.
apiVersion: v1
kind: Namespace
metadata: {name: metallb-system}
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: first, namespace: metallb-system}
spec:
  addresses: [192.168.1.240-192.168.1.250, "2001:db8::/64"]
---
{"apiVersion": "metallb.io/v1beta1", "kind": "L2Advertisement",
 "metadata": {"name": "all", "namespace": "metallb-system"}}
---
---
apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: Service
  metadata: {name: web, namespace: default, annotations: {metallb.io/loadBalancerIPs: 192.168.1.241}}
  spec: {type: LoadBalancer, ports: [{port: 80}]}
