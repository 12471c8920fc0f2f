owners:
- addresses:
  - 192.0.2.1
  services:
  - shop/web
  owner: n1
  since: "2025-12-28T00:00:00Z"
  reason: Claimed
  next: n2
  health: Announced
- addresses:
  - 192.0.2.2
  services:
  - shop/api
  - shop/api-udp
  owner: n1
  since: "2025-12-30T00:00:00Z"
  reason: Claimed
  next: n2
  health: Announced
- addresses:
  - 192.0.2.3
  services:
  - shop/dns
  owner: n1
  since: "2025-12-31T00:00:00Z"
  reason: Ranked
  next: null
  health: Announced
- addresses:
  - 192.0.2.4
  services:
  - shop/mail
  owner: n1
  since: "2025-12-31T12:00:00Z"
  reason: LeastLoaded
  next: n3
  health: Announced
- addresses:
  - 192.0.2.5
  services:
  - shop/chat
  owner: n2
  since: "2025-12-31T23:00:00Z"
  reason: Claimed
  next: n1
  health: Announced
- addresses:
  - 192.0.2.6
  services:
  - shop/video
  owner: n2
  since: "2025-12-31T23:30:00Z"
  reason: Claimed
  next: n3
  health: Announced
- addresses:
  - 192.0.2.7
  services:
  - shop/idle
  owner: null
  since: null
  reason: NoEndpoints
  next: null
  health: Down
notChecked:
- "The speaker on n2 was not queried: cannot get pods/proxy metallb-system/speaker-2: error trying to reach service: connection refused"
- "The speaker on n3 was not queried: cannot get pods/proxy metallb-system/speaker-3: error trying to reach service: connection refused"
exit 1
