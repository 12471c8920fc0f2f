{{- $monitor := .Values.prometheus.serviceMonitor }}
{{- if $monitor.enabled }}
{{- if .Values.prometheus.podMonitor.enabled }}
{{- fail "prometheus.serviceMonitor.enabled cannot be combined with prometheus.podMonitor.enabled: Prometheus would scrape every pod twice. Remove one of the two values." }}
{{- end }}
{{- $components := list "controller" "speaker" }}
{{- $gatewayNamespace := include "clarion.gatewayNamespace" . }}
{{- if has $gatewayNamespace (include "clarion.namespaces" . | splitList "," | rest) }}
{{- $components = concat $components (list "gateway-controller" "gateway-proxy") }}
{{- end }}
{{- range $component := $components }}
{{- $settings := eq $component "speaker" | ternary $monitor.speaker $monitor.controller }}
{{- $namespace := hasPrefix "gateway-" $component | ternary $gatewayNamespace $.Release.Namespace }}
{{- /* The proxies serve metrics over plain HTTP without authentication, so Prometheus must not send them a token. */}}
{{- $isProxy := eq $component "gateway-proxy" }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $component }}-metrics
  namespace: {{ toYaml $namespace }}
  labels:
    app: metallb
    # This label is the default jobLabel in MetalLB's chart.
    app.kubernetes.io/name: metallb
    component: {{ $component }}-metrics
  {{- with $settings.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  clusterIP: None
  selector:
    app: metallb
    component: {{ $component }}
  # The target port is a number, because the speakers declare no port.
  ports:
    - name: metrics
      port: {{ $isProxy | ternary 17472 $.Values.prometheus.metricsPort }}
---
# A ServiceMonitor must be in the namespace of the Secret that it references.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $component }}
  namespace: {{ toYaml $.Release.Namespace }}
  labels:
    {{- merge (dict "app" "metallb") ($settings.additionalLabels | default dict) | toYaml | nindent 4 }}
  {{- with $settings.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  jobLabel: {{ quote $monitor.jobLabel }}
  namespaceSelector:
    matchNames: {{ list $namespace | toJson }}
  selector:
    matchLabels:
      app: metallb
      component: {{ $component }}-metrics
  endpoints:
    - port: metrics
      scheme: {{ $isProxy | ternary "http" "https" }}
      # Without this setting, the name of the Service above would replace the "service" label of the metrics.
      honorLabels: true
      {{- with $monitor.interval }}
      interval: {{ . }}{{ if not (kindIs "string" .) }}s{{ end }}
      {{- end }}
      {{- with $monitor.relabelings }}
      relabelings:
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
      tlsConfig:
        {{- merge (dict "insecureSkipVerify" true) ($settings.tlsConfig | default dict) | toYaml | nindent 8 }}
      {{- end }}
{{- end }}
{{- end }}
