# Ingress: a site that terminates TLS and redirects HTTP to HTTPS.
# Enable Ingress first. See docs/getting-started/first-ingress.md.
#
# After you apply this file, create a self-signed certificate. For a trusted one, see docs/getting-started/https.md.
#   openssl req -x509 -newkey rsa:2048 -nodes -keyout tls.key -out tls.crt \
#     -subj /CN=shop.example.com -addext subjectAltName=DNS:shop.example.com
#   kubectl create secret tls shop -n example-ingress --cert=tls.crt --key=tls.key
#
# Verify it from a machine on the nodes' network:
#   ip=$(kubectl get ingress shop -n example-ingress -o jsonpath='{.status.loadBalancer.ingress[0].ip}')
#   curl -iL --cacert tls.crt --connect-to "::$ip:" http://shop.example.com
apiVersion: v1
kind: Namespace
metadata:
  name: example-ingress
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: shop
  namespace: example-ingress
spec:
  ingressClassName: clarion
  # The hosts in this list redirect HTTP to HTTPS.
  tls:
    - hosts:
        - shop.example.com
      secretName: shop
  rules:
    - host: shop.example.com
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
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  namespace: example-ingress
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
  namespace: example-ingress
spec:
  selector:
    app: web
  ports:
    - port: 80
