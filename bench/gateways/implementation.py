"""Runs Clarion or Traefik with the Gateway "front", next to an API server without nodes."""

import collections
import contextlib
import http.client
import itertools
import socket
import ssl
import threading
import time

from harness.processes import read_cpu_seconds, read_private_megabytes
from largecluster.cluster import run_kubectl
from largecluster.lan import inside
from proxies import products
from proxies.scenarios import open_cluster
from testcluster.layout import TOOLS
from testcluster.system import find_process, start_process, wait_until

from . import objects

TIMEOUT_SECONDS = 900
# The time that a product gets to serve a large number of new routes.
LIMIT_SECONDS = 120

Response = collections.namedtuple("Response", ["status", "note"])
_TLS = ssl.create_default_context()
_TLS.check_hostname = False
_TLS.verify_mode = ssl.CERT_NONE


def get(port, host, uses_tls=False):
    """Sends one request on a new connection. The status is 0 if there is no response."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=30)) as connection:
        try:
            connection.connect()
            if uses_tls:
                connection.sock = _TLS.wrap_socket(connection.sock, server_hostname=host)
            connection.request("GET", "/small", headers={"Host": host})
            response = connection.getresponse()
            response.read()
            return Response(response.status, response.getheader("X-Note"))
        except (OSError, http.client.HTTPException):
            return Response(0, None)


@contextlib.contextmanager
def send_traffic(port, host):
    """Sends about 100 requests per second, and yields a counter of their statuses."""
    statuses = collections.Counter()
    stop = threading.Event()

    def send():
        with inside(products.HOST):
            while not stop.wait(0.01):
                statuses[get(port, host).status] += 1

    thread = threading.Thread(target=send)
    thread.start()
    try:
        yield statuses
    finally:
        stop.set()
        thread.join()


def get_certificate(port, host):
    with socket.create_connection(("127.0.0.1", port)) as plain, _TLS.wrap_socket(plain, server_hostname=host) as tls:
        return ssl.DER_cert_to_PEM_cert(tls.getpeercert(binary_form=True))


def describe_failures(statuses, expected=(200,)):
    failed = sum(count for status, count in statuses.items() if status not in expected)
    return f"{failed:,} of {statuses.total():,}"


@contextlib.contextmanager
def start(recorder, name):
    with open_cluster(recorder, name) as api:
        run_kubectl("create", f"--filename={TOOLS / 'gateway-api/standard.yaml'}")
        run_kubectl("wait", "crd", "--all", "--for=condition=Established")
        yield Implementation(name, api)


class Implementation:
    def __init__(self, name, api):
        self.name = name
        self.api = api
        self.is_clarion = name == "Clarion"
        self.create(objects.gateway_class(
            "clarion-lb.dev/gateway" if self.is_clarion else "traefik.io/gateway-controller"))
        command = products.configure_clarion(api) if self.is_clarion else products.configure_traefik_for_gateways()
        start_process("proxy", products.HOST, command)
        self.pids = {process: pid for process in ["controller", "proxy"] if (pid := find_process(process))}
        # A listener of Traefik must have the port of an entry point.
        self._free_ports = iter([products.HTTP_PORT, products.HTTPS_PORT])
        self.port = self.add_gateway("front")

    def add_gateway(self, name):
        """Returns the port on which the proxy serves the new Gateway."""
        port = 80 if self.is_clarion else next(self._free_ports)
        self.create(objects.gateway(name, port))
        return self.find_proxy_port(name, port) if self.is_clarion else port

    def find_proxy_port(self, gateway, port):
        """Reads the port that Clarion has assigned from the EndpointSlices of the Gateway's Service."""
        def find():
            slices = self.api.get("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices")["items"]
            return next((entry["port"] for item in slices if item["metadata"]["name"].startswith(f"{gateway}-")
                         for entry in item["ports"] or [] if entry["name"] == f"p{port}"), None)

        wait_until(f"Gateway {gateway} has a proxy port", find, TIMEOUT_SECONDS)
        return find()

    def create(self, item):
        self.api.create(objects.get_collection(item), item)

    def update(self, item):
        self.api.patch(objects.get_path(item), {key: value for key, value in item.items() if key != "metadata"})

    def load(self, items):
        """Creates many objects, in the order of their collections."""
        for collection, members in itertools.groupby(items, objects.get_collection):
            self.api.load(collection, members, batch_size=1)

    def unload(self, items):
        for collection, members in itertools.groupby(items, objects.get_collection):
            self.api.unload(collection, [item["metadata"]["name"] for item in members])

    def wait_until_served(self, host, note=None, *, port=None, uses_tls=False):
        wait_until(f"{host} is served", lambda: get(port or self.port, host, uses_tls) == (200, note),
                   TIMEOUT_SECONDS, 0.005)

    def count_served(self, hosts, statuses):
        """Requests each host in turn until it is served or the time is up, and counts the statuses."""
        deadline = time.monotonic() + LIMIT_SECONDS
        count = 0
        for host in hosts:
            while (status := get(self.port, host).status) != 200 and time.monotonic() < deadline:
                statuses[status] += 1
                time.sleep(0.02)
            statuses[status] += 1
            count += status == 200
        return count

    def wait_for_attached_routes(self, count):
        def read():
            listeners = self.api.get(objects.get_path(objects.gateway("front", 0)))["status"].get("listeners")
            return listeners and listeners[0]["attachedRoutes"]

        wait_until(f"the Gateway has {count} routes", lambda: read() == count, TIMEOUT_SECONDS, 0.1)

    def read_cpu_seconds(self):
        return sum(map(read_cpu_seconds, self.pids.values()))

    def read_megabytes(self):
        return sum(map(read_private_megabytes, self.pids.values()))

    def wait_until_idle(self):
        def stays_idle():
            before = self.read_cpu_seconds()
            time.sleep(3)
            return self.read_cpu_seconds() - before < 0.09

        wait_until(f"{self.name} is idle", stays_idle, TIMEOUT_SECONDS)
