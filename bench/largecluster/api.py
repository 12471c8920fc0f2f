"""Reads and writes Kubernetes objects, through the API server or directly in etcd."""

import base64
import contextlib
import http.client
import itertools
import json
import re
import ssl
import threading
import time
import uuid

from testcluster import control_plane, layout
from testcluster.system import ClusterError, wait_until

from . import lan

NAMESPACE = "metallb-system"
NODES = "/api/v1/nodes"
PODS = f"/api/v1/namespaces/{NAMESPACE}/pods"
SERVICES = "/api/v1/namespaces/default/services"
SLICES = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices"
CLUSTER_IPS = "/apis/networking.k8s.io/v1/ipaddresses"
METALLB = f"/apis/metallb.io/v1beta1/namespaces/{NAMESPACE}"
L2_STATUSES = f"{METALLB}/servicel2statuses"
INGRESSES = "/apis/networking.k8s.io/v1/namespaces/default/ingresses"

# The resources whose folder in etcd has another name. A custom resource's folder starts with its group.
ETCD_FOLDERS = {"nodes": "minions", "services": "services/specs", "ingresses": "ingress"}
CUSTOM_GROUPS = ["metallb.io", "gateway.networking.k8s.io"]
OBJECTS_PER_TRANSACTION = 50
TIMEOUT_SECONDS = 300


def get_uid(collection, name):
    """Returns the UID that Api.load gives an object."""
    return str(uuid.uuid5(uuid.NAMESPACE_URL, f"{collection}/{name}"))


class Api(threading.local):
    """An administrator's client, with one connection for each thread."""

    def __init__(self):
        context = ssl.create_default_context(cafile=control_plane.PKI / "ca.crt")
        self._connection = http.client.HTTPSConnection(
            layout.MANAGEMENT_REMOTE_IP, control_plane.API_PORT, context=context, timeout=TIMEOUT_SECONDS)

    def get(self, path):
        """Returns the object, or None if it does not exist."""
        return json.loads(self._send("GET", path) or "null")

    def create(self, path, body):
        return json.loads(self._send("POST", path, body))

    def patch(self, path, body):
        return json.loads(self._send("PATCH", path, body))

    def delete(self, path):
        self._send("DELETE", path)

    def count_requests(self):
        """Returns the number of requests from service accounts so far. Only the load balancer uses one."""
        pattern = r'^apiserver_flowcontrol_dispatched_requests_total\{flow_schema="service-accounts".* (\S+)$'
        return sum(int(float(count)) for count in re.findall(pattern, self._send("GET", "/metrics"), re.MULTILINE))

    def load(self, collection, objects, batch_size=OBJECTS_PER_TRANSACTION):
        """Writes objects to etcd, which is much faster than creating them, and waits for the API server's cache.

        The objects of a batch share a resourceVersion, so a watch that restarts within a batch misses the rest of it.
        """
        objects = iter(objects)
        last_path = None
        with _connect_to_etcd() as etcd:
            while batch := list(itertools.islice(objects, batch_size)):
                _commit(etcd, collection, [_create_put(collection, item) for item in batch])
                last_path = f"{collection}/{batch[-1]['metadata']['name']}?resourceVersion=0"
        if last_path:
            wait_until(f"the API server has cached {collection}", lambda: self.get(last_path), TIMEOUT_SECONDS)

    @staticmethod
    def unload(collection, names):
        """Deletes objects from etcd, one at a time."""
        with _connect_to_etcd() as etcd:
            for name in names:
                key = _encode(key=f"{_get_etcd_folder(collection)}/{name}")
                _commit(etcd, collection, [{"requestDeleteRange": key}])

    def _send(self, method, path, body=None):
        content_type = "application/merge-patch+json" if method == "PATCH" else "application/json"
        headers = {"Authorization": f"Bearer {control_plane.ADMIN_TOKEN}", "Content-Type": content_type}

        def exchange():
            self._connection.request(method, path, body and json.dumps(body), headers)
            return self._connection.getresponse()

        try:
            response = exchange()
        except (ConnectionError, ssl.SSLError):
            # The API server closes idle connections.
            self._connection.close()
            response = exchange()
        text = response.read().decode()
        if response.status == 429:
            time.sleep(0.5)
            return self._send(method, path, body)
        if (method, response.status) == ("GET", 404):
            return None
        if response.status >= 300:
            raise ClusterError(f"{method} {path} failed: {text}")
        return text


@contextlib.contextmanager
def _connect_to_etcd():
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", 2379, timeout=TIMEOUT_SECONDS)) as etcd:
        with lan.inside("cp"):
            etcd.connect()
        yield etcd


def _commit(etcd, collection, operations):
    etcd.request("POST", "/v3/kv/txn", json.dumps({"success": operations}))
    if not (result := json.load(etcd.getresponse())).get("succeeded"):
        raise ClusterError(f"etcd rejected the changes to {collection}: {result}")


def _get_etcd_folder(collection):
    group, namespace, resource = re.fullmatch(
        r"/(?:api|apis/([^/]+))/[^/]+(?:/namespaces/([^/]+))?/([^/]+)", collection).groups()
    parts = [group if group in CUSTOM_GROUPS else None, ETCD_FOLDERS.get(resource, resource), namespace]
    return "/registry/" + "/".join(filter(None, parts))


def _encode(**fields):
    return {name: base64.b64encode(text.encode()).decode() for name, text in fields.items()}


def _create_put(collection, item):
    metadata = item["metadata"]
    metadata.pop("resourceVersion", None)
    metadata.setdefault("creationTimestamp", "2025-01-01T00:00:00Z")
    metadata["uid"] = get_uid(collection, metadata["name"])
    return {"requestPut": _encode(key=f"{_get_etcd_folder(collection)}/{metadata['name']}", value=json.dumps(item))}
