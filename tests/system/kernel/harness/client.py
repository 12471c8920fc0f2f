"""Sends the traffic by which the tests judge the cluster."""
import collections
import socket

from .frames import Capture, build_request
from .machine import Machine, get_socket_family
from .objects import SERVICE_PORT, get_family

# The result of a connection or a datagram that received no reply.
FAILED = "failed"

# The time for which a client collects the replies to one ARP request or Neighbor Solicitation.
REPLY_WINDOW_SECONDS = 0.3

# A reply can need two retransmissions on a lossy link.
_TIMEOUT_SECONDS = 4

_IP_MTU_DISCOVER = 10
_IP_PMTUDISC_DONT = 0


class Client(Machine):
    """A machine with the single interface eth0."""

    def __init__(self, name, mac, addresses):
        super().__init__(name)
        self.mac = mac
        self._addresses = {get_family(address): address for address in addresses}

    def resolve(self, address):
        """Sends one ARP request or Neighbor Solicitation, and returns the source MAC address of each reply."""
        with Capture(self, "eth0") as capture:
            capture.send(build_request(self.mac, self._addresses[get_family(address)], address))
            return [reply.source_mac for reply in capture.read_after(REPLY_WINDOW_SECONDS)
                    if reply.address == address and reply.destination_mac == self.mac]

    def count_connections(self, address, count):
        """Opens TCP connections to a Service, and counts them by the name of the node whose pod replied."""
        return collections.Counter(
            self._request(address, socket.SOCK_STREAM, 1, _TIMEOUT_SECONDS) for _ in range(count))

    def count_datagrams(self, address, count, size=1, timeout_seconds=_TIMEOUT_SECONDS):
        """Sends fragmentable UDP datagrams, each in a new flow, and counts them like count_connections."""
        return collections.Counter(
            self._request(address, socket.SOCK_DGRAM, size, timeout_seconds) for _ in range(count))

    def _request(self, address, kind, size, timeout_seconds):
        with self.open_socket(get_socket_family(address), kind) as connection:
            connection.settimeout(timeout_seconds)
            if kind == socket.SOCK_DGRAM:
                connection.setsockopt(socket.IPPROTO_IP, _IP_MTU_DISCOVER, _IP_PMTUDISC_DONT)
            try:
                connection.connect((address, SERVICE_PORT))
                connection.send(bytes(size))
                return connection.recv(100).decode() or FAILED
            except OSError:
                return FAILED
