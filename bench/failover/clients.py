"""Contains the clients that observe a Service during a fault."""

import concurrent.futures
import contextlib
import itertools
import socket
import struct
import threading
import time
from collections import deque

from largecluster.lan import inside
from testcluster.system import wait_until

STREAM_COUNT = 100
STREAM_SILENCE_SECONDS = 2

PROBE_INTERVAL_SECONDS = 0.01
PROBE_TIMEOUT_SECONDS = 0.25
RECOVERED_SECONDS = 3
RECOVERY_TIMEOUT_SECONDS = 180

# While only a share of the connections fails, the successes between the failures are part of the outage.
MAX_FAILURE_DISTANCE_SECONDS = 0.5

# A connection that reuses a port too soon can match a stale conntrack entry on a node, and fail without a fault.
_STREAM_PORTS = itertools.cycle(range(2_000, 15_000))
_PROBE_PORTS = itertools.cycle(range(15_000, 65_000))


class Prober:
    """Starts a TCP connection at a fixed interval, without waiting for the previous one."""

    def __init__(self, host, ip):
        self._failure_times = []
        self._stop = threading.Event()
        self._executor = concurrent.futures.ThreadPoolExecutor(1)
        self._task = self._executor.submit(self._run, host, ip)

    def close(self):
        self._stop.set()
        self._executor.shutdown()
        self._task.result()

    def wait_for_recovery(self):
        start = time.monotonic()
        wait_until("no connection fails",
                   lambda: time.monotonic() - max([start, *self._failure_times[-1:]]) > RECOVERED_SECONDS,
                   RECOVERY_TIMEOUT_SECONDS)

    def get_outage_seconds(self):
        """Returns the total length of the periods in which connections failed."""
        distances = (later - earlier for earlier, later in itertools.pairwise([0, *self._failure_times]))
        return sum(distance if distance < MAX_FAILURE_DISTANCE_SECONDS else PROBE_INTERVAL_SECONDS
                   for distance in distances)

    def _run(self, host, ip):
        pending = deque()
        with inside(host):
            while not self._stop.wait(PROBE_INTERVAL_SECONDS):
                connection = _create_socket(next(_PROBE_PORTS))
                connection.setblocking(False)
                connection.connect_ex((ip, 80))
                pending.append((time.monotonic(), connection))
                while pending and time.monotonic() - pending[0][0] > PROBE_TIMEOUT_SECONDS:
                    self._finish(*pending.popleft())
        for _, connection in pending:
            connection.close()

    def _finish(self, start, connection):
        with connection:
            try:
                connection.getpeername()
            except OSError:
                self._failure_times.append(start)


class Streams:
    """Holds connections on which the server sends a line every 100 ms."""

    def __init__(self, host, ip):
        with inside(host):
            self._connections = [_create_socket(next(_STREAM_PORTS)) for _ in range(STREAM_COUNT)]
        for connection in self._connections:
            connection.settimeout(10)
            connection.connect((ip, 80))
            connection.sendall(b"GET /stream HTTP/1.1\r\n\r\n")
            connection.recv(1)
            connection.setblocking(False)

    def close(self):
        for connection in self._connections:
            connection.close()

    def count_broken(self):
        """Returns the number of connections that no longer receive data."""
        for connection in self._connections:
            _receive_buffered(connection)
        time.sleep(STREAM_SILENCE_SECONDS)
        return sum(not _receive_buffered(connection) for connection in self._connections)


def _receive_buffered(connection):
    with contextlib.suppress(OSError):
        return connection.recv(1 << 20)
    return b""


def _create_socket(port):
    """Returns a socket that closes with a reset, so that its port does not stay in TIME_WAIT."""
    connection = socket.socket()
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    connection.bind(("", port))
    return connection
