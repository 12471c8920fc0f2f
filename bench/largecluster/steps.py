"""Implements the measurements that the scenarios are made of."""

import collections
import os
import subprocess
import time

from testcluster import layout

from . import api, growth, lan
from .cluster import CONTROLLER
from .measuring import Stopwatch, read_private_megabytes

IDLE_SECONDS = 10
CHANGE_COUNT = 10
CHANGE_INTERVAL_SECONDS = 0.5

# The time after the last change in which the components finish their delayed work, such as status updates.
FOLLOW_UP_SECONDS = 4

# Polling thousands of IPs would take seconds and slow the speakers down, so only a sample is timed.
SAMPLE_SIZE = 200
FAILOVER_SAMPLE_SIZE = 20

# The share of a core that each idle component uses, and a note for the results if the processes were not quiet.
Baseline = collections.namedtuple("Baseline", ["usage", "note"])


def measure_startup(cluster, results, speakers):
    conditions = {}
    if speakers:
        conditions["speakers"] = _expect_replies(cluster, growth.get_ips(cluster), SAMPLE_SIZE)
    [index] = cluster.create_services(1)
    conditions[CONTROLLER] = lambda: cluster.find_ip(index)
    stopwatch = Stopwatch(cluster)
    cluster.start(CONTROLLER, *speakers)
    results.add_by_component("Start-up time", stopwatch.wait_until(conditions, interval_seconds=0.25), "{}")
    results.add_by_component("Start-up CPU time", stopwatch.get_cpu_seconds(), "{:.1f} s")


def measure_first_reply(cluster, results, speaker):
    ips = growth.get_ips(cluster)[:FAILOVER_SAMPLE_SIZE]
    stopwatch = Stopwatch(cluster)
    cluster.start(speaker)
    times = stopwatch.wait_until({"speaker": lambda: cluster.client.resolve(ips, wait_seconds=0.2)})
    results.add_by_component("Time until the first ARP reply", times, "{}")


def measure_creation(cluster, results, count):
    requests = cluster.api.count_requests()
    stopwatch = Stopwatch(cluster)
    cluster.create_services(count)
    all_reply = _expect_replies(cluster, growth.get_ips(cluster), cluster.service_count)
    results.add("Creating the Services, until all reply to ARP", stopwatch.wait_until({"": all_reply}, 0.5)[""])
    results.add_by_component("Creating the Services: CPU time", stopwatch.get_cpu_seconds(), "{:.1f} s")
    results.add("Creating the Services: API requests", f"{cluster.api.count_requests() - requests:,}")


def measure_idle(cluster, results):
    """Waits until the processes are quiet and measures them. Returns the baseline for measure_changes."""
    note = "" if _wait_until_quiet(cluster) else " (still busy)"
    requests = cluster.api.count_requests()
    stopwatch = Stopwatch(cluster)
    time.sleep(IDLE_SECONDS)
    usage = {name: seconds / stopwatch.get_seconds() for name, seconds in stopwatch.get_cpu_seconds().items()}
    request_rate = (cluster.api.count_requests() - requests) / stopwatch.get_seconds()
    results.add_by_component("Private memory", read_private_megabytes(cluster), "{:.0f} MB")
    results.add_by_component("Idle CPU usage, of one core", usage, "{:.1%}", note)
    results.add("Idle API requests per second, all processes", f"{request_rate:.1f}{note}")
    return Baseline(usage, note)


def measure_changes(cluster, results, baseline):
    def remove_endpoint(number):
        endpoints = cluster.api.get(f"{api.SLICES}/s{number}")["endpoints"]
        remaining = endpoints[1:] or [{**endpoints[0], "nodeName": f"w{cluster.node_count - 1}"}]
        cluster.api.patch(f"{api.SLICES}/s{number}", {"endpoints": remaining})

    def label_node(number):
        labels = {"example.com/revision": str(time.monotonic_ns())}
        cluster.api.patch(f"{api.NODES}/w{number % cluster.node_count}", {"metadata": {"labels": labels}})

    changes = {"endpoint change": remove_endpoint, "new Service": lambda _: cluster.create_services(1),
               "node label change": label_node}
    # The first change of each kind can build an index that all later changes use.
    for change in changes.values():
        change(CHANGE_COUNT)
    time.sleep(FOLLOW_UP_SECONDS)
    for name, change in changes.items():
        stopwatch = Stopwatch(cluster)
        for number in range(CHANGE_COUNT):
            change(number)
            time.sleep(CHANGE_INTERVAL_SECONDS)
        time.sleep(FOLLOW_UP_SECONDS)
        milliseconds = {
            component: max(0, seconds - baseline.usage[component] * stopwatch.get_seconds()) * 1000 / CHANGE_COUNT
            for component, seconds in stopwatch.get_cpu_seconds().items()}
        results.add_by_component(f"CPU time per {name}", milliseconds, "{:.1f} ms", baseline.note)
    results.add_by_component("Private memory after the changes", read_private_megabytes(cluster), "{:.0f} MB")


def measure_failover(cluster, results):
    """Simulates a power failure of the node that has the most IPs."""
    ips = growth.get_ips(cluster)
    before = _find_owners(cluster, ips)
    duplicates = sum(len(nodes) > 1 for nodes in before.values())
    results.add("IPs without a reply; with two owners", f"{len(ips) - len(before):,}; {duplicates:,}")
    if not before:
        return
    [(victim, _)] = collections.Counter(node for nodes in before.values() for node in nodes).most_common(1)
    lost = [ip for ip, nodes in before.items() if victim in nodes]
    stopwatch = Stopwatch(cluster)
    lan.set_connected(victim, False)
    cluster.kill(victim)
    duration = stopwatch.wait_until({"": _expect_replies(cluster, lost, FAILOVER_SAMPLE_SIZE)}, 0)[""]
    results.add("Failover of the busiest node", f"{duration} ({len(lost):,} IPs)")
    time.sleep(FOLLOW_UP_SECONDS)
    after = _find_owners(cluster, list(before))
    moved = sum(nodes != before[ip] for ip, nodes in after.items() if victim not in before[ip])
    results.add("After the failover: IPs lost; other IPs moved", f"{len(before) - len(after):,}; {moved:,}")
    lan.set_connected(victim, True)


def measure_cli(cluster, results):
    if "cli" not in cluster.product.executables:
        return
    for arguments in (["status"], ["warnings"], ["explain", "s1"]):
        stopwatch = Stopwatch(cluster)
        cpu_before = _read_child_cpu_seconds()
        try:
            process = subprocess.run(
                [cluster.product.executables["cli"], *arguments, f"--kubeconfig={layout.ADMIN_KUBECONFIG}"],
                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=cluster.options.limit)
        except subprocess.TimeoutExpired:
            result = f"did not finish in {cluster.options.limit} s"
        else:
            result = (f"{stopwatch.get_seconds():.1f} s ({_read_child_cpu_seconds() - cpu_before:.1f} s of CPU time), "
                      f"{len(process.stdout.splitlines())} lines")
            if process.returncode != 0:
                result += f", exit code {process.returncode}"
            with open(layout.LOGS / "cli.log", "a") as log:
                log.write(process.stdout)
        results.add(f"`clarion {arguments[0]}`", result)


def _read_child_cpu_seconds():
    times = os.times()
    return times.children_user + times.children_system


def _wait_until_quiet(cluster):
    """Waits for a period with few requests and little CPU usage. Returns false after a third of the time limit."""
    total = Stopwatch(cluster)
    while total.get_seconds() < cluster.options.limit / 3:
        requests = cluster.api.count_requests()
        period = Stopwatch(cluster)
        time.sleep(3)
        if max(period.get_cpu_seconds().values()) < 0.15 and cluster.api.count_requests() - requests < 10:
            return True
    return False


def _expect_replies(cluster, ips, sample_size):
    """Returns a condition that is met once each IP of an evenly spaced sample has replied."""
    missing = set(ips[::max(1, len(ips) // sample_size)])

    def have_all_replied():
        missing.difference_update(cluster.client.resolve(sorted(missing)[:SAMPLE_SIZE], wait_seconds=0.03))
        return not missing

    return have_all_replied


def _find_owners(cluster, ips):
    """Requests each IP up to twice, because a busy speaker can drop a request."""
    owners = cluster.client.resolve(ips, wait_seconds=0.5)
    return owners | cluster.client.resolve([ip for ip in ips if ip not in owners], wait_seconds=0.5)
