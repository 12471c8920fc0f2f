# `helm test` runs `clarion status` and fails if it finds a problem. Add --logs to see the problem.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: clarion-status
  namespace: {{ toYaml .Release.Namespace }}
  labels: {app: metallb}
  annotations: {helm.sh/hook: test, helm.sh/hook-weight: "-1", helm.sh/hook-delete-policy: "before-hook-creation,hook-succeeded"}
rules:
  - apiGroups: [metallb.io]
    resources: [servicel2statuses]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: clarion-status
  namespace: {{ toYaml .Release.Namespace }}
  labels: {app: metallb}
  annotations: {helm.sh/hook: test, helm.sh/hook-weight: "-1", helm.sh/hook-delete-policy: "before-hook-creation,hook-succeeded"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: clarion-status}
subjects:
  - {kind: ServiceAccount, name: controller, namespace: {{ toYaml .Release.Namespace }}}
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
  # The controller's account has all other read permissions that `clarion status` needs.
  serviceAccountName: controller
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
      args: [status]
      env:
        - name: METALLB_NAMESPACE
          value: {{ toYaml .Release.Namespace }}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop: [ALL]
