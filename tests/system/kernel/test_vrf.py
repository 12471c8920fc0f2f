"""Tests nodes whose second interface belongs to a VRF."""
import json
from pathlib import Path

from harness import objects
from harness.network import ROUTER_NUMBER, SECOND_VLAN, THIRD_VLAN, configure_addresses, get_addresses
from harness.testcase import ClusterTestCase
from harness.waiting import wait_until

VRF = "red"
TABLE = 100
ROUTER_ASN = 64500
NODE_ASN = 64512


class VrfTestCase(ClusterTestCase):
    @classmethod
    def connect(cls, node):
        node.connect_to_access_port()
        cls.network.attach(node.add_cable(), untagged=SECOND_VLAN, tagged=())
        node.ip(f"link add {VRF} up type vrf table {TABLE}", f"link set eth1 master {VRF}",
                *configure_addresses("eth1", SECOND_VLAN, node.host_number))

        # The VRF needs routes to the pod, and the pod needs routes to the VRF's clients.
        node.ip(*[f"route add {address} dev vethpod table {TABLE}" for address in node.pod_addresses.values()])
        ipv4_subnet, ipv6_subnet = get_addresses(SECOND_VLAN, 0)
        node.ip(f"route add {ipv4_subnet}/24 dev {VRF}", f"route add {ipv6_subnet}/64 dev {VRF}")


class VrfLayer2Tests(VrfTestCase):
    speaker_options = ("--stable-flows", "--flow-interfaces", "eth1")

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.vrf_service = cls.cluster.create_service(SECOND_VLAN)

    def test_client_in_the_vrf_gets_one_reply_and_connects(self):
        owner = self.wait_for_owner(self.vrf_service)

        for address in self.vrf_service.addresses:
            self.assertEqual([owner.get_mac(1)], self.network.clients[SECOND_VLAN].resolve(address), address)
        self.assert_served_by([owner], self.vrf_service)

    def test_ips_in_the_vrf_are_announced_and_pass_the_check(self):
        self.assert_check_passes(self.vrf_service)

    def test_stable_flows_fall_back_and_lose_no_connection(self):
        service = self.cluster.create_service(SECOND_VLAN, has_stable_flows=True)

        self.wait_for_stable_flows(service, "False", "InterfaceInVrf")
        self.assert_served_by([self.wait_for_owner(service)], service)

    def test_ips_move_when_only_the_interface_in_the_vrf_loses_its_carrier(self):
        owner = self.wait_for_quiet_owner(self.vrf_service)

        self.cut_cables(owner.ports["eth1"])

        successor = self.wait_for_owner(self.vrf_service, other_than=owner)
        self.assert_served_by([successor], self.vrf_service)


class VrfBgpTests(VrfTestCase):
    """BIRD runs on the router. The node can reach the router's address in the second VLAN only through the VRF."""

    node_count = 1

    @classmethod
    def configure(cls):
        (node,) = cls.cluster.nodes
        node.install_local_proxy()
        # Without the routes into the VRF, a session that ignores spec.vrf would have the wrong source address.
        ipv4_subnet, ipv6_subnet = get_addresses(SECOND_VLAN, 0)
        node.ip(f"route delete {ipv4_subnet}/24 dev {VRF}", f"route delete {ipv6_subnet}/64 dev {VRF}")

        router_addresses = get_addresses(SECOND_VLAN, ROUTER_NUMBER)
        cls.next_hops = get_addresses(SECOND_VLAN, node.host_number)
        configuration = f"router id {router_addresses[0]};\nlog stderr all;\nprotocol device {{}}\n"
        for router_address, node_address in zip(router_addresses, cls.next_hops, strict=True):
            family = objects.get_family(router_address).lower()
            configuration += f"""
                protocol kernel {{ {family} {{ export all; }}; }}
                protocol bgp {{
                    local as {ROUTER_ASN}; neighbor {node_address} as {NODE_ASN}; passive;
                    {family} {{ import all; export none; }};
                }}"""
            cls.cluster.create(objects.configuration(
                "BGPPeer", family, myASN=NODE_ASN, peerASN=ROUTER_ASN, peerAddress=router_address, vrf=VRF))
        cls.cluster.create(objects.configuration("BGPAdvertisement", "all", ipAddressPools=[f"vlan{THIRD_VLAN}"]))
        Path("/run/bird.conf").write_text(configuration)
        cls.cluster.start_process(
            cls.network.router, "bird", ["bird", "-f", "-c", "/run/bird.conf", "-s", "/run/bird.socket"])

    def test_routes_have_the_next_hop_of_the_vrf(self):
        service = self.cluster.create_service(THIRD_VLAN)

        for address, next_hop in zip(service.addresses, self.next_hops, strict=True):
            self.addCleanup(self.network.router.ip, f"route flush {address}")
            wait_until(f"the router forwards {address} to {next_hop}", lambda: self.get_next_hop(address),
                       lambda gateway: gateway == next_hop)
        for address in service.addresses:
            self.wait_for_health(address, "Announced")

    def get_next_hop(self, address):
        (route,) = json.loads(self.network.router.run("ip", "-json", "route", "get", address))
        return route.get("gateway")
