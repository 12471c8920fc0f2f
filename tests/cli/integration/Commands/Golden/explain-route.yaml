parents:
- gateway: shop/front
  listener: all
  state: "BackendNotFound: Service shop/old not found. Service shop/older not found. Create the Service or correct the route's backendRefs."
- gateway: shop/front
  listener: https:8443
  state: "NoMatchingParent: Gateway shop/front has no listener named \"https\" on port 8443. Correct sectionName or port in the route's parentRefs, or omit both to use all listeners."
- gateway: shop/edge
  listener: all
  state: managed by another controller
- gateway: fornt
  listener: all
  state: does not exist
sites:
- host: www.shop.example
  state: Down
  certificateExpiry: null
  readyEndpoints: 2
  protection: open
whatToDo:
- "Gateway/shop/front: Listener https: Secret shop/site not found. Create a kubernetes.io/tls Secret or correct tls.certificateRefs."
- "HTTPRoute/shop/www: Parent Gateway \"fornt\" not found. Correct the name and namespace in spec.parentRefs. The namespace defaults to that of the route."
- "HTTPRoute/shop/www: Gateway shop/front has no listener named \"https\" on port 8443. Correct sectionName or port in the route's parentRefs, or omit both to use all listeners."
- "HTTPRoute/shop/www: Service shop/old not found. Create the Service or correct the route's backendRefs."
- "HTTPRoute/shop/www: Service shop/older not found. Create the Service or correct the route's backendRefs."
- "Service/shop/cart: The Service has no endpoints. Add a selector, or create an EndpointSlice with the label kubernetes.io/service-name=cart."
- Traffic failed in the last hour, most recently with the cause ConnectionRefused. See "Failure causes" in https://clarion-lb.dev/reference/errors/.
sharedHosts: []
backends:
- backend: shop/web:80
  readyPods: 2
- backend: shop/cart:80
  readyPods: 0
protection:
- rule: rule 0 on shop/front:https
  protection: open
- rule: rule 1 on shop/front:https
  protection: open
- rule: rule 0 on shop/front:http
  protection: open
- rule: rule 1 on shop/front:http
  protection: open
effectivePolicy: []
recentFailures:
- cause: ConnectionRefused
  total: 31
  last: "2025-12-31T23:59:55Z"
  endpoint: "10.0.0.1:8080"
  detail: "Cannot connect: Connection refused."
- cause: NoEndpoints
  total: 4
  last: "2025-12-31T23:58:30Z"
  endpoint: null
  detail: Backend shop/cart:80 has no ready endpoints.
notChecked: []
exit 1
