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
notChecked:
- "The announcements of node n3 were not checked: the Node is not Ready."
exit 0
