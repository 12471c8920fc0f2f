# A cluster with Ingress enabled in a custom namespace: two served Ingresses, two unserved ones and three policies.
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
  metadata: {name: gateway-controller-7c, namespace: edge, labels: {app: metallb, component: gateway-controller}}
  spec: {containers: [{name: gateway-controller, args: [gateway-controller, --ingress]}]}
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
- kind: Pod
  metadata: {name: gateway-proxy-1, namespace: edge, labels: {app: metallb, component: gateway-proxy}}
  spec: {nodeName: n1, containers: []}
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
- kind: Lease
  metadata: {name: clarion-controller, namespace: metallb-system}
  spec: {holderIdentity: controller-5b, leaseDurationSeconds: 11, renewTime: "2025-12-31T23:59:58.000000Z"}
- kind: IPAddressPool
  metadata: {name: first, namespace: metallb-system, creationTimestamp: "2025-12-01T00:00:00Z"}
  spec: {addresses: [192.0.2.1-192.0.2.9]}
- kind: L2Advertisement
  metadata: {name: all, namespace: metallb-system, creationTimestamp: "2025-12-01T00:00:00Z"}
  spec: {}
- {kind: IngressClass, metadata: {name: clarion, uid: c1}, spec: {controller: clarion-lb.dev/ingress}}
- {kind: IngressClass, metadata: {name: nginx, uid: c2}, spec: {controller: k8s.io/ingress-nginx}}
- kind: Service
  metadata:
    name: ingress-clarion
    namespace: edge
    uid: u1
    creationTimestamp: "2025-12-10T00:00:00Z"
    labels: {ingress.clarion-lb.dev/service: ingress-clarion}
    annotations: {metallb.io/ip-allocated-from-pool: first}
    ownerReferences: [{apiVersion: networking.k8s.io/v1, kind: IngressClass, name: clarion, uid: c1}]
  spec: {type: LoadBalancer, clusterIPs: [10.96.0.1], externalTrafficPolicy: Local, ports: [{port: 80}, {port: 443}]}
  status: {loadBalancer: {ingress: [{ip: 192.0.2.1}]}}
- kind: EndpointSlice
  metadata: {name: ingress-clarion-v4, namespace: edge, labels: {kubernetes.io/service-name: ingress-clarion}}
  addressType: IPv4
  endpoints: [{nodeName: n1, addresses: [10.1.0.9], conditions: {ready: true}}]
- kind: SpeakerReport
  metadata: {name: n1, namespace: metallb-system}
  speaker: {pod: speaker-1, version: 0.1.0}
  host: {interfaces: [{name: eth0, hasCarrier: true, addresses: [192.0.2.101/24]}]}
  layer2:
    addresses:
    - {address: 192.0.2.1, interfaces: [eth0]}
- kind: Ingress
  metadata:
    name: www
    namespace: shop
    uid: i1
    creationTimestamp: "2025-12-11T00:00:00Z"
    annotations:
      nginx.ingress.kubernetes.io/proxy-read-timeout: "90"
      nginx.ingress.kubernetes.io/whitelist-source-range: 10.0.0.0/8
      nginx.ingress.kubernetes.io/mirror-target: "https://copy.example/?key=pw42"
  spec:
    ingressClassName: clarion
    tls: [{hosts: [www.shop.example], secretName: site}]
    rules:
    - host: www.shop.example
      http:
        paths:
        - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
        - {path: /cart, pathType: Exact, backend: {service: {name: cart, port: {number: 80}}}}
  status: {loadBalancer: {ingress: [{ip: 192.0.2.1}]}}
- kind: Ingress
  metadata: {name: admin, namespace: shop, uid: i2, creationTimestamp: "2025-12-12T00:00:00Z"}
  spec:
    ingressClassName: clarion
    rules:
    - host: admin.shop.example
      http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
  status: {loadBalancer: {ingress: [{ip: 192.0.2.1}]}}
- {kind: Ingress, metadata: {name: legacy, namespace: shop}, spec: {ingressClassName: nginx}}
- {kind: Ingress, metadata: {name: classless, namespace: shop}, spec: {}}
- kind: TrafficPolicy
  metadata: {name: www, namespace: shop, creationTimestamp: "2025-12-13T00:00:00Z"}
  spec:
    targetRefs: [{group: networking.k8s.io, kind: Ingress, name: www}]
    basicAuth: {secretRef: {name: users}}
    headers: {request: {set: [{name: X-Api-Key, value: pw42}]}}
    upstream: {readTimeout: 30s}
- kind: TrafficPolicy
  metadata: {name: admin, namespace: shop}
  spec:
    targetRefs: [{group: networking.k8s.io, kind: Ingress, name: admin}]
    basicAuth: {secretRef: {name: admins}}
- kind: TrafficPolicy
  metadata: {name: stray, namespace: shop}
  spec: {targetRefs: [{group: networking.k8s.io, kind: Ingress, name: typo}], compression: {}}
# The content is alice:{SHA}pw42pw42pw42pw42pw42pw42pw4=
- kind: Secret
  metadata: {name: users, namespace: shop}
  data: {auth: YWxpY2U6e1NIQX1wdzQycHc0MnB3NDJwdzQycHc0MnB3NDJwdzQ9}
- {kind: Service, metadata: {name: web, namespace: shop}, spec: {type: ClusterIP, ports: [{port: 80}]}}
- {kind: Service, metadata: {name: cart, namespace: shop}, spec: {type: ClusterIP, ports: [{port: 80}]}}
- kind: EndpointSlice
  metadata: {name: web-1, namespace: shop, labels: {kubernetes.io/service-name: web}}
  addressType: IPv4
  ports: [{port: 8080}]
  endpoints:
  - {nodeName: n1, addresses: [10.1.0.1], conditions: {ready: true}}
  - {nodeName: n1, addresses: [10.1.0.2], conditions: {ready: true}}
- kind: Event
  metadata: {name: www.1, namespace: shop}
  involvedObject: {kind: Ingress, namespace: shop, name: www, uid: i1}
  source: {component: clarion-gateway-controller}
  type: Warning
  reason: InvalidCertificateRef
  message: Secret shop/site not found.
  lastTimestamp: "2025-12-31T23:40:00Z"
- kind: Secret
  metadata: {name: clarion-gateway-viewer, namespace: edge}
  data: {token: YS10b2tlbg==}
- kind: ProxyFailuresView
  tracksAllRoutes: true
  metadata: {name: n1}
  node: n1
  failures:
  - {cause: NoEndpoints, count: 4, ageSeconds: 90, detail: "Backend shop/cart:80 has no ready endpoints."}
