installation:
  version: "0.1.0"
  isHealthy: true
  since: "2026-03-01T11:57:00Z"
  unknown: null
pools:
- name: first
  free: 9
  addresses:
  - 192.168.1.240-192.168.1.250
  - 2001:db8::/64
- name: 東京
  free: 12000
  addresses: []
- name: "été 😀"
  free: 1
  addresses: "a\u001B[31mred\nline"
nodes: []
nothing: []
remedies:
- "Write it as 192.0.2.0/24: one range for IPv4 and another one for IPv6, each on a line of its own."
