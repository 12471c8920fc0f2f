# Helm values, other products' objects, and objects that an API server would reject. Each credential starts with pw42.
controller:
  maxmindLicenseKey: pw42-license
  extraArgs: {maxmind-license-key: pw42-license-argument, unknown-token: pw42-unknown-argument}
  extraEnvs: [{name: TOKEN, value: pw42-helm-environment}]
  proxySetHeaders: {Authorization: Bearer pw42-converted-header, X-Key: pw42-header-variable$host}
  addHeaders: {X-Key: pw42-added-variable$host}
  config:
    global-auth-url: ann:pw42-global@login.example/verify?key=pw42-global-query
    global-auth-signin: https://ann:pw42-global-sign-in@login.example/
    global-auth-snippet: proxy_set_header X-Key pw42-global-snippet;
    global-auth-request-redirect: /done?key=pw42-global-redirect
    http-snippet: auth_basic pw42-realm; map $http_x_key $ok { pw42-http-snippet 1; }
    server-snippet: set $a pw42-server-snippet;
    location-snippet: pw42-location-snippet
    main-snippet: env KEY=pw42-main-snippet;
    modsecurity-snippet: SecRule ARGS:key "@streq pw42-global-modsecurity"
    ssl-session-ticket-key: pw42-ticket
    jaeger-endpoint: https://ann:pw42-jaeger@jaeger.example/
    auth-token: pw42-unknown-key
    custom-token: pw42-ignored-key
---
apiVersion: v1
kind: ConfigMap
metadata: {name: kubevip, namespace: kube-system}
data: {cidr-global: 198.51.100.0/28, bgp_peers: "192.0.2.96:2:pw42-kube-vip:false"}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: traefik, namespace: traefik}
spec:
  template:
    spec:
      containers:
      - image: traefik:v3
        args: [--entrypoints.web.http.middlewares=login@file --providers.redis.password=pw42-traefik]
---
apiVersion: traefik.io/v1alpha1
kind: Middleware
metadata: {name: key, namespace: shop}
spec:
  headers: {customRequestHeaders: {X-Key: pw42-middleware}}
  forwardAuth: {address: "https://ann:pw42-forward-auth@login.example/"}
---
apiVersion: frrk8s.metallb.io/v1beta1
kind: FRRConfiguration
metadata: {name: router, namespace: metallb-system}
spec:
  bgp: {routers: [{asn: 1, neighbors: [{address: 192.0.2.95, asn: 2, password: pw42-converted-frr}]}]}
  raw: {rawConfig: neighbor 192.0.2.95 password pw42-raw}
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: {name: wrong-type, namespace: metallb-system}
spec: {myASN: 1, peerASN: 2, peerAddress: 192.0.2.94, password: [pw42-list], passwordSecret: pw42-reference}
---
apiVersion: clarion-lb.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: wrong-type, namespace: shop}
spec:
  targetRefs: [{group: networking.k8s.io, kind: Ingress, name: policy}]
  headers: {request: {set: {Authorization: pw42-mapping}, add: ["Authorization: pw42-item"]}}
  jwt: {issuer: a, jwks: "https://ann:pw42-scalar@keys.example/"}
