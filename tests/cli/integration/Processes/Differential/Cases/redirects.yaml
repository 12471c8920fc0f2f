- name: HTTPS
  ingresses:
    - {host: default.tls.example, tls: true}
    - {host: default.tls.example, paths: [Prefix /neighbor second]}
    - {host: optional.tls.example, tls: true, annotations: {ssl-redirect: false}}
    - {host: forced.example, annotations: {force-ssl-redirect: true}}
    - {host: cleartext.example, annotations: {ssl-redirect: true}}
  requests:
    - send: GET https://default.tls.example/a
      expect: {backend: web GET /a, certificate: CN=site, backend.x-forwarded-proto: https}
    - {send: GET https://default.tls.example/a, http2: true, expect: {backend: web GET /a}}
    - send: GET http://default.tls.example/a?b=c
      expect: {status: 308, location: "https://default.tls.example/a?b=c"}
    - {send: POST http://default.tls.example/a/, expect: {status: 308, location: "https://default.tls.example/a/"}}
    - send: GET http://default.tls.example/neighbor
      expect: {status: 308}
      traefik: {status: 200}
      because: [host-wide-redirect]
    - {send: GET https://default.tls.example/neighbor, expect: {backend: second GET /neighbor}}
    - {send: GET http://optional.tls.example/, expect: {backend: web GET /}}
    - {send: GET http://forced.example/a, expect: {status: 308, location: "https://forced.example/a"}}
    - {send: GET http://cleartext.example/, expect: {backend: web GET /}}
    - send: GET https://cleartext.example/
      expect: {status: failed}
      traefik: {status: 200}
      because: [no-default-certificate]

- name: ACME challenges
  ingresses:
    - {host: acme.tls.example, tls: true}
    - {host: acme.tls.example, paths: [ImplementationSpecific /.well-known/acme-challenge/token second]}
  requests:
    - send: GET http://acme.tls.example/.well-known/acme-challenge/token
      expect: {backend: second GET /.well-known/acme-challenge/token}
    - send: GET http://acme.tls.example/.well-known/acme-challenge/other
      expect: {status: 200}
      traefik: {status: 308}
      because: [acme-challenge]

- name: application root
  ingresses:
    - {host: app-root.example, annotations: {app-root: /app}}
  requests:
    - {send: GET http://app-root.example/, expect: {status: 302, location: "http://app-root.example/app"}}
    - {send: "GET http://app-root.example/?a=b", expect: {status: 302, location: "http://app-root.example/app"}}
    - {send: GET http://app-root.example/a, expect: {backend: web GET /a}}

- name: site without an access log
  ingresses:
    - {host: unlogged.example, annotations: {enable-access-log: "false"}}
  requests:
    - {send: GET http://unlogged.example/a, expect: {backend: web GET /a}}

- name: fixed redirects
  ingresses:
    - {host: permanent.example, annotations: {permanent-redirect: "https://new.example/a"}}
    - host: permanent-code.example
      annotations: {permanent-redirect: "https://new.example$request_uri", permanent-redirect-code: 308}
    - {host: temporal.example, annotations: {temporal-redirect: "https://new.example/b"}}
    - host: temporal-code.example
      annotations:
        temporal-redirect: https://new.example/b
        temporal-redirect-code: 307
        permanent-redirect: https://new.example/a
  requests:
    - {send: "GET http://permanent.example/x?y", expect: {status: 301, location: "https://new.example/a"}}
    - {send: POST http://permanent.example/x, expect: {status: 301, location: "https://new.example/a"}}
    - send: GET http://permanent-code.example/x?y
      expect: {status: 308, location: "https://new.example/x?y"}
      traefik: {location: "https://new.example"}
      because: [request-uri]
    - {send: GET http://temporal.example/x, expect: {status: 302, location: "https://new.example/b"}}
    - {send: GET http://temporal-code.example/x, expect: {status: 307, location: "https://new.example/b"}}

- name: www
  ingresses:
    - {host: bare.example, annotations: {from-to-www-redirect: true}}
    - {host: www.full.example, annotations: {from-to-www-redirect: true}}
    - {host: taken.example, annotations: {from-to-www-redirect: true}}
    - {host: www.taken.example, paths: [Prefix / second]}
  requests:
    - {send: "GET http://www.bare.example/a?b", expect: {status: 308, location: "http://bare.example/a?b"}}
    - {send: GET http://full.example/a, expect: {status: 308, location: "http://www.full.example/a"}}
    - {send: GET http://bare.example/, expect: {backend: web GET /}}
    - {send: GET http://www.taken.example/, expect: {backend: second GET /}}
