# Objects that an API server can store. Each credential starts with pw42.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: unsupported
  namespace: shop
  uid: unsupported
  annotations:
    nginx.ingress.kubernetes.io/configuration-snippet: |
      if ($cookie_api_key != "pw42-if") { return 403; }
      set $token pw42-set;
      proxy_set_header Authorization "Bearer pw42-variable$token";
      proxy_cookie_path / /pw42-cookie;
      proxy_cache_key pw42-ignored;
    nginx.ingress.kubernetes.io/server-snippet: |
      proxy_set_header Authorization "Bearer pw42-overridden";
      location /a { proxy_pass https://ann:pw42-location@a.example; }
      access_by_lua_block { if key ~= "pw42-lua" then ngx.exit(403) end }
    nginx.ingress.kubernetes.io/auth-url: http://web.shop.svc/
    nginx.ingress.kubernetes.io/auth-snippet: proxy_set_header X-Key pw42-auth-snippet$arg_a;
    nginx.ingress.kubernetes.io/stream-snippet: server { set $a pw42-stream; }
    nginx.ingress.kubernetes.io/modsecurity-snippet: 'SecRule ARGS:key "!@streq pw42-modsecurity" "deny"'
    nginx.ingress.kubernetes.io/configuration-snipet: set $a pw42-misspelled;
spec:
  ingressClassName: clarion
  rules:
  - host: unsupported.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: malformed
  namespace: shop
  uid: malformed
  annotations:
    nginx.ingress.kubernetes.io/configuration-snippet: |
      proxy_set_header X-Key half;pw42-semicolon;
      proxy_set_header X-Other "pw42-unclosed;
    nginx.ingress.kubernetes.io/server-snippet: "} pw42-brace"
    nginx.ingress.kubernetes.io/auth-url: ann:pw42-no-scheme@login.example/verify?key=pw42-no-scheme-query
    nginx.ingress.kubernetes.io/auth-snippet: pw42-bare
    nginx.ingress.kubernetes.io/auth-signin: HTTPS://ann:a b/c?pw42-punctuation@login.example/
    nginx.ingress.kubernetes.io/permanent-redirect: https://ann:pw42-long0000000000000000000000000000000000000000000000000000000000000000000000
      0000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000
      000000000000000000000000000000000000000000000000000000000000@a.example/
    nginx.ingress.kubernetes.io/rewrite-target: /$arg_a?key=pw42-rewrite-variable
    nginx.ingress.kubernetes.io/app-root: /app?key=pw42-root$a
    nginx.ingress.kubernetes.io/mirror-target: https://ann:pw42-mirror@copy.example/?key=pw42-mirror-query
spec:
  ingressClassName: clarion
  rules:
  - host: malformed.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: user-info
  namespace: shop
  uid: user-info
  annotations:
    nginx.ingress.kubernetes.io/auth-url: https://ann:pw42-auth-url@login.example/verify?key=pw42-auth-url-query
spec:
  ingressClassName: clarion
  rules:
  - host: user-info.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: no-server
  namespace: shop
  uid: no-server
  annotations:
    nginx.ingress.kubernetes.io/auth-url: http://no-path.example/verify?key=pw42-unserved-query
spec:
  ingressClassName: clarion
  rules:
  - host: no-server.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: no-path
  namespace: shop
  uid: no-path
  annotations:
    nginx.ingress.kubernetes.io/ssl-redirect: "false"
spec:
  ingressClassName: clarion
  rules:
  - host: no-path.example
    http: {paths: [{path: /other, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: working
  namespace: shop
  uid: working
  annotations:
    nginx.ingress.kubernetes.io/auth-url: http://web.shop.svc/verify?key=pw42-working-query
    nginx.ingress.kubernetes.io/auth-signin: /start?key=pw42-sign-in
    nginx.ingress.kubernetes.io/auth-snippet: proxy_set_header X-Key pw42-to-login;
    nginx.ingress.kubernetes.io/rewrite-target: /a?key=pw42-rewrite
    nginx.ingress.kubernetes.io/configuration-snippet: |
      proxy_set_header Authorization "Bearer pw42-supported";
      add_header X-Key pw42-response;
    nginx.ingress.kubernetes.io/server-snippet: |
      rewrite ^/old /new?key=pw42-snippet-rewrite last;
      location = /text { return 200 pw42-text; }
      if ($http_x_api_key = "pw42-condition") { return 403; }
      sub_filter pw42-search pw42-replacement;
      location = /moved { return 302 https://a.example/?key=pw42-return; }
    kubectl.kubernetes.io/last-applied-configuration: '{"a": "pw42-last-applied"}'
spec:
  ingressClassName: clarion
  rules:
  - host: working.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: failing
  namespace: shop
  uid: failing
  annotations:
    nginx.ingress.kubernetes.io/auth-url: http://down.shop.svc/verify?key=pw42-failing-query
spec:
  ingressClassName: clarion
  rules:
  - host: failing.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: canary
  namespace: shop
  uid: canary
  annotations:
    nginx.ingress.kubernetes.io/canary: "true"
    nginx.ingress.kubernetes.io/canary-by-header: X-Key
    nginx.ingress.kubernetes.io/canary-by-header-value: pw42-canary-é
    nginx.ingress.kubernetes.io/canary-by-header-pattern: pw42-pattern(
spec:
  ingressClassName: clarion
  rules:
  - host: working.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: foreign
  namespace: shop
  uid: foreign
  annotations:
    nginx.org/server-snippets: set $a pw42-f5;
    ingress.kubernetes.io/custom-request-headers: 'Authorization: pw42-foreign-header'
    haproxy.org/request-set-header: X-Key pw42-haproxy
    example.com/auth-token: pw42-unknown-tool
    example.com/webhook: https://hooks.example/pw42-webhook
    nginx.ingress.kubernetes.io/api-key: pw42-unknown-annotation
spec:
  ingressClassName: clarion
  rules:
  - host: foreign.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: policy
  namespace: shop
  uid: policy
  annotations:
    nginx.ingress.kubernetes.io/ssl-redirect: "false"
spec:
  ingressClassName: clarion
  rules:
  - host: policy.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
---
apiVersion: clarion-lb.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: policy, namespace: shop}
spec:
  targetRefs: [{group: networking.k8s.io, kind: Ingress, name: policy}]
  headers:
    request: {set: [{name: X-Key, value: pw42-policy-request}]}
    response: {add: [{name: X-Key, value: pw42-policy-response}]}
  regexRewrite: {pattern: ^/a, replacement: "/b?key=pw42-replacement"}
  externalAuth: {backendRef: {name: web, port: 80}, signInURL: "/start?key=pw42-policy-sign-in"}
  upstream: {healthCheck: {path: "/health?key=pw42-health"}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: invalid-policy
  namespace: shop
  uid: invalid-policy
  annotations:
    nginx.ingress.kubernetes.io/ssl-redirect: "false"
spec:
  ingressClassName: clarion
  rules:
  - host: invalid-policy.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
---
apiVersion: clarion-lb.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: invalid-policy, namespace: shop}
spec:
  targetRefs: [{group: networking.k8s.io, kind: Ingress, name: invalid-policy}]
  headers: {request: {set: [{name: X-Key, value: "pw42-policy-line\n"}], remove: ["X-Key: pw42-header-line"]}}
  jwt: {issuer: a, jwks: {url: "https://ann:a/pw42-jwks@keys.example/?key=pw42-jwks-query"}}
  externalAuth: {backendRef: {name: web, port: 80}, path: "/a?key=pw42-path", signInURL: "a b?key=pw42-invalid-url"}
  regexRedirect: {pattern: ^/a, location: "https://ann:pw42-redirect@a.example/$9?key=pw42-redirect-query"}
  regexRewrite: {pattern: ^/a, replacement: "/$9?key=pw42-invalid-replacement"}
  errorPages: [{statusCodes: [500], body: {inline: pw42-inline}}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: password
  namespace: shop
  uid: password
  annotations:
    nginx.ingress.kubernetes.io/auth-type: basic
    nginx.ingress.kubernetes.io/auth-secret: passwords
spec:
  ingressClassName: clarion
  rules:
  - host: password.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: values-for-names
  namespace: shop
  uid: values-for-names
  annotations:
    nginx.ingress.kubernetes.io/auth-type: basic
    nginx.ingress.kubernetes.io/auth-secret: ann:pw42-inline-user
    nginx.ingress.kubernetes.io/auth-url: http://web.shop.svc/
    nginx.ingress.kubernetes.io/auth-response-headers: 'Authorization: Bearer pw42-response-line'
    nginx.ingress.kubernetes.io/auth-proxy-set-headers: 'X-Key: pw42-login-line'
    nginx.ingress.kubernetes.io/custom-headers: 'X-Key: pw42-custom-line'
spec:
  ingressClassName: clarion
  rules:
  - host: values-for-names.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
---
apiVersion: v1
kind: Secret
metadata: {name: passwords, namespace: shop}
# The content is ann:pw42-secret, followed by the line pw42-no-user.
data: {auth: YW5uOnB3NDItc2VjcmV0CnB3NDItbm8tdXNlcgo=}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: cloud
  annotations: {ingress.clarion-lb.dev/service-annotations: '{"example.com/token": pw42-service-annotation}'}
spec: {controller: clarion-lb.dev/ingress}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: clarion}
spec: {controllerName: clarion-lb.dev/gateway}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: front, namespace: shop}
spec: {gatewayClassName: clarion, listeners: [{name: http, port: 8080, protocol: HTTP}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: keys, namespace: shop}
spec:
  parentRefs: [{name: front}]
  rules:
  - matches: [{headers: [{name: X-Key, value: pw42-match}], queryParams: [{name: key, value: pw42-query-match}]}]
    filters: [{type: RequestHeaderModifier, requestHeaderModifier: {set: [{name: X-Key, value: pw42-filter}]}}]
    backendRefs: [{name: web, port: 80}]
  - matches: [{headers: [{name: X-Key, type: RegularExpression, value: "pw42-expression("}]}]
  - filters: [{type: URLRewrite, urlRewrite: {path: {type: ReplaceFullPath, replaceFullPath: "/a?key=pw42-route"}}}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: {name: cart, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: cart}]
  validation: {hostname: cart.example, wellKnownCACertificates: System}
  options: {example.com/key-password: pw42-option}
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata:
  name: router
  namespace: metallb-system
  annotations: {kubectl.kubernetes.io/last-applied-configuration: '{"spec": {"password": "pw42-peer-copy"}}'}
spec: {myASN: 1, peerASN: 2, peerAddress: 192.0.2.99, password: pw42-peer, passwordSecret: {name: both}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: config, namespace: metallb-system}
data:
  config: |
    peers:
    - {peer-address: 192.0.2.98, peer-asn: 2, my-asn: 1, password: pw42-legacy}
    - {peer-address: 192.0.2.97, peer-asn: 2, my-asn: 1, Passwd: pw42-legacy-misspelled}
  broken: |
    peers: [{password: *pw42-alias}]
---
apiVersion: v1
kind: Pod
metadata: {name: gateway-proxy-2, namespace: edge, labels: {app: metallb, component: gateway-proxy}}
spec:
  containers:
  - name: gateway-proxy
    args: [gateway-proxy, "--otlp-endpoint=https://ann:pw42-argument@otlp.example/?key=pw42-argument-query"]
    env: [{name: OTEL_EXPORTER_OTLP_HEADERS, value: authorization=pw42-environment}]
---
apiVersion: v1
kind: Secret
metadata: {name: client, namespace: shop}
data: {client-id: c2hvcA==, client-secret: cHc0Mi1jbGllbnQ=}
---
apiVersion: clarion-lb.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: sign-in, namespace: shop}
spec:
  targetRefs: [{group: networking.k8s.io, kind: Ingress, name: sign-in}]
  identityProvider: {issuer: "https://id.invalid", clientRef: {name: client}}
  signIn: {allow: [{claim: roles, value: admin}]}
---
apiVersion: clarion-lb.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: wrong-sign-in, namespace: shop}
spec:
  targetRefs: [{group: networking.k8s.io, kind: Ingress, name: sign-in}]
  identityProvider:
    issuer: "https://ann:pw42-issuer@id.invalid/?key=pw42-issuer-query"
    redirectURL: "https://login.example/?key=pw42-redirect-url"
    clientRef: {name: client}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: sign-in, namespace: shop, uid: sign-in}
spec:
  ingressClassName: clarion
  rules:
  - host: sign-in.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
