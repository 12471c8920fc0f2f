{{- /* The speakers use the host network, to which network policies do not apply. */}}
{{- range $namespace := include "clarion.namespaces" . | splitList "," }}
{{- if $.Values.networkpolicies.enabled }}
---
# The controllers and the test pod connect only to the API server.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: controllers
  namespace: {{ toYaml $namespace }}
  labels:
    app: metallb
spec:
  podSelector:
    matchExpressions:
      - key: component
        operator: In
        values: [controller, gateway-controller, status]
  policyTypes: [Ingress, Egress]
  ingress:
    - ports:
        # Health checks, metrics, and the webhook or the gateway controller's endpoint for proxies.
        - port: 17472
        - port: {{ $.Values.prometheus.metricsPort }}
        - port: 9443
  egress:
    - ports:
        - port: {{ $.Values.networkpolicies.apiPort }}
{{- if ne $namespace $.Release.Namespace }}
---
# The proxies accept connections from any client and connect to any backend.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: gateway-proxy
  namespace: {{ toYaml $namespace }}
  labels:
    app: metallb
spec:
  podSelector:
    matchLabels:
      app: metallb
      component: gateway-proxy
  policyTypes: [Ingress, Egress]
  ingress: [{}]
  egress: [{}]
{{- end }}
{{- end }}
{{- if $.Values.networkpolicies.defaultDeny }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: default-deny
  namespace: {{ toYaml $namespace }}
  labels:
    app: metallb
spec:
  podSelector: {}
  policyTypes: [Ingress, Egress]
{{- end }}
{{- end }}
