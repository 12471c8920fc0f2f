verdict:
  state: Announced
path:
- step: IP
  state: ok
  observed:
  - "192.0.2.10 from pool \"first\""
- step: Nodes
  state: degraded
  observed:
  - n1 (layer 2)
  - n1, n2 (BGP)
- step: Pods
  state: ok
  observed:
  - "2 of 3 ready"
  - targetPort 80, 443 not tested
whatToDo:
- "L2Advertisement/lan: Node n1 cannot announce 192.0.2.10 on eth9 (Missing). Correct the L2Advertisement's spec.interfaces, or bring the interface up on that node. If this is intended, add InterfaceUnusable to the annotation clarion-lb.dev/acknowledge of IPAddressPool \"first\"."
- "ConfigMap/kube-proxy: kube-proxy runs in IPVS mode without strictARP, so every node replies to ARP requests for every load balancer IP. Set ipvs.strictARP to true in ConfigMap kube-system/kube-proxy and restart kube-proxy."
- "Node: kube-proxy is not Ready on the announcing node, so traffic that arrives there may be dropped. Affects 2 Nodes (n1, n2). Run kubectl -n kube-system get pods -l k8s-app=kube-proxy -o wide."
service:
  addresses:
  - 192.0.2.10
  pool: first
  since: "2025-12-28T00:00:00Z"
  requests:
  - IPv4 (SingleStack)
  - ports 80/TCP 443/TCP
  created: "2025-12-10T00:00:00Z"
  allocation: Allocated
health:
- address: 192.0.2.10
  health: Degraded
  layer2Nodes:
  - n1
  bgpNodes:
  - n1
  - n2
  cause: NoEndpoints
announcement:
  announcedBy:
  - n1
  - n2
  reason: Ranked
nodes:
- node: n1
  reason: Owner
  weight: 0
  explanation:
    message: The node announces the Service.
    remedy: No action needed.
    docs: https://clarion-lb.dev/reference/reasons/#owner
- node: n2
  reason: Successor
  weight: 0
  explanation:
    message: The node is a standby that takes over if the nodes ranked above it fail.
    remedy: No action needed. To prefer this node, give it a weight in the L2Advertisement's preferredNodeSelectors.
    docs: https://clarion-lb.dev/reference/reasons/#successor
- node: n3
  reason: SpeakerNotReady
  weight: 0
  explanation:
    message: The node or its speaker pod is not Ready.
    remedy: "Check the node's speaker pod: kubectl -n metallb-system get pods -l component=speaker -o wide."
    docs: https://clarion-lb.dev/reference/reasons/#speakernotready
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
  reason: Owner
  sessions:
  - router Established
  - spare Active
  explanation:
    message: The node announces the Service.
    remedy: No action needed.
    docs: https://clarion-lb.dev/reference/reasons/#owner
- node: n2
  reason: Owner
  sessions: []
  explanation:
    message: The node announces the Service.
    remedy: No action needed.
    docs: https://clarion-lb.dev/reference/reasons/#owner
- node: n3
  reason: SpeakerNotReady
  sessions: []
  explanation:
    message: The node or its speaker pod is not Ready.
    remedy: "Check the node's speaker pod: kubectl -n metallb-system get pods -l component=speaker -o wide."
    docs: https://clarion-lb.dev/reference/reasons/#speakernotready
- node: n4
  reason: NodeLabeledExcludeBalancers
  sessions: []
  explanation:
    message: The node is excluded by label.
    remedy: Remove the label node.kubernetes.io/exclude-from-external-load-balancers from the node, or start the speakers with --ignore-exclude-lb.
    docs: https://clarion-lb.dev/reference/reasons/#nodelabeledexcludebalancers
routes:
- prefix: 192.0.2.10/32
  services:
  - shop/twin
  - shop/web
  nodes:
  - n1
  - n2
  peers:
  - router
  nextHops:
  - 10.0.0.11
  - 10.0.0.12
  communities: ""
  localPref: null
  asPathPrepend: 0
  med: null
  weight: null
bgpAdvertisements:
- name: fabric
  reason: Applies
  explanation:
    message: The advertisement applies to the Service.
    remedy: No action needed.
    docs: https://clarion-lb.dev/reference/reasons/#applies
announced:
- node: n1
  address: 192.0.2.10
  requestsReceived: 42
  responsesSent: 41
  gratuitousSent: 6
  interfaces:
  - eth0
decisions:
- time: "2025-12-31T23:00:00Z"
  node: n1
  owner: n1
  reason: Ranked
traffic:
  endpoints:
    usable: 2
    total: 3
    byNode:
      n1: 1
      n2: 1
  externalTrafficPolicy: Cluster
  kubeProxy:
    mode: ipvs
    strictArp: false
    readyNodes: 0
    readyOnOwner: false
events:
- lastSeen: "2025-12-31T23:00:00Z"
  type: Normal
  reason: nodeAssigned
  message: announcing from node "n1" with protocol "layer2"
notes: []
notChecked:
- "The announcements of node n3 were not checked: the Node is not Ready."
- "The speaker on n2 was not queried: cannot get pods/proxy metallb-system/speaker-2: error trying to reach service: connection refused"
exit 0
