"""Injects each fault into the node that has all virtual IPs."""

import collections
import concurrent.futures
import random
import sys
import time

from largecluster.lan import inside
from testcluster.layout import lan_ipv4
from testcluster.system import ClusterError

from . import clients, nodes
from .products import NODES, PRODUCTS

FAULTS = {
    "Power loss": nodes.power_off,
    "API server killed": nodes.kill_api_server,
    "API server frozen": nodes.freeze_api_server,
}

# On average, a fault occurs halfway between two pings of client-go. The range spans one check interval of keepalived.
IDLE_SECONDS = (13.5, 16.5)

# The overload lasts longer than the ten failed checks that keepalived needs.
OVERLOAD_SECONDS = 40
RECOVERY_SECONDS = 12

MAX_SETUP_ATTEMPTS = 3


def wait_until_healthy():
    for node in NODES:
        nodes.wait_for_api_server(node)
    for node in NODES:
        nodes.wait_for_haproxy(node)


def start_idle_watches(state):
    """Returns the node that has all VIPs, and for each product a watch on the API server of that node."""
    for _ in range(MAX_SETUP_ATTEMPTS):
        owner = nodes.align_owners()
        with nodes.pin_haproxy(owner):
            watches = {product: clients.Watch(product, state) for product in PRODUCTS}
        idle_until = time.monotonic() + random.uniform(*IDLE_SECONDS)
        wait_until_healthy()
        if time.monotonic() < idle_until and not count_moves(idle_until) and nodes.owns_all_vips(owner):
            return owner, watches
        print("A node started too slowly, or a VIP moved before the fault. Repeating the setup.", file=sys.stderr)
    raise ClusterError("The VIPs move without a fault. Run the benchmark on a machine that is less busy.")


def measure_fault(recorder, fault, state):
    owner, watches = start_idle_watches(state)
    with concurrent.futures.ThreadPoolExecutor(2 * len(PRODUCTS)) as pool:
        start = time.monotonic()
        FAULTS[fault](owner)
        connections = {product: pool.submit(clients.wait_for_new_connections, product) for product in PRODUCTS}
        events = {product: pool.submit(watch.wait_for_event) for product, watch in watches.items()}
        clients.set_watched_state(lan_ipv4(next(node for node in NODES if node != owner)), state)
    for product in PRODUCTS:
        recorder.add(f"{fault}: new connection", product.name, connections[product].result() - start, "s")
        recorder.add(f"{fault}: idle watch", product.name, events[product].result() - start, "s")
    nodes.start(owner)


def count_moves(deadline):
    """Counts, for each product, how often a node adds the VIP."""
    moves = collections.Counter()
    previous = nodes.get_owners()
    while time.monotonic() < deadline:
        time.sleep(0.1)
        current = nodes.get_owners()
        moves += {product: len(current[product] - previous[product]) for product in PRODUCTS}
        previous = current
    return moves


def stall_api_server(node, deadline):
    """Stalls the server repeatedly. The pattern differs between the nodes, and is the same in every run."""
    durations = random.Random(node)
    while (remaining := deadline - time.monotonic()) > 0:
        nodes.freeze_api_server(node)
        time.sleep(min(durations.uniform(2, 6), remaining))
        nodes.resume_api_server(node)
        time.sleep(durations.uniform(0.5, 2))


def measure_overload(recorder):
    wait_until_healthy()
    nodes.align_owners()
    deadline = time.monotonic() + OVERLOAD_SECONDS
    with concurrent.futures.ThreadPoolExecutor(len(NODES)) as pool:
        stalls = [pool.submit(stall_api_server, node, deadline) for node in NODES]
        moves = count_moves(deadline + RECOVERY_SECONDS)
    for stall in stalls:
        stall.result()
    for product in PRODUCTS:
        recorder.add("All API servers slow: moves", product.name, moves[product])


def run(recorder):
    recorder.add_version("keepalived", "keepalived", "--version")
    recorder.add_version("HAProxy", "haproxy", "-v")
    with recorder.cluster_scope("all"):
        nodes.create()
        with inside("client"):
            for node in NODES:
                nodes.start(node)
                nodes.wait_for_api_server(node)
            clients.set_watched_state(lan_ipv4(NODES[0]), "initial")
            for index, fault in enumerate(list(FAULTS) * recorder.choose(3, quick=1)):
                measure_fault(recorder, fault, f"fault{index}")
            measure_overload(recorder)
