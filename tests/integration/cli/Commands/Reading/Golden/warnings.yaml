warnings:
- level: problem
  about: Pod/speaker-3
  finding:
    code: SpeakerDown
    message: The speaker on node n3 is not Ready (CrashLoopBackOff).
    remedy: Run kubectl -n metallb-system describe pod, and check the speaker's log and /readyz endpoint.
    docs: reference/reasons.md#speakerdown
- level: problem
  about: IPAddressPool/broken
  finding:
    code: InvalidAddresses
    message: "spec.addresses[0]: \"192.0.2.90-192.0.2.80\" is reversed; use 192.0.2.80-192.0.2.90."
    remedy: Use 192.0.2.0/24, 192.0.2.10-192.0.2.20 or 2001:db8::/64; a single address is 192.0.2.10/32.
    docs: reference/reasons.md#invalidaddresses
- level: problem
  about: Service/shop/waiting
  finding:
    code: PoolExhausted
    message: "Pool \"first\" is full; pool \"bank\" is reserved for other Services; pool \"manual\" assigns addresses only on request (autoAssign: false); pool \"broken\" is invalid."
    remedy: Add addresses to a pool or delete unused Services. An address is assigned as soon as one is free.
    docs: reference/reasons.md#poolexhausted
- level: problem
  about: Service/shop/local
  finding:
    code: NoLocalEndpoints
    message: externalTrafficPolicy is Local, and no eligible node has a ready endpoint.
    remedy: Run the Service's pods on eligible nodes, or set externalTrafficPolicy to Cluster.
    docs: reference/reasons.md#nolocalendpoints
- level: problem
  about: Service/shop/empty
  finding:
    code: NoEndpoints
    message: Service shop/empty has no ready IPv4 endpoints.
    remedy: Add a selector, or create an IPv4 EndpointSlice with the label kubernetes.io/service-name=empty.
    docs: reference/reasons.md#noendpoints
- level: problem
  about: Service/shop/twin
  finding:
    code: NoEndpoints
    message: Service shop/twin has no ready IPv4 endpoints.
    remedy: Add a selector, or create an IPv4 EndpointSlice with the label kubernetes.io/service-name=twin.
    docs: reference/reasons.md#noendpoints
- level: problem
  about: Service/shop/twin
  finding:
    code: DuplicateAllocation
    message: "192.0.2.10 is already allocated to the older Service shop/web."
    remedy: Give one of them another address, or let them share it with the metallb.io/allow-shared-ip annotation.
    docs: reference/reasons.md#duplicateallocation
- level: problem
  about: BGPPeer/spare
  finding:
    code: SessionDown
    message: "The BGP session with BGPPeer spare on node n1 is down: the peer refused the connection; check that it runs BGP on this port and has this node as a neighbor."
    remedy: Run clarion bgp neighbors, and see docs/guides/bgp-troubleshooting.md.
    docs: reference/reasons.md#sessiondown
- level: notice
  about: Namespace/metallb-system
  finding:
    code: VersionMismatch
    message: "Clarion's pods run different versions: 0.0.9 and 0.1.0."
    remedy: Wait for the rollout to finish. If it hangs, run kubectl -n metallb-system rollout status ds/speaker.
    docs: reference/reasons.md#versionmismatch
- level: notice
  about: ConfigMap/config
  finding:
    code: LegacyConfigMapIgnored
    message: "data.config: ConfigMap \"config\" is ignored because IPAddressPool \"bank\" exists; delete one or the other."
    remedy: Delete the ConfigMap, or delete the custom resources to use the ConfigMap again.
    docs: reference/reasons.md#legacyconfigmapignored
- level: notice
  about: Service/shop/twin
  finding:
    code: InterfaceUnusable
    message: Node n1 cannot announce 192.0.2.10 on eth9 (Missing).
    remedy: Correct the L2Advertisement's spec.interfaces, or bring the interface up on that node.
    docs: reference/reasons.md#interfaceunusable
notChecked:
- "The announcements of node n3 were not checked: the Node is not Ready."
- "The speaker on n2 was not queried: cannot get pods/proxy metallb-system/speaker-2: error trying to reach service: connection refused"
- "The speaker on n3 was not queried: cannot get pods/proxy metallb-system/speaker-3: error trying to reach service: connection refused"
- "The speaker on n4 was not queried: cannot get pods/proxy metallb-system/speaker-4: error trying to reach service: connection refused"
exit 1
