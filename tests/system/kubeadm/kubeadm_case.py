"""Provides empty kubeadm nodes, and the steps and checks that the tests share."""
import json
import os
import shutil
import subprocess
import tempfile
import time
import unittest
import uuid

import guide
from guide import VIP
from testcluster import images, kubeadm, layout, node, system

COMMAND_TIMEOUT_SECONDS = 900
WAIT_TIMEOUT_SECONDS = 400
DIAGNOSTICS = layout.REPOSITORY / "artifacts/test/kubeadm"

CLIENT_PODS = """
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: curl}
spec:
  selector: {matchLabels: {app: curl}}
  template:
    metadata: {labels: {app: curl}}
    spec:
      containers: [{name: curl, image: "curl:1"}]
      terminationGracePeriodSeconds: 0
      tolerations: [{operator: Exists}]
"""


def log(message):
    print(time.strftime("%H:%M:%S"), message)


def cluster(*arguments, input=None):
    return system.run(layout.REPOSITORY / "tests/rigs/cluster/cluster", *arguments, input=input)


def kubectl(*arguments, input=None):
    """Runs kubectl on the client host, through the VIP."""
    return cluster("kubectl", f"--server=https://{VIP}:6443", "--request-timeout=30s", *arguments, input=input)


def shell(name, script):
    """Runs a script on a node and returns its output. Raises ClusterError if any of its commands fails."""
    return system.run(*kubeadm.enter(name), "KUBECONFIG=/etc/kubernetes/admin.conf",
                      "timeout", COMMAND_TIMEOUT_SECONDS, "bash", "-e", "-o", "pipefail", "-c", script)


def eventually(check, *arguments):
    """Repeats a check until it passes and returns its result, or raises its last failure."""
    deadline = time.monotonic() + WAIT_TIMEOUT_SECONDS
    while True:
        try:
            return check(*arguments)
        except (AssertionError, system.ClusterError):
            if time.monotonic() > deadline:
                raise
        time.sleep(2)


def get_status(name):
    output = shell(name, "clarion vip status -o json || true")
    assert output, f"The agent on {name} does not respond."
    return json.loads(output)


def create_key():
    _, command = guide.get_blocks("Build the files")
    with tempfile.TemporaryDirectory() as folder:
        script = f"mkdir -p artifacts/vip\n{command}\ncat artifacts/vip/clarion-vip.key"
        return subprocess.check_output(["bash", "-e", "-c", script], cwd=folder, text=True)


class KubeadmTestCase(unittest.TestCase):
    def start_nodes(self, count):
        self.addCleanup(cluster, "down")
        self.addCleanup(self._save_logs)
        cluster("up", "--kubeadm", "--nodes", count)
        self.nodes = [f"n{index}" for index in range(1, count + 1)]
        self.control_plane = []
        self.key = create_key()
        self.executable = os.environ.get("CLARION_EXECUTABLE")
        self.archive = os.environ.get("CLARION_IMAGE")

    def prepare(self, name):
        home = kubeadm.get_home(name)
        shutil.copy(self.executable, home / "clarion")
        shutil.copy(self.archive, home / "clarion.tar")
        (home / "clarion-vip.key").write_text(self.key)
        shell(name, "".join(guide.get_blocks("Prepare each node")))

    def add_node(self, name):
        log(f"joining {name}")
        self.prepare(name)
        shell(name, shell(self.control_plane[0], *guide.get_blocks("Add a node")))
        self.control_plane.append(name)
        self.verify()

    def start_client_pods(self):
        with tempfile.TemporaryDirectory() as folder:
            images.copy_programs([shutil.which("curl"), shutil.which("sleep")], folder)
            images.push_root_filesystem("curl:1", folder, [shutil.which("sleep"), "infinity"])
        kubectl("apply", "--filename=-", input=CLIENT_PODS)

    def find_holders(self, interface="lo"):
        """Returns the running nodes whose kernel has the VIP."""
        running = filter(node.is_running, self.nodes)
        return [name for name in running if shell(name, f"ip address show dev {interface} to {VIP}")]

    def get_owner(self):
        holders = self.find_holders()
        self.assertEqual(1, len(holders), holders)
        return holders[0]

    def verify(self):
        """Waits until the guide's verification passes on every control-plane node, and exactly one has the VIP."""
        for name in self.control_plane:
            eventually(self.assert_members_are_ready, name)
            eventually(shell, name, *guide.get_blocks("Verification"))
        self.assertIn(eventually(self.get_owner), self.control_plane)

    def assert_members_are_ready(self, name):
        ready = [member["node"] for member in get_status(name)["members"] if member["level"] == "Ready"]
        self.assertCountEqual(map(layout.lan_ipv4, self.control_plane), ready)

    def verify_clients(self, names):
        """Waits until kubectl can write, and until kube-proxy and a pod on each of the nodes work through the VIP."""
        service = eventually(self._create_service)
        for name in names:
            eventually(shell, name, f"iptables-nft-save | grep default/{service}")
            eventually(self._request_from_pod, name)

    def _create_service(self):
        service = f"test-{uuid.uuid4().hex}"
        kubectl("create", "service", "clusterip", service, "--tcp=80")
        return service

    def _request_from_pod(self, name):
        pod = kubectl("get", "pods", f"--field-selector=spec.nodeName={name}", "--output=name").strip()
        response = kubectl("exec", pod, "--", "curl", "--max-time", 10, f"https://{VIP}:6443/readyz",
                           "--cacert", "/var/run/secrets/kubernetes.io/serviceaccount/ca.crt")
        self.assertEqual("ok", response)

    def _save_logs(self):
        folder = DIAGNOSTICS / self._testMethodName
        shutil.rmtree(folder, ignore_errors=True)
        shutil.copytree(layout.LOGS, folder)
        for pods in layout.STATE.glob("node/*/disk/var/log/pods"):
            system.run("cp", "--recursive", pods, folder, check=False)
