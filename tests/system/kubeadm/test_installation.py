"""Runs every command of the installation, upgrade and uninstall pages on one node, with Ingress and Gateway API."""
import json

import builds
from kubeadm_case import eventually, kubectl
from lifecycle_case import FOLDER, REGISTRY, LifecycleTestCase
from testcluster import layout, registry, system

POOL_ADDRESS = r"10\.89\.0\.2\d\d|198\.51\.100\."
FOREIGN_OBJECTS = ["service/foreign", "ingress/foreign"]

POLICY = """
apiVersion: clarion-lb.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: defaults, namespace: clarion-gateway}
spec: {sourceRanges: {allow: [0.0.0.0/0]}}
"""

SECOND_CLASS = """
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: internal}
spec: {controllerName: clarion-lb.dev/gateway}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: internal}
spec: {gatewayClassName: internal, listeners: [{name: http, port: 80, protocol: HTTP}]}
"""


class InstallationTests(LifecycleTestCase):
    def setUp(self):
        self.start_nodes(1)
        self.create_cluster(builds.publish_current())

    def test_script_installs_upgrades_rolls_back_and_uninstalls(self):
        self.start_registry()
        self.follow("installation.md#install-with-the-script")
        eventually(lambda: self.follow("installation.md#verification"))
        self.follow("upgrades.md#save-the-values")
        self.apply("sites.yaml")
        self.follow("installation.md#ingress-with-helm")
        self.follow("installation.md#gateway-api-crds")
        self.follow("installation.md#gateway-api-with-helm")
        self.apply("gateway.yaml")
        addresses = self.wait_for_sites()
        pods = self.list_pods()

        self.follow("upgrades.md#upgrade-with-the-install-script")
        eventually(lambda: self.follow("upgrades.md#verification"))
        self.follow("upgrades.md#upgrade-with-helm")
        self.follow("upgrades.md#change-a-value")
        self.assertLess(pods, self.list_pods())
        self.follow("upgrades.md#roll-back")
        eventually(lambda: self.assertEqual(len(pods), len(self.list_pods())))
        self.assertEqual(addresses, self.wait_for_sites())

        self.create_objects_of_a_user()
        self.assert_helm_test_fails_without_proxies()
        self.follow("uninstall.md#uninstall-with-helm")
        self.finish_uninstallation()

    def test_manifests_install_upgrade_and_uninstall(self):
        self.follow("installation.md#kube-proxy")
        self.assertIn("strictARP: true", kubectl("get", "-n", "kube-system", "configmap/kube-proxy", "-o", "yaml"))
        addresses = self.install_manifests()
        pods = self.list_pods()

        self.follow("upgrades.md#upgrade-with-manifests")
        eventually(lambda: self.follow("upgrades.md#verification"))
        self.assertEqual(pods, self.list_pods())
        self.assertEqual(addresses, self.wait_for_sites())

        self.create_objects_of_a_user()
        self.follow("uninstall.md#uninstall-the-manifests")
        self.finish_uninstallation()

    def test_chart_adopts_an_installation_disables_the_proxies_and_reinstalls(self):
        addresses = self.install_manifests()
        pods = self.list_pods()
        self.follow("installation.md#switch-to-helm")
        self.assertEqual(pods, self.list_pods())

        self.follow("uninstall.md#remove-only-the-proxies")
        eventually(lambda: self.assertEqual("", kubectl("get", "-n", "clarion-gateway", "pods,services")))

        self.follow("uninstall.md#uninstall-with-helm")
        self.follow("uninstall.md#clear-the-addresses")
        self.assert_no_status_has_an_address("services,ingresses,gateways")
        kubectl("delete", "--filename", FOLDER / "pool.yaml")
        self.follow("installation.md#install-with-helm")
        self.follow("installation.md#ingress-with-helm")
        self.follow("installation.md#gateway-api-with-helm")
        self.assertEqual({**addresses, "ingress/web": "10.89.0.250"}, self.wait_for_sites())

    def install_manifests(self):
        self.follow("installation.md#install-with-manifests")
        eventually(lambda: self.follow("installation.md#verification"))
        self.apply("pool.yaml")
        self.apply("sites.yaml")
        self.follow("installation.md#ingress-with-manifests")
        self.wait_for_sites(["ingress/web"])
        self.follow("installation.md#gateway-api-crds")
        self.follow("installation.md#gateway-api-with-manifests")
        self.apply("gateway.yaml")
        return self.wait_for_sites()

    def create_objects_of_a_user(self):
        kubectl("apply", "--filename=-", input=POLICY)
        kubectl("apply", "--filename=-", input=SECOND_CLASS)
        eventually(lambda: self.assertRegex(
            kubectl("get", "gateway/internal", "--output=jsonpath={.status.addresses}"), POOL_ADDRESS))

    def assert_helm_test_fails_without_proxies(self):
        kubectl("patch", "-n", "clarion-gateway", "daemonset/gateway-proxy",
                "--patch", "spec: {template: {spec: {nodeSelector: {no-such-label: x}}}}")
        eventually(lambda: self.assertEqual(
            "", kubectl("get", "-n", "clarion-gateway", "pods", "--selector=component=gateway-proxy")))
        with self.assertRaises(system.ClusterError):
            self.run_as_administrator("helm test clarion -n metallb-system")
        self.assertIn("DaemonSet/gateway-proxy", kubectl("logs", "-n", "metallb-system", "clarion-status"))

    def finish_uninstallation(self):
        self.create_objects_of_another_controller()
        foreign_objects = kubectl("get", *FOREIGN_OBJECTS, "--output=yaml")
        self.follow("uninstall.md#clear-the-addresses")

        resources = kubectl("api-resources", "--verbs=list,delete", "--output=name").split()
        self.assert_no_status_has_an_address(",".join(resources))
        self.assertEqual(set(), self.list_pods())
        self.assertEqual(foreign_objects, kubectl("get", *FOREIGN_OBJECTS, "--output=yaml"))
        kubectl("get", "-n", "metallb-system", "ipaddresspool/routed")
        kubectl("get", "-n", "clarion-gateway", "trafficpolicy/defaults")

        self.follow("uninstall.md#delete-the-configuration")
        self.assertNotRegex(kubectl("get", "customresourcedefinitions,namespaces"), "metallb|clarion")
        resources = kubectl("api-resources", "--verbs=list,delete", "--output=name").split()
        resources = [name for name in resources if not name.endswith(("metallb.io", "clarion-lb.dev"))]
        self.assertEqual("", kubectl("get", "--all-namespaces", ",".join(resources), "--selector=app=metallb"))

    def assert_no_status_has_an_address(self, resources):
        for item in json.loads(kubectl("get", "--all-namespaces", resources, "--output=json"))["items"]:
            name = f"{item['kind']} {item['metadata']['name']}"
            self.assertNotRegex(json.dumps(item.get("status")), POOL_ADDRESS, name)

    def create_objects_of_another_controller(self):
        kubectl("create", "service", "loadbalancer", "foreign", "--tcp=80")
        kubectl("create", "ingress", "foreign", "--class=foreign", "--default-backend=foreign:80")
        kubectl("patch", *FOREIGN_OBJECTS, "--subresource=status",
                "--patch", "status: {loadBalancer: {ingress: [{ip: 203.0.113.1}]}}")

    def list_pods(self):
        return set(kubectl("get", "pods", "--all-namespaces", "--selector=app=metallb", "--output=name").split())

    def start_registry(self):
        """Starts a registry for the install script, because the cluster's own registry accepts no pushes."""
        folder = layout.STATE / "writable-registry"
        settings = {"version": "0.1", "http": {"addr": REGISTRY},
                    "storage": {"filesystem": {"rootdirectory": str(folder)}}}
        system.write_file(folder / "config.yaml", json.dumps(settings))
        system.write_file(registry.HOSTS_FOLDER / REGISTRY / "hosts.toml", f'[host."http://{REGISTRY}"]\n')
        system.start_process("writable-registry", "client", ["docker-registry", "serve", folder / "config.yaml"])
        eventually(self.run_as_administrator, f"curl --fail http://{REGISTRY}/v2/")
