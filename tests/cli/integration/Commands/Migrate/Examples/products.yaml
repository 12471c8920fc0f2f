configInline:
  address-pools: [{name: inline, protocol: layer2, addresses: [198.51.100.0/28]}]
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: routed, namespace: metallb-system}
spec: {addresses: [203.0.113.0/24]}
---
apiVersion: metallb.io/v1alpha1
kind: AddressPool
metadata: {name: old, namespace: metallb-system}
spec:
  protocol: bgp
  addresses: [198.51.100.16/28]
  autoAssign: false
  bgpAdvertisements: [{aggregationLength: 28, localPref: 100, communities: ["65000:1"]}]
---
apiVersion: cilium.io/v2
kind: CiliumLoadBalancerIPPool
metadata: {name: blue}
spec:
  allowFirstLastIPs: "No"
  blocks: [{cidr: 192.0.2.0/28}, {start: 192.0.2.20, stop: 192.0.2.29}, {start: 192.0.2.31}]
  serviceSelector: {matchLabels: {io.kubernetes.service.namespace: shop, color: blue}}
---
apiVersion: cilium.io/v2alpha1
kind: CiliumL2AnnouncementPolicy
metadata: {name: lan}
spec:
  loadBalancerIPs: true
  externalIPs: true
  interfaces: ['^(eth0|bond0\.10)$']
  nodeSelector: {matchLabels: {edge: "true"}}
---
apiVersion: cilium.io/v2
kind: CiliumBGPClusterConfig
metadata: {name: rack}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: kubevip, namespace: kube-system}
data:
  range-global: 192.0.2.100-192.0.2.150
  cidr-dev: 192.0.2.128/29
  interface-dev: eth1
  allow-share-dev: "true"
---
apiVersion: frrk8s.metallb.io/v1beta1
kind: FRRConfiguration
metadata: {name: tor, namespace: frr-k8s-system}
spec:
  bgp:
    bfdProfiles: [{name: fast, receiveInterval: 100}]
    routers:
    - asn: 64512
      prefixes: [203.0.113.0/24, 10.244.0.0/16]
      neighbors:
      - address: 10.0.0.1
        asn: 64513
        password: secret
        bfdProfile: fast
        toReceive: {allowed: {mode: all}}
        toAdvertise:
          allowed: {mode: all}
          withCommunity: [{community: "65000:2", prefixes: [203.0.113.0/24]}]
---
apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: Service
  metadata: {name: dns, namespace: dev, annotations: {kube-vip.io/loadbalancerIPs: 192.0.2.130}}
  spec: {type: LoadBalancer, ports: [{port: 53}]}
- apiVersion: v1
  kind: Service
  metadata: {name: mqtt, namespace: dev, annotations: {lbipam.cilium.io/ips: 192.0.2.250}}
  spec: {type: LoadBalancer, loadBalancerClass: io.cilium/l2-announcer, ports: [{port: 1883}]}
- {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}}
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: SecurityPolicy
metadata: {name: login, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: admin}]
  cors: {allowOrigins: ["https://example.com"]}
  oidc: {clientID: shop}
---
apiVersion: traefik.io/v1alpha1
kind: Middleware
metadata: {name: gzip, namespace: shop}
spec: {compress: {}}
