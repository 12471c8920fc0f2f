"""Implements the measurements that the scenarios are made of."""

import collections
import statistics
import time

from harness.processes import read_cpu_seconds, read_private_megabytes
from testcluster.system import ClusterError, wait_until

from . import growth, lan
from .cluster import CONTROLLER

LIMIT_SECONDS = 120
USAGE_SECONDS = 10
ALLOCATION_PAUSE_SECONDS = 0.5

# Polling thousands of IPs would take seconds and slow the speakers down, so only a sample is timed.
SAMPLE_SIZE = 200
FAILOVER_SAMPLE_SIZE = 20


def warm_up(cluster, settle_seconds):
    """Announces a first Service, so that later measurements do not include the start-up."""
    cluster.create_services(1)
    wait_until("the first IP replies", _expect_replies(cluster, growth.get_ips(cluster), 1), LIMIT_SECONDS)
    time.sleep(settle_seconds)


def measure_allocations(cluster, record, total):
    """Creates Services one at a time."""
    while cluster.service_count < total:
        start = time.monotonic()
        cluster.create_services(1)
        ips = growth.get_ips(cluster)[-1:]
        wait_until(f"{ips[0]} replies", lambda: cluster.client.resolve(ips, wait_seconds=0.005), LIMIT_SECONDS, 0)
        record("new Service replies", (time.monotonic() - start) * 1000, "ms")
        time.sleep(ALLOCATION_PAUSE_SECONDS)


def measure_burst(cluster, record, total):
    requests = cluster.api.count_requests()
    start = time.monotonic()
    cluster.create_services(total - cluster.service_count)
    conditions = {"creation until all reply": _expect_replies(cluster, growth.get_ips(cluster), total)}
    _record_times(cluster, record, start, conditions, interval_seconds=0.5)
    record("API requests during the creation", cluster.api.count_requests() - requests)


def measure_startup(cluster, record):
    all_reply = _expect_replies(cluster, growth.get_ips(cluster), SAMPLE_SIZE)
    [index] = cluster.create_services(1)
    start = time.monotonic()
    cluster.start(CONTROLLER, *cluster.speakers)
    conditions = {"speaker start-up": all_reply, "controller start-up": lambda: cluster.find_ip(index)}
    _record_times(cluster, record, start, conditions, interval_seconds=0.25)


def measure_usage(cluster, record, settle_seconds):
    """Measures the processes while no object changes."""
    time.sleep(settle_seconds)
    speakers = cluster.get_process_ids()
    controller = speakers.pop(CONTROLLER)
    before = {pid: read_cpu_seconds(pid) for pid in speakers.values()}
    time.sleep(USAGE_SECONDS)
    cpu_seconds = statistics.mean(read_cpu_seconds(pid) - seconds for pid, seconds in before.items())
    record("speaker CPU usage", 100 * cpu_seconds / USAGE_SECONDS, "%")
    record("speaker memory", max(map(read_private_megabytes, speakers.values())), "MB")
    record("controller memory", read_private_megabytes(controller), "MB")


def measure_failover(cluster, record):
    """Simulates a power failure of the node that has the most IPs."""
    owners = _find_owners(cluster, growth.get_ips(cluster))
    counts = collections.Counter(node for nodes in owners.values() if len(nodes) == 1 for node in nodes)
    if not counts:
        raise ClusterError("No IP has exactly one owner before the failover. Check the logs of the speakers.")
    [(victim, _)] = counts.most_common(1)
    lost = [ip for ip, nodes in owners.items() if nodes == {victim}]
    start = time.monotonic()
    lan.disconnect(victim)
    cluster.kill(victim)
    conditions = {"failover of the busiest node": _expect_replies(cluster, lost, FAILOVER_SAMPLE_SIZE)}
    _record_times(cluster, record, start, conditions, interval_seconds=0)


def _record_times(cluster, record, start, conditions, interval_seconds):
    """Polls named conditions until the time limit, and records for each the time when it was met."""
    times = {}
    while len(times) < len(conditions) and time.monotonic() - start < LIMIT_SECONDS:
        cluster.get_process_ids()
        time.sleep(interval_seconds)
        for name, is_met in conditions.items():
            if name not in times and is_met():
                times[name] = time.monotonic() - start
    for name in conditions:
        record(name, times.get(name, f"over {LIMIT_SECONDS} s"), "s")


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
