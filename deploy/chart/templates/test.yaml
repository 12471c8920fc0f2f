{{- /*
The account and its permissions exist only while the test runs. The pod remains, so that its log can be read.
All objects have the pod's name, because "helm test --logs" of Helm 3 requests the log of a pod for each hook's name.
*/}}
{{- define "clarion.testMetadata" -}}
labels: {app: metallb, component: status}
annotations:
  helm.sh/hook: test
  helm.sh/hook-weight: "-1"
  helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded,hook-failed
{{- end }}
# `helm test` fails if a component or Clarion's configuration has a problem. Add --logs to see the problem.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: clarion-status
  namespace: {{ toYaml .Release.Namespace }}
  {{- include "clarion.testMetadata" . | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: clarion-status
  {{- include "clarion.testMetadata" . | nindent 2 }}
rules:
  # A Role cannot grant access to the proxies' pods, because their namespace may not exist.
  - apiGroups: [""]
    resources: [events, nodes, pods, services]
    verbs: [list]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list]
  - apiGroups: [networking.k8s.io]
    resources: [ingressclasses]
    verbs: [list]
  - apiGroups: [gateway.networking.k8s.io]
    resources: [gatewayclasses]
    verbs: [list]
  - apiGroups: [cilium.io]
    resources: [ciliumloadbalancerippools]
    verbs: [list]
  # Check whether the controller can reserve the virtual IP of the API server. A review stores nothing.
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: clarion-status
  {{- include "clarion.testMetadata" . | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: clarion-status}
subjects:
  - {kind: ServiceAccount, name: clarion-status, namespace: {{ toYaml .Release.Namespace }}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: clarion-status
  namespace: {{ toYaml .Release.Namespace }}
  {{- include "clarion.testMetadata" . | nindent 2 }}
rules:
  - apiGroups: [metallb.io]
    resources: [bfdprofiles, bgpadvertisements, bgppeers, communities, ipaddresspools, l2advertisements, servicel2statuses]
    verbs: [list]
  - apiGroups: [clarion-lb.dev]
    resources: [speakerreports]
    verbs: [list]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [config]
    verbs: [get]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [clarion-controller]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: clarion-status
  namespace: {{ toYaml .Release.Namespace }}
  {{- include "clarion.testMetadata" . | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: clarion-status}
subjects:
  - {kind: ServiceAccount, name: clarion-status, namespace: {{ toYaml .Release.Namespace }}}
---
apiVersion: v1
kind: Pod
metadata:
  name: clarion-status
  namespace: {{ toYaml .Release.Namespace }}
  labels:
    component: status
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  serviceAccountName: clarion-status
  restartPolicy: Never
  # The pod must run even if the controller cannot be scheduled, so that it can report the cause.
  {{- include "clarion.pod" (list . "" (omit .Values.controller "nodeSelector" "affinity")) | nindent 2 }}
  tolerations:
    - {key: node-role.kubernetes.io/control-plane, operator: Exists}
    - {key: node-role.kubernetes.io/master, operator: Exists}
    - {key: node.kubernetes.io/unschedulable, operator: Exists}
    {{- range list .Values.controller .Values.speaker }}
    {{- with .tolerations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    {{- end }}
  containers:
    - name: status
      {{- include "clarion.container" (list . .Values.controller) | nindent 6 }}
      args: [warnings, --installation-only]
      env:
        - name: METALLB_NAMESPACE
          value: {{ toYaml .Release.Namespace }}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop: [ALL]
