{{- /* Defaults are left out, so that applying the plain manifest again keeps the annotations that a user has set. */}}
{{- define "clarion.ingressClassAnnotations" }}
{{- if .Values.ingress.defaultClass }}
ingressclass.kubernetes.io/is-default-class: "true"
{{- end }}
{{- if .Values.ingress.nginx.enabled }}
ingress.clarion-lb.dev/serve-nginx-class: "true"
{{- end }}
{{- if eq (toString .Values.ingress.nginx.writeStatus) "false" }}
ingress.clarion-lb.dev/write-nginx-status: "false"
{{- end }}
{{- if eq (toString .Values.ingress.service.externalTrafficPolicy) "Cluster" }}
ingress.clarion-lb.dev/external-traffic-policy: Cluster
{{- end }}
{{- with .Values.ingress.defaultCertificate }}
ingress.clarion-lb.dev/default-certificate: {{ quote . }}
{{- end }}
{{- with .Values.ingress.authServices }}
ingress.clarion-lb.dev/auth-services: {{ join "," . | quote }}
{{- end }}
{{- with .Values.ingress.ports }}
ingress.clarion-lb.dev/ports: {{ join ", " . | quote }}
{{- end }}
{{- with .Values.ingress.allowListPorts }}
ingress.clarion-lb.dev/allow-list-ports: {{ join ", " . | quote }}
{{- end }}
{{- with .Values.ingress.service.loadBalancerIPs }}
ingress.clarion-lb.dev/load-balancer-ips: {{ join "," . | quote }}
{{- end }}
{{- with .Values.ingress.service.annotations }}
ingress.clarion-lb.dev/service-annotations: {{ toJson . | quote }}
{{- end }}
{{- end }}

{{- if .Values.ingress.enabled }}
{{- if .Values.gateway.external }}
{{- fail "ingress.enabled cannot be combined with gateway.external: the release must own the gateway controller to enable Ingress in it. Replace gateway.external with gateway.enabled." }}
{{- end }}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: {{ .Values.ingress.className | default "clarion" | toYaml }}
  labels:
    app: metallb
  {{- with include "clarion.ingressClassAnnotations" . | trim }}
  annotations:
    {{- nindent 4 . }}
  {{- end }}
spec:
  controller: clarion-lb.dev/ingress
  {{- with .Values.ingress.defaultPolicy }}
  parameters:
    apiGroup: clarion-lb.dev
    kind: TrafficPolicy
    scope: Namespace
    namespace: {{ splitList "/" . | first | quote }}
    name: {{ splitList "/" . | last | quote }}
  {{- end }}
{{- end }}
