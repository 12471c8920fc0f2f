summary:
  controller:
    ready: 1
    total: 1
    versions:
    - "0.1.0"
    leader: controller-5b
  speakers:
    ready: 3
    total: 4
    versions:
    - "0.0.9"
    - "0.1.0"
  services:
    total: 5
    withAddress: 4
    waiting: 1
    notAnnounced: 2
  health:
    announced: 0
    unverified: 0
    unknown: 0
    degraded: 1
    down: 2
  configuration:
    isLegacy: false
    pools: 3
    l2Advertisements: 2
    bgpAdvertisements: 1
    bgpPeers: 1
  warnings:
    problems: 9
    notices: 3
sites: []
pools:
- name: bank
  autoAssign: true
  used:
    ipv4:
      used: 0
      free: 16
    ipv6:
      used: 0
      free: 9223372036854775807
  waiting: 0
  state: active
  addresses:
  - 198.51.100.0/28
  - 2001:db8::/64
- name: first
  autoAssign: true
  used:
    ipv4:
      used: 4
      free: 0
  waiting: 1
  state: full
  addresses:
  - 192.0.2.10-192.0.2.13
- name: manual
  autoAssign: false
  used:
    ipv4:
      used: 0
      free: 1
  waiting: 0
  state: active
  addresses:
  - 203.0.113.1/32
- name: broken
  autoAssign: null
  used: null
  waiting: null
  state: invalid
  addresses: []
nodes:
- name: n1
  ready: true
  speaker: Ready
  version: "0.1.0"
  services: 2
  interfaces:
  - eth0
  state: "degraded: SessionDown"
- name: n2
  ready: true
  speaker: Ready
  version: "0.0.9"
  services: 2
  interfaces:
  - eth0
  state: available
- name: n3
  ready: false
  speaker: CrashLoopBackOff
  version: "0.1.0"
  services: 0
  interfaces: []
  state: "node not Ready: other nodes take over its addresses"
- name: n4
  ready: true
  speaker: Ready
  version: "0.1.0"
  services: 0
  interfaces:
  - eth0
  state: "label node.kubernetes.io/exclude-from-external-load-balancers: announces nothing"
warnings:
- severity: error
  object:
    kind: Pod
    namespace: ""
    name: speaker-3
  finding:
    code: SpeakerNotReady
    field: ""
    detail: The speaker on node n3 is not Ready (CrashLoopBackOff).
    fix: Run kubectl -n metallb-system describe pod, and check the speaker's log and /readyz endpoint.
    effect: None
    affected: []
    docs: https://clarion-lb.dev/reference/reasons/#speakernotready
- severity: error
  object:
    kind: IPAddressPool
    namespace: ""
    name: broken
  finding:
    code: InvalidAddresses
    field: spec.addresses[0]
    detail: "\"192.0.2.90-192.0.2.80\" is reversed."
    fix: Use 192.0.2.80-192.0.2.90.
    effect: Rejected
    affected: []
    docs: https://clarion-lb.dev/reference/reasons/#invalidaddresses
- severity: error
  object:
    kind: IPAddressPool
    namespace: ""
    name: first
  finding:
    code: PoolExhausted
    field: ""
    detail: "Pool \"first\" is full; pool \"bank\" is reserved for other Services; pool \"manual\" assigns addresses only on request (autoAssign: false); pool \"broken\" is invalid. Add addresses to a pool or delete unused Services. An address is assigned as soon as one is free. Affects 1 Service (shop/waiting)."
    fix: ""
    effect: Down
    affected:
    - kind: Service
      namespace: shop
      name: waiting
    docs: https://clarion-lb.dev/reference/reasons/#poolexhausted
- severity: error
  object:
    kind: Service
    namespace: shop
    name: local
  finding:
    code: NoLocalEndpoints
    field: ""
    detail: externalTrafficPolicy is Local, and no eligible node has a ready endpoint.
    fix: Run the Service's pods on eligible nodes, or set externalTrafficPolicy to Cluster.
    effect: Down
    affected: []
    docs: https://clarion-lb.dev/reference/reasons/#nolocalendpoints
- severity: error
  object:
    kind: Service
    namespace: shop
    name: empty
  finding:
    code: NoEndpoints
    field: ""
    detail: The Service has no endpoints.
    fix: Add a selector, or create an EndpointSlice with the label kubernetes.io/service-name=empty.
    effect: Down
    affected: []
    docs: https://clarion-lb.dev/reference/reasons/#noendpoints
- severity: error
  object:
    kind: Service
    namespace: shop
    name: twin
  finding:
    code: NoEndpoints
    field: ""
    detail: The Service has no endpoints.
    fix: Add a selector, or create an EndpointSlice with the label kubernetes.io/service-name=twin.
    effect: Down
    affected: []
    docs: https://clarion-lb.dev/reference/reasons/#noendpoints
- severity: error
  object:
    kind: Service
    namespace: shop
    name: twin
  finding:
    code: DuplicateAllocation
    field: ""
    detail: "192.0.2.10 is already allocated to the older Service shop/web."
    fix: Give one of them another address, or let them share it with the metallb.io/allow-shared-ip annotation.
    effect: Degraded
    affected: []
    docs: https://clarion-lb.dev/reference/reasons/#duplicateallocation
- severity: error
  object:
    kind: BGPPeer
    namespace: ""
    name: spare
  finding:
    code: SessionDown
    field: ""
    detail: "The BGP session with BGPPeer spare on node n1 is down: the peer refused the connection; check that it runs BGP on this port and has this node as a neighbor."
    fix: Run clarion bgp neighbors, and see https://clarion-lb.dev/operations/troubleshooting/.
    effect: Degraded
    affected: []
    docs: https://clarion-lb.dev/reference/reasons/#sessiondown
- severity: error
  object:
    kind: Service
    namespace: shop
    name: other
  finding:
    code: ServiceClassMismatch
    field: ""
    detail: The Service has loadBalancerClass "example.com/cloud", and Clarion handles Services with no loadBalancerClass. No other load balancer has assigned an IP.
    fix: The loadBalancerClass field is immutable. Recreate the Service without it, or start the controller and speakers with a different --lb-class.
    effect: Down
    affected: []
    docs: https://clarion-lb.dev/reference/reasons/#serviceclassmismatch
- severity: warning
  object:
    kind: Namespace
    namespace: ""
    name: metallb-system
  finding:
    code: VersionMismatch
    field: ""
    detail: "Clarion's pods run different versions: 0.0.9 and 0.1.0."
    fix: Wait for the rollout to finish. If it hangs, run kubectl -n metallb-system rollout status ds/speaker.
    effect: None
    affected: []
    docs: https://clarion-lb.dev/reference/reasons/#versionmismatch
- severity: warning
  object:
    kind: ConfigMap
    namespace: ""
    name: config
  finding:
    code: SettingIgnored
    field: data.config
    detail: ConfigMap "config" is ignored because IPAddressPool "bank" exists.
    fix: Delete one or the other.
    effect: Ignored
    affected: []
    docs: https://clarion-lb.dev/reference/reasons/#settingignored
- severity: warning
  object:
    kind: L2Advertisement
    namespace: ""
    name: lan
  finding:
    code: InterfaceUnusable
    field: ""
    detail: Node n1 cannot announce 192.0.2.10 on eth9 (Missing). Affects 2 Services (shop/twin, shop/web).
    fix: Correct the L2Advertisement's spec.interfaces, or bring the interface up on that node. If this is intended, add InterfaceUnusable to the annotation clarion-lb.dev/acknowledge of IPAddressPool "first".
    effect: None
    affected:
    - kind: Service
      namespace: shop
      name: twin
    - kind: Service
      namespace: shop
      name: web
    docs: https://clarion-lb.dev/reference/reasons/#interfaceunusable
notChecked:
- "The announcements of node n3 were not checked: the Node is not Ready."
exit 1
