{{- /* The section can be missing after --reuse-values. */}}
{{- $vip := .Values.vip | default dict }}
{{- $isScraped := dig "podMonitor" "enabled" false $vip }}
{{- if dig "rbac" "enabled" true $vip }}
---
# Allows the controller to read the API server's virtual IP from the pods of "clarion vip". This Role is optional.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: clarion-vip-reader
  namespace: kube-system
  labels:
    app: metallb
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: clarion-vip-reader
  namespace: kube-system
  labels:
    app: metallb
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: clarion-vip-reader
subjects:
  - kind: ServiceAccount
    name: controller
    namespace: {{ toYaml .Release.Namespace }}
  {{- if and $isScraped .Values.prometheus.rbacPrometheus .Values.prometheus.serviceAccount }}
  - kind: ServiceAccount
    name: {{ .Values.prometheus.serviceAccount }}
    namespace: {{ required "prometheus.serviceAccount requires prometheus.namespace. Set it to the namespace of that service account." .Values.prometheus.namespace | toYaml }}
  {{- end }}
{{- end }}
{{- if $isScraped }}
{{- $monitor := .Values.prometheus.podMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: clarion-vip
  namespace: {{ toYaml .Release.Namespace }}
  labels:
    {{- merge (dict "app" "metallb") ($monitor.additionalLabels | default dict) | toYaml | nindent 4 }}
  {{- with $monitor.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  jobLabel: app.kubernetes.io/name
  namespaceSelector:
    matchNames: [kube-system]
  selector:
    matchLabels:
      app.kubernetes.io/name: clarion-vip
  podMetricsEndpoints:
    - port: status
      {{- with $monitor.interval }}
      interval: {{ . }}{{ if not (kindIs "string" .) }}s{{ end }}
      {{- end }}
      {{- range $key := list "relabelings" "metricRelabelings" }}
      {{- with index $monitor $key }}
      {{ $key }}:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- end }}
{{- end }}
