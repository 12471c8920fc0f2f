"""Adds a /16 to the LAN of the test cluster, with one network namespace for each real speaker and an ARP client."""

import collections
import contextlib
import ctypes
import os
import socket
import struct
import time
from ipaddress import IPv4Address

from testcluster.layout import network_namespace
from testcluster.network import configure
from testcluster.system import enter_host, run

HOST_IPS = {"router": "10.90.31.1", "cp": "10.90.31.2", "client": "10.90.31.100"}
FIRST_NODE_IP = IPv4Address("10.90.0.2")
FIRST_SIMULATED_NODE_IP = IPv4Address("10.90.32.0")
FIRST_POOL_IP = IPv4Address("10.90.64.1")
POOL = f"{FIRST_POOL_IP}-10.90.255.254"

ETH_P_ARP = 0x806
SO_ATTACH_FILTER = 26
SO_RCVBUFFORCE = 33


def create(node_count):
    """Creates the nodes w0, w1 and so on, and returns their names by MAC address."""
    for host, ip in HOST_IPS.items():
        configure(host, f"address add {ip}/16 dev eth0")
    # The router drops the packets for simulated nodes. All namespaces share one neighbor table, which would overflow.
    configure("router", f"route add blackhole {FIRST_SIMULATED_NODE_IP}/19")
    nodes = {bytes([2, 0, 0, 0, *divmod(index, 256)]): f"w{index}" for index in range(node_count)}
    for index, (mac, node) in enumerate(nodes.items()):
        run("ip", "netns", "add", network_namespace(node))
        run(*enter_host(node), "sysctl", "-qw", "net.ipv4.ip_forward=1")
        configure("lan", f"link add {node} master br0 up type veth "
                         f"peer name eth0 address {mac.hex(':')} netns {network_namespace(node)}")
        configure(node, "link set lo up", "link set eth0 up", f"address add {FIRST_NODE_IP + index}/16 dev eth0",
                  "route add 10.89.0.0/24 dev eth0", f"route add default via {HOST_IPS['router']}",
                  f"route add {FIRST_SIMULATED_NODE_IP}/19 via {HOST_IPS['router']}")
    return nodes


def disconnect(node):
    configure("lan", f"link set {node} nomaster")


@contextlib.contextmanager
def inside(host):
    """Moves the thread to the network namespace of a host. The sockets that it opens there stay in that namespace."""
    with open("/proc/thread-self/ns/net") as own, open(f"/run/netns/{network_namespace(host)}") as other:
        _set_namespace(other)
        try:
            yield
        finally:
            _set_namespace(own)


class ArpClient:
    """Finds out which nodes reply for an IP."""

    def __init__(self, nodes_by_mac):
        self._nodes_by_mac = nodes_by_mac
        with inside("client"):
            self._socket = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ETH_P_ARP))
            self._socket.bind(("eth0", 0))
        self._socket.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 1 << 26)
        self._ignore_broadcasts()

    def resolve(self, ips, wait_seconds):
        """Sends one request for each IP, and returns the set of replying nodes for each IP that got a reply."""
        mac = self._socket.getsockname()[4]
        header = b"\xff" * 6 + mac + struct.pack("!HHHBBH", ETH_P_ARP, 1, 0x800, 6, 4, 1)
        sender = mac + socket.inet_aton(HOST_IPS["client"])
        owners = collections.defaultdict(set)
        self._receive(owners, 0)
        owners.clear()
        for index, ip in enumerate(ips, start=1):
            self._socket.send(header + sender + bytes(6) + socket.inet_aton(ip))
            if index % 20 == 0:
                self._receive(owners, 0.01)
        self._receive(owners, wait_seconds)
        return {ip: owners[ip] for ip in ips if ip in owners}

    def _receive(self, owners, seconds):
        deadline = time.monotonic() + seconds
        with contextlib.suppress(TimeoutError, BlockingIOError):
            while True:
                self._socket.settimeout(max(deadline - time.monotonic(), 0))
                frame = self._socket.recv(100)
                if frame[21] == 2 and (node := self._nodes_by_mac.get(frame[22:28])):
                    owners[socket.inet_ntoa(frame[28:32])].add(node)

    def _ignore_broadcasts(self):
        """Drops gratuitous ARP in the kernel, with the classic BPF program for "ether[0] != 0xff"."""
        instructions = [(0x30, 0, 0, 0), (0x15, 1, 0, 0xff), (0x06, 0, 0, 100), (0x06, 0, 0, 0)]
        program = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *item) for item in instructions))
        self._socket.setsockopt(
            socket.SOL_SOCKET, SO_ATTACH_FILTER, struct.pack("HP", len(instructions), ctypes.addressof(program)))


def _set_namespace(file):
    if ctypes.CDLL(None, use_errno=True).setns(file.fileno(), 0) != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()), file.name)
