{{- if .Values.controller.removeDeadEndpoints }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: metallb-system:dead-endpoints
  labels:
    app: metallb
rules:
  # Mark the pods of a dead node as not ready. The controller lists no pods outside Clarion's namespaces.
  - apiGroups: [""]
    resources: [pods/status]
    verbs: [get, patch]
  # Find the backends of Gateways.
  - apiGroups: [gateway.networking.k8s.io]
    resources: [gatewayclasses, gateways, listenersets, grpcroutes, httproutes, tcproutes, tlsroutes, udproutes]
    verbs: [list, watch]
  - apiGroups: [clarion-lb.dev]
    resources: [trafficpolicies]
    verbs: [list, watch]
  {{- if .Values.ingress.enabled }}
  # Find the backends of Ingresses.
  - apiGroups: [networking.k8s.io]
    resources: [ingressclasses, ingresses]
    verbs: [list, watch]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: metallb-system:dead-endpoints
  labels:
    app: metallb
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: metallb-system:dead-endpoints
subjects:
  - kind: ServiceAccount
    name: controller
    namespace: {{ toYaml .Release.Namespace }}
---
# A node that renews its Lease is alive, whatever the speakers report.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: metallb-system:dead-endpoints
  namespace: kube-node-lease
  labels:
    app: metallb
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: metallb-system:dead-endpoints
  namespace: kube-node-lease
  labels:
    app: metallb
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: metallb-system:dead-endpoints
subjects:
  - kind: ServiceAccount
    name: controller
    namespace: {{ toYaml .Release.Namespace }}
{{- if or .Values.gateway.enabled .Values.gateway.external .Values.ingress.enabled }}
---
# Find the proxies of a dead node.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: dead-endpoints
  namespace: {{ include "clarion.gatewayNamespace" . | toYaml }}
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
  name: dead-endpoints
  namespace: {{ include "clarion.gatewayNamespace" . | toYaml }}
  labels:
    app: metallb
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: dead-endpoints
subjects:
  - kind: ServiceAccount
    name: controller
    namespace: {{ toYaml .Release.Namespace }}
{{- end }}
{{- end }}
