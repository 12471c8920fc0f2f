verdict:
  state: Down
path:
- step: IP
  state: ok
  observed:
  - "192.0.2.11 from pool \"first\""
- step: Nodes
  state: down
  observed:
  - none
- step: Pods
  state: ok
  observed:
  - "1 of 1 ready"
  - targetPort 53 not tested
whatToDo:
- "Service/shop/local: externalTrafficPolicy is Local, and no eligible node has a ready endpoint. Run the Service's pods on eligible nodes, or set externalTrafficPolicy to Cluster."
- "Pod/speaker-3: The speaker on node n3 is not Ready (CrashLoopBackOff). Run kubectl -n metallb-system describe pod, and check the speaker's log and /readyz endpoint."
- "ConfigMap/kube-proxy: kube-proxy runs in IPVS mode without strictARP, so every node replies to ARP requests for every load balancer IP. Set ipvs.strictARP to true in ConfigMap kube-system/kube-proxy and restart kube-proxy."
service:
  addresses:
  - 192.0.2.11
  pool: first
  since: null
  requests:
  - IPv4 (SingleStack)
  - ports 53/UDP
  created: "2025-12-11T00:00:00Z"
  allocation: Allocated
health:
- address: 192.0.2.11
  health: Down
  layer2Nodes: []
  bgpNodes: []
  cause: NoLocalEndpoints
announcement:
  announcedBy: []
  reason: NoLocalEndpoints
nodes:
- node: n1
  reason: NoLocalEndpoints
  weight: 0
  explanation:
    message: externalTrafficPolicy is Local, and the node has no ready endpoint.
    remedy: Run one of the Service's pods on the node, or set externalTrafficPolicy to Cluster.
    docs: https://clarion-lb.dev/reference/reasons/#nolocalendpoints
- node: n2
  reason: NoLocalEndpoints
  weight: 0
  explanation:
    message: externalTrafficPolicy is Local, and the node has no ready endpoint.
    remedy: Run one of the Service's pods on the node, or set externalTrafficPolicy to Cluster.
    docs: https://clarion-lb.dev/reference/reasons/#nolocalendpoints
- node: n3
  reason: NoLocalEndpoints
  weight: 0
  explanation:
    message: externalTrafficPolicy is Local, and the node has no ready endpoint.
    remedy: Run one of the Service's pods on the node, or set externalTrafficPolicy to Cluster.
    docs: https://clarion-lb.dev/reference/reasons/#nolocalendpoints
- node: n4
  reason: NodeLabeledExcludeBalancers
  weight: 0
  explanation:
    message: The node is excluded by label.
    remedy: Remove the label node.kubernetes.io/exclude-from-external-load-balancers from the node, or start the speakers with --ignore-exclude-lb.
    docs: https://clarion-lb.dev/reference/reasons/#nodelabeledexcludebalancers
l2Advertisements:
- name: gold
  reason: ServiceNotSelected
  explanation:
    message: The advertisement's serviceSelectors do not match the Service's labels.
    remedy: Fix the advertisement's serviceSelectors or the Service's labels.
    docs: https://clarion-lb.dev/reference/reasons/#servicenotselected
- name: lan
  reason: Applies
  explanation:
    message: The advertisement applies to the Service.
    remedy: No action needed.
    docs: https://clarion-lb.dev/reference/reasons/#applies
bgpNodes:
- node: n1
  reason: NoLocalEndpoints
  sessions: []
  explanation:
    message: externalTrafficPolicy is Local, and the node has no ready endpoint.
    remedy: Run one of the Service's pods on the node, or set externalTrafficPolicy to Cluster.
    docs: https://clarion-lb.dev/reference/reasons/#nolocalendpoints
- node: n2
  reason: NoLocalEndpoints
  sessions: []
  explanation:
    message: externalTrafficPolicy is Local, and the node has no ready endpoint.
    remedy: Run one of the Service's pods on the node, or set externalTrafficPolicy to Cluster.
    docs: https://clarion-lb.dev/reference/reasons/#nolocalendpoints
- node: n3
  reason: NoLocalEndpoints
  sessions: []
  explanation:
    message: externalTrafficPolicy is Local, and the node has no ready endpoint.
    remedy: Run one of the Service's pods on the node, or set externalTrafficPolicy to Cluster.
    docs: https://clarion-lb.dev/reference/reasons/#nolocalendpoints
- node: n4
  reason: NodeLabeledExcludeBalancers
  sessions: []
  explanation:
    message: The node is excluded by label.
    remedy: Remove the label node.kubernetes.io/exclude-from-external-load-balancers from the node, or start the speakers with --ignore-exclude-lb.
    docs: https://clarion-lb.dev/reference/reasons/#nodelabeledexcludebalancers
routes: []
bgpAdvertisements:
- name: fabric
  reason: Applies
  explanation:
    message: The advertisement applies to the Service.
    remedy: No action needed.
    docs: https://clarion-lb.dev/reference/reasons/#applies
announced: []
decisions: []
traffic:
  endpoints:
    usable: 1
    total: 1
    byNode:
      n4: 1
  externalTrafficPolicy: Local
  kubeProxy:
    mode: ipvs
    strictArp: false
    readyNodes: 0
events: []
notes: []
notChecked:
- "The announcements of node n3 were not checked: the Node is not Ready."
exit 1
