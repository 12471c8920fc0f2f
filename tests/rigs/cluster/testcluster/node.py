"""Boots and powers off nodes. Each node runs containerd, kube-proxy and a kubelet in dedicated namespaces."""
import json
import resource
from string import Template

from . import cgroups, control_plane, images, layout, network, registry
from .system import find_process, kill_process, run, start_process, write_file


def power_on(node, settings):
    folder = layout.STATE / "node" / node
    _write_configuration(node, folder, settings)
    network.set_cable(node, connected=True)
    start_process(node, node, [
        "unshare", "--mount", "--pid", "--uts", "--ipc", "--fork", "--kill-child", "--mount-proc",
        "bash", layout.PACKAGE / "boot-node.sh", "join", node, cgroups.create(node), layout.STATE, layout.TOOLS,
        f"{layout.lan_ipv4(node)},{layout.lan_ipv6(node)}", "systemd" if settings["kubeadm"] else "kubelet"])


def power_off(node):
    """Simulates a power failure. The cable is disconnected first, so that no FIN or RST leaves the node."""
    network.set_cable(node, connected=False)
    kill_process(node)
    network.clear_kernel_state(node)
    cgroups.remove(node)


def is_running(node):
    return find_process(node) is not None


def has_init(node):
    """Returns whether the first process of a running node has started, which is required to enter the node."""
    return run("pgrep", "--parent", find_process(node), check=False) != ""


def enter(node):
    """Returns the prefix that runs a command in all namespaces of a running node."""
    pid = find_process(node)
    init_pid = run("pgrep", "--parent", pid).split()[0]
    return ["nsenter", "--target", init_pid, "--mount", "--uts", "--ipc", "--net", "--pid"]


def _create_runtime_spec():
    """Returns the default OCI spec with the limits on open files that containerd 2 and CRI-O inherit from systemd."""
    spec = json.loads(run("ctr", "oci", "spec"))
    # Exceeding the current hard limit requires CAP_SYS_RESOURCE, which root may lack in a container.
    _, hard_limit = resource.getrlimit(resource.RLIMIT_NOFILE)
    spec["process"]["rlimits"] = [{"type": "RLIMIT_NOFILE", "soft": 1024, "hard": min(hard_limit, 524288)}]
    return spec


def _write_configuration(node, folder, settings):
    runtime_spec = folder / "runtime-spec.json"
    write_file(runtime_spec, json.dumps(_create_runtime_spec()))
    values = {
        "node": node,
        "runtime_spec": runtime_spec,
        "dns_server": layout.lan_ipv4("cp"),
        "proxy_kubeconfig": control_plane.get_kubeconfig_path("kube-proxy"),
        "proxy_mode": settings["proxy_mode"],
        "proxy_sync_period": settings["proxy_sync_period"],
        "node_status_frequency": settings["node_timeouts"]["status_frequency"],
        "node_lease_seconds": settings["node_timeouts"]["lease_seconds"],
        "pause_image": images.PAUSE_IMAGE,
        "registry_hosts": registry.HOSTS_FOLDER,
        "snapshotter": settings["snapshotter"],
    }
    for template in (layout.PACKAGE / "templates").iterdir():
        write_file(folder / template.name, Template(template.read_text()).substitute(values))

    bridge = {
        "type": "bridge",
        "bridge": "cni0",
        "isGateway": True,
        "hairpinMode": True,
        "ipam": {
            "type": "host-local",
            "ranges": [[{"subnet": layout.pod_cidr_ipv4(node)}], [{"subnet": layout.pod_cidr_ipv6(node)}]],
            "routes": [{"dst": "0.0.0.0/0"}, {"dst": "::/0"}],
        },
    }
    port_mapping = {"type": "portmap", "capabilities": {"portMappings": True}}
    configuration = {"cniVersion": "0.4.0", "name": "test", "plugins": [bridge, port_mapping]}
    write_file(folder / "cni/10-test.conflist", json.dumps(configuration))


def choose_snapshotter():
    """Returns overlayfs if it works in the state folder. The native snapshotter copies the image for each container."""
    probe = layout.STATE / "overlay-probe"
    for name in ["lower", "upper", "work", "merged"]:
        (probe / name).mkdir(parents=True)
    options = f"lowerdir={probe}/lower,upperdir={probe}/upper,workdir={probe}/work"
    output = run("unshare", "--mount", "sh", "-c", f"mount -t overlay -o {options} overlay {probe}/merged && echo ok",
                 check=False)
    return "overlayfs" if output.strip() == "ok" else "native"
