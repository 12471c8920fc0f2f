apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
clientConnection: {kubeconfig: "$proxy_kubeconfig"}
hostnameOverride: $node
mode: $proxy_mode
clusterCIDR: 10.244.0.0/16,fd44::/48
nodePortAddresses: [primary]
nftables: {minSyncPeriod: $proxy_sync_period}
iptables: {minSyncPeriod: $proxy_sync_period}

# The size of the conntrack table is a setting of the whole machine.
conntrack: {maxPerCore: 0, min: 0}
