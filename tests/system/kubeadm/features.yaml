# Sites with common settings, for the web server of sites.yaml and the Gateway of gateway.yaml. The proxies of both
# builds must be able to read their snapshot. features.py creates the TLS Secret, and has the expected responses.
apiVersion: v1
kind: Secret
metadata: {name: users}
stringData: {auth: "ann:$apr1$abcdefgh$h9FWgUz3n9YxylKLlR5SQ/"}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: login
  annotations:
    nginx.ingress.kubernetes.io/auth-type: basic
    nginx.ingress.kubernetes.io/auth-secret: users
    nginx.ingress.kubernetes.io/proxy-body-size: 8m
    nginx.ingress.kubernetes.io/limit-rps: "1000"
    nginx.ingress.kubernetes.io/affinity: cookie
spec:
  ingressClassName: clarion
  tls: [{hosts: [login.example.com], secretName: site}]
  rules:
    - host: login.example.com
      http:
        paths: [{path: /, pathType: Prefix, backend: {service: {name: layer2, port: {number: 80}}}}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: snippets
  annotations:
    nginx.ingress.kubernetes.io/rewrite-target: /$1
    nginx.ingress.kubernetes.io/enable-cors: "true"
    nginx.ingress.kubernetes.io/denylist-source-range: 203.0.113.0/24
    nginx.ingress.kubernetes.io/proxy-request-buffering: "off"
    nginx.ingress.kubernetes.io/configuration-snippet: "proxy_set_header X-Site snippets; proxy_read_timeout 90s;"
    nginx.ingress.kubernetes.io/server-snippet: "location ~ ^/app/private { deny all; }"
spec:
  ingressClassName: clarion
  rules:
    - host: snippets.example.com
      http:
        paths:
          - {path: /app/(.*), pathType: ImplementationSpecific, backend: {service: {name: layer2, port: {number: 80}}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: login}
spec: {parentRefs: [{name: web}], hostnames: [login.example.com], rules: [{backendRefs: [{name: layer2, port: 80}]}]}
---
apiVersion: clarion-lb.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: login}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: login}]
  basicAuth: {secretRef: {name: users}}
  rateLimit: {requests: 1000, per: 1s}
  compression: {}
  headers: {response: {remove: [Server]}}
  upstream: {bufferRequestBody: false}
