verdict:
  state: Down
path:
- step: IP
  state: down
  observed:
  - none
- step: Nodes
  state: idle
  observed:
  - none
- step: Pods
  state: idle
  observed:
  - "0 of 0 ready"
whatToDo:
- "IPAddressPool/first: Pool \"first\" is full; pool \"bank\" is reserved for other Services; pool \"manual\" assigns addresses only on request (autoAssign: false); pool \"broken\" is invalid. Add addresses to a pool or delete unused Services. An address is assigned as soon as one is free."
- "Pod/speaker-3: The speaker on node n3 is not Ready (CrashLoopBackOff). Run kubectl -n metallb-system describe pod, and check the speaker's log and /readyz endpoint."
- "ConfigMap/kube-proxy: kube-proxy runs in IPVS mode without strictARP, so every node replies to ARP requests for every load balancer IP. Set ipvs.strictARP to true in ConfigMap kube-system/kube-proxy and restart kube-proxy."
service:
  addresses: []
  pool: null
  since: null
  requests:
  - IPv4 (SingleStack)
  - ports 80/TCP
  created: "2025-12-31T23:50:00Z"
  allocation: PoolExhausted
health: []
announcement: {}
nodes: []
l2Advertisements: []
bgpNodes: []
routes: []
bgpAdvertisements: []
announced: []
decisions: []
traffic:
  endpoints:
    usable: 0
    total: 0
    byNode: {}
  externalTrafficPolicy: Cluster
  kubeProxy:
    mode: ipvs
    strictArp: false
    readyNodes: 0
events: []
notes: []
notChecked:
- "The announcements of node n3 were not checked: the Node is not Ready."
exit 1
