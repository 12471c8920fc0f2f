"""Builds Gateway API objects. They contain their default values, because Api.load bypasses the API server."""

import base64

from proxies.products import BACKEND_IP, BACKEND_PORT
from testcluster.layout import STATE
from testcluster.system import run

GROUP = "gateway.networking.k8s.io"
GATEWAY = {"group": GROUP, "kind": "Gateway", "namespace": "default", "name": "front"}
_ALL_NAMESPACES = {"namespaces": {"from": "All"}}


def get_collection(item):
    version = item["apiVersion"]
    namespace = item["metadata"].get("namespace")
    plural = item["kind"].lower() + ("es" if item["kind"].endswith("s") else "s")
    return f"/api{'s' if '/' in version else ''}/{version}/{f'namespaces/{namespace}/' if namespace else ''}{plural}"


def get_path(item):
    return f"{get_collection(item)}/{item['metadata']['name']}"


def namespace(name):
    return _create("v1", "Namespace", None, name)


def gateway_class(controller):
    return _create(f"{GROUP}/v1", "GatewayClass", None, "bench", spec={"controllerName": controller})


def gateway(name, port):
    listener = {"name": "http", "port": port, "protocol": "HTTP", "allowedRoutes": _ALL_NAMESPACES}
    return _create(f"{GROUP}/v1", "Gateway", "default", name,
                   spec={"gatewayClassName": "bench", "allowedListeners": _ALL_NAMESPACES, "listeners": [listener]})


def listener_set(ns, name, hostname, secret_name):
    tls = {"mode": "Terminate", "certificateRefs": [{"group": "", "kind": "Secret", "name": secret_name}]}
    listener = {"name": "https", "hostname": hostname, "port": 443, "protocol": "HTTPS", "tls": tls,
                "allowedRoutes": {"namespaces": {"from": "Same"}}}
    return _create(f"{GROUP}/v1", "ListenerSet", ns, name, spec={"parentRef": GATEWAY, "listeners": [listener]})


def route(ns, name, host, service_name="web", *, parent=None, note=None):
    """The note becomes the response header X-Note, which shows the version of the route that served a request."""
    rule = {"matches": [{"path": {"type": "PathPrefix", "value": "/"}}],
            "backendRefs": [{"group": "", "kind": "Service", "name": service_name, "port": 80, "weight": 1}]}
    if note:
        headers = {"set": [{"name": "X-Note", "value": note}]}
        rule["filters"] = [{"type": "ResponseHeaderModifier", "responseHeaderModifier": headers}]
    return _create(f"{GROUP}/v1", "HTTPRoute", ns, name,
                   spec={"parentRefs": [parent or GATEWAY], "hostnames": [host], "rules": [rule]})


def service(ns, name):
    """The Service is headless, so that it needs no address from the API server."""
    spec = {"type": "ClusterIP", "clusterIP": "None", "ports": [{"port": 80, "protocol": "TCP"}]}
    return _create("v1", "Service", ns, name, spec=spec)


def endpoint_slice(ns, name, port=BACKEND_PORT):
    item = _create("discovery.k8s.io/v1", "EndpointSlice", ns, name, addressType="IPv4",
                   ports=[{"name": "", "port": port, "protocol": "TCP"}],
                   endpoints=[{"addresses": [BACKEND_IP], "conditions": {"ready": True, "serving": True}}])
    item["metadata"]["labels"] = {"kubernetes.io/service-name": name}
    return item


def certificate(ns, name, hosts):
    """Returns a Secret with a new key and a new self-signed certificate."""
    files = {"tls.crt": STATE / "tenant.pem", "tls.key": STATE / "tenant.key"}
    run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
        "-keyout", files["tls.key"], "-out", files["tls.crt"], "-subj", f"/CN={name}",
        "-addext", f"subjectAltName={','.join(f'DNS:{host}' for host in hosts)}")
    data = {key: base64.b64encode(path.read_bytes()).decode() for key, path in files.items()}
    return _create("v1", "Secret", ns, name, type="kubernetes.io/tls", data=data)


def _create(version, kind, ns, name, **fields):
    metadata = {"name": name, "generation": 1} | ({"namespace": ns} if ns else {})
    return {"apiVersion": version, "kind": kind, "metadata": metadata, **fields}
