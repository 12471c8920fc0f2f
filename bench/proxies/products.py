"""Starts the backend and the proxies. The proxies run one at a time, on the same ports."""

import base64
import os

from largecluster.api import NAMESPACE, SERVICES, SLICES
from testcluster.layout import ADMIN_KUBECONFIG, STATE, TOOLS, lan_ipv4
from testcluster.system import run, start_process, wait_until, write_file

# All processes share the network namespace of this host. Kubernetes rejects loopback addresses as endpoints.
HOST = "cp"
BACKEND_IP = lan_ipv4(HOST)
BACKEND_PORT = 8080
WEBSOCKET_PORT = 8090

# These are the ports that the gateway controller assigns to the first IngressClass.
HTTP_PORT = 20_000
HTTPS_PORT = 20_001

# The other proxies write no access log. Earlier builds, which can be the baseline, also accept this spelling.
NO_ACCESS_LOG = "--access-log=false"

SITE = "www.example.com"
CERTIFICATE = STATE / "site.pem"
KEY = STATE / "site.pem.key"
BODY_BYTES = {"/small": 100, "/large": 1_000_000}
STATUS = {"loadBalancer": {"ingress": [{"ip": "192.0.2.10"}]}}

# The headers that Clarion adds to a request, with their values in the syntax of nginx and of HAProxy.
_FORWARDED_HEADERS = [
    ("X-Forwarded-For", "$remote_addr", "%[src]"),
    ("X-Real-IP", "$remote_addr", "%[src]"),
    ("X-Forwarded-Host", "$http_host", "%[req.hdr(host)]"),
    ("X-Forwarded-Port", "$server_port", "%[dst_port]"),
    ("X-Forwarded-Proto", "$scheme", "%[ssl_fc,iif(https,http)]"),
]
# These stream bodies like the other proxies. By default, nginx would copy large ones to temporary files.
NGINX_PROXY_SETTINGS = """
    proxy_http_version 1.1;
    proxy_buffers 4 64k;
    proxy_max_temp_file_size 0;
    proxy_request_buffering off;
    client_body_buffer_size 64k;
    proxy_set_header Connection "";
    proxy_set_header Host $http_host;
    """ + "\n".join(f"proxy_set_header {name} {value};" for name, value, _ in _FORWARDED_HEADERS)
_UPGRADE = "proxy_http_version 1.1; proxy_set_header Upgrade websocket; proxy_set_header Connection upgrade;"
# The test cluster starts its processes with a higher GOGC, which is not Traefik's default.
_TRAEFIK = [
    "env", "GOGC=100", TOOLS / "traefik",
    "--global.checkNewVersion=false", "--serversTransport.maxIdleConnsPerHost=128",
    f"--entryPoints.http.address=:{HTTP_PORT}", f"--entryPoints.https.address=:{HTTPS_PORT}",
]


def start_backend(api):
    """Starts nginx as the endpoint of the Service "web", and creates the certificate of the site."""
    write_file(STATE / "www/large", "x" * BODY_BYTES["/large"])
    start_nginx_backend("backend", BACKEND_PORT)
    create_service(api, "web", BACKEND_PORT)
    run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", KEY,
        "-out", CERTIFICATE, "-subj", f"/CN={SITE}", "-addext", f"subjectAltName=DNS:{SITE}")
    api.create("/api/v1/namespaces/default/secrets", {
        "metadata": {"name": "site"}, "type": "kubernetes.io/tls",
        "stringData": {"tls.crt": CERTIFICATE.read_text(), "tls.key": KEY.read_text()}})


def create_policy(api, ingress, settings):
    target = {"group": "networking.k8s.io", "kind": "Ingress", "name": ingress}
    api.create("/apis/clarion-lb.dev/v1alpha1/namespaces/default/trafficpolicies", {
        "apiVersion": "clarion-lb.dev/v1alpha1", "kind": "TrafficPolicy", "metadata": {"name": ingress},
        "spec": {"targetRefs": [target], **settings}})


def create_service(api, name, port, protocol="TCP"):
    api.create(SERVICES, {"metadata": {"name": name}, "spec": {"ports": [{"port": 80, "protocol": protocol}]}})
    api.create(SLICES, {
        "metadata": {"name": name, "labels": {"kubernetes.io/service-name": name}},
        "addressType": "IPv4", "ports": [{"port": port, "protocol": protocol}],
        "endpoints": [{"addresses": [BACKEND_IP], "conditions": {"ready": True, "serving": True}}]})


def add_piped_log(command):
    """Turns the access log on. As in a pod, it goes to a pipe, whose reader runs on the cores of this process."""
    reader = f"taskset --cpu-list {','.join(map(str, os.sched_getaffinity(0)))} cat >/dev/null"
    return ["bash", "-c", f'exec "$@" > >({reader})', "proxy", *(item for item in command if item != NO_ACCESS_LOG)]


def start_nginx_backend(name, port):
    start_process(name, HOST, write_nginx_configuration(name, f"""
        server {{
            listen {port} backlog=4096;
            root {STATE}/www;
            sendfile on;
            location = /small {{ return 200 {"x" * BODY_BYTES["/small"]}; }}
            location /api/ {{ return 200 {"x" * BODY_BYTES["/small"]}; }}
            location = /allow {{ return 204; }}
            types {{ text/html html; }}
            # Unlike "return", this location responds only after it has read the body.
            location = /upload {{
                client_body_buffer_size 1m;
                proxy_pass http://127.0.0.1:{port}/small;
                proxy_pass_request_body off;
                proxy_set_header Content-Length "";
            }}
            location = /socket {{ proxy_pass http://127.0.0.1:{WEBSOCKET_PORT}; {_UPGRADE} }}
        }}""", connection_count=10_000))


def configure_clarion(api):
    """Starts the gateway controller, and returns the command of the proxy."""
    executable = os.environ["CLARION_EXECUTABLE"]
    _create_ingress_class(api, "clarion-lb.dev/ingress")
    start_process("controller", HOST, [
        executable, "gateway-controller", "--ingress", f"--kubeconfig={ADMIN_KUBECONFIG}", "--health-probe-port=17473"])
    secret = f"/api/v1/namespaces/{NAMESPACE}/secrets/clarion-gateway-proxy"
    service = f"/api/v1/namespaces/{NAMESPACE}/services/ingress-bench"
    wait_until("the gateway controller has started", lambda: api.get(service) and "data" in (api.get(secret) or {}), 90)
    api.patch(f"{service}/status", {"status": STATUS})
    (STATE / "credentials").mkdir()
    for name, value in api.get(secret)["data"].items():
        (STATE / "credentials" / name).write_bytes(base64.b64decode(value))
    return [executable, "gateway-proxy", "--controller=127.0.0.1:9443", f"--credentials={STATE}/credentials",
            f"--snapshot-file={STATE}/snapshot", NO_ACCESS_LOG]


def configure_baseline(executable):
    """Gives another build its own replica of the gateway controller, because the snapshot format can differ."""
    start_process("baseline-controller", HOST, [
        executable, "gateway-controller", "--ingress", f"--kubeconfig={ADMIN_KUBECONFIG}", "--health-probe-port=17474",
        "--port=0", "--proxy-port=9444"])
    return [executable, "gateway-proxy", "--controller=127.0.0.1:9444", f"--credentials={STATE}/credentials",
            f"--snapshot-file={STATE}/baseline-snapshot", NO_ACCESS_LOG]


def configure_traefik(api):
    _create_ingress_class(api, "traefik.io/ingress-controller")
    return _configure_traefik_provider("--entryPoints.http.asDefault", "--providers.kubernetesIngress",
                                       "--providers.providersThrottleDuration=0s")


def configure_traefik_for_gateways():
    """Keeps Traefik's default settings."""
    return _configure_traefik_provider("--providers.kubernetesGateway")


def configure_traefik_from_file():
    write_file(STATE / "traefik.yaml", f"""
        http:
          routers:
            http: {{entryPoints: [http], rule: "Host(`{SITE}`)", service: web}}
            https: {{entryPoints: [https], rule: "Host(`{SITE}`)", service: web, tls: {{}} }}
          services:
            web:
              loadBalancer: {{servers: [{{url: "http://{BACKEND_IP}:{BACKEND_PORT}"}}]}}
        tls:
          certificates: [{{certFile: {CERTIFICATE}, keyFile: {KEY}}}]\n""")
    return [*_TRAEFIK, f"--providers.file.filename={STATE}/traefik.yaml", "--providers.file.watch=false"]


def configure_nginx():
    return write_nginx_configuration("nginx", f"""
        upstream web {{
            server {BACKEND_IP}:{BACKEND_PORT};
            keepalive 128;
            keepalive_requests 1000000000;
        }}
        server {{
            listen {HTTP_PORT};
            listen {HTTPS_PORT} ssl http2;
            server_name {SITE};
            ssl_certificate {CERTIFICATE};
            ssl_certificate_key {KEY};
            ssl_protocols TLSv1.3;
            location / {{
                proxy_pass http://web;
                {NGINX_PROXY_SETTINGS}
            }}
            location = /socket {{ proxy_pass http://web; {_UPGRADE} }}
        }}""")


def configure_haproxy():
    """Limits the connections as in nginx. By default, HAProxy would size its tables for the limit of open files."""
    headers = "\n".join(f"http-request set-header {name} {value}" for name, _, value in _FORWARDED_HEADERS)
    write_file(STATE / "haproxy.cfg", f"""
        global
            nbthread 1
            maxconn 1024
        listen web
            mode http
            bind :{HTTP_PORT}
            bind :{HTTPS_PORT} ssl crt {CERTIFICATE} alpn h2,http/1.1
            timeout client 1m
            timeout server 1m
            timeout connect 5s
            http-reuse always
            {headers}
            server web {BACKEND_IP}:{BACKEND_PORT}\n""")
    return ["haproxy", "-db", "-f", STATE / "haproxy.cfg"]


def _configure_traefik_provider(*options):
    """Provides a default certificate, so that Traefik does not generate one for each change."""
    write_file(STATE / "traefik.yaml", f"""
        tls:
          stores:
            default:
              defaultCertificate: {{certFile: {CERTIFICATE}, keyFile: {KEY}}}\n""")
    return ["env", f"KUBECONFIG={ADMIN_KUBECONFIG}", *_TRAEFIK, *options,
            f"--providers.file.filename={STATE}/traefik.yaml", "--providers.file.watch=false"]


def _create_ingress_class(api, controller):
    api.create("/apis/networking.k8s.io/v1/ingressclasses",
               {"metadata": {"name": "bench"}, "spec": {"controller": controller}})


def write_nginx_configuration(name, servers, connection_count=2_048, stream=""):
    """Returns the command that starts nginx as a single process."""
    write_file(STATE / f"{name}.conf", f"""
        {"load_module /usr/lib/nginx/modules/ngx_stream_module.so;" if stream else ""}
        daemon off;
        master_process off;
        pid {STATE}/{name}.pid;
        error_log stderr;
        events {{ worker_connections {connection_count}; }}
        {f"stream {{ {stream} }}" if stream else ""}
        http {{
            access_log off;
            keepalive_requests 1000000000;
            {servers}
        }}""")
    return ["nginx", "-c", STATE / f"{name}.conf"]
