# The differences between Clarion and Traefik 3.7.1. The field nginx describes ingress-nginx v1.15.1 with its default
# configuration, and names the source file. The template is rootfs/etc/nginx/template/nginx.tmpl.

# Traefik differs from ingress-nginx, and Clarion does not.

- name: added-request-headers
  nginx: The template sets neither Accept-Encoding nor X-Forwarded-Server.
  explanation: Traefik adds both headers to the requests that it sends.
  anywhere:
    - '(backend|auth|errors)\.accept-encoding: absent \| gzip'
    - '(backend|auth|errors)\.x-forwarded-server: absent \| .+'

- name: nginx-headers
  nginx: The template sets these request headers, and nginx hides the Server header of a backend.
  explanation: Traefik does neither.
  anywhere:
    - '(backend|auth|errors)\.x-(request-id|scheme|forwarded-scheme|original-forwarded-(for|host)): .+ \| absent'
    - 'server: absent \| Kestrel'

- name: ignored-annotation
  nginx: Each of these annotations has a parser in internal/ingress/annotations and an effect in the template.
  explanation: >-
    Traefik ignores denylist-source-range, limit-allowlist, limit-whitelist, auth-tls-verify-depth, auth-tls-match-cn,
    auth-tls-error-page, auth-signin-redirect-param, satisfy, proxy-ssl-verify-depth, proxy-ssl-protocols,
    proxy-ssl-ciphers, proxy-redirect-from and proxy-redirect-to.

- name: invalid-access-control
  nginx: The parsers return LocationDeniedError, and the template then responds with 503.
  explanation: >-
    Clarion fails closed too, but with 500. Traefik drops a route with an invalid range, and serves a route whose
    Secret is missing without authentication.

- name: authorization-header
  nginx: The template clears Authorization after Basic authentication.
  explanation: Traefik passes the password to the backend.

- name: subrequest-headers
  nginx: >-
    The template's internal location for auth-url sets X-Original-URL, X-Original-Method, X-Sent-From and
    X-Auth-Request-Redirect. With auth-method, it also sets X-Original-URI and X-Scheme.
  explanation: Traefik describes the original request with X-Forwarded-Method and X-Forwarded-Uri instead.
  anywhere:
    - 'auth\.(x-original-url|x-original-method|x-sent-from|x-auth-request-redirect): .+ \| absent'
    - 'auth\.x-forwarded-(method|uri): absent \| .+'

- name: unexpected-auth-status
  nginx: The template uses auth_request, which responds with 500 to any status except 2xx, 401 and 403.
  explanation: Traefik relays the status of the authorization server.

- name: client-certificate-headers
  nginx: The template always sets ssl-client-verify and the names if the host has auth-tls-secret.
  explanation: >-
    Traefik sets them only with auth-tls-pass-certificate-to-upstream, and otherwise forwards the client's values.

- name: limit-status
  nginx: >-
    LimitReqStatusCode and LimitConnStatusCode are 503 (config.go). limit_req with nodelay accepts one request in
    addition to the burst (buildRateLimit in template.go).
  explanation: Traefik responds with 429, and accepts only the burst.

- name: body-size
  nginx: The template sets client_max_body_size, whether or not requests are buffered.
  explanation: Traefik applies proxy-body-size only if request buffering is on, and it is off by default.

- name: preflight
  nginx: The template CORS responds to OPTIONS with 204 in the rewrite phase, which precedes authentication.
  explanation: Traefik responds with 200, and authenticates the client before it handles CORS.

- name: wildcard-origin
  nginx: buildOriginRegex in template.go lets a wildcard match one label.
  explanation: Traefik compares origins literally.

- name: https-version
  nginx: The template sets proxy_http_version, which is 1.1 by default.
  explanation: Traefik negotiates HTTP/2 with HTTPS backends, so the test's backend also sends a trailer.

- name: backend-verification
  nginx: The template sets proxy_ssl_verify. nginx responds with 502 to a failed handshake.
  explanation: Traefik responds with 500.

- name: error-page-namespace
  nginx: The template CUSTOM_ERRORS sets X-Namespace and X-Forwarded-For.
  explanation: Traefik names the header X-Namespaces, and omits X-Forwarded-For.

- name: cookie-path
  nginx: set_cookie in balancer/sticky.lua uses the path of the rule by default.
  explanation: Traefik uses /.

- name: trailing-slash
  nginx: >-
    buildLocation in template.go keeps the trailing slash, and nginx redirects to a location that has a trailing slash
    and proxy_pass.
  explanation: Traefik does not redirect.

- name: foreign-canary
  nginx: mergeAlternativeBackends in controller.go compares the host, the path and its type, but not the namespace.
  explanation: Traefik ignores a canary in another namespace.

- name: exact-on-regex-host
  nginx: buildLocation in template.go makes every path of such a host a regular expression, even an Exact one.
  explanation: Traefik still matches Exact paths exactly.

- name: rewrite-replacement
  nginx: >-
    buildProxyPass in template.go uses the rewrite directive, which replaces the whole path, and puts the original query
    after the query of the replacement.
  explanation: Traefik replaces only the matched part of the path, and escapes a question mark in the replacement.

- name: host-wide-redirect
  nginx: redirect_to_https in lua_ingress.lua depends on the certificate of the host, whichever Ingress provides it.
  explanation: Traefik redirects only the paths of an Ingress that has a TLS section.

- name: request-uri
  nginx: The template passes the URL to the return directive, which expands $request_uri.
  explanation: Traefik drops the variable.

- name: subrequest-host
  nginx: The parser in annotations/authreq uses the host name of auth-url without its port as the Host header.
  explanation: Traefik includes the port.
  anywhere:
    - 'auth\.host: (\S+) \| \1:8080'

- name: denial-headers
  nginx: The template uses auth_request, which relays only WWW-Authenticate from a denial.
  explanation: Traefik relays all headers of the authorization server.
  anywhere:
    - '(x-user|x-unlisted): absent \| .+'

- name: rejected-origin
  nginx: The template CORS adds headers only for an allowed origin.
  explanation: Traefik omits only Access-Control-Allow-Origin.

- name: shared-stem
  nginx: buildLocation in template.go creates one exact location for each of the paths /both and /both/.
  explanation: Traefik loses one of two paths that differ only in a trailing slash, and uses the path / instead.

- name: generated-responses
  nginx: The template does not set X-Content-Type-Options.
  explanation: Traefik adds the header to the error responses that it generates.
  anywhere:
    - 'x-content-type-options: absent \| nosniff'

# Clarion differs from ingress-nginx.

- name: basic-challenge
  nginx: The template passes auth-realm, which is empty by default, to auth_basic. nginx sends only the realm.
  explanation: Clarion also announces UTF-8 (RFC 7617, section 2.1). Traefik's default realm is its own name.
  anywhere:
    - 'www-authenticate: (Basic realm="Staff only"), charset="UTF-8" \| \1'
    - 'www-authenticate: Basic realm="", charset="UTF-8" \| Basic realm="traefik"'

- name: forged-identity
  nginx: The template passes all request headers to the authorization server.
  explanation: >-
    Traefik does the same. Clarion removes the client's values of auth-response-headers first, so that the server
    cannot reflect them.
  anywhere:
    - 'auth\.x-(user|group): absent \| forged'

- name: relative-sign-in
  nginx: The template returns auth-signin with $host expanded.
  explanation: Traefik does the same. Clarion sends a relative URL, which keeps the scheme and the port of the request.

- name: standard-client-certificate-header
  nginx: The template sets only the ssl-client headers.
  explanation: Traefik does the same. Clarion also sends a verified certificate as Client-Cert (RFC 9440).
  anywhere:
    - 'backend\.client-cert: :.+: \| absent'

- name: any-origin
  nginx: >-
    buildCorsOriginRegex in template.go allows the origin * with credentials for every request, and the template CORS
    responds to every OPTIONS request.
  explanation: >-
    Traefik sends the same headers. Clarion returns the request's origin without credentials, which has the same effect
    in browsers, and adds Vary. Clarion and Traefik both forward an OPTIONS request that is not a preflight request.
  anywhere:
    - 'vary: Origin \| absent'

- name: error-page-headers
  nginx: The template CUSTOM_ERRORS passes the client's headers, but of the proxy's headers only X-Forwarded-For.
  explanation: Clarion does not pass the client's other headers. Traefik passes them, and adds its forwarding headers.
  anywhere:
    - 'errors\.(user-agent|x-status|x-real-ip|x-forwarded-host|x-forwarded-port): absent \| .+'

- name: missing-service
  nginx: rewrite in balancer.lua responds with 503 if a backend has no endpoints, whether or not its Service exists.
  explanation: Traefik does the same. Clarion responds with 500 if the Service is missing, as it does for an HTTPRoute.

- name: unsupported-access-control
  nginx: The admission check in controller.go rejects snippets by default. ModSecurity inspects the requests.
  explanation: >-
    Clarion fails closed until the annotation is acknowledged. Traefik drops an Ingress with a snippet, and serves one
    with enable-modsecurity without a firewall.

- name: no-default-certificate
  nginx: getDefaultSSLCertificate in controller.go falls back to a generated certificate.
  explanation: Traefik generates a certificate too. Clarion fails the handshake unless it has a default certificate.

- name: cookie-expires
  nginx: set_cookie in balancer/sticky.lua sets the attribute Expires.
  explanation: Traefik does the same. Clarion sets Max-Age, which has the same effect and needs no accurate clock.

- name: acme-challenge
  nginx: locationConfigForLua in template.go exempts only the rules whose path is below /.well-known/acme-challenge.
  explanation: Traefik redirects the request too. Clarion exempts every request below that path, whichever rule matches.
