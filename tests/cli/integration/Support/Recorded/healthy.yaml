# A small, healthy cluster. The test clock is fixed at 2026-01-01T00:00:00Z.
items:
- {kind: Node, metadata: {name: n1}, status: {conditions: [{type: Ready, status: "True"}]}}
- kind: Pod
  metadata: {name: controller-5b, namespace: metallb-system, labels: {app: metallb, component: controller}}
  spec: {nodeName: n1, containers: [{name: controller, image: "ghcr.io/clarion-lb/clarion:0.1.0", args: [controller]}]}
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
- kind: Pod
  metadata: {name: speaker-1, namespace: metallb-system, labels: {app: metallb, component: speaker}}
  spec: {nodeName: n1, containers: [{name: speaker, image: "ghcr.io/clarion-lb/clarion:0.1.0", args: [speaker]}]}
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
- kind: Pod
  metadata: {name: kube-proxy-1, namespace: kube-system, labels: {k8s-app: kube-proxy}}
  spec: {nodeName: n1}
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
- kind: ConfigMap
  metadata: {name: kube-proxy, namespace: kube-system}
  data: {config.conf: "mode: ''\n"}
- kind: Lease
  metadata: {name: clarion-controller, namespace: metallb-system}
  spec: {holderIdentity: controller-5b, leaseDurationSeconds: 11, renewTime: "2025-12-31T23:59:58.000000Z"}
- kind: IPAddressPool
  metadata: {name: first, namespace: metallb-system, creationTimestamp: "2025-12-01T00:00:00Z"}
  spec: {addresses: [192.0.2.0/28]}
- kind: L2Advertisement
  metadata: {name: all, namespace: metallb-system, creationTimestamp: "2025-12-01T00:00:00Z"}
  spec: {}
- kind: Service
  metadata:
    name: web
    namespace: shop
    uid: u1
    creationTimestamp: "2025-12-10T00:00:00Z"
    annotations: {metallb.io/ip-allocated-from-pool: first}
  spec: {type: LoadBalancer, clusterIPs: [10.96.0.1], ports: [{port: 80}]}
  status:
    loadBalancer: {ingress: [{ip: 192.0.2.1}]}
    conditions:
    - type: clarion-lb.dev/AddressAllocated
      status: "True"
      reason: Allocated
      message: Assigned 192.0.2.1 from pool "first".
      lastTransitionTime: "2025-12-28T00:00:00Z"
- kind: EndpointSlice
  metadata: {name: web-1, namespace: shop, labels: {kubernetes.io/service-name: web}}
  endpoints: [{nodeName: n1, conditions: {ready: true}}]
- kind: ServiceL2Status
  metadata:
    name: l2-a
    namespace: metallb-system
    labels: {metallb.io/service-namespace: shop, metallb.io/service-name: web, metallb.io/node: n1}
  status: {node: n1, serviceName: web, serviceNamespace: shop}
- kind: Layer2View
  node: n1
  version: 0.1.0
  interfaces: [eth0]
  addresses:
  - address: 192.0.2.1
    services: [shop/web]
    interfaces: [eth0]
    requestsReceived: 7
    responsesSent: 7
    gratuitousSent: 6
- kind: SpeakerReport
  metadata: {name: n1, namespace: metallb-system}
  speaker: {pod: speaker-1, version: 0.1.0}
  host: {interfaces: [{name: eth0, hasCarrier: true, addresses: [192.0.2.101/24]}]}
  layer2:
    addresses:
    - {address: 192.0.2.1, interfaces: [eth0]}
