moves:
- addresses:
  - 192.0.2.1
  services:
  - shop/web
  from: n1
  to: n3
- addresses:
  - 192.0.2.2
  services:
  - shop/api
  - shop/api-udp
  from: n1
  to: n3
nodes:
- node: n1
  load: 4
  newLoad: 2
- node: n2
  load: 3
  newLoad: 3
- node: n3
  load: 0
  newLoad: 2
notChecked: []
exit 0
