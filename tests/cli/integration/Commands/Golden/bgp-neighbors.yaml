neighbors:
- node: n1
  peer: router
  state: Established
  since: "2025-12-31T21:00:00Z"
  lastError: "hold timer expired: no messages received from the peer"
  warning: null
  remote:
    address: 10.0.0.1
    asn: 64501
    routerId: 10.0.0.1
  local:
    address: 10.0.0.11
    asn: 64500
    routerId: 10.0.0.11
  nextHops:
    IPv4: 10.0.0.11
  timers:
    holdTimeSeconds: 90
    keepaliveTimeSeconds: 30
  capabilities:
  - IPv4
  - IPv6
  - "4-octet AS numbers"
  - extended messages
  restartTimeSeconds: 120
  routesSent: 1
  messagesSent:
    open: 2
    update: 3
    notification: 1
    keepalive: 361
    routeRefresh: 0
  messagesReceived:
    open: 2
    update: 1
    notification: 0
    keepalive: 360
    routeRefresh: 0
  bfd:
    state: Up
    intervalMillis: 300
    detectionMillis: 900
  hasPassword: true
- node: n1
  peer: spare
  state: Active
  since: "2025-12-31T23:59:30Z"
  lastError: the peer refused the connection; check that it runs BGP on this port and has this node as a neighbor
  warning: null
  remote:
    address: "10.0.0.2:179"
    asn: null
    routerId: null
  local:
    address: null
    asn: 64500
    routerId: 10.0.0.11
  nextHops: null
  timers: null
  capabilities: []
  restartTimeSeconds: null
  routesSent: 0
  messagesSent:
    open: 0
    update: 0
    notification: 0
    keepalive: 0
    routeRefresh: 0
  messagesReceived:
    open: 0
    update: 0
    notification: 0
    keepalive: 0
    routeRefresh: 0
  bfd: null
  hasPassword: false
notChecked:
- "The speaker on n2 was not queried: cannot get pods/proxy metallb-system/speaker-2: error trying to reach service: connection refused"
- "The speaker on n3 was not queried: cannot get pods/proxy metallb-system/speaker-3: error trying to reach service: connection refused"
- "The speaker on n4 was not queried: cannot get pods/proxy metallb-system/speaker-4: error trying to reach service: connection refused"
exit 1
