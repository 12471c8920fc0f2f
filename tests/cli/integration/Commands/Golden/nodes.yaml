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
announced:
- node: n1
  address: 192.0.2.10
  requestsReceived: 42
  responsesSent: 41
  gratuitousSent: 6
  interfaces:
  - eth0
pings:
- node: n1
  pingTimeouts: 0
  pingsSent: 0
  latencyMillis: null
  schedulingDelayMillis: 3.2
- node: n2
  pingTimeouts: 3
  pingsSent: 72000
  latencyMillis: 0.4
  schedulingDelayMillis: null
- node: n3
  pingTimeouts: 11007
  pingsSent: 61000
  latencyMillis: 48.9
  schedulingDelayMillis: null
warnings:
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
notChecked:
- "The announcements of node n3 were not checked: the Node is not Ready."
- "The speaker on n2 was not queried: cannot get pods/proxy metallb-system/speaker-2: error trying to reach service: connection refused"
- "The speaker on n3 was not queried: cannot get pods/proxy metallb-system/speaker-3: error trying to reach service: connection refused"
- "The speaker on n4 was not queried: cannot get pods/proxy metallb-system/speaker-4: error trying to reach service: connection refused"
exit 1
