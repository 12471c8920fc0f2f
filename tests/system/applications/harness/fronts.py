"""Runs and configures the fronts through which a client reaches an application."""
import base64
import os
import signal
from pathlib import Path
from string import Template

from testcluster import layout
from testcluster.system import enter_host, run, write_file

from . import api, machine
from .machine import wait_until

FOLDER = Path(__file__).parent
CLARION = os.environ["CLARION_EXECUTABLE"]
NAMESPACE = "clarion-gateway"
CREDENTIALS = layout.STATE / "proxy-credentials"
NGINX_CONFIGURATION = layout.STATE / "nginx.conf"


def start():
    _start_controller()
    # The proxy's temporary files belong on a disk, and the cluster's state is in memory.
    temporary = machine.OUTPUT / "tmp"
    temporary.mkdir(parents=True)
    proxy = Proxy("proxy", signal.SIGTERM, lambda _: [
        "env", f"TMPDIR={temporary}", CLARION, "gateway-proxy", f"--controller={machine.LOCAL_IPS[0]}:9443",
        f"--credentials={CREDENTIALS}", "--access-log"])
    return [Nginx(), Ingress(proxy), HttpRoute(proxy)]


class Proxy:
    """A proxy process. Its successor runs on the other host, like the new pod of a rollout."""

    def __init__(self, name, shutdown_signal, get_command):
        self.shutdown_signal = shutdown_signal
        self.host = None
        self._name = name
        self._get_command = get_command
        self.start_on_other_host()

    def start_on_other_host(self):
        self.host = next(host for host in machine.PROXY_HOSTS if host != self.host)
        self.process = machine.start(self._name, *enter_host(self.host), *self._get_command(self.host))


def is_listening(host, port):
    """Checks a port without connecting to it, because a new connection delays the shutdown of Clarion's proxy."""
    return bool(run(*enter_host(host), "ss", "--no-header", "--listening", "--tcp", "--numeric", f"sport = {port}"))


class Nginx:
    name = "nginx"
    port = 443

    def __init__(self):
        self._write_configuration(["unused"], "127.0.0.1")
        self.proxy = Proxy("nginx", signal.SIGQUIT, lambda host: [
            "nginx", "-e", "stderr", "-c", NGINX_CONFIGURATION, "-g", f"pid {layout.STATE}/nginx-{host}.pid;"])
        wait_until("nginx has a worker", self._list_active_workers)

    def route(self, _name, hostnames, ip, port):
        old_workers = self._list_active_workers()
        self._write_configuration(hostnames, f"{ip}:{port}")
        self.proxy.process.send_signal(signal.SIGHUP)
        wait_until("nginx has reloaded", lambda: old_workers.isdisjoint(self._list_active_workers()))

    def _list_active_workers(self):
        return set(run("pgrep", "-P", self.proxy.process.pid, "-f", "worker process *$", check=False).split())

    def _write_configuration(self, hostnames, backend):
        write_file(NGINX_CONFIGURATION, Template((FOLDER / "nginx.conf").read_text()).safe_substitute(
            STATE=layout.STATE, LOGS=layout.LOGS, HOSTNAMES=" ".join(hostnames), BACKEND=backend))


class Ingress:
    name = "Ingress"

    def __init__(self, proxy):
        self.proxy = proxy
        self.port = _wait_for_https_port(NAMESPACE)

    def route(self, name, hostnames, ip, port):
        backend = {"service": {"name": _create_service(f"{name}-ingress", ip, port), "port": {"number": 80}}}
        paths = [{"path": "/", "pathType": "Prefix", "backend": backend}]
        api.apply("Ingress", name, spec={
            "ingressClassName": "clarion", "tls": [{"hosts": hostnames, "secretName": "site"}],
            "rules": [{"host": hostname, "http": {"paths": paths}} for hostname in hostnames]})


class HttpRoute:
    name = "HTTPRoute"

    def __init__(self, proxy):
        self.proxy = proxy
        self.port = _wait_for_https_port("default")

    def route(self, name, hostnames, ip, port):
        backend = {"name": _create_service(f"{name}-route", ip, port), "port": 80}
        api.apply("HTTPRoute", name, spec={
            "parentRefs": [{"name": "front"}], "hostnames": hostnames, "rules": [{"backendRefs": [backend]}]})


def _create_service(prefix, ip, port):
    name = f"{prefix}-{ip.replace('.', '-')}"
    api.apply("Service", name, spec={"ports": [{"port": 80}]})
    api.apply("EndpointSlice", name, labels={"kubernetes.io/service-name": name},
              addressType="IPv4", endpoints=[{"addresses": [ip]}], ports=[{"name": "", "port": port}])
    return name


def _wait_for_https_port(namespace):
    """Returns the proxy's port for the only IngressClass or Gateway that has its Service in a namespace."""
    def list_ports():
        slices = api.get("EndpointSlice", namespace=namespace)["items"]
        return [port["port"] for item in slices for port in item["ports"] or [] if port["name"] == "p443"]

    wait_until(f"the namespace {namespace} has an EndpointSlice for the proxy", list_ports)
    return list_ports()[0]


def _start_controller():
    def get_credentials():
        return api.get("Secret", "clarion-gateway-proxy", NAMESPACE).get("data")

    kubeconfig = f"--kubeconfig={layout.ADMIN_KUBECONFIG}"
    kubectl = [layout.TOOLS / "kubectl", kubeconfig]
    run(*kubectl, "create", "--validate=false", "-f", layout.TOOLS / "gateway-api/standard.yaml",
        "-f", layout.REPOSITORY / "deploy/chart/clarion-crds.yaml")
    run(*kubectl, "wait", "crd", "--all", "--for=condition=Established", f"--timeout={machine.TIMEOUT_SECONDS}s")
    run(*kubectl, "create", "--validate=false", "-f", FOLDER / "gateway.yaml")
    run(*kubectl, "create", "secret", "tls", "site", f"--cert={machine.CERTIFICATE}", f"--key={machine.KEY}")
    machine.start(
        "controller", CLARION, "gateway-controller", "--ingress", kubeconfig, f"--namespace={NAMESPACE}", "--port=0")
    # A kubelet would mount this Secret.
    wait_until("the proxy has credentials", get_credentials)
    CREDENTIALS.mkdir()
    for name, content in get_credentials().items():
        (CREDENTIALS / name).write_bytes(base64.b64decode(content))
