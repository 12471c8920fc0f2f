{{- if or .Values.gateway.enabled .Values.ingress.enabled }}
{{- $namespaceName := include "clarion.gatewayNamespace" . }}
{{- if eq $namespaceName .Release.Namespace }}
{{- fail (printf "gateway.namespace %q is the release's namespace, where the speakers could read the Gateway's credentials. Choose another namespace." .Release.Namespace) }}
{{- end }}
{{- $namespace := toYaml $namespaceName }}
{{- if .Values.gateway.createNamespace }}
---
apiVersion: v1
kind: Namespace
metadata:
  name: {{ $namespace }}
  labels:
    app: metallb
    pod-security.kubernetes.io/enforce: restricted
  annotations:
    # The namespace can contain the user's TrafficPolicies and certificates.
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
{{- end }}
{{ include "clarion.emptySecret" (list "clarion-gateway-authority" $namespaceName) }}
{{ include "clarion.emptySecret" (list "clarion-gateway-proxy" $namespaceName) }}
{{ include "clarion.emptySecret" (list "clarion-gateway-viewer" $namespaceName) }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: gateway-controller
  namespace: {{ $namespace }}
  labels:
    app: metallb
---
# The proxies have no RBAC permissions and no API token.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: gateway-proxy
  namespace: {{ $namespace }}
  labels:
    app: metallb
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: metallb-system:gateway-controller
  labels:
    app: metallb
rules:
  - apiGroups: [gateway.networking.k8s.io]
    resources:
      - backendtlspolicies
      - gatewayclasses
      - gateways
      - grpcroutes
      - httproutes
      - listenersets
      - referencegrants
      - tcproutes
      - tlsroutes
      - udproutes
    verbs: [get, list, watch]
  - apiGroups: [gateway.networking.k8s.io]
    resources:
      - backendtlspolicies/status
      - gatewayclasses/status
      - gateways/status
      - grpcroutes/status
      - httproutes/status
      - listenersets/status
      - tcproutes/status
      - tlsroutes/status
      - udproutes/status
    verbs: [patch]
  - apiGroups: [clarion-lb.dev]
    resources: [trafficpolicies]
    verbs: [get, list, watch]
  - apiGroups: [clarion-lb.dev]
    resources: [trafficpolicies/status]
    verbs: [patch]
  # Report that these policies have no effect.
  - apiGroups: [gateway.networking.x-k8s.io]
    resources: [xbackendtrafficpolicies, xtelemetrypolicies]
    verbs: [get, list, watch]
  - apiGroups: [gateway.networking.x-k8s.io]
    resources: [xbackendtrafficpolicies/status, xtelemetrypolicies/status]
    verbs: [patch]
  # Fail closed if another product's access control targets a Gateway or route.
  - apiGroups: [gateway.envoyproxy.io]
    resources: [backendtrafficpolicies, clienttrafficpolicies, envoyextensionpolicies, securitypolicies]
    verbs: [list, watch]
  - apiGroups: [gateway.kgateway.dev]
    resources: [trafficpolicies]
    verbs: [list, watch]
  - apiGroups: [security.istio.io]
    resources: [authorizationpolicies]
    verbs: [list, watch]
  - apiGroups: [kuadrant.io]
    resources: [authpolicies]
    verbs: [list, watch]
  # Report those policies and the problems of Ingresses.
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get, list, watch]
  # Read the nodes' addresses, which never skip a login.
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get, list, watch]
  # Read listener certificates, CA certificates and the objects that TrafficPolicies name.
  - apiGroups: [""]
    resources: [configmaps, secrets]
    verbs: [get, list, watch]
  - apiGroups: [certificates.k8s.io]
    resources: [clustertrustbundles]
    verbs: [get, list, watch]
  # Manage a Service and its EndpointSlices for each Gateway, in the Gateway's namespace.
  - apiGroups: [""]
    resources: [services]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [get, list, watch, create, update, delete]
  # OpenShift requires this permission for EndpointSlices that contain pod addresses.
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices/restricted]
    verbs: [create]
  # Copy the address record of a Gateway's Service to the Gateway, so that a restored Gateway regains its IPs.
  - apiGroups: [gateway.networking.k8s.io]
    resources: [gateways]
    verbs: [patch]
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
  {{- if .Values.ingress.enabled }}
  - apiGroups: [networking.k8s.io]
    resources: [ingressclasses, ingresses]
    verbs: [get, list, watch]
  - apiGroups: [networking.k8s.io]
    resources: [ingresses/status]
    verbs: [patch]
  # Save the address record of a class's Service, so that a recreated Service gets the same IP.
  - apiGroups: [networking.k8s.io]
    resources: [ingressclasses]
    verbs: [patch]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: metallb-system:gateway-controller
  labels:
    app: metallb
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: metallb-system:gateway-controller
subjects:
  - kind: ServiceAccount
    name: gateway-controller
    namespace: {{ $namespace }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: gateway-controller
  namespace: {{ $namespace }}
  labels:
    app: metallb
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, list, watch]
  # The certificates for mutual TLS between the gateway controllers and the proxies, and the token for clarion explain.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [clarion-gateway-authority, clarion-gateway-proxy, clarion-gateway-viewer]
    verbs: [patch]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [clarion-gateway]
    verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: gateway-controller
  namespace: {{ $namespace }}
  labels:
    app: metallb
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: gateway-controller
subjects:
  - kind: ServiceAccount
    name: gateway-controller
    namespace: {{ $namespace }}
---
apiVersion: v1
kind: Service
metadata:
  name: gateway-controller
  namespace: {{ $namespace }}
  labels:
    app: metallb
spec:
  selector:
    app: metallb
    component: gateway-controller
  ports:
    - port: 9443
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: gateway-controller
  namespace: {{ $namespace }}
  labels:
    app: metallb
    component: gateway-controller
spec:
  replicas: {{ .Values.gateway.replicas }}
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      app: metallb
      component: gateway-controller
  template:
    metadata:
      {{- include "clarion.metadata" (list . "gateway-controller" .Values.gateway.controller) | nindent 6 }}
    spec:
      serviceAccountName: gateway-controller
      {{- include "clarion.pod" (list . "system-cluster-critical" .Values.gateway.controller) | nindent 6 }}
      terminationGracePeriodSeconds: 10
      # Replicas run on different nodes. They share a node only if no other node accepts them.
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          # Tainted, cordoned and unreachable nodes do not count, and neither do the old pods of a rolling update.
          nodeTaintsPolicy: Honor
          matchLabelKeys: [pod-template-hash]
          labelSelector:
            matchLabels:
              app: metallb
              component: gateway-controller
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
        {{- with .Values.gateway.controller.tolerations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      containers:
        - name: gateway-controller
          {{- include "clarion.container" (list . .Values.gateway.controller) | nindent 10 }}
          args:
            - gateway-controller
            - --port={{ .Values.prometheus.metricsPort }}
            {{- if .Values.ingress.enabled }}
            - --ingress
            {{- end }}
            {{- if .Values.gateway.allowExternalNames }}
            - --allow-external-names
            {{- end }}
            {{- if .Values.gateway.allowControlPlaneBackends }}
            - --allow-control-plane-backends
            {{- end }}
            {{- if .Values.multiTenancy.enabled }}
            - --multi-tenancy
            - --namespace-mebibytes={{ .Values.multiTenancy.maxMebibytes }}
            - --namespace-ports={{ .Values.multiTenancy.maxPorts }}
            {{- end }}
            {{- $domains := list }}
            {{- range $domain, $tenants := .Values.multiTenancy.domains }}
            {{- $domains = append $domains (printf "%s=%s" $domain (join "+" $tenants)) }}
            {{- end }}
            {{- with $domains }}
            - --domains={{ join "," . }}
            {{- end }}
            {{- with .Values.loadBalancerClass }}
            - --default-lb-class={{ . }}
            {{- end }}
            {{- range .Values.gateway.controller.extraArgs }}
            - {{ . | quote }}
            {{- end }}
          env:
            - name: METALLB_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: METALLB_POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
          readinessProbe:
            httpGet:
              path: /readyz
              port: 17472
            periodSeconds: 1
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
{{- /* On a single node, the budget would block kubectl drain forever. */}}
{{- if not .Values.singleNode }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: gateway-controller
  namespace: {{ $namespace }}
  labels:
    app: metallb
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app: metallb
      component: gateway-controller
{{- end }}
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: gateway-proxy
  namespace: {{ $namespace }}
  labels:
    app: metallb
    component: gateway-proxy
spec:
  revisionHistoryLimit: 3
  # On each node, the new proxy becomes ready before the old proxy stops.
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  selector:
    matchLabels:
      app: metallb
      component: gateway-proxy
  template:
    metadata:
      {{- include "clarion.metadata" (list . "gateway-proxy" .Values.gateway.proxy) | nindent 6 }}
    spec:
      serviceAccountName: gateway-proxy
      automountServiceAccountToken: false
      {{- include "clarion.pod" (list . "system-node-critical" .Values.gateway.proxy) | nindent 6 }}
      # Open requests and connections get 5 minutes to drain. An idle proxy exits after 3 s.
      terminationGracePeriodSeconds: 310
      {{- with .Values.gateway.proxy.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: gateway-proxy
          {{- include "clarion.container" (list . .Values.gateway.proxy) | nindent 10 }}
          args:
            - gateway-proxy
            - --snapshot-file=/run/clarion/snapshot
            {{- /* The values of an earlier release, which --reuse-values keeps, lack accessLog. */}}
            {{- with .Values.gateway.proxy.accessLog }}
            {{- if eq (toString .enabled) "false" }}
            - --access-log-format=off
            {{- else if ne (.format | default "json") "json" }}
            - --access-log-format={{ .format }}
            {{- end }}
            {{- if .queries }}
            - --access-log-queries
            {{- end }}
            {{- end }}
            {{- range .Values.gateway.proxy.extraArgs }}
            - {{ . | quote }}
            {{- end }}
          readinessProbe:
            httpGet:
              path: /readyz
              port: 17472
            periodSeconds: 1
            # A busy proxy must stay ready. Otherwise an attack would move the load balancer IPs from node to node.
            timeoutSeconds: 5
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
          volumeMounts:
            - name: credentials
              mountPath: /etc/clarion
              readOnly: true
            - name: snapshot
              mountPath: /run/clarion
            - name: request-bodies
              mountPath: /tmp
      volumes:
        # The gateway controller fills this Secret. Because the keys are listed, the kubelet retries the mount until
        # they exist. Otherwise it would mount the empty Secret and refresh it only a minute later.
        - name: credentials
          secret:
            secretName: clarion-gateway-proxy
            # The pod can run with any UID and without an fsGroup.
            defaultMode: 0444
            items:
              - {key: ca.crt, path: ca.crt}
              - {key: tls.crt, path: tls.crt}
              - {key: tls.key, path: tls.key}
              - {key: viewer-token.sha256, path: viewer-token.sha256}
        # The snapshot contains private keys, so it is kept in memory like a Secret volume.
        - name: snapshot
          emptyDir:
            medium: Memory
        # The proxy limits its files itself. The kubelet would enforce a sizeLimit by evicting the pod.
        - name: request-bodies
          emptyDir: {}
{{- if .Values.gateway.enabled }}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata:
  name: clarion
  labels:
    app: metallb
spec:
  controllerName: clarion-lb.dev/gateway
  {{- with .Values.gateway.defaultPolicy }}
  parametersRef:
    group: clarion-lb.dev
    kind: TrafficPolicy
    namespace: {{ splitList "/" . | first | quote }}
    name: {{ splitList "/" . | last | quote }}
  {{- end }}
{{- end }}
{{- end }}
