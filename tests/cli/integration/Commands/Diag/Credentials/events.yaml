# Events of an earlier version, which quoted directives and values. Each credential starts with pw42.
- >-
  Annotation nginx.ingress.kubernetes.io/configuration-snippet has unsupported configuration: "if ($http_x_api_key !=
  "pw42-old-if") { return 403; }", "set $token pw42-old-set;" and 1 more. To keep a restriction, use a location.
- >-
  Annotation nginx.ingress.kubernetes.io/server-snippet has directives that the settings of each path override:
  "proxy_set_header Authorization "Bearer pw42-old-header";". Remove them, or move those for headers.
- >-
  Annotation nginx.ingress.kubernetes.io/auth-snippet has directives that Clarion ignores: "proxy_cache_key pw42-old-cut
- Invalid value "ann:pw42-old-user@login.example/?key=pw42-old-query" in annotation nginx.ingress.kubernetes.io/auth-url.
- Invalid value "https://ann:pw42-old-long000..." in annotation nginx.ingress.kubernetes.io/auth-url. Use a URL.
- Invalid value "pw42-old-canary(" in annotation nginx.ingress.kubernetes.io/canary-by-header-pattern. Correct it.
- Value "/$a?key=pw42-old-target" in annotation nginx.ingress.kubernetes.io/rewrite-target is not supported.
- The URL in annotation auth-url has the path "/verify?key=pw42-old-path", which no Ingress serves for host a.example.
- >-
  Annotation ingress.clarion-lb.dev/service-annotations of IngressClass cloud is ignored because it has the invalid
  value "{"token": pw42-old-class}". Use a JSON object.
