moves:
- addresses:
  - 192.0.2.1
  services:
  - shop/web
  to: n3
  reason: null
- addresses:
  - 192.0.2.2
  services:
  - shop/api
  - shop/api-udp
  to: n3
  reason: null
- addresses:
  - 192.0.2.3
  services:
  - shop/dns
  to: null
  reason: NoLocalEndpoints
- addresses:
  - 192.0.2.4
  services:
  - shop/mail
  to: n3
  reason: null
stranded:
- address: 192.0.2.3
  services:
  - shop/dns
  cause: "Without node n1: externalTrafficPolicy is Local, and no eligible node has a ready endpoint."
nodes:
- node: n1
  load: 4
  newLoad: 0
- node: n2
  load: 3
  newLoad: 3
- node: n3
  load: 0
  newLoad: 3
notChecked: []
exit 1
