"""Tests nodes whose InternalIPs are on a WireGuard tunnel that runs across the served LAN."""
from pathlib import Path

from harness.network import NODE_VLAN, get_addresses
from harness.testcase import ClusterTestCase, FailoverTests, StableFlowsTests

PORT = 51820

# Observing 15 requests for each of two IPs takes many times longer than a failover.
REQUESTS = 15


class WireGuardTests(FailoverTests, StableFlowsTests, ClusterTestCase):
    speaker_options = ("--stable-flows", "--flow-interfaces", "eth0")

    @classmethod
    def connect(cls, node):
        node.connect_to_access_port()
        node.internal_ips = [f"10.91.0.{node.number}", f"fd91::{node.number}"]
        ipv4, ipv6 = node.internal_ips
        node.ip("link add wg0 up type wireguard", f"address add {ipv4}/24 dev wg0", f"address add {ipv6}/64 dev wg0")

    @classmethod
    def configure(cls):
        super().configure()
        for node in cls.cluster.nodes:
            private_key = node.run("wg", "genkey")
            key_file = Path(f"/run/{node.name}.key")
            key_file.write_text(private_key)
            node.run("wg", "set", "wg0", "listen-port", str(PORT), "private-key", str(key_file))

            public_key = node.run("wg", "pubkey", input=private_key).strip()
            lan_address, _ = get_addresses(NODE_VLAN, node.host_number)
            for peer in cls.cluster.nodes:
                if peer is not node:
                    peer.run("wg", "set", "wg0", "peer", public_key, "endpoint", f"{lan_address}:{PORT}",
                             "allowed-ips", ",".join(node.internal_ips))

    def test_only_the_owner_replies_while_the_tunnel_is_down(self):
        owner = self.wait_for_quiet_owner(self.service)

        with self.capture_announcements(self.service) as read_after:
            self.block_tunnel(owner)
            for _ in range(REQUESTS):
                for address in self.service.addresses:
                    self.assertEqual([owner.name], self.get_repliers(self.service, address), address)
            announcers = {node_name for _, node_name in read_after(0)}

        self.assertLessEqual(announcers, {owner.name})
        self.assert_served_by([owner], self.service)

    def test_tunnel_failure_is_reported(self):
        self.wait_for_owner(self.service)

        # The tunnel fails in both directions. Otherwise, the peer would receive gossip and report only the lost pings.
        self.block_tunnel(*self.cluster.nodes)

        for address in self.service.addresses:
            self.wait_for_health(address, "Degraded", "NodeNetworkUnreachable")

    def test_ips_move_when_the_owner_fails_while_the_tunnel_is_down(self):
        owner = self.wait_for_quiet_owner(self.service)
        self.block_tunnel(owner)
        self.assertEqual(owner, self.wait_for_quiet_owner(self.service))

        self.cut_cables(owner.ports["eth0"])

        successor = self.wait_for_owner(self.service, other_than=owner)
        self.assert_served_by([successor], self.service)

    def block_tunnel(self, *nodes):
        """Drops the tunnel's packets that arrive at the given nodes."""
        self.addCleanup(self.wait_for_quiet_owner, self.service)
        for node in nodes:
            node.nft("table inet fault { chain input { type filter hook input priority 0; "
                     f"udp dport {PORT} drop; }}; }}")
            self.addCleanup(node.nft, "delete table inet fault")
