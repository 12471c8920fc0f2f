"""Runs a three-node test cluster with Kubernetes' default timers, a load balancer and the Service "web"."""

import contextlib
import os
import re
import signal
import time
from pathlib import Path

from largecluster import api
from largecluster.cluster import run_kubectl
from largecluster.products import CLARION, METALLB
from testcluster import images
from testcluster.layout import ADMIN_KUBECONFIG, STATE, TOOLS, lan_ipv4, network_namespace
from testcluster.system import ClusterError, enter_host, run, wait_until

NODES = ["n1", "n2", "n3"]
SPARED_NODE = "n3"
LAYER2_IP = "10.89.0.200"
BGP_IP = "192.168.10.200"
TIMEOUT_SECONDS = 240

_CLUSTER = "tests/rigs/cluster/cluster"
_WEB_IMAGE = "example.com/web:1"


def start(product, web_nodes):
    """Starts the cluster. The controller runs on the spared node."""
    run(_CLUSTER, "up", "--default-node-timeouts")
    run_kubectl("cordon", *(node for node in NODES if node != SPARED_NODE))
    if product is CLARION:
        images.push_archive(_find_image(CLARION, "clarion"), os.environ["CLARION_IMAGE"])
        install_chart()
    else:
        _install_metallb()
    run_kubectl("uncordon", *NODES)
    _create_web_service(web_nodes)


def install_chart(*values):
    run(TOOLS / "helm", f"--kubeconfig={ADMIN_KUBECONFIG}", "upgrade", "--install", "clarion", "deploy/chart",
        f"--namespace={api.NAMESPACE}", "--create-namespace", "--wait", *(f"--set={value}" for value in values))
    _wait_for_rollout("daemonset/speaker")


def announce_on_lan(nodes):
    _configure("IPAddressPool", {"addresses": [f"{LAYER2_IP}/32"]})
    selectors = [{"matchLabels": {"kubernetes.io/hostname": node}} for node in nodes]
    _configure("L2Advertisement", {"nodeSelectors": selectors})


def advertise_to_router():
    run("tests/rigs/cluster/router-frr", "--bfd")
    _configure("IPAddressPool", {"addresses": [f"{BGP_IP}/32"]})
    _configure("BGPAdvertisement", {})
    _create_peer()


def enable_bfd():
    _configure("BFDProfile", {})
    _run_in_namespace("patch", "bgppeer", "bench", "--type=merge", '--patch={"spec": {"bfdProfile": "bench"}}')


def enable_stable_flows(*values):
    install_chart("speaker.stableFlows.enabled=true", *values)
    run_kubectl("annotate", "--overwrite", "service/web", "clarion-lb.dev/stable-flows=true")
    run_kubectl("wait", "service/web", "--for=condition=clarion-lb.dev/StableFlows", f"--timeout={TIMEOUT_SECONDS}s")


def find_layer2_owner():
    neighbor = run(*enter_host("client"), "ip", "neighbor", "show", LAYER2_IP)
    return next(node for node in NODES
                if run(*enter_host(node), "ip", "-brief", "link", "show", "eth0").split()[2] in neighbor)


def find_speaker_process(node):
    for pid in run("ip", "netns", "pids", network_namespace(node)).split():
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            if {"speaker", "/speaker"}.intersection(Path(f"/proc/{pid}/cmdline").read_text().split("\0")[:2]):
                return int(pid)
    raise ClusterError(f"No speaker runs on {node}. Check its logs.")


def pause(node, seconds):
    """Imitates a paused virtual machine: the node keeps its carrier, exchanges no frames, and its speaker stops."""
    speaker = find_speaker_process(node)
    set_port_state = [*enter_host("lan"), "bridge", "link", "set", "dev", network_namespace(node), "state"]
    run(*set_port_state, "disabled")
    os.kill(speaker, signal.SIGSTOP)
    time.sleep(seconds)
    run(*set_port_state, "forwarding")
    os.kill(speaker, signal.SIGCONT)


def boot(node):
    """Boots a node with new pods, because the kubelet's restart backoff would grow with every power loss."""
    run_kubectl("delete", "pods", "--all-namespaces", f"--field-selector=spec.nodeName={node}", "--force")
    # Unlike a real node, a simulated node keeps its conntrack entries without power.
    run(*enter_host(node), "conntrack", "--flush")
    run(_CLUSTER, "power-on", node)


def replace_speakers():
    _run_in_namespace("rollout", "restart", "daemonset/speaker")
    _wait_for_rollout("daemonset/speaker")


def wait_for_pods():
    client = api.Api()

    def are_all_ready():
        pods = client.get("/api/v1/pods")["items"]
        speakers = [pod for pod in pods if pod["metadata"]["labels"].get("component") == "speaker"]
        return len(speakers) == len(NODES) and all(map(_is_ready, pods))

    wait_until("all pods are ready", are_all_ready, TIMEOUT_SECONDS, interval_seconds=0.5)


def wait_for_routes():
    wait_until("the router has a route through each node",
               lambda: run(*enter_host("router"), "ip", "route", "show", BGP_IP).count("via") == len(NODES),
               TIMEOUT_SECONDS)


def wait_for_bfd():
    command = ["vtysh", "--config_dir", STATE / "frr", "--vty_socket", STATE / "frr", "-c", "show bfd peers"]
    wait_until("all BFD sessions are up", lambda: run(*command).count("Status: up") == len(NODES), TIMEOUT_SECONDS)


def _is_ready(pod):
    conditions = {condition["type"]: condition["status"] for condition in pod["status"].get("conditions", [])}
    return conditions.get("Ready") == "True" and "deletionTimestamp" not in pod["metadata"]


def _find_image(product, name):
    return re.search(rf"image: (\S+/{name}:\S+)", product.manifests[-1].read_text())[1]


def _install_metallb():
    for component, executable in METALLB.executables.items():
        root = STATE / f"metallb-{component}"
        run("install", "-D", executable, root / component)
        images.push_root_filesystem(_find_image(METALLB, component), root, [f"/{component}"])
    run_kubectl("apply", f"--filename={METALLB.manifests[0]}")
    _wait_for_rollout("deployment/controller")
    # The scenarios do not need the webhook, which starts only when the kubelet has refreshed its certificate's volume.
    run_kubectl("delete", "validatingwebhookconfigurations", "--all")
    _run_in_namespace("annotate", "pods", "--all", "example.com/refresh-volumes=true")


def _create_web_service(nodes):
    script = os.path.abspath("tests/rigs/testing/Clusters/whoami.pl")
    run("tests/rigs/testing/Clusters/script-image", _WEB_IMAGE, script, STATE / "web.tar")
    images.push_archive(_WEB_IMAGE, STATE / "web.tar")
    run_kubectl("label", "nodes", *nodes, "app=web")
    labels = {"app": "web"}
    container = {"name": "web", "image": _WEB_IMAGE, "resources": {"requests": {"cpu": "100m"}},
                 "readinessProbe": {"tcpSocket": {"port": 80}, "periodSeconds": 1}}
    template = {"metadata": {"labels": labels}, "spec": {"nodeSelector": labels, "containers": [container]}}
    client = api.Api()
    client.create("/apis/apps/v1/namespaces/default/daemonsets", {
        "metadata": {"name": "web"}, "spec": {"selector": {"matchLabels": labels}, "template": template}})
    client.create(api.SERVICES, {
        "metadata": {"name": "web"}, "spec": {"type": "LoadBalancer", "selector": labels, "ports": [{"port": 80}]}})


def _create_peer():
    _configure("BGPPeer", {"myASN": 64512, "peerASN": 64500, "peerAddress": lan_ipv4("router")}, "v1beta2")


def _configure(kind, spec, version="v1beta1"):
    api.Api().create(f"/apis/metallb.io/{version}/namespaces/{api.NAMESPACE}/{kind.lower()}s",
                     {"apiVersion": f"metallb.io/{version}", "kind": kind, "metadata": {"name": "bench"}, "spec": spec})


def _wait_for_rollout(workload):
    _run_in_namespace("rollout", "status", workload, f"--timeout={TIMEOUT_SECONDS}s")


def _run_in_namespace(*arguments):
    run_kubectl(f"--namespace={api.NAMESPACE}", *arguments)
