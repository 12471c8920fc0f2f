"""Gives each node a dedicated cgroup, which becomes the root of the node's cgroup namespace.

All nodes share one kernel. Without this separation, every kubelet would scan the containers of all nodes and of all
other clusters, and would spend seconds on each container that its containerd does not know. Removing a node's cgroup
also removes the cgroups of its dead containers.
"""
import errno
import os
import uuid
from pathlib import Path

from .layout import STATE
from .system import wait_until, write_file

ROOT = Path("/sys/fs/cgroup")


def create(node):
    """Creates the node's cgroup in every hierarchy, and returns the file that lists their paths."""
    if _uses_cgroup_v2():
        # A container runtime would enable these controllers itself, but it cannot from inside a cgroup namespace.
        available = (ROOT / "cgroup.controllers").read_text().split()
        required = [f"+{name}" for name in ["cpu", "cpuset", "memory", "pids"] if name in available]
        (ROOT / "cgroup.subtree_control").write_text(" ".join(required))

    name = f"test-cluster-{node}-{uuid.uuid4().hex[:8]}"
    cgroups = [parent / name for parent in _find_parents()]
    write_file(_get_list_path(node), "".join(f"{cgroup}\n" for cgroup in cgroups))
    for cgroup in cgroups:
        cgroup.mkdir()
        # With cgroup v1, a new cpuset has no CPUs or memory nodes, and rejects processes until it has both.
        if (cgroup / "cpuset.effective_cpus").exists():
            for setting in ["cpuset.cpus", "cpuset.mems"]:
                (cgroup / setting).write_text((cgroup.parent / setting).read_text())
    return _get_list_path(node)


def remove(node):
    """Removes the cgroups of a node that was killed, as soon as its processes have exited."""
    list_path = _get_list_path(node)
    if not list_path.exists():
        return
    cgroups = list_path.read_text().splitlines()
    wait_until(f"the processes of node {node} have exited", lambda: all(map(_try_remove_tree, cgroups)), 60)
    list_path.unlink()


def _uses_cgroup_v2():
    return (ROOT / "cgroup.controllers").exists()


def _find_parents():
    # With cgroup v2, a cgroup that contains processes cannot delegate controllers, so the parent is the root.
    if _uses_cgroup_v2():
        return [ROOT]

    # With cgroup v1, the nodes stay within the caller's cgroups, so that the caller's limits apply to them.
    parents = []
    for line in Path("/proc/self/cgroup").read_text().splitlines():
        _, controllers, path = line.split(":", 2)
        hierarchy = controllers.removeprefix("name=") or "unified"
        parents.append(ROOT / hierarchy / path.lstrip("/"))
    return [parent for parent in parents if parent.is_dir()]


def _try_remove_tree(cgroup):
    try:
        for folder, _, _ in os.walk(cgroup, topdown=False):
            os.rmdir(folder)
    except OSError as error:
        if error.errno != errno.EBUSY:
            raise
        return False
    return True


def _get_list_path(node):
    return STATE / "node" / node / "cgroups"
