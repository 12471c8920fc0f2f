- name: forwarding
  ingresses:
    - {host: plain.example}
  requests:
    - send: GET http://plain.example/a/b?c=d&e=%2F
      expect: {status: 200, backend: "web GET /a/b?c=d&e=%2F", backend.host: plain.example}
    - {send: POST http://plain.example/form, bodyBytes: 100, expect: {backend: web POST /form, backend.body: 100}}
    - {send: GET http://plain.example/a%20b/c%2Fd, expect: {backend: web GET /a%20b/c%2Fd}}
    - {send: GET http://plain.example/, headers: {Host: "PLAIN.example:80"}, expect: {backend: web GET /}}
    - send: GET http://plain.example/
      headers: {X-Forwarded-For: 10.0.0.1, X-Real-IP: 10.0.0.1, X-Forwarded-Proto: https, X-Forwarded-Host: evil}
      expect:
        backend.x-forwarded-for: 192.0.2.100
        backend.x-real-ip: 192.0.2.100
        backend.x-forwarded-proto: http
        backend.x-forwarded-host: plain.example
    - {send: GET http://plain.example/, headers: {x-status: 500}, expect: {status: 500, body: backend}}
    - {send: GET http://unknown.example/, expect: {status: 404}}

- name: path types
  ingresses:
    - host: paths.example
      paths:
        - Exact /exact web
        - Prefix /prefix web
        - Prefix /prefix/deep second
        - ImplementationSpecific /loose web
        - Prefix /empty empty
        - Prefix /missing missing
  requests:
    - {send: GET http://paths.example/exact, expect: {backend: web GET /exact}}
    - {send: GET http://paths.example/exact/, expect: {status: 404}}
    - {send: GET http://paths.example/EXACT, expect: {status: 404}}
    - {send: GET http://paths.example/prefix, expect: {backend: web GET /prefix}}
    - {send: GET http://paths.example/prefix/a, expect: {backend: web GET /prefix/a}}
    - {send: GET http://paths.example/prefixed, expect: {status: 404}}
    - {send: GET http://paths.example/prefix/deep/a, expect: {backend: second GET /prefix/deep/a}}
    - {send: GET http://paths.example/loose/a, expect: {backend: web GET /loose/a}}
    - {send: GET http://paths.example/loosely, expect: {status: 404}}
    - {send: GET http://paths.example/empty, expect: {status: 503}}
    - send: GET http://paths.example/missing
      expect: {status: 500}
      traefik: {status: 503}
      because: [missing-service]

- name: trailing slash
  ingresses:
    - host: slash.example
      paths:
        - Prefix / second
        - Exact /exact/ web
        - Prefix /prefix/ web
        - ImplementationSpecific /loose/ web
        - Exact /both/ web
        - Exact /both third
  requests:
    - send: GET http://slash.example/exact?a=b
      expect: {status: 301, location: "http://slash.example/exact/?a=b"}
      traefik: {status: 200}
      because: [trailing-slash]
    - send: GET http://slash.example/prefix
      expect: {status: 301, location: "http://slash.example/prefix/"}
      traefik: {status: 200}
      because: [trailing-slash]
    - send: GET http://slash.example/loose
      expect: {status: 301, location: "http://slash.example/loose/"}
      traefik: {status: 200}
      because: [trailing-slash]
    - {send: GET http://slash.example/prefix/, expect: {backend: web GET /prefix/}}
    - send: GET http://slash.example/both
      expect: {backend: third GET /both}
      traefik: {backend: second GET /both}
      because: [shared-stem]

- name: hosts
  ingresses:
    - {host: "*.wild.example"}
    - {host: exact.wild.example, paths: [Prefix / second]}
    - {host: aliased.example, annotations: {server-alias: "alias.example,plain.example"}, paths: [Prefix / second]}
  requests:
    - {send: GET http://a.wild.example/, expect: {backend: web GET /}}
    - {send: GET http://a.b.wild.example/, expect: {status: 404}}
    - {send: GET http://exact.wild.example/, expect: {backend: second GET /}}
    - {send: GET http://alias.example/, expect: {backend: second GET /, backend.host: alias.example}}
    - {send: GET http://plain.example/not-an-alias, expect: {backend: web GET /not-an-alias}}

- name: regular expressions
  ingresses:
    - host: regex.example
      annotations: {use-regex: true}
      paths:
        - ImplementationSpecific /item/[0-9]+ web
        - ImplementationSpecific /item/[0-9]+/parts second
        - ImplementationSpecific /end$ web
    - {host: regex.example, paths: [Exact /exact second, Prefix /prefix second]}
    - {host: regex.example, namespace: other, paths: [Exact /foreign third]}
  requests:
    - {send: GET http://regex.example/item/12, expect: {backend: web GET /item/12}}
    - {send: GET http://regex.example/ITEM/12abc, expect: {backend: web GET /ITEM/12abc}}
    - {send: GET http://regex.example/item/12/parts, expect: {backend: second GET /item/12/parts}}
    - {send: GET http://regex.example/item/x, expect: {status: 404}}
    - {send: GET http://regex.example/a/item/12, expect: {status: 404}}
    - {send: "GET http://regex.example/end?a", expect: {backend: "web GET /end?a"}}
    - {send: GET http://regex.example/ending, expect: {status: 404}}
    - send: GET http://regex.example/EXACTLY
      expect: {backend: second GET /EXACTLY, status: 200}
      traefik: {status: 404}
      because: [exact-on-regex-host]
    - {send: GET http://regex.example/PREFIX/a, expect: {backend: second GET /PREFIX/a}}
    - {send: GET http://regex.example/foreign, expect: {backend: third GET /foreign}}
    - send: GET http://regex.example/FOREIGNER
      expect: {backend: third GET /FOREIGNER, status: 200}
      traefik: {status: 404}
      because: [exact-on-regex-host]

- name: rewrites
  ingresses:
    - host: rewrite.example
      annotations: {use-regex: true, rewrite-target: /$2, x-forwarded-prefix: /app}
      paths: [ImplementationSpecific /app(/|$)(.*) web]
    - {host: fixed.example, annotations: {rewrite-target: /new}, paths: [Prefix /old web]}
    - {host: fixed.example, paths: [Exact /neighbor second]}
    - {host: implied.example, annotations: {rewrite-target: /v2/$1}, paths: [ImplementationSpecific /v1/(.*) web]}
    - {host: root.example, annotations: {rewrite-target: /}}
    - host: query.example
      annotations: {use-regex: true, rewrite-target: "/index?page=$1"}
      paths: [ImplementationSpecific /(.*) web]
    - host: away.example
      annotations: {use-regex: true, rewrite-target: "https://new.example/$1"}
      paths: [ImplementationSpecific /(.*) web]
  requests:
    - send: GET http://rewrite.example/app/a/b?c=d
      expect: {backend: "web GET /a/b?c=d", backend.x-forwarded-prefix: /app}
    - {send: GET http://rewrite.example/app, expect: {backend: web GET /}}
    - {send: GET http://rewrite.example/APP/Case, expect: {backend: web GET /Case}}
    - {send: GET http://rewrite.example/app/a%20b, expect: {backend: web GET /a%20b}}
    - {send: GET http://rewrite.example/apple, expect: {status: 404}}
    - {send: GET http://fixed.example/old, expect: {backend: web GET /new}}
    - send: GET http://fixed.example/old/a
      expect: {backend: web GET /new}
      traefik: {backend: web GET /new/a}
      because: [rewrite-replacement]
    - send: GET http://fixed.example/NEIGHBORS
      expect: {backend: second GET /NEIGHBORS, status: 200}
      traefik: {status: 404}
      because: [exact-on-regex-host]
    - {send: GET http://implied.example/v1/a, expect: {backend: web GET /v2/a}}
    - {send: GET http://root.example/a/b, expect: {backend: web GET /a/b}}
    - send: GET http://query.example/a?b=c
      expect: {backend: "web GET /index?page=a&b=c"}
      traefik: {backend: "web GET /index%3Fpage=a?b=c"}
      because: [rewrite-replacement]
    - {send: GET http://away.example/a, expect: {status: 302, location: "https://new.example/a"}}
    - {send: "GET http://away.example/a?b=c", expect: {status: 302, location: "https://new.example/a?b=c"}}
