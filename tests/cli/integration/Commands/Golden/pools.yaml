pools:
- name: bank
  autoAssign: true
  used:
    ipv4:
      used: 0
      free: 16
    ipv6:
      used: 0
      free: 9223372036854775807
  waiting: 0
  state: active
  addresses:
  - 198.51.100.0/28
  - 2001:db8::/64
- name: first
  autoAssign: true
  used:
    ipv4:
      used: 4
      free: 0
  waiting: 1
  state: full
  addresses:
  - 192.0.2.10-192.0.2.13
- name: manual
  autoAssign: false
  used:
    ipv4:
      used: 0
      free: 1
  waiting: 0
  state: active
  addresses:
  - 203.0.113.1/32
- name: broken
  autoAssign: null
  used: null
  waiting: null
  state: invalid
  addresses: []
neverAssigned: []
notChecked: []
exit 1
