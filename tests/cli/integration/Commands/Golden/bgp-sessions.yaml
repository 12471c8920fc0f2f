sessions:
- node: n1
  peer: router
  address: "10.0.0.1:179"
  asn: 64501
  state: Established
  since: "2025-12-31T21:00:00Z"
  routesSent: 1
  bfd: Up
  lastError: null
- node: n1
  peer: spare
  address: "10.0.0.2:179"
  asn: null
  state: Active
  since: "2025-12-31T23:59:30Z"
  routesSent: 0
  bfd: null
  lastError: the peer refused the connection; check that it runs BGP on this port and has this node as a neighbor
warnings: []
notChecked:
- "The speaker on n2 was not queried: cannot get pods/proxy metallb-system/speaker-2: error trying to reach service: connection refused"
- "The speaker on n3 was not queried: cannot get pods/proxy metallb-system/speaker-3: error trying to reach service: connection refused"
- "The speaker on n4 was not queried: cannot get pods/proxy metallb-system/speaker-4: error trying to reach service: connection refused"
exit 1
