"""Reads and writes Kubernetes objects without the CPU time that kubectl needs to start."""
import http.client
import json
import ssl
from contextlib import closing

from testcluster import control_plane, layout
from testcluster.system import ClusterError

from .machine import CA, TIMEOUT_SECONDS

GATEWAY_GROUP = "gateway.networking.k8s.io"
# The API version and the resource of each kind.
KINDS = {
    "EndpointSlice": ("discovery.k8s.io/v1", "endpointslices"),
    "HTTPRoute": (f"{GATEWAY_GROUP}/v1", "httproutes"),
    "Ingress": ("networking.k8s.io/v1", "ingresses"),
    "Secret": ("v1", "secrets"),
    "Service": ("v1", "services"),
}


def get(kind, name="", namespace="default"):
    """Returns an object, or a list if the name is empty."""
    return _send("GET", _get_path(kind, namespace, name))


def apply(kind, name, labels=None, **fields):
    item = {"apiVersion": KINDS[kind][0], "kind": kind, "metadata": {"name": name, "labels": labels or {}}, **fields}
    _send("PATCH", f"{_get_path(kind, 'default', name)}?fieldManager=tests", json.dumps(item))


def _get_path(kind, namespace, name):
    version, resource = KINDS[kind]
    return f"/{'api' if version == 'v1' else 'apis'}/{version}/namespaces/{namespace}/{resource}/{name}"


def _send(method, path, body=None):
    headers = {"Authorization": f"Bearer {control_plane.ADMIN_TOKEN}", "Content-Type": "application/apply-patch+yaml"}
    connection = http.client.HTTPSConnection(layout.MANAGEMENT_REMOTE_IP, control_plane.API_PORT,
                                             context=ssl.create_default_context(cafile=CA), timeout=TIMEOUT_SECONDS)
    with closing(connection):
        connection.request(method, path, body, headers)
        response = connection.getresponse()
        result = json.load(response)
    if response.status >= 300:
        raise ClusterError(f"{method} {path} failed: {result['message']}")
    return result
