"""Follows the guide on a cluster that was created without a VIP, and tries each way to run the agent."""
import shlex

import guide
from guide import VIP
from kubeadm_case import KubeadmTestCase, cluster, eventually, get_status, kubectl, log, shell
from testcluster import kubeadm

WORKER = "n4"

# The kubelet or systemd would interpret parts of this name if a manifest did not escape them.
UNUSUAL_KEY_FILE = shlex.quote("""/etc/kubernetes/a "b' \\n %H $$ ${PATH} $(KUBERNETES_PORT) ; #é.key""")

KEEPALIVED_CONFIGURATION = f"""
vrrp_instance api {{
    interface eth0
    virtual_router_id 51
    virtual_ipaddress {{
        {VIP}
    }}
}}
"""
KEEPALIVED_UNIT = """
[Service]
ExecStart=keepalived --dont-fork --log-console --vrrp --use-file /etc/keepalived.conf
"""


class ExistingClusterTests(KubeadmTestCase):
    def test_existing_cluster_moves_to_the_vip_with_every_kind_of_manifest(self):
        self.start_nodes(4)
        log("creating a cluster without a VIP")
        shell("n1", "kubeadm init")
        shell(WORKER, shell("n1", "kubeadm token create --print-join-command"))
        self.control_plane.append("n1")
        self.move_to_vip()
        self.add_node("n2")
        self.add_node("n3")
        self.lose_original_node()
        self.remove_agents(*guide.get_blocks("Removal"))
        self.migrate_from_keepalived()
        self.switch_to_systemd()
        self.switch_to_daemon_set()

    def move_to_vip(self):
        log("moving the cluster to the VIP")
        configuration, certificate, config_maps, kubelet, kubeconfigs = guide.get_blocks("Existing kubeadm cluster")
        self.prepare("n1")
        shell("n1", configuration + certificate)
        self.verify()
        shell("n1", config_maps)
        shell(WORKER, kubelet)
        shell("n1", kubeconfigs)
        self.assertIn(VIP, kubectl("get", "configmap", "cluster-info", "--namespace=kube-public", "--output=json"))

    def lose_original_node(self):
        log("powering off n1")
        cluster("power-off", "n1")
        # The worker can only start its pod if its kubelet no longer depends on n1.
        eventually(self.start_client_pods)
        self.verify_clients(["n2", "n3", WORKER])
        cluster("power-on", "n1")
        self.verify()

    def remove_agents(self, script):
        log("removing the agents")
        for name in self.control_plane:
            shell(name, script)
        eventually(lambda: self.assertEqual([], self.find_holders()))

    def migrate_from_keepalived(self):
        log("migrating from keepalived")
        for name in self.control_plane:
            (kubeadm.get_home(name) / "keepalived.conf").write_text(KEEPALIVED_CONFIGURATION)
            (kubeadm.get_home(name) / "keepalived.service").write_text(KEEPALIVED_UNIT)
            shell(name, "cp keepalived.conf /etc; cp keepalived.service /etc/systemd/system")
            shell(name, "systemctl start keepalived")
        eventually(kubectl, "get", "--raw=/readyz")
        for name in self.control_plane:
            self.prepare(name)
        for name in self.control_plane:
            eventually(self.assert_members_are_ready, name)
        eventually(self.assert_conflict_is_reported)

        holders = self.find_holders("eth0")
        for name in sorted(self.control_plane, key=holders.count):
            self.assertEqual([], self.find_holders())
            shell(name, guide.get_inline_command("Migration from kube-vip or keepalived", "systemctl"))
        self.verify()

    def assert_conflict_is_reported(self):
        problems = [get_status(name)["problems"] for name in self.control_plane]
        self.assertIn("another program has added to eth0", str(problems))

    def switch_to_systemd(self):
        self.remove_agents("rm /etc/kubernetes/manifests/clarion-vip.yaml")
        log("starting the systemd services")
        for name in self.control_plane:
            shell(name, f"mv /etc/kubernetes/clarion-vip.key {UNUSUAL_KEY_FILE}")
            shell(name, self.get_installation("systemd service"))
        self.verify()

    def switch_to_daemon_set(self):
        log("replacing the systemd services with a DaemonSet")
        shell("n1", self.get_installation("DaemonSet"))
        for name in self.control_plane:
            shell(name, guide.get_inline_command("Removal", "systemctl"))
        self.verify()
        eventually(kubectl, "rollout", "status", "daemonset/clarion-vip", "--namespace=kube-system", "--timeout=20s")

    def get_installation(self, heading):
        [script] = guide.get_blocks(heading)
        return script.replace("vip manifest", f"vip manifest --key-file {UNUSUAL_KEY_FILE}")
