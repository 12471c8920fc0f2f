"""Prepares nodes on which kubeadm can create a cluster, and builds the images that kubeadm expects."""
import shutil
import tempfile
from pathlib import Path

from . import images, layout, node
from .system import ClusterError, run, wait_until

FILES = layout.PACKAGE / "kubeadm-files"
TOOLS = layout.TOOLS / "kubeadm"
BINARIES = ["coredns", *(f"kubeadm/{name}" for name in [
    "etcd", "etcdctl", "kubeadm", "kubectl", "kubelet", "kube-apiserver", "kube-controller-manager", "kube-proxy",
    "kube-scheduler"])]


def get_version():
    return "v" + run(TOOLS / "kubeadm", "version", "--output=short").strip().removeprefix("v")


def get_upgrade_version():
    """Returns the next patch version. Its images have the same binaries, but an upgrade restarts every component."""
    minor, patch = get_version().rsplit(".", 1)
    return f"{minor}.{int(patch) + 1}"


def push_images():
    version = get_version()
    for image in run(TOOLS / "kubeadm", "config", "images", "list", f"--kubernetes-version={version}").split():
        component = image.rsplit("/", 1)[1].split(":")[0]
        if component == "pause":
            images.push_pause_image(image)
            continue
        with tempfile.TemporaryDirectory() as folder:
            _create_root_filesystem(component, Path(folder))
            for name in {image, image.replace(version, get_upgrade_version())}:
                images.push_root_filesystem(name, folder, [f"/usr/local/bin/{component}"])


def wait_for_boot(name):
    def has_containerd():
        return node.has_init(name) and "Server" in run(*node.enter(name), "ctr", "version", check=False)

    wait_until(f"node {name} has started containerd", has_containerd, 120)


def get_home(name):
    return layout.STATE / "node" / name / "home"


def enter(name):
    """Returns the prefix that runs a command as in a root login on a node."""
    home = get_home(name)
    return [*node.enter(name), "env", "--ignore-environment", f"--chdir={home}", f"HOME={home}", "TERM=xterm",
            "PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"]


def find_admin_kubeconfig():
    for path in sorted(layout.STATE.glob("node/*/overlay/etc/upper/kubernetes/admin.conf")):
        return path
    raise ClusterError("No node has /etc/kubernetes/admin.conf. Run `cluster run n1 kubeadm init` first.")


def _create_root_filesystem(component, root):
    programs = root / "usr/local/bin"
    programs.mkdir(parents=True)
    images.copy_programs(["/bin/sh", shutil.which("sed")], root)
    shutil.copy((layout.TOOLS if component == "coredns" else TOOLS) / component, programs)
    if component == "etcd":
        shutil.copy(TOOLS / "etcdctl", programs)
    images.copy_libraries(programs.iterdir(), root)
    if component == "kube-proxy":
        _add_iptables(root)

    launcher = FILES / "images" / component
    if launcher.exists():
        (programs / component).rename(programs / f"{component}.real")
        shutil.copy(launcher, programs)


def _add_iptables(root):
    iptables = shutil.which("xtables-nft-multi")
    images.copy_programs([iptables, *Path("/usr/lib").glob("*/xtables/*.so")], root)
    for family in ["iptables", "ip6tables"]:
        for suffix in ["", "-save", "-restore"]:
            (root / "usr/local/bin" / (family + suffix)).symlink_to(iptables)
