# An unhealthy cluster: one node is down, one pool is invalid, one pool is exhausted, and Services have various problems.
# The test clock is fixed at 2026-01-01T00:00:00Z.
items:
- {kind: Node, metadata: {name: n1, labels: {zone: a}}, status: {conditions: [{type: Ready, status: "True"}]}}
- {kind: Node, metadata: {name: n2, labels: {zone: b}}, status: {conditions: [{type: Ready, status: "True"}]}}
- {kind: Node, metadata: {name: n3, labels: {zone: b}}, status: {conditions: [{type: Ready, status: "False"}]}}
- kind: Node
  metadata: {name: n4, labels: {node.kubernetes.io/exclude-from-external-load-balancers: ""}}
  status: {conditions: [{type: Ready, status: "True"}]}
- kind: Pod
  metadata: {name: controller-5b, namespace: metallb-system, labels: {app: metallb, component: controller}}
  spec: {nodeName: n1, containers: [{name: controller, image: "ghcr.io/clarion-lb/clarion:0.1.0", args: [controller]}]}
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
- kind: Pod
  metadata: {name: speaker-1, namespace: metallb-system, labels: {app: metallb, component: speaker}}
  spec: {nodeName: n1, containers: [{name: speaker, image: "ghcr.io/clarion-lb/clarion:0.1.0", args: [speaker]}]}
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
- kind: Pod
  metadata: {name: speaker-2, namespace: metallb-system, labels: {app: metallb, component: speaker}}
  spec: {nodeName: n2, containers: [{name: speaker, image: "ghcr.io/clarion-lb/clarion:0.0.9", args: [speaker]}]}
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
- kind: Pod
  metadata: {name: speaker-3, namespace: metallb-system, labels: {app: metallb, component: speaker}}
  spec: {nodeName: n3, containers: [{name: speaker, image: "ghcr.io/clarion-lb/clarion:0.1.0", args: [speaker]}]}
  status:
    phase: Running
    conditions: [{type: Ready, status: "False", lastTransitionTime: "2025-12-31T22:00:00Z"}]
    containerStatuses: [{restartCount: 7, state: {waiting: {reason: CrashLoopBackOff}}}]
- kind: Pod
  metadata: {name: speaker-4, namespace: metallb-system, labels: {app: metallb, component: speaker}}
  spec: {nodeName: n4, containers: [{name: speaker, image: "ghcr.io/clarion-lb/clarion:0.1.0", args: [speaker]}]}
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
- kind: Pod
  metadata: {name: kube-proxy-1, namespace: kube-system, labels: {k8s-app: kube-proxy}}
  spec: {nodeName: n1}
  status: {phase: Running, conditions: [{type: Ready, status: "False"}]}
- kind: ConfigMap
  metadata: {name: kube-proxy, namespace: kube-system}
  data: {config.conf: "mode: ipvs\nipvs:\n  strictARP: false\n"}
- kind: ConfigMap
  metadata: {name: config, namespace: metallb-system, resourceVersion: "5"}
  data: {config: "address-pools: []\n"}
- kind: Lease
  metadata: {name: clarion-controller, namespace: metallb-system}
  spec: {holderIdentity: controller-5b, leaseDurationSeconds: 11, renewTime: "2025-12-31T23:59:58.000000Z"}
- kind: IPAddressPool
  metadata: {name: first, namespace: metallb-system, creationTimestamp: "2025-12-01T00:00:00Z"}
  spec: {addresses: [192.0.2.10-192.0.2.13]}
- kind: IPAddressPool
  metadata: {name: bank, namespace: metallb-system, creationTimestamp: "2025-12-02T00:00:00Z"}
  spec: {addresses: [198.51.100.0/28, "2001:db8::/64"], serviceAllocation: {namespaces: [bank]}}
- kind: IPAddressPool
  metadata: {name: manual, namespace: metallb-system, creationTimestamp: "2025-12-03T00:00:00Z"}
  spec: {addresses: [203.0.113.1/32], autoAssign: false}
- kind: IPAddressPool
  metadata: {name: broken, namespace: metallb-system, creationTimestamp: "2025-12-04T00:00:00Z"}
  spec: {addresses: [192.0.2.90-192.0.2.80]}
- kind: L2Advertisement
  metadata: {name: lan, namespace: metallb-system, creationTimestamp: "2025-12-01T00:00:00Z"}
  spec: {ipAddressPools: [first], interfaces: [eth0, eth9]}
- kind: L2Advertisement
  metadata: {name: gold, namespace: metallb-system, creationTimestamp: "2025-12-01T00:00:00Z"}
  spec: {serviceSelectors: [{matchLabels: {tier: gold}}], nodeSelectors: [{matchLabels: {zone: b}}]}
- kind: BGPAdvertisement
  metadata: {name: fabric, namespace: metallb-system, creationTimestamp: "2025-12-01T00:00:00Z"}
  spec: {}
- kind: BGPPeer
  metadata: {name: router, namespace: metallb-system, creationTimestamp: "2025-12-01T00:00:00Z"}
  spec: {myASN: 64500, peerASN: 64501, peerAddress: 10.0.0.1}
- kind: Service
  metadata:
    name: web
    namespace: shop
    uid: u1
    creationTimestamp: "2025-12-10T00:00:00Z"
    annotations: {metallb.io/ip-allocated-from-pool: first}
  spec: {type: LoadBalancer, clusterIPs: [10.96.0.1], externalTrafficPolicy: Cluster, ports: [{port: 80}, {port: 443}]}
  status:
    loadBalancer: {ingress: [{ip: 192.0.2.10}]}
    conditions:
    - type: clarion-lb.dev/AddressAllocated
      status: "True"
      reason: Allocated
      message: Assigned 192.0.2.10 from pool "first".
      lastTransitionTime: "2025-12-28T00:00:00Z"
- kind: EndpointSlice
  metadata: {name: web-1, namespace: shop, labels: {kubernetes.io/service-name: web}}
  endpoints:
  - {nodeName: n1, conditions: {ready: true}}
  - {nodeName: n2, conditions: {ready: true}}
  - {nodeName: n3, conditions: {ready: false}}
- kind: Service
  metadata:
    name: local
    namespace: shop
    uid: u2
    creationTimestamp: "2025-12-11T00:00:00Z"
    annotations: {metallb.io/ip-allocated-from-pool: first}
  spec: {type: LoadBalancer, clusterIPs: [10.96.0.2], externalTrafficPolicy: Local, ports: [{port: 53, protocol: UDP}]}
  status: {loadBalancer: {ingress: [{ip: 192.0.2.11}]}}
- kind: EndpointSlice
  metadata: {name: local-1, namespace: shop, labels: {kubernetes.io/service-name: local}}
  endpoints: [{nodeName: n4, conditions: {ready: true}}]
- kind: Service
  metadata:
    name: empty
    namespace: shop
    uid: u3
    creationTimestamp: "2025-12-12T00:00:00Z"
    annotations: {metallb.io/ip-allocated-from-pool: first}
  spec: {type: LoadBalancer, clusterIPs: [10.96.0.3], ports: [{port: 80}]}
  status: {loadBalancer: {ingress: [{ip: 192.0.2.12}]}}
- kind: Service
  metadata:
    name: twin
    namespace: shop
    uid: u4
    creationTimestamp: "2025-12-13T00:00:00Z"
    annotations: {metallb.io/ip-allocated-from-pool: first}
  spec: {type: LoadBalancer, clusterIPs: [10.96.0.4], ports: [{port: 80}]}
  status: {loadBalancer: {ingress: [{ip: 192.0.2.10}]}}
- kind: Service
  metadata: {name: waiting, namespace: shop, uid: u5, creationTimestamp: "2025-12-31T23:50:00Z"}
  spec: {type: LoadBalancer, clusterIPs: [10.96.0.5], ports: [{port: 80}]}
  status: {loadBalancer: {}}
- kind: Service
  metadata: {name: other, namespace: shop, uid: u6, creationTimestamp: "2025-12-31T00:00:00Z"}
  spec: {type: LoadBalancer, loadBalancerClass: example.com/cloud, clusterIPs: [10.96.0.6], ports: [{port: 80}]}
  status: {loadBalancer: {}}
- kind: Service
  metadata: {name: inner, namespace: shop, uid: u7, creationTimestamp: "2025-12-31T00:00:00Z"}
  spec: {type: ClusterIP, clusterIPs: [10.96.0.7], ports: [{port: 80}]}
  status: {loadBalancer: {}}
- kind: ServiceL2Status
  metadata:
    name: l2-a
    namespace: metallb-system
    labels: {metallb.io/service-namespace: shop, metallb.io/service-name: web, metallb.io/node: n1}
  status: {node: n1, serviceName: web, serviceNamespace: shop}
- kind: Event
  metadata: {name: web.1, namespace: shop}
  involvedObject: {kind: Service, namespace: shop, name: web}
  reason: nodeAssigned
  type: Normal
  message: announcing from node "n1" with protocol "layer2"
  source: {component: metallb-speaker}
  lastTimestamp: "2025-12-31T23:00:00Z"
  count: 1
- kind: Layer2View
  node: n1
  version: 0.1.0
  interfaces: [eth0]
  unusableInterfaces: [{name: lo, verdict: Excluded}]
  addresses:
  - address: 192.0.2.10
    services: [shop/web]
    interfaces: [eth0]
    unusableInterfaces: [{name: eth9, verdict: Missing}]
    requestsReceived: 42
    responsesSent: 41
    gratuitousSent: 6
  schedulingDelayMillis: 3.2
  peers:
  - {node: n2, status: Present, pingsSent: 72000, pingTimeouts: 3, latencyMillis: 0.4}
  - {node: n3, status: Gone, pingsSent: 61000, pingTimeouts: 11007, latencyMillis: 48.9}
  decisions:
  - {time: "2025-12-31T23:00:00Z", service: shop/web, owner: n1, reason: Ranked}
  - {time: "2025-12-31T22:00:00Z", service: shop/local, reason: NoLocalEndpoints}
- kind: BgpView
  node: n1
  version: 0.1.0
  sessions:
  - peer: router
    address: 10.0.0.1:179
    state: Established
    since: "2025-12-31T21:00:00Z"
    local: {address: 10.0.0.11, asn: 64500, routerId: 10.0.0.11}
    remote: {address: 10.0.0.1, asn: 64501, routerId: 10.0.0.1}
    nextHops: {IPv4: 10.0.0.11}
    holdTimeSeconds: 90
    keepaliveTimeSeconds: 30
    families: [IPv4, IPv6]
    capabilities: [4-octet AS numbers, extended messages]
    restartTimeSeconds: 120
    routesSent: 1
    routesReceived: 0
    messagesSent: {open: 2, update: 3, notification: 1, keepalive: 361, routeRefresh: 0}
    messagesReceived: {open: 2, update: 1, notification: 0, keepalive: 360, routeRefresh: 0}
    bfd: Up
    bfdIntervalMillis: 300
    bfdDetectionMillis: 900
    hasPassword: true
    lastError: "hold timer expired: no messages received from the peer"
  - peer: spare
    address: 10.0.0.2:179
    state: Active
    since: "2025-12-31T23:59:30Z"
    local: {asn: 64500, routerId: 10.0.0.11}
    hasPassword: false
    messagesSent: {open: 0, update: 0, notification: 0, keepalive: 0, routeRefresh: 0}
    messagesReceived: {open: 0, update: 0, notification: 0, keepalive: 0, routeRefresh: 0}
    lastError: "the peer refused the connection; check that it runs BGP on this port and has this node as a neighbor"
- kind: SpeakerReport
  metadata: {name: n1, namespace: metallb-system}
  speaker: {pod: speaker-1, version: 0.1.0}
  host: {interfaces: [{name: eth0, hasCarrier: true, addresses: [192.0.2.101/24]}]}
  layer2:
    addresses:
    - {address: 192.0.2.10, interfaces: [eth0], unusableInterfaces: [{name: eth9, reason: Missing}]}
  bgp:
    sessions:
    - peer: router
      address: 10.0.0.1:179
      state: Established
      families: [IPv4]
      routes: [{prefixes: [192.0.2.10/32], nextHop: 10.0.0.11, asPath: [64500]}]
    - peer: spare
      address: 10.0.0.2:179
      state: Down
      error: "the peer refused the connection; check that it runs BGP on this port and has this node as a neighbor"
- kind: SpeakerReport
  metadata: {name: n2, namespace: metallb-system}
  speaker: {pod: speaker-2, version: 0.1.0}
  host: {interfaces: [{name: eth0, hasCarrier: true, addresses: [192.0.2.102/24]}]}
  bgp:
    sessions:
    - peer: router
      address: 10.0.0.1:179
      state: Established
      families: [IPv4]
      routes: [{prefixes: [192.0.2.10/32], nextHop: 10.0.0.12, asPath: [64500]}]
- kind: SpeakerReport
  metadata: {name: n4, namespace: metallb-system}
  speaker: {pod: speaker-4, version: 0.1.0}
  host: {interfaces: [{name: eth0, hasCarrier: true, addresses: [192.0.2.104/24]}]}
