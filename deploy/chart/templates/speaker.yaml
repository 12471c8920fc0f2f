---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: speaker
  namespace: {{ toYaml .Release.Namespace }}
  labels:
    app: metallb
---
# To query the speakers, a user needs permission to create tokens for this account and to use the API server's pod proxy.
# The chart grants these permissions to no user, and the account itself has no permissions (docs/operations/cli.md).
apiVersion: v1
kind: ServiceAccount
metadata:
  name: clarion-viewer
  namespace: {{ toYaml .Release.Namespace }}
  labels:
    app: metallb
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: metallb-system:speaker
  labels:
    app: metallb
rules:
  - apiGroups: [""]
    resources: [services, nodes]
    verbs: [get, list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
  # Authenticate CLI users (ServiceAccount clarion-viewer), and authenticate and authorize metrics scrapers.
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: metallb-system:speaker
  labels:
    app: metallb
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: metallb-system:speaker
subjects:
  - kind: ServiceAccount
    name: speaker
    namespace: {{ toYaml .Release.Namespace }}
---
# The speaker's Role has the same name as in MetalLB, so that a migration replaces MetalLB's permissions.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: pod-lister
  namespace: {{ toYaml .Release.Namespace }}
  labels:
    app: metallb
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, list, watch]
  # A stopping speaker checks whether its DaemonSet replaces it. If not, it hands its IPs over.
  - apiGroups: [apps]
    resources: [daemonsets]
    verbs: [get]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [config, metallb-excludel2]
    verbs: [get, list, watch]
  # Read the gossip encryption keys.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [clarion-gossip, memberlist]
    verbs: [get, list, watch]
  {{- with .Values.speaker.passwordSecrets }}
  # Read the passwords that BGPPeers reference.
  - apiGroups: [""]
    resources: [secrets]
    {{- if not (has "*" .) }}
    resourceNames: {{ toJson . }}
    {{- end }}
    verbs: [get]
  {{- end }}
  - apiGroups: [metallb.io]
    resources: [ipaddresspools, l2advertisements, bgpadvertisements, bgppeers, communities, bfdprofiles]
    verbs: [get, list, watch]
  - apiGroups: [metallb.io]
    resources: [servicel2statuses, servicebgpstatuses]
    verbs: [get, list, watch, create, delete]
  - apiGroups: [metallb.io]
    resources: [servicel2statuses/status, servicebgpstatuses/status]
    verbs: [patch]
  - apiGroups: [metallb.io]
    resources: [configurationstates]
    verbs: [get, list, watch, create]
  - apiGroups: [metallb.io]
    resources: [configurationstates/status]
    verbs: [patch]
  # A new pod becomes the owner of its node's report. With the admission plugin OwnerReferencesPermissionEnforcement,
  # as on OpenShift, that update requires "delete".
  - apiGroups: [clarion-lb.dev]
    resources: [speakerreports]
    verbs: [get, list, watch, create, update, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: pod-lister
  namespace: {{ toYaml .Release.Namespace }}
  labels:
    app: metallb
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: pod-lister
subjects:
  - kind: ServiceAccount
    name: speaker
    namespace: {{ toYaml .Release.Namespace }}
{{- if .Values.speaker.excludeInterfaces.enabled }}
---
# The speakers never announce on these interfaces, which are mostly bridges and tunnels of pod networks.
apiVersion: v1
kind: ConfigMap
metadata:
  name: metallb-excludel2
  namespace: {{ toYaml .Release.Namespace }}
  labels:
    app: metallb
data:
  excludel2.yaml: |
    announcedInterfacesToExclude: ["^docker.*", "^cbr.*", "^dummy.*", "^virbr.*", "^lxcbr.*", "^veth.*", "^lo$", "^cali.*", "^tunl.*", "^flannel.*", "^kube-ipvs.*", "^cni.*", "^nodelocaldns.*", "^lxc.*"]
{{- end }}
{{- if include "clarion.isEnabled" .Values.speaker }}
{{- /* The value is missing after an upgrade with --reuse-values. */}}
{{- $avoidsDeadNodes := ne (toString .Values.speaker.avoidDeadNodes) "false" }}
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: speaker
  namespace: {{ toYaml .Release.Namespace }}
  labels:
    app: metallb
    component: speaker
spec:
  revisionHistoryLimit: 3
  # By default, the new speaker on a node takes over before the old speaker stops, so traffic is not interrupted.
  # No container may declare a port, because two pods with the same host port cannot run on one node.
  updateStrategy:
    {{- $strategy := pick (.Values.speaker.updateStrategy | default dict) "type" "rollingUpdate" }}
    {{- /* A DaemonSet allows only one of the two settings, and MetalLB's values do not expect a default surge. */}}
    {{- with $strategy.rollingUpdate }}
    {{- $allowsUnavailable := not (has (toString (.maxUnavailable | default 0)) (list "0" "0%")) }}
    {{- if and $allowsUnavailable (eq (toString .maxSurge) "1") }}{{ $_ := set . "maxSurge" 0 }}{{ end }}
    {{- end }}
    {{- eq $strategy.type "OnDelete" | ternary (pick $strategy "type") $strategy | toYaml | nindent 4 }}
  selector:
    matchLabels:
      app: metallb
      component: speaker
  template:
    metadata:
      {{- include "clarion.metadata" (list . "speaker" .Values.speaker) | nindent 6 }}
    spec:
      serviceAccountName: speaker
      {{- include "clarion.pod" (list . "system-node-critical" .Values.speaker) | nindent 6 }}
      terminationGracePeriodSeconds: 10
      hostNetwork: true
      # The speaker resolves no cluster names and must not depend on the cluster DNS.
      dnsPolicy: Default
      tolerations:
        {{- if .Values.speaker.tolerateMaster }}
        - key: node-role.kubernetes.io/master
          operator: Exists
          effect: NoSchedule
        - key: node-role.kubernetes.io/control-plane
          operator: Exists
          effect: NoSchedule
        {{- end }}
        {{- with .Values.speaker.tolerations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      containers:
        - name: speaker
          {{- include "clarion.container" (list . .Values.speaker) | nindent 10 }}
          args:
            - speaker
            - --snapshot-file=/run/clarion/snapshot
            - --ml-bindport={{ .Values.speaker.memberlist.mlBindPort }}
            {{- with .Values.speaker.failoverTime }}
            - --failover-time={{ . }}
            {{- end }}
            {{- if not $avoidsDeadNodes }}
            - --avoid-dead-nodes=false
            {{- end }}
            {{- if .Values.speaker.ignoreExcludeLB }}
            - --ignore-exclude-lb
            {{- end }}
            {{- if .Values.speaker.stableFlows.enabled }}
            {{- if not (has "--stable-flows" .Values.speaker.extraArgs) }}
            - --stable-flows
            {{- end }}
            {{- with .Values.speaker.stableFlows.interfaces }}
            - --flow-interfaces={{ join "," . }}
            {{- end }}
            {{- end }}
            {{- include "clarion.options" (list . .Values.speaker) | nindent 12 }}
          env:
            # A fixed threshold (glibc's initial value) keeps snapshot compression from fragmenting the heap.
            - name: MALLOC_MMAP_THRESHOLD_
              value: "131072"
            - name: METALLB_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: METALLB_POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: METALLB_NODE_NAME
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            - name: METALLB_HOST
              valueFrom:
                fieldRef:
                  fieldPath: status.hostIP
          # An exec probe checks this pod. During a rolling update, the previous pod still holds the HTTP ports.
          startupProbe:
            exec:
              command: [clarion, __ready]
            periodSeconds: 1
            timeoutSeconds: 5
            failureThreshold: 600
          # Probe every second, so that a new pod becomes Ready without delay.
          readinessProbe:
            httpGet:
              host: 127.0.0.1
              path: /readyz
              port: 17472
            periodSeconds: 1
            # On a node with no idle CPU, the response is slow although the node still forwards traffic.
            timeoutSeconds: 10
            failureThreshold: 3
          livenessProbe:
            httpGet:
              host: 127.0.0.1
              path: /healthz
              port: 17472
            initialDelaySeconds: 10
            periodSeconds: 10
            timeoutSeconds: 30
            failureThreshold: 6
          # Packet sockets need NET_RAW, and nftables rules need NET_ADMIN. Without file capabilities, an added
          # capability is effective only for UID 0.
          securityContext:
            runAsUser: 0
            runAsGroup: 0
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
              add: [NET_RAW{{ if or $avoidsDeadNodes .Values.speaker.stableFlows.enabled (has "--drop-unserved" .Values.speaker.extraArgs) (has "--stable-flows" .Values.speaker.extraArgs) }}, NET_ADMIN{{ end }}]
          volumeMounts:
            - name: snapshot
              mountPath: /run/clarion
        {{- with .Values.speaker.extraContainers }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      volumes:
        # The snapshot lets the container restart while the API server is unavailable. It contains the gossip key,
        # so it is kept in memory like a Secret volume.
        - name: snapshot
          emptyDir:
            medium: Memory
{{- end }}
