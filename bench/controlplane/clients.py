"""Contains the clients. They run in the network namespace of the calling thread, and return monotonic times."""

import concurrent.futures
import contextlib
import http.client
import json
import re
import socket
import ssl
import subprocess
import time

from testcluster.layout import LOGS, STATE, TOOLS
from testcluster.system import ClusterError, wait_until

from .products import API_PORT

TOKEN = "admin"
TIMEOUT_SECONDS = 180
PROBE_INTERVAL_SECONDS = 0.05

# Behind HAProxy, two of three connections succeed even while it still uses a failed API server.
CONSECUTIVE_SUCCESSES = 10

_TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
_TLS.check_hostname = False
_TLS.verify_mode = ssl.CERT_NONE


def is_ready(ip):
    return _probe(ip, API_PORT, "/readyz") is not None


def set_watched_state(ip, state):
    """Creates or changes the ConfigMap that the watches observe."""
    body = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "watched"}, "data": {"state": state}}
    headers = {"Authorization": f"Bearer {TOKEN}", "Content-Type": "application/apply-patch+yaml"}
    with contextlib.closing(http.client.HTTPSConnection(ip, API_PORT, context=_TLS, timeout=30)) as connection:
        connection.request(
            "PATCH", "/api/v1/namespaces/default/configmaps/watched?fieldManager=bench", json.dumps(body), headers)
        response = connection.getresponse()
        if response.status not in (200, 201):
            raise ClusterError(f"Cannot write the ConfigMap through {ip}: {response.read().decode()}")


def wait_for_new_connections(product):
    """Returns the time of the first response in a series of new connections that all succeed."""
    probes = []
    with concurrent.futures.ThreadPoolExecutor(64) as pool:
        while len(probes) * PROBE_INTERVAL_SECONDS < TIMEOUT_SECONDS:
            probes.append(pool.submit(_probe, product.vip, product.port, "/livez/ping"))
            time.sleep(PROBE_INTERVAL_SECONDS)
            series = []
            for probe in probes:
                if not probe.done():
                    break
                series = [*series, probe.result()] if probe.result() else []
                if len(series) == CONSECUTIVE_SUCCESSES:
                    return min(series)
    raise ClusterError(f"{product.name}: new connections still fail after {TIMEOUT_SECONDS} s.")


class Watch:
    """Runs kubectl wait, whose informer reconnects like that of a controller or a kubelet."""

    def __init__(self, product, state):
        self._log = LOGS / f"kubectl-{product.vip}-{state}.log"
        with open(self._log, "wb") as log:
            self._process = subprocess.Popen([
                TOOLS / "kubectl", "--kubeconfig=/dev/null", f"--server=https://{product.vip}:{product.port}",
                f"--token={TOKEN}", "--insecure-skip-tls-verify", f"--cache-dir={STATE}/cache", "-v=6", "wait",
                "configmap/watched", f"--for=jsonpath={{.data.state}}={state}", f"--timeout={TIMEOUT_SECONDS}s",
            ], stdout=log, stderr=log)
        wait_until("kubectl is watching", lambda: re.search("watch=true.*200 OK", self._log.read_text()), 60)

    def wait_for_event(self):
        """Returns the time at which kubectl has received the state."""
        if self._process.wait() != 0:
            raise ClusterError(f"kubectl failed: {self._log.read_text()}")
        return time.monotonic()


def _probe(ip, port, path):
    """Sends a request on a new connection, and returns the time of a successful response, or None."""
    with contextlib.suppress(OSError), socket.create_connection((ip, port), timeout=0.2) as connection:
        connection.settimeout(2)
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        with _TLS.wrap_socket(connection) as stream:
            stream.sendall(f"GET {path} HTTP/1.0\r\nAuthorization: Bearer {TOKEN}\r\n\r\n".encode())
            if stream.recv(4096).startswith(b"HTTP/1.0 200"):
                return time.monotonic()
    return None
