"""Runs etcd, kube-apiserver and the processes of one load balancer. The harness stands in for the kubelets."""

import base64
import concurrent.futures
import json
import os
import subprocess
import tempfile
from pathlib import Path

from testcluster import control_plane, layout, network, system
from testcluster.system import ClusterError

from . import api, lan, objects

CONTROLLER = "controller"


class Cluster:
    """Has the nodes w0, w1 and so on, of which the first have a real speaker, and the Services s0, s1 and so on."""

    def __init__(self, product, speaker_count, endpoint_count):
        self.product = product
        self.speaker_count = speaker_count
        self.endpoint_count = endpoint_count
        self.speakers = [f"w{index}" for index in range(self.speaker_count)]
        self.node_count = 0
        self.service_count = 0
        self._processes = {}
        self._workloads = {}
        # The threads keep their connections, so a measurement includes no TLS handshake.
        self._pool = concurrent.futures.ThreadPoolExecutor(8)

    def create(self):
        start_api_server()
        self.api = api.Api()
        self.client = lan.ArpClient(lan.create(self.speaker_count))
        self._install()
        self.add_nodes(self.speaker_count)
        self.add_speaker_pods(range(self.speaker_count))
        self.api.load(api.PODS, [objects.pod(self._workloads[CONTROLLER], CONTROLLER, "w0", layout.lan_ipv4("cp"))])

    def close(self):
        self._pool.shutdown()
        self.kill(*self._processes)

    def get_node_ip(self, index):
        return str((lan.FIRST_NODE_IP if index < self.speaker_count else lan.FIRST_SIMULATED_NODE_IP) + index)

    def add_nodes(self, total):
        indexes = range(self.node_count, total)
        self.api.load(api.NODES, (objects.node(f"w{index}", self.get_node_ip(index)) for index in indexes))
        self.node_count += len(indexes)

    def add_speaker_pods(self, indexes):
        self.api.load(api.PODS, (
            objects.pod(self._workloads["speaker"], f"speaker-w{index}", f"w{index}", self.get_node_ip(index))
            for index in indexes))

    def create_slice(self, index):
        return objects.endpoint_slice(index, self.endpoint_count, self.node_count)

    def create_services(self, count):
        """Creates Services with endpoints through the API server, and returns their indexes."""
        def create(index):
            self.api.create(api.SERVICES, objects.service(index))
            self.api.create(api.SLICES, self.create_slice(index))

        indexes = range(self.service_count, self.service_count + count)
        self.service_count += count
        list(self._pool.map(create, indexes))
        return indexes

    def find_ip(self, index):
        """Returns the load balancer IP of a Service, or None."""
        ingress = self.api.get(f"{api.SERVICES}/s{index}")["status"]["loadBalancer"].get("ingress")
        return ingress[0]["ip"] if ingress else None

    def start(self, *names):
        """Starts the controller or the speakers of nodes, with the arguments and the environment of their pods."""
        for name in names:
            component = CONTROLLER if name == CONTROLLER else "speaker"
            pod = self.api.get(f"{api.PODS}/{CONTROLLER if name == CONTROLLER else f'speaker-{name}'}")
            container = self._mount_volumes(pod)
            environment = {item["name"]: _resolve_variable(item, pod) for item in container["env"]}
            environment.update(
                PATH=os.environ["PATH"], KUBECONFIG=control_plane.get_kubeconfig_path(component),
                METALLB_NAMESPACE=api.NAMESPACE)
            replaced_options = ("--log-level", "--webhook-mode", "--failover-time")
            arguments = [item for item in container["args"] if not item.startswith(replaced_options)]
            arguments.append("--log-level=warn")
            if name == CONTROLLER:
                arguments.append("--webhook-mode=disabled")
            elif self.product.failover_time:
                arguments.append(f"--failover-time={self.product.failover_time}")
            host = "cp" if name == CONTROLLER else name
            with open(layout.LOGS / f"{name}.log", "ab") as log:
                self._processes[name] = subprocess.Popen(
                    [*system.enter_host(host), self.product.executables[component], *arguments],
                    env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def kill(self, *names):
        processes = [self._processes.pop(name) for name in names]
        for process in processes:
            process.kill()
        for process in processes:
            process.wait()

    def kill_all(self):
        """Kills all processes, and deletes the controller's Lease so that the next controller does not wait for it."""
        self.kill(*self._processes)
        run_kubectl("delete", "leases", "--all", "--namespace", api.NAMESPACE)

    def get_process_ids(self):
        """Returns the IDs of the running processes by name. Raises ClusterError if one has exited."""
        for name, process in self._processes.items():
            if process.poll() is not None:
                log = (layout.LOGS / f"{name}.log").read_text()
                raise ClusterError(f"The process {name} exited with code {process.returncode}: {log[-1000:]}")
        return {name: process.pid for name, process in self._processes.items()}

    def _install(self):
        run_kubectl("create", "--validate=false", *(f"--filename={path}" for path in self.product.manifests))
        run_kubectl("delete", "validatingwebhookconfigurations", "--all")
        for component, resource in ((CONTROLLER, "deployments"), ("speaker", "daemonsets")):
            path = f"/apis/apps/v1/namespaces/{api.NAMESPACE}/{resource}/{component}"
            self._workloads[component] = self.api.get(path)
            token = run_kubectl("create", "token", component, "--namespace", api.NAMESPACE, "--duration=24h").strip()
            control_plane.write_kubeconfig(component, layout.lan_ipv4("cp"), token)
        self.api.create(f"/api/v1/namespaces/{api.NAMESPACE}/secrets",
                        {"metadata": {"name": "memberlist"}, "stringData": {"secretkey": os.urandom(64).hex()}})
        for kind, spec in (("IPAddressPool", {"addresses": [lan.POOL]}), ("L2Advertisement", {})):
            path = f"{api.METALLB}/{kind.lower()}s"
            system.wait_until(f"{kind}s are served", lambda: self.api.get(path), 60)
            self.api.create(
                path, {"apiVersion": "metallb.io/v1beta1", "kind": kind, "metadata": {"name": "lan"}, "spec": spec})

    def _mount_volumes(self, pod):
        """Creates a folder for each volume, and returns the container with these folders as its mount paths."""
        container = pod["spec"]["containers"][0]
        volumes = {volume["name"]: volume for volume in pod["spec"].get("volumes", [])}
        text = json.dumps(container)
        for mount in container.get("volumeMounts", []):
            folder = tempfile.mkdtemp(dir=layout.STATE)
            text = text.replace(mount["mountPath"], folder)
            if source := volumes[mount["name"]].get("secret"):
                secret = self.api.get(f"/api/v1/namespaces/{api.NAMESPACE}/secrets/{source['secretName']}")
                for key, value in secret.get("data", {}).items():
                    Path(folder, key).write_bytes(base64.b64decode(value))
        return json.loads(text)


def start_api_server():
    """Starts a cluster without nodes."""
    layout.LOGS.mkdir(parents=True)
    network.create([], multicast_snooping=False)
    control_plane.start_api_server([])


def _resolve_variable(variable, pod):
    if "valueFrom" not in variable:
        return variable.get("value", "")
    section, field = variable["valueFrom"]["fieldRef"]["fieldPath"].split(".")
    return pod[section][field]


def run_kubectl(*arguments):
    return system.run(layout.TOOLS / "kubectl", f"--kubeconfig={layout.ADMIN_KUBECONFIG}",
                      f"--cache-dir={layout.STATE}/kubectl", *arguments)
