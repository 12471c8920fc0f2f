"""Times each command and the dashboard with a few and with many sites, and the reading of the access log."""

import json
import os
import subprocess
import time
import urllib.request
from typing import TYPE_CHECKING

from failover import cluster
from largecluster.api import INGRESSES, SERVICES, Api
from largecluster.cluster import run_kubectl
from largecluster.lan import inside
from largecluster.products import CLARION
from proxies import products
from proxies.scenarios import create_ingress
from testcluster.layout import ADMIN_KUBECONFIG, STATE, TOOLS
from testcluster.system import ClusterError, enter_host, run, wait_until, write_file

if TYPE_CHECKING:
    from harness.recorder import Recorder

_SITE = "site-0.example.com"
_SITES_PER_SERVICE = 10
_LOGGED_SITE = "busy.example.com"
_MANIFESTS = STATE / "manifests.json"
_COMMANDS = [
    "status", "services", "pools", "nodes", "warnings", f"explain {_SITE}", f"check {_SITE} --no-connect",
    "check --no-connect", "l2 owners", "bgp sessions", "bgp neighbors", "bgp routes", "gateway listeners",
    f"gateway routes {_SITE}", "logs", "validate FILE", "migrate FILE", "migrate verify FILE --dry-run", "diag",
    "drain NODE", "undrain NODE", "version", "completion bash",
]
_PAGES = {"first page": "", "list of sites": "sites", "page of a site": f"explain?subject={_SITE}"}
_ENVIRONMENT = os.environ | {"KUBECONFIG": str(ADMIN_KUBECONFIG)}


def run_commands(recorder: "Recorder") -> None:
    with recorder.cluster_scope(CLARION.name):
        _start_cluster()
        sites: list[object] = []
        for count in recorder.choose([20, 2_000], quick=[2, 20]):
            sites += _add_sites(range(len(sites), count))
            manifests = json.dumps({"apiVersion": "v1", "kind": "List", "items": sites})
            write_file(_MANIFESTS, manifests.replace('"clarion"', '"nginx"'))
            for _ in range(recorder.choose(3, quick=1)):
                _measure_commands(recorder, f"{count:,} sites")
                _measure_dashboard(recorder, f"{count:,} sites")


def run_logs(recorder: "Recorder") -> None:
    """Compares with kubectl, which reads the same logs at once and only copies them."""
    with recorder.cluster_scope(CLARION.name):
        _start_cluster()
        count = recorder.choose(100_000, quick=1_000)
        selector = _fill_logs(count)
        clarion = os.environ["CLARION_EXECUTABLE"]
        kubectl = [str(TOOLS / "kubectl"), "logs", *selector, "--timestamps", "--tail=-1"]
        commands = {"clarion logs": [clarion, "logs"], "clarion logs --top client": [clarion, "logs", "--top=client"],
                    "kubectl logs": [*kubectl, "--max-log-requests=5"]}
        for _ in range(recorder.choose(5, quick=1)):
            for name, command in commands.items():
                seconds, cpu_seconds = _time(command)
                recorder.add(f"{count:,} requests: duration", name, seconds, "s")
                recorder.add(f"{count:,} requests: CPU time", name, cpu_seconds, "s")


def _start_cluster() -> None:
    cluster.start(CLARION, cluster.NODES)
    run_kubectl("patch", "service/web", '--patch={"spec": {"type": "ClusterIP"}}')
    cluster.announce_on_lan(cluster.NODES)
    run_kubectl("create", f"--filename={TOOLS / 'gateway-api/standard.yaml'}")
    cluster.install_chart("ingress.enabled=true", "gateway.enabled=true")
    cluster.wait_for_pods()


def _create_site(host: str, service: str) -> object:
    ingress = create_ingress(host)
    del ingress["status"]
    ingress["spec"]["ingressClassName"] = "clarion"
    ingress["spec"]["rules"][0]["http"]["paths"][0]["backend"]["service"]["name"] = service
    Api().create(INGRESSES, ingress)
    return ingress


def _add_sites(indexes: range) -> list[object]:
    """Returns the Ingresses when all of them have an IP."""
    api = Api()
    sites = []
    for index in indexes:
        service = f"web-{index // _SITES_PER_SERVICE}"
        if index % _SITES_PER_SERVICE == 0:
            api.create(SERVICES, {
                "metadata": {"name": service}, "spec": {"selector": {"app": "web"}, "ports": [{"port": 80}]}})
        sites.append(_create_site(f"site-{index}.example.com", service))
    _wait_for_sites()
    return sites


def _wait_for_sites() -> None:
    wait_until("all Ingresses have an IP",
               lambda: all(item["status"]["loadBalancer"] for item in Api().get(INGRESSES)["items"]),
               cluster.TIMEOUT_SECONDS, interval_seconds=2)


def _fill_logs(count: int) -> list[str]:
    """Divides the requests among the proxies, and returns kubectl's arguments that select the proxies."""
    with inside(products.HOST):
        products.start_nginx_backend("backend", products.BACKEND_PORT)
    products.create_service(Api(), "fast", products.BACKEND_PORT)
    _create_site(_LOGGED_SITE, "fast")
    _wait_for_sites()
    selector = ["--namespace=clarion-gateway", "--selector=component=gateway-proxy"]
    ips = run_kubectl("get", "pods", *selector, "--output=jsonpath={.items[*].status.podIP}").split()
    for ip in ips:
        # At this rate, the container runtime keeps up and no line is dropped.
        run(*enter_host(products.HOST), "h2load", "--h1", "--clients=10", "--rps=500",
            f"--requests={count // len(ips) + 1}", f"--connect-to={ip}:{products.HTTP_PORT}",
            f"http://{_LOGGED_SITE}/small")
    command = [os.environ["CLARION_EXECUTABLE"], "logs", "--status=200", f"--kubeconfig={ADMIN_KUBECONFIG}"]
    wait_until("all requests are logged", lambda: run(*command).count("\n") >= count, 30)
    return selector


def _measure_commands(recorder: "Recorder", size: str) -> None:
    # The table names the node that announces the only IP before its failover node.
    owners = run(os.environ["CLARION_EXECUTABLE"], "l2", "owners", f"--kubeconfig={ADMIN_KUBECONFIG}")
    node = next(word for word in owners.split() if word in cluster.NODES)
    for command in _COMMANDS:
        arguments = command.replace("FILE", str(_MANIFESTS)).replace("NODE", node).split()
        # The file lacks the settings of ingress-nginx, so the report of migrate is inconclusive.
        seconds, _ = _time([os.environ["CLARION_EXECUTABLE"], *arguments], 4 if command == "migrate FILE" else 0)
        recorder.add(f"`clarion {command.replace(_SITE, 'HOST')}`", size, seconds, "s")
    seconds, _ = _time([str(TOOLS / "kubectl"), "get", "ingresses,services,endpointslices", "--all-namespaces"])
    recorder.add("For comparison, `kubectl get ingresses,services,endpointslices`", size, seconds, "s")


def _measure_dashboard(recorder: "Recorder", size: str) -> None:
    """The time of the first page includes the start of the process."""
    start = time.monotonic()
    command = [os.environ["CLARION_EXECUTABLE"], "dashboard"]
    with subprocess.Popen(command, env=_ENVIRONMENT, stdout=subprocess.PIPE, text=True) as dashboard:
        try:
            url = next(line.strip() for line in dashboard.stdout or [] if line.startswith("http"))
            for name, page in _PAGES.items():
                with urllib.request.urlopen(url + page) as response:
                    response.read()
                recorder.add(f"Dashboard: {name}", size, time.monotonic() - start, "s")
                start = time.monotonic()
        finally:
            dashboard.terminate()


def _time(command: list[str], exit_code: int = 0) -> tuple[float, float]:
    """Returns the duration and the CPU time of a command, in seconds."""
    before = os.times()
    start = time.monotonic()
    result = subprocess.run(command, cwd=STATE, env=_ENVIRONMENT, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE,
                            text=True, check=False)
    seconds = time.monotonic() - start
    after = os.times()
    if result.returncode != exit_code:
        raise ClusterError(f"{' '.join(command)} failed with exit code {result.returncode}: {result.stderr}")
    return seconds, after.children_user + after.children_system - before.children_user - before.children_system
