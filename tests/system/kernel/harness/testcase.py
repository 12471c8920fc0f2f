"""Contains the base class of all tests, and the tests that apply to every kind of link."""
import contextlib
import unittest

from . import objects
from .cli import run_check
from .client import FAILED
from .cluster import Cluster
from .frames import Capture
from .network import NODE_VLAN, get_network
from .node import POD_MTU, Node, get_node_name
from .waiting import wait_until

STABLE_FLOWS_CONDITION = "clarion-lb.dev/StableFlows"

# If each connection chooses one of two pods at random, the chance that one pod receives none is 1 in 500 million.
CONNECTIONS = 30

# A speaker repeats an announcement at shorter intervals than this.
_QUIET_SECONDS = 2.5


class ClusterTestCase(unittest.TestCase):
    """Starts one cluster for each class. A test undoes its faults, so the tests of a class can run in any order."""

    node_count = 2
    speaker_options = ()
    failover_time = "500ms"

    @classmethod
    def connect(cls, node):
        """Creates the interfaces of a node."""
        node.connect_to_access_port()

    @classmethod
    def configure(cls):
        """Prepares the cluster before the speakers start."""
        for node in cls.cluster.nodes:
            node.install_local_proxy()
        cls.cluster.create(objects.configuration("L2Advertisement", "all"))

    @classmethod
    def setUpClass(cls):
        cls.network = get_network()
        nodes = []
        for number in range(1, cls.node_count + 1):
            node = Node(number)
            cls.addClassCleanup(node.delete)
            cls.connect(node)
            nodes.append(node)
        cls.cluster = Cluster(cls.__name__, nodes)
        cls.addClassCleanup(cls.cluster.delete)
        cls.configure()
        cls.cluster.start_speakers((*cls.speaker_options, f"--failover-time={cls.failover_time}"))
        cls.service = cls.cluster.create_service(NODE_VLAN)

    def get_repliers(self, service, address):
        """Sends one request from the Service's VLAN, and returns the node name for each reply."""
        return [get_node_name(mac) for mac in self.network.clients[service.vlan].resolve(address)]

    def wait_for_owner(self, service, other_than=None):
        """Waits until a single node replies for all IPs of a Service, and returns that node."""
        def is_single_owner(repliers):
            owners = set(repliers[0])
            is_unanimous = all(set(names) == owners for names in repliers)
            return is_unanimous and len(owners) == 1 and (other_than is None or other_than.name not in owners)

        repliers = wait_until(
            f"one node replies for {service.addresses}",
            lambda: [self.get_repliers(service, address) for address in service.addresses], is_single_owner)
        return self.cluster.get_node(repliers[0][0])

    def wait_for_quiet_owner(self, service):
        """Waits until the owner has finished announcing a Service, and returns the owner."""
        self.wait_for_owner(service)
        with self.capture_announcements(service) as read_after:
            wait_until("the announcements have ended", lambda: not read_after(_QUIET_SECONDS))
        return self.wait_for_owner(service)

    def wait_for_health(self, address, state, reason=""):
        wait_until(f"{address} is {state} {reason}", lambda: self.cluster.get_health(address),
                   lambda health: health is not None and health[0] == state and reason in ("", health[1]))

    def wait_for_stable_flows(self, service, status, reason):
        wait_until(f"the condition {STABLE_FLOWS_CONDITION} is {status} with the reason {reason}",
                   lambda: self.cluster.get_condition(service, STABLE_FLOWS_CONDITION),
                   lambda condition: condition == (status, reason))

    @contextlib.contextmanager
    def capture_announcements(self, *services):
        """Yields a function that waits and then returns the announcements as a set of (IP, node name)."""
        def read_after(seconds):
            announcements = set()
            for service, capture in captures:
                announcements.update(
                    (frame.address, get_node_name(frame.source_mac)) for frame in capture.read_after(seconds)
                    if frame.is_unsolicited and frame.address in service.addresses)
                seconds = 0
            return announcements

        with contextlib.ExitStack() as stack:
            captures = [(service, stack.enter_context(Capture(self.network.clients[service.vlan], "eth0")))
                        for service in services]
            yield read_after

    def cut_cables(self, *ports):
        """Takes switch ports down until the end of the test."""
        self.network.switches.ip(*[f"link set {port} down" for port in ports])
        self.addCleanup(self.wait_for_quiet_owner, self.service)
        self.addCleanup(self.network.switches.ip, *[f"link set {port} up" for port in ports])

    def assert_served_by(self, nodes, service, client=None):
        """Asserts that all connections to each IP succeed, and that they reach the pods of exactly these nodes."""
        client = client or self.network.clients[service.vlan]
        for address in service.addresses:
            self.assertNotIn(FAILED, client.count_connections(address, 1), f"{client.name} cannot reach {address}.")
            counts = client.count_connections(address, CONNECTIONS)
            self.assertEqual({node.name for node in nodes}, set(counts), f"{client.name} to {address}: {counts}")

    def assert_check_passes(self, service):
        """Asserts that clarion check passes for each IP, including its probes from another node."""
        for address in service.addresses:
            self.wait_for_health(address, "Announced")

        report = run_check(self.cluster, self.network.clients[service.vlan], service)

        results = [[step["status"] for step in check["steps"]] for check in report["checks"]]
        layer2_results = ["passed", "passed", "passed", "skipped", "passed"]
        self.assertEqual([layer2_results] * len(service.addresses), results, report)
        self.assertEqual("passed", report["summary"]["result"], report)


class FailoverTests:
    """A mixin with the tests of layer 2 mode that every topology must pass."""

    def test_each_request_gets_one_reply(self):
        owner = self.wait_for_owner(self.service)

        for address in self.service.addresses:
            self.assertEqual([[owner.name]] * 3, [self.get_repliers(self.service, address) for _ in range(3)], address)

    def test_local_and_remote_clients_connect(self):
        owner = self.wait_for_owner(self.service)

        self.assert_served_by([owner], self.service)
        self.assert_served_by([owner], self.service, self.network.remote_client)

    def test_working_ips_are_announced_and_pass_the_check(self):
        self.assert_check_passes(self.service)

    def test_ips_move_when_the_owner_loses_all_cables(self):
        owner = self.wait_for_quiet_owner(self.service)
        self.assert_served_by([owner], self.service)

        self.cut_cables(*owner.ports.values())

        successor = self.wait_for_owner(self.service, other_than=owner)
        self.assert_served_by([successor], self.service)


class StableFlowsTests:
    """A mixin for speakers with --stable-flows. Only stable flows send traffic to the pod of another node."""

    def test_stable_flows_deliver_connections_and_large_datagrams_to_all_pods(self):
        earlier_warnings = self.cluster.get_speaker_warnings()
        service = self.cluster.create_service(NODE_VLAN, has_udp_port=True, has_stable_flows=True)
        self.wait_for_owner(service)
        self.wait_for_stable_flows(service, "True", "Stable")

        self.assert_served_by(self.cluster.nodes, service)
        self.assert_served_by(self.cluster.nodes, service, self.network.remote_client)
        counts = self.network.clients[NODE_VLAN].count_datagrams(service.addresses[0], CONNECTIONS, size=POD_MTU + 50)
        self.assertEqual({node.name for node in self.cluster.nodes}, set(counts), counts)

        # A short fallback can end before the condition shows it.
        warnings = [line for line in self.cluster.get_speaker_warnings() if line not in earlier_warnings]
        self.assertEqual([], [line for line in warnings if "forwarding path" in line])
