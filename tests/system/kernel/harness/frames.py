"""Builds and captures ARP (RFC 826) and NDP (RFC 4861) frames."""
import dataclasses
import ipaddress
import socket
import struct
import time

_ETH_P_ALL = 3
_ETHERTYPE_ARP = b"\x08\x06"
_ETHERTYPE_IPV6 = b"\x86\xdd"
_NEIGHBOR_SOLICITATION = 135
_NEIGHBOR_ADVERTISEMENT = 136
_SOL_PACKET = 263
_PACKET_AUXDATA = 8
_SO_RCVBUFFORCE = 33


@dataclasses.dataclass(frozen=True)
class Advertisement:
    """An ARP frame or a Neighbor Advertisement that maps an IP to the sender's MAC address."""
    address: str
    source_mac: str
    destination_mac: str
    # The VLAN ID, or None for an untagged frame.
    vlan: int | None

    @property
    def is_unsolicited(self):
        is_multicast = int(self.destination_mac[:2], 16) & 1
        return bool(is_multicast)


class Capture:
    """Records the frames that arrive on an interface, from its creation until it is closed."""

    def __init__(self, machine, interface):
        self._socket = machine.open_socket(socket.AF_PACKET, socket.SOCK_RAW)
        # The kernel removes VLAN tags from the frames and reports them as auxiliary data.
        self._socket.setsockopt(_SOL_PACKET, _PACKET_AUXDATA, 1)
        self._socket.setsockopt(socket.SOL_SOCKET, _SO_RCVBUFFORCE, 16 << 20)
        self._socket.bind((interface, _ETH_P_ALL))
        self._socket.setblocking(False)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self._socket.close()

    def send(self, frame):
        self._socket.send(frame)

    def read_after(self, seconds):
        """Waits, and then returns the advertisements that have arrived since the previous call."""
        time.sleep(seconds)
        advertisements = []
        while True:
            try:
                frame, auxiliary, _, link = self._socket.recvmsg(128, socket.CMSG_SPACE(20))
            except BlockingIOError:
                return advertisements
            address = _get_advertised_address(frame)
            if address and link[2] != socket.PACKET_OUTGOING:
                (tag,) = struct.unpack_from("H", auxiliary[0][2], 16)
                advertisements.append(
                    Advertisement(address, frame[6:12].hex(":"), frame[:6].hex(":"), tag & 0xfff or None))


def build_request(source_mac, source_address, target_address):
    """Returns a broadcast ARP request or a multicast Neighbor Solicitation."""
    mac = bytes.fromhex(source_mac.replace(":", ""))
    source = ipaddress.ip_address(source_address).packed
    target = ipaddress.ip_address(target_address).packed
    if len(target) == 4:
        header = struct.pack("!HHBBH", 1, 0x0800, 6, 4, 1)
        return b"\xff" * 6 + mac + _ETHERTYPE_ARP + header + mac + source + bytes(6) + target

    group = ipaddress.ip_address("ff02::1:ff00:0").packed[:13] + target[13:]
    source_mac_option = b"\x01\x01" + mac
    message = bytearray(struct.pack("!B7x", _NEIGHBOR_SOLICITATION) + target + source_mac_option)
    pseudo_header = source + group + struct.pack("!II", len(message), socket.IPPROTO_ICMPV6)
    message[2:4] = _get_checksum(pseudo_header + message)
    header = struct.pack("!IHBB", 6 << 28, len(message), socket.IPPROTO_ICMPV6, 255) + source + group
    return b"\x33\x33" + group[12:] + mac + _ETHERTYPE_IPV6 + header + message


def _get_checksum(data):
    total = sum(struct.unpack(f"!{len(data) // 2}H", data))
    while total > 0xffff:
        total = (total & 0xffff) + (total >> 16)
    return struct.pack("!H", total ^ 0xffff)


def _get_advertised_address(frame):
    ethertype = frame[12:14]
    if ethertype == _ETHERTYPE_ARP:
        return socket.inet_ntop(socket.AF_INET, frame[28:32])
    if ethertype == _ETHERTYPE_IPV6 and frame[20] == socket.IPPROTO_ICMPV6 and frame[54] == _NEIGHBOR_ADVERTISEMENT:
        return socket.inet_ntop(socket.AF_INET6, frame[62:78])
    return None
