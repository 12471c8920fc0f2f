"""Runs clarion check on a client."""
import contextlib
import http.client
import http.server
import json
import re
import socket
import subprocess
import threading
from pathlib import Path

from .cluster import get_api
from .machine import get_socket_family
from .settings import get_settings

_SPEAKER_PROXY_PATH = re.compile(r".*/pods/speaker-(?P<node>\w+):(?P<port>\d+)/proxy(?P<path>.*)")


def run_check(cluster, client, service):
    """Checks a Service, and returns the command's JSON output."""
    with _serve_api(cluster, client) as port:
        kubeconfig = Path("/run/cli.kubeconfig")
        kubeconfig.write_text(json.dumps({
            "current-context": "test",
            "clusters": [{"name": "test", "cluster": {"server": f"http://127.0.0.1:{port}"}}],
            "users": [{"name": "test", "user": {}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
        }))
        result = subprocess.run(
            ["ip", "netns", "exec", client.name, get_settings().executable, "check",
             f"default/{service.resource['metadata']['name']}", "--kubeconfig", kubeconfig, "-o", "json"],
            text=True, capture_output=True, check=False)
    if not result.stdout:
        raise AssertionError(f"clarion check exited with code {result.returncode}: {result.stderr}")
    return json.loads(result.stdout)


@contextlib.contextmanager
def _serve_api(cluster, client):
    """Relays API requests from a client's loopback interface, and yields the port.

    The API server is outside the guest and cannot reach the nodes, so the relay implements pods/proxy itself.
    """
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            if match := _SPEAKER_PROXY_PATH.fullmatch(self.path):
                node = cluster.get_node(match["node"])
                self.respond(*_query_speaker(node, int(match["port"]), match["path"], dict(self.headers)))
            else:
                self.respond(*get_api().exchange("GET", self.path))

        def do_POST(self):
            self.respond(*get_api().exchange("POST", self.path, self.rfile.read(int(self.headers["Content-Length"]))))

        def respond(self, status, body):
            self.send_response_only(status)
            self.send_header("Content-Type", "application/json")
            self.send_header("Content-Length", len(body))
            self.end_headers()
            self.wfile.write(body)

    with client.enter():
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler, bind_and_activate=False)
    # The CLI sends more requests at once than the default queue holds.
    server.request_queue_size = 64
    with server:
        server.server_bind()
        server.server_activate()
        threading.Thread(target=server.serve_forever).start()
        try:
            yield server.server_port
        finally:
            server.shutdown()


def _query_speaker(node, port, path, headers):
    address = node.internal_ips[0]
    with contextlib.closing(http.client.HTTPConnection(address, port)) as connection:
        connection.sock = node.open_socket(get_socket_family(address), socket.SOCK_STREAM)
        connection.sock.connect((address, port))
        connection.request("GET", path, headers=headers)
        response = connection.getresponse()
        return response.status, response.read()
