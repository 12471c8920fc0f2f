summary:
  controller:
    ready: 1
    total: 1
    versions:
    - "0.1.0"
    leader: controller-5b
  speakers:
    ready: 1
    total: 1
    versions:
    - "0.1.0"
  services:
    total: 2
    withAddress: 1
    waiting: 1
    notAnnounced: 0
  health:
    announced: 1
    unverified: 0
    unknown: 0
    degraded: 0
    down: 0
  gateways:
    total: 2
    withProblems: 2
  multiTenancy: false
  configuration:
    isLegacy: false
    pools: 1
    l2Advertisements: 1
    bgpAdvertisements: 0
    bgpPeers: 0
  warnings:
    problems: 9
    notices: 0
sites:
- host: "*.shop.example"
  state: Down
  certificateExpiry: null
  readyEndpoints: 2
  protection: open
- host: www.shop.example
  state: Down
  certificateExpiry: null
  readyEndpoints: 2
  protection: open
- host: "*"
  state: Up
  certificateExpiry: null
  readyEndpoints: 2
  protection: open
pools:
- name: first
  autoAssign: true
  used:
    ipv4:
      used: 1
      free: 0
  waiting: 1
  state: full
  addresses:
  - 192.0.2.1/32
nodes:
- name: n1
  ready: true
  speaker: Ready
  version: "0.1.0"
  services: 1
  interfaces:
  - eth0
  state: available
warnings:
- severity: error
  object:
    kind: IPAddressPool
    namespace: ""
    name: first
  finding:
    code: PoolExhausted
    field: ""
    detail: Pool "first" is full. Add addresses to a pool or delete unused Services. An address is assigned as soon as one is free. Affects 1 Service (shop/back), 1 Gateway (shop/back).
    fix: ""
    effect: Down
    affected:
    - kind: Service
      namespace: shop
      name: back
    - kind: Gateway
      namespace: shop
      name: back
    docs: https://clarion-lb.dev/reference/reasons/#poolexhausted
- severity: error
  object:
    kind: Gateway
    namespace: shop
    name: front
  finding:
    code: InvalidCertificateRef
    field: spec.listeners[1]
    detail: "Listener https: Secret shop/site not found."
    fix: Create a kubernetes.io/tls Secret or correct tls.certificateRefs.
    effect: Degraded
    affected: []
    docs: https://clarion-lb.dev/reference/reasons/#invalidcertificateref
- severity: error
  object:
    kind: HTTPRoute
    namespace: bank
    name: intruder
  finding:
    code: NotAllowedByListeners
    field: spec.parentRefs[0]
    detail: Gateway shop/front has no listener that allows HTTPRoutes from namespace bank.
    fix: Allow the route's kind and namespace in the listener's allowedRoutes.
    effect: Rejected
    affected: []
    docs: https://clarion-lb.dev/reference/reasons/#notallowedbylisteners
- severity: error
  object:
    kind: HTTPRoute
    namespace: bank
    name: intruder
  finding:
    code: BackendNotFound
    field: spec.rules[0]
    detail: Service bank/web not found.
    fix: Create the Service or correct the route's backendRefs.
    effect: Degraded
    affected: []
    docs: https://clarion-lb.dev/reference/reasons/#backendnotfound
- severity: error
  object:
    kind: HTTPRoute
    namespace: shop
    name: www
  finding:
    code: ParentNotFound
    field: ""
    detail: Parent Gateway "fornt" not found.
    fix: Correct the name and namespace in spec.parentRefs. The namespace defaults to that of the route.
    effect: None
    affected: []
    docs: https://clarion-lb.dev/reference/reasons/#parentnotfound
- severity: error
  object:
    kind: HTTPRoute
    namespace: shop
    name: www
  finding:
    code: NoMatchingParent
    field: spec.parentRefs[1]
    detail: Gateway shop/front has no listener named "https" on port 8443.
    fix: Correct sectionName or port in the route's parentRefs, or omit both to use all listeners.
    effect: Rejected
    affected: []
    docs: https://clarion-lb.dev/reference/reasons/#nomatchingparent
- severity: error
  object:
    kind: HTTPRoute
    namespace: shop
    name: www
  finding:
    code: BackendNotFound
    field: spec.rules[0]
    detail: Service shop/old not found.
    fix: Create the Service or correct the route's backendRefs.
    effect: Degraded
    affected: []
    docs: https://clarion-lb.dev/reference/reasons/#backendnotfound
- severity: error
  object:
    kind: HTTPRoute
    namespace: shop
    name: www
  finding:
    code: BackendNotFound
    field: spec.rules[0]
    detail: Service shop/older not found.
    fix: Create the Service or correct the route's backendRefs.
    effect: Degraded
    affected: []
    docs: https://clarion-lb.dev/reference/reasons/#backendnotfound
- severity: error
  object:
    kind: Service
    namespace: shop
    name: cart
  finding:
    code: NoEndpoints
    field: ""
    detail: The Service has no endpoints. Affects 1 HTTPRoute (shop/www).
    fix: Add a selector, or create an EndpointSlice with the label kubernetes.io/service-name=cart.
    effect: Down
    affected:
    - kind: HTTPRoute
      namespace: shop
      name: www
    docs: https://clarion-lb.dev/reference/reasons/#noendpoints
notChecked: []
exit 1
