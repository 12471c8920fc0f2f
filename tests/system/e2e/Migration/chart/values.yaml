controller:
  hostNetwork: false
  podAnnotations: {}
  service:
    labels: {}
    annotations: {}
    externalTrafficPolicy: Cluster
