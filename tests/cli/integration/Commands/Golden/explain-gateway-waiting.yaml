gateway:
  addresses: []
  state: "AddressNotAssigned: Gateway shop/back has no address yet. Run 'clarion explain gateway/back -n shop' to see why."
  service: shop/back
  health: Down
  proxies:
    usable: 0
    total: 0
    byNode: {}
  created: "2025-12-31T23:50:00Z"
whatToDo:
- "IPAddressPool/first: Pool \"first\" is full. Add addresses to a pool or delete unused Services. An address is assigned as soon as one is free."
listeners:
- gateway: shop/back
  listener: http
  port: 80
  protocol: HTTP
  hostname: "*"
  routes: 0
  state: "AddressNotAssigned: The Gateway has no address yet."
routes: []
effectivePolicy: []
notChecked: []
exit 1
