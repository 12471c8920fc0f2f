"""Runs speakers on the nodes, creates Services, and reads their status."""
import contextlib
import dataclasses
import functools
import http.client
import itertools
import json
import re
import socket
import ssl
from pathlib import Path

from . import objects
from .api import Api, ApiError
from .network import VLANS, get_addresses
from .settings import HOST_ADDRESS, get_output_folder, get_settings
from .waiting import wait_until

# The API server's certificate is valid for this name.
_API_HOST_NAME = "kubernetes"

_SPEAKER_PROBE_PORT = 17472
_START_TIMEOUT_SECONDS = 120

# No IP is used twice, so that no test depends on what the clients or the controller remember.
_FIRST_SERVICE_NUMBER = 200
_LAST_SERVICE_NUMBER = 254
_service_numbers = {vlan: itertools.count(_FIRST_SERVICE_NUMBER) for vlan in VLANS}


@dataclasses.dataclass(frozen=True)
class Service:
    resource: dict
    vlan: int
    addresses: list


@functools.cache
def get_api():
    """Connects to the API server and creates a pool for each VLAN."""
    settings = get_settings()
    Path("/etc/hosts").write_text(f"127.0.0.1 localhost\n{HOST_ADDRESS} {_API_HOST_NAME}\n")
    api = Api(_API_HOST_NAME, settings.api_port, settings.credentials)
    for vlan in VLANS:
        bounds = zip(get_addresses(vlan, _FIRST_SERVICE_NUMBER), get_addresses(vlan, _LAST_SERVICE_NUMBER), strict=True)
        ranges = [f"{first}-{last}" for first, last in bounds]
        api.create(objects.configuration("IPAddressPool", f"vlan{vlan}", addresses=ranges))
    return api


def write_kubeconfig(user):
    """Writes a kubeconfig for a process in the guest, and returns its path."""
    text = Path(get_settings().credentials, f"{user}.kubeconfig").read_text()
    path = Path(f"/run/{user}.kubeconfig")
    if not path.exists():
        path.write_text(text.replace("//127.0.0.1:", f"//{_API_HOST_NAME}:"))
    return str(path)


class Cluster:
    """The objects and the processes of one test class."""

    def __init__(self, name, nodes):
        self.nodes = nodes
        self._api = get_api()
        self._logs = get_output_folder() / name
        self._logs.mkdir()
        self._resources = contextlib.ExitStack()

    def delete(self):
        self._resources.close()

    def get_node(self, name):
        return next(node for node in self.nodes if node.name == name)

    def create(self, resource):
        if "status" in resource:
            self._api.create_with_status(resource)
        else:
            self._api.create(resource)
        self._resources.callback(self._api.delete, resource)

    def start_process(self, machine, name, arguments):
        process = machine.start(arguments, self._logs / f"{name}.log")
        self._resources.callback(process.wait)
        self._resources.callback(process.kill)

    def start_speakers(self, options):
        for node in self.nodes:
            self.create(objects.node(node.name, node.internal_ips))
            self.create(objects.speaker_pod(node.name, node.internal_ips[0], options))

        # The speakers have the same capabilities as in the chart.
        capabilities = "-all,+net_raw,+net_admin" if "--stable-flows" in options else "-all,+net_raw"
        for node in self.nodes:
            self.start_process(node, f"speaker-{node.name}", [
                "setpriv", f"--bounding-set={capabilities}", get_settings().executable, "speaker",
                "--node-name", node.name, "--pod-name", f"speaker-{node.name}", "--host", node.internal_ips[0],
                "--kubeconfig", write_kubeconfig("speaker"), *options])
        for node in self.nodes:
            wait_until(f"the speaker on {node.name} is ready", lambda: _is_speaker_ready(node),
                       timeout_seconds=_START_TIMEOUT_SECONDS)

    def create_service(self, vlan, families=("IPv4", "IPv6"), has_udp_port=False, has_stable_flows=False):
        """Creates a Service with new IPs in a VLAN, and with an endpoint on every node."""
        number = next(_service_numbers[vlan])
        name = f"web-{vlan}-{number}"
        addresses = [address for address in get_addresses(vlan, number) if objects.get_family(address) in families]
        protocols = ["TCP", "UDP"] if has_udp_port else ["TCP"]
        for family in families:
            pods = {node.name: node.pod_addresses[family] for node in self.nodes}
            self.create(objects.endpoint_slice(name, family, protocols, pods))
        annotations = {"clarion-lb.dev/stable-flows": "true"} if has_stable_flows else {}
        resource = objects.service(name, addresses, protocols, annotations)
        self.create(resource)
        return Service(resource, vlan, addresses)

    def get_condition(self, service, condition_type):
        """Returns the status and the reason of a Service's condition, or None if the Service does not have it."""
        for condition in self._api.get(service.resource)["status"].get("conditions", []):
            if condition["type"] == condition_type:
                return condition["status"], condition["reason"]
        return None

    def get_health(self, address):
        """Returns the state and the reason of an IP's verdict from the controller's metrics, which have no delay."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
        connection = http.client.HTTPSConnection(HOST_ADDRESS, get_settings().metrics_port, context=context, timeout=60)
        with contextlib.closing(connection):
            connection.request("GET", "/metrics", headers={"Authorization": f"Bearer {self._api.token}"})
            metrics = connection.getresponse().read().decode()
        for series in re.findall(r"^clarion_address_health\{(.*)\} 1", metrics, re.MULTILINE):
            labels = dict(re.findall(r'(\w+)="([^"]*)"', series))
            if labels["ip"] == address:
                return labels["state"], labels.get("reason", "")
        return None

    def get_speaker_warnings(self):
        """Returns the log lines of all speakers with the level warn or error."""
        lines = [line for log in self._logs.glob("speaker-*.log") for line in log.read_text().splitlines()]
        return [line for line in lines if re.search(r'"level":"(warn|error)', line)]

    def save_diagnostics(self, name):
        """Saves the Services and the speakers' reports next to the logs."""
        for kind, namespace in (("Service", "default"), ("SpeakerReport", objects.CLARION_NAMESPACE)):
            try:
                text = json.dumps(self._api.list(kind, namespace))
            except ApiError as error:
                text = json.dumps(str(error))
            (self._logs / f"{name}.{kind}s.json").write_text(text)


def _is_speaker_ready(node):
    with node.open_socket(socket.AF_INET, socket.SOCK_STREAM) as connection:
        connection.settimeout(5)
        try:
            connection.connect(("127.0.0.1", _SPEAKER_PROBE_PORT))
            connection.sendall(b"GET /readyz HTTP/1.0\r\n\r\n")
            return b" 200 " in connection.recv(100)
        except OSError:
            return False
