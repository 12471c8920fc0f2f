"""Tests nodes with bonds. The second VLAN has no address, so the kernel itself never sends a frame on it."""
from harness.client import FAILED
from harness.network import NODE_VLAN, SECOND_VLAN, configure_vlan
from harness.testcase import ClusterTestCase, FailoverTests, StableFlowsTests
from harness.waiting import wait_until

LACP = "mode 802.3ad lacp_rate fast xmit_hash_policy layer3+4"


def configure_bond(name, mode, members):
    commands = [f"link add {name} type bond miimon 100 {mode}"]
    commands += [f"link set {member} master {name}" for member in members]
    return [*commands, f"link set {name} up"]


def disable_ipv6(node, interface):
    node.set_sysctls({f"ipv6/conf/{interface}/disable_ipv6": 1})


class BondTests(FailoverTests, StableFlowsTests):
    """A mixin with the tests for every kind of bond."""

    speaker_options = ("--stable-flows",)

    def get_member_in_use(self, node):
        return node.get_active_bond_member()

    def test_owner_announces_again_when_its_bond_loses_a_member(self):
        service = self.cluster.create_service(NODE_VLAN, has_udp_port=True)

        self.assert_announces_again_after_member_failure(service)

    def test_owner_announces_again_on_a_vlan_without_an_address_when_its_bond_loses_a_member(self):
        service = self.cluster.create_service(SECOND_VLAN, ["IPv4"], has_udp_port=True)

        self.assert_announces_again_after_member_failure(service)

    def assert_announces_again_after_member_failure(self, service):
        owner = self.wait_for_quiet_owner(service)
        self.assert_served_by([owner], service)
        expected = {(address, owner.name) for address in service.addresses}
        received = set()

        def receive():
            received.update(read_after(0))
            return received

        with self.capture_announcements(service) as read_after:
            self.cut_cables(owner.ports[self.get_member_in_use(owner)])
            for address in service.addresses:
                # The bond needs up to 100 ms to detect the failure, so a few datagrams are lost.
                counts = self.network.clients[service.vlan].count_datagrams(address, 30, timeout_seconds=0.1)
                self.assertLessEqual(counts[FAILED], 5, f"{address}: {counts}")
            wait_until(f"the client receives the announcements {expected}", receive, expected.issubset,
                       timeout_seconds=10)
            self.assert_served_by([owner], service)
            self.assertEqual(expected, receive(), "Another node announced the IPs.")


class ActiveBackupBondTests(BondTests, ClusterTestCase):
    """The members are connected to different switches, so the core switch must relearn the MAC address."""

    @classmethod
    def connect(cls, node):
        for switch in ("left", "right"):
            cls.network.attach(node.add_cable(), switch)
        node.ip(*configure_bond("bond0", "mode active-backup", node.ports),
                *configure_vlan("bond0", NODE_VLAN), *configure_vlan("bond0", SECOND_VLAN))
        disable_ipv6(node, f"bond0.{SECOND_VLAN}")
        node.use_for_node_network(f"bond0.{NODE_VLAN}")


class LacpBondTests(BondTests, ClusterTestCase):
    """The node IPs are on the bond itself. The switch's side of the link aggregation group is another bond."""

    @classmethod
    def connect(cls, node):
        group = f"{node.name}-lag"
        cls.network.switches.ip(*configure_bond(group, LACP, [node.add_cable(), node.add_cable()]))
        node.delete_with_node(group)
        cls.network.attach(group, untagged=NODE_VLAN)
        node.ip(*configure_bond("bond0", LACP, node.ports), *configure_vlan("bond0", SECOND_VLAN))
        disable_ipv6(node, f"bond0.{SECOND_VLAN}")
        node.use_for_node_network("bond0")

    def get_member_in_use(self, node):
        return "eth0"


class BridgeOnBondTests(BondTests, ClusterTestCase):
    """As on a hypervisor, br0 contains an active-backup bond, and br1 contains a VLAN of that bond."""

    @classmethod
    def connect(cls, node):
        for switch in ("left", "right"):
            cls.network.attach(node.add_cable(), switch, untagged=NODE_VLAN)
        node.ip(*configure_bond("bond0", "mode active-backup", node.ports), *configure_vlan("bond0", SECOND_VLAN),
                f"link add br0 address {node.get_mac(10)} up type bridge", "link set bond0 master br0",
                f"link add br1 address {node.get_mac(11)} up type bridge", f"link set bond0.{SECOND_VLAN} master br1")
        disable_ipv6(node, "br1")
        node.use_for_node_network("br0")
