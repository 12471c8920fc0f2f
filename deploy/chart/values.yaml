# What MetalLB's chart has too has its name here; docs/install.md has a table.

# One image is for all roles.
image:
  repository: ghcr.io/clarion-lb/clarion
  # By default, the version of this chart.
  tag: ""
  pullPolicy: ""
imagePullSecrets: []

# Handle only Services with this spec.loadBalancerClass; by default, only those without one.
loadBalancerClass: ""

controller:
  # Of several, one works and the others stand by.
  replicas: 1
  podDisruptionBudget:
    enabled: false
  # enabled or disabled: refuse mistakes when they are applied (docs/webhook.md).
  webhookMode: enabled
  # By default, two controllers of different versions never run side by side.
  strategy:
    type: Recreate
  # all, debug, info, warn, error or none
  logLevel: info
  # Further options, see docs/reference.md.
  extraArgs: []
  extraContainers: []
  resources: &resources
    requests:
      cpu: 100m
      memory: 64Mi
  securityContext: &unprivileged
    runAsNonRoot: true
    runAsUser: 65534
    runAsGroup: 65534
    fsGroup: 65534
  priorityClassName: ""
  runtimeClassName: ""
  nodeSelector: {}
  affinity: {}
  tolerations: []
  labels: {}
  podAnnotations: {}

speaker:
  # Also run on the nodes of the control plane.
  tolerateMaster: true
  memberlist:
    # UDP port on which speakers talk to each other.
    mlBindPort: 7946
  # Never announce on bridges and tunnels of pod networks, and the like.
  excludeInterfaces:
    enabled: true
  # Also announce from nodes labeled node.kubernetes.io/exclude-from-external-load-balancers.
  ignoreExcludeLB: false
  # By default, a node's new speaker answers before the old one ends, so that no client notices.
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  logLevel: info
  extraArgs: []
  extraContainers: []
  # Set no CPU limit: a throttled speaker answers ARP too late.
  resources: *resources
  securityContext: {}
  priorityClassName: ""
  runtimeClassName: ""
  nodeSelector: {}
  affinity: {}
  tolerations: []
  labels: {}
  podAnnotations: {}

# Gateway API (docs/gateway.md). Its CRDs must be in the cluster.
gateway:
  enabled: false
  # Number of gateway controllers. All of them serve the proxies, and the leader writes to the API server.
  replicas: 2
  # Evict one gateway controller at a time. The budget is omitted unless two nodes accept the pods.
  podDisruptionBudget:
    enabled: true
  controller:
    extraArgs: []
    resources: *resources
    securityContext: *unprivileged
    nodeSelector: {}
    affinity: {}
    tolerations: []
    labels: {}
    podAnnotations: {}
  proxy:
    # For example --access-log.
    extraArgs: []
    resources: *resources
    securityContext: *unprivileged
    nodeSelector: {}
    affinity: {}
    tolerations: []
    labels: {}
    podAnnotations: {}

crds:
  # Definitions, and with them all pools, stay when the chart is uninstalled.
  enabled: true

networkpolicies:
  # Let the controllers reach only the API server, and be reached only where they serve.
  enabled: false
  # Forbid everything else in the namespace.
  defaultDeny: false
  apiPort: 6443

prometheus:
  scrapeAnnotations: true
  metricsPort: 9120
  # Lets this account of Prometheus, in this namespace, find the pods.
  rbacPrometheus: true
  serviceAccount: ""
  namespace: ""
  # For the Prometheus operator.
  podMonitor:
    enabled: false
    additionalLabels: {}
    annotations: {}
    jobLabel: app
    # By default, Prometheus' own.
    interval: ""
    metricRelabelings: []
    relabelings: []
  # Also for the Prometheus operator; alerts.yaml has the expressions.
  prometheusRule:
    enabled: false
    additionalLabels: {}
    annotations: {}
    # What each alert links to, with the section that says what to do.
    runbookUrl: https://github.com/clarion-lb/clarion/blob/main/docs/troubleshooting.md
    staleConfig: &warning
      enabled: true
      labels:
        severity: warning
    configNotLoaded: *warning
    addressPoolExhausted:
      enabled: true
      labels:
        severity: critical
      # Pools whose names match this regular expression raise no alert.
      excludePools: ""
    addressPoolUsage:
      enabled: true
      thresholds:
        - percent: 75
          labels: {severity: warning}
        - percent: 85
          labels: {severity: warning}
        - percent: 95
          labels: {severity: critical}
      excludePools: ""
    bgpSessionDown: &critical
      enabled: true
      labels:
        severity: critical
    addressAnnouncedTwice: *critical
    addressConflict: *critical
    speakerGone: *warning
    nodesUnheard: *warning
    speakerLate: *warning
    noController: *critical
    servicesWaiting: *warning
    servicesUnannounced: *critical
    routeFailing: *warning
    extraAlerts: []
