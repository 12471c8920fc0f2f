verdict:
  state: Announced
path:
- step: IP
  state: ok
  observed:
  - "192.0.2.1 from pool \"first\""
- step: Nodes
  state: ok
  observed:
  - n1 (layer 2)
- step: Pods
  state: ok
  observed:
  - "1 of 1 ready"
  - targetPort 80 not tested
whatToDo:
- Clarion observed no problems.
service:
  addresses:
  - 192.0.2.1
  pool: first
  since: "2025-12-28T00:00:00Z"
  requests:
  - IPv4 (SingleStack)
  - ports 80/TCP
  created: "2025-12-10T00:00:00Z"
  allocation: Allocated
health:
- address: 192.0.2.1
  health: Announced
  layer2Nodes:
  - n1
  bgpNodes: []
  cause: null
announcement:
  announcedBy:
  - n1
  reason: Claimed
nodes:
- node: n1
  reason: Owner
  weight: 0
  explanation:
    message: The node announces the Service.
    remedy: No action needed.
    docs: https://clarion-lb.dev/reference/reasons/#owner
l2Advertisements:
- name: all
  reason: Applies
  explanation:
    message: The advertisement applies to the Service.
    remedy: No action needed.
    docs: https://clarion-lb.dev/reference/reasons/#applies
bgpNodes: []
routes: []
bgpAdvertisements: []
announced:
- node: n1
  address: 192.0.2.1
  requestsReceived: 7
  responsesSent: 7
  gratuitousSent: 6
  interfaces:
  - eth0
decisions: []
traffic:
  endpoints:
    usable: 1
    total: 1
    byNode:
      n1: 1
  externalTrafficPolicy: Cluster
  kubeProxy:
    mode: iptables
    strictArp: null
    readyNodes: 1
    readyOnOwner: true
events: []
notes: []
notChecked: []
exit 0
