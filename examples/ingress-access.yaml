# Ingress with access controls: a public site with a rate limit, and a path that only one network can reach.
# Enable Ingress first. See docs/getting-started/first-ingress.md.
#
# Verify it from a machine on the nodes' network. The first request returns 200, and the second returns 403:
#   ip=$(kubectl get ingress blog -n example-ingress-access -o jsonpath='{.status.loadBalancer.ingress[0].ip}')
#   curl -i -H 'Host: blog.example.com' "http://$ip/"
#   curl -i -H 'Host: blog.example.com' "http://$ip/admin"
apiVersion: v1
kind: Namespace
metadata:
  name: example-ingress-access
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: blog
  namespace: example-ingress-access
  annotations:
    # The annotations of ingress-nginx work in every class. This one limits the requests per second of each client IP.
    nginx.ingress.kubernetes.io/limit-rps: "20"
spec:
  ingressClassName: clarion
  rules:
    - host: blog.example.com
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: web
                port:
                  number: 80
---
# An access control applies to all paths of an Ingress, so the restricted path has a separate Ingress.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: admin
  namespace: example-ingress-access
spec:
  ingressClassName: clarion
  rules:
    - host: blog.example.com
      http:
        paths:
          - path: /admin
            pathType: Prefix
            backend:
              service:
                name: web
                port:
                  number: 80
---
apiVersion: clarion-lb.dev/v1alpha1
kind: TrafficPolicy
metadata:
  name: admin
  namespace: example-ingress-access
spec:
  targetRefs:
    - group: networking.k8s.io
      kind: Ingress
      name: admin
  sourceRanges:
    # Replace this range with the network of your administrators.
    allow:
      - 192.168.99.0/24
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  namespace: example-ingress-access
spec:
  replicas: 2
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
    spec:
      containers:
        - name: web
          image: nginx
          ports:
            - containerPort: 80
---
# A backend needs no load balancer IP, so this Service has the default type, ClusterIP.
apiVersion: v1
kind: Service
metadata:
  name: web
  namespace: example-ingress-access
spec:
  selector:
    app: web
  ports:
    - port: 80
