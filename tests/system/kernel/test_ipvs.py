"""Tests nodes that run the real kube-proxy in IPVS mode."""
import json
import subprocess
import unittest
from pathlib import Path

from harness import objects
from harness.cluster import write_kubeconfig
from harness.network import NODE_VLAN
from harness.settings import get_settings
from harness.testcase import ClusterTestCase
from harness.waiting import wait_until

KUBE_PROXY = Path(get_settings().tools, "kube-proxy")

# kube-proxy starts iptables and ipset many times for each update.
SYNC_TIMEOUT_SECONDS = 120


@unittest.skipUnless(
    KUBE_PROXY.exists(), "kube-proxy is missing. Put micromamba on the PATH and run tests/rigs/runner/install.")
class IpvsTests(ClusterTestCase):
    speaker_options = ("--stable-flows",)

    @classmethod
    def configure(cls):
        subprocess.run(["modprobe", "--all", "ip_vs_rr", "ip_set"], check=True)
        cls.cluster.create(objects.configuration("L2Advertisement", "all"))
        for node in cls.cluster.nodes:
            for peer in cls.cluster.nodes:
                if peer is not node:
                    routes = zip(peer.pod_addresses.values(), peer.internal_ips, strict=True)
                    node.ip(*[f"route add {pod} via {gateway}" for pod, gateway in routes])

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.stable_service = cls.cluster.create_service(NODE_VLAN, has_stable_flows=True)
        for node in cls.cluster.nodes:
            cls.start_kube_proxy(node)
        for node in cls.cluster.nodes:
            wait_until(f"kube-proxy on {node.name} has installed its rules", lambda: cls.has_rules(node),
                       timeout_seconds=SYNC_TIMEOUT_SECONDS)

    @classmethod
    def start_kube_proxy(cls, node):
        path = Path(f"/run/kube-proxy-{node.name}.json")
        path.write_text(json.dumps({
            "apiVersion": "kubeproxy.config.k8s.io/v1alpha1",
            "kind": "KubeProxyConfiguration",
            "mode": "ipvs",
            # Periodic updates would use much CPU time.
            "ipvs": {"strictARP": True, "syncPeriod": "1h"},
            "hostnameOverride": node.name,
            "clusterCIDR": "10.244.0.0/16,fd44::/16",
            "nodePortAddresses": ["primary"],
            "conntrack": {"maxPerCore": 0, "min": 0},
            # The embedded API server does not send Protobuf.
            "clientConnection": {"kubeconfig": write_kubeconfig("admin"), "contentType": "application/json"},
        }))
        cls.cluster.start_process(node, f"kube-proxy-{node.name}", [str(KUBE_PROXY), "--config", str(path)])

    @classmethod
    def has_rules(cls, node):
        """kube-proxy writes the masquerading rules of an IP family after its IPVS services."""
        return all("KUBE-LOAD-BALANCER -j KUBE-MARK-MASQ" in node.run(tool, "-t", "nat")
                   for tool in ("iptables-save", "ip6tables-save"))

    def test_each_request_gets_one_reply_although_every_node_has_the_ips(self):
        owner = self.wait_for_owner(self.service)

        for address in self.service.addresses:
            for node in self.cluster.nodes:
                self.assertIn(f" {address}/", node.run("ip", "address", "show", "kube-ipvs0"))
            self.assertEqual([[owner.name]] * 3, [self.get_repliers(self.service, address) for _ in range(3)], address)

    def test_connections_reach_all_pods(self):
        self.wait_for_owner(self.service)

        self.assert_served_by(self.cluster.nodes, self.service)

    def test_working_ips_are_announced_and_pass_the_check(self):
        self.assert_check_passes(self.service)

    def test_stable_flows_lose_no_connection(self):
        self.wait_for_quiet_owner(self.stable_service)

        self.assert_served_by(self.cluster.nodes, self.stable_service)

    def test_stable_flows_report_the_fallback(self):
        self.wait_for_stable_flows(self.stable_service, "False", "IpvsDataPlane")

        for address in self.stable_service.addresses:
            self.wait_for_health(address, "Degraded", "IpvsDataPlane")

    def test_node_without_strict_arp_also_replies_and_is_reported(self):
        owner = self.wait_for_owner(self.service)
        (other,) = [node for node in self.cluster.nodes if node is not owner]
        ipv4, ipv6 = self.service.addresses

        other.set_sysctls({"ipv4/conf/all/arp_ignore": 0})
        self.addCleanup(self.network.clients[NODE_VLAN].ip, "neighbor flush dev eth0")
        self.addCleanup(other.set_sysctls, {"ipv4/conf/all/arp_ignore": 1})

        self.assertCountEqual([owner.name, other.name], self.get_repliers(self.service, ipv4))
        self.wait_for_health(ipv4, "Degraded", "StrictArpDisabled")
        self.wait_for_health(ipv6, "Announced")
