- name: protocols
  ingresses:
    - {host: vhost.example, annotations: {upstream-vhost: internal.example}}
    - {host: https.example, annotations: {backend-protocol: HTTPS}, paths: [Prefix / secure]}
    - {host: grpc.tls.example, tls: true, annotations: {backend-protocol: GRPC}, paths: [Prefix / grpc]}
    - {host: grpcs.tls.example, tls: true, annotations: {backend-protocol: GRPCS}, paths: [Prefix / secure]}
    - {host: passthrough.example, annotations: {ssl-passthrough: true}, paths: [Prefix / secure]}
  requests:
    - {send: GET http://vhost.example/, expect: {backend.host: internal.example}}
    - send: GET http://https.example/
      expect: {backend.protocol: https HTTP/1.1, grpc-status: absent}
      traefik: {backend.protocol: https HTTP/2, grpc-status: 0}
      because: [https-version]
    - send: POST https://grpc.tls.example/shop.Cart/Add
      http2: true
      bodyBytes: 5
      headers: {Content-Type: application/grpc, TE: trailers}
      expect: {backend.protocol: http HTTP/2, grpc-status: 0}
    - send: POST https://grpcs.tls.example/shop.Cart/Add
      http2: true
      bodyBytes: 5
      headers: {Content-Type: application/grpc, TE: trailers}
      expect: {backend.protocol: https HTTP/2, grpc-status: 0}
    - send: GET https://passthrough.example/
      expect: {certificate: CN=backend, backend.sni: passthrough.example, backend.x-forwarded-for: absent}

- name: redirects of the backend
  ingresses:
    - host: moved.example
      annotations: {proxy-redirect-from: "http://inner/", proxy-redirect-to: "https://moved.example/app/"}
  requests:
    - send: GET http://moved.example/
      headers: {x-status: 302, x-location: "http://inner/login"}
      expect: {status: 302, location: "https://moved.example/app/login"}
      traefik: {location: "http://inner/login"}
      because: [ignored-annotation]

- name: backend TLS
  ingresses:
    - host: verified.example
      paths: [Prefix / secure]
      annotations:
        backend-protocol: HTTPS
        proxy-ssl-secret: site/proxy
        proxy-ssl-verify: "on"
        proxy-ssl-name: backend.internal
        proxy-ssl-server-name: "on"
    - host: wrong-name.example
      paths: [Prefix / secure]
      annotations:
        backend-protocol: HTTPS
        proxy-ssl-secret: site/proxy
        proxy-ssl-verify: "on"
        proxy-ssl-name: wrong.internal
        proxy-ssl-server-name: "on"
    - host: wrong-ca.example
      paths: [Prefix / secure]
      annotations:
        backend-protocol: HTTPS
        proxy-ssl-secret: site/unknown-ca
        proxy-ssl-verify: "on"
        proxy-ssl-name: backend.internal
        proxy-ssl-server-name: "on"
    - host: unverified.example
      paths: [Prefix / secure]
      annotations: {backend-protocol: HTTPS, proxy-ssl-secret: site/unknown-ca}
    - host: shallow.example
      paths: [Prefix / deep]
      annotations:
        backend-protocol: HTTPS
        proxy-ssl-secret: site/proxy
        proxy-ssl-verify: "on"
        proxy-ssl-name: deep.internal
        proxy-ssl-server-name: "on"
    - host: deep.example
      paths: [Prefix / deep]
      annotations:
        backend-protocol: HTTPS
        proxy-ssl-secret: site/proxy
        proxy-ssl-verify: "on"
        proxy-ssl-name: deep.internal
        proxy-ssl-server-name: "on"
        proxy-ssl-verify-depth: 2
    - host: version.example
      paths: [Prefix / tls12]
      annotations: {backend-protocol: HTTPS, proxy-ssl-secret: site/proxy, proxy-ssl-protocols: TLSv1.3}
    # The backend's certificate has an ECDSA key.
    - host: ciphers.example
      paths: [Prefix / tls12]
      annotations:
        backend-protocol: HTTPS
        proxy-ssl-secret: site/proxy
        proxy-ssl-ciphers: ECDHE-RSA-AES128-GCM-SHA256
  requests:
    - send: GET http://verified.example/
      expect:
        status: 200
        backend.certificate: CN=proxy
        backend.sni: backend.internal
        backend.protocol: https HTTP/1.1
        grpc-status: absent
      traefik: {backend.protocol: https HTTP/2, grpc-status: 0}
      because: [https-version]
    - send: GET http://wrong-name.example/
      expect: {status: 502}
      traefik: {status: 500}
      because: [backend-verification]
    - send: GET http://wrong-ca.example/
      expect: {status: 502}
      traefik: {status: 500}
      because: [backend-verification]
    - send: GET http://unverified.example/
      expect: {status: 200, backend.certificate: CN=proxy, backend.protocol: https HTTP/1.1, grpc-status: absent}
      traefik: {backend.protocol: https HTTP/2, grpc-status: 0}
      because: [https-version]
    - send: GET http://shallow.example/
      expect: {status: 502}
      traefik: {status: 200}
      because: [ignored-annotation]
    - send: GET http://deep.example/
      expect: {status: 200, backend.protocol: https HTTP/1.1, grpc-status: absent}
      traefik: {backend.protocol: https HTTP/2, grpc-status: 0}
      because: [https-version]
    - send: GET http://ciphers.example/
      expect: {status: 502}
      traefik: {status: 200}
      because: [ignored-annotation]
    - send: GET http://version.example/
      expect: {status: 502}
      traefik: {status: 200}
      because: [ignored-annotation]

# Traefik would repeat each timeout three times without proxy-next-upstream.
- name: timeouts
  ingresses:
    - host: connect.example
      annotations: {proxy-connect-timeout: 1, proxy-next-upstream: "off"}
      paths: [Prefix / silent]
    - {host: read.example, annotations: {proxy-read-timeout: 1, proxy-next-upstream: "off"}}
    - {host: trickle.example, annotations: {proxy-read-timeout: 3, proxy-next-upstream-tries: 1}}
    - host: send.tls.example
      tls: true
      annotations: {proxy-send-timeout: 1, proxy-body-size: 0, proxy-next-upstream: "off"}
  requests:
    - {send: GET http://connect.example/, expect: {status: 504}}
    - {send: GET http://read.example/, headers: {x-action: stall}, expect: {status: 504}}
    - {send: GET http://trickle.example/, headers: {x-action: trickle}, expect: {body: ..............backend}}
    - send: POST https://send.tls.example/
      http2: true
      bodyBytes: 50000000
      headers: {x-action: stall}
      expect: {status: 504}

- name: error pages
  ingresses:
    - {host: errors.example, annotations: {custom-http-errors: "404,503", default-backend: errors}}
    - {host: fallback.example, annotations: {default-backend: second}, paths: [Prefix /app empty]}
  requests:
    - send: GET http://errors.example/a?b
      headers: {x-status: 404, Accept: application/json}
      expect:
        status: 404
        body: backend error page
        errors: errors GET /
        errors.x-code: 404
        errors.x-format: application/json
        errors.x-original-uri: /a?b
        errors.x-namespace: site
        errors.x-service-name: web
        errors.x-namespaces: absent
        errors.x-forwarded-for: 192.0.2.100
      traefik: {errors.x-namespace: absent, errors.x-namespaces: site, errors.x-forwarded-for: absent}
      because: [error-page-namespace]
    - {send: GET http://errors.example/, headers: {x-status: 500}, expect: {status: 500, errors: absent}}
    - {send: GET http://fallback.example/app/a, expect: {backend: second GET /app/a}}

- name: affinity
  ingresses:
    - {host: spread.example, paths: [Prefix / pool]}
    - {host: sticky.example, annotations: {affinity: cookie}, paths: [Prefix /app pool]}
    - host: cookie.example
      paths: [Prefix / pool]
      annotations:
        affinity: cookie
        session-cookie-name: route
        session-cookie-path: /app
        session-cookie-domain: cookie.example
        session-cookie-samesite: Strict
        session-cookie-secure: true
        session-cookie-max-age: 600
    - {host: expires.example, annotations: {affinity: cookie, session-cookie-expires: 60}, paths: [Prefix / pool]}
    - {host: hash-uri.example, annotations: {upstream-hash-by: $request_uri}, paths: [Prefix / pool]}
    - {host: hash-header.example, annotations: {upstream-hash-by: $http_x_user}, paths: [Prefix / pool]}
    - {host: hash-client.example, annotations: {upstream-hash-by: $remote_addr}, paths: [Prefix / pool]}
  requests:
    - {send: GET http://spread.example/, times: 50, expect: {status: 200, endpoints: 3}}
    - {send: GET http://sticky.example/app, times: 10, expect: {status: 200, endpoints: 1}}
    - send: GET http://sticky.example/app
      expect: {set-cookie: INGRESSCOOKIE; httponly; path=/app}
      traefik: {set-cookie: INGRESSCOOKIE; httponly; path=/}
      because: [cookie-path]
    - send: GET http://cookie.example/
      expect: {set-cookie: route; domain=cookie.example; httponly; max-age=600; path=/app; samesite=strict; secure}
    - send: GET http://expires.example/
      expect: {set-cookie: INGRESSCOOKIE; httponly; max-age=60; path=/}
      traefik: {set-cookie: INGRESSCOOKIE; expires; httponly; path=/}
      because: [cookie-expires]
    - {send: GET http://hash-uri.example/a, times: 10, expect: {status: 200, endpoints: 1}}
    - {send: GET http://hash-header.example/, headers: {X-User: ann}, times: 10, expect: {status: 200, endpoints: 1}}
    - {send: GET http://hash-client.example/, times: 10, expect: {status: 200, endpoints: 1}}

- name: canaries
  ingresses:
    - {host: header.example, paths: [Prefix / main1], annotations: {upstream-vhost: main.example}}
    - host: header.example
      paths: [Prefix / canary1]
      annotations: {canary: true, canary-by-header: X-Canary, canary-by-cookie: beta}
    - {host: value.example, paths: [Prefix / main2]}
    - host: value.example
      paths: [Prefix / canary2]
      annotations: {canary: true, canary-by-header: X-Canary, canary-by-header-value: blue}
    - {host: pattern.example, paths: [Prefix / main3]}
    - host: pattern.example
      paths: [Prefix / canary3]
      annotations: {canary: true, canary-by-header: X-Canary, canary-by-header-pattern: "v[0-9]"}
    - {host: all.example, paths: [Prefix / main4]}
    - host: all.example
      paths: [Prefix / canary4]
      annotations: {canary: true, canary-weight: 100, canary-by-header: X-Canary, canary-by-cookie: beta}
    - {host: half.example, paths: [Prefix / main5]}
    - host: half.example
      paths: [Prefix / canary5]
      annotations: {canary: true, canary-weight: 100, canary-weight-total: 200}
    - {host: orphan.example, paths: [Prefix / canary6], annotations: {canary: true, canary-weight: 100}}
    - {host: foreign.example, paths: [Prefix / main6]}
    - host: foreign.example
      namespace: other
      paths: [Prefix / canary6]
      annotations: {canary: true, canary-weight: 100}
  requests:
    - {send: GET http://header.example/, times: 10, expect: {backend: main1 GET /}}
    - send: GET http://header.example/
      headers: {X-Canary: always}
      expect: {backend: canary1 GET /, backend.host: main.example}
    - {send: GET http://header.example/, headers: {X-Canary: other}, expect: {backend: main1 GET /}}
    - {send: GET http://header.example/, headers: {Cookie: a=b; beta=always}, expect: {backend: canary1 GET /}}
    - send: GET http://header.example/
      headers: {Cookie: beta=always, X-Canary: never}
      expect: {backend: main1 GET /}
    - send: GET http://header.example/
      headers: {Cookie: beta=never, X-Canary: always}
      expect: {backend: canary1 GET /}
    - {send: GET http://value.example/, headers: {X-Canary: blue}, expect: {backend: canary2 GET /}}
    - {send: GET http://value.example/, headers: {X-Canary: always}, expect: {backend: main2 GET /}}
    - {send: GET http://pattern.example/, headers: {X-Canary: app-v2-beta}, expect: {backend: canary3 GET /}}
    - {send: GET http://pattern.example/, headers: {X-Canary: vx}, expect: {backend: main3 GET /}}
    - {send: GET http://all.example/, times: 10, expect: {backend: canary4 GET /}}
    - {send: GET http://all.example/, headers: {X-Canary: never}, expect: {backend: main4 GET /}}
    - {send: GET http://all.example/, headers: {Cookie: beta=never}, expect: {backend: main4 GET /}}
    - {send: GET http://half.example/, times: 40, expect: {backend: canary5 GET / and main5 GET /}}
    - {send: GET http://orphan.example/, expect: {status: 404}}
    - send: GET http://foreign.example/
      expect: {backend: canary6 GET /}
      traefik: {backend: main6 GET /}
      because: [foreign-canary]
