# The alerting rules. Those named MetalLB* keep the names from MetalLB's chart, and take their labels from the same key
# under prometheus.prometheusRule in values.yaml. templates/monitoring.yaml replaces the uppercase placeholders.
staleConfig:
  alert: MetalLBStaleConfig
  expr: metallb_k8s_client_config_stale_bool == 1
  for: 1m
  annotations:
    description: "{{ $labels.pod }} rejected an invalid configuration object. Run `clarion warnings` for details."
    runbook_url: RUNBOOK#configuration-change-has-no-effect
configNotLoaded:
  alert: MetalLBConfigNotLoaded
  expr: metallb_k8s_client_config_loaded_bool == 0
  for: 1m
  annotations:
    description: "{{ $labels.pod }} has not loaded the configuration. Check the pod's log."
    runbook_url: RUNBOOK#clarion-pod-is-not-ready
addressPoolExhausted:
  alert: MetalLBAddressPoolExhausted
  expr: metallb_allocator_addresses_in_use_total{pool!~"EXCLUDED"} >= metallb_allocator_addresses_total unless on (pool) clarion_pool_acknowledged{reason="PoolExhausted"}
  for: 1m
  annotations:
    description: "IPAddressPool {{ $labels.pool }} has no free addresses. Run `clarion pools` for details."
    runbook_url: RUNBOOK#address-pool-is-nearly-full
addressPoolUsage:
  alert: MetalLBAddressPoolUsagePERCENTPercent
  expr: metallb_allocator_addresses_in_use_total{pool!~"EXCLUDED"} / metallb_allocator_addresses_total * 100 > PERCENT unless on (pool) clarion_pool_acknowledged{reason="PoolExhausted"}
  for: 1m
  annotations:
    description: "More than PERCENT% of the addresses in IPAddressPool {{ $labels.pool }} are in use. Run `clarion pools` for details."
    runbook_url: RUNBOOK#address-pool-is-nearly-full
bgpSessionDown:
  alert: MetalLBBGPSessionDown
  expr: metallb_bgp_session_up == 0
  for: 1m
  annotations:
    description: "The BGP session between {{ $labels.pod }} and peer {{ $labels.peer }} is down. Run `clarion bgp sessions` for details."
    runbook_url: RUNBOOK#bgp-session-is-down
addressAnnouncedTwice:
  alert: ClarionAddressAnnouncedTwice
  labels: {severity: critical}
  expr: count by (ip) (count by (ip, node) (metallb_speaker_announced{protocol="layer2"})) > 1
  for: 1m
  annotations:
    description: "More than one node announces load balancer IP {{ $labels.ip }} in layer 2 mode. Run `clarion l2 owners` for details."
    runbook_url: RUNBOOK#multiple-nodes-announce-the-same-ip
addressConflict:
  alert: ClarionAddressConflict
  labels: {severity: critical}
  expr: clarion_layer2_address_conflicts > 0
  annotations:
    description: "A host outside the cluster also uses load balancer IP {{ $labels.ip }}. Run `clarion warnings` for details."
    runbook_url: RUNBOOK#ip-address-conflict
speakerGone:
  alert: ClarionSpeakerGone
  labels: {severity: warning}
  # A speaker that shut down gracefully and does not restart keeps the status Leaving.
  expr: clarion_members{status=~"SpeakerGone|SpeakerUnheard|Leaving"} > 0
  for: 1m
  annotations:
    description: "A node responds to pings, but its speaker is unreachable from {{ $labels.pod }}. Run `clarion nodes` for details."
    runbook_url: RUNBOOK#clarion-pod-is-not-ready
nodesUnheard:
  alert: ClarionNodesUnheard
  labels: {severity: warning}
  expr: clarion_members{status="Unheard"} > 0
  for: 1m
  annotations:
    description: "{{ $labels.pod }} has never received a reply from another node. The other nodes are down, or a firewall blocks the traffic. Run `clarion nodes` for details."
    runbook_url: RUNBOOK#nodes-cannot-reach-each-other
speakerLate:
  alert: ClarionSpeakerLate
  labels: {severity: warning}
  expr: clarion_gossip_lateness_seconds > 0.3
  for: 5m
  annotations:
    description: "{{ $labels.pod }} sends its probes more than 0.3s late because it does not get enough CPU time. Run `clarion nodes` for details."
    runbook_url: RUNBOOK#speaker-is-starved-of-cpu
noController:
  alert: ClarionNoController
  labels: {severity: critical}
  expr: absent(clarion_controller_leader == 1)
  for: 2m
  annotations:
    description: "No controller is the leader, so no load balancer IPs are allocated, or Prometheus cannot scrape the leader. Run `clarion status` for details."
    runbook_url: RUNBOOK#clarion-pod-is-not-ready
servicesWaiting:
  alert: ClarionServicesWaiting
  labels: {severity: warning}
  expr: clarion_services_waiting > 0
  for: 5m
  annotations:
    description: "{{ $value }} LoadBalancer Services have no load balancer IP. Run `clarion services` for details."
    runbook_url: RUNBOOK#service-has-no-external-ip
servicesUnannounced:
  alert: ClarionServicesUnannounced
  labels: {severity: critical}
  expr: clarion_services_unannounced{reason!="NoEndpoints"} > 0
  for: 1m
  annotations:
    description: "{{ $value }} Services are not announced by any node (reason: {{ $labels.reason }}). Run `clarion warnings` for details."
    runbook_url: RUNBOOK#load-balancer-ip-is-unreachable
addressDown:
  alert: ClarionAddressDown
  labels: {severity: critical}
  expr: max by (ip, service) (clarion_address_health{state="Down", reason!="NoEndpoints"}) == 1
  for: 1m
  annotations:
    description: "Load balancer IP {{ $labels.ip }} is down. Run `clarion explain {{ $labels.service }}` for details."
    runbook_url: RUNBOOK#load-balancer-ip-is-not-healthy
addressDegraded:
  alert: ClarionAddressDegraded
  labels: {severity: warning}
  expr: max by (ip, service) (clarion_address_health{state="Degraded", reason!="NoEndpoints"}) == 1
  for: 5m
  annotations:
    description: "Load balancer IP {{ $labels.ip }} is degraded. Run `clarion explain {{ $labels.service }}` for details."
    runbook_url: RUNBOOK#load-balancer-ip-is-not-healthy
addressHealthUnknown:
  alert: ClarionAddressHealthUnknown
  labels: {severity: warning}
  expr: max by (ip, service) (clarion_address_health{state="Unknown", reason!="AnnouncedExternally"}) == 1
  for: 5m
  annotations:
    description: "The health of load balancer IP {{ $labels.ip }} is unknown. Run `clarion explain {{ $labels.service }}` for details."
    runbook_url: RUNBOOK#load-balancer-ip-is-not-healthy
stableFlowsInactive:
  alert: ClarionStableFlowsInactive
  labels: {severity: warning}
  expr: clarion_services_stable_flows_inactive{reason!="NoEndpointNodes"} > 0
  for: 5m
  annotations:
    description: "Stable flows are not in effect for {{ $value }} Services that request them (reason: {{ $labels.reason }}). Run `clarion warnings` for details."
    runbook_url: RUNBOOK#stable-flows-are-not-in-effect
proxyStale:
  alert: ClarionProxyStale
  labels: {severity: warning}
  expr: max by (proxy, cause) (clarion_gateway_proxy_stale) == 1
  for: 1m
  annotations:
    description: "Gateway proxy {{ $labels.proxy }} does not serve the current configuration (cause: {{ $labels.cause }}). Run `clarion warnings` for details."
    runbook_url: RUNBOOK#gateway-proxy-is-stale
certificateExpiring:
  alert: ClarionCertificateExpiring
  labels: {severity: warning}
  expr: max by (secret) (clarion_gateway_certificate_expiry_timestamp_seconds) and max by (secret) (clarion_gateway_certificate_renewal_timestamp_seconds) < time()
  for: 5m
  annotations:
    description: "The certificate in Secret {{ $labels.secret }} is valid only until {{ $value | humanizeTimestamp }}. Run `clarion warnings` for details."
    runbook_url: RUNBOOK#certificate-is-rejected-or-expires-soon
routeFailing:
  alert: ClarionRouteFailing
  labels: {severity: warning}
  expr: sum by (route) (rate(clarion_gateway_requests_total{code="5xx"}[5m])) / sum by (route) (rate(clarion_gateway_requests_total[5m])) > 0.05
  for: 5m
  annotations:
    description: "More than 5% of the requests to route {{ $labels.route }} fail with a 5xx status. Run `clarion warnings` for details."
    runbook_url: RUNBOOK#gateway-returns-404-or-5xx
vipOwnerCount:
  alert: ClarionVipOwnerCount
  labels: {severity: critical}
  expr: sum by (address) (clarion_vip_owner) != 1
  for: 1m
  annotations:
    description: "{{ $value }} agents hold the API server's virtual IP {{ $labels.address }} instead of one. Run `clarion vip status` on the control-plane nodes."
    runbook_url: RUNBOOK#virtual-ip-of-the-api-server-is-not-healthy
vipProblems:
  alert: ClarionVipProblems
  labels: {severity: warning}
  expr: clarion_vip_problems > 0
  for: 5m
  annotations:
    description: "Agent {{ $labels.instance }} reports a problem with the API server's virtual IP {{ $labels.address }}. Run `clarion vip status` on its node."
    runbook_url: RUNBOOK#virtual-ip-of-the-api-server-is-not-healthy
