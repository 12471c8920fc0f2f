service:
  type: ClusterIP
  loadBalancerClass: null
  reason: The Service is not of type LoadBalancer, so it has no load balancer IP.
  endpoints: "0 of 0"
whatToDo:
- "Service/shop/inner: The Service has no endpoints. Add a selector, or create an EndpointSlice with the label kubernetes.io/service-name=inner."
notChecked: []
exit 1
