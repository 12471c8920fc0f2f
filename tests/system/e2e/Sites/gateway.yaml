# The Gateway API objects and the policies of SiteMistakeTests.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: edge}
spec:
  gatewayClassName: clarion
  listeners:
  - {name: http, port: 80, protocol: HTTP}
  - {name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: full}]}}
  - {name: admin, port: 443, protocol: HTTPS, hostname: half-login.example.com, tls: {certificateRefs: [{name: full}]}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: route-loop}
spec:
  parentRefs: [{name: edge}]
  hostnames: [route-loop.example.com]
  rules:
  - filters: [{type: RequestRedirect, requestRedirect: {scheme: https, statusCode: 301}}]
  - backendRefs: [{name: app, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: half-login}
spec:
  parentRefs: [{name: edge}]
  hostnames: [half-login.example.com]
  rules:
  - backendRefs: [{name: app, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: lost-cookie}
spec:
  parentRefs: [{name: edge}]
  hostnames: [lost-cookie.example.com]
  rules:
  - backendRefs: [{name: app, port: 80}]
---
apiVersion: clarion-lb.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: half-login}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: edge, sectionName: admin}]
  basicAuth: {secretRef: {name: users}}
---
apiVersion: clarion-lb.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: lost-cookie}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: lost-cookie}]
  externalAuth: {backendRef: {name: app, port: 9091}, path: /start}
---
apiVersion: clarion-lb.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: misspelled}
spec:
  targetRefs: [{group: networking.k8s.io, kind: Ingress, name: mispelled}]
  basicAuth: {secretRef: {name: users}}
