{{- $hasWebhook := include "clarion.hasWebhook" . }}
{{- $removesDeadEndpoints := .Values.controller.removeDeadEndpoints }}
{{- $ingressIPs := and .Values.ingress.enabled .Values.ingress.service.loadBalancerIPs }}
{{ include "clarion.emptySecret" (list "clarion-gossip" .Release.Namespace) }}
{{- if $hasWebhook }}
{{ include "clarion.emptySecret" (list "clarion-webhook" .Release.Namespace) }}
{{- end }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: controller
  namespace: {{ toYaml .Release.Namespace }}
  labels:
    app: metallb
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: metallb-system:controller
  labels:
    app: metallb
rules:
  - apiGroups: [""]
    resources: [services, namespaces, nodes]
    verbs: [get, list, watch]
  # The controller needs nodes and endpoints to report why a Service is not announced.
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [services/status]
    verbs: [patch]
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
  # Allow "clarion status" in the controller pod to detect that Cilium also allocates IPs.
  - apiGroups: [cilium.io]
    resources: [ciliumloadbalancerippools]
    verbs: [list]
  # Authenticate and authorize metrics scrapers.
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
  {{- if $hasWebhook }}
  # Set caBundle, so that the API server trusts the webhook's certificate.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations]
    resourceNames: [metallb-webhook-configuration]
    verbs: [get, list, watch, patch]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: metallb-system:controller
  labels:
    app: metallb
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: metallb-system:controller
subjects:
  - kind: ServiceAccount
    name: controller
    namespace: {{ toYaml .Release.Namespace }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: controller
  namespace: {{ toYaml .Release.Namespace }}
  labels:
    app: metallb
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, list, watch]
  - apiGroups: [metallb.io]
    resources: [ipaddresspools, l2advertisements, bgpadvertisements, bgppeers, communities, bfdprofiles]
    verbs: [get, list, watch]
  # Maintain the objects for the Helm value "addresses", and mark the pool when the value is removed.
  {{- if .Values.addresses }}
  - apiGroups: [metallb.io]
    resources: [ipaddresspools, l2advertisements]
    verbs: [create]
  {{- end }}
  - apiGroups: [metallb.io]
    resources: [ipaddresspools, l2advertisements]
    resourceNames: [clarion]
    verbs: [patch]
  - apiGroups: [metallb.io]
    resources: [ipaddresspools/status]
    verbs: [patch]
  - apiGroups: [metallb.io]
    resources: [configurationstates]
    verbs: [get, list, watch, create]
  - apiGroups: [metallb.io]
    resources: [configurationstates/status]
    verbs: [patch]
  - apiGroups: [clarion-lb.dev]
    resources: [speakerreports]
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [config]
    verbs: [get, list, watch]
  # The key that encrypts gossip between speakers, unless the user has created the Secret "memberlist".
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [clarion-gossip]
    verbs: [get, list, watch, patch]
  {{- if $hasWebhook }}
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [clarion-webhook]
    verbs: [get, list, watch, patch]
  {{- end }}
  # RBAC cannot restrict "create" by resourceNames.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [clarion-controller]
    verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: controller
  namespace: {{ toYaml .Release.Namespace }}
  labels:
    app: metallb
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: controller
subjects:
  - kind: ServiceAccount
    name: controller
    namespace: {{ toYaml .Release.Namespace }}
{{- if include "clarion.isEnabled" .Values.controller }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: controller
  namespace: {{ toYaml .Release.Namespace }}
  labels:
    app: metallb
    component: controller
spec:
  {{- if and $removesDeadEndpoints (eq (int .Values.controller.replicas) 1) }}
  # Dead endpoint removal needs a replica that survives the failure of any one node.
  replicas: 2
  {{- else }}
  replicas: {{ .Values.controller.replicas }}
  {{- end }}
  revisionHistoryLimit: 3
  strategy:
    {{- pick (.Values.controller.strategy | default dict) "type" "rollingUpdate" | toYaml | nindent 4 }}
  selector:
    matchLabels:
      app: metallb
      component: controller
  template:
    metadata:
      {{- include "clarion.metadata" (list . "controller" .Values.controller) | nindent 6 }}
    spec:
      serviceAccountName: controller
      {{- include "clarion.pod" (list . "system-cluster-critical" .Values.controller) | nindent 6 }}
      terminationGracePeriodSeconds: 10
      # Prefer different nodes, so that a standby replica survives the failure of the leader's node.
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          {{- if $removesDeadEndpoints }}
          # Replicas share a node only if no other node accepts them. Tainted, cordoned and unreachable nodes do not
          # count, and neither do the old pods of a rolling update.
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          matchLabelKeys: [pod-template-hash]
          {{- else }}
          whenUnsatisfiable: ScheduleAnyway
          {{- end }}
          labelSelector:
            matchLabels:
              app: metallb
              component: controller
      # A replica on a failed node is replaced after 30 seconds instead of the default five minutes.
      tolerations:
        - key: node.kubernetes.io/not-ready
          operator: Exists
          effect: NoExecute
          tolerationSeconds: 30
        - key: node.kubernetes.io/unreachable
          operator: Exists
          effect: NoExecute
          tolerationSeconds: 30
        {{- with .Values.controller.tolerations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      containers:
        - name: controller
          {{- include "clarion.container" (list . .Values.controller) | nindent 10 }}
          args:
            - controller
            - --webhook-mode={{ empty $hasWebhook | ternary "disabled" "enabled" }}
            {{- with .Values.addresses }}
            - {{ join "," . | printf "--addresses=%s" | quote }}
            {{- end }}
            {{- if $removesDeadEndpoints }}
            - --remove-dead-endpoints
            {{- end }}
            {{- $hasProxies := or .Values.gateway.enabled .Values.gateway.external .Values.ingress.enabled }}
            {{- if or $ingressIPs (and $removesDeadEndpoints $hasProxies) }}
            - --gateway-namespace={{ include "clarion.gatewayNamespace" . }}
            {{- end }}
            {{- if and $removesDeadEndpoints .Values.ingress.enabled }}
            - --ingress
            {{- end }}
            {{- with $ingressIPs }}
            - {{ join "," . | printf "--ingress-ips=%s" | quote }}
            {{- end }}
            {{- with (.Values.vip | default dict).addresses }}
            - {{ join "," . | printf "--vips=%s" | quote }}
            {{- end }}
            {{- include "clarion.options" (list . .Values.controller) | nindent 12 }}
          env:
            - name: METALLB_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: METALLB_POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
          ports:
            - name: health
              containerPort: 17472
            - name: metricshttps
              containerPort: {{ .Values.prometheus.metricsPort }}
            {{- if $hasWebhook }}
            - name: webhook-server
              containerPort: 9443
            {{- end }}
          # Probe every second, so that a new pod becomes Ready without delay.
          readinessProbe:
            httpGet:
              path: /readyz
              port: 17472
            periodSeconds: 1
            timeoutSeconds: 1
            failureThreshold: 3
          livenessProbe:
            httpGet:
              path: /healthz
              port: 17472
            initialDelaySeconds: 10
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
        {{- with .Values.controller.extraContainers }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
{{- /* On a single node, a budget for two replicas would block kubectl drain forever. */}}
{{- $isReplicated := or $removesDeadEndpoints (gt (int .Values.controller.replicas) 1) }}
{{- if and $isReplicated (not .Values.singleNode) }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: controller
  namespace: {{ toYaml .Release.Namespace }}
  labels:
    app: metallb
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app: metallb
      component: controller
{{- end }}
{{- end }}
