"""Upgrades from a previous build, rolls back and mixes the builds, while clients send requests to every kind of IP."""
import contextlib
import filecmp
import json
import shutil

import builds
import features
import guide
from guide import VIP
from kubeadm_case import eventually, kubectl, log, shell
from lifecycle_case import LifecycleTestCase
from testcluster import kubeadm
from traffic import Traffic

GENERATED_SECRETS = {
    "clarion-gossip", "clarion-webhook", "clarion-gateway-authority", "clarion-gateway-proxy", "clarion-gateway-viewer",
}
STORED_RESOURCES = [
    "ipaddresspools", "l2advertisements", "bgpadvertisements", "bgppeers", "trafficpolicies", "services", "secrets",
    "ingressclasses", "ingresses", "gatewayclasses", "gateways", "httproutes",
]


class UpgradeTests(LifecycleTestCase):
    def test_upgrade_and_rollback_keep_every_IP_key_and_object_and_lose_no_request(self):
        self.start_nodes(2)
        previous = builds.publish_previous()
        current = builds.publish_current()
        self.assertFalse(filecmp.cmp(previous.folder / "clarion.tar", current.folder / "clarion.tar"))
        self.create_cluster(previous)
        self.install()

        self.build = current
        with self.expect_no_failed_request():
            self.follow("upgrades.md#upgrade-with-helm")
            self.verify_installation()
        self.replace_vip_agents()

        self.build = previous
        with self.expect_no_failed_request():
            self.follow("upgrades.md#roll-back")
            self.verify_installation()
        self.replace_vip_agents()
        self.verify_installation()

        # These steps come last, because Helm would conflict with the changed images.
        with self.expect_no_failed_request():
            log("previous proxies with the current gateway controller")
            self.replace_image("deployment/gateway-controller", current)
            self.verify_proxies_follow("current-controller")
            log("current proxies with the previous gateway controller")
            self.replace_image("daemonset/gateway-proxy", current)
            self.replace_image("deployment/gateway-controller", previous)
            self.verify_proxies_follow("previous-controller")

    def install(self):
        self.follow("installation.md#gateway-api-crds")
        self.follow("installation.md#install-with-helm")
        self.follow("installation.md#ingress-with-helm")
        self.follow("installation.md#gateway-api-with-helm")
        self.apply("sites.yaml")
        self.apply("gateway.yaml")
        features.create()
        self.addresses = self.wait_for_sites()
        self.stored_objects = self.read_stored_objects()
        self.assertLessEqual(
            GENERATED_SECRETS,
            {name for (kind, _, name), (_, content) in self.stored_objects.items() if kind == "Secret" and content})
        self.verify_installation()

    def verify_installation(self):
        eventually(lambda: self.assertEqual({self.build.image}, self.get_pod_images()))
        self.verify_sites_and_objects()

    def verify_sites_and_objects(self):
        eventually(lambda: self.follow("upgrades.md#verification"))
        self.assertEqual(self.addresses, self.wait_for_sites())
        eventually(features.verify, self.addresses)
        objects = self.read_stored_objects()
        changed = [key for key, value in self.stored_objects.items() if objects.get(key) != value]
        self.assertEqual([], changed)

    def read_stored_objects(self):
        """Returns the UID and the content of each object, by its kind, namespace and name."""
        items = json.loads(kubectl("get", ",".join(STORED_RESOURCES), "--all-namespaces", "--output=json"))["items"]
        return {
            (item["kind"], item["metadata"].get("namespace"), item["metadata"]["name"]):
                (item["metadata"]["uid"], item.get("spec") or item.get("data"))
            for item in items if item.get("type") != "helm.sh/release.v1"
        }

    def replace_image(self, workload, build):
        """Waits until the replaced pods have exited, so that they can neither lead nor serve."""
        component = workload.split("/")[1]
        kubectl("set", "image", "--namespace=clarion-gateway", workload, f"{component}={build.image}")
        eventually(lambda: self.assertEqual({build.image}, self.get_pod_images(f"component={component}")))

    def verify_proxies_follow(self, name):
        """Adds a site, which only a proxy that accepts the gateway controller's snapshot can serve."""
        kubectl("create", "ingress", name, "--class=clarion", f"--rule={name}.example.com/*=layer2:80")
        eventually(features.assert_status, self.addresses["ingress/web"], f"http://{name}.example.com/", [], 200)
        self.verify_sites_and_objects()

    def replace_vip_agents(self):
        """Starts with the node that is not the owner, so that the VIP moves between agents of different builds."""
        owner = self.get_owner()
        for name in sorted(self.nodes, key=lambda name: name == owner):
            log(f"replacing the agent on {name}")
            for file in ["clarion", "clarion.tar"]:
                shutil.copy(self.build.folder / file, kubeadm.get_home(name))
            with self.expect_no_failed_request(vip_moves=name == owner):
                shell(name, *guide.get_blocks("Upgrade"))
                self.verify()
            shell(name, "cmp clarion /proc/$(pgrep -f '^/usr/bin/clarion vip ')/root/usr/bin/clarion")

    @contextlib.contextmanager
    def expect_no_failed_request(self, vip_moves=False):
        """Allows only the documented exception: a move of the VIP resets the open connections to it."""
        site_clients = [Traffic("far", f"http://{address}/", keep_alive)
                        for address in self.addresses.values() for keep_alive in [False, True]]
        vip_clients = [Traffic("client", f"https://{VIP}:6443/version", keep_alive) for keep_alive in [False, True]]
        clients = site_clients + vip_clients
        with contextlib.ExitStack() as stack:
            for client in clients:
                stack.enter_context(client)
            eventually(lambda: self.assertTrue(all(client.successes for client in clients)))
            yield

        log(f"{sum(client.successes for client in clients)} requests succeeded")
        for client in clients:
            with self.subTest(client.description):
                allowed_failures = 1 if vip_moves and client in vip_clients else 0
                self.assertLessEqual(len(client.failures), allowed_failures, client.failures)
