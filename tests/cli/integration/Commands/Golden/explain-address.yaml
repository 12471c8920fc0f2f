address:
  services:
  - shop/twin
  - shop/web
  requestedBy: []
  pool: first
  announcedBy:
  - n1
  - n2
  health: Degraded
whatToDo:
- "Service/shop/twin: The Service has no endpoints. Add a selector, or create an EndpointSlice with the label kubernetes.io/service-name=twin."
- "Service/shop/twin: 192.0.2.10 is already allocated to the older Service shop/web. Give one of them another address, or let them share it with the metallb.io/allow-shared-ip annotation."
- "Service/shop/twin: Node n1 cannot announce 192.0.2.10 on eth9 (Missing). Correct the L2Advertisement's spec.interfaces, or bring the interface up on that node. If this is intended, add InterfaceUnusable to the annotation clarion-lb.dev/acknowledge of IPAddressPool \"first\"."
- For details, run clarion explain shop/twin
- For details, run clarion explain shop/web
notChecked:
- "The announcements of node n3 were not checked: the Node is not Ready."
exit 1
