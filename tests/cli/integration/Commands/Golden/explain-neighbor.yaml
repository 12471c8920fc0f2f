address:
  services: []
  requestedBy: []
  pool: null
whatToDo:
- Clarion does not manage this address. To assign it to Services, add it to an IPAddressPool.
notChecked: []
exit 0
