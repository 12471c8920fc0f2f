gateway:
  addresses:
  - 192.0.2.1
  state: programmed
  service: shop/front
  health: Announced
  proxies:
    usable: 1
    total: 1
    byNode:
      n1: 1
  created: "2025-12-10T00:00:00Z"
whatToDo:
- "Gateway/shop/front: Listener https: Secret shop/site not found. Create a kubernetes.io/tls Secret or correct tls.certificateRefs."
listeners:
- gateway: shop/front
  listener: http
  port: 80
  protocol: HTTP
  hostname: "*"
  routes: 2
  state: served
- gateway: shop/front
  listener: https
  port: 443
  protocol: HTTPS
  hostname: "*.shop.example"
  routes: 2
  state: "InvalidCertificateRef: Secret shop/site not found. Create a kubernetes.io/tls Secret or correct tls.certificateRefs."
routes:
- route: HTTPRoute/bank/intruder
  hostnames: []
  state: "NotAllowedByListeners: Gateway shop/front has no listener that allows HTTPRoutes from namespace bank. Allow the route's kind and namespace in the listener's allowedRoutes."
- route: HTTPRoute/shop/www
  hostnames:
  - www.shop.example
  state: "BackendNotFound: Service shop/old not found. Service shop/older not found. Create the Service or correct the route's backendRefs."
- route: HTTPRoute/shop/www
  hostnames:
  - www.shop.example
  state: "NoMatchingParent: Gateway shop/front has no listener named \"https\" on port 8443. Correct sectionName or port in the route's parentRefs, or omit both to use all listeners."
- route: GRPCRoute/shop/calls
  hostnames: []
  state: accepted
effectivePolicy: []
notChecked: []
exit 1
