# Made from deploy/chart by `dotnet run --project deploy/generator`; edit that, not this.
apiVersion: v1
kind: Namespace
metadata:
  name: metallb-system
  labels:
    app: metallb
    # The speaker uses the host's network and raw sockets.
    pod-security.kubernetes.io/enforce: privileged
    pod-security.kubernetes.io/audit: privileged
    pod-security.kubernetes.io/warn: privileged
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: controller
  namespace: metallb-system
  labels:
    app: metallb
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: speaker
  namespace: metallb-system
  labels:
    app: metallb
---
# To query the speakers, a user needs permission to create tokens for this account and to use the API server's pod proxy.
# The chart grants these permissions to no user, and the account itself has no permissions (docs/operations/cli.md).
apiVersion: v1
kind: ServiceAccount
metadata:
  name: clarion-viewer
  namespace: metallb-system
  labels:
    app: metallb
automountServiceAccountToken: false
---
# A controller fills this Secret. It has no data field here, so that applying it again preserves the contents.
apiVersion: v1
kind: Secret
type: Opaque
metadata:
  name: clarion-gossip
  namespace: metallb-system
  labels:
    app: metallb
---
# A controller fills this Secret. It has no data field here, so that applying it again preserves the contents.
apiVersion: v1
kind: Secret
type: Opaque
metadata:
  name: clarion-webhook
  namespace: metallb-system
  labels:
    app: metallb
---
# The speakers never announce on these interfaces, which are mostly bridges and tunnels of pod networks.
apiVersion: v1
kind: ConfigMap
metadata:
  name: metallb-excludel2
  namespace: metallb-system
  labels:
    app: metallb
data:
  excludel2.yaml: |
    announcedInterfacesToExclude: ["^docker.*", "^cbr.*", "^dummy.*", "^virbr.*", "^lxcbr.*", "^veth.*", "^lo$", "^cali.*", "^tunl.*", "^flannel.*", "^kube-ipvs.*", "^cni.*", "^nodelocaldns.*", "^lxc.*"]
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: bfdprofiles.metallb.io
  labels:
    app: metallb
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: "Prune=false"
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: metallb.io
  names:
    kind: BFDProfile
    listKind: BFDProfileList
    plural: bfdprofiles
    singular: bfdprofile
  scope: Namespaced
  conversion:
    strategy: None
  versions:
  - name: v1beta1
    served: true
    storage: true
    additionalPrinterColumns:
    - name: "Passive Mode"
      type: boolean
      jsonPath: ".spec.passiveMode"
    - name: "Transmit Interval"
      type: integer
      jsonPath: ".spec.transmitInterval"
    - name: "Receive Interval"
      type: integer
      jsonPath: ".spec.receiveInterval"
    - name: Multiplier
      type: integer
      jsonPath: ".spec.detectMultiplier"
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
              detectMultiplier:
                type: integer
                format: int32
                description: "The number of consecutive lost packets after which the session is declared down. Defaults to 3."
                minimum: 2
                maximum: 255
              echoInterval:
                type: integer
                format: int32
                description: "The echo interval in milliseconds. Defaults to 50."
                minimum: 10
                maximum: 60000
              echoMode:
                type: boolean
                description: "Enables BFD echo mode. Supported for IPv4 only."
              minimumTtl:
                type: integer
                format: int32
                description: "The minimum TTL of incoming packets in multi-hop sessions. Defaults to 254."
                minimum: 1
                maximum: 254
              passiveMode:
                type: boolean
                description: "Enables passive mode, in which the node waits for the peer to start the session."
              receiveInterval:
                type: integer
                format: int32
                description: "The minimum interval at which the node can receive BFD control packets, in milliseconds. Defaults to 300."
                minimum: 10
                maximum: 60000
              transmitInterval:
                type: integer
                format: int32
                description: "The minimum interval at which the node sends BFD control packets, in milliseconds. Defaults to 300."
                minimum: 10
                maximum: 60000
            description: "The intervals and modes of the BFD sessions."
          status:
            type: object
            properties:
              conditions:
                type: array
                items:
                  type: object
                  properties:
                    lastTransitionTime:
                      type: string
                      format: date-time
                      description: "The time at which the status last changed."
                    message:
                      type: string
                      description: "A human-readable explanation of the status."
                    observedGeneration:
                      type: integer
                      format: int64
                      description: "The metadata.generation of the object when the condition was set."
                    reason:
                      type: string
                      description: "A machine-readable reason for the status, in CamelCase."
                    status:
                      type: string
                      description: "The status of the condition: True, False or Unknown."
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                    type:
                      type: string
                      description: "The condition type, in CamelCase."
                  required:
                  - status
                  - type
                description: "Conditions that report whether the object was accepted and, if not, which field is invalid and why."
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - type
            description: "The validation status of the profile."
          apiVersion:
            type: string
            description: "The group and version of this object, for example metallb.io/v1beta1."
          kind:
            type: string
            description: "The kind of this object."
          metadata:
            type: object
        description: "BFDProfile configures BFD sessions (RFC 5880), which detect path failures between a node and a BGP peer."
    subresources:
      status: {}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: bgpadvertisements.metallb.io
  labels:
    app: metallb
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: "Prune=false"
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: metallb.io
  names:
    kind: BGPAdvertisement
    listKind: BGPAdvertisementList
    plural: bgpadvertisements
    singular: bgpadvertisement
  scope: Namespaced
  conversion:
    strategy: None
  versions:
  - name: v1beta1
    served: true
    storage: true
    additionalPrinterColumns:
    - name: IPAddressPools
      type: string
      jsonPath: ".spec.ipAddressPools"
    - name: "IPAddressPool Selectors"
      type: string
      jsonPath: ".spec.ipAddressPoolSelectors"
    - name: Peers
      type: string
      jsonPath: ".spec.peers"
    - name: "Node Selectors"
      type: string
      jsonPath: ".spec.nodeSelectors"
      priority: 10
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
              aggregationLength:
                type: integer
                format: int32
                description: "The length of the prefix that is advertised for an IPv4 address. Must not be shorter than the pool's prefix length."
                minimum: 1
                maximum: 32
                default: 32
              aggregationLengthV6:
                type: integer
                format: int32
                description: "The length of the prefix that is advertised for an IPv6 address. Must not be shorter than the pool's prefix length."
                minimum: 1
                maximum: 128
                default: 128
              asPathPrepend:
                type: integer
                format: int32
                description: "The number of additional times to prepend the local AS number to the AS path, which makes the route less preferred."
                minimum: 1
                maximum: 10
              communities:
                type: array
                items:
                  type: string
                  maxLength: 253
                  x-kubernetes-validations:
                  - rule: "!self.contains(':') || (self.matches('^[0-9]{1,5}:[0-9]{1,5}$') && int(self.split(':')[0]) <= 65535 && int(self.split(':')[1]) <= 65535) || (self.matches('^large(:[0-9]{1,10}){3}$') && int(self.split(':')[1]) <= 4294967295 && int(self.split(':')[2]) <= 4294967295 && int(self.split(':')[3]) <= 4294967295)"
                    message: "must be two numbers up to 65535 such as 65000:100, three numbers up to 4294967295 such as large:65000:1:2, or a name"
                description: "The BGP communities to attach to the routes. Each entry is a standard community (65000:100), a large community (large:65000:1:2) or an alias defined in a Community object."
                maxItems: 1000
                x-kubernetes-list-type: set
              ipAddressPoolSelectors:
                type: array
                items:
                  type: object
                  properties:
                    matchExpressions:
                      type: array
                      items:
                        type: object
                        properties:
                          key:
                            type: string
                            description: "The label key that the requirement applies to."
                          operator:
                            type: string
                            description: "The operator: In, NotIn, Exists or DoesNotExist."
                            enum:
                            - In
                            - NotIn
                            - Exists
                            - DoesNotExist
                          values:
                            type: array
                            items:
                              type: string
                            description: "The label values. In and NotIn require at least one value. For Exists and DoesNotExist, the list must be empty."
                            x-kubernetes-list-type: atomic
                        required:
                        - key
                        - operator
                      description: "Label selector requirements. All requirements must match."
                      x-kubernetes-list-type: atomic
                    matchLabels:
                      type: object
                      additionalProperties:
                        type: string
                      description: "Labels that the object must have, with their exact values. All labels must match."
                  x-kubernetes-map-type: atomic
                description: "Label selectors for pools to advertise in addition to ipAddressPools. A pool is selected if it matches any selector."
              ipAddressPools:
                type: array
                items:
                  type: string
                description: "The names of the pools whose IPs are advertised. If neither this field nor ipAddressPoolSelectors is set, all pools are advertised."
                x-kubernetes-list-type: set
              localPref:
                type: integer
                format: int64
                minimum: 0
                maximum: 4294967295
                description: "The LOCAL_PREF attribute sent to iBGP peers (RFC 4271, section 5.1.5). Higher values are preferred. If 0 or unset, 100 is sent."
              nodeSelectors:
                type: array
                items:
                  type: object
                  properties:
                    matchExpressions:
                      type: array
                      items:
                        type: object
                        properties:
                          key:
                            type: string
                            description: "The label key that the requirement applies to."
                          operator:
                            type: string
                            description: "The operator: In, NotIn, Exists or DoesNotExist."
                            enum:
                            - In
                            - NotIn
                            - Exists
                            - DoesNotExist
                          values:
                            type: array
                            items:
                              type: string
                            description: "The label values. In and NotIn require at least one value. For Exists and DoesNotExist, the list must be empty."
                            x-kubernetes-list-type: atomic
                        required:
                        - key
                        - operator
                      description: "Label selector requirements. All requirements must match."
                      x-kubernetes-list-type: atomic
                    matchLabels:
                      type: object
                      additionalProperties:
                        type: string
                      description: "Labels that the object must have, with their exact values. All labels must match."
                  x-kubernetes-map-type: atomic
                description: "Label selectors for the nodes that advertise the routes. A node is selected if it matches any selector. Defaults to all nodes."
              peers:
                type: array
                items:
                  type: string
                description: "The names of the BGPPeers to advertise to. Defaults to all peers."
                x-kubernetes-list-type: set
              serviceSelectors:
                type: array
                items:
                  type: object
                  properties:
                    matchExpressions:
                      type: array
                      items:
                        type: object
                        properties:
                          key:
                            type: string
                            description: "The label key that the requirement applies to."
                          operator:
                            type: string
                            description: "The operator: In, NotIn, Exists or DoesNotExist."
                            enum:
                            - In
                            - NotIn
                            - Exists
                            - DoesNotExist
                          values:
                            type: array
                            items:
                              type: string
                            description: "The label values. In and NotIn require at least one value. For Exists and DoesNotExist, the list must be empty."
                            x-kubernetes-list-type: atomic
                        required:
                        - key
                        - operator
                      description: "Label selector requirements. All requirements must match."
                      x-kubernetes-list-type: atomic
                    matchLabels:
                      type: object
                      additionalProperties:
                        type: string
                      description: "Labels that the object must have, with their exact values. All labels must match."
                  x-kubernetes-map-type: atomic
                description: "Label selectors for the Services whose IPs are advertised. A Service is selected if it matches any selector. Defaults to all Services."
            x-kubernetes-validations:
            - rule: "!has(self.serviceSelectors) || self.serviceSelectors.size() == 0 || ((!has(self.aggregationLength) || self.aggregationLength == 32) && (!has(self.aggregationLengthV6) || self.aggregationLengthV6 == 128))"
              message: "serviceSelectors cannot be used together with an aggregationLength other than 32 or an aggregationLengthV6 other than 128: a shorter prefix covers other Services too"
            description: "The IPs to advertise, the peers to advertise them to, and the route attributes."
          status:
            type: object
            properties:
              conditions:
                type: array
                items:
                  type: object
                  properties:
                    lastTransitionTime:
                      type: string
                      format: date-time
                      description: "The time at which the status last changed."
                    message:
                      type: string
                      description: "A human-readable explanation of the status."
                    observedGeneration:
                      type: integer
                      format: int64
                      description: "The metadata.generation of the object when the condition was set."
                    reason:
                      type: string
                      description: "A machine-readable reason for the status, in CamelCase."
                    status:
                      type: string
                      description: "The status of the condition: True, False or Unknown."
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                    type:
                      type: string
                      description: "The condition type, in CamelCase."
                  required:
                  - status
                  - type
                description: "Conditions that report whether the object was accepted and, if not, which field is invalid and why."
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - type
            description: "The validation status of the advertisement."
          apiVersion:
            type: string
            description: "The group and version of this object, for example metallb.io/v1beta1."
          kind:
            type: string
            description: "The kind of this object."
          metadata:
            type: object
        description: "BGPAdvertisement advertises load balancer IPs to BGP peers."
    subresources:
      status: {}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: bgppeers.metallb.io
  labels:
    app: metallb
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: "Prune=false"
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: metallb.io
  names:
    kind: BGPPeer
    listKind: BGPPeerList
    plural: bgppeers
    singular: bgppeer
  scope: Namespaced
  conversion:
    strategy: None
    webhook: null
  versions:
  - name: v1beta1
    served: true
    storage: false
    deprecated: true
    deprecationWarning: "metallb.io/v1beta1 BGPPeer is deprecated; use metallb.io/v1beta2"
    additionalPrinterColumns:
    - name: Address
      type: string
      jsonPath: ".spec.peerAddress"
    - name: ASN
      type: string
      jsonPath: ".spec.peerASN"
    - name: "BFD Profile"
      type: string
      jsonPath: ".spec.bfdProfile"
    - name: "Multi Hops"
      type: string
      jsonPath: ".spec.ebgpMultiHop"
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
              bfdProfile:
                type: string
                description: "The name of the BFDProfile to use for this peer. If unset, BFD is disabled."
              ebgpMultiHop:
                type: boolean
                description: "Allows an eBGP peer that is more than one hop away."
              holdTime:
                type: string
                description: "The BGP hold time. Defaults to 90s. With 0s, the session never times out. A change restarts the session."
                x-kubernetes-validations:
                - rule: "self.matches('^(([0-9]+[.]?[0-9]*|[.][0-9]+)(ns|us|µs|ms|s|m|h))+$|^0$') && (duration(self).getSeconds() == 0 || duration(self).getSeconds() >= 3)"
                  message: "must be 0s or a duration of at least 3s, such as 90s"
              keepaliveTime:
                type: string
                description: "The BGP keepalive interval, for example 30s. Defaults to one third of the hold time."
                x-kubernetes-validations:
                - rule: "self.matches('^(([0-9]+[.]?[0-9]*|[.][0-9]+)(ns|us|µs|ms|s|m|h))+$|^0$')"
                  message: "must be a duration such as 30s"
              myASN:
                type: integer
                format: int64
                minimum: 1
                maximum: 4294967295
                description: "The local AS number of the nodes."
              nodeSelectors:
                type: array
                items:
                  type: object
                  properties:
                    matchExpressions:
                      type: array
                      items:
                        type: object
                        properties:
                          key:
                            type: string
                            description: "The label key that the requirement applies to."
                          operator:
                            type: string
                            description: "The operator: In, NotIn, Exists or DoesNotExist."
                            enum:
                            - In
                            - NotIn
                            - Exists
                            - DoesNotExist
                          values:
                            type: array
                            items:
                              type: string
                            description: "The label values. In and NotIn require at least one value. For Exists and DoesNotExist, the list must be empty."
                            x-kubernetes-list-type: atomic
                        required:
                        - key
                        - operator
                      description: "Label selector requirements. All requirements must match."
                      x-kubernetes-list-type: atomic
                    matchLabels:
                      type: object
                      additionalProperties:
                        type: string
                      description: "Labels that the object must have, with their exact values. All labels must match."
                  x-kubernetes-map-type: atomic
                description: "Label selectors for the nodes that connect to the peer. A node is selected if it matches any selector. Defaults to all nodes."
              password:
                type: string
                description: "The TCP MD5 password (RFC 2385). It is visible to anyone who can read this object."
              peerASN:
                type: integer
                format: int64
                minimum: 1
                maximum: 4294967295
                description: "The AS number of the peer."
              peerAddress:
                type: string
                description: "The IP address of the peer."
                x-kubernetes-validations:
                - rule: "isIP(self)"
                  message: "must be an IPv4 or IPv6 address"
              peerPort:
                type: integer
                format: int32
                description: "The TCP port of the peer. Defaults to 179."
                minimum: 0
                maximum: 16384
              routerID:
                type: string
                description: "The BGP router ID of the nodes, written as an IPv4 address. Defaults to the node's IPv4 address."
                x-kubernetes-validations:
                - rule: "self == '' || isIP(self)"
                  message: "must be an IPv4 or IPv6 address"
              sourceAddress:
                type: string
                description: "The source address of the session. By default, the node's routing table selects it."
                x-kubernetes-validations:
                - rule: "self == '' || isIP(self)"
                  message: "must be an IPv4 or IPv6 address"
            required:
            - myASN
            - peerASN
            - peerAddress
            x-kubernetes-validations:
            - rule: "!has(self.holdTime) || !has(self.keepaliveTime) || !self.holdTime.matches('^(([0-9]+[.]?[0-9]*|[.][0-9]+)(ns|us|µs|ms|s|m|h))+$|^0$') || !self.keepaliveTime.matches('^(([0-9]+[.]?[0-9]*|[.][0-9]+)(ns|us|µs|ms|s|m|h))+$|^0$') || duration(self.keepaliveTime) <= duration(self.holdTime)"
              message: "keepaliveTime must not be longer than holdTime"
            description: "The addresses, AS numbers and timers of the BGP session. Fields that exist only in v1beta2 are preserved."
            x-kubernetes-preserve-unknown-fields: true
          status:
            type: object
            properties:
              conditions:
                type: array
                items:
                  type: object
                  properties:
                    lastTransitionTime:
                      type: string
                      format: date-time
                      description: "The time at which the status last changed."
                    message:
                      type: string
                      description: "A human-readable explanation of the status."
                    observedGeneration:
                      type: integer
                      format: int64
                      description: "The metadata.generation of the object when the condition was set."
                    reason:
                      type: string
                      description: "A machine-readable reason for the status, in CamelCase."
                    status:
                      type: string
                      description: "The status of the condition: True, False or Unknown."
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                    type:
                      type: string
                      description: "The condition type, in CamelCase."
                  required:
                  - status
                  - type
                description: "Conditions that report whether the object was accepted and, if not, which field is invalid and why."
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - type
            description: "The validation status of the peer."
          apiVersion:
            type: string
            description: "The group and version of this object, for example metallb.io/v1beta1."
          kind:
            type: string
            description: "The kind of this object."
          metadata:
            type: object
        description: "BGPPeer describes a BGP router that the nodes establish sessions with. This version, metallb.io/v1beta1, is deprecated."
    subresources:
      status: {}
  - name: v1beta2
    served: true
    storage: true
    additionalPrinterColumns:
    - name: Address
      type: string
      jsonPath: ".spec.peerAddress"
    - name: ASN
      type: string
      jsonPath: ".spec.peerASN"
    - name: "BFD Profile"
      type: string
      jsonPath: ".spec.bfdProfile"
    - name: "Multi Hops"
      type: string
      jsonPath: ".spec.ebgpMultiHop"
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
              bfdProfile:
                type: string
                description: "The name of the BFDProfile to use for this peer. If unset, BFD is disabled."
              connectTime:
                type: string
                description: "The timeout of a connection attempt and the longest pause between attempts, in whole seconds from 1s to 65535s. By default, the timeout is 5s and the pause grows to 60s."
                x-kubernetes-validations:
                - rule: "self.matches('^(([0-9]+[.]?[0-9]*|[.][0-9]+)(ns|us|µs|ms|s|m|h))+$|^0$') && duration(self).getSeconds() >= 1 && duration(self).getSeconds() <= 65535 && duration(self).getMilliseconds() % 1000 == 0"
                  message: "must be whole seconds from 1s to 65535s"
              disableMP:
                type: boolean
                description: "Has no effect and is accepted only for compatibility. See dualStackAddressFamily."
                default: false
              dualStackAddressFamily:
                type: boolean
                description: "Exchanges both IPv4 and IPv6 routes over the session, regardless of the session's own IP family."
                default: false
              dynamicASN:
                type: string
                description: "Detects the peer's AS number instead of requiring a fixed one. The value internal accepts only myASN, and external accepts any other AS number. Mutually exclusive with peerASN."
                enum:
                - internal
                - external
              ebgpMultiHop:
                type: boolean
                description: "Allows an eBGP peer that is more than one hop away."
              enableGracefulRestart:
                type: boolean
                description: "BGP graceful restart (RFC 4724) asks the peer to keep the routes for 120s after the session has closed, for example because a speaker crashed. Rollouts do not need it. This field is immutable."
                x-kubernetes-validations:
                - rule: "self == oldSelf"
                  message: "cannot be changed once set"
              holdTime:
                type: string
                description: "The BGP hold time. Defaults to 90s. With 0s, the session never times out. A change restarts the session."
                x-kubernetes-validations:
                - rule: "self.matches('^(([0-9]+[.]?[0-9]*|[.][0-9]+)(ns|us|µs|ms|s|m|h))+$|^0$') && (duration(self).getSeconds() == 0 || duration(self).getSeconds() >= 3)"
                  message: "must be 0s or a duration of at least 3s, such as 90s"
              interface:
                type: string
                description: "The node interface that connects to the peer, for unnumbered BGP over IPv6 link-local addresses. Mutually exclusive with peerAddress."
              keepaliveTime:
                type: string
                description: "The BGP keepalive interval, for example 30s. Defaults to one third of the hold time."
                x-kubernetes-validations:
                - rule: "self.matches('^(([0-9]+[.]?[0-9]*|[.][0-9]+)(ns|us|µs|ms|s|m|h))+$|^0$')"
                  message: "must be a duration such as 30s"
              localASN:
                type: integer
                format: int64
                minimum: 1
                maximum: 4294967295
                description: "The AS number to present to this peer instead of myASN."
              myASN:
                type: integer
                format: int64
                minimum: 1
                maximum: 4294967295
                description: "The local AS number of the nodes."
              nodeSelectors:
                type: array
                items:
                  type: object
                  properties:
                    matchExpressions:
                      type: array
                      items:
                        type: object
                        properties:
                          key:
                            type: string
                            description: "The label key that the requirement applies to."
                          operator:
                            type: string
                            description: "The operator: In, NotIn, Exists or DoesNotExist."
                            enum:
                            - In
                            - NotIn
                            - Exists
                            - DoesNotExist
                          values:
                            type: array
                            items:
                              type: string
                            description: "The label values. In and NotIn require at least one value. For Exists and DoesNotExist, the list must be empty."
                            x-kubernetes-list-type: atomic
                        required:
                        - key
                        - operator
                      description: "Label selector requirements. All requirements must match."
                      x-kubernetes-list-type: atomic
                    matchLabels:
                      type: object
                      additionalProperties:
                        type: string
                      description: "Labels that the object must have, with their exact values. All labels must match."
                  x-kubernetes-map-type: atomic
                description: "Label selectors for the nodes that connect to the peer. A node is selected if it matches any selector. Defaults to all nodes."
              password:
                type: string
                description: "The TCP MD5 password (RFC 2385). It is visible to anyone who can read this object."
              passwordSecret:
                type: object
                properties:
                  name:
                    type: string
                    description: "The name of the Secret."
                  namespace:
                    type: string
                    description: "The namespace of the Secret. Only Secrets in the speakers' namespace are read."
                x-kubernetes-map-type: atomic
                description: "A Secret of type kubernetes.io/basic-auth that holds the TCP MD5 password under the key password. Mutually exclusive with the password field."
              peerASN:
                type: integer
                format: int64
                minimum: 0
                maximum: 4294967295
                description: "The AS number of the peer. Mutually exclusive with dynamicASN."
              peerAddress:
                type: string
                description: "The IP address of the peer. Mutually exclusive with interface."
                x-kubernetes-validations:
                - rule: "self == '' || isIP(self)"
                  message: "must be an IPv4 or IPv6 address"
              peerPort:
                type: integer
                format: int32
                description: "The TCP port of the peer."
                minimum: 1
                maximum: 16384
                default: 179
              routerID:
                type: string
                description: "The BGP router ID of the nodes, written as an IPv4 address. Defaults to the node's IPv4 address."
                x-kubernetes-validations:
                - rule: "self == '' || isIP(self)"
                  message: "must be an IPv4 or IPv6 address"
              sourceAddress:
                type: string
                description: "The source address of the session. By default, the node's routing table selects it."
                x-kubernetes-validations:
                - rule: "self == '' || isIP(self)"
                  message: "must be an IPv4 or IPv6 address"
              vrf:
                type: string
                description: "The VRF device on the node through which the peer is reached."
            required:
            - myASN
            x-kubernetes-validations:
            - rule: "(has(self.peerASN) && self.peerASN != 0) != (has(self.dynamicASN) && self.dynamicASN != '')"
              message: "exactly one of peerASN and dynamicASN must be set"
            - rule: "(has(self.peerAddress) && self.peerAddress != '') != (has(self.interface) && self.interface != '')"
              message: "exactly one of peerAddress and interface must be set"
            - rule: "!has(self.password) || self.password == '' || !has(self.passwordSecret) || !has(self.passwordSecret.name) || self.passwordSecret.name == ''"
              message: "password and passwordSecret cannot both be set"
            - rule: "!has(self.ebgpMultiHop) || !self.ebgpMultiHop || !((has(self.peerASN) && self.peerASN == self.myASN) || (has(self.dynamicASN) && self.dynamicASN == 'internal'))"
              message: "ebgpMultiHop cannot be set for a peer in the same AS"
            - rule: "!has(self.holdTime) || !has(self.keepaliveTime) || !self.holdTime.matches('^(([0-9]+[.]?[0-9]*|[.][0-9]+)(ns|us|µs|ms|s|m|h))+$|^0$') || !self.keepaliveTime.matches('^(([0-9]+[.]?[0-9]*|[.][0-9]+)(ns|us|µs|ms|s|m|h))+$|^0$') || duration(self.keepaliveTime) <= duration(self.holdTime)"
              message: "keepaliveTime must not be longer than holdTime"
            description: "The addresses, AS numbers and timers of the BGP session."
          status:
            type: object
            properties:
              conditions:
                type: array
                items:
                  type: object
                  properties:
                    lastTransitionTime:
                      type: string
                      format: date-time
                      description: "The time at which the status last changed."
                    message:
                      type: string
                      description: "A human-readable explanation of the status."
                    observedGeneration:
                      type: integer
                      format: int64
                      description: "The metadata.generation of the object when the condition was set."
                    reason:
                      type: string
                      description: "A machine-readable reason for the status, in CamelCase."
                    status:
                      type: string
                      description: "The status of the condition: True, False or Unknown."
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                    type:
                      type: string
                      description: "The condition type, in CamelCase."
                  required:
                  - status
                  - type
                description: "Conditions that report whether the object was accepted and, if not, which field is invalid and why."
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - type
            description: "The validation status of the peer."
          apiVersion:
            type: string
            description: "The group and version of this object, for example metallb.io/v1beta1."
          kind:
            type: string
            description: "The kind of this object."
          metadata:
            type: object
        description: "BGPPeer describes a BGP router that the nodes establish sessions with."
    subresources:
      status: {}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: communities.metallb.io
  labels:
    app: metallb
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: "Prune=false"
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: metallb.io
  names:
    kind: Community
    listKind: CommunityList
    plural: communities
    singular: community
  scope: Namespaced
  conversion:
    strategy: None
  versions:
  - name: v1beta1
    served: true
    storage: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
              communities:
                type: array
                items:
                  type: object
                  properties:
                    name:
                      type: string
                      description: "The name of the alias."
                    value:
                      type: string
                      description: "The community value, either standard (65000:100) or large (large:65000:1:2)."
                description: "The community aliases. Each name can be defined in only one Community object."
            description: "The community aliases."
          status:
            type: object
            properties:
              conditions:
                type: array
                items:
                  type: object
                  properties:
                    lastTransitionTime:
                      type: string
                      format: date-time
                      description: "The time at which the status last changed."
                    message:
                      type: string
                      description: "A human-readable explanation of the status."
                    observedGeneration:
                      type: integer
                      format: int64
                      description: "The metadata.generation of the object when the condition was set."
                    reason:
                      type: string
                      description: "A machine-readable reason for the status, in CamelCase."
                    status:
                      type: string
                      description: "The status of the condition: True, False or Unknown."
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                    type:
                      type: string
                      description: "The condition type, in CamelCase."
                  required:
                  - status
                  - type
                description: "Conditions that report whether the object was accepted and, if not, which field is invalid and why."
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - type
            description: "The validation status of the aliases."
          apiVersion:
            type: string
            description: "The group and version of this object, for example metallb.io/v1beta1."
          kind:
            type: string
            description: "The kind of this object."
          metadata:
            type: object
        description: "Community defines aliases for BGP communities, which BGPAdvertisements can refer to by name."
    subresources:
      status: {}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: configurationstates.metallb.io
  labels:
    app: metallb
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: "Prune=false"
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: metallb.io
  names:
    kind: ConfigurationState
    listKind: ConfigurationStateList
    plural: configurationstates
    singular: configurationstate
  scope: Namespaced
  conversion:
    strategy: None
  versions:
  - name: v1beta1
    served: true
    storage: true
    additionalPrinterColumns:
    - name: Result
      type: string
      jsonPath: ".status.result"
    - name: ErrorSummary
      type: string
      jsonPath: ".status.errorSummary"
    - name: Age
      type: date
      jsonPath: ".metadata.creationTimestamp"
    schema:
      openAPIV3Schema:
        type: object
        properties:
          status:
            type: object
            properties:
              conditions:
                type: array
                items:
                  type: object
                  properties:
                    lastTransitionTime:
                      type: string
                      format: date-time
                      description: "The time at which the status last changed."
                    message:
                      type: string
                      description: "A human-readable explanation of the status."
                    observedGeneration:
                      type: integer
                      format: int64
                      description: "The metadata.generation of the object when the condition was set."
                    reason:
                      type: string
                      description: "A machine-readable reason for the status, in CamelCase."
                    status:
                      type: string
                      description: "The status of the condition: True, False or Unknown."
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                    type:
                      type: string
                      description: "The condition type, in CamelCase."
                  required:
                  - status
                  - type
                description: "The validation result for each part of the configuration."
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - type
              errorSummary:
                type: string
                description: "The validation errors, one line per object. Empty if the configuration is valid."
              result:
                type: string
                description: "The overall result: Valid, Invalid or Unknown."
                enum:
                - Valid
                - Invalid
                - Unknown
            description: "The validation result."
          apiVersion:
            type: string
            description: "The group and version of this object, for example metallb.io/v1beta1."
          kind:
            type: string
            description: "The kind of this object."
          metadata:
            type: object
        description: "ConfigurationState reports whether a controller or speaker accepted its entire configuration. Each pod writes its own object."
    subresources:
      status: {}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: ipaddresspools.metallb.io
  labels:
    app: metallb
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: "Prune=false"
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: metallb.io
  names:
    kind: IPAddressPool
    listKind: IPAddressPoolList
    plural: ipaddresspools
    singular: ipaddresspool
  scope: Namespaced
  conversion:
    strategy: None
  versions:
  - name: v1beta1
    served: true
    storage: true
    additionalPrinterColumns:
    - name: "Auto Assign"
      type: boolean
      jsonPath: ".spec.autoAssign"
    - name: "Avoid Buggy IPs"
      type: boolean
      jsonPath: ".spec.avoidBuggyIPs"
    - name: Addresses
      type: string
      jsonPath: ".spec.addresses"
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
              addresses:
                type: array
                items:
                  type: string
                  maxLength: 100
                  x-kubernetes-validations:
                  - rule: "self.contains('-') || isCIDR(self)"
                    message: "must be a prefix such as 192.0.2.0/24 or a range such as 192.0.2.10-192.0.2.20"
                  - rule: "!self.contains('-') || (self.split('-').size() == 2 && isIP(self.split('-')[0].trim()) && isIP(self.split('-')[1].trim()))"
                    message: "both ends of a range must be addresses, as in 192.0.2.10-192.0.2.20"
                  - rule: "!self.matches('^[^:]*-.*:') && !self.matches(':.*-[^:]*$')"
                    message: "both ends of a range must be IPv4, or both IPv6"
                  - rule: "!self.contains('-') || self.contains(':') || !(self.split('-').size() == 2 && isIP(self.split('-')[0].trim()) && isIP(self.split('-')[1].trim())) || [self.split('-')[0].trim().split('.'), self.split('-')[1].trim().split('.')].map(part, int(part[0]) * 16777216 + int(part[1]) * 65536 + int(part[2]) * 256 + int(part[3])).isSorted()"
                    message: "the first address of a range must not be after its last"
                description: "The addresses in the pool, as CIDRs (192.0.2.0/24, 2001:db8::/64) or ranges (192.0.2.10-192.0.2.20). A pool can mix IPv4 and IPv6. Entries must not overlap each other or another pool."
                minItems: 1
                maxItems: 10000
              autoAssign:
                type: boolean
                description: "Whether addresses from this pool are assigned automatically to Services that request neither a pool nor a specific address. Defaults to true."
                default: true
              avoidBuggyIPs:
                type: boolean
                description: "Prevents the assignment of IPv4 addresses that end in .0 or .255, because some old network equipment drops their traffic."
                default: false
              serviceAllocation:
                type: object
                properties:
                  namespaceSelectors:
                    type: array
                    items:
                      type: object
                      properties:
                        matchExpressions:
                          type: array
                          items:
                            type: object
                            properties:
                              key:
                                type: string
                                description: "The label key that the requirement applies to."
                              operator:
                                type: string
                                description: "The operator: In, NotIn, Exists or DoesNotExist."
                                enum:
                                - In
                                - NotIn
                                - Exists
                                - DoesNotExist
                              values:
                                type: array
                                items:
                                  type: string
                                description: "The label values. In and NotIn require at least one value. For Exists and DoesNotExist, the list must be empty."
                                x-kubernetes-list-type: atomic
                            required:
                            - key
                            - operator
                          description: "Label selector requirements. All requirements must match."
                          x-kubernetes-list-type: atomic
                        matchLabels:
                          type: object
                          additionalProperties:
                            type: string
                          description: "Labels that the object must have, with their exact values. All labels must match."
                      x-kubernetes-map-type: atomic
                    description: "Label selectors for the namespaces whose Services can use the pool. A namespace is selected if it matches any selector."
                  namespaces:
                    type: array
                    items:
                      type: string
                    description: "The names of the namespaces whose Services can use the pool, in addition to those selected by namespaceSelectors."
                    x-kubernetes-list-type: set
                  priority:
                    type: integer
                    format: int32
                    description: "The priority of the pool. If a Service can use several pools, the pool with the lowest number is tried first. Pools with priority 0 or no priority are tried last."
                  serviceSelectors:
                    type: array
                    items:
                      type: object
                      properties:
                        matchExpressions:
                          type: array
                          items:
                            type: object
                            properties:
                              key:
                                type: string
                                description: "The label key that the requirement applies to."
                              operator:
                                type: string
                                description: "The operator: In, NotIn, Exists or DoesNotExist."
                                enum:
                                - In
                                - NotIn
                                - Exists
                                - DoesNotExist
                              values:
                                type: array
                                items:
                                  type: string
                                description: "The label values. In and NotIn require at least one value. For Exists and DoesNotExist, the list must be empty."
                                x-kubernetes-list-type: atomic
                            required:
                            - key
                            - operator
                          description: "Label selector requirements. All requirements must match."
                          x-kubernetes-list-type: atomic
                        matchLabels:
                          type: object
                          additionalProperties:
                            type: string
                          description: "Labels that the object must have, with their exact values. All labels must match."
                      x-kubernetes-map-type: atomic
                    description: "Label selectors for the Services that can use the pool. A Service is selected if it matches any selector. If namespaces are also restricted, the Service must meet both restrictions."
                description: "Restricts the pool to specific namespaces and Services, and sets its priority."
            required:
            - addresses
            description: "The addresses in the pool and the Services that can use them."
          status:
            type: object
            properties:
              assignedIPv4:
                type: integer
                format: int64
                description: "The number of IPv4 addresses assigned to Services. A shared address counts once."
              assignedIPv6:
                type: integer
                format: int64
                description: "The number of IPv6 addresses assigned to Services. A shared address counts once."
              availableIPv4:
                type: integer
                format: int64
                description: "The number of available IPv4 addresses."
              availableIPv6:
                type: integer
                format: int64
                description: "The number of available IPv6 addresses, capped at 9223372036854775807."
              conditions:
                type: array
                items:
                  type: object
                  properties:
                    lastTransitionTime:
                      type: string
                      format: date-time
                      description: "The time at which the status last changed."
                    message:
                      type: string
                      description: "A human-readable explanation of the status."
                    observedGeneration:
                      type: integer
                      format: int64
                      description: "The metadata.generation of the object when the condition was set."
                    reason:
                      type: string
                      description: "A machine-readable reason for the status, in CamelCase."
                    status:
                      type: string
                      description: "The status of the condition: True, False or Unknown."
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                    type:
                      type: string
                      description: "The condition type, in CamelCase."
                  required:
                  - status
                  - type
                description: "The conditions of the pool. Valid reports whether the pool passed validation. Exhausted reports whether all of its addresses are in use."
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - type
              pendingServices:
                type: integer
                format: int32
                description: "The number of Services that are waiting for a free address in the pool."
            description: "The usage of the pool, as reported by the controller."
          apiVersion:
            type: string
            description: "The group and version of this object, for example metallb.io/v1beta1."
          kind:
            type: string
            description: "The kind of this object."
          metadata:
            type: object
        required:
        - spec
        description: "IPAddressPool defines IP addresses that can be assigned to Services of type LoadBalancer."
    subresources:
      status: {}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: l2advertisements.metallb.io
  labels:
    app: metallb
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: "Prune=false"
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: metallb.io
  names:
    kind: L2Advertisement
    listKind: L2AdvertisementList
    plural: l2advertisements
    singular: l2advertisement
  scope: Namespaced
  conversion:
    strategy: None
  versions:
  - name: v1beta1
    served: true
    storage: true
    additionalPrinterColumns:
    - name: IPAddressPools
      type: string
      jsonPath: ".spec.ipAddressPools"
    - name: "IPAddressPool Selectors"
      type: string
      jsonPath: ".spec.ipAddressPoolSelectors"
    - name: Interfaces
      type: string
      jsonPath: ".spec.interfaces"
    - name: "Node Selectors"
      type: string
      jsonPath: ".spec.nodeSelectors"
      priority: 10
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
              interfaces:
                type: array
                items:
                  type: string
                description: "The names of the interfaces to announce on. Defaults to all usable interfaces."
              ipAddressPoolSelectors:
                type: array
                items:
                  type: object
                  properties:
                    matchExpressions:
                      type: array
                      items:
                        type: object
                        properties:
                          key:
                            type: string
                            description: "The label key that the requirement applies to."
                          operator:
                            type: string
                            description: "The operator: In, NotIn, Exists or DoesNotExist."
                            enum:
                            - In
                            - NotIn
                            - Exists
                            - DoesNotExist
                          values:
                            type: array
                            items:
                              type: string
                            description: "The label values. In and NotIn require at least one value. For Exists and DoesNotExist, the list must be empty."
                            x-kubernetes-list-type: atomic
                        required:
                        - key
                        - operator
                      description: "Label selector requirements. All requirements must match."
                      x-kubernetes-list-type: atomic
                    matchLabels:
                      type: object
                      additionalProperties:
                        type: string
                      description: "Labels that the object must have, with their exact values. All labels must match."
                  x-kubernetes-map-type: atomic
                description: "Label selectors for pools to announce in addition to ipAddressPools. A pool is selected if it matches any selector."
              ipAddressPools:
                type: array
                items:
                  type: string
                description: "The names of the pools whose IPs are announced. If neither this field nor ipAddressPoolSelectors is set, all pools are announced."
                x-kubernetes-list-type: set
              nodeSelectors:
                type: array
                items:
                  type: object
                  properties:
                    matchExpressions:
                      type: array
                      items:
                        type: object
                        properties:
                          key:
                            type: string
                            description: "The label key that the requirement applies to."
                          operator:
                            type: string
                            description: "The operator: In, NotIn, Exists or DoesNotExist."
                            enum:
                            - In
                            - NotIn
                            - Exists
                            - DoesNotExist
                          values:
                            type: array
                            items:
                              type: string
                            description: "The label values. In and NotIn require at least one value. For Exists and DoesNotExist, the list must be empty."
                            x-kubernetes-list-type: atomic
                        required:
                        - key
                        - operator
                      description: "Label selector requirements. All requirements must match."
                      x-kubernetes-list-type: atomic
                    matchLabels:
                      type: object
                      additionalProperties:
                        type: string
                      description: "Labels that the object must have, with their exact values. All labels must match."
                  x-kubernetes-map-type: atomic
                description: "Label selectors for the nodes that are eligible to announce. A node is selected if it matches any selector. Defaults to all nodes."
              preferredNodeSelectors:
                type: array
                items:
                  type: object
                  properties:
                    preference:
                      type: object
                      properties:
                        matchExpressions:
                          type: array
                          items:
                            type: object
                            properties:
                              key:
                                type: string
                                description: "The label key that the requirement applies to."
                              operator:
                                type: string
                                description: "The operator: In, NotIn, Exists or DoesNotExist."
                                enum:
                                - In
                                - NotIn
                                - Exists
                                - DoesNotExist
                              values:
                                type: array
                                items:
                                  type: string
                                description: "The label values. In and NotIn require at least one value. For Exists and DoesNotExist, the list must be empty."
                                x-kubernetes-list-type: atomic
                            required:
                            - key
                            - operator
                          description: "Label selector requirements. All requirements must match."
                          x-kubernetes-list-type: atomic
                        matchLabels:
                          type: object
                          additionalProperties:
                            type: string
                          description: "Labels that the object must have, with their exact values. All labels must match."
                      x-kubernetes-map-type: atomic
                      description: "The label selector for the preferred nodes. An empty selector matches every node."
                    weight:
                      type: integer
                      format: int32
                      description: "The weight of this preference, from 1 to 100. The weights of all preferences that match a node are added up."
                      minimum: 1
                      maximum: 100
                  required:
                  - preference
                  - weight
                description: "Weighted preferences among the eligible nodes. The node with the highest total weight is chosen."
              serviceSelectors:
                type: array
                items:
                  type: object
                  properties:
                    matchExpressions:
                      type: array
                      items:
                        type: object
                        properties:
                          key:
                            type: string
                            description: "The label key that the requirement applies to."
                          operator:
                            type: string
                            description: "The operator: In, NotIn, Exists or DoesNotExist."
                            enum:
                            - In
                            - NotIn
                            - Exists
                            - DoesNotExist
                          values:
                            type: array
                            items:
                              type: string
                            description: "The label values. In and NotIn require at least one value. For Exists and DoesNotExist, the list must be empty."
                            x-kubernetes-list-type: atomic
                        required:
                        - key
                        - operator
                      description: "Label selector requirements. All requirements must match."
                      x-kubernetes-list-type: atomic
                    matchLabels:
                      type: object
                      additionalProperties:
                        type: string
                      description: "Labels that the object must have, with their exact values. All labels must match."
                  x-kubernetes-map-type: atomic
                description: "Label selectors for the Services whose IPs are announced. A Service is selected if it matches any selector. Defaults to all Services."
            description: "The IPs to announce, and the nodes and interfaces to announce them from. An empty spec selects all of them."
          status:
            type: object
            properties:
              conditions:
                type: array
                items:
                  type: object
                  properties:
                    lastTransitionTime:
                      type: string
                      format: date-time
                      description: "The time at which the status last changed."
                    message:
                      type: string
                      description: "A human-readable explanation of the status."
                    observedGeneration:
                      type: integer
                      format: int64
                      description: "The metadata.generation of the object when the condition was set."
                    reason:
                      type: string
                      description: "A machine-readable reason for the status, in CamelCase."
                    status:
                      type: string
                      description: "The status of the condition: True, False or Unknown."
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                    type:
                      type: string
                      description: "The condition type, in CamelCase."
                  required:
                  - status
                  - type
                description: "Conditions that report whether the object was accepted and, if not, which field is invalid and why."
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - type
            description: "The validation status of the advertisement."
          apiVersion:
            type: string
            description: "The group and version of this object, for example metallb.io/v1beta1."
          kind:
            type: string
            description: "The kind of this object."
          metadata:
            type: object
        description: "L2Advertisement announces load balancer IPs on the local network. For each IP, one node replies to ARP and NDP requests."
    subresources:
      status: {}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: servicebgpstatuses.metallb.io
  labels:
    app: metallb
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: "Prune=false"
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: metallb.io
  names:
    kind: ServiceBGPStatus
    listKind: ServiceBGPStatusList
    plural: servicebgpstatuses
    singular: servicebgpstatus
  scope: Namespaced
  conversion:
    strategy: None
  versions:
  - name: v1beta1
    served: true
    storage: true
    additionalPrinterColumns:
    - name: Node
      type: string
      jsonPath: ".status.node"
    - name: "Service Name"
      type: string
      jsonPath: ".status.serviceName"
    - name: "Service Namespace"
      type: string
      jsonPath: ".status.serviceNamespace"
    schema:
      openAPIV3Schema:
        type: object
        properties:
          status:
            type: object
            properties:
              node:
                type: string
                description: "The node that announces (layer 2) or advertises (BGP) the Service."
                x-kubernetes-validations:
                - rule: "self == oldSelf"
                  message: "cannot be changed once set"
              peers:
                type: array
                items:
                  type: string
                description: "The names of the BGPPeers to which the node advertises the Service."
              serviceName:
                type: string
                description: "The name of the Service."
                x-kubernetes-validations:
                - rule: "self == oldSelf"
                  message: "cannot be changed once set"
              serviceNamespace:
                type: string
                description: "The namespace of the Service."
                x-kubernetes-validations:
                - rule: "self == oldSelf"
                  message: "cannot be changed once set"
            description: "The Service, the node and the peers."
          apiVersion:
            type: string
            description: "The group and version of this object, for example metallb.io/v1beta1."
          kind:
            type: string
            description: "The kind of this object."
          metadata:
            type: object
        description: "ServiceBGPStatus reports the BGP peers to which a node advertises a Service. The node's speaker writes it."
    subresources:
      status: {}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: servicel2statuses.metallb.io
  labels:
    app: metallb
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: "Prune=false"
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: metallb.io
  names:
    kind: ServiceL2Status
    listKind: ServiceL2StatusList
    plural: servicel2statuses
    singular: servicel2status
  scope: Namespaced
  conversion:
    strategy: None
  versions:
  - name: v1beta1
    served: true
    storage: true
    additionalPrinterColumns:
    - name: "Allocated Node"
      type: string
      jsonPath: ".status.node"
    - name: "Service Name"
      type: string
      jsonPath: ".status.serviceName"
    - name: "Service Namespace"
      type: string
      jsonPath: ".status.serviceNamespace"
    schema:
      openAPIV3Schema:
        type: object
        properties:
          status:
            type: object
            properties:
              interfaces:
                type: array
                items:
                  type: object
                  properties:
                    name:
                      type: string
                      description: "The name of the network interface."
                description: "The interfaces on which the Service is announced. An empty list means all usable interfaces."
              node:
                type: string
                description: "The node that announces (layer 2) or advertises (BGP) the Service."
                x-kubernetes-validations:
                - rule: "self == oldSelf"
                  message: "cannot be changed once set"
              serviceName:
                type: string
                description: "The name of the Service."
                x-kubernetes-validations:
                - rule: "self == oldSelf"
                  message: "cannot be changed once set"
              serviceNamespace:
                type: string
                description: "The namespace of the Service."
                x-kubernetes-validations:
                - rule: "self == oldSelf"
                  message: "cannot be changed once set"
            description: "The Service, the node and its interfaces."
          apiVersion:
            type: string
            description: "The group and version of this object, for example metallb.io/v1beta1."
          kind:
            type: string
            description: "The kind of this object."
          metadata:
            type: object
        description: "ServiceL2Status reports which node announces a Service on the local network. The node's speaker writes it."
    subresources:
      status: {}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: speakerreports.clarion-lb.dev
  labels:
    app: metallb
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: "Prune=false"
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: clarion-lb.dev
  names:
    kind: SpeakerReport
    listKind: SpeakerReportList
    plural: speakerreports
    singular: speakerreport
  scope: Namespaced
  conversion:
    strategy: None
  versions:
  - name: v1alpha1
    served: true
    storage: true
    additionalPrinterColumns:
    - name: Pod
      type: string
      jsonPath: ".speaker.pod"
    - name: Version
      type: string
      jsonPath: ".speaker.version"
    - name: Age
      type: date
      jsonPath: ".metadata.creationTimestamp"
    schema:
      openAPIV3Schema:
        type: object
        properties:
          bgp:
            type: object
            properties:
              sessions:
                type: array
                items:
                  type: object
                  properties:
                    address:
                      type: string
                      description: "The address and port of the peer or, for a discovered peer, the interface name."
                    bfd:
                      type: string
                      description: "The BFD session state: Up, Init, Down or AdminDown. It is absent if BFD is not running."
                    error:
                      type: string
                      description: "Why the session is down. It is absent in the other states."
                    families:
                      type: array
                      items:
                        type: string
                      description: "The negotiated address families: IPv4, IPv6 or both."
                    localAddress:
                      type: string
                      description: "The local address of the session. It is absent unless the session is established."
                    omittedPrefixes:
                      type: integer
                      format: int32
                      description: "The number of prefix entries that were left out because of the size limit."
                    peer:
                      type: string
                      description: "The name of the BGPPeer."
                    problems:
                      type: array
                      items:
                        type: object
                        properties:
                          detail:
                            type: string
                            description: "The problem, with the offending value."
                          family:
                            type: string
                            description: "The address family of the affected routes. It is absent if all routes are affected."
                          fix:
                            type: string
                            description: "The action that fixes the problem."
                          kind:
                            type: string
                            description: "The kind of the problem, such as OtherDaemon or BfdNotUp."
                      description: "The problems that the speaker observes on the session, in order of root cause."
                    routes:
                      type: array
                      items:
                        type: object
                        properties:
                          asPath:
                            type: array
                            items:
                              type: integer
                              format: int64
                              minimum: 0
                              maximum: 4294967295
                            description: "The AS_PATH. It is empty for an iBGP peer."
                          communities:
                            type: array
                            items:
                              type: string
                            description: "The standard and large communities."
                          extendedCommunities:
                            type: array
                            items:
                              type: string
                            description: "The extended communities, each as 16 hexadecimal digits."
                          localPref:
                            type: integer
                            format: int64
                            minimum: 0
                            maximum: 4294967295
                            description: "The LOCAL_PREF attribute. It is absent if it was not sent."
                          med:
                            type: integer
                            format: int64
                            minimum: 0
                            maximum: 4294967295
                            description: "The MULTI_EXIT_DISC attribute. It is absent if it was not sent."
                          nextHop:
                            type: string
                            description: "The next hop."
                          prefixes:
                            type: array
                            items:
                              type: string
                            description: "The prefixes in CIDR notation. Consecutive host routes are written as a range, such as 192.0.2.1-192.0.2.9."
                      description: "The routes that were sent to the peer, grouped by their path attributes."
                    state:
                      type: string
                      description: "Established, Connecting (no attempt has failed yet) or Down. The states of RFC 4271 are not reported, because they change with every connection attempt."
                description: "One entry for each BGPPeer that selects the node, sorted by name."
            description: "The node's BGP sessions and the routes that were sent."
          deadNodeAvoidance:
            type: object
            properties:
              avoidedNodes:
                type: array
                items:
                  type: string
                description: "The dead nodes whose pods the node's rules avoid at present, sorted. At most 100 are listed."
              detail:
                type: string
                description: "The error, interface or data plane that the state refers to, if any."
              families:
                type: array
                items:
                  type: string
                description: "The IP families in which the feature is available: IPv4 and IPv6."
              state:
                type: string
                description: "Available, Disabled, NoPermission, KernelUnsupported, Ipvs or NoKubeProxy."
            description: "Whether the node can send new connections past the pods of a dead node. It is absent until the speaker has checked the node."
          host:
            type: object
            properties:
              gateways:
                type: array
                items:
                  type: string
                description: "The gateway addresses of the node's routes, sorted."
              interfaces:
                type: array
                items:
                  type: object
                  properties:
                    addresses:
                      type: array
                      items:
                        type: string
                      description: "The addresses with their prefix lengths, such as 192.0.2.11/24. Link-local addresses are left out."
                    hasCarrier:
                      type: boolean
                      description: "Whether the interface is up and has a carrier."
                    isOverlay:
                      type: boolean
                      description: "Whether the interface is a VXLAN or Geneve device, such as the overlay of a CNI plugin."
                    mac:
                      type: string
                      description: "The MAC address. It is absent if the interface is not an Ethernet interface."
                    memberMacs:
                      type: array
                      items:
                        type: string
                      description: "The other MAC addresses of a bond's members. In balance-alb mode, they appear in ARP replies."
                    name:
                      type: string
                      description: "The interface name."
                    onLinkPrefixes:
                      type: array
                      items:
                        type: string
                      description: "The on-link prefixes other than the subnets of the addresses, such as a prefix from a router advertisement. For an interface without a carrier, the list includes the subnets that the interface has lost."
                    parent:
                      type: string
                      description: "The interface below this one, such as the parent of a VLAN. It is absent if there is none."
                    unusableReason:
                      type: string
                      description: "The reason code that explains why the speaker does not announce on the interface. It is absent if the interface is usable."
                description: "The interfaces, sorted by name. Excluded interfaces and the interfaces of pods are left out."
              lostSubnets:
                type: array
                items:
                  type: string
                description: "The subnets that contain an announced IP and that have disappeared from the node since the speaker started, for example because a DHCP lease has expired."
              omittedInterfaces:
                type: integer
                format: int32
                description: "The number of interfaces that were left out because of the size limit."
              problems:
                type: array
                items:
                  type: object
                  properties:
                    detail:
                      type: string
                      description: "The location and the value of the setting."
                    interface:
                      type: string
                      description: "The affected interface. It is absent if the problem affects the whole node."
                    reason:
                      type: string
                      description: "The reason code, such as StrictArpDisabled."
                description: "The node settings that interfere with layer 2 announcements."
            description: "The node's interfaces, gateways and kernel settings."
          layer2:
            type: object
            properties:
              addresses:
                type: array
                items:
                  type: object
                  properties:
                    address:
                      type: string
                      description: "The load balancer IP."
                    conflicts:
                      type: array
                      items:
                        type: object
                        properties:
                          interface:
                            type: string
                            description: "The interface on which the other host was detected."
                          isDefended:
                            type: boolean
                            description: "Whether the IP is announced although the other host is outside the cluster."
                          isNode:
                            type: boolean
                            description: "Whether the other host is a cluster node. The IP is then announced despite the conflict."
                          mac:
                            type: string
                            description: "The MAC address of the other host."
                      description: "The other hosts that use the IP."
                    interfaces:
                      type: array
                      items:
                        type: string
                      description: "The interfaces on which the node replies for the IP. The list is empty if the node does not reply."
                    unusableInterfaces:
                      type: array
                      items:
                        type: object
                        properties:
                          name:
                            type: string
                            description: "The interface name."
                          reason:
                            type: string
                            description: "The reason code, such as Missing or NotRunning."
                      description: "The interfaces that an L2Advertisement lists for the IP but that the node cannot use."
                description: "The load balancer IPs that the node owns, sorted."
              omittedAddresses:
                type: integer
                format: int32
                description: "The number of IPs that were left out because of the size limit."
            description: "The IPs that the node announces with ARP and NDP."
          membership:
            type: object
            properties:
              beacons:
                type: array
                items:
                  type: object
                  properties:
                    interface:
                      type: string
                      description: "The local interface."
                    senders:
                      type: array
                      items:
                        type: string
                      description: "The nodes whose beacons have arrived on the interface, sorted by name."
                description: "The served interfaces that have sent beacons for several seconds, sorted by name."
              gossipPort:
                type: integer
                format: int32
                description: "The UDP port that the speakers use for gossip."
              isKeyMissing:
                type: boolean
                description: "Whether the speaker cannot exchange gossip with its peers because it has no encryption key."
              omittedPeers:
                type: integer
                format: int32
                description: "The number of monitored nodes that were left out because of the size limit."
              peers:
                type: array
                items:
                  type: object
                  properties:
                    gossip:
                      type: string
                      description: "Whether UDP gossip from the node arrives: Unknown, Reachable, Blocked (messages arrive only on a served network), Silent (only probes succeed), WrongKey or Incompatible."
                    icmp:
                      type: string
                      description: "The result of ICMP echo probes to the node: Unknown, Reachable, Blocked (only its speaker responds) or NoReply."
                    isKernelDead:
                      type: boolean
                      description: "Whether the node's kernel has stopped replying to probes, and not only its speaker."
                    isReportStale:
                      type: boolean
                      description: "Whether the node's speaker states in its gossip that it cannot write its own SpeakerReport."
                    node:
                      type: string
                      description: "The name of the node."
                    status:
                      type: string
                      description: "The membership status: Unknown, Present, Silent, SpeakerGone, SpeakerUnheard, Leaving, Gone or Unheard. Gone means that the node is dead."
                description: "The nodes that the speaker monitors, sorted by name."
              phase:
                type: string
                description: "The node's connection to the other nodes: Syncing, Connected or Isolated."
              servedInterfaces:
                type: array
                items:
                  type: string
                description: "The interfaces on which the speaker exchanges gossip frames, sorted by name."
              silentLinks:
                type: array
                items:
                  type: object
                  properties:
                    interface:
                      type: string
                      description: "The local interface on which the beacons used to arrive."
                    node:
                      type: string
                      description: "The name of the peer."
                    peerInterface:
                      type: string
                      description: "The peer's interface that sent the beacons."
                    receivesOtherNodes:
                      type: boolean
                      description: "Whether beacons of another peer still arrive on the local interface."
                description: "The peers that are reachable on the cluster network, but no longer on a served network."
            description: "The other nodes, as the failure detector observes them."
          speaker:
            type: object
            properties:
              isDroppingRequests:
                type: boolean
                description: "Whether ARP or NDP requests were dropped in the last minute, because they arrived too fast."
              kubeProxy:
                type: string
                description: "The result of the node's health check on port 10256: Running, Unhealthy (503) or Stopped (no response). It is absent if the port has never responded to this speaker, and for 30 seconds after the result changes."
              notReadyReason:
                type: string
                description: "Why the speaker is not ready. It is absent if the speaker is ready."
              pod:
                type: string
                description: "The name of the speaker's pod. The report is outdated once that pod no longer exists."
              podUid:
                type: string
                description: "The UID of the speaker's pod. It is absent if the speaker has not found its pod."
              unavailablePorts:
                type: array
                items:
                  type: object
                  properties:
                    error:
                      type: string
                      description: "The error of the last attempt to open the port."
                    option:
                      type: string
                      description: "The command-line option that selects the port."
                    port:
                      type: integer
                      format: int32
                      description: "The port number."
                    protocol:
                      type: string
                      description: "The protocol: TCP or UDP."
                    purpose:
                      type: string
                      description: "The purpose of the port: gossip, BGP, metrics or status queries."
                description: "The ports that the speaker has been unable to open for 10 seconds or longer."
              version:
                type: string
                description: "The Clarion version of the speaker."
            description: "The speaker that wrote the report."
          stableFlows:
            type: object
            properties:
              addresses:
                type: array
                items:
                  type: string
                description: "The load balancer IPs for which the node has installed rules and probed its paths, sorted."
              detail:
                type: string
                description: "The interface, data plane, chain or error that the reason refers to, if any."
              interfaces:
                type: array
                items:
                  type: string
                description: "The interfaces on which the flow rules handle the packets of clients."
              isEnabled:
                type: boolean
                description: "Whether the speaker runs with stable flows enabled."
              nodesWithoutSpeaker:
                type: array
                items:
                  type: string
                description: "The Ready nodes that have pods of a Service with stable flows, but no running speaker."
              paths:
                type: array
                items:
                  type: object
                  properties:
                    address:
                      type: string
                      description: "The InternalIP of the other node."
                    bytes:
                      type: integer
                      format: int32
                      description: "The size in bytes of the lost IP packet or, for DontFragmentSet, the lowest MTU. Otherwise 0."
                    port:
                      type: integer
                      format: int32
                      description: "The UDP port that the state refers to: that of the tunnel or of gossip. Otherwise absent."
                    state:
                      type: string
                      description: "NoResponse, Blocked, LargePacketsBlocked, FragmentsBlocked, DontFragmentSet or RepliesBlocked."
                description: "The paths to other nodes that have failed. Working paths are left out."
              reason:
                type: string
                description: "Stable if the node supports stable flows, and otherwise a reason code such as IpvsDataPlane. It is absent until the speaker has checked the node."
            description: "The node's support for stable flows."
          apiVersion:
            type: string
            description: "The group and version of this object, for example metallb.io/v1beta1."
          kind:
            type: string
            description: "The kind of this object."
          metadata:
            type: object
        description: "SpeakerReport contains what the speaker on one node observes. It is named after the node, and the speaker writes it only when the content changes. The controller and the CLI derive the health of each load balancer IP from it."
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: trafficpolicies.clarion-lb.dev
  labels:
    app: metallb
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: "Prune=false"
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: clarion-lb.dev
  names:
    kind: TrafficPolicy
    listKind: TrafficPolicyList
    plural: trafficpolicies
    singular: trafficpolicy
  scope: Namespaced
  conversion:
    strategy: None
  versions:
  - name: v1alpha1
    served: true
    storage: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
              basicAuth:
                type: object
                properties:
                  realm:
                    type: string
                    description: "The realm that is sent to clients. Defaults to Restricted."
                    minLength: 1
                    maxLength: 128
                  secretRef:
                    type: object
                    properties:
                      name:
                        type: string
                        description: "The name of the Secret."
                        minLength: 1
                        maxLength: 253
                      namespace:
                        type: string
                        description: "The namespace, if it is not that of the policy. It requires a ReferenceGrant."
                        minLength: 1
                        maxLength: 63
                    required:
                    - name
                    description: "A Secret with an htpasswd file in the key auth or .htpasswd. A line with a locked, unsupported or too expensive hash affects only its user."
                  skipSourceRanges:
                    type: array
                    items:
                      type: string
                      maxLength: 49
                      x-kubernetes-validations:
                      - rule: "isCIDR(self)"
                        message: "must be a CIDR such as 10.0.0.0/8"
                    description: "The CIDRs of the clients that need no password."
                    minItems: 1
                    maxItems: 1024
                required:
                - secretRef
                description: "Requires HTTP Basic authentication."
              blockedUserAgents:
                type: array
                items:
                  type: string
                  maxLength: 1024
                description: "Rejects a request with 403 if its whole User-Agent header matches one of these regular expressions (RE2). Only the first 512 characters count."
                minItems: 1
                maxItems: 4096
              clientIP:
                type: object
                properties:
                  forwardedHost:
                    type: boolean
                    description: "Whether backends receive the host and port that trusted proxies send in X-Forwarded-Host and X-Forwarded-Port. For IngressClasses only. Defaults to false."
                  header:
                    type: string
                    description: "The header in which trusted proxies report the client. Defaults to X-Forwarded-For. With None, only the PROXY protocol reports the client, and X-Forwarded-Proto is not trusted either."
                    minLength: 1
                    maxLength: 256
                    x-kubernetes-validations:
                    - rule: "self.matches('^[-A-Za-z0-9!#$%&*+.^_|~\\\\x27\\\\x60]+$')"
                      message: "must be an HTTP header name"
                  proxyProtocol:
                    type: string
                    description: "Whether connections from trusted proxies start with a PROXY protocol header. Defaults to Optional."
                    enum:
                    - Optional
                    - Required
                    - Disabled
                  trustedProxies:
                    type: array
                    items:
                      type: string
                      maxLength: 49
                      x-kubernetes-validations:
                      - rule: "isCIDR(self)"
                        message: "must be a CIDR such as 10.0.0.0/8"
                    description: "The CIDRs of the proxies that may report a client's IP address. By default, or if the list is empty, no proxy is trusted."
                    maxItems: 256
                required:
                - trustedProxies
                description: "Determines the client's IP address behind another proxy. For Gateways and listeners only."
              compression:
                type: object
                properties:
                  contentTypes:
                    type: array
                    items:
                      type: string
                      maxLength: 128
                    description: "The media types to compress, such as application/json or text/*. Defaults to the common text types."
                    minItems: 1
                    maxItems: 64
                  minSize:
                    type: string
                    description: "The size below which a response is not compressed. Defaults to 1Ki."
                    minLength: 1
                    maxLength: 16
                    x-kubernetes-validations:
                    - rule: "self.matches('^[0-9]{1,9}(k|M|G|Ki|Mi|Gi)?$')"
                      message: "must be a size such as 500k or 10Mi"
                description: "Compresses responses with gzip or Brotli."
              connectionLimit:
                type: object
                properties:
                  header:
                    type: string
                    description: "The request header that identifies a client if key is Header."
                    minLength: 1
                    maxLength: 256
                    x-kubernetes-validations:
                    - rule: "self.matches('^[-A-Za-z0-9!#$%&*+.^_|~\\\\x27\\\\x60]+$')"
                      message: "must be an HTTP header name"
                  key:
                    type: string
                    description: "The property that identifies a client. A login verifies User. Defaults to ClientIP."
                    enum:
                    - ClientIP
                    - Header
                    - User
                  max:
                    type: integer
                    format: int32
                    description: "The maximum number of concurrent requests or connections of a client."
                    minimum: 1
                    maximum: 1000000
                required:
                - max
                x-kubernetes-validations:
                - rule: "has(self.header) == (has(self.key) && self.key == 'Header')"
                  message: "header must be set if and only if key is Header"
                description: "Limits each client's concurrent HTTP requests, or its TLS and TCP connections. Each proxy counts separately."
              directResponse:
                type: object
                properties:
                  body:
                    type: object
                    properties:
                      backendRef:
                        type: object
                        properties:
                          name:
                            type: string
                            description: "The name of the Service."
                            minLength: 1
                            maxLength: 253
                          namespace:
                            type: string
                            description: "The namespace, if it is not that of the policy. It requires a ReferenceGrant."
                            minLength: 1
                            maxLength: 63
                          port:
                            type: integer
                            format: int32
                            description: "The port of the Service."
                            minimum: 1
                            maximum: 65535
                        required:
                        - name
                        - port
                        description: "The Service that provides the body."
                      configMapRef:
                        type: object
                        properties:
                          key:
                            type: string
                            description: "The key in the ConfigMap's data."
                            minLength: 1
                            maxLength: 253
                          name:
                            type: string
                            description: "The name of the ConfigMap."
                            minLength: 1
                            maxLength: 253
                          namespace:
                            type: string
                            description: "The namespace, if it is not that of the policy. It requires a ReferenceGrant."
                            minLength: 1
                            maxLength: 63
                        required:
                        - key
                        - name
                        description: "The ConfigMap entry that contains the text, which can have up to 256 KiB."
                      contentType:
                        type: string
                        description: "The Content-Type of the text. Defaults to text/plain; charset=utf-8."
                        minLength: 1
                        maxLength: 256
                      inline:
                        type: string
                        description: "The text of the body."
                        minLength: 0
                        maxLength: 65536
                      path:
                        type: string
                        description: "The path to request from the Service. Defaults to /."
                        minLength: 1
                        maxLength: 1024
                        x-kubernetes-validations:
                        - rule: "self.startsWith('/')"
                          message: "must start with /"
                    x-kubernetes-validations:
                    - rule: "[has(self.inline), has(self.configMapRef), has(self.backendRef)].exists_one(isSet, isSet)"
                      message: "must have exactly one of inline, configMapRef and backendRef"
                    - rule: "has(self.backendRef) ? !has(self.contentType) : !has(self.path)"
                      message: "path requires backendRef, and contentType requires inline or configMapRef"
                    description: "The source of the body. By default, the body is empty."
                  statusCode:
                    type: integer
                    format: int32
                    description: "The status code of the response."
                    minimum: 200
                    maximum: 599
                required:
                - statusCode
                description: "Responds to each request without forwarding it."
              errorPages:
                type: array
                items:
                  type: object
                  properties:
                    body:
                      type: object
                      properties:
                        backendRef:
                          type: object
                          properties:
                            name:
                              type: string
                              description: "The name of the Service."
                              minLength: 1
                              maxLength: 253
                            namespace:
                              type: string
                              description: "The namespace, if it is not that of the policy. It requires a ReferenceGrant."
                              minLength: 1
                              maxLength: 63
                            port:
                              type: integer
                              format: int32
                              description: "The port of the Service."
                              minimum: 1
                              maximum: 65535
                          required:
                          - name
                          - port
                          description: "The Service that provides the body."
                        configMapRef:
                          type: object
                          properties:
                            key:
                              type: string
                              description: "The key in the ConfigMap's data."
                              minLength: 1
                              maxLength: 253
                            name:
                              type: string
                              description: "The name of the ConfigMap."
                              minLength: 1
                              maxLength: 253
                            namespace:
                              type: string
                              description: "The namespace, if it is not that of the policy. It requires a ReferenceGrant."
                              minLength: 1
                              maxLength: 63
                          required:
                          - key
                          - name
                          description: "The ConfigMap entry that contains the text, which can have up to 256 KiB."
                        contentType:
                          type: string
                          description: "The Content-Type of the text. Defaults to text/plain; charset=utf-8."
                          minLength: 1
                          maxLength: 256
                        inline:
                          type: string
                          description: "The text of the body."
                          minLength: 0
                          maxLength: 65536
                        path:
                          type: string
                          description: "The path to request from the Service. Defaults to /."
                          minLength: 1
                          maxLength: 1024
                          x-kubernetes-validations:
                          - rule: "self.startsWith('/')"
                            message: "must start with /"
                      x-kubernetes-validations:
                      - rule: "[has(self.inline), has(self.configMapRef), has(self.backendRef)].exists_one(isSet, isSet)"
                        message: "must have exactly one of inline, configMapRef and backendRef"
                      - rule: "has(self.backendRef) ? !has(self.contentType) : !has(self.path)"
                        message: "path requires backendRef, and contentType requires inline or configMapRef"
                      description: "The source of the body."
                    statusCodes:
                      type: array
                      items:
                        type: integer
                        format: int32
                        x-kubernetes-validations:
                        - rule: "self >= 400 && self <= 599"
                          message: "must be from 400 to 599"
                      description: "The status codes whose responses get the body."
                      minItems: 1
                      maxItems: 200
                  required:
                  - body
                  - statusCodes
                description: "Replaces the bodies of error responses. The first entry that lists a status code applies."
                minItems: 1
                maxItems: 16
              externalAuth:
                type: object
                properties:
                  backendRef:
                    type: object
                    properties:
                      name:
                        type: string
                        description: "The name of the Service."
                        minLength: 1
                        maxLength: 253
                      namespace:
                        type: string
                        description: "The namespace, if it is not that of the policy. It requires a ReferenceGrant."
                        minLength: 1
                        maxLength: 63
                      port:
                        type: integer
                        format: int32
                        description: "The port of the Service."
                        minimum: 1
                        maximum: 65535
                    required:
                    - name
                    - port
                    description: "The Service of the authorization server."
                  path:
                    type: string
                    description: "The fixed path and query of each authorization request. For HTTP only. Defaults to /."
                    minLength: 1
                    maxLength: 1024
                    x-kubernetes-validations:
                    - rule: "self.startsWith('/')"
                      message: "must start with /"
                  protocol:
                    type: string
                    description: "HTTP, or GRPC for Envoy's ext_authz protocol. Defaults to HTTP."
                    enum:
                    - HTTP
                    - GRPC
                  requestHeaders:
                    type: array
                    items:
                      type: string
                      maxLength: 256
                      x-kubernetes-validations:
                      - rule: "self.matches('^[-A-Za-z0-9!#$%&*+.^_|~\\\\x27\\\\x60]+$')"
                        message: "must be an HTTP header name"
                    description: "The request headers that the server receives. For HTTP, the server always receives Authorization and Proxy-Authorization, and the default is Accept, Cookie, Origin, User-Agent and X-Requested-With. For GRPC, the default is all headers."
                    minItems: 1
                    maxItems: 64
                  responseHeaders:
                    type: array
                    items:
                      type: string
                      maxLength: 256
                      x-kubernetes-validations:
                      - rule: "self.matches('^[-A-Za-z0-9!#$%&*+.^_|~\\\\x27\\\\x60]+$')"
                        message: "must be an HTTP header name"
                    description: "The headers of the server's response that are copied to the request. For HTTP only. Defaults to all headers."
                    minItems: 1
                    maxItems: 64
                  signInURL:
                    type: string
                    description: "The URL or path to which a client is redirected if the server responds with 401. The requested URL is added as the query parameter rd."
                    minLength: 1
                    maxLength: 2048
                    x-kubernetes-validations:
                    - rule: "self.matches('^(/|https?://)')"
                      message: "must start with /, http:// or https://"
                  skipSourceRanges:
                    type: array
                    items:
                      type: string
                      maxLength: 49
                      x-kubernetes-validations:
                      - rule: "isCIDR(self)"
                        message: "must be a CIDR such as 10.0.0.0/8"
                    description: "The CIDRs of the clients for which the server is not queried."
                    minItems: 1
                    maxItems: 1024
                required:
                - backendRef
                x-kubernetes-validations:
                - rule: "!has(self.protocol) || self.protocol == 'HTTP' || (!has(self.path) && !has(self.responseHeaders))"
                  message: "path and responseHeaders require the protocol HTTP"
                description: "Makes an authorization server allow or deny each request."
              headers:
                type: object
                properties:
                  allowUnderscores:
                    type: boolean
                    description: "Whether clients can send header names with underscores, or with other punctuation than hyphens. By default, these headers are dropped. For Gateways and listeners only."
                  hsts:
                    type: object
                    properties:
                      includeSubdomains:
                        type: boolean
                        description: "Whether the header also applies to all subdomains."
                      maxAgeSeconds:
                        type: integer
                        format: int32
                        description: "How long browsers use only HTTPS for the host. Defaults to 31536000, one year."
                        minimum: 0
                        maximum: 2147483647
                      preload:
                        type: boolean
                        description: "Whether the host may be added to the preload lists of browsers."
                    description: "Sets the Strict-Transport-Security response header (HSTS)."
                  preserve:
                    type: array
                    items:
                      type: string
                      maxLength: 64
                      x-kubernetes-validations:
                      - rule: "self.matches('^[-A-Za-z0-9!#$%&*+.^_|~\\\\x27\\\\x60]+$')"
                        message: "must be an HTTP header name"
                    description: "The request headers that the backend receives as the client sent them, for a login server that other proxies query. Each name starts with X-Original- or X-Forwarded-, or is Proxy-Authorization. Any client can forge the values."
                    minItems: 1
                    maxItems: 16
                  request:
                    type: object
                    properties:
                      add:
                        type: array
                        items:
                          type: object
                          properties:
                            name:
                              type: string
                              description: "The name of the header."
                              minLength: 1
                              maxLength: 256
                              x-kubernetes-validations:
                              - rule: "self.matches('^[-A-Za-z0-9!#$%&*+.^_|~\\\\x27\\\\x60]+$')"
                                message: "must be an HTTP header name"
                            value:
                              type: string
                              description: "The value, in printable ASCII characters."
                              minLength: 1
                              maxLength: 4096
                          required:
                          - name
                          - value
                        description: "The headers to add. Existing values are kept."
                        minItems: 1
                        maxItems: 32
                      remove:
                        type: array
                        items:
                          type: string
                          maxLength: 256
                          x-kubernetes-validations:
                          - rule: "self.matches('^[-A-Za-z0-9!#$%&*+.^_|~\\\\x27\\\\x60]+$')"
                            message: "must be an HTTP header name"
                        description: "The names of the headers to remove."
                        minItems: 1
                        maxItems: 32
                      set:
                        type: array
                        items:
                          type: object
                          properties:
                            name:
                              type: string
                              description: "The name of the header."
                              minLength: 1
                              maxLength: 256
                              x-kubernetes-validations:
                              - rule: "self.matches('^[-A-Za-z0-9!#$%&*+.^_|~\\\\x27\\\\x60]+$')"
                                message: "must be an HTTP header name"
                            value:
                              type: string
                              description: "The value, in printable ASCII characters."
                              minLength: 1
                              maxLength: 4096
                          required:
                          - name
                          - value
                        description: "The headers to set. Existing values are replaced."
                        minItems: 1
                        maxItems: 32
                    description: "The changes to the headers of requests to backends."
                  response:
                    type: object
                    properties:
                      add:
                        type: array
                        items:
                          type: object
                          properties:
                            name:
                              type: string
                              description: "The name of the header."
                              minLength: 1
                              maxLength: 256
                              x-kubernetes-validations:
                              - rule: "self.matches('^[-A-Za-z0-9!#$%&*+.^_|~\\\\x27\\\\x60]+$')"
                                message: "must be an HTTP header name"
                            value:
                              type: string
                              description: "The value, in printable ASCII characters."
                              minLength: 1
                              maxLength: 4096
                          required:
                          - name
                          - value
                        description: "The headers to add. Existing values are kept."
                        minItems: 1
                        maxItems: 32
                      remove:
                        type: array
                        items:
                          type: string
                          maxLength: 256
                          x-kubernetes-validations:
                          - rule: "self.matches('^[-A-Za-z0-9!#$%&*+.^_|~\\\\x27\\\\x60]+$')"
                            message: "must be an HTTP header name"
                        description: "The names of the headers to remove."
                        minItems: 1
                        maxItems: 32
                      set:
                        type: array
                        items:
                          type: object
                          properties:
                            name:
                              type: string
                              description: "The name of the header."
                              minLength: 1
                              maxLength: 256
                              x-kubernetes-validations:
                              - rule: "self.matches('^[-A-Za-z0-9!#$%&*+.^_|~\\\\x27\\\\x60]+$')"
                                message: "must be an HTTP header name"
                            value:
                              type: string
                              description: "The value, in printable ASCII characters."
                              minLength: 1
                              maxLength: 4096
                          required:
                          - name
                          - value
                        description: "The headers to set. Existing values are replaced."
                        minItems: 1
                        maxItems: 32
                    description: "The changes to the headers of responses to clients."
                description: "Modifies request and response headers."
              identityProvider:
                type: object
                properties:
                  caCertificateRef:
                    type: object
                    properties:
                      key:
                        type: string
                        description: "The key in the ConfigMap's data."
                        minLength: 1
                        maxLength: 253
                      name:
                        type: string
                        description: "The name of the ConfigMap."
                        minLength: 1
                        maxLength: 253
                      namespace:
                        type: string
                        description: "The namespace, if it is not that of the policy. It requires a ReferenceGrant."
                        minLength: 1
                        maxLength: 63
                    required:
                    - key
                    - name
                    description: "The ConfigMap entry with the CA certificates of the provider. By default, the public CAs are trusted."
                  clientRef:
                    type: object
                    properties:
                      name:
                        type: string
                        description: "The name of the Secret."
                        minLength: 1
                        maxLength: 253
                      namespace:
                        type: string
                        description: "The namespace, if it is not that of the policy. It requires a ReferenceGrant."
                        minLength: 1
                        maxLength: 63
                    required:
                    - name
                    description: "A Secret with the keys client-id and client-secret."
                  issuer:
                    type: string
                    description: "The provider's HTTPS URL, exactly as its discovery document states it."
                    minLength: 1
                    maxLength: 1024
                    x-kubernetes-validations:
                    - rule: "self.startsWith('https://')"
                      message: "must start with https://"
                  redirectURL:
                    type: string
                    description: "The redirect URI for all sites, on a host that serves no application. By default, each site needs the redirect URI https://HOST/.clarion/callback."
                    minLength: 1
                    maxLength: 1024
                    x-kubernetes-validations:
                    - rule: "self.startsWith('https://')"
                      message: "must start with https://"
                  scopes:
                    type: array
                    items:
                      type: string
                      maxLength: 256
                    description: "The scopes to request in addition to openid. Defaults to email and profile."
                    maxItems: 32
                  sessionDomain:
                    type: string
                    description: "A domain whose sites share one session cookie. Every other server in the domain can steal the sessions. By default, each host has its own cookie."
                    minLength: 1
                    maxLength: 253
                  sessionDuration:
                    type: string
                    description: "How long a user stays signed in, from 1m to 720h. Defaults to 8h."
                    minLength: 1
                    maxLength: 32
                    x-kubernetes-validations:
                    - rule: "self.matches('^(([0-9]+[.]?[0-9]*|[.][0-9]+)(ns|us|µs|ms|s|m|h))+$|^0$')"
                      message: "must be a duration such as 30s"
                  trustEmail:
                    type: boolean
                    description: "Treats every email address of the provider as verified. Set it only if users cannot choose their own address."
                required:
                - clientRef
                - issuer
                description: "Declares the OpenID Connect provider for signIn. By itself, it protects nothing."
              ingressOverrides:
                type: object
                properties:
                  acmeChallenges:
                    type: boolean
                    description: "Whether GET and HEAD requests for the token of a cert-manager HTTP-01 solver skip the logins. It also applies to a GatewayClass. Defaults to true if the policy has no targetRefs."
                  allowList:
                    type: boolean
                    description: "Whether the annotation allowlist-source-range or whitelist-source-range replaces sourceRanges.allow. Defaults to false."
                  bodySize:
                    type: boolean
                    description: "Whether the annotation proxy-body-size replaces limits.bodySize. Defaults to false."
                description: "Lets Ingresses override some access controls of this policy. For classes only."
              jwt:
                type: object
                properties:
                  allow:
                    type: array
                    items:
                      type: object
                      properties:
                        anyUser:
                          type: boolean
                          description: "Admits every user of the provider. With a public provider, that is everyone."
                        claim:
                          type: string
                          description: "The name of a claim, or a path such as realm_access.roles."
                          minLength: 1
                          maxLength: 256
                        email:
                          type: string
                          description: "An email address that the provider has verified."
                          minLength: 1
                          maxLength: 320
                        emailDomain:
                          type: string
                          description: "The domain of a verified email address. Its subdomains do not match."
                          minLength: 1
                          maxLength: 253
                        group:
                          type: string
                          description: "A value of the claim groups."
                          minLength: 1
                          maxLength: 1024
                        value:
                          type: string
                          description: "The value that the claim must have or contain. The claim scope is split at spaces."
                          minLength: 1
                          maxLength: 1024
                      x-kubernetes-validations:
                      - rule: "[has(self.group), has(self.email), has(self.emailDomain), has(self.claim), has(self.anyUser)].exists_one(isSet, isSet)"
                        message: "must have exactly one of group, email, emailDomain, claim and anyUser"
                      - rule: "has(self.claim) == has(self.value)"
                        message: "claim and value must be set together"
                      - rule: "!has(self.anyUser) || self.anyUser"
                        message: "anyUser must be true"
                    description: "The entries of which a token must match at least one. By default, any token has access."
                    minItems: 1
                    maxItems: 256
                  audiences:
                    type: array
                    items:
                      type: string
                      maxLength: 1024
                    description: "The accepted values of the aud claim. By default, every audience is accepted."
                    minItems: 1
                    maxItems: 16
                  caCertificateRef:
                    type: object
                    properties:
                      key:
                        type: string
                        description: "The key in the ConfigMap's data."
                        minLength: 1
                        maxLength: 253
                      name:
                        type: string
                        description: "The name of the ConfigMap."
                        minLength: 1
                        maxLength: 253
                      namespace:
                        type: string
                        description: "The namespace, if it is not that of the policy. It requires a ReferenceGrant."
                        minLength: 1
                        maxLength: 63
                    required:
                    - key
                    - name
                    description: "The ConfigMap entry with the CA certificates for jwks.url. By default, the public CAs are trusted."
                  claimsToHeaders:
                    type: array
                    items:
                      type: object
                      properties:
                        claim:
                          type: string
                          description: "The name of the claim."
                          minLength: 1
                          maxLength: 256
                        header:
                          type: string
                          description: "The name of the request header."
                          minLength: 1
                          maxLength: 256
                          x-kubernetes-validations:
                          - rule: "self.matches('^[-A-Za-z0-9!#$%&*+.^_|~\\\\x27\\\\x60]+$')"
                            message: "must be an HTTP header name"
                      required:
                      - claim
                      - header
                    description: "The claims that are copied to request headers."
                    minItems: 1
                    maxItems: 16
                  issuer:
                    type: string
                    description: "The required value of the iss claim."
                    minLength: 1
                    maxLength: 1024
                  jwks:
                    type: object
                    properties:
                      configMapRef:
                        type: object
                        properties:
                          key:
                            type: string
                            description: "The key in the ConfigMap's data."
                            minLength: 1
                            maxLength: 253
                          name:
                            type: string
                            description: "The name of the ConfigMap."
                            minLength: 1
                            maxLength: 253
                          namespace:
                            type: string
                            description: "The namespace, if it is not that of the policy. It requires a ReferenceGrant."
                            minLength: 1
                            maxLength: 63
                        required:
                        - key
                        - name
                        description: "The ConfigMap entry that contains the key set."
                      url:
                        type: string
                        description: "The HTTPS URL from which the proxies fetch the key set."
                        minLength: 1
                        maxLength: 2048
                        x-kubernetes-validations:
                        - rule: "self.startsWith('https://')"
                          message: "must start with https://"
                    x-kubernetes-validations:
                    - rule: "has(self.configMapRef) != has(self.url)"
                      message: "must have exactly one of configMapRef and url"
                    description: "The JSON Web Key Set with the issuer's public keys."
                required:
                - issuer
                - jwks
                x-kubernetes-validations:
                - rule: "!has(self.caCertificateRef) || has(self.jwks.url)"
                  message: "caCertificateRef requires jwks.url"
                description: "Requires a JSON Web Token (JWT) as the bearer token of each request."
              limits:
                type: object
                properties:
                  bodySize:
                    type: string
                    description: "The maximum size of a request body, such as 10Mi. By default, there is no limit."
                    minLength: 1
                    maxLength: 16
                    x-kubernetes-validations:
                    - rule: "self.matches('^[0-9]{1,9}(k|M|G|Ki|Mi|Gi)?$')"
                      message: "must be a size such as 500k or 10Mi"
                  bodyTimeout:
                    type: string
                    description: "The maximum time for which a client can pause a request body, from 1s to 720h. Defaults to 60s."
                    minLength: 1
                    maxLength: 32
                    x-kubernetes-validations:
                    - rule: "self.matches('^(([0-9]+[.]?[0-9]*|[.][0-9]+)(ns|us|µs|ms|s|m|h))+$|^0$')"
                      message: "must be a duration such as 30s"
                  headerSize:
                    type: string
                    description: "The maximum size of the request line and of the request headers. A change applies to new connections. For Gateways and listeners only. Defaults to 64Ki."
                    enum:
                    - "8Ki"
                    - "16Ki"
                    - "32Ki"
                    - "64Ki"
                    - "128Ki"
                    - "256Ki"
                description: "Limits the size of requests."
              rateLimit:
                type: object
                properties:
                  burst:
                    type: integer
                    format: int32
                    description: "The number of requests that a client can send at once. Defaults to requests."
                    minimum: 1
                    maximum: 1000000
                  header:
                    type: string
                    description: "The request header that identifies a client if key is Header."
                    minLength: 1
                    maxLength: 256
                    x-kubernetes-validations:
                    - rule: "self.matches('^[-A-Za-z0-9!#$%&*+.^_|~\\\\x27\\\\x60]+$')"
                      message: "must be an HTTP header name"
                  key:
                    type: string
                    description: "The property that identifies a client. A login verifies User. Defaults to ClientIP."
                    enum:
                    - ClientIP
                    - Header
                    - User
                  per:
                    type: string
                    description: "The period, from 1s to 24h. Defaults to 1s."
                    minLength: 1
                    maxLength: 32
                    x-kubernetes-validations:
                    - rule: "self.matches('^(([0-9]+[.]?[0-9]*|[.][0-9]+)(ns|us|µs|ms|s|m|h))+$|^0$')"
                      message: "must be a duration such as 30s"
                  requests:
                    type: integer
                    format: int32
                    description: "The number of requests that a client can send in each period."
                    minimum: 1
                    maximum: 1000000
                required:
                - requests
                x-kubernetes-validations:
                - rule: "has(self.header) == (has(self.key) && self.key == 'Header')"
                  message: "header must be set if and only if key is Header"
                description: "Limits the rate of each client's HTTP requests. Each proxy counts separately."
              regexRedirect:
                type: object
                properties:
                  location:
                    type: string
                    description: "The URL or path to redirect to, in which $1 to $9 stand for the capture groups. The request's query is appended unless the location ends with a question mark."
                    minLength: 1
                    maxLength: 2048
                    x-kubernetes-validations:
                    - rule: "self.matches('^(/|https?://)')"
                      message: "must start with /, http:// or https://"
                  pattern:
                    type: string
                    description: "A regular expression in RE2 syntax. It can match any part of the path."
                    minLength: 1
                    maxLength: 1024
                  statusCode:
                    type: integer
                    format: int32
                    description: "The status code of the redirect. Defaults to 302."
                    x-kubernetes-validations:
                    - rule: "self in [301, 302, 303, 307, 308]"
                      message: "must be 301, 302, 303, 307 or 308"
                required:
                - location
                - pattern
                description: "Redirects each request whose path matches a regular expression."
              regexRewrite:
                type: object
                properties:
                  pattern:
                    type: string
                    description: "A regular expression in RE2 syntax. It can match any part of the path."
                    minLength: 1
                    maxLength: 1024
                  replacement:
                    type: string
                    description: "The complete new path, in which $1 to $9 stand for the capture groups. It can include a query. The request's query is appended unless the replacement ends with a question mark."
                    minLength: 1
                    maxLength: 1024
                    x-kubernetes-validations:
                    - rule: "self.startsWith('/')"
                      message: "must start with /"
                required:
                - pattern
                - replacement
                description: "Replaces the path of each request that matches a regular expression."
              satisfy:
                type: string
                description: "Selects the required logins. With Any, one of signIn, basicAuth, jwt and externalAuth is enough. Other access controls and all other policies still apply. Defaults to All."
                enum:
                - All
                - Any
              service:
                type: object
                properties:
                  externalTrafficPolicy:
                    type: string
                    description: "The externalTrafficPolicy of the Service. Cluster hides the IP addresses of clients. Defaults to Local."
                    enum:
                    - Local
                    - Cluster
                  loadBalancerClass:
                    type: string
                    description: "The loadBalancerClass of the Service. It cannot change after the Service has received an IP."
                    minLength: 1
                    maxLength: 253
                    x-kubernetes-validations:
                    - rule: "self.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')"
                      message: "must be a name such as example.com/internal"
                description: "Configures the LoadBalancer Service of a Gateway. For Gateways only."
              signIn:
                type: object
                properties:
                  allow:
                    type: array
                    items:
                      type: object
                      properties:
                        anyUser:
                          type: boolean
                          description: "Admits every user of the provider. With a public provider, that is everyone."
                        claim:
                          type: string
                          description: "The name of a claim, or a path such as realm_access.roles."
                          minLength: 1
                          maxLength: 256
                        email:
                          type: string
                          description: "An email address that the provider has verified."
                          minLength: 1
                          maxLength: 320
                        emailDomain:
                          type: string
                          description: "The domain of a verified email address. Its subdomains do not match."
                          minLength: 1
                          maxLength: 253
                        group:
                          type: string
                          description: "A value of the claim groups."
                          minLength: 1
                          maxLength: 1024
                        value:
                          type: string
                          description: "The value that the claim must have or contain. The claim scope is split at spaces."
                          minLength: 1
                          maxLength: 1024
                      x-kubernetes-validations:
                      - rule: "[has(self.group), has(self.email), has(self.emailDomain), has(self.claim), has(self.anyUser)].exists_one(isSet, isSet)"
                        message: "must have exactly one of group, email, emailDomain, claim and anyUser"
                      - rule: "has(self.claim) == has(self.value)"
                        message: "claim and value must be set together"
                      - rule: "!has(self.anyUser) || self.anyUser"
                        message: "anyUser must be true"
                    description: "The users who have access. A user must match at least one entry."
                    minItems: 1
                    maxItems: 256
                  claimsToHeaders:
                    type: array
                    items:
                      type: object
                      properties:
                        claim:
                          type: string
                          description: "The name of the claim."
                          minLength: 1
                          maxLength: 256
                        header:
                          type: string
                          description: "The name of the request header."
                          minLength: 1
                          maxLength: 256
                          x-kubernetes-validations:
                          - rule: "self.matches('^[-A-Za-z0-9!#$%&*+.^_|~\\\\x27\\\\x60]+$')"
                            message: "must be an HTTP header name"
                      required:
                      - claim
                      - header
                    description: "The claims that are copied to further request headers."
                    minItems: 1
                    maxItems: 16
                  skipSourceRanges:
                    type: array
                    items:
                      type: string
                      maxLength: 49
                      x-kubernetes-validations:
                      - rule: "isCIDR(self)"
                        message: "must be a CIDR such as 10.0.0.0/8"
                    description: "The CIDRs of the clients that need not sign in."
                    minItems: 1
                    maxItems: 1024
                required:
                - allow
                description: "Requires users to sign in with the nearest identityProvider at the same level or above."
              sourceRanges:
                type: object
                properties:
                  allow:
                    type: array
                    items:
                      type: string
                      maxLength: 49
                      x-kubernetes-validations:
                      - rule: "isCIDR(self)"
                        message: "must be a CIDR such as 10.0.0.0/8"
                    description: "The allowed CIDRs. By default, every client that is not denied has access."
                    minItems: 1
                    maxItems: 1024
                  deny:
                    type: array
                    items:
                      type: string
                      maxLength: 49
                      x-kubernetes-validations:
                      - rule: "isCIDR(self)"
                        message: "must be a CIDR such as 10.0.0.0/8"
                    description: "The denied CIDRs. They take precedence over the allowed CIDRs."
                    minItems: 1
                    maxItems: 1024
                x-kubernetes-validations:
                - rule: "has(self.allow) || has(self.deny)"
                  message: "must have allow or deny"
                description: "Restricts the client IP addresses that have access."
              targetRefs:
                type: array
                items:
                  type: object
                  properties:
                    group:
                      type: string
                      description: "The API group: networking.k8s.io for an Ingress, otherwise gateway.networking.k8s.io."
                      enum:
                      - gateway.networking.k8s.io
                      - networking.k8s.io
                    kind:
                      type: string
                      description: "The kind of the target."
                      enum:
                      - Gateway
                      - ListenerSet
                      - HTTPRoute
                      - GRPCRoute
                      - TLSRoute
                      - TCPRoute
                      - UDPRoute
                      - Ingress
                    name:
                      type: string
                      description: "The name of the target."
                      minLength: 1
                      maxLength: 253
                    sectionName:
                      type: string
                      description: "The name of a listener or rule. By default, the whole object is the target."
                      minLength: 1
                      maxLength: 253
                  required:
                  - group
                  - kind
                  - name
                  x-kubernetes-validations:
                  - rule: "self.group == (self.kind == 'Ingress' ? 'networking.k8s.io' : 'gateway.networking.k8s.io')"
                    message: "group must be networking.k8s.io for an Ingress, and gateway.networking.k8s.io for other kinds"
                  - rule: "self.kind != 'Ingress' || !has(self.sectionName)"
                    message: "sectionName must not be set for an Ingress"
                description: "The objects in the policy's namespace to which the policy applies. A policy that a GatewayClass names in parametersRef needs no targets."
                maxItems: 16
              tls:
                type: object
                properties:
                  cipherSuites:
                    type: array
                    items:
                      type: string
                      maxLength: 64
                    description: "The IANA names of the allowed cipher suites, such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256."
                    minItems: 1
                    maxItems: 32
                  defaultCertificateRef:
                    type: object
                    properties:
                      name:
                        type: string
                        description: "The name of the Secret."
                        minLength: 1
                        maxLength: 253
                      namespace:
                        type: string
                        description: "The namespace, if it is not that of the policy. It requires a ReferenceGrant."
                        minLength: 1
                        maxLength: 63
                    required:
                    - name
                    description: "The kubernetes.io/tls Secret for clients that send no server name (SNI) or a name that matches no listener."
                  forwardClientCertificate:
                    type: boolean
                    description: "Whether backends receive a verified client certificate in the Client-Cert header. Defaults to true."
                  minVersion:
                    type: string
                    description: "The minimum TLS version. Defaults to 1.2."
                    enum:
                    - "1.2"
                    - "1.3"
                x-kubernetes-validations:
                - rule: "!has(self.cipherSuites) || !has(self.minVersion) || self.minVersion == '1.2'"
                  message: "cipherSuites has no effect if minVersion is 1.3"
                description: "Configures TLS termination. For Gateways and listeners only."
              upstream:
                type: object
                properties:
                  allowedUpgrades:
                    type: array
                    items:
                      type: string
                      maxLength: 64
                    description: "The allowed protocols of the Upgrade header, such as websocket. An empty list allows no upgrades."
                    maxItems: 16
                  bufferRequestBody:
                    type: boolean
                    description: "Whether the proxy reads the whole request body before it contacts an HTTP/1.1 backend. By default, an Ingress buffers every body, and a route only a body without Content-Length."
                  connectTimeout:
                    type: string
                    description: "The timeout for connecting to an endpoint, from 10ms to 5m."
                    minLength: 1
                    maxLength: 32
                    x-kubernetes-validations:
                    - rule: "self.matches('^(([0-9]+[.]?[0-9]*|[.][0-9]+)(ns|us|µs|ms|s|m|h))+$|^0$')"
                      message: "must be a duration such as 30s"
                  failoverAfter:
                    type: string
                    description: "The failures after which an idempotent request without a response goes to another endpoint. Defaults to ErrorOrTimeout. Unless the value is Never, any request leaves an endpoint that is unreachable."
                    enum:
                    - ErrorOrTimeout
                    - Error
                    - Timeout
                    - Never
                  failoverAttempts:
                    type: integer
                    format: int32
                    description: "The number of different endpoints that a request tries. Defaults to 3."
                    minimum: 1
                    maximum: 10
                  hashBy:
                    type: array
                    items:
                      type: object
                      properties:
                        name:
                          type: string
                          description: "The name of the header, cookie or query parameter."
                          minLength: 1
                          maxLength: 256
                        source:
                          type: string
                          description: "The part of the request."
                          enum:
                          - ClientIP
                          - Host
                          - Path
                          - PathAndQuery
                          - Header
                          - Cookie
                          - QueryParameter
                      required:
                      - source
                      x-kubernetes-validations:
                      - rule: "has(self.name) == (self.source in ['Header', 'Cookie', 'QueryParameter'])"
                        message: "name must be set if and only if source is Header, Cookie or QueryParameter"
                    description: "The parts of a request that select the endpoint by consistent hashing."
                    minItems: 1
                    maxItems: 8
                  healthCheck:
                    type: object
                    properties:
                      healthyThreshold:
                        type: integer
                        format: int32
                        description: "The consecutive successes that restore an endpoint. Defaults to 1."
                        minimum: 1
                        maximum: 100
                      interval:
                        type: string
                        description: "The time between two checks, from 1s to 1h. Defaults to 10s."
                        minLength: 1
                        maxLength: 32
                        x-kubernetes-validations:
                        - rule: "self.matches('^(([0-9]+[.]?[0-9]*|[.][0-9]+)(ns|us|µs|ms|s|m|h))+$|^0$')"
                          message: "must be a duration such as 30s"
                      path:
                        type: string
                        description: "The path of a GET request that must return 2xx or 3xx. By default, the check only opens a connection."
                        minLength: 1
                        maxLength: 1024
                        x-kubernetes-validations:
                        - rule: "self.startsWith('/')"
                          message: "must start with /"
                      timeout:
                        type: string
                        description: "The timeout of a check, from 10ms to 30s and at most the interval. Defaults to 1s."
                        minLength: 1
                        maxLength: 32
                        x-kubernetes-validations:
                        - rule: "self.matches('^(([0-9]+[.]?[0-9]*|[.][0-9]+)(ns|us|µs|ms|s|m|h))+$|^0$')"
                          message: "must be a duration such as 30s"
                      unhealthyThreshold:
                        type: integer
                        format: int32
                        description: "The consecutive failures that exclude an endpoint. Defaults to 3."
                        minimum: 1
                        maximum: 100
                    description: "An active health check, which each proxy sends to each endpoint."
                  proxyProtocol:
                    type: string
                    description: "The version of the PROXY protocol header with which each connection of a TCP or TLS route starts."
                    enum:
                    - V1
                    - V2
                  readTimeout:
                    type: string
                    description: "The maximum time between two reads from an endpoint, from 10ms to 720h."
                    minLength: 1
                    maxLength: 32
                    x-kubernetes-validations:
                    - rule: "self.matches('^(([0-9]+[.]?[0-9]*|[.][0-9]+)(ns|us|µs|ms|s|m|h))+$|^0$')"
                      message: "must be a duration such as 30s"
                  reuseConnections:
                    type: string
                    description: "When a connection can serve another request. Safe, the default, closes an HTTP/1.1 connection after HEAD and after GET with a body. Always requires a backend that reads every request body and sends no body in response to HEAD."
                    enum:
                    - Never
                    - Safe
                    - Always
                  sendTimeout:
                    type: string
                    description: "The maximum time between two writes to an endpoint, from 10ms to 720h."
                    minLength: 1
                    maxLength: 32
                    x-kubernetes-validations:
                    - rule: "self.matches('^(([0-9]+[.]?[0-9]*|[.][0-9]+)(ns|us|µs|ms|s|m|h))+$|^0$')"
                      message: "must be a duration such as 30s"
                description: "Configures the connections to backends."
            x-kubernetes-validations:
            - rule: "!has(self.satisfy) || [has(self.signIn), has(self.basicAuth), has(self.jwt), has(self.externalAuth)].filter(isSet, isSet).size() > (self.satisfy == 'All' ? 0 : 1)"
              message: "satisfy Any requires at least two of signIn, basicAuth, jwt and externalAuth in the same policy, and All one"
            - rule: "!(has(self.targetRefs) && size(self.targetRefs) > 0 && !has(self.basicAuth) && !has(self.blockedUserAgents) && !has(self.clientIP) && !has(self.compression) && !has(self.connectionLimit) && !has(self.directResponse) && !has(self.errorPages) && !has(self.externalAuth) && !has(self.headers) && !has(self.identityProvider) && !has(self.ingressOverrides) && !has(self.jwt) && !has(self.limits) && !has(self.rateLimit) && !has(self.regexRedirect) && !has(self.regexRewrite) && !has(self.satisfy) && !has(self.service) && !has(self.signIn) && !has(self.sourceRanges) && !has(self.tls) && !has(self.upstream)) || (oldSelf.hasValue() && has(oldSelf.value().targetRefs) && size(oldSelf.value().targetRefs) > 0 && !has(oldSelf.value().basicAuth) && !has(oldSelf.value().blockedUserAgents) && !has(oldSelf.value().clientIP) && !has(oldSelf.value().compression) && !has(oldSelf.value().connectionLimit) && !has(oldSelf.value().directResponse) && !has(oldSelf.value().errorPages) && !has(oldSelf.value().externalAuth) && !has(oldSelf.value().headers) && !has(oldSelf.value().identityProvider) && !has(oldSelf.value().ingressOverrides) && !has(oldSelf.value().jwt) && !has(oldSelf.value().limits) && !has(oldSelf.value().rateLimit) && !has(oldSelf.value().regexRedirect) && !has(oldSelf.value().regexRewrite) && !has(oldSelf.value().satisfy) && !has(oldSelf.value().service) && !has(oldSelf.value().signIn) && !has(oldSelf.value().sourceRanges) && !has(oldSelf.value().tls) && !has(oldSelf.value().upstream))"
              message: "must have a setting if it has targetRefs. The API server drops misspelled fields, so check their spelling and case, as in signIn, or delete the policy"
              optionalOldSelf: true
            description: "The targets and settings of the policy."
          status:
            type: object
            properties:
              ancestors:
                type: array
                items:
                  type: object
                  properties:
                    ancestorRef:
                      type: object
                      properties:
                        group:
                          type: string
                          description: "The API group. Null means gateway.networking.k8s.io."
                        kind:
                          type: string
                          description: "The kind. Null means Gateway."
                        name:
                          type: string
                          description: "The name of the object."
                        namespace:
                          type: string
                          description: "The namespace. Null means the route's namespace."
                        port:
                          type: integer
                          format: int32
                          description: "The port of the listeners to attach to, or null for all ports."
                        sectionName:
                          type: string
                          description: "The name of a listener or other section, or null for the whole object."
                      description: "The object that this status applies to."
                    conditions:
                      type: array
                      items:
                        type: object
                        properties:
                          lastTransitionTime:
                            type: string
                            format: date-time
                            description: "The time at which the status last changed."
                          message:
                            type: string
                            description: "A human-readable explanation of the status."
                          observedGeneration:
                            type: integer
                            format: int64
                            description: "The metadata.generation of the object when the condition was set."
                          reason:
                            type: string
                            description: "A machine-readable reason for the status, in CamelCase."
                          status:
                            type: string
                            description: "The status of the condition: True, False or Unknown."
                            enum:
                            - "True"
                            - "False"
                            - Unknown
                          type:
                            type: string
                            description: "The condition type, in CamelCase."
                        required:
                        - status
                        - type
                      description: "The conditions of the policy for this object."
                    controllerName:
                      type: string
                      description: "The controller that wrote this status."
                description: "The status for each object that the policy affects."
            description: "The result of applying the policy to each target."
          apiVersion:
            type: string
            description: "The group and version of this object, for example metallb.io/v1beta1."
          kind:
            type: string
            description: "The kind of this object."
          metadata:
            type: object
        description: "TrafficPolicy configures access control, content handling and connection settings for Gateways, listeners, routes and Ingresses. Access controls and headers are cumulative. For each other field, the most specific target takes precedence, and then the oldest policy."
    subresources:
      status: {}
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
  # Set caBundle, so that the API server trusts the webhook's certificate.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations]
    resourceNames: [metallb-webhook-configuration]
    verbs: [get, list, watch, patch]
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
    namespace: metallb-system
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
    namespace: metallb-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: controller
  namespace: metallb-system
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
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [clarion-webhook]
    verbs: [get, list, watch, patch]
  # RBAC cannot restrict "create" by resourceNames.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [clarion-controller]
    verbs: [get, update]
---
# The speaker's Role has the same name as in MetalLB, so that a migration replaces MetalLB's permissions.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: pod-lister
  namespace: metallb-system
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
  # Read the passwords that BGPPeers reference.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get]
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
  name: controller
  namespace: metallb-system
  labels:
    app: metallb
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: controller
subjects:
  - kind: ServiceAccount
    name: controller
    namespace: metallb-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: pod-lister
  namespace: metallb-system
  labels:
    app: metallb
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: pod-lister
subjects:
  - kind: ServiceAccount
    name: speaker
    namespace: metallb-system
---
apiVersion: v1
kind: Service
metadata:
  name: metallb-webhook-service
  namespace: metallb-system
  labels:
    app: metallb
spec:
  selector:
    app: metallb
    component: controller
  ports:
    - port: 443
      targetPort: 9443
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: speaker
  namespace: metallb-system
  labels:
    app: metallb
    component: speaker
spec:
  revisionHistoryLimit: 3
  # By default, the new speaker on a node takes over before the old speaker stops, so traffic is not interrupted.
  # No container may declare a port, because two pods with the same host port cannot run on one node.
  updateStrategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
    type: RollingUpdate
  selector:
    matchLabels:
      app: metallb
      component: speaker
  template:
    metadata:
      labels:
        app: metallb
        component: speaker
      annotations:
        prometheus.io/port: "9120"
        prometheus.io/scheme: https
        prometheus.io/scrape: "true"
    spec:
      serviceAccountName: speaker
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
            - matchExpressions:
              - key: kubernetes.io/arch
                operator: In
                values:
                - amd64
                - arm64
      enableServiceLinks: false
      nodeSelector:
        kubernetes.io/os: linux
      priorityClassName: system-node-critical
      securityContext:
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 10
      hostNetwork: true
      # The speaker resolves no cluster names and must not depend on the cluster DNS.
      dnsPolicy: Default
      tolerations:
        - key: node-role.kubernetes.io/master
          operator: Exists
          effect: NoSchedule
        - key: node-role.kubernetes.io/control-plane
          operator: Exists
          effect: NoSchedule
      containers:
        - name: speaker
          image: ghcr.io/clarion-lb/clarion:0.1.0
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            requests:
              cpu: 100m
              memory: 48Mi
          args:
            - speaker
            - --snapshot-file=/run/clarion/snapshot
            - --ml-bindport=7946
            - --failover-time=3s
            - --port=9120
            - --log-level=info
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
              add: [NET_RAW, NET_ADMIN]
          volumeMounts:
            - name: snapshot
              mountPath: /run/clarion
      volumes:
        # The snapshot lets the container restart while the API server is unavailable. It contains the gossip key,
        # so it is kept in memory like a Secret volume.
        - name: snapshot
          emptyDir:
            medium: Memory
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: controller
  namespace: metallb-system
  labels:
    app: metallb
    component: controller
spec:
  replicas: 1
  revisionHistoryLimit: 3
  strategy:
    type: RollingUpdate
  selector:
    matchLabels:
      app: metallb
      component: controller
  template:
    metadata:
      labels:
        app: metallb
        component: controller
      annotations:
        prometheus.io/port: "9120"
        prometheus.io/scheme: https
        prometheus.io/scrape: "true"
    spec:
      serviceAccountName: controller
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
            - matchExpressions:
              - key: kubernetes.io/arch
                operator: In
                values:
                - amd64
                - arm64
      enableServiceLinks: false
      nodeSelector:
        kubernetes.io/os: linux
      priorityClassName: system-cluster-critical
      securityContext:
        fsGroup: 65534
        runAsGroup: 65534
        runAsNonRoot: true
        runAsUser: 65534
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 10
      # Prefer different nodes, so that a standby replica survives the failure of the leader's node.
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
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
      containers:
        - name: controller
          image: ghcr.io/clarion-lb/clarion:0.1.0
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            requests:
              memory: 64Mi
          args:
            - controller
            - --webhook-mode=enabled
            - --port=9120
            - --log-level=info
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
              containerPort: 9120
            - name: webhook-server
              containerPort: 9443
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
---
# The names match MetalLB's, so that this object replaces MetalLB's webhooks regardless of how they were installed.
# The controller sets caBundle. While the webhook is unavailable, the API server admits objects without calling it.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: metallb-webhook-configuration
  labels:
    app: metallb
webhooks:
  - name: bfdprofilevalidationwebhook.metallb.io
    admissionReviewVersions: [v1]
    failurePolicy: Ignore
    sideEffects: None
    timeoutSeconds: 3
    clientConfig:
      service:
        name: metallb-webhook-service
        namespace: metallb-system
        path: /validate
    rules:
      - apiGroups: [metallb.io]
        apiVersions: [v1beta1]
        resources: [bfdprofiles]
        operations: [CREATE, UPDATE, DELETE]
        scope: Namespaced
  - name: bgpadvertisementvalidationwebhook.metallb.io
    admissionReviewVersions: [v1]
    failurePolicy: Ignore
    sideEffects: None
    timeoutSeconds: 3
    clientConfig:
      service:
        name: metallb-webhook-service
        namespace: metallb-system
        path: /validate
    rules:
      - apiGroups: [metallb.io]
        apiVersions: [v1beta1]
        resources: [bgpadvertisements]
        operations: [CREATE, UPDATE]
        scope: Namespaced
  - name: bgppeersvalidationwebhook.metallb.io
    admissionReviewVersions: [v1]
    failurePolicy: Ignore
    sideEffects: None
    timeoutSeconds: 3
    clientConfig:
      service:
        name: metallb-webhook-service
        namespace: metallb-system
        path: /validate
    rules:
      - apiGroups: [metallb.io]
        apiVersions: [v1beta2]
        resources: [bgppeers]
        operations: [CREATE, UPDATE]
        scope: Namespaced
  - name: communityvalidationwebhook.metallb.io
    admissionReviewVersions: [v1]
    failurePolicy: Ignore
    sideEffects: None
    timeoutSeconds: 3
    clientConfig:
      service:
        name: metallb-webhook-service
        namespace: metallb-system
        path: /validate
    rules:
      - apiGroups: [metallb.io]
        apiVersions: [v1beta1]
        resources: [communities]
        operations: [CREATE, UPDATE, DELETE]
        scope: Namespaced
  - name: ipaddresspoolvalidationwebhook.metallb.io
    admissionReviewVersions: [v1]
    failurePolicy: Ignore
    sideEffects: None
    timeoutSeconds: 3
    clientConfig:
      service:
        name: metallb-webhook-service
        namespace: metallb-system
        path: /validate
    rules:
      - apiGroups: [metallb.io]
        apiVersions: [v1beta1]
        resources: [ipaddresspools]
        operations: [CREATE, UPDATE, DELETE]
        scope: Namespaced
  - name: l2advertisementvalidationwebhook.metallb.io
    admissionReviewVersions: [v1]
    failurePolicy: Ignore
    sideEffects: None
    timeoutSeconds: 3
    clientConfig:
      service:
        name: metallb-webhook-service
        namespace: metallb-system
        path: /validate
    rules:
      - apiGroups: [metallb.io]
        apiVersions: [v1beta1]
        resources: [l2advertisements]
        operations: [CREATE, UPDATE]
        scope: Namespaced
