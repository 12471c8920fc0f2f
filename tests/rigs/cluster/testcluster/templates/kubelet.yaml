apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
clusterDNS: ["$dns_server"]
clusterDomain: cluster.local
resolvConf: ""
makeIPTablesUtilChains: false
shutdownGracePeriod: 0s

# The nodes share one machine, so the kubelet must not manage the machine's resources or evict pods because of them.
cgroupDriver: cgroupfs
cgroupsPerQOS: false
enforceNodeAllocatable: []
failCgroupV1: false
failSwapOn: false
imageGCHighThresholdPercent: 100
localStorageCapacityIsolation: false
evictionHard:
  memory.available: 1Mi
  nodefs.available: 0%
  nodefs.inodesFree: 0%
  imagefs.available: 0%
  imagefs.inodesFree: 0%

# The heartbeats must match the node monitor grace period. cli.py sets both.
nodeStatusUpdateFrequency: $node_status_frequency
nodeLeaseDurationSeconds: $node_lease_seconds
containerLogMaxSize: 32Mi
