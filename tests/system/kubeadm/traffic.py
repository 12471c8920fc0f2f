"""Sends requests from a host of the test network, and records every failure. Nothing is retried."""
import contextlib
import ctypes
import http.client
import ssl
import threading
import time
import urllib.parse

from testcluster import layout

# The timeout is long, because a busy machine delays responses. A refused or reset connection fails at once.
TIMEOUT_SECONDS = 20
INTERVAL_SECONDS = 0.05


class Traffic:
    """Repeats a request in a thread, while it is used as a context manager."""

    def __init__(self, host, url, keep_alive):
        self.description = f"{url} from {host} with {'keep-alive' if keep_alive else 'new connections'}"
        self.successes = 0
        self.failures = []
        self._host = host
        self._url = urllib.parse.urlsplit(url)
        self._keep_alive = keep_alive
        self._stopped = threading.Event()
        self._thread = threading.Thread(target=self._run)

    def __enter__(self):
        self._thread.start()
        return self

    def __exit__(self, *_):
        self._stopped.set()
        self._thread.join()

    def _run(self):
        # A network namespace is a property of the thread.
        with open(f"/run/netns/{layout.network_namespace(self._host)}") as namespace:
            if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), 0) != 0:
                raise OSError(ctypes.get_errno(), f"Cannot enter the network namespace of {self._host}.")
        with contextlib.closing(self._create_connection()) as connection:
            while not self._stopped.wait(INTERVAL_SECONDS):
                try:
                    self._send(connection)
                    self.successes += 1
                except (OSError, http.client.HTTPException) as error:
                    print(time.strftime("%H:%M:%S"), f"{self.description}: {error!r}")
                    self.failures.append(error)
                    connection.close()

    def _create_connection(self):
        """Returns a connection that opens itself again for the first request after it was closed."""
        if self._url.scheme == "http":
            return http.client.HTTPConnection(self._url.netloc, timeout=TIMEOUT_SECONDS)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
        return http.client.HTTPSConnection(self._url.netloc, timeout=TIMEOUT_SECONDS, context=context)

    def _send(self, connection):
        connection.request("GET", self._url.path, headers={"Host": "www.example.com"})
        response = connection.getresponse()
        body = response.read()
        if response.status != 200:
            raise http.client.HTTPException(response.status, body)
        if not self._keep_alive:
            connection.close()
