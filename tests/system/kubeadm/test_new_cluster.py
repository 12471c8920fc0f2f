"""Follows the guide from empty nodes through failures and maintenance."""
import guide
from kubeadm_case import KubeadmTestCase, cluster, create_key, eventually, get_status, kubectl, log, shell
from testcluster import kubeadm, layout


class NewClusterTests(KubeadmTestCase):
    def test_new_cluster_survives_the_loss_and_replacement_of_every_node(self):
        self.start_nodes(6)
        self.create_cluster()
        self.lose_each_node()
        self.restart_kubelet_of_owner()
        self.restart_all_nodes()
        self.rotate_key()
        self.upgrade_agent_of_owner()
        self.replace_working_node(eventually(self.get_owner), "n4")
        self.replace_working_node(self.control_plane[0], "n5")
        self.upgrade_kubernetes()
        self.replace_failed_node(self.control_plane[0], "n6")
        self.verify_clients(["n4", "n5", "n6"])

    def create_cluster(self):
        log("initializing n1")
        self.prepare("n1")
        shell("n1", *guide.get_blocks("New kubeadm cluster"))
        self.control_plane.append("n1")
        self.start_client_pods()
        self.add_node("n2")
        self.add_node("n3")
        self.verify_clients(self.control_plane)

    def lose_each_node(self):
        remaining = list(self.control_plane)
        while remaining:
            owner = eventually(self.get_owner)
            lost = owner if owner in remaining else remaining[0]
            remaining.remove(lost)
            log(f"powering off {lost} while {owner} is the owner")
            cluster("power-off", lost)
            self.verify_clients([name for name in self.control_plane if name != lost])
            cluster("power-on", lost)
            self.verify()
            self.assert_node_address(lost)

    def restart_kubelet_of_owner(self):
        owner = eventually(self.get_owner)
        log(f"restarting the kubelet of the owner, {owner}")
        shell(owner, "systemctl stop kubelet")
        kubectl("patch", "node", owner, "--subresource=status", "--type=merge", '--patch={"status":{"addresses":[]}}')
        shell(owner, "systemctl start kubelet")
        eventually(self.assert_node_address, owner)

    def restart_all_nodes(self):
        log("restarting all nodes")
        for action in ["power-off", "power-on"]:
            for name in self.control_plane:
                cluster(action, name)
        self.verify()
        self.verify_clients(self.control_plane)
        for name in self.control_plane:
            self.assert_node_address(name)

    def rotate_key(self):
        log("rotating the key")
        self.key = create_key()
        for name in self.control_plane:
            (kubeadm.get_home(name) / "new.key").write_text(self.key)
        for step in guide.get_blocks("Key rotation"):
            for name in self.control_plane:
                previous = get_status(name)["vip"]["keyIds"]
                shell(name, step)
                eventually(lambda: self.assertNotEqual(previous, get_status(name)["vip"]["keyIds"]))
                eventually(self.assert_members_are_ready, name)
        self.verify()

    def upgrade_agent_of_owner(self):
        owner = eventually(self.get_owner)
        log(f"upgrading the agent on {owner}")
        shell(owner, *guide.get_blocks("Upgrade"))
        self.assertNotEqual(owner, eventually(self.get_owner))
        self.verify()

    def replace_failed_node(self, old, new):
        log(f"replacing the failed node {old}")
        _, remove_member, delete_node = guide.get_blocks("Node replacement")
        cluster("power-off", old)
        self.control_plane.remove(old)
        self.verify_clients(self.control_plane)
        good = self.control_plane[0]
        shell(good, (remove_member + delete_node).replace("old-node", old).replace("good-node", good))
        forget = guide.get_inline_command("Node replacement", "clarion vip forget")
        shell(good, forget.replace("NODE_IP", layout.lan_ipv4(old)))
        self.add_node(new)

    def replace_working_node(self, old, new):
        self.add_node(new)
        log(f"resetting {old}")
        reset, _, delete_node = guide.get_blocks("Node replacement")
        shell(old, *guide.get_blocks("Removal"))
        self.assertNotIn(old, self.find_holders())
        shell(old, reset)
        self.control_plane.remove(old)
        eventually(shell, new, delete_node.replace("old-node", old))
        self.verify()

    def upgrade_kubernetes(self):
        version = kubeadm.get_upgrade_version()
        for index, name in enumerate(self.control_plane):
            log(f"upgrading {name}")
            shell(name, f"kubeadm upgrade apply {version} --force" if index == 0 else "kubeadm upgrade node")
            shell(name, f"grep kube-apiserver:{version} /etc/kubernetes/manifests/kube-apiserver.yaml")
            self.verify()

    def assert_node_address(self, name):
        query = '--output=jsonpath={.status.addresses[?(@.type=="InternalIP")].address}'
        self.assertEqual(layout.lan_ipv4(name), eventually(kubectl, "get", "node", name, query))
