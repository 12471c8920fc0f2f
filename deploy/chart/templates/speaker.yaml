---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: speaker
  namespace: {{ .Release.Namespace }}
  labels:
    app: metallb
---
# Who may ask the speakers: whoever may create tokens of this account, and may use the API server's pod proxy. Nobody
# may by default, and the account itself may do nothing (docs/cli.md).
apiVersion: v1
kind: ServiceAccount
metadata:
  name: clarion-viewer
  namespace: {{ .Release.Namespace }}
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
  # Whose is the token that an operator shows (ServiceAccount clarion-viewer) or a scraper, and may the latter read
  # metrics?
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
    namespace: {{ .Release.Namespace }}
---
# The speaker's role. MetalLB calls it so, and a role of another name would leave MetalLB's permissions in place.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: pod-lister
  namespace: {{ .Release.Namespace }}
  labels:
    app: metallb
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [config, metallb-excludel2]
    verbs: [get, list, watch]
  # What the speakers encrypt with when they talk to each other.
  - apiGroups: [""]
    # The keys of gossip, and the passwords that BGPPeers name.
    resources: [secrets]
    verbs: [get, list, watch]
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
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: pod-lister
  namespace: {{ .Release.Namespace }}
  labels:
    app: metallb
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: pod-lister
subjects:
  - kind: ServiceAccount
    name: speaker
    namespace: {{ .Release.Namespace }}
{{- if .Values.speaker.excludeInterfaces.enabled }}
---
# Interfaces that are never announced on: bridges and tunnels of pod networks, and the like.
apiVersion: v1
kind: ConfigMap
metadata:
  name: metallb-excludel2
  namespace: {{ .Release.Namespace }}
  labels:
    app: metallb
data:
  excludel2.yaml: |
    announcedInterfacesToExclude: ["^docker.*", "^cbr.*", "^dummy.*", "^virbr.*", "^lxcbr.*", "^veth.*", "^lo$", "^cali.*", "^tunl.*", "^flannel.*", "^kube-ipvs.*", "^cni.*", "^nodelocaldns.*", "^lxc.*"]
{{- end }}
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: speaker
  namespace: {{ .Release.Namespace }}
  labels:
    app: metallb
    component: speaker
spec:
  revisionHistoryLimit: 3
  # A node's new speaker answers before the old one ends, so that no client notices. For that no container may declare a
  # port: two pods that declare the same one are never placed on one node.
  updateStrategy:
    {{- $strategy := .Values.speaker.updateStrategy }}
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
      # The speaker asks for no name of the cluster and must not wait for the cluster's DNS.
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
            {{- if .Values.speaker.ignoreExcludeLB }}
            - --ignore-exclude-lb
            {{- end }}
            {{- include "clarion.options" (list . .Values.speaker) | nindent 12 }}
          env:
            # A generation 0 of 16 MiB (hexadecimal bytes) avoids garbage collections while the speaker starts.
            - name: DOTNET_GCgen0size
              value: "1000000"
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
          # Asks this very pod: while it starts, the ports are still those of the one before it.
          startupProbe:
            exec:
              command: [clarion, __ready]
            periodSeconds: 1
            timeoutSeconds: 5
            failureThreshold: 600
          # Every second: a new pod counts as ready as soon as it is.
          readinessProbe:
            httpGet:
              host: 127.0.0.1
              path: /readyz
              port: 17472
            periodSeconds: 1
            # On a node without idle CPU an answer takes long, and the node goes on forwarding.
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
          # Packet sockets need NET_RAW, and only uid 0 gets a capability that is added without a file that carries it.
          securityContext:
            runAsUser: 0
            runAsGroup: 0
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
              add: [NET_RAW{{ if or (has "--drop-unserved" .Values.speaker.extraArgs) (has "--stable-flows" .Values.speaker.extraArgs) }}, NET_ADMIN{{ end }}]
          volumeMounts:
            - name: snapshot
              mountPath: /run/clarion
        {{- with .Values.speaker.extraContainers }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      volumes:
        # Lives as long as the pod: its container can restart while the API server is away. The key of the speakers'
        # messages is in it, so it stays in memory, as Secrets do.
        - name: snapshot
          emptyDir:
            medium: Memory
