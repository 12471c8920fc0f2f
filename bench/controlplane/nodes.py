"""Runs three control-plane nodes with real API servers. etcd runs on a further host, which never fails."""

import contextlib
import csv
import os
import secrets
import signal
import socket

from testcluster import network
from testcluster.layout import LOGS, STATE, TOOLS, lan_ipv4
from testcluster.system import enter_host, find_process, kill_process, run, start_process, wait_until, write_file

from . import clients, products
from .products import CLARION, NODES, PRODUCTS

ETCD_URL = f"http://{lan_ipv4('cp')}:2379"
TIMEOUT_SECONDS = 180


def create():
    LOGS.mkdir(parents=True)
    network.create(NODES, multicast_snooping=False)
    run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
        "-keyout", STATE / "api.key", "-out", STATE / "api.crt", "-subj", "/CN=kube-apiserver")
    write_file(STATE / "tokens.csv", f"{clients.TOKEN},admin,1,system:masters\n")
    write_file(STATE / "vip.key", secrets.token_hex(32), 0o600)
    start_process("etcd", "cp", [TOOLS / "etcd", f"--data-dir={STATE}/etcd", "--unsafe-no-fsync",
                                 f"--listen-client-urls={ETCD_URL}", f"--advertise-client-urls={ETCD_URL}"])


def start(node):
    """Boots a node or repairs its fault. align_owners starts keepalived."""
    network.set_cable(node, connected=True)
    write_file(STATE / f"haproxy-{node}.cfg", products.configure_haproxy(STATE / f"haproxy-{node}.sock"))
    commands = {
        "apiserver": [
            TOOLS / "kube-apiserver", f"--etcd-servers={ETCD_URL}", f"--advertise-address={lan_ipv4(node)}",
            f"--tls-cert-file={STATE}/api.crt", f"--tls-private-key-file={STATE}/api.key",
            f"--token-auth-file={STATE}/tokens.csv", "--authorization-mode=RBAC", "--service-account-issuer=bench",
            f"--service-account-key-file={STATE}/api.crt", f"--service-account-signing-key-file={STATE}/api.key"],
        "clarion": [os.environ["CLARION_EXECUTABLE"], "vip", f"--address={CLARION.vip}", f"--key-file={STATE}/vip.key"],
        "haproxy": ["haproxy", "-db", "-f", STATE / f"haproxy-{node}.cfg"],
    }
    for name, command in commands.items():
        if find_process(f"{name}-{node}") is None:
            start_process(f"{name}-{node}", node, command)
    resume_api_server(node)


def wait_for_api_server(node):
    wait_until(f"the API server of {node} is ready", lambda: clients.is_ready(lan_ipv4(node)), TIMEOUT_SECONDS)


def wait_for_haproxy(node):
    def are_all_up():
        return all(row["status"] in ("UP", "OPEN") for row in csv.DictReader(_query_haproxy(node, "show stat")))

    wait_until(f"HAProxy on {node} uses all API servers", are_all_up, TIMEOUT_SECONDS)


def power_off(node):
    """Cuts the link first, so that nothing informs the peers or the clients."""
    network.set_cable(node, connected=False)
    for name in ("apiserver", "clarion", "haproxy", "keepalived"):
        kill_process(f"{name}-{node}")
    _remove_vips(node, PRODUCTS)


def kill_api_server(node):
    kill_process(f"apiserver-{node}")


def freeze_api_server(node):
    os.kill(find_process(f"apiserver-{node}"), signal.SIGSTOP)


def resume_api_server(node):
    os.kill(find_process(f"apiserver-{node}"), signal.SIGCONT)


def get_owners():
    """Returns, for each product, the set of nodes that have its VIP."""
    addresses = {node: run(*enter_host(node), "ip", "-4", "address") for node in NODES}
    return {product: {node for node in NODES if f" {product.vip}/" in addresses[node]} for product in PRODUCTS}


def owns_all_vips(node):
    return all(owners == {node} for owners in get_owners().values())


def align_owners():
    """Restarts keepalived with Clarion's owner as its master, and returns that node."""
    wait_until("Clarion's VIP has one owner", lambda: len(get_owners()[CLARION]) == 1, TIMEOUT_SECONDS)
    (owner,) = get_owners()[CLARION]
    for node in NODES:
        kill_process(f"keepalived-{node}")
    for node in NODES:
        _remove_vips(node, [product for product in PRODUCTS if product != CLARION])
        folder = STATE / f"keepalived-{secrets.token_hex(4)}"
        write_file(folder / "conf", products.configure_keepalived(is_master=node == owner))
        start_process(f"keepalived-{node}", node, [
            "keepalived", "--dont-fork", "--log-console", "--vrrp", f"--use-file={folder}/conf",
            f"--pid={folder}/pid", f"--vrrp_pid={folder}/vrrp.pid"])
    wait_until(f"{owner} has all VIPs", lambda: owns_all_vips(owner), TIMEOUT_SECONDS)
    return owner


@contextlib.contextmanager
def pin_haproxy(node):
    """Sends new connections to the node's own API server, so that a fault of that server affects them."""
    others = [other for other in NODES if other != node]
    _query_haproxy(node, ";".join(f"set weight api/{other} 0" for other in others))
    yield
    _query_haproxy(node, ";".join(f"set weight api/{other} 1" for other in others))


def _query_haproxy(node, command):
    with socket.socket(socket.AF_UNIX) as connection:
        connection.connect(f"{STATE}/haproxy-{node}.sock")
        connection.sendall(f"{command}\n".encode())
        return connection.makefile().readlines()


def _remove_vips(node, selected):
    commands = "".join(f"address flush to {product.vip}\n" for product in selected)
    run(*enter_host(node), "ip", "-batch", "-", input=commands)
