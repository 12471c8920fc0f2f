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
    healthy: 1
    unknown: 0
    degraded: 0
    down: 0
  gateways:
    total: 2
    withProblems: 2
  configuration:
    isLegacy: false
    pools: 1
    l2Advertisements: 1
    bgpAdvertisements: 0
    bgpPeers: 0
  warnings:
    problems: 10
    notices: 0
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
- level: problem
  about: Service/shop/back
  finding:
    code: PoolExhausted
    message: Pool "first" is full.
    remedy: Add addresses to a pool or delete unused Services. An address is assigned as soon as one is free.
    docs: reference/reasons.md#poolexhausted
- level: problem
  about: Gateway/shop/back
  finding:
    code: AddressNotAssigned
    message: Gateway shop/back has no address yet. Run 'clarion explain gateway/back -n shop' to see why.
    remedy: Run 'clarion explain gateway/NAME' to see why.
    docs: reference/reasons.md#addressnotassigned
- level: problem
  about: Gateway/shop/front
  finding:
    code: InvalidCertificateRef
    message: "Listener https: Secret shop/site not found. Create a kubernetes.io/tls Secret or correct tls.certificateRefs."
    remedy: Reference a kubernetes.io/tls Secret with a certificate and its key in tls.certificateRefs.
    docs: reference/reasons.md#invalidcertificateref
- level: problem
  about: HTTPRoute/bank/intruder
  finding:
    code: NotAllowedByListeners
    message: Gateway shop/front has no listener that allows HTTPRoutes from namespace bank.
    remedy: Allow the route's kind and namespace in the listener's allowedRoutes.
    docs: reference/reasons.md#notallowedbylisteners
- level: problem
  about: HTTPRoute/bank/intruder
  finding:
    code: BackendNotFound
    message: Service bank/web not found.
    remedy: Create the Service or correct the route's backendRefs.
    docs: reference/reasons.md#backendnotfound
- level: problem
  about: HTTPRoute/shop/www
  finding:
    code: ParentNotFound
    message: Parent Gateway "fornt" not found.
    remedy: Correct the name and namespace in spec.parentRefs. The namespace defaults to that of the route.
    docs: reference/reasons.md#parentnotfound
- level: problem
  about: HTTPRoute/shop/www
  finding:
    code: NoMatchingParent
    message: Gateway shop/front has no listener named "https" on port 8443.
    remedy: Correct sectionName or port in the route's parentRefs, or omit both to use all listeners.
    docs: reference/reasons.md#nomatchingparent
- level: problem
  about: HTTPRoute/shop/www
  finding:
    code: BackendNotFound
    message: Service shop/old not found.
    remedy: Create the Service or correct the route's backendRefs.
    docs: reference/reasons.md#backendnotfound
- level: problem
  about: HTTPRoute/shop/www
  finding:
    code: BackendNotFound
    message: Service shop/older not found.
    remedy: Create the Service or correct the route's backendRefs.
    docs: reference/reasons.md#backendnotfound
- level: problem
  about: HTTPRoute/shop/www
  finding:
    code: BackendUnavailable
    message: Backend Service shop/cart:80 has no ready endpoints.
    remedy: Check the Service's selector and pods with kubectl get endpointslices.
    docs: reference/reasons.md#backendunavailable
notChecked: []
exit 1
