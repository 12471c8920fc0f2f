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
  annotations:
    ingressclass.kubernetes.io/is-default-class: {{ .Values.ingress.defaultClass | default false | quote }}
    ingress.clarion-lb.dev/serve-nginx-class: {{ .Values.ingress.nginx.enabled | default false | quote }}
    ingress.clarion-lb.dev/write-nginx-status: {{ .Values.ingress.nginx.writeStatus | quote }}
    ingress.clarion-lb.dev/external-traffic-policy: {{ .Values.ingress.service.externalTrafficPolicy }}
    {{- with .Values.ingress.defaultCertificate }}
    ingress.clarion-lb.dev/default-certificate: {{ quote . }}
    {{- end }}
    ingress.clarion-lb.dev/host-grace-period: {{ .Values.ingress.hostGracePeriod | quote }}
    {{- if kindIs "bool" .Values.ingress.shareHosts }}
    ingress.clarion-lb.dev/share-hosts: {{ .Values.ingress.shareHosts | quote }}
    {{- end }}
    {{- with .Values.ingress.hostOwners }}
    ingress.clarion-lb.dev/host-owners: {{ join "," . | quote }}
    {{- end }}
    {{- with .Values.ingress.authServices }}
    ingress.clarion-lb.dev/auth-services: {{ join "," . | quote }}
    {{- end }}
    {{- with .Values.ingress.service.loadBalancerIPs }}
    ingress.clarion-lb.dev/load-balancer-ips: {{ join "," . | quote }}
    {{- end }}
    {{- with .Values.ingress.service.annotations }}
    ingress.clarion-lb.dev/service-annotations: {{ toJson . | quote }}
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
