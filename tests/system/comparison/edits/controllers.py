"""Runs one product's controller and admission webhook on a real API server, without kubelets or speakers."""

import base64
import http.client
import json
import os
import ssl

from sequences import NAMESPACE, create_object, create_service
from testcluster import control_plane, layout, network, system
from testcluster.system import ClusterError, wait_until

TIMEOUT_SECONDS = 120
POLL_SECONDS = 0.03
WEBHOOK_SERVICE = "metallb-webhook-service"


class Controller:
    """Starts the cluster, and reads and writes its objects. It must run inside tests/rigs/cluster/isolated."""

    def __init__(self, product):
        self._marker_subnet = 0
        self._marker_host = 0
        layout.LOGS.mkdir(parents=True)
        network.create([], multicast_snooping=False)
        control_plane.start_api_server([])
        context = ssl.create_default_context(cafile=control_plane.PKI / "ca.crt")
        self._connection = http.client.HTTPSConnection(
            layout.MANAGEMENT_REMOTE_IP, control_plane.API_PORT, context=context, timeout=TIMEOUT_SECONDS)
        if product == "metallb":
            self._start_metallb()
        else:
            self._start_clarion()
        overlapping = create_object("IPAddressPool", "overlapping", {"addresses": ["192.0.2.0/24", "192.0.2.0/25"]})
        wait_until("the webhook rejects an invalid pool",
                   lambda: "denied the request" in (self.write("dry-run", overlapping) or ""), TIMEOUT_SECONDS, 1)
        self.wait_for_pools()

    def write(self, verb, item):
        """Sends "apply", "dry-run" or "delete". Returns the message of a rejection, or None."""
        path = _get_path(item)
        if verb == "delete":
            status, response = self._send("DELETE", path)
        else:
            dry_run = "&dryRun=All" if verb == "dry-run" else ""
            status, response = self._send("PATCH", f"{path}?fieldManager=edits&force=true{dry_run}", item)
        return response["message"] if status >= 300 else None

    def list_services(self):
        return self._send("GET", "/api/v1/services?labelSelector=tier")[1]["items"]

    def list_pools(self):
        return self._send("GET", "/apis/metallb.io/v1beta1/ipaddresspools")[1]["items"]

    def wait_for_pools(self):
        """Changes a marker pool. When that has taken effect, the controller has seen the earlier changes of pools."""
        self._marker_subnet = (self._marker_subnet + 1) % 250
        spec = {"addresses": [f"198.18.{self._marker_subnet}.0/24"], "autoAssign": False}
        self._apply(create_object("IPAddressPool", "marker", spec))
        self.wait_for_services()

    def wait_for_services(self):
        """Changes a marker Service, and waits until the controller has processed that change."""
        self._marker_host = self._marker_host % 250 + 1
        ip = f"198.18.{self._marker_subnet}.{self._marker_host}"
        marker = create_service("default", "marker")
        marker["spec"]["loadBalancerIP"] = ip
        self._apply(marker)
        wait_until(f"the marker Service has {ip}", lambda: get_ips(self._send("GET", _get_path(marker))[1]) == [ip],
                   TIMEOUT_SECONDS, POLL_SECONDS)

    def _start_metallb(self):
        # The webhook reads this folder of TMPDIR, regardless of --cert-dir.
        folder = layout.STATE / "k8s-webhook-server/serving-certs"
        self._start([layout.TOOLS / "metallb-native.yaml"],
                    ["env", f"TMPDIR={layout.STATE}", layout.TOOLS / "metallb-controller", f"--cert-dir={folder}"])
        # A kubelet would mount this Secret.
        path = f"/api/v1/namespaces/{NAMESPACE}/secrets/metallb-webhook-cert"
        wait_until("MetalLB has a certificate", lambda: self._send("GET", path)[1].get("data"), TIMEOUT_SECONDS)
        files = self._send("GET", path)[1]["data"]
        for name in ("tls.key", "tls.crt"):
            system.write_file(folder / name, base64.b64decode(files[name]).decode())

    def _start_clarion(self):
        folder = layout.REPOSITORY / "deploy/manifests"
        self._start([folder / "namespace.yaml", folder / "clarion.yaml"],
                    [os.environ["CLARION_EXECUTABLE"], "controller", "--orphan-grace=100ms"])

    def _start(self, manifests, command):
        _run_kubectl("create", "--validate=false", *(f"--filename={path}" for path in manifests))
        ip = layout.lan_ipv4("cp")
        self._apply({"apiVersion": "v1", "kind": "Node", "metadata": {"name": "n1", "labels": {"tier": "gold"}}})
        self._apply({
            "apiVersion": "v1", "kind": "Pod", "metadata": {"name": "controller", "namespace": NAMESPACE},
            "spec": {"serviceAccountName": "controller", "containers": [{"name": "controller", "image": "unused"}]}})
        self._apply({
            "apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "addressType": "IPv4",
            "metadata": {"name": WEBHOOK_SERVICE, "namespace": NAMESPACE,
                         "labels": {"kubernetes.io/service-name": WEBHOOK_SERVICE}},
            "ports": [{"name": "", "port": 9443}], "endpoints": [{"addresses": [ip], "conditions": {"ready": True}}]})
        token = _run_kubectl("create", "token", "controller", "--namespace", NAMESPACE, "--duration=24h").strip()
        control_plane.write_kubeconfig("controller", ip, token)
        system.start_process("controller", "cp", [
            *command, f"--kubeconfig={control_plane.get_kubeconfig_path('controller')}", f"--namespace={NAMESPACE}",
            "--pod-name=controller", "--webhook-mode=enabled", "--port=0", "--log-level=warn"])

    def _apply(self, item):
        if rejection := self.write("apply", item):
            raise ClusterError(f"{_get_path(item)} was rejected: {rejection}")

    def _send(self, method, path, body=None):
        headers = {
            "Authorization": f"Bearer {control_plane.ADMIN_TOKEN}", "Content-Type": "application/apply-patch+yaml"}
        self._connection.request(method, path, body and json.dumps(body), headers)
        response = self._connection.getresponse()
        return response.status, json.load(response)


def get_ips(service):
    return [ingress["ip"] for ingress in service["status"]["loadBalancer"].get("ingress", [])]


def _get_path(item):
    metadata = item["metadata"]
    group = "/api/v1" if item["apiVersion"] == "v1" else f"/apis/{item['apiVersion']}"
    scope = f"/namespaces/{metadata['namespace']}" if "namespace" in metadata else ""
    resource = "communities" if item["kind"] == "Community" else f"{item['kind'].lower()}s"
    return f"{group}{scope}/{resource}/{metadata['name']}"


def _run_kubectl(*arguments):
    return system.run(layout.TOOLS / "kubectl", f"--kubeconfig={layout.ADMIN_KUBECONFIG}",
                      f"--cache-dir={layout.STATE}/kubectl", *arguments)
