"""Contains a minimal client for the Kubernetes API. Starting kubectl would take seconds under emulation."""
import http.client
import json
import ssl
import threading
from pathlib import Path

API_VERSIONS = {
    "BGPAdvertisement": "metallb.io/v1beta1",
    "BGPPeer": "metallb.io/v1beta2",
    "EndpointSlice": "discovery.k8s.io/v1",
    "IPAddressPool": "metallb.io/v1beta1",
    "L2Advertisement": "metallb.io/v1beta1",
    "SpeakerReport": "clarion-lb.dev/v1alpha1",
}


class ApiError(Exception):
    """An error response from the API server."""


class Api:
    """Sends requests as the administrator. Objects are dictionaries."""

    def __init__(self, host, port, credentials):
        self.token = (Path(credentials) / "admin.token").read_text().strip()
        context = ssl.create_default_context(cafile=Path(credentials) / "ca.crt")
        self._connection = http.client.HTTPSConnection(host, port, context=context, timeout=120)
        self._lock = threading.Lock()

    def create(self, resource):
        kind = resource["kind"]
        path = _get_collection_path(kind, resource["metadata"].get("namespace"))
        self._send("POST", path, {"apiVersion": API_VERSIONS.get(kind, "v1"), **resource})

    def create_with_status(self, resource):
        self.create(resource)
        self._send("PATCH", _get_path(resource) + "/status", {"status": resource["status"]})

    def get(self, resource):
        """Returns the current version of an object."""
        return self._send("GET", _get_path(resource))

    def list(self, kind, namespace):
        return self._send("GET", _get_collection_path(kind, namespace))["items"]

    def delete(self, resource):
        self._send("DELETE", _get_path(resource) + "?gracePeriodSeconds=0")

    def exchange(self, method, path, content=None):
        """Sends a request, and returns the status code and the body. This method is thread-safe."""
        content_type = "application/merge-patch+json" if method == "PATCH" else "application/json"
        headers = {"Authorization": f"Bearer {self.token}", "Content-Type": content_type}
        with self._lock:
            try:
                self._connection.request(method, path, content, headers)
                response = self._connection.getresponse()
            except (ConnectionError, ssl.SSLEOFError):
                # The server closes idle connections.
                self._connection.close()
                self._connection.request(method, path, content, headers)
                response = self._connection.getresponse()
            return response.status, response.read()

    def _send(self, method, path, resource=None):
        status, body = self.exchange(method, path, None if resource is None else json.dumps(resource).encode())
        if status >= 300:
            raise ApiError(f"{method} {path} returned {status}: {body.decode()}")
        return json.loads(body)


def _get_collection_path(kind, namespace):
    root = f"/apis/{API_VERSIONS[kind]}" if kind in API_VERSIONS else "/api/v1"
    scope = f"/namespaces/{namespace}" if namespace else ""
    return f"{root}{scope}/{kind.lower()}s"


def _get_path(resource):
    metadata = resource["metadata"]
    return f"{_get_collection_path(resource['kind'], metadata.get('namespace'))}/{metadata['name']}"
