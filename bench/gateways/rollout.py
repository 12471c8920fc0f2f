"""Restarts the proxies of a Gateway on a cluster with real nodes, while a client sends requests."""

import collections
import concurrent.futures
import http.client
import threading

from failover import cluster
from largecluster.api import Api
from largecluster.cluster import run_kubectl
from largecluster.lan import inside
from largecluster.products import CLARION
from testcluster.layout import TOOLS
from testcluster.system import wait_until

from . import objects
from .implementation import describe_failures

_IN_NAMESPACE = "--namespace=clarion-gateway"


def run(recorder):
    with recorder.cluster_scope(CLARION.name):
        cluster.start(CLARION, cluster.NODES)
        run_kubectl("patch", "service/web", '--patch={"spec": {"type": "ClusterIP"}}')
        run_kubectl("create", f"--filename={TOOLS / 'gateway-api/standard.yaml'}")
        cluster.install_chart("gateway.enabled=true")
        cluster.announce_on_lan(cluster.NODES)
        gateway = objects.gateway("front", 80)
        gateway["spec"]["gatewayClassName"] = "clarion"
        for item in [gateway, objects.route("default", "site", "www.example.com")]:
            Api().create(objects.get_collection(item), item)
        with inside("client"):
            wait_until("the Gateway works", lambda: _request(_connect()) == 200, cluster.TIMEOUT_SECONDS)

        for _ in range(recorder.choose(3, quick=1)):
            stop = threading.Event()
            with concurrent.futures.ThreadPoolExecutor() as pool:
                clients = {"new connections": pool.submit(_send, stop, False),
                           "keep-alive": pool.submit(_send, stop, True)}
                try:
                    _restart_gateway_components()
                finally:
                    stop.set()
            for kind, statuses in clients.items():
                recorder.add(f"Failed requests, {kind}", CLARION.name, describe_failures(statuses.result()))


def _restart_gateway_components():
    old_pods = run_kubectl(_IN_NAMESPACE, "get", "pods", "--output=name").split()
    run_kubectl(_IN_NAMESPACE, "rollout", "restart", "deployments,daemonsets")
    run_kubectl(_IN_NAMESPACE, "wait", "--for=delete", *old_pods, f"--timeout={cluster.TIMEOUT_SECONDS}s")
    cluster.wait_for_pods()


def _send(stop, keeps_alive):
    """Sends about 50 requests per second without retries, and returns a counter of their statuses."""
    statuses = collections.Counter()
    with inside("client"):
        connection = _connect()
        while not stop.wait(0.02):
            statuses[_request(connection)] += 1
            if not keeps_alive:
                connection.close()
    return statuses


def _connect():
    return http.client.HTTPConnection(cluster.LAYER2_IP, timeout=5)


def _request(connection):
    """Returns the status, or 0 if there is no response. A closed connection is opened again."""
    try:
        connection.request("GET", "/", headers={"Host": "www.example.com"})
        response = connection.getresponse()
        response.read()
        return response.status
    except (OSError, http.client.HTTPException):
        connection.close()
        return 0
