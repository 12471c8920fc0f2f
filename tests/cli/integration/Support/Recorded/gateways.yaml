# Three Gateways: one is healthy, one is waiting for an address, and one belongs to another controller.
# The test clock is fixed at 2026-01-01T00:00:00Z.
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
  metadata: {name: gateway-controller-7c, namespace: metallb-system, labels: {app: metallb, component: gateway-controller}}
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
- kind: Pod
  metadata: {name: gateway-proxy-1, namespace: metallb-system, labels: {app: metallb, component: gateway-proxy}}
  spec: {nodeName: n1}
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
- kind: Lease
  metadata: {name: clarion-controller, namespace: metallb-system}
  spec: {holderIdentity: controller-5b, leaseDurationSeconds: 11, renewTime: "2025-12-31T23:59:58.000000Z"}
- kind: IPAddressPool
  metadata: {name: first, namespace: metallb-system, creationTimestamp: "2025-12-01T00:00:00Z"}
  spec: {addresses: [192.0.2.1/32]}
- kind: L2Advertisement
  metadata: {name: all, namespace: metallb-system, creationTimestamp: "2025-12-01T00:00:00Z"}
  spec: {}
- {kind: GatewayClass, metadata: {name: clarion}, spec: {controllerName: clarion-lb.dev/gateway}}
- {kind: GatewayClass, metadata: {name: cloud}, spec: {controllerName: example.com/cloud}}
- kind: Gateway
  metadata: {name: front, namespace: shop, uid: g1, generation: 2, creationTimestamp: "2025-12-10T00:00:00Z"}
  spec:
    gatewayClassName: clarion
    listeners:
    - {name: http, port: 80, protocol: HTTP}
    - {name: https, port: 443, protocol: HTTPS, hostname: "*.shop.example", tls: {certificateRefs: [{name: site}]}}
  status:
    addresses: [{type: IPAddress, value: 192.0.2.1}]
    conditions:
    - {type: Accepted, status: "True", reason: Accepted, message: "", observedGeneration: 2}
    - {type: Programmed, status: "True", reason: Programmed, message: "", observedGeneration: 2}
    listeners:
    - name: http
      attachedRoutes: 2
      supportedKinds: []
      conditions:
      - {type: Accepted, status: "True", reason: Accepted, message: ""}
      - {type: ResolvedRefs, status: "True", reason: ResolvedRefs, message: ""}
      - {type: Programmed, status: "True", reason: Programmed, message: ""}
    - name: https
      attachedRoutes: 2
      supportedKinds: []
      conditions:
      - {type: Accepted, status: "True", reason: Accepted, message: ""}
      - type: ResolvedRefs
        status: "False"
        reason: InvalidCertificateRef
        message: >-
          Secret shop/site not found. Create a kubernetes.io/tls Secret or correct tls.certificateRefs.
- kind: Service
  metadata:
    name: front
    namespace: shop
    uid: u1
    creationTimestamp: "2025-12-10T00:00:00Z"
    annotations: {metallb.io/ip-allocated-from-pool: first}
    ownerReferences: [{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, name: front, uid: g1}]
  spec: {type: LoadBalancer, clusterIPs: [10.96.0.1], externalTrafficPolicy: Local, ports: [{port: 80}, {port: 443}]}
  status: {loadBalancer: {ingress: [{ip: 192.0.2.1}]}}
- kind: EndpointSlice
  metadata: {name: front-v4, namespace: shop, labels: {kubernetes.io/service-name: front}}
  addressType: IPv4
  endpoints: [{nodeName: n1, addresses: [10.1.0.9], conditions: {ready: true}}]
- kind: ServiceL2Status
  metadata:
    name: l2-a
    namespace: metallb-system
    labels: {metallb.io/service-namespace: shop, metallb.io/service-name: front, metallb.io/node: n1}
  status: {node: n1, serviceName: front, serviceNamespace: shop}
- kind: Gateway
  metadata: {name: back, namespace: shop, uid: g2, generation: 1, creationTimestamp: "2025-12-31T23:50:00Z"}
  spec: {gatewayClassName: clarion, listeners: [{name: http, port: 80, protocol: HTTP}]}
  status:
    conditions:
    - {type: Accepted, status: "True", reason: Accepted, message: "", observedGeneration: 1}
    - type: Programmed
      status: "False"
      reason: AddressNotAssigned
      message: >-
        Gateway shop/back has no address yet. Run 'clarion explain gateway/back -n shop' to see why.
      observedGeneration: 1
    listeners:
    - name: http
      attachedRoutes: 0
      supportedKinds: []
      conditions:
      - {type: Programmed, status: "False", reason: AddressNotAssigned, message: The Gateway has no address yet.}
- kind: Service
  metadata:
    name: back
    namespace: shop
    uid: u2
    creationTimestamp: "2025-12-31T23:50:00Z"
    ownerReferences: [{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, name: back, uid: g2}]
  spec: {type: LoadBalancer, clusterIPs: [10.96.0.2], externalTrafficPolicy: Local, ports: [{port: 80}]}
  status: {loadBalancer: {}}
- kind: Gateway
  metadata: {name: edge, namespace: shop, uid: g3}
  spec: {gatewayClassName: cloud, listeners: [{name: http, port: 80, protocol: HTTP}]}
- kind: HTTPRoute
  metadata: {name: www, namespace: shop, creationTimestamp: "2025-12-11T00:00:00Z"}
  spec:
    parentRefs: [{name: front}, {name: front, sectionName: https, port: 8443}, {name: edge}, {name: fornt}]
    hostnames: [www.shop.example]
    rules:
    - backendRefs: [{name: web, port: 80}, {name: old, port: 80}, {name: older, port: 80}]
    - {matches: [{path: {value: /cart}}], backendRefs: [{name: cart, port: 80}]}
- kind: HTTPRoute
  metadata: {name: intruder, namespace: bank, creationTimestamp: "2025-12-11T00:00:00Z"}
  spec: {parentRefs: [{name: front, namespace: shop}], rules: [{backendRefs: [{name: web, port: 80}]}]}
- kind: GRPCRoute
  metadata: {name: calls, namespace: shop, creationTimestamp: "2025-12-11T00:00:00Z"}
  spec: {parentRefs: [{name: front}], rules: [{backendRefs: [{name: web, port: 80}]}]}
- {kind: Service, metadata: {name: web, namespace: shop}, spec: {type: ClusterIP, ports: [{port: 80}]}}
- {kind: Service, metadata: {name: cart, namespace: shop}, spec: {type: ClusterIP, ports: [{port: 80}]}}
- kind: EndpointSlice
  metadata: {name: web-1, namespace: shop, labels: {kubernetes.io/service-name: web}}
  addressType: IPv4
  ports: [{port: 8080}]
  endpoints:
  - {nodeName: n1, addresses: [10.1.0.1], conditions: {ready: true}}
  - {nodeName: n1, addresses: [10.1.0.2], conditions: {ready: true}}
- kind: SpeakerReport
  metadata: {name: n1, namespace: metallb-system}
  speaker: {pod: speaker-1, version: 0.1.0}
  host: {interfaces: [{name: eth0, hasCarrier: true, addresses: [192.0.2.101/24]}]}
  layer2:
    addresses:
    - {address: 192.0.2.1, interfaces: [eth0]}
- kind: Secret
  metadata: {name: clarion-gateway-viewer, namespace: metallb-system}
  data: {token: YS10b2tlbg==}
- kind: ProxyFailuresView
  tracksAllRoutes: true
  metadata: {name: n1}
  node: n1
  failures:
  - {cause: NoEndpoints, count: 4, ageSeconds: 90, detail: "Backend shop/cart:80 has no ready endpoints."}
  - {cause: ConnectionRefused, count: 31, ageSeconds: 5, endpoint: "10.0.0.1:8080", detail: "Cannot connect: Connection refused."}
