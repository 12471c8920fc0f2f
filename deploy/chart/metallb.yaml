# The values of MetalLB's chart that Clarion does not use. templates/_values.tpl reads this file.

# Values that are safe to ignore, grouped by the reason. The installation notes list the ones that the user has set.
ignored:
  all components use one image (image.tag, image.pullPolicy): [controller.image, speaker.image]
  object names are fixed: [nameOverride, fullnameOverride, controller.serviceAccount, speaker.serviceAccount]
  the webhook's failurePolicy is always Ignore: [crds.validationFailurePolicy]
  the probe settings are fixed:
    [controller.livenessProbe, controller.readinessProbe, speaker.livenessProbe, speaker.readinessProbe, speaker.startupProbe]
  Clarion implements BGP without FRR:
    [frrk8s, frr-k8s, speaker.bgpDebounceTimeout, speaker.frr, speaker.frrMetrics, speaker.initContainers, speaker.reloader]
  metrics are served with TLS 1.3 and a certificate generated at startup:
    [tls, prometheus.rbacProxy, prometheus.secureMetricsPort, prometheus.controllerMetricsTLSSecret,
     prometheus.speakerMetricsTLSSecret, prometheus.podMonitor.tlsConfig]
  the webhook's TLS settings are fixed: [controller.tlsMinVersion, controller.tlsCipherSuites]
  speakers discover each other automatically: [speaker.memberlist.mlBindAddrOverride, speaker.memberlist.mlSecretKeyPath]
  the default of speaker.failoverTime suits slow links: [speaker.wanConfig]
  Kubernetes 1.25 removed PodSecurityPolicy: [psp]

# Values that request behavior that Clarion lacks. A setting that is neither empty nor harmless causes a warning.
unsupported:
  controller.image.repository: {harmless: [quay.io/metallb/controller], fix: "To use a mirror, set image.repository."}
  speaker.image.repository: {harmless: [quay.io/metallb/speaker], fix: "To use a mirror, set image.repository."}
  rbac.create: {harmless: [true], fix: "Review the chart's RBAC objects, which Clarion requires."}
  controller.webhookMode: {harmless: [enabled, disabled], fix: "To stop IP allocation, set controller.enabled=false."}
  speaker.memberlist.enabled: {harmless: [true], fix: "Allow UDP port 7946 and ICMP echo between the nodes."}
  speaker.secretName: {harmless: [memberlist], fix: 'To use your own key, name its Secret "memberlist".'}
  controller.command: {harmless: [], fix: "Pass options in controller.extraArgs."}
  speaker.command: {harmless: [], fix: "Pass options in speaker.extraArgs."}
  existingConfigMap: {harmless: [config], fix: 'To keep the pools of that ConfigMap, run "clarion migrate" on it.'}
  prometheus.podMonitor.tlsConfig.insecureSkipVerify: &unverified
    {harmless: [true], fix: "Let Prometheus skip verification, because each pod generates its own certificate."}
  prometheus.serviceMonitor.controller.tlsConfig.insecureSkipVerify: *unverified
  prometheus.serviceMonitor.speaker.tlsConfig.insecureSkipVerify: *unverified

# The keys of the sections that accept unknown keys, as in MetalLB's chart. Any other key causes a warning.
# Templates cannot read values.schema.json, so a test compares these lists with that file.
known:
  image: [repository, tag, pullPolicy]
  controller:
    [replicas, removeDeadEndpoints, strategy, logLevel, extraArgs, extraContainers, resources,
     securityContext, priorityClassName, runtimeClassName, nodeSelector, affinity, tolerations, labels, podAnnotations,
     enabled, command, image, livenessProbe, readinessProbe, serviceAccount, tlsCipherSuites, tlsMinVersion,
     webhookMode]
  controller.strategy: &strategy [type, rollingUpdate]
  speaker:
    [tolerateMaster, memberlist, excludeInterfaces, passwordSecrets, ignoreExcludeLB, stableFlows,
     updateStrategy, logLevel, extraArgs, extraContainers, resources, securityContext, priorityClassName,
     runtimeClassName, nodeSelector, affinity, tolerations, labels, podAnnotations, bgpDebounceTimeout, enabled,
     command, frr, frrMetrics, image, initContainers, livenessProbe, readinessProbe, reloader, secretName,
     serviceAccount, startupProbe, wanConfig, failoverTime, avoidDeadNodes]
  speaker.memberlist: [mlBindPort, enabled, mlBindAddrOverride, mlSecretKeyPath]
  speaker.excludeInterfaces: [enabled]
  speaker.updateStrategy: *strategy
  crds: [enabled, validationFailurePolicy]
  networkpolicies: [enabled, defaultDeny, apiPort]
  prometheus:
    [scrapeAnnotations, metricsPort, rbacPrometheus, serviceAccount, namespace, podMonitor, serviceMonitor,
     prometheusRule, controllerMetricsTLSSecret, rbacProxy, secureMetricsPort, speakerMetricsTLSSecret]
  prometheus.podMonitor:
    [enabled, additionalLabels, annotations, jobLabel, interval, metricRelabelings, relabelings, tlsConfig]
  prometheus.serviceMonitor: [enabled, jobLabel, interval, metricRelabelings, relabelings, controller, speaker]
  prometheus.serviceMonitor.controller: &serviceMonitor [additionalLabels, annotations, tlsConfig]
  prometheus.serviceMonitor.speaker: *serviceMonitor
  prometheus.prometheusRule:
    [enabled, additionalLabels, annotations, staleConfig, configNotLoaded, addressPoolExhausted, addressPoolUsage,
     bgpSessionDown, disabledAlerts, extraAlerts]
  prometheus.prometheusRule.staleConfig: &alert [enabled, labels, excludePools, thresholds]
  prometheus.prometheusRule.configNotLoaded: *alert
  prometheus.prometheusRule.addressPoolExhausted: *alert
  prometheus.prometheusRule.addressPoolUsage: *alert
  prometheus.prometheusRule.bgpSessionDown: *alert
  rbac: [create]
