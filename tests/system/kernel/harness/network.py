"""Creates the network that all tests share.

    API server and controller (outside the guest)
         |
       router .1 ---- remote client
         |
     switch "core" ---- one client .100 on each VLAN
      |         |
   "left"    "right"
      |         |
      nodes .11, .12, ...

VLAN V uses 10.89.V.0/24 and fd89:V::/64. Load balancer IPs start at .200 and ::200.
"""
import functools
import subprocess

from .client import Client
from .machine import Machine
from .settings import HOST_ADDRESS

# The VLAN of the node IPs and of the default route, and two further VLANs.
NODE_VLAN = 10
SECOND_VLAN = 20
THIRD_VLAN = 30
VLANS = (NODE_VLAN, SECOND_VLAN, THIRD_VLAN)

# The VLAN of untagged frames on a trunk.
NATIVE_VLAN = 1

ROUTER_NUMBER = 1
CLIENT_NUMBER = 100
_REMOTE_SUBNET = 99


def get_addresses(subnet, number):
    """Returns the IPv4 and the IPv6 address of a host. The number of a VLAN's subnet is the VLAN ID."""
    return [f"10.89.{subnet}.{number}", f"fd89:{subnet}::{number}"]


def configure_addresses(interface, subnet, number):
    """Returns the ip commands that assign a host's addresses and enable the interface."""
    ipv4, ipv6 = get_addresses(subnet, number)
    return [f"address add {ipv4}/24 dev {interface}", f"address add {ipv6}/64 dev {interface}",
            f"link set {interface} up"]


def configure_default_routes(subnet):
    return [f"route add default via {gateway}" for gateway in get_addresses(subnet, ROUTER_NUMBER)]


def configure_vlan(parent, vlan):
    return [f"link set {parent} up", f"link add {parent}.{vlan} link {parent} up type vlan id {vlan}"]


@functools.cache
def get_network():
    return Network()


class Network:
    def __init__(self):
        self.switches = Machine("switches")
        self.router = Machine("router")
        self._create_switches()
        self._create_router()
        self.clients = {vlan: self._create_client(vlan) for vlan in VLANS}
        self.remote_client = self._create_remote_client()

    def add_cable(self, machine, interface, mac):
        """Adds an interface to a machine, and returns the name of the cable's other end on the switches."""
        port = f"{machine.name}-{interface}"
        self.switches.ip(f"link add {port} type veth peer name {interface} address {mac} netns {machine.name}")
        return port

    def attach(self, port, switch="core", untagged=NATIVE_VLAN, tagged=VLANS):
        """Makes an interface a port of a switch. The default is a trunk."""
        self.switches.ip(f"link set {port} master {switch} up")
        commands = [f"vlan add dev {port} vid {vlan}" for vlan in tagged]
        commands.append(f"vlan add dev {port} vid {untagged} pvid untagged")
        self.switches.run("bridge", "-batch", "-", input="\n".join(commands) + "\n")

    def _create_switches(self):
        self.switches.set_sysctls({"ipv6/conf/default/disable_ipv6": 1})
        self.switches.ip(*[
            f"link add {name} up type bridge vlan_filtering 1 vlan_default_pvid 0 mcast_snooping 0"
            for name in ("core", "left", "right")])
        for name in ("left", "right"):
            self.switches.ip(f"link add core-{name} type veth peer name {name}-core")
            self.attach(f"core-{name}", "core")
            self.attach(f"{name}-core", name)

    def _create_router(self):
        self.router.set_sysctls({
            "ipv4/ip_forward": 1,
            "ipv6/conf/all/forwarding": 1,
            "ipv4/conf/all/send_redirects": 0,
            "ipv4/conf/default/send_redirects": 0,
        })
        self.attach(self.add_cable(self.router, "lan", "02:00:00:00:00:01"))
        for vlan in VLANS:
            self.router.ip(*configure_vlan("lan", vlan), *configure_addresses(f"lan.{vlan}", vlan, ROUTER_NUMBER))

        # The guest's initial namespace forwards the nodes' API requests to QEMU's network.
        self.router.ip("link add uplink up type veth peer name router netns 1", "address add 10.90.0.2/30 dev uplink",
                       f"route add {HOST_ADDRESS} via 10.90.0.1")
        subprocess.run(["sh", "-ec", """
            ip address add 10.90.0.1/30 dev router
            ip link set router up
            ip route add 10.89.0.0/16 via 10.90.0.2
            echo 1 >/proc/sys/net/ipv4/ip_forward
            nft 'table ip nat { chain out { type nat hook postrouting priority srcnat; oif eth0 masquerade; }; }'
            """], check=True)

    def _create_client(self, vlan):
        client = Client(f"client{vlan}", f"02:00:00:01:00:{vlan}", get_addresses(vlan, CLIENT_NUMBER))
        self.attach(self.add_cable(client, "eth0", client.mac), untagged=vlan, tagged=())
        client.ip(*configure_addresses("eth0", vlan, CLIENT_NUMBER), *configure_default_routes(vlan))
        return client

    def _create_remote_client(self):
        client = Client("remote", "02:00:00:01:00:99", get_addresses(_REMOTE_SUBNET, CLIENT_NUMBER))
        self.router.ip(f"link add remote type veth peer name eth0 address {client.mac} netns {client.name}",
                       *configure_addresses("remote", _REMOTE_SUBNET, ROUTER_NUMBER))
        client.ip(*configure_addresses("eth0", _REMOTE_SUBNET, CLIENT_NUMBER),
                  *configure_default_routes(_REMOTE_SUBNET))
        return client
