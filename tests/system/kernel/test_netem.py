"""Tests failure detection on links with delay, jitter and loss."""
from harness.network import NODE_VLAN
from harness.testcase import STABLE_FLOWS_CONDITION, ClusterTestCase

OBSERVATION_SECONDS = 15


class ImpairedLinkTests:
    """A mixin that impairs the frames to each node. A round trip between two nodes is therefore impaired twice."""

    node_count = 3

    def impair_links(self):
        for node in self.cluster.nodes:
            queue = ["dev", node.ports["eth0"], "root"]
            self.network.switches.run("tc", "qdisc", "add", *queue, "netem", *self.impairment.split())
            self.addCleanup(self.network.switches.run, "tc", "qdisc", "delete", *queue)

    def test_no_ip_moves_and_stable_flows_stay_in_effect(self):
        # New Services go to the least loaded node, so each node owns one.
        stable_service = self.cluster.create_service(NODE_VLAN, ["IPv4"], has_udp_port=True, has_stable_flows=True)
        services = [self.service, stable_service, self.cluster.create_service(NODE_VLAN, ["IPv4"])]
        self.wait_for_quiet_owner(services[-1])
        self.wait_for_stable_flows(stable_service, "True", "Stable")
        owners = {(address, self.wait_for_owner(service).name) for service in services for address in service.addresses}

        with self.capture_announcements(*services) as read_after:
            self.impair_links()
            for _ in range(OBSERVATION_SECONDS):
                self.assertLessEqual(read_after(1), owners)
                self.assertEqual(("True", "Stable"), self.cluster.get_condition(stable_service, STABLE_FLOWS_CONDITION))

        for address in self.service.addresses:
            self.wait_for_health(address, "Announced")

    def test_ips_move_to_one_node_when_the_owner_fails(self):
        owner = self.wait_for_quiet_owner(self.service)
        self.impair_links()

        self.cut_cables(owner.ports["eth0"])

        self.wait_for_owner(self.service, other_than=owner)
        successor = self.wait_for_quiet_owner(self.service)
        for address in self.service.addresses:
            # The test passes even if a few connections lose several packets in a row.
            counts = self.network.clients[NODE_VLAN].count_connections(address, 10)
            self.assertGreaterEqual(counts[successor.name], 8, counts)


class LossyLanTests(ImpairedLinkTests, ClusterTestCase):
    """The default timers face round trips of up to 30 ms, of which 6% are lost."""

    speaker_options = ("--stable-flows",)
    impairment = "delay 10ms 5ms loss 3%"


class WanTests(ImpairedLinkTests, ClusterTestCase):
    """The default failover time faces round trips of up to 200 ms, of which 2% are lost."""

    speaker_options = ("--stable-flows",)
    failover_time = "3s"
    impairment = "delay 90ms 10ms loss 1%"
