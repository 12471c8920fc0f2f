# Default values of the Clarion chart. A value that also exists in MetalLB's chart has the same name here.
# docs/reference/helm-values.md is generated from the comments directly above the keys.

# Free IPs for Services, as CIDRs or ranges, such as `[192.168.1.240-192.168.1.250]`. The controller maintains an
# IPAddressPool and an L2Advertisement named `clarion` for them. Removing the value leaves both in place. A CIDR must
# start at its network address.
addresses: []

# The container image, which all components share.
image:
  # Image repository.
  repository: ghcr.io/clarion-lb/clarion
  # Image tag. If empty, the chart's `appVersion` is used.
  tag: ""
  # Image pull policy: `Always`, `IfNotPresent` or `Never`. If empty, the Kubernetes default applies.
  pullPolicy: ""
# Secrets for pulling the image from a private registry, as a list of objects with a `name`. With
# `gateway.enabled` or `ingress.enabled`, they must also exist in `gateway.namespace`.
imagePullSecrets: []

# Handle only Services with this `spec.loadBalancerClass`. If empty, Clarion handles only Services without a class.
# The Services of Gateways and IngressClasses are created with this class.
loadBalancerClass: ""

# Set this if only one node accepts the controllers' pods. It omits the PodDisruptionBudgets of replicated controllers,
# which would block `kubectl drain`. `deploy/install` sets it from the number of untainted nodes.
singleNode: false

# The controller, which allocates load balancer IPs.
controller:
  # Run the controller. Without it, Clarion allocates no IPs.
  enabled: true
  # Number of controller replicas. One replica is the leader, and the others are on standby.
  replicas: 1
  # Mark the pods of a node as not ready as soon as the speakers report the node dead, instead of waiting for
  # Kubernetes. Grants the controller `patch` on `pods/status`, and runs at least two replicas on different nodes.
  removeDeadEndpoints: false
  # Whether the admission webhook rejects invalid configuration when it is applied: `enabled` or `disabled`.
  webhookMode: enabled
  # Update strategy of the controller Deployment.
  strategy:
    # `RollingUpdate` or `Recreate`.
    type: RollingUpdate
  # Log level of the controller: `all`, `debug`, `info`, `warn`, `error` or `none`.
  logLevel: info
  # Additional command-line options for `clarion controller`.
  extraArgs: []
  # Additional containers for the controller pods.
  extraContainers: []
  # Resource requests and limits of the controller container. The default requests no CPU time, because the
  # new pod would evict an application from a full node. A CPU limit without a request adds a request of zero. A limit
  # below a default request also lowers that request.
  resources: &resources
    requests:
      memory: 64Mi
  # Pod security context of the controller pods.
  securityContext:
    runAsNonRoot: true
    runAsUser: 65534
    runAsGroup: 65534
    fsGroup: 65534
  # Priority class of the controller pods. If empty, `system-cluster-critical` is used.
  priorityClassName: ""
  # Runtime class of the controller pods.
  runtimeClassName: ""
  # Node selector for the controller pods, in addition to `kubernetes.io/os: linux`.
  nodeSelector: {}
  # Affinity for the controller pods. It is merged with the default node affinity, which requires amd64 or arm64.
  affinity: {}
  # Additional tolerations for the controller pods.
  tolerations: []
  # Additional labels for the controller pods.
  labels: {}
  # Additional annotations for the controller pods.
  podAnnotations: {}

# The virtual IP of the API server.
vip:
  # Run the agents (`clarion vip`) as a DaemonSet in `kube-system`, as on k3s and RKE2. They read their key from the
  # entry `key` of the Secret `clarion-vip` there, which you create, like any `imagePullSecrets`. Uninstalling the
  # chart removes the virtual IP.
  enabled: false
  # The virtual IP, with at most one address for each IP family. The controller never allocates these addresses, so
  # also set this for agents that run under systemd.
  addresses: []
  # Additional command-line options for `clarion vip`, each as `--name=value`, such as `--require-port=9345` for RKE2.
  extraArgs: []
  # Access to the agents' pods.
  rbac:
    # Allow the controller to list and watch the pods in `kube-system`. Only this value and `vip.enabled` create
    # objects there.
    enabled: true
  # Scraping of the agents' pods with the Prometheus Operator.
  podMonitor:
    # Create a PodMonitor with the labels, annotations, interval and relabelings of `prometheus.podMonitor`.
    enabled: false

# The speaker, which announces load balancer IPs in layer 2 mode and advertises them over BGP.
speaker:
  # Run the speakers. Without them, Clarion announces no IPs.
  enabled: true
  # Time within which a failed node's IPs move, from `500ms` to `10s`. The default tolerates a pause of 2 s, as during
  # the snapshot of a virtual machine. Use `500ms` on physical machines.
  failoverTime: 3s
  # While a node is dead, send new connections to the other pods of each Service. Gives the speakers the `NET_ADMIN`
  # capability, which they use for temporary nftables rules.
  avoidDeadNodes: true
  # Also run speakers on control plane nodes.
  tolerateMaster: true
  # Gossip between the speakers.
  memberlist:
    # UDP port for gossip between the speakers.
    mlBindPort: 7946
  # Names of the Secrets that BGPPeers may reference in `passwordSecret`. With `*`, the speakers can read any Secret in
  # their namespace whose name they know. With an empty list, they can read only the gossip keys.
  passwordSecrets: ["*"]
  # Interfaces that are excluded from layer 2 announcements.
  excludeInterfaces:
    # Never announce on virtual interfaces such as the bridges and tunnels of pod networks.
    enabled: true
  # Also announce from nodes with the label `node.kubernetes.io/exclude-from-external-load-balancers`.
  ignoreExcludeLB: false
  # Stable flows, which keep connections open when nodes join or leave.
  stableFlows:
    # Run the speakers with `--stable-flows` and the `NET_ADMIN` capability. Each Service must also opt in with the
    # annotation `clarion-lb.dev/stable-flows`.
    enabled: false
    # Interfaces that receive client traffic, if that is not only the interface with the node's InternalIP. Each node
    # must have at least one of them.
    interfaces: []
  # Update strategy of the speaker DaemonSet. By default, the new speaker on a node takes over before the old speaker
  # stops, so traffic is not interrupted.
  updateStrategy:
    # `RollingUpdate` or `OnDelete`.
    type: RollingUpdate
    # Settings for `RollingUpdate`.
    rollingUpdate:
      # Maximum number of nodes that run the old and the new speaker at the same time.
      maxSurge: 1
      # Maximum number of nodes without a ready speaker during an update. A value other than 0 disables the default
      # surge, so each speaker hands its layer 2 IPs over and stops before its replacement starts.
      maxUnavailable: 0
  # Log level of the speaker: `all`, `debug`, `info`, `warn`, `error` or `none`.
  logLevel: info
  # Additional command-line options for `clarion speaker`. `--stable-flows` and `--drop-unserved` also add the
  # `NET_ADMIN` capability.
  extraArgs: []
  # Additional containers for the speaker pods.
  extraContainers: []
  # Resource requests and limits of the speaker container. Do not set a CPU limit, because a throttled speaker replies
  # to ARP requests too late. The CPU request protects the speaker on a busy node. An update needs room for it twice.
  resources:
    requests:
      cpu: 100m
      memory: 48Mi
  # Pod security context of the speaker pods. The speaker container always runs as UID 0.
  securityContext: {}
  # Priority class of the speaker pods. If empty, `system-node-critical` is used.
  priorityClassName: ""
  # Runtime class of the speaker pods.
  runtimeClassName: ""
  # Node selector for the speaker pods, in addition to `kubernetes.io/os: linux`.
  nodeSelector: {}
  # Affinity for the speaker pods. It is merged with the default node affinity, which requires amd64 or arm64.
  affinity: {}
  # Additional tolerations for the speaker pods.
  tolerations: []
  # Additional labels for the speaker pods.
  labels: {}
  # Additional annotations for the speaker pods.
  podAnnotations: {}

# The Gateway API implementation.
gateway:
  # Install the gateway controller, the proxies and the GatewayClass `clarion`. Requires the Gateway API CRDs.
  enabled: false
  # The Gateway components already run in `gateway.namespace` and do not belong to this release, for example because
  # they were installed from `clarion-gateway.yaml`. `controller.removeDeadEndpoints` then covers them too.
  external: false
  # Namespace of the gateway controller and the proxies. It must differ from the release's namespace.
  namespace: clarion-gateway
  # Create `gateway.namespace` with the `restricted` Pod Security Standard. Helm never deletes the namespace.
  createNamespace: true
  # The TrafficPolicy for all Gateways of the class, as `NAMESPACE/NAME`. While it is missing, they are not served.
  defaultPolicy: ""
  # Number of gateway controller replicas. All replicas serve the proxies, and the leader writes to the API server.
  replicas: 2
  # Allow ExternalName Services in routes and TrafficPolicies. With multi-tenancy, Ingresses and private JWKS URLs need
  # this value too. Users can then publish any host that the proxies can reach, including other namespaces' Services.
  allowExternalNames: false
  # Allow the API server and the kubelet's port 10250 as backends, as authorization servers and in JWKS URLs.
  allowControlPlaneBackends: false
  # The gateway controller, which translates Gateway API resources into the proxies' configuration.
  controller:
    # Additional command-line options for `clarion gateway-controller`.
    extraArgs: []
    # Resource requests and limits of the gateway controller container.
    resources: *resources
    # Pod security context of the gateway controller pods. The image's UID is 65534, and any other UID works too.
    securityContext: &unprivileged
      runAsNonRoot: true
    # Node selector for the gateway controller pods, in addition to `kubernetes.io/os: linux`.
    nodeSelector: {}
    # Affinity for the gateway controller pods. It is merged with the default node affinity, which requires amd64 or arm64.
    affinity: {}
    # Additional tolerations for the gateway controller pods.
    tolerations: []
    # Additional labels for the gateway controller pods.
    labels: {}
    # Additional annotations for the gateway controller pods.
    podAnnotations: {}
  # The proxy, which runs as a DaemonSet and forwards the traffic of all Gateways.
  proxy:
    # The access log on standard output, which `clarion logs` reads.
    accessLog:
      # Log each request, and each connection of a TCP or TLS route.
      enabled: true
      # `json`, or `ingress-nginx` for tools that read that controller's default format.
      format: json
      # Include the queries of targets and referers. They can contain tokens.
      queries: false
    # Additional command-line options for `clarion gateway-proxy`.
    extraArgs: []
    # Resource requests and limits of the proxy container. The proxy derives its capacity from the memory limit, and
    # sheds load before it reaches that limit. The limit must be at least `256Mi` for that. Without the CPU request,
    # one busy pod on the node slows down every site.
    resources:
      requests:
        cpu: 100m
        memory: 64Mi
      limits:
        memory: 1Gi
    # Pod security context of the proxy pods.
    securityContext: *unprivileged
    # Node selector for the proxy pods, in addition to `kubernetes.io/os: linux`.
    nodeSelector: {}
    # Affinity for the proxy pods. It is merged with the default node affinity, which requires amd64 or arm64.
    affinity: {}
    # Additional tolerations for the proxy pods.
    tolerations: []
    # Additional labels for the proxy pods.
    labels: {}
    # Additional annotations for the proxy pods.
    podAnnotations: {}

# Turn on multi-tenancy if people whom you do not trust create Ingresses or routes.
multiTenancy:
  # Restrict Ingresses, and routes on another namespace's Gateway, to the domains of their namespace. Otherwise, any
  # namespace can serve any host.
  enabled: false
  # The namespaces of each domain, such as `{shop.example: [shop], "*.apps.example": [web, api]}`. The most specific
  # domain applies. `"*"` stands for all other names and for rules without a host.
  domains: {}
  # Limit on the summed size of each namespace's Gateways, routes, Ingresses and policies, in MiB.
  maxMebibytes: 16
  # Limit on the ports of each namespace's Gateways and ListenerSets.
  maxPorts: 256

# Ingress support. It runs in the gateway controller and the proxies, so the `gateway` values also apply.
ingress:
  # Install the gateway controller, the proxies and an IngressClass. The Gateway API CRDs are not required.
  enabled: false
  # Name of the IngressClass.
  className: clarion
  # Make the class the cluster's default, which serves the Ingresses that name no class.
  defaultClass: false
  # The TLS Secret (`NAMESPACE/NAME`) for hosts that have none, or `self-signed`. Without it, their handshakes fail.
  defaultCertificate: ""
  # The TrafficPolicy for all hosts of the class, as `NAMESPACE/NAME`. While it is missing, all requests are rejected.
  defaultPolicy: ""
  # The Services that `auth-url` can select in another class, behind a wildcard host or from another tenant, each as
  # `NAMESPACE/NAME`. Every policy can also use them as its identity provider or key set.
  authServices: []
  # Further TCP and UDP ports on the IP of the class, such as `22=git/ssh:22`, `53/UDP=dns/pihole:53` or
  # `25=mail/smtp:25 send-proxy`.
  ports: []
  # The entries of `ingress.ports` to which the allow list of the default policy applies, such as `22` or `53/UDP`.
  # `25=open` declares a port as public.
  allowListPorts: []
  # The Ingresses of ingress-nginx.
  nginx:
    # Also serve the Ingresses of class `nginx`, on the same IP. The IngressClass `nginx` does not need to exist.
    enabled: false
    # Write Clarion's IP to the status of those Ingresses. Set it to `false` while ingress-nginx is still running.
    writeStatus: true
  # The load balancer Service of the class.
  service:
    # Annotations for the Service, such as `{metallb.io/address-pool: public}`.
    annotations: {}
    # A list of the IPs to request, at most one for each IP family. No other Service gets them, but one that already
    # has such an IP keeps it. If empty, the Service gets any free IP.
    loadBalancerIPs: []
    # `Local` preserves the client's IP address. `Cluster` also lets nodes without a proxy accept traffic.
    externalTrafficPolicy: Local

# Clarion's custom resource definitions.
crds:
  # Install and upgrade the CRDs. Uninstalling the chart keeps the CRDs and all their objects, such as address pools.
  enabled: true

# Network policies. They do not apply to the speakers, which use the host network.
networkpolicies:
  # Create NetworkPolicies that limit the controllers' egress to the API server's port and their ingress to the ports
  # that they serve.
  enabled: false
  # Create a NetworkPolicy that denies all other traffic in Clarion's namespaces.
  defaultDeny: false
  # Port of the API server, for the controllers' egress rule.
  apiPort: 6443

# Monitoring with Prometheus.
prometheus:
  # Add the `prometheus.io/scrape`, `prometheus.io/scheme` and `prometheus.io/port` annotations to the pods.
  scrapeAnnotations: true
  # HTTPS port on which the controller, the speaker and the gateway controller serve metrics. The proxy uses HTTP on
  # port 17472.
  metricsPort: 9120
  # Allow Prometheus to discover Clarion's pods. Takes effect only if `prometheus.serviceAccount` is set and
  # `prometheus.podMonitor` or `prometheus.serviceMonitor` is enabled.
  rbacPrometheus: true
  # Name of the service account that Prometheus runs as, for `prometheus.rbacPrometheus`.
  serviceAccount: ""
  # Namespace of `prometheus.serviceAccount`.
  namespace: ""
  # Scraping with the Prometheus Operator.
  podMonitor:
    # Create PodMonitors and the service account token that they scrape with. Requires the Prometheus Operator.
    enabled: false
    # Additional labels for the PodMonitors.
    additionalLabels: {}
    # Annotations for the PodMonitors.
    annotations: {}
    # Pod label whose value becomes the Prometheus job name.
    jobLabel: app
    # Scrape interval, such as `30s`. If empty, the default interval of Prometheus applies.
    interval: ""
    # Relabeling rules that are applied to samples before ingestion.
    metricRelabelings: []
    # Additional relabeling rules that are applied to targets before scraping.
    relabelings: []
  # Scraping with the Prometheus Operator through Services, as an alternative to `prometheus.podMonitor`.
  serviceMonitor:
    # Create a headless Service and a ServiceMonitor for each component, and the service account token that they scrape
    # with. Requires the Prometheus Operator.
    enabled: false
    # Service label whose value becomes the Prometheus job name.
    jobLabel: app
    # Scrape interval, such as `30s`. If empty, the default interval of Prometheus applies.
    interval: ""
    # Relabeling rules that are applied to samples before ingestion.
    metricRelabelings: []
    # Relabeling rules that are applied to targets before scraping.
    relabelings: []
    # Settings for the controller. They also apply to the gateway controller and the proxies.
    controller: &serviceMonitor
      # Additional labels for the ServiceMonitor.
      additionalLabels: {}
      # Annotations for the ServiceMonitor and the Service.
      annotations: {}
      # TLS settings for scraping. `insecureSkipVerify` must be true, because each pod generates its own certificate.
      tlsConfig:
        insecureSkipVerify: true
    # Settings for the speakers, with the same keys as `prometheus.serviceMonitor.controller`.
    speaker: *serviceMonitor
  # Alerting with the Prometheus Operator. The expressions are in alerts.yaml.
  prometheusRule:
    # Create a PrometheusRule with the alerts. Requires the Prometheus Operator.
    enabled: false
    # Additional labels for the PrometheusRule.
    additionalLabels: {}
    # Annotations for the PrometheusRule.
    annotations: {}
    # Alert `MetalLBStaleConfig`: a configuration object is invalid and was rejected.
    staleConfig: &warning
      # Enable the alert.
      enabled: true
      # Labels of the alert.
      labels:
        severity: warning
    # Alert `MetalLBConfigNotLoaded`: a pod has not loaded the configuration.
    configNotLoaded: *warning
    # Alert `MetalLBAddressPoolExhausted`: an address pool has no free addresses.
    addressPoolExhausted:
      # Enable the alert.
      enabled: true
      # Labels of the alert.
      labels:
        severity: critical
      # Regular expression for the names of pools that do not trigger the alert.
      excludePools: ""
    # Alerts such as `MetalLBAddressPoolUsage75Percent`: the usage of an address pool exceeds a threshold.
    addressPoolUsage:
      # Enable the alerts.
      enabled: true
      # Usage thresholds. Each entry creates one alert with the given `percent` and `labels`.
      thresholds:
        - percent: 75
          labels: {severity: warning}
        - percent: 85
          labels: {severity: warning}
        - percent: 95
          labels: {severity: critical}
      # Regular expression for the names of pools that do not trigger the alerts.
      excludePools: ""
    # Alert `MetalLBBGPSessionDown`: a BGP session is down.
    bgpSessionDown:
      # Enable the alert.
      enabled: true
      # Labels of the alert.
      labels:
        severity: critical
    # Names of the `Clarion*` alerts in alerts.yaml to leave out, such as `[ClarionRouteFailing]`.
    disabledAlerts: []
    # Additional Prometheus alerting rules to include in the PrometheusRule.
    extraAlerts: []
