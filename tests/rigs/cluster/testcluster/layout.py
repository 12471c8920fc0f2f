"""Defines the names, addresses and paths of the cluster. README.md has a diagram."""
import os
from pathlib import Path

PACKAGE = Path(__file__).resolve().parent
REPOSITORY = PACKAGE.parents[3]

# The folder that holds the configuration, data and logs of the running cluster.
STATE = Path("/run/kube-lab")
SETTINGS = STATE / "settings.json"
LOGS = STATE / "log"
ADMIN_KUBECONFIG = STATE / "admin.kubeconfig"

# The folder with the Kubernetes binaries, which tests/rigs/runner/install fills.
TOOLS = Path(os.environ.get("CLARION_TOOLS") or REPOSITORY / "artifacts/tools/default").absolute()

NAMESPACE_PREFIX = "kl-"
SERVICE_CIDRS = "10.96.0.0/16,fd96::/108"

# A point-to-point link connects the calling network namespace to the control plane, for kubectl.
MANAGEMENT_LOCAL_IP = "172.31.255.1"
MANAGEMENT_REMOTE_IP = "172.31.255.2"

# The last part of the LAN addresses of the hosts that are not nodes.
HOST_NUMBERS = {"router": 1, "cp": 2, "client": 100}


def network_namespace(host):
    return NAMESPACE_PREFIX + host


def lan_ipv4(host):
    return f"10.89.0.{_host_number(host)}"


def lan_ipv6(host):
    return f"fd89::{_host_number(host)}"


def pod_cidr_ipv4(node):
    return f"10.244.{_node_index(node)}.0/24"


def pod_cidr_ipv6(node):
    return f"fd44:0:0:{_node_index(node)}::/64"


def _host_number(host):
    if host in HOST_NUMBERS:
        return HOST_NUMBERS[host]
    return 10 + _node_index(host)


def _node_index(node):
    return int(node.removeprefix("n"))
