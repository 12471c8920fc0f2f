summary:
  controller:
    ready: 1
    total: 1
    versions:
    - "0.1.0"
    leader: controller-5b
  speakers:
    ready: 1
    total: 1
    versions:
    - "0.1.0"
  services:
    total: 1
    withAddress: 1
    waiting: 0
    notAnnounced: 0
  health:
    announced: 1
    unverified: 0
    unknown: 0
    degraded: 0
    down: 0
  configuration:
    isLegacy: false
    pools: 1
    l2Advertisements: 1
    bgpAdvertisements: 0
    bgpPeers: 0
  warnings:
    problems: 0
    notices: 0
sites: []
pools:
- name: first
  autoAssign: true
  used:
    ipv4:
      used: 1
      free: 15
  waiting: 0
  state: active
  addresses:
  - 192.0.2.0/28
nodes:
- name: n1
  ready: true
  speaker: Ready
  version: "0.1.0"
  services: 1
  interfaces:
  - eth0
  state: available
warnings: []
notChecked: []
exit 0
