"""Defines the scenarios."""

import contextlib
import os
import time

from harness.processes import read_cpu_seconds, read_private_megabytes
from largecluster.api import INGRESSES, Api
from largecluster.cluster import run_kubectl, start_api_server
from largecluster.lan import inside
from largecluster.products import CLARION
from testcluster.layout import TOOLS
from testcluster.system import ClusterError, find_process, kill_process, start_process, wait_until

from . import clients, products

TIMEOUT_SECONDS = 120
POLL_SECONDS = 0.002
CHANGE_PAUSE_SECONDS = 1


def run_proxy(recorder):
    """Lets the proxies take turns, so that a change in the machine's speed affects all of them."""
    recorder.add_version("nginx", "nginx", "-v")
    recorder.add_version("HAProxy", "haproxy", "-v")
    recorder.add_version("Traefik", TOOLS / "traefik", "version")
    recorder.add_version("OpenSSL", "openssl", "version")
    *other_cores, proxy_core = sorted(os.sched_getaffinity(0))
    os.sched_setaffinity(0, other_cores)
    with _open_cluster(recorder, "all") as api:
        ingress = _create_ingress(products.SITE)
        ingress["metadata"]["annotations"] = {"nginx.ingress.kubernetes.io/ssl-redirect": "false"}
        ingress["spec"]["tls"] = [{"hosts": [products.SITE], "secretName": "site"}]
        api.create(INGRESSES, ingress)
        commands = {"Clarion": products.configure_clarion(api), "nginx": products.configure_nginx(),
                    "HAProxy": products.configure_haproxy(), "Traefik": products.configure_traefik_from_file()}
        for _ in range(recorder.choose(5, quick=1)):
            for product, command in commands.items():
                start_process("proxy", products.HOST, ["taskset", "--cpu-list", str(proxy_core), *command])
                _wait_until_served(products.SITE)
                _measure_proxy(recorder, product)
                _stop_proxy()


def run_routes(recorder):
    """Starts each proxy after the existing Ingresses are loaded, because only single changes are measured."""
    recorder.add_version("Traefik", TOOLS / "traefik", "version")
    for product, configure in {"Clarion": products.configure_clarion, "Traefik": products.configure_traefik}.items():
        with _open_cluster(recorder, product) as api:
            command = configure(api)
            existing_count = 0
            for count in recorder.choose([100, 5_000], quick=[10, 100]):
                hosts = [f"site-{index}.example.com" for index in range(existing_count, count)]
                existing_count = count
                api.load(INGRESSES, map(_create_ingress, hosts))
                start_process("proxy", products.HOST, command)
                for host in hosts:
                    _wait_until_served(host)
                _measure_new_ingresses(recorder, product, api, count)
                _stop_proxy()


@contextlib.contextmanager
def _open_cluster(recorder, name):
    """Starts an API server with Clarion's CRDs, and the backend."""
    with recorder.cluster_scope(name):
        start_api_server()
        run_kubectl("create", "--validate=false", *(f"--filename={path}" for path in CLARION.manifests))
        run_kubectl("delete", "validatingwebhookconfigurations", "--all")
        with inside(products.HOST):
            api = Api()
            products.start_backend(api)
            yield api


def _measure_proxy(recorder, product):
    pid = find_process("proxy")
    seconds = recorder.choose(2, quick=1)
    idle_megabytes = read_private_megabytes(pid)
    loaded_megabytes = 0
    for name, arguments in clients.LOADS.items():
        # The first second warms up the proxy and its upstream connections.
        clients.run_load(arguments, seconds=1)
        before = read_cpu_seconds(pid)
        count = clients.run_load(arguments, seconds)
        cpu_seconds = read_cpu_seconds(pid) - before
        loaded_megabytes = max(loaded_megabytes, read_private_megabytes(pid))
        recorder.add(f"{name}: requests per second", product, count / seconds)
        recorder.add(f"{name}: CPU time per request", product, cpu_seconds / count * 1e6, "µs")

    count = recorder.choose(200, quick=10)
    before = read_cpu_seconds(pid)
    clients.run_handshakes(count)
    recorder.add("New TLS 1.3 connection: CPU time", product, (read_cpu_seconds(pid) - before) / count * 1000, "ms")
    rate = f"{clients.LATENCY_REQUESTS_PER_SECOND:,} requests per second"
    for percentile, milliseconds in clients.measure_latency(seconds).items():
        recorder.add(f"Latency at {rate}: {percentile}", product, milliseconds, "ms")
    recorder.add("Memory after start-up", product, idle_megabytes, "MB")
    recorder.add("Highest memory after a load", product, loaded_megabytes, "MB")


def _stop_proxy():
    """Waits for the exit, because the next proxy needs the ports."""
    pid = find_process("proxy")
    kill_process("proxy")
    os.waitpid(pid, 0)


def _measure_new_ingresses(recorder, product, api, count):
    pids = [pid for pid in map(find_process, ["controller", "proxy"]) if pid]
    for index in range(recorder.choose(7, quick=1)):
        wait_until(f"{product} is idle", lambda: _stays_idle(pids), TIMEOUT_SECONDS)
        host = f"new-{count}-{index}.example.com"
        if clients.is_served(host):
            raise ClusterError(f"{product} serves {host} without an Ingress. Remove its default backend.")
        start = time.monotonic()
        api.create(INGRESSES, _create_ingress(host))
        _wait_until_served(host)
        recorder.add(f"{count:,} Ingresses: new Ingress served", product, (time.monotonic() - start) * 1000, "ms")
    recorder.add(f"{count:,} Ingresses: memory", product, sum(map(read_private_megabytes, pids)), "MB")


def _stays_idle(pids):
    before = sum(map(read_cpu_seconds, pids))
    time.sleep(CHANGE_PAUSE_SECONDS)
    return sum(map(read_cpu_seconds, pids)) - before < 0.1 * CHANGE_PAUSE_SECONDS


def _wait_until_served(host):
    wait_until(f"{host} is served", lambda: clients.is_served(host), TIMEOUT_SECONDS, POLL_SECONDS)


def _create_ingress(host):
    path = {"path": "/", "pathType": "Prefix", "backend": {"service": {"name": "web", "port": {"number": 80}}}}
    return {"apiVersion": "networking.k8s.io/v1", "kind": "Ingress", "metadata": {"name": host, "namespace": "default"},
            "spec": {"ingressClassName": "bench", "rules": [{"host": host, "http": {"paths": [path]}}]},
            "status": products.STATUS}
