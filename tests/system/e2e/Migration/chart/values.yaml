controller:
  podAnnotations: {}
  service:
    labels: {}
    annotations: {}
    externalTrafficPolicy: Cluster
