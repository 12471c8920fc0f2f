"""Defines the base class of the tests, and the events that a long transfer must survive."""
import collections
import functools
import hashlib
import itertools
import os
import signal
import tempfile
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from pathlib import Path
from unittest import TestCase

from testcluster import layout
from testcluster.system import run

from . import machine
from .clients import check_version
from .fronts import Nginx, is_listening
from .machine import wait_until

LONG_TRANSFER_BYTES = 8_000_000
# An upper bound for the data in the socket buffers between a proxy and the load balancer.
BUFFERED_BYTES = 1_000_000
FILE_NAMES = ["plain.txt", "a b+c.txt", "100%.txt", "a%2Fb", "what?#&=;.txt", "größe/日本語.txt", "[x]~(y)@$,!'"]
# The result of each front, by test and HTTP version.
RESULTS = collections.defaultdict(dict)


def through_each_front(*versions):
    """Repeats a test for each front and HTTP version, and records the results."""
    def decorate(test):
        @functools.wraps(test)
        def repeat(self):
            title = f"{self.name}: {test.__name__.removeprefix('test_').replace('_', ' ')}"
            for version, front in itertools.product(versions, self.fronts):
                RESULTS[title, version][front.name] = "FAILED"
                with self.subTest(front=front.name, version=version):
                    self.run_once(test, front, version)
                    RESULTS[title, version][front.name] = "passed"
        return repeat
    return decorate


def hash_files(folder):
    return {str(path.relative_to(folder)): hash_file(path) for path in folder.rglob("*") if path.is_file()}


def hash_file(path):
    return hashlib.sha256(path.read_bytes()).hexdigest()


class ApplicationTestCase(TestCase):
    """Serves an application at https://NAME.example.com. A subclass sets these attributes and calls start."""

    name: str
    port: int
    # A path for which the application returns 200 without a login.
    ready_path: str

    @classmethod
    def setUpClass(cls):
        cls.hostname = f"{cls.name}.example.com"
        cls.url = f"https://{cls.hostname}"
        cls.data = layout.STATE / cls.name
        cls.data.mkdir()
        cls._revisions = collections.Counter()
        machine.add_hostname(cls.hostname)
        cls.start_application()
        wait_until(f"{cls.name} is ready", lambda: _returns_ok(f"http://127.0.0.1:{cls.port}{cls.ready_path}"))

    @classmethod
    def start_application(cls):
        raise NotImplementedError

    @classmethod
    def start(cls, *command):
        cls.addClassCleanup(_kill, machine.start(cls.name, *command))

    def run_once(self, test, front, version):
        self.front = front
        self.version = version
        self.unique_name = os.urandom(6).hex()
        self._old_proxies = []
        with ExitStack() as self.cleanups:
            self.folder = Path(self.cleanups.enter_context(tempfile.TemporaryDirectory(dir=layout.STATE)))
            if front not in self._revisions:
                self.change_configuration()
            self._select_proxy()
            test(self)
            for process in self._old_proxies:
                self.assertEqual(0, process.wait(machine.TIMEOUT_SECONDS), "The old proxy did not exit normally.")

    def create_file(self, name, size):
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(os.urandom(size))
        return path

    def check_version_in_control(self, user_agent):
        """Checks the HTTP version of a client that supports only one and does not report it. Only nginx logs it."""
        if isinstance(self.front, Nginx):
            lines = (layout.LOGS / "nginx-access.log").read_text().splitlines()
            check_version(self.version, [line.split('"')[1].split()[-1] for line in lines if f'"{user_agent}' in line])

    def change_configuration(self):
        """Points the route to the application's other IP, and waits until the proxy has applied that."""
        self._revisions[self.front] += 1
        ip = machine.LOCAL_IPS[self._revisions[self.front] % 2]
        self.front.route(self.name, [self.hostname, self._get_revision_hostname()], ip, self.port)
        self._select_proxy()

    def replace_proxy(self):
        """Sends new connections to a new proxy, and waits until the old one has closed its port to shut down."""
        proxy = self.front.proxy
        old_process = proxy.process
        old_host = proxy.host
        self._old_proxies.append(old_process)
        self.cleanups.callback(_kill, old_process)
        proxy.start_on_other_host()
        self._select_proxy()
        old_process.send_signal(proxy.shutdown_signal)
        wait_until("the old proxy has closed its port", lambda: not is_listening(old_host, self.front.port))
        self.assertIsNone(old_process.poll(), "The old proxy did not wait for its open requests.")

    def transfer_during(self, event, upload, download):
        """Calls two functions that transfer LONG_TRANSFER_BYTES each, and the event while both are in flight."""
        with ThreadPoolExecutor() as pool, self.balancer.pace() as flows:
            clients = [pool.submit(upload), pool.submit(download)]
            wait_until("both transfers are paced", lambda: len(flows) >= 2 or any(client.done() for client in clients))
            directions_before_event = [flow.direction for flow in flows]
            event()
            bytes_after_event = {flow: flow.forwarded_bytes for flow in flows}
        for client in clients:
            client.result()
        self.assertCountEqual(["upload", "download"], directions_before_event)
        for flow, count in bytes_after_event.items():
            self.assertLess(count, LONG_TRANSFER_BYTES - BUFFERED_BYTES, f"The {flow.direction} ended too early.")
            # TLS and HTTP add a little. A retry would result in less on this connection, or in much more.
            self.assertAlmostEqual(1.05, flow.forwarded_bytes / LONG_TRANSFER_BYTES, delta=0.05,
                                   msg=f"The client repeated or resumed the {flow.direction}.")

    def _get_revision_hostname(self):
        """Returns a hostname that only the latest configuration serves."""
        return f"{self.name}-{self._revisions[self.front]}.example.com"

    def _select_proxy(self):
        """Waits until the front's proxy has the latest configuration, and sends new connections to it."""
        self.assertIsNone(self.front.proxy.process.poll(), "The proxy has exited. See its log.")
        ip = layout.lan_ipv4(self.front.proxy.host)
        url = f"https://{self._get_revision_hostname()}{self.ready_path}"
        wait_until(f"{url} is served", lambda: _returns_ok(url, "--connect-to", f"::{ip}:{self.front.port}"))
        self.balancer.target = (ip, self.front.port)


def _returns_ok(*arguments):
    return run("curl", "--max-time", 10, "-o", os.devnull, "-w", "%{http_code}", *arguments, check=False) == "200"


def _kill(process):
    with suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()
