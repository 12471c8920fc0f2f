# The objects of a user: a web server behind a Service and an Ingress, a second pool, and a policy for the proxies.
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers: [{name: web, image: "whoami:1"}]
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {type: LoadBalancer, selector: {app: web}, ports: [{port: 80}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web}
spec:
  ingressClassName: clarion
  rules:
    - host: www.example.com
      http:
        paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: reserve, namespace: metallb-system}
spec: {addresses: [10.89.0.180-10.89.0.189], autoAssign: false}
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: {name: reserve, namespace: metallb-system}
spec: {ipAddressPools: [reserve]}
---
apiVersion: clarion-lb.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: defaults, namespace: clarion-gateway}
spec: {sourceRanges: {allow: [0.0.0.0/0]}}
