# Three nodes. Node n3 has just recovered and does not announce any IP yet.
# The test clock is fixed at 2026-01-01T00:00:00Z.
items:
- {kind: Node, metadata: {name: n1}, status: {conditions: [{type: Ready, status: "True"}]}}
- kind: Pod
  metadata: {name: speaker-1, namespace: metallb-system, labels: {app: metallb, component: speaker}}
  spec: {nodeName: n1, containers: [{name: speaker, image: "ghcr.io/clarion-lb/clarion:0.1.0", args: [speaker]}]}
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
- {kind: Node, metadata: {name: n2}, status: {conditions: [{type: Ready, status: "True"}]}}
- kind: Pod
  metadata: {name: speaker-2, namespace: metallb-system, labels: {app: metallb, component: speaker}}
  spec: {nodeName: n2, containers: [{name: speaker, image: "ghcr.io/clarion-lb/clarion:0.1.0", args: [speaker]}]}
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
- {kind: Node, metadata: {name: n3}, status: {conditions: [{type: Ready, status: "True"}]}}
- kind: Pod
  metadata: {name: speaker-3, namespace: metallb-system, labels: {app: metallb, component: speaker}}
  spec: {nodeName: n3, containers: [{name: speaker, image: "ghcr.io/clarion-lb/clarion:0.1.0", args: [speaker]}]}
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
- kind: IPAddressPool
  metadata: {name: first, namespace: metallb-system, creationTimestamp: "2025-12-01T00:00:00Z"}
  spec: {addresses: [192.0.2.0/28]}
- kind: L2Advertisement
  metadata: {name: all, namespace: metallb-system, creationTimestamp: "2025-12-01T00:00:00Z"}
  spec: {}
- kind: Service
  metadata: {name: web, namespace: shop, uid: u0, creationTimestamp: "2025-12-10T00:00:00Z"}
  spec: {type: LoadBalancer, clusterIPs: [10.96.0.1], externalTrafficPolicy: Cluster, ports: [{port: 80}]}
  status: {loadBalancer: {ingress: [{ip: 192.0.2.1}]}}
- kind: EndpointSlice
  metadata: {name: web-1, namespace: shop, labels: {kubernetes.io/service-name: web}}
  endpoints: [{nodeName: n1, conditions: {ready: true}}, {nodeName: n2, conditions: {ready: true}}]
- kind: ServiceL2Status
  metadata:
    name: l2-web
    namespace: metallb-system
    creationTimestamp: "2025-12-28T00:00:00Z"
    labels: {metallb.io/service-namespace: shop, metallb.io/service-name: web, metallb.io/node: n1}
  status: {node: n1, serviceName: web, serviceNamespace: shop}
- kind: Service
  metadata: {name: api, namespace: shop, uid: u1, creationTimestamp: "2025-12-10T00:00:01Z", annotations: {metallb.io/allow-shared-ip: "api"}}
  spec: {type: LoadBalancer, clusterIPs: [10.96.0.2], externalTrafficPolicy: Cluster, ports: [{port: 80}]}
  status: {loadBalancer: {ingress: [{ip: 192.0.2.2}]}}
- kind: EndpointSlice
  metadata: {name: api-1, namespace: shop, labels: {kubernetes.io/service-name: api}}
  endpoints: [{nodeName: n2, conditions: {ready: true}}]
- kind: ServiceL2Status
  metadata:
    name: l2-api
    namespace: metallb-system
    creationTimestamp: "2025-12-30T00:00:00Z"
    labels: {metallb.io/service-namespace: shop, metallb.io/service-name: api, metallb.io/node: n1}
  status: {node: n1, serviceName: api, serviceNamespace: shop}
- kind: Service
  metadata: {name: api-udp, namespace: shop, uid: u2, creationTimestamp: "2025-12-10T00:00:02Z", annotations: {metallb.io/allow-shared-ip: "api"}}
  spec: {type: LoadBalancer, clusterIPs: [10.96.0.3], externalTrafficPolicy: Cluster, ports: [{port: 81}]}
  status: {loadBalancer: {ingress: [{ip: 192.0.2.2}]}}
- kind: EndpointSlice
  metadata: {name: api-udp-1, namespace: shop, labels: {kubernetes.io/service-name: api-udp}}
  endpoints: [{nodeName: n2, conditions: {ready: true}}]
- kind: ServiceL2Status
  metadata:
    name: l2-api-udp
    namespace: metallb-system
    creationTimestamp: "2025-12-30T00:00:00Z"
    labels: {metallb.io/service-namespace: shop, metallb.io/service-name: api-udp, metallb.io/node: n1}
  status: {node: n1, serviceName: api-udp, serviceNamespace: shop}
- kind: Service
  metadata: {name: dns, namespace: shop, uid: u3, creationTimestamp: "2025-12-10T00:00:03Z"}
  spec: {type: LoadBalancer, clusterIPs: [10.96.0.4], externalTrafficPolicy: Local, ports: [{port: 80}]}
  status: {loadBalancer: {ingress: [{ip: 192.0.2.3}]}}
- kind: EndpointSlice
  metadata: {name: dns-1, namespace: shop, labels: {kubernetes.io/service-name: dns}}
  endpoints: [{nodeName: n1, conditions: {ready: true}}]
- kind: ServiceL2Status
  metadata:
    name: l2-dns
    namespace: metallb-system
    creationTimestamp: "2025-12-31T00:00:00Z"
    labels: {metallb.io/service-namespace: shop, metallb.io/service-name: dns, metallb.io/node: n1}
  status: {node: n1, serviceName: dns, serviceNamespace: shop}
- kind: Service
  metadata: {name: mail, namespace: shop, uid: u4, creationTimestamp: "2025-12-10T00:00:04Z"}
  spec: {type: LoadBalancer, clusterIPs: [10.96.0.5], externalTrafficPolicy: Cluster, ports: [{port: 80}]}
  status: {loadBalancer: {ingress: [{ip: 192.0.2.4}]}}
- kind: EndpointSlice
  metadata: {name: mail-1, namespace: shop, labels: {kubernetes.io/service-name: mail}}
  endpoints: [{nodeName: n3, conditions: {ready: true}}]
- kind: ServiceL2Status
  metadata:
    name: l2-mail
    namespace: metallb-system
    creationTimestamp: "2025-12-31T12:00:00Z"
    labels: {metallb.io/service-namespace: shop, metallb.io/service-name: mail, metallb.io/node: n1}
  status: {node: n1, serviceName: mail, serviceNamespace: shop}
- kind: Service
  metadata: {name: chat, namespace: shop, uid: u5, creationTimestamp: "2025-12-10T00:00:05Z"}
  spec: {type: LoadBalancer, clusterIPs: [10.96.0.6], externalTrafficPolicy: Cluster, ports: [{port: 80}]}
  status: {loadBalancer: {ingress: [{ip: 192.0.2.5}]}}
- kind: EndpointSlice
  metadata: {name: chat-1, namespace: shop, labels: {kubernetes.io/service-name: chat}}
  endpoints: [{nodeName: n3, conditions: {ready: true}}]
- kind: ServiceL2Status
  metadata:
    name: l2-chat
    namespace: metallb-system
    creationTimestamp: "2025-12-31T23:00:00Z"
    labels: {metallb.io/service-namespace: shop, metallb.io/service-name: chat, metallb.io/node: n2}
  status: {node: n2, serviceName: chat, serviceNamespace: shop}
- kind: Service
  metadata: {name: video, namespace: shop, uid: u6, creationTimestamp: "2025-12-10T00:00:06Z", annotations: {clarion-lb.dev/weight: "2"}}
  spec: {type: LoadBalancer, clusterIPs: [10.96.0.7], externalTrafficPolicy: Cluster, ports: [{port: 80}]}
  status: {loadBalancer: {ingress: [{ip: 192.0.2.6}]}}
- kind: EndpointSlice
  metadata: {name: video-1, namespace: shop, labels: {kubernetes.io/service-name: video}}
  endpoints: [{nodeName: n3, conditions: {ready: true}}]
- kind: ServiceL2Status
  metadata:
    name: l2-video
    namespace: metallb-system
    creationTimestamp: "2025-12-31T23:30:00Z"
    labels: {metallb.io/service-namespace: shop, metallb.io/service-name: video, metallb.io/node: n2}
  status: {node: n2, serviceName: video, serviceNamespace: shop}
- kind: Service
  metadata: {name: idle, namespace: shop, uid: u7, creationTimestamp: "2025-12-10T00:00:07Z"}
  spec: {type: LoadBalancer, clusterIPs: [10.96.0.8], externalTrafficPolicy: Cluster, ports: [{port: 80}]}
  status: {loadBalancer: {ingress: [{ip: 192.0.2.7}]}}
- kind: Layer2View
  node: n1
  version: 0.1.0
  decisions:
  - {time: "2025-12-31T12:00:00Z", service: shop/mail, owner: n1, reason: LeastLoaded}
  - {time: "2025-12-31T00:00:00Z", service: shop/dns, owner: n1, reason: Ranked}
- kind: SpeakerReport
  metadata: {name: n1, namespace: metallb-system}
  speaker: {pod: speaker-1, version: 0.1.0}
  host: {interfaces: [{name: eth0, hasCarrier: true, addresses: [192.0.2.101/24]}]}
  layer2:
    addresses:
    - {address: 192.0.2.1, interfaces: [eth0]}
    - {address: 192.0.2.2, interfaces: [eth0]}
    - {address: 192.0.2.3, interfaces: [eth0]}
    - {address: 192.0.2.4, interfaces: [eth0]}
- kind: SpeakerReport
  metadata: {name: n2, namespace: metallb-system}
  speaker: {pod: speaker-2, version: 0.1.0}
  host: {interfaces: [{name: eth0, hasCarrier: true, addresses: [192.0.2.102/24]}]}
  layer2:
    addresses:
    - {address: 192.0.2.5, interfaces: [eth0]}
    - {address: 192.0.2.6, interfaces: [eth0]}
- kind: SpeakerReport
  metadata: {name: n3, namespace: metallb-system}
  speaker: {pod: speaker-3, version: 0.1.0}
  host: {interfaces: [{name: eth0, hasCarrier: true, addresses: [192.0.2.103/24]}]}
