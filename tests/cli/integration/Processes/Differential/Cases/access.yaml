- name: source ranges
  ingresses:
    - {host: allow.example, annotations: {allowlist-source-range: "192.0.2.96/28, 192.0.2.200"}}
    - {host: white.example, annotations: {whitelist-source-range: 192.0.2.100/32}}
    - {host: deny.example, annotations: {denylist-source-range: 192.0.2.100}}
    - {host: invalid-range.example, annotations: {allowlist-source-range: 192.0.2/24}}
  requests:
    - {send: GET http://allow.example/, expect: {status: 200}}
    - {send: GET http://allow.example/, from: 192.0.2.200, expect: {status: 200}}
    - {send: GET http://allow.example/, from: 192.0.2.201, expect: {status: 403}}
    - send: GET http://allow.example/
      from: 192.0.2.201
      headers: {X-Forwarded-For: 192.0.2.200}
      expect: {status: 403}
    - {send: GET http://white.example/, expect: {status: 200}}
    - {send: GET http://white.example/, from: 192.0.2.101, expect: {status: 403}}
    - {send: GET http://deny.example/, from: 192.0.2.101, expect: {status: 200}}
    - send: GET http://deny.example/
      expect: {status: 403}
      traefik: {status: 200}
      because: [ignored-annotation]
    - send: GET http://invalid-range.example/
      expect: {status: 500}
      traefik: {status: 404}
      because: [invalid-access-control]

- name: Basic authentication
  ingresses:
    - {host: basic.example, annotations: {auth-type: basic, auth-secret: users, auth-realm: Staff only}}
    - {host: map.example, annotations: {auth-type: basic, auth-secret: site/user-map, auth-secret-type: auth-map}}
    - {host: no-secret.example, annotations: {auth-type: basic, auth-secret: missing}}
  requests:
    - send: GET http://basic.example/
      expect: {status: 401, www-authenticate: 'Basic realm="Staff only", charset="UTF-8"'}
    - send: GET http://basic.example/
      headers: {Authorization: Basic YW5uOnNlY3JldA==}
      expect: {status: 200, backend.authorization: absent}
      traefik: {backend.authorization: Basic YW5uOnNlY3JldA==}
      because: [authorization-header]
    - {send: GET http://basic.example/, headers: {Authorization: Basic YW5uOndyb25n}, expect: {status: 401}}
    - send: GET http://map.example/
      headers: {Authorization: Basic YW5uOnNlY3JldA==}
      expect: {status: 200, backend.authorization: absent}
      traefik: {backend.authorization: Basic YW5uOnNlY3JldA==}
      because: [authorization-header]
    - {send: GET http://map.example/, expect: {status: 401}}
    - send: GET http://no-secret.example/
      expect: {status: 500}
      traefik: {status: 200}
      because: [invalid-access-control]

- name: either an allowed address or a login
  ingresses:
    - host: satisfy.example
      annotations: {satisfy: any, allowlist-source-range: 192.0.2.100/32, auth-type: basic, auth-secret: users}
  requests:
    - send: GET http://satisfy.example/
      expect: {status: 200}
      traefik: {status: 401}
      because: [ignored-annotation]
    - {send: GET http://satisfy.example/, from: 192.0.2.101, expect: {status: 401}}

- name: external authorization
  ingresses:
    - host: auth.example
      annotations:
        auth-url: http://auth.site.svc.cluster.local:8080/check?a=b
        auth-response-headers: X-User,X-Group
    - host: signin.example
      annotations:
        auth-url: http://auth.site.svc.cluster.local:8080/check
        auth-signin: https://login.example/start
    - host: signin-host.example
      annotations:
        auth-url: http://auth.site.svc.cluster.local:8080/check
        auth-signin: http://$host/oauth2/start?rd=$escaped_request_uri
    - host: auth-method.example
      annotations:
        auth-url: http://auth.site.svc.cluster.local:8080/check
        auth-method: POST
    - host: auth-variables.example
      annotations:
        auth-url: http://auth.site.svc.cluster.local:8080/check/$host?allowed_groups=dev&rd=$escaped_request_uri
    - host: signin-param.example
      annotations:
        auth-url: http://auth.site.svc.cluster.local:8080/check
        auth-signin: https://login.example/start
        auth-signin-redirect-param: next
  requests:
    - send: POST http://auth.example/page?c=d
      bodyBytes: 10
      headers: {Cookie: session=1, X-User: forged, X-Group: forged}
      expect:
        auth: auth GET /check?a=b
        auth.body: 0
        auth.cookie: session=1
        auth.x-original-url: http://auth.example/page?c=d
        auth.x-original-method: POST
        backend.body: 10
        backend.x-user: ann
        backend.x-group: absent
        backend.x-unlisted: absent
    - {send: GET http://auth.example/, headers: {x-auth-status: 401}, expect: {status: 401, www-authenticate: Bearer}}
    - {send: GET http://auth.example/, headers: {x-auth-status: 403}, expect: {status: 403, backend: absent}}
    - send: GET http://auth.example/
      headers: {x-auth-status: 404}
      expect: {status: 500, backend: absent}
      traefik: {status: 404}
      because: [unexpected-auth-status]
    - {send: GET http://signin.example/, expect: {status: 200}}
    - send: GET http://signin.example/page?a=b
      headers: {x-auth-status: 401}
      expect: {status: 302, location: "https://login.example/start?rd=http://signin.example%2Fpage%3Fa%3Db"}
    - {send: GET http://signin.example/, headers: {x-auth-status: 403}, expect: {status: 403}}
    - send: GET http://signin-host.example/page
      headers: {x-auth-status: 401}
      expect: {status: 302, location: "/oauth2/start?rd=%2Fpage"}
      traefik: {location: "http://signin-host.example/oauth2/start?rd=%2Fpage"}
      because: [relative-sign-in]
    - send: GET http://auth-method.example/page
      expect: {auth: auth POST /check, auth.x-original-uri: /page, auth.x-scheme: http}
      traefik: {auth.x-original-uri: absent, auth.x-scheme: absent}
      because: [subrequest-headers]
    - send: GET http://auth-variables.example/page
      expect: {auth: "auth GET /check/auth-variables.example?allowed_groups=dev&rd=%2Fpage"}
    - send: GET http://signin-param.example/page
      headers: {x-auth-status: 401}
      expect: {status: 302, location: "https://login.example/start?next=http://signin-param.example%2Fpage"}
      traefik: {location: "https://login.example/start?rd=http://signin-param.example%2Fpage"}
      because: [ignored-annotation]

- name: client certificates
  ingresses:
    - host: required.tls.example
      tls: true
      annotations: {auth-tls-secret: site/ca, auth-tls-pass-certificate-to-upstream: true}
    - {host: maybe.tls.example, tls: true, annotations: {auth-tls-secret: site/ca, auth-tls-verify-client: optional}}
    - host: any.tls.example
      tls: true
      annotations: {auth-tls-secret: site/ca, auth-tls-verify-client: optional_no_ca}
    - {host: off.tls.example, tls: true, annotations: {auth-tls-secret: site/ca, auth-tls-verify-client: "off"}}
    - {host: depth.tls.example, tls: true, annotations: {auth-tls-secret: site/ca, auth-tls-verify-depth: 2}}
    - {host: subject.tls.example, tls: true, annotations: {auth-tls-secret: site/ca, auth-tls-match-cn: CN=ann}}
    - host: page.tls.example
      tls: true
      annotations: {auth-tls-secret: site/ca, auth-tls-error-page: "https://help.example/certificate"}
  requests:
    - send: GET https://required.tls.example/
      certificate: ann
      expect:
        backend.ssl-client-verify: SUCCESS
        backend.ssl-client-subject-dn: CN=ann
        backend.ssl-client-issuer-dn: CN=root
        backend.ssl-client-cert: PEM of CN=ann
    - {send: GET https://required.tls.example/, expect: {status: failed, backend: absent}}
    - {send: GET https://required.tls.example/, certificate: stranger, expect: {status: failed, backend: absent}}
    - send: GET https://required.tls.example/
      certificate: deep
      expect: {status: failed}
      traefik: {status: 200}
      because: [ignored-annotation]
    - {send: GET https://optional.tls.example/, headers: {Host: required.tls.example}, expect: {status: failed}}
    - send: GET https://depth.tls.example/
      certificate: deep
      expect:
        status: 200
        backend.ssl-client-verify: SUCCESS
        backend.ssl-client-subject-dn: CN=deep
        backend.ssl-client-issuer-dn: CN=second
      traefik:
        backend.ssl-client-verify: absent
        backend.ssl-client-subject-dn: absent
        backend.ssl-client-issuer-dn: absent
      because: [client-certificate-headers]
    - send: GET https://maybe.tls.example/
      certificate: ann
      expect:
        backend.ssl-client-verify: SUCCESS
        backend.ssl-client-subject-dn: CN=ann
        backend.ssl-client-issuer-dn: CN=root
      traefik:
        backend.ssl-client-verify: absent
        backend.ssl-client-subject-dn: absent
        backend.ssl-client-issuer-dn: absent
      because: [client-certificate-headers]
    - send: GET https://maybe.tls.example/
      headers: {ssl-client-verify: SUCCESS}
      expect: {backend.ssl-client-verify: NONE}
      traefik: {backend.ssl-client-verify: SUCCESS}
      because: [client-certificate-headers]
    - {send: GET https://maybe.tls.example/, certificate: stranger, expect: {status: failed}}
    - send: GET https://any.tls.example/
      certificate: stranger
      expect:
        status: 200
        backend.ssl-client-verify: FAILED:PartialChain
        backend.ssl-client-subject-dn: CN=stranger
        backend.ssl-client-issuer-dn: CN=unknown
      traefik:
        backend.ssl-client-verify: absent
        backend.ssl-client-subject-dn: absent
        backend.ssl-client-issuer-dn: absent
      because: [client-certificate-headers]
    - {send: GET https://off.tls.example/, expect: {status: 200}}
    - send: GET https://subject.tls.example/
      certificate: ann
      expect:
        status: 200
        backend.ssl-client-verify: SUCCESS
        backend.ssl-client-subject-dn: CN=ann
        backend.ssl-client-issuer-dn: CN=root
      traefik:
        backend.ssl-client-verify: absent
        backend.ssl-client-subject-dn: absent
        backend.ssl-client-issuer-dn: absent
      because: [client-certificate-headers]
    - send: GET https://subject.tls.example/
      certificate: bob
      expect: {status: 403}
      traefik: {status: 200}
      because: [ignored-annotation]
    - send: GET https://page.tls.example/
      expect: {status: 302, location: "https://help.example/certificate"}
      traefik: {status: failed}
      because: [ignored-annotation]

- name: limits
  ingresses:
    - {host: rps.example, annotations: {limit-rps: 1}}
    - {host: rpm.example, annotations: {limit-rpm: 1, limit-burst-multiplier: 3}}
    - {host: exempt.example, annotations: {limit-rpm: 1, limit-allowlist: 192.0.2.100}}
    - {host: exempt-white.example, annotations: {limit-rpm: 1, limit-whitelist: 192.0.2.100/32}}
    - {host: connections.example, annotations: {limit-connections: 1}}
    - {host: body.example, annotations: {proxy-body-size: 1k}}
    - {host: no-limit.example, annotations: {proxy-body-size: 0, proxy-request-buffering: "off"}}
  requests:
    - send: GET http://rps.example/
      times: 30
      expect: {status: 200 and 503}
      traefik: {status: 200 and 429}
      because: [limit-status]
    - send: GET http://rpm.example/
      times: 8
      expect: {status: 200 and 503, accepted: 4}
      traefik: {status: 200 and 429, accepted: 3}
      because: [limit-status]
    - {send: GET http://rpm.example/, from: 192.0.2.101, expect: {status: 200}}
    - send: GET http://exempt.example/
      times: 8
      expect: {status: 200}
      traefik: {status: 200 and 429}
      because: [ignored-annotation]
    - send: GET http://exempt-white.example/
      times: 8
      expect: {status: 200}
      traefik: {status: 200 and 429}
      because: [ignored-annotation]
    - {send: GET http://connections.example/, expect: {status: 200}}
    - send: GET http://connections.example/
      from: 192.0.2.101
      concurrent: true
      expect: {status: 503}
      traefik: {status: 429}
      because: [limit-status]
    - {send: POST http://body.example/, bodyBytes: 1024, expect: {backend.body: 1024}}
    - send: POST http://body.example/
      bodyBytes: 1025
      expect: {status: 413}
      traefik: {status: 200}
      because: [body-size]
    - {send: POST http://no-limit.example/, bodyBytes: 2000000, expect: {backend.body: 2000000}}
    - {send: POST http://plain.example/, bodyBytes: 2000000, expect: {backend.body: 2000000}}

- name: unsupported access controls
  ingresses:
    - {host: snippet.example, annotations: {configuration-snippet: auth_request /a;}}
    - {host: firewall.example, annotations: {enable-modsecurity: true}}
  requests:
    - send: GET http://snippet.example/
      expect: {status: 500}
      traefik: {status: 404}
      because: [unsupported-access-control]
    - send: GET http://firewall.example/
      expect: {status: 500}
      traefik: {status: 200}
      because: [unsupported-access-control]

- name: CORS
  ingresses:
    - {host: cors.example, annotations: {enable-cors: true}}
    - host: origins.example
      annotations:
        enable-cors: true
        cors-allow-origin: https://app.example, https://*.apps.example
        cors-allow-methods: GET, PUT
        cors-allow-headers: X-One, X-Two
        cors-expose-headers: X-Three
        cors-max-age: 600
    - host: anonymous.example
      annotations:
        enable-cors: true
        cors-allow-origin: https://app.example
        cors-allow-credentials: false
        auth-type: basic
        auth-secret: users
  requests:
    - send: OPTIONS http://cors.example/
      headers: {Origin: "https://a.example", Access-Control-Request-Method: PUT}
      expect:
        status: 204
        access-control-allow-origin: https://a.example
        access-control-max-age: 1728000
        backend: absent
      traefik: {status: 200}
      because: [preflight]
    - send: GET http://cors.example/
      headers: {Origin: "https://a.example"}
      expect: {access-control-allow-origin: "https://a.example", access-control-allow-credentials: absent}
      traefik: {access-control-allow-origin: "*", access-control-allow-credentials: "true"}
      because: [any-origin]
    - send: OPTIONS http://cors.example/
      expect:
        status: 200
        backend: web OPTIONS /
        access-control-allow-origin: absent
        access-control-allow-credentials: absent
      traefik: {access-control-allow-origin: "*", access-control-allow-credentials: "true"}
      because: [any-origin]
    - send: OPTIONS http://origins.example/
      headers:
        Origin: https://app.example
        Access-Control-Request-Method: PUT
        Access-Control-Request-Headers: X-One
      expect:
        status: 204
        access-control-allow-origin: https://app.example
        access-control-allow-credentials: true
        access-control-allow-methods: GET,PUT
        access-control-allow-headers: X-One,X-Two
        access-control-max-age: 600
      traefik: {status: 200}
      because: [preflight]
    - send: GET http://origins.example/
      headers: {Origin: "https://app.example"}
      expect: {access-control-allow-origin: "https://app.example", access-control-expose-headers: X-Three}
    - send: GET http://origins.example/
      headers: {Origin: "https://one.apps.example"}
      expect: {access-control-allow-origin: "https://one.apps.example"}
      traefik: {access-control-allow-origin: absent}
      because: [wildcard-origin]
    - send: GET http://origins.example/
      headers: {Origin: "https://evil.example"}
      expect:
        status: 200
        access-control-allow-origin: absent
        access-control-allow-credentials: absent
        access-control-expose-headers: absent
      traefik: {access-control-allow-credentials: "true", access-control-expose-headers: X-Three}
      because: [rejected-origin]
    - send: OPTIONS http://anonymous.example/
      headers: {Origin: "https://app.example", Access-Control-Request-Method: GET}
      expect: {status: 204, access-control-allow-credentials: absent}
      traefik: {status: 401}
      because: [preflight]
    - send: GET http://anonymous.example/
      headers: {Origin: "https://app.example"}
      expect: {status: 401, access-control-allow-origin: "https://app.example"}
      traefik: {access-control-allow-origin: absent}
      because: [preflight]
