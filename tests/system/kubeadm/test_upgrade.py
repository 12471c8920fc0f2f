"""Upgrades from the previous build to this one and rolls back, while clients send requests to every kind of IP."""
import contextlib
import filecmp
import shutil

import builds
import guide
from guide import VIP
from kubeadm_case import eventually, log, shell
from lifecycle_case import LifecycleTestCase
from testcluster import kubeadm
from traffic import Traffic


class UpgradeTests(LifecycleTestCase):
    def test_upgrade_and_rollback_keep_every_IP_and_lose_no_request(self):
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

    def install(self):
        self.follow("installation.md#gateway-api-crds")
        self.follow("installation.md#install-with-helm")
        self.follow("installation.md#ingress-with-helm")
        self.follow("installation.md#gateway-api-with-helm")
        self.apply("sites.yaml")
        self.apply("gateway.yaml")
        self.addresses = self.wait_for_sites()
        self.verify_installation()

    def verify_installation(self):
        eventually(lambda: self.assertEqual({self.build.image}, self.get_pod_images()))
        eventually(lambda: self.follow("upgrades.md#verification"))
        self.assertEqual(self.addresses, self.wait_for_sites())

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
