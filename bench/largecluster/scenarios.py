"""Defines the scenarios. Each runs once per product, in a new cluster."""

import time

from . import api, growth, steps
from .cluster import CONTROLLER

SMALL_SERVICE_COUNT = 50

# Clarion evaluates all Services once more when its start-up grace periods end. That is neither idle usage nor a change.
SETTLE_SECONDS = 40


def run_many_nodes(cluster, results):
    """Measures a cluster in which every node has a real speaker."""
    _start_and_create_services(cluster, results, cluster.options.services)
    steps.measure_idle(cluster, results)
    steps.measure_cli(cluster, results)
    steps.measure_failover(cluster, results)


def run_scale(cluster, results):
    """Measures a few real speakers in a small cluster, and then again with all nodes and Services."""
    _start_and_create_services(cluster, results, SMALL_SERVICE_COUNT)
    steps.measure_changes(cluster, results, steps.measure_idle(cluster, results))
    report = cluster.api.get(f"{api.REPORTS}/w0")

    results.log("adding the nodes and the Services")
    cluster.kill_all()
    cluster.add_nodes(cluster.options.nodes)
    growth.add_announced_services(cluster, cluster.options.services)
    results.stage = f"{cluster.node_count:,} nodes, {cluster.service_count:,} Services"
    steps.measure_startup(cluster, results, cluster.speakers)
    time.sleep(SETTLE_SECONDS)
    steps.measure_changes(cluster, results, steps.measure_idle(cluster, results))
    steps.measure_cli(cluster, results)
    steps.measure_failover(cluster, results)

    # MetalLB has no SpeakerReports, and its controller reads no objects of the speakers.
    if report:
        _measure_with_simulated_speakers(cluster, results, report)


def _start_and_create_services(cluster, results, count):
    results.stage = f"{cluster.node_count} nodes, no Services"
    cluster.start(CONTROLLER, *cluster.speakers)
    steps.measure_idle(cluster, results)
    results.stage = f"{cluster.node_count} nodes, {count:,} Services"
    steps.measure_creation(cluster, results, count)


def _measure_with_simulated_speakers(cluster, results, report):
    results.log("adding a speaker pod and a SpeakerReport for every node")
    cluster.kill_all()
    growth.add_simulated_speakers(cluster, report)
    results.stage = f"{cluster.node_count:,} simulated speakers"
    steps.measure_startup(cluster, results, speakers=[])
    baseline = steps.measure_idle(cluster, results)
    steps.measure_cli(cluster, results)
    steps.measure_changes(cluster, results, baseline)

    results.stage = f"1 real speaker, {cluster.node_count - 1:,} unreachable peers"
    cluster.kill_all()
    steps.measure_first_reply(cluster, results, "w0")
    steps.measure_idle(cluster, results)
