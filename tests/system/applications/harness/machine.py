"""Creates the network, the API server and the sites' certificate, and starts processes."""
import os
import socket
import subprocess
from pathlib import Path

from testcluster import control_plane, layout, network, system
from testcluster.system import run

TIMEOUT_SECONDS = 120
OUTPUT = layout.REPOSITORY / "artifacts/test/applications"
CA = control_plane.PKI / "ca.crt"
CERTIFICATE = layout.STATE / "site.crt"
KEY = layout.STATE / "site.key"
PROXY_HOSTS = ["n1", "n2"]
# The LAN addresses of the tests' namespace. Each application listens on both, like two pods.
LOCAL_IPS = ["10.89.0.50", "10.89.0.51"]


def prepare():
    # The workers of Apache, PHP and nginx do not run as root.
    os.umask(0o022)
    layout.LOGS.mkdir(parents=True)
    _create_network()
    control_plane.start_api_server([])
    run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
        "-keyout", KEY, "-out", CERTIFICATE, "-subj", "/CN=site", "-CA", CA, "-CAkey", control_plane.PKI / "ca.key",
        "-addext", "basicConstraints=CA:FALSE", "-addext", "subjectAltName=DNS:*.example.com")
    os.environ.update(HOME=str(layout.STATE), SSL_CERT_FILE=str(CA), CURL_CA_BUNDLE=str(CA), no_proxy="*", NO_PROXY="*")


def add_hostname(name):
    with Path("/etc/hosts").open("a") as hosts:
        print("127.0.0.1", name, file=hosts)


def start(name, *command):
    """Starts a background process, whose output goes to the log with the given name."""
    with (layout.LOGS / f"{name}.log").open("ab") as log:
        return subprocess.Popen(
            command, cwd=layout.STATE, stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)


def wait_until(description, condition):
    system.wait_until(description, condition, TIMEOUT_SECONDS, interval_seconds=0.2)


def _create_network():
    network.create(PROXY_HOSTS, multicast_snooping=False)
    run("ip", "link", "add", "lan0", "up", "type", "veth", "peer", "tests", "netns", layout.network_namespace("lan"))
    network.configure("lan", "link set tests master br0 up")
    for ip in LOCAL_IPS:
        run("ip", "address", "add", f"{ip}/24", "dev", "lan0")
    # With larger socket buffers, a proxy could finish a paced download long before the client has received it.
    for host in PROXY_HOSTS:
        run(*system.enter_host(host), "sysctl", "-qw", "net.ipv4.tcp_wmem=4096 16384 131072")
    system.write_file(layout.STATE / "hosts", f"127.0.0.1 localhost {socket.gethostname()}\n")
    run("mount", "--bind", layout.STATE / "hosts", "/etc/hosts")
