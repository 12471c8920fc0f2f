# Helm values for the fastest recovery from a node failure. See docs/guides/high-availability.md for the side effects.
speaker:
  # A pause of more than 0.3 s can then move a node's IPs. Use 3s if your nodes are virtual machines.
  failoverTime: 500ms
controller:
  # Run a standby controller.
  replicas: 2
  # Remove the endpoints of a dead node without waiting for Kubernetes.
  removeDeadEndpoints: true
