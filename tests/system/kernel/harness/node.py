"""Provides nodes, each with one pod that replies with the node's name."""
import contextlib
import json
import socket
import threading

from .machine import Machine
from .network import NODE_VLAN, configure_addresses, configure_default_routes, get_addresses, get_network
from .objects import POD_PORT, SERVICE_PORT

# Overlay networks give pods a lower MTU than the nodes have.
POD_MTU = 1400

_MAC_PREFIX = "02:00:00:02"


def get_node_name(mac):
    """Returns the name of the node that has a MAC address. Other MAC addresses are returned unchanged."""
    return f"n{int(mac.split(':')[4])}" if mac.startswith(_MAC_PREFIX) else mac


class Node(Machine):
    def __init__(self, number):
        super().__init__(f"n{number}")
        self.number = number
        self.host_number = 10 + number
        self.internal_ips = get_addresses(NODE_VLAN, self.host_number)
        self.pod_addresses = {"IPv4": f"10.244.{number}.2", "IPv6": f"fd44:{number}::2"}
        # The switch port at the other end of each interface's cable.
        self.ports = {}
        self._resources = contextlib.ExitStack()
        self._resources.callback(super().delete)
        self.set_sysctls({"ipv4/ip_forward": 1, "ipv6/conf/all/forwarding": 1})
        self._start_pod()

    def delete(self):
        self._resources.close()

    def get_mac(self, index):
        return f"{_MAC_PREFIX}:{self.number:02}:{index:02}"

    def add_cable(self):
        """Adds the next interface of eth0, eth1 and so on, and returns its switch port."""
        interface = f"eth{len(self.ports)}"
        port = get_network().add_cable(self, interface, self.get_mac(len(self.ports)))
        self.ports[interface] = port
        self.delete_with_node(port)
        return port

    def delete_with_node(self, port):
        """The kernel deletes a namespace's interfaces too late for the next test to reuse their names."""
        self._resources.callback(get_network().switches.ip, f"link delete {port}")

    def use_for_node_network(self, interface):
        """Assigns the node's addresses in the node VLAN, and its default routes."""
        self.ip(*configure_addresses(interface, NODE_VLAN, self.host_number), *configure_default_routes(NODE_VLAN))

    def connect_to_access_port(self):
        """Connects eth0 to the node VLAN without tags."""
        get_network().attach(self.add_cable(), untagged=NODE_VLAN, tagged=())
        self.use_for_node_network("eth0")

    def get_active_bond_member(self):
        (bond,) = json.loads(self.run("ip", "-json", "-details", "link", "show", "bond0"))
        return bond["linkinfo"]["info_data"]["active_slave"]

    def install_local_proxy(self):
        """Replaces kube-proxy with rules that send all Service traffic to this node's pod."""
        self.nft(f"""
            table inet proxy {{
                chain services {{
                    type nat hook prerouting priority dstnat
                    meta l4proto {{ tcp, udp }} th dport {SERVICE_PORT} goto pod
                }}
                chain pod {{
                    meta l4proto {{ tcp, udp }} dnat ip to {self.pod_addresses["IPv4"]}:{POD_PORT}
                    meta l4proto {{ tcp, udp }} dnat ip6 to [{self.pod_addresses["IPv6"]}]:{POD_PORT}
                }}
            }}""")

    def _start_pod(self):
        pod = Machine(f"pod{self.number}")
        self._resources.callback(pod.delete)
        ipv4_gateway = f"10.244.{self.number}.1"
        ipv6_gateway = f"fd44:{self.number}::1"
        self.ip(f"link add vethpod mtu {POD_MTU} up type veth peer name eth0 mtu {POD_MTU} netns {pod.name}",
                f"address add {ipv4_gateway}/24 dev vethpod", f"address add {ipv6_gateway}/64 dev vethpod")
        pod.ip("link set eth0 up",
               f"address add {self.pod_addresses['IPv4']}/24 dev eth0", f"route add default via {ipv4_gateway}",
               f"address add {self.pod_addresses['IPv6']}/64 dev eth0", f"route add default via {ipv6_gateway}")

        # The servers run until the guest stops.
        listener = pod.open_socket(socket.AF_INET6, socket.SOCK_STREAM)
        listener.bind(("::", POD_PORT))
        listener.listen()
        threading.Thread(target=self._accept_connections, args=[listener], daemon=True).start()
        receiver = pod.open_socket(socket.AF_INET6, socket.SOCK_DGRAM)
        receiver.bind(("::", POD_PORT))
        threading.Thread(target=self._serve_datagrams, args=[receiver], daemon=True).start()

    def _accept_connections(self, listener):
        while True:
            connection, _ = listener.accept()
            threading.Thread(target=self._serve_connection, args=[connection], daemon=True).start()

    def _serve_connection(self, connection):
        with connection, contextlib.suppress(OSError):
            while connection.recv(100):
                connection.send(self.name.encode())

    def _serve_datagrams(self, receiver):
        while True:
            _, client = receiver.recvfrom(65535)
            receiver.sendto(self.name.encode(), client)
