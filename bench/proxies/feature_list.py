"""Describes each feature for Clarion and for nginx, so that both do the same work."""

from dataclasses import dataclass, field

from testcluster.layout import STATE

from .products import BACKEND_IP, BACKEND_PORT

# The backend's port for each Service other than "web".
BACKEND_PORTS = {"tls": 8443, "grpc": 8444}
USERS_FILE = STATE / "users"
UPLOAD_FILE = STATE / "upload"
# The user is ann, and the password is "password".
USERS = "ann:{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g=\n"

_PASS = "proxy_pass http://web;"
_DENIALS = "".join(f"location ~ ^/{name}/ {{ deny all; }}" for name in ["build", "config", "data", "lib", "tests"])
_EXPRESSIONS = [f"/api/service-{index:02}/v[0-9]+/" for index in range(100)]
_SUBSTITUTION = "sub_filter </body> <p>test</p></body>;"
_HEADERS = "add_header X-Frame-Options DENY; add_header X-Robots-Tag none; add_header Referrer-Policy no-referrer;"
_CORS = {"Allow-Origin": "*", "Allow-Credentials": "true", "Allow-Methods": "GET, PUT, POST, DELETE, PATCH, OPTIONS",
         "Allow-Headers": "DNT,Keep-Alive,User-Agent,X-Requested-With,Content-Type,Range,Authorization",
         "Max-Age": "1728000"}


@dataclass(frozen=True)
class Feature:
    """A site in both proxies, and the requests for it."""

    # The annotations of the Ingress, without ingress-nginx's prefix.
    annotations: dict[str, str] = field(default_factory=dict)
    policy: dict[str, object] | None = None
    paths: list[str] = field(default_factory=lambda: ["/"])
    service: str = "web"
    # The content of nginx's server block.
    server: str = f"location / {{ {_PASS} }}"
    target: str = "/small"
    # Further options of h2load.
    options: list[str] = field(default_factory=list)
    # The listener: http, h2, tcp or udp.
    listener: str = "http"
    # The size of a load that is not limited by time. h2load never ends a timed load in which it must reconnect.
    request_count: int | None = None


def _create_location(directives: str, proxy_pass: str = _PASS) -> str:
    return f"location / {{ {directives} {proxy_pass} }}"


_TLS_SERVER = _create_location("", "proxy_pass https://tls;")
FEATURES = {
    "Plain request": Feature(),
    "Timeouts of a migrated class": Feature({f"proxy-{name}-timeout": "60" for name in ["connect", "read", "send"]}),
    "Access log": Feature({"enable-access-log": "true"}, server=_create_location("access_log /dev/stdout;")),
    "Rewrite": Feature(
        {"rewrite-target": "/$2"}, paths=["/api(/|$)(.*)"], target="/api/small",
        server=f'location ~* "^/api(/|$)(.*)" {{ rewrite "(?i)/api(/|$)(.*)" /$2 break; {_PASS} }}'),
    "Rate limit and CORS": Feature(
        {"limit-rps": "1000000", "enable-cors": "true"}, options=["--header=origin: https://a.example"],
        server=_create_location("limit_req zone=clients burst=5000000 nodelay;" + "".join(
            f'add_header Access-Control-{name} "{value}";' for name, value in _CORS.items()))),
    "Allow list and connection limit": Feature(
        {"allowlist-source-range": "10.0.0.0/8,127.0.0.0/8", "limit-connections": "1000"},
        server=_create_location("allow 10.0.0.0/8; allow 127.0.0.0/8; deny all; limit_conn requests 1000;")),
    "3 added response headers": Feature({"configuration-snippet": _HEADERS}, server=_create_location(_HEADERS)),
    "Consistent hashing": Feature(
        {"upstream-hash-by": "$request_uri"}, server=_create_location("", "proxy_pass http://hashed;")),
    "New sticky cookie": Feature(
        {"affinity": "cookie"}, server=_create_location('add_header Set-Cookie "route=$request_id; Path=/";')),
    "5 denied locations": Feature({"server-snippet": _DENIALS}, server=_DENIALS + _create_location("")),
    "100 regular expression paths": Feature(
        {"use-regex": "true"}, paths=_EXPRESSIONS, target="/api/service-50/v1/small",
        server="".join(f'location ~* "^{path}" {{ {_PASS} }}' for path in _EXPRESSIONS)),
    "Basic authentication": Feature(
        {"auth-type": "basic", "auth-secret": "users"}, options=["--header=authorization: Basic YW5uOnBhc3N3b3Jk"],
        server=_create_location(f"auth_basic site; auth_basic_user_file {USERS_FILE};")),
    "auth-url": Feature(
        {"auth-url": "http://web.default.svc.cluster.local/allow"},
        server=_create_location("auth_request /auth;") + "location = /auth { internal; proxy_pass http://web/allow; }"),
    "gzip of 30 KB": Feature(
        policy={"compression": {}}, target="/page.html", options=["--header=accept-encoding: gzip"],
        server=_create_location("gzip on; gzip_comp_level 1;")),
    "sub_filter in 30 KB": Feature(
        {"configuration-snippet": _SUBSTITUTION}, target="/page.html", server=_create_location(_SUBSTITUTION)),
    "POST of 10 KB": Feature(options=[f"--data={UPLOAD_FILE}"]),
    "New cleartext connection": Feature(options=["--header=connection: close"], request_count=4_000),
    "gRPC backend": Feature(
        {"backend-protocol": "GRPC"}, service="grpc", listener="h2",
        server=_create_location("", "grpc_pass grpc://grpc;")),
    "HTTPS backend": Feature({"backend-protocol": "HTTPS"}, service="tls", server=_TLS_SERVER),
    "New connection to an HTTPS backend": Feature(
        {"backend-protocol": "HTTPS"}, service="tls", server=_TLS_SERVER, target="/close", request_count=500),
    "1 MB through a TCP port": Feature(listener="tcp", target="/large"),
    "Datagram and reply through a UDP port": Feature(listener="udp"),
}

_KEEPALIVE = "keepalive 128; keepalive_requests 1000000000;"
UPSTREAMS = f"upstream hashed {{ hash $request_uri consistent; server {BACKEND_IP}:{BACKEND_PORT}; {_KEEPALIVE} }}"
UPSTREAMS += "".join(f"upstream {name} {{ server {BACKEND_IP}:{port}; {_KEEPALIVE} }}"
                     for name, port in {"web": BACKEND_PORT, **BACKEND_PORTS}.items())
