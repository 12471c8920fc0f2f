"""Tests nodes on a VLAN trunk."""
from harness.cli import run_check
from harness.client import FAILED
from harness.frames import Capture
from harness.network import NODE_VLAN, SECOND_VLAN, THIRD_VLAN, configure_addresses, configure_vlan
from harness.testcase import ClusterTestCase, FailoverTests, StableFlowsTests


class VlanTests(FailoverTests, StableFlowsTests, ClusterTestCase):
    """The second VLAN has no address on any node. The third VLAN has addresses only on n2."""

    speaker_options = ("--stable-flows",)

    @classmethod
    def connect(cls, node):
        cls.network.attach(node.add_cable())
        node.ip(*configure_vlan("eth0", NODE_VLAN), *configure_vlan("eth0", SECOND_VLAN))
        node.use_for_node_network(f"eth0.{NODE_VLAN}")
        if node.name == "n2":
            node.ip(*configure_vlan("eth0", THIRD_VLAN),
                    *configure_addresses(f"eth0.{THIRD_VLAN}", THIRD_VLAN, node.host_number))

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.unnumbered_service = cls.cluster.create_service(SECOND_VLAN)

    def test_tagged_request_gets_one_reply_with_the_same_tag(self):
        for service in (self.service, self.unnumbered_service):
            owner = self.wait_for_owner(service)
            for address in service.addresses:
                with Capture(self.network.switches, owner.ports["eth0"]) as trunk:
                    self.get_repliers(service, address)
                    tags = [frame.vlan for frame in trunk.read_after(0)
                            if frame.address == address and not frame.is_unsolicited]

                self.assertEqual([service.vlan], tags, address)

    def test_clients_connect_through_a_vlan_without_an_address(self):
        owner = self.wait_for_owner(self.unnumbered_service)

        self.assert_served_by([owner], self.unnumbered_service)

    def test_check_passes_on_a_vlan_without_an_address(self):
        self.wait_for_health(self.unnumbered_service.addresses[0], "Unverified", "NoNodeOnSubnet")

        report = run_check(self.cluster, self.network.clients[SECOND_VLAN], self.unnumbered_service)

        self.assertEqual("passed", report["summary"]["result"], report)

    def test_loose_reverse_path_filter_on_a_vlan_without_an_address_is_reported(self):
        owner = self.wait_for_owner(self.unnumbered_service)
        ipv4, ipv6 = self.unnumbered_service.addresses
        self.wait_for_health(ipv4, "Unverified", "NoNodeOnSubnet")
        setting = f"ipv4/conf/eth0.{SECOND_VLAN}/rp_filter"

        owner.set_sysctls({setting: 2})
        self.addCleanup(owner.set_sysctls, {setting: 0})

        self.assertEqual({FAILED: 1}, self.network.clients[SECOND_VLAN].count_connections(ipv4, 1))
        self.wait_for_health(ipv4, "Degraded", "ReversePathWithoutAddress")
        self.wait_for_health(ipv6, "Unverified", "NoNodeOnSubnet")

    def test_ips_are_placed_on_the_only_node_in_their_vlan(self):
        services = [self.cluster.create_service(THIRD_VLAN) for _ in range(4)]

        for service in services:
            self.assertEqual("n2", self.wait_for_owner(service).name)
        self.assert_served_by([self.cluster.get_node("n2")], services[0])


class SingleNodeVlanTests(ClusterTestCase):
    node_count = 1
    speaker_options = ("--stable-flows",)

    @classmethod
    def connect(cls, node):
        cls.network.attach(node.add_cable())
        node.ip(*configure_vlan("eth0", NODE_VLAN))
        node.use_for_node_network(f"eth0.{NODE_VLAN}")

    def test_speaker_with_stable_flows_and_no_interface_list_logs_no_warning(self):
        self.wait_for_quiet_owner(self.service)

        self.assertEqual([], self.cluster.get_speaker_warnings())
