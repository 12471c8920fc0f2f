"""Tests clarion vip on a VLAN of a bond. Each node relays port 6443 to the API server outside the guest."""
import contextlib
import select
import socket
import threading
import unittest

from harness.frames import Capture
from harness.machine import get_socket_family
from harness.network import NODE_VLAN, configure_vlan, get_addresses, get_network
from harness.node import Node, get_node_name
from harness.settings import HOST_ADDRESS, get_output_folder, get_settings
from harness.waiting import wait_until
from test_bond import configure_bond

VIPS = get_addresses(NODE_VLAN, 150)
API_PORT = 6443


def accept_connections(listener):
    while True:
        threading.Thread(target=relay, args=[listener.accept()[0]], daemon=True).start()


def relay(client):
    """Connects to the API server only after the first byte, so that no server timeout ends an idle connection."""
    with contextlib.suppress(OSError), client:
        client.recv(1, socket.MSG_PEEK)
        with socket.create_connection((HOST_ADDRESS, get_settings().api_port)) as server:
            destinations = {client: server, server: client}
            while True:
                source = select.select(destinations, [], [])[0][0]
                if not (data := source.recv(65536)):
                    return
                destinations[source].sendall(data)


class VipOnBondTests(unittest.TestCase):
    """The members of each active-backup bond are connected to different switches."""

    def setUp(self):
        self.network = get_network()
        self.client = self.network.clients[NODE_VLAN]
        self.nodes = [self.start_node(number) for number in (1, 2)]

    def test_vip_stays_when_a_bond_loses_one_member_and_moves_when_it_loses_both(self):
        owner = self.wait_for_owner(self.nodes)
        connections = [self.connect(address) for address in VIPS]
        self.cut_active_member(owner)
        with Capture(self.client, "eth0") as capture:
            announcers = {get_node_name(frame.source_mac) for frame in capture.read_after(5)
                          if frame.is_unsolicited and frame.address in VIPS}
        self.assertEqual({owner.name}, announcers)
        self.assertEqual([], select.select(connections, [], [], 0)[0])
        connections += [self.connect(address) for address in VIPS]
        self.assertEqual([], select.select(connections, [], [], 3)[0])

        self.cut_active_member(owner)

        successor = self.wait_for_owner([node for node in self.nodes if node is not owner])
        for connection in connections:
            self.assertRaises(ConnectionResetError, connection.recv, 1)
        self.network.switches.ip(*[f"link set {port} up" for port in owner.ports.values()])
        wait_until("the old owner has removed the VIP", lambda: VIPS[0] not in owner.run("ip", "address"))
        self.wait_for_owner([successor])
        for address in VIPS:
            self.connect(address)

    def start_node(self, number):
        node = Node(number)
        self.addCleanup(node.delete)
        for switch in ("left", "right"):
            self.network.attach(node.add_cable(), switch)
        node.ip(*configure_bond("bond0", "mode active-backup", node.ports), *configure_vlan("bond0", NODE_VLAN))
        node.use_for_node_network(f"bond0.{NODE_VLAN}")

        listener = node.open_socket(socket.AF_INET6, socket.SOCK_STREAM)
        listener.bind(("::", API_PORT))
        listener.listen()
        threading.Thread(target=accept_connections, args=[listener], daemon=True).start()

        key_file = get_output_folder() / f"vip-{node.name}.key"
        key_file.write_text("A" * 44)
        agent = node.start(
            [get_settings().executable, "vip", f"--key-file={key_file}", *(f"--address={vip}" for vip in VIPS)],
            get_output_folder() / f"vip-{node.name}.log")
        self.addCleanup(agent.wait)
        self.addCleanup(agent.kill)
        return node

    def cut_active_member(self, node):
        self.network.switches.ip(f"link set {node.ports[node.get_active_bond_member()]} down")

    def wait_for_owner(self, candidates):
        """Waits until one of the candidates has both addresses, and no other node replies for them."""
        def find_owner():
            repliers = [{get_node_name(mac) for mac in self.client.resolve(address)} for address in VIPS]
            for node in candidates:
                if repliers == [{node.name}] * len(VIPS) and all(vip in node.run("ip", "address") for vip in VIPS):
                    return node
            return None

        return wait_until("the VIP has one owner", find_owner, timeout_seconds=60)

    def connect(self, address):
        connection = self.client.open_socket(get_socket_family(address), socket.SOCK_STREAM)
        self.addCleanup(connection.close)
        connection.settimeout(20)
        connection.connect((address, API_PORT))
        return connection
