{{- $monitor := .Values.prometheus.podMonitor }}
{{- if $monitor.enabled }}
{{- range $name := or .Values.gateway.enabled .Values.ingress.enabled false | ternary (list "metallb" "gateway-proxy") (list "metallb") }}
{{- /* The proxies serve metrics over plain HTTP without authentication, so Prometheus must not send them a token. */}}
{{- $isProxy := eq $name "gateway-proxy" }}
{{- $port := $isProxy | ternary 17472 $.Values.prometheus.metricsPort }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  namespace: {{ toYaml $.Release.Namespace }}
  labels:
    {{- merge (dict "app" "metallb") ($monitor.additionalLabels | default dict) | toYaml | nindent 4 }}
  {{- with $monitor.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  jobLabel: {{ $monitor.jobLabel }}
  namespaceSelector:
    matchNames: {{ include "clarion.namespaces" $ | splitList "," | toJson }}
  selector:
    matchExpressions:
      - key: component
        operator: In
        values: {{ $isProxy | ternary "[gateway-proxy]" "[controller, gateway-controller, speaker]" }}
    matchLabels:
      app: metallb
  podMetricsEndpoints:
    - scheme: {{ $isProxy | ternary "http" "https" }}
      {{- with $monitor.interval }}
      interval: {{ . }}{{ if not (kindIs "string" .) }}s{{ end }}
      {{- end }}
      # Set the port by relabeling. The speakers declare no port, because it would block their rolling update.
      relabelings:
        - sourceLabels: [__meta_kubernetes_pod_ip]
          targetLabel: __address__
          replacement: "$1:{{ $port }}"
        # An IPv6 address needs brackets.
        - sourceLabels: [__meta_kubernetes_pod_ip]
          regex: (.*:.*)
          targetLabel: __address__
          replacement: "[$1]:{{ $port }}"
        {{- with $monitor.relabelings }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with $monitor.metricRelabelings }}
      metricRelabelings:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- if not $isProxy }}
      authorization:
        credentials:
          name: metrics-scraper
          key: token
      # Each pod generates a new certificate at startup, so Prometheus cannot verify it.
      tlsConfig:
        insecureSkipVerify: true
      {{- end }}
{{- end }}
{{- end }}
{{- if or $monitor.enabled .Values.prometheus.serviceMonitor.enabled }}
---
# Prometheus authenticates to the metrics endpoints with this account's token.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: metrics-scraper
  namespace: {{ toYaml .Release.Namespace }}
  labels:
    app: metallb
automountServiceAccountToken: false
---
apiVersion: v1
kind: Secret
type: kubernetes.io/service-account-token
metadata:
  name: metrics-scraper
  namespace: {{ toYaml .Release.Namespace }}
  labels:
    app: metallb
  annotations:
    kubernetes.io/service-account.name: metrics-scraper
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: metallb-system:metrics-scraper
  labels:
    app: metallb
rules:
  - nonResourceURLs: [/metrics]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: metallb-system:metrics-scraper
  labels:
    app: metallb
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: metallb-system:metrics-scraper
subjects:
  - kind: ServiceAccount
    name: metrics-scraper
    namespace: {{ toYaml .Release.Namespace }}
{{- if and .Values.prometheus.rbacPrometheus .Values.prometheus.serviceAccount }}
{{- range $namespace := include "clarion.namespaces" . | splitList "," }}
---
# Allows Prometheus to discover the pods.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: prometheus
  namespace: {{ toYaml $namespace }}
  labels:
    app: metallb
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, list, watch]
  {{- if $.Values.prometheus.serviceMonitor.enabled }}
  - apiGroups: [""]
    resources: [services, endpoints]
    verbs: [get, list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [get, list, watch]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: prometheus
  namespace: {{ toYaml $namespace }}
  labels:
    app: metallb
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: prometheus
subjects:
  - kind: ServiceAccount
    name: {{ $.Values.prometheus.serviceAccount }}
    namespace: {{ required "prometheus.serviceAccount requires prometheus.namespace. Set it to the namespace of that service account." $.Values.prometheus.namespace | toYaml }}
{{- end }}
{{- end }}
{{- end }}
{{- with .Values.prometheus.prometheusRule }}
{{- if .enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: metallb
  namespace: {{ toYaml $.Release.Namespace }}
  labels:
    {{- merge (dict "app" "metallb") (.additionalLabels | default dict) | toYaml | nindent 4 }}
  {{- with .annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  groups:
    - name: metallb
      rules:
        {{- $runbook := "https://github.com/clarion-lb/clarion/blob/main/docs/operations/troubleshooting.md" }}
        {{- $disabled := .disabledAlerts | default list }}
        {{- $unmatched := $disabled }}
        {{- range $name, $alert := $.Files.Get "alerts.yaml" | replace "RUNBOOK" $runbook | fromYaml }}
        {{- $settings := index $.Values.prometheus.prometheusRule $name }}
        {{- if hasPrefix "Clarion" $alert.alert }}
        {{- $settings = dict "enabled" (not (has $alert.alert $disabled)) "labels" $alert.labels }}
        {{- $unmatched = without $unmatched $alert.alert }}
        {{- end }}
        {{- if $settings.enabled }}
        {{- range $settings.thresholds | default (list $settings) }}
        - {{ omit $alert "labels" | toYaml | replace "EXCLUDED" ($settings.excludePools | default "") | replace "PERCENT" (toString .percent) | indent 10 | trim }}
          labels:
            {{- toYaml .labels | nindent 12 }}
        {{- end }}
        {{- end }}
        {{- end }}
        {{- range $unmatched }}
        {{- fail (printf "%q in prometheus.prometheusRule.disabledAlerts is not a Clarion* alert. Correct the name. Each MetalLB* alert has its own value instead." .) }}
        {{- end }}
        {{- with .extraAlerts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
{{- end }}
{{- end }}
