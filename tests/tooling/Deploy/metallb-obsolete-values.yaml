# The keys and defaults of MetalLB's charts 0.13.0 to 0.15.3 that differ from metallb-values.yaml, and the keys that
# were added after 0.16.1.
psp: {create: true}
frrk8s: {enabled: false, secretPassthrough: false}
frr-k8s: {prometheus: null}
prometheus:
  metricsPort: 7472
  controllerMetricsTLSSecret: ""
  speakerMetricsTLSSecret: ""
  rbacProxy: {repository: gcr.io/kubebuilder/kube-rbac-proxy, tag: v0.12.0, pullPolicy: null}
  podMonitor: {tlsConfig: {insecureSkipVerify: true}}
  prometheusRule:
    addressPoolExhausted: {labels: {severity: alert}}
    bgpSessionDown: {labels: {severity: alert}}
controller: {tlsMinVersion: VersionTLS12, tlsCipherSuites: ""}
speaker:
  frr:
    enabled: true
    logLevel: informational
    image: {repository: frrouting/frr, tag: v7.5.1}
    metricsPort: 7473
    tiniPath: /sbin/tini
    dockerStartPath: /usr/lib/frr/docker-start
    securityContext: {readOnlyRootFilesystem: true}
