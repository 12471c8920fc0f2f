service:
  type: ClusterIP
  loadBalancerClass: null
  reason: The Service is not of type LoadBalancer, so it has no load balancer IP.
whatToDo:
- Set spec.type to LoadBalancer if the Service needs one.
notChecked: []
exit 0
