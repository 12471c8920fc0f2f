# A healthy cluster for the everyday mistakes. EverydayCluster adds the IPs and the announcements.
# The test clock is fixed at 2026-01-01T00:00:00Z.
items:
- {kind: Node, metadata: {name: n1}, status: {conditions: [{type: Ready, status: "True"}]}}
- kind: Pod
  metadata:
    name: speaker-1
    namespace: metallb-system
    labels: {app: metallb, component: speaker}
    creationTimestamp: "2025-12-01T00:00:00Z"
  spec: {nodeName: n1, containers: [{name: speaker, image: "clarion:0.1.0", args: [speaker]}]}
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
- kind: SpeakerReport
  metadata: {name: n1, namespace: metallb-system}
  speaker: {pod: speaker-1, version: 0.1.0}
  host: {interfaces: [{name: eth0, hasCarrier: true, addresses: [192.0.2.101/24]}]}
- {kind: Node, metadata: {name: n2}, status: {conditions: [{type: Ready, status: "True"}]}}
- kind: Pod
  metadata:
    name: speaker-2
    namespace: metallb-system
    labels: {app: metallb, component: speaker}
    creationTimestamp: "2025-12-01T00:00:00Z"
  spec: {nodeName: n2, containers: [{name: speaker, image: "clarion:0.1.0", args: [speaker]}]}
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
- kind: SpeakerReport
  metadata: {name: n2, namespace: metallb-system}
  speaker: {pod: speaker-2, version: 0.1.0}
  host: {interfaces: [{name: eth0, hasCarrier: true, addresses: [192.0.2.102/24]}]}
- kind: Pod
  metadata: {name: controller-5b, namespace: metallb-system, labels: {app: metallb, component: controller}}
  spec: {nodeName: n1, containers: [{name: controller, image: "clarion:0.1.0", args: [controller]}]}
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
- kind: Lease
  metadata: {name: clarion-controller, namespace: metallb-system}
  spec: {holderIdentity: controller-5b, leaseDurationSeconds: 11, renewTime: "2025-12-31T23:59:58.000000Z"}
- kind: IPAddressPool
  metadata: {name: first, namespace: metallb-system}
  spec: {addresses: [192.0.2.1-192.0.2.9]}
- {kind: L2Advertisement, metadata: {name: all, namespace: metallb-system}, spec: {}}
- kind: Service
  metadata: {name: web, namespace: shop, uid: u1, creationTimestamp: "2025-12-11T00:00:00Z"}
  spec: {type: LoadBalancer, selector: {app: web}, clusterIPs: [10.96.0.1], ports: [{port: 80, targetPort: 8080}]}
- kind: EndpointSlice
  metadata: {name: web, namespace: shop, labels: {kubernetes.io/service-name: web}}
  addressType: IPv4
  ports: [{port: 8080}]
  endpoints: [{nodeName: n1, addresses: [10.1.0.1], conditions: {ready: true}}]
- kind: Service
  metadata: {name: mail, namespace: shop, uid: u2, creationTimestamp: "2025-12-12T00:00:00Z"}
  spec: {type: LoadBalancer, selector: {app: mail}, clusterIPs: [10.96.0.2], ports: [{port: 80, targetPort: 8080}]}
- kind: EndpointSlice
  metadata: {name: mail, namespace: shop, labels: {kubernetes.io/service-name: mail}}
  addressType: IPv4
  ports: [{port: 8080}]
  endpoints: [{nodeName: n1, addresses: [10.1.0.2], conditions: {ready: true}}]
- kind: Service
  metadata: {name: wiki, namespace: shop, uid: u3, creationTimestamp: "2025-12-13T00:00:00Z"}
  spec: {type: LoadBalancer, selector: {app: wiki}, clusterIPs: [10.96.0.3], ports: [{port: 80, targetPort: 8080}]}
- kind: EndpointSlice
  metadata: {name: wiki, namespace: shop, labels: {kubernetes.io/service-name: wiki}}
  addressType: IPv4
  ports: [{port: 8080}]
  endpoints: [{nodeName: n1, addresses: [10.1.0.3], conditions: {ready: true}}]
- kind: Deployment
  metadata: {name: web, namespace: shop}
  spec: {replicas: 1, template: {metadata: {labels: {app: web, tier: front}}}}
- kind: StatefulSet
  metadata: {name: mail, namespace: shop}
  spec: {replicas: 1, template: {metadata: {labels: {app: mail}}}}
- kind: Pod
  metadata:
    name: gateway-controller-7c
    namespace: clarion-gateway
    labels: {app: metallb, component: gateway-controller}
  spec: {containers: [{name: gateway-controller, args: [gateway-controller, --ingress]}]}
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
- kind: Pod
  metadata: {name: gateway-proxy-1, namespace: clarion-gateway, labels: {app: metallb, component: gateway-proxy}}
  spec: {nodeName: n2, containers: []}
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
- {kind: Secret, metadata: {name: clarion-gateway-viewer, namespace: clarion-gateway}, data: {token: YS10b2tlbg==}}
- {kind: ProxyFailuresView, metadata: {name: n2}, node: n2, tracksAllRoutes: true}
- {kind: IngressClass, metadata: {name: clarion, uid: c1}, spec: {controller: clarion-lb.dev/ingress}}
- kind: Service
  metadata:
    name: ingress-clarion
    namespace: clarion-gateway
    uid: u0
    creationTimestamp: "2025-12-10T00:00:00Z"
    labels: {ingress.clarion-lb.dev/service: ingress-clarion}
    ownerReferences: [{apiVersion: networking.k8s.io/v1, kind: IngressClass, name: clarion, uid: c1}]
  spec: {type: LoadBalancer, clusterIPs: [10.96.0.9], externalTrafficPolicy: Local, ports: [{port: 80}, {port: 443}]}
- kind: EndpointSlice
  metadata: {name: ingress-clarion, namespace: clarion-gateway, labels: {kubernetes.io/service-name: ingress-clarion}}
  addressType: IPv4
  endpoints: [{nodeName: n2, addresses: [10.1.0.9], conditions: {ready: true}}]
- kind: Ingress
  metadata: {name: www, namespace: shop, uid: i1, creationTimestamp: "2025-12-21T00:00:00Z"}
  spec:
    ingressClassName: clarion
    rules:
    - host: www.shop.example
      http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
- kind: Ingress
  metadata: {name: cart, namespace: shop, uid: i2, creationTimestamp: "2025-12-22T00:00:00Z"}
  spec:
    ingressClassName: clarion
    rules:
    - host: cart.shop.example
      http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
- kind: Ingress
  metadata: {name: blog, namespace: shop, uid: i3, creationTimestamp: "2025-12-23T00:00:00Z"}
  spec:
    ingressClassName: clarion
    rules:
    - host: blog.shop.example
      http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
