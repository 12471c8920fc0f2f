"""Forwards the clients' TCP connections to a proxy, and paces large transfers on request."""
import socket
import threading
from contextlib import contextmanager, suppress
from dataclasses import dataclass

BUFFER_BYTES = 65_536
# Pacing starts after this many bytes, so that it affects only a body, of which the proxy has already processed a part.
UNPACED_BYTES = 2_000_000
PACED_BYTES_PER_STEP = 2_000
STEP_SECONDS = 0.1


@dataclass(eq=False)
class Flow:
    """One direction of a connection."""

    direction: str
    forwarded_bytes: int = 0


class LoadBalancer:
    def __init__(self):
        # The IP and the port for new connections.
        self.target = None
        self._paced_flows = set()
        self._full_speed = threading.Event()
        self._full_speed.set()
        _start_thread(self._accept, socket.create_server(("127.0.0.1", 443)))

    @contextmanager
    def pace(self):
        """Slows down large transfers until the end of the block. Yields a set that receives their flows."""
        self._paced_flows = set()
        self._full_speed.clear()
        try:
            yield self._paced_flows
        finally:
            self._full_speed.set()

    def _accept(self, listener):
        while True:
            _start_thread(self._serve, listener.accept()[0])

    def _serve(self, client):
        with client, socket.socket() as proxy:
            proxy.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, BUFFER_BYTES)
            proxy.connect(self.target)
            upload = _start_thread(self._forward, client, proxy, Flow("upload"))
            self._forward(proxy, client, Flow("download"))
            upload.join()

    def _forward(self, source, destination, flow):
        destination.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        # After a reset, the other side receives the end of the stream, and reports an incomplete message itself.
        with suppress(ConnectionError):
            while data := source.recv(self._wait_for_allowance(flow)):
                flow.forwarded_bytes += len(data)
                destination.sendall(data)
        with suppress(OSError):
            destination.shutdown(socket.SHUT_WR)

    def _wait_for_allowance(self, flow):
        """Returns the number of bytes that a flow may forward next."""
        if flow.forwarded_bytes < UNPACED_BYTES or self._full_speed.wait(STEP_SECONDS):
            return BUFFER_BYTES
        self._paced_flows.add(flow)
        return PACED_BYTES_PER_STEP


def _start_thread(function, *arguments):
    thread = threading.Thread(target=function, args=arguments, daemon=True)
    thread.start()
    return thread
