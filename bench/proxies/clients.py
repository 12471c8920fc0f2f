"""Sends requests to the running proxy. A load fails unless every response succeeds."""

import contextlib
import http.client
import re
import resource
import selectors
import socket
import ssl
import statistics
import subprocess
import time

from harness.processes import read_cpu_seconds
from testcluster.layout import STATE, TOOLS
from testcluster.system import ClusterError, run

from .products import BODY_BYTES, CERTIFICATE, HTTP_PORT, HTTPS_PORT, SITE, WEBSOCKET_PORT

_HTTP1 = ["--h1", f"--connect-to=127.0.0.1:{HTTP_PORT}"]
_TLS = ["--tls13-ciphers=TLS_AES_128_GCM_SHA256", f"--connect-to=127.0.0.1:{HTTPS_PORT}"]
# Offering only h2 makes the load fail instead of falling back to HTTP/1.1.
_HTTP2 = ["--npn-list=h2", *_TLS]
# The headers of Chromium's request for an image.
_BROWSER = [f"--header={header}" for header in [
    "user-agent: Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36",
    "accept: image/avif,image/webp,image/apng,image/svg+xml,image/*,*/*;q=0.8",
    "accept-encoding: gzip, deflate, br, zstd", "accept-language: en-US,en;q=0.9", f"referer: https://{SITE}/",
    'sec-ch-ua: "Chromium";v="140", "Not=A?Brand";v="24"', "sec-ch-ua-mobile: ?0", 'sec-ch-ua-platform: "Linux"',
    "sec-fetch-dest: image", "sec-fetch-mode: no-cors", "sec-fetch-site: same-origin", "priority: i",
    f"cookie: session={'0123456789abcdef' * 8}"]]

SMALL_LOAD = "HTTP/1.1, 100 bytes"
# The arguments of h2load for each load.
LOADS = {
    SMALL_LOAD: [*_HTTP1, "--clients=64", f"http://{SITE}/small"],
    "HTTP/1.1 over TLS, 100 bytes": ["--h1", *_TLS, "--clients=64", f"https://{SITE}/small"],
    "HTTP/2 with a browser's headers, 100 bytes":
        [*_HTTP2, *_BROWSER, "--clients=8", "--max-concurrent-streams=8", f"https://{SITE}/small"],
    "HTTP/1.1, 1 MB": [*_HTTP1, "--clients=16", f"http://{SITE}/large"],
    "HTTP/1.1 over TLS, 1 MB": ["--h1", *_TLS, "--clients=16", f"https://{SITE}/large"],
    "HTTP/1.1, upload of 1 MB": [*_HTTP1, "--clients=16", f"--data={STATE}/www/large", f"http://{SITE}/upload"],
}
SMALL_TLS_LOADS = [name for name, arguments in LOADS.items() if arguments[-1] == f"https://{SITE}/small"]
LATENCY_REQUESTS_PER_SECOND = 1_000
LATENCY_CLIENTS = 10
OPENSSL = TOOLS / "release/openssl"
# The first choice of current browsers and of OpenSSL 3.5.
KEY_EXCHANGE = "X25519MLKEM768"


def run_load(arguments, seconds):
    _count_responses(run("h2load", f"--duration={seconds * 1000:.0f}ms", *arguments))


def measure_load(arguments, seconds, pid):
    """Returns the number of responses and a process's CPU seconds, after a warm-up that opens all connections."""
    duration = f"{seconds * 1000:.0f}ms"
    command = ["h2load", f"--warm-up-time={duration}", f"--duration={duration}", *arguments]
    output = ""
    cpu_seconds = []
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
        for line in process.stdout:
            if line.startswith(("Main benchmark duration is started", "Main benchmark duration is over")):
                cpu_seconds.append(read_cpu_seconds(pid))
            output += line
    count = _count_responses(output)
    start, end = cpu_seconds
    return count, end - start


def measure_requests(arguments, count, pid):
    """Returns the same as measure_load, for a number of requests and without a warm-up."""
    before = read_cpu_seconds(pid)
    responses = _count_responses(run("h2load", f"--requests={count}", *arguments))
    return responses, read_cpu_seconds(pid) - before


def measure_datagrams(port, seconds, pid):
    """Returns the same as measure_load, for 16 UDP clients that each wait for a reply before they send again."""
    with contextlib.ExitStack() as stack:
        sockets = [stack.enter_context(socket.socket(type=socket.SOCK_DGRAM)) for _ in range(16)]
        for client in sockets:
            client.settimeout(5)
            client.connect(("127.0.0.1", port))
        count, before, deadline = 0, read_cpu_seconds(pid), time.monotonic() + seconds
        while time.monotonic() < deadline:
            for client in sockets:
                client.send(bytes(BODY_BYTES["/small"]))
            count += sum(len(client.recv(4096)) == BODY_BYTES["/small"] for client in sockets)
        return count, read_cpu_seconds(pid) - before


def _count_responses(output):
    succeeded = re.search(r"([1-9]\d*) succeeded, 0 failed, 0 errored", output)
    if not succeeded or " 0 3xx, 0 4xx, 0 5xx" not in output:
        raise ClusterError(f"Requests failed, so the result is invalid. Check proxy.log.\n{output}")
    return int(succeeded[1])


def measure_latency(seconds):
    """Returns percentiles in milliseconds, at a rate that saturates no proxy."""
    log = STATE / "requests.tsv"
    run_load([*_HTTP1, f"--clients={LATENCY_CLIENTS}", f"--rps={LATENCY_REQUESTS_PER_SECOND / LATENCY_CLIENTS}",
              f"--log-file={log}", f"http://{SITE}/small"], seconds)
    percentiles = statistics.quantiles((int(line.split()[2]) / 1000 for line in log.read_text().splitlines()), n=100)
    log.unlink()
    return {"p50": percentiles[49], "p99": percentiles[98]}


def check_key_exchange():
    """Fails unless the proxy negotiates the expected group, because the group dominates the cost of a handshake."""
    output = run(OPENSSL, "s_client", "-connect", f"127.0.0.1:{HTTPS_PORT}", "-servername", SITE, input="")
    if f"Negotiated TLS1.3 group: {KEY_EXCHANGE}" not in output:
        raise ClusterError(f"The proxy does not use {KEY_EXCHANGE}. Check which OpenSSL it loads.\n{output}")


def run_handshakes(count):
    """Sends each request on a new connection, without session resumption."""
    context = ssl.create_default_context(cafile=CERTIFICATE)
    context.minimum_version = ssl.TLSVersion.TLSv1_3
    for _ in range(count):
        with context.wrap_socket(_connect(HTTPS_PORT), server_hostname=SITE) as connection:
            if not _reaches_backend(connection, SITE):
                raise ClusterError("An HTTPS request failed, so the result is invalid. Check proxy.log.")


@contextlib.contextmanager
def open_websockets(count):
    """Holds idle WebSockets over TLS, and yields their number. It stops at a refusal, and is also their backend."""
    context = ssl.create_default_context(cafile=CERTIFICATE)
    upgrade = "Connection: Upgrade\r\nUpgrade: websocket\r\n"
    _, max_files = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (max_files, max_files))
    with contextlib.ExitStack() as sockets, selectors.DefaultSelector() as selector:
        server = sockets.enter_context(socket.create_server(("127.0.0.1", WEBSOCKET_PORT)))
        selector.register(server, selectors.EVENT_READ)

        def try_open(index):
            connection = _connect(HTTPS_PORT, source=f"127.1.0.{index % 250 + 1}")
            client = sockets.enter_context(context.wrap_socket(connection, server_hostname=SITE))
            # The key and its digest are the example of RFC 6455, section 1.3.
            client.sendall(f"GET /socket HTTP/1.1\r\nHost: {SITE}\r\n{upgrade}Sec-WebSocket-Version: 13\r\n"
                           "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n".encode())
            if not selector.select(timeout=5):
                return False
            backend = sockets.enter_context(server.accept()[0])
            backend.recv(4096)
            backend.sendall(f"HTTP/1.1 101 Switching Protocols\r\n{upgrade}"
                            "Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n\r\n".encode())
            return client.recv(4096).startswith(b"HTTP/1.1 101")

        yield next((index for index in range(count) if not try_open(index)), count)


def is_served(host):
    with contextlib.suppress(ConnectionError), _connect(HTTP_PORT) as connection:
        return _reaches_backend(connection, host)
    return False


def _connect(port, source="127.0.0.1"):
    connection = socket.create_connection(("127.0.0.1", port), timeout=30, source_address=(source, 0))
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return connection


def _reaches_backend(connection, host):
    connection.sendall(f"GET /small HTTP/1.1\r\nHost: {host}\r\n\r\n".encode())
    with http.client.HTTPResponse(connection) as response:
        response.begin()
        return len(response.read()) == BODY_BYTES["/small"] and response.status == 200
