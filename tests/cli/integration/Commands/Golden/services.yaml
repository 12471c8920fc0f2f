services:
- namespace: shop
  name: empty
  addresses:
  - 192.0.2.12
  pool: first
  announcedBy: []
  endpoints:
    usable: 0
    total: 0
  since: null
  health: Down
  state: NoEndpoints
- namespace: shop
  name: local
  addresses:
  - 192.0.2.11
  pool: first
  announcedBy: []
  endpoints:
    usable: 1
    total: 1
  since: null
  health: Down
  state: NoLocalEndpoints
- namespace: shop
  name: twin
  addresses:
  - 192.0.2.10
  pool: first
  announcedBy:
  - n1
  - n2
  endpoints:
    usable: 0
    total: 0
  since: null
  health: Down
  state: NoEndpoints
- namespace: shop
  name: waiting
  addresses: []
  pool: null
  announcedBy: []
  endpoints:
    usable: 0
    total: 0
  since: null
  health: Down
  state: PoolExhausted
- namespace: shop
  name: web
  addresses:
  - 192.0.2.10
  pool: first
  announcedBy:
  - n1
  - n2
  endpoints:
    usable: 2
    total: 3
  since: "2025-12-28T00:00:00Z"
  health: Announced
  state: Announced
others:
- Service shop/other is ignored because its loadBalancerClass is "example.com/cloud".
notChecked:
- "The announcements of node n3 were not checked: the Node is not Ready."
exit 1
