"""Defines the scenarios. Each runs once per product, in a new cluster."""

from contextlib import closing

from . import growth, steps
from .cluster import CONTROLLER, Cluster
from .products import CLARION, FAST_CLARION, METALLB, PRODUCTS, add_metallb_version

SETTLE_SECONDS = 10

# Clarion evaluates all Services once more when its start-up grace periods end. That is not idle usage.
START_UP_SETTLE_SECONDS = 40


def run_many_nodes(recorder):
    """Measures a cluster in which every node has a real speaker."""
    node_count = recorder.choose(20, quick=4)
    service_count = recorder.choose(500, quick=20)
    add_metallb_version(recorder)
    for product in (CLARION, FAST_CLARION, METALLB):
        with recorder.cluster_scope(product.name), closing(Cluster(product, node_count, endpoint_count=1)) as cluster:
            _start_with_one_service(cluster)
            record = _create_stage(recorder, cluster, service_count)
            steps.measure_burst(cluster, record, service_count)
            steps.measure_usage(cluster, record, recorder.choose(2 * SETTLE_SECONDS, quick=1))
            steps.measure_failover(cluster, record)


def run_scale(recorder):
    """Measures three real speakers in a small cluster, and then at Kubernetes' limits."""
    small_count = recorder.choose(20, quick=4)
    large_count = recorder.choose(10_000, quick=100)
    add_metallb_version(recorder)
    for product in PRODUCTS:
        with recorder.cluster_scope(product.name), closing(Cluster(product, 3, endpoint_count=15)) as cluster:
            _start_with_one_service(cluster)
            record = _create_stage(recorder, cluster, small_count)
            steps.measure_allocations(cluster, record, small_count)
            steps.measure_usage(cluster, record, recorder.choose(SETTLE_SECONDS, quick=1))

            cluster.kill_all()
            cluster.add_nodes(recorder.choose(5_000, quick=50))
            growth.add_announced_services(cluster, large_count)
            record = _create_stage(recorder, cluster, large_count)
            steps.measure_startup(cluster, record)
            steps.measure_usage(cluster, record, recorder.choose(START_UP_SETTLE_SECONDS, quick=1))
            steps.measure_failover(cluster, record)


def _start_with_one_service(cluster):
    cluster.create()
    cluster.start(CONTROLLER, *cluster.speakers)
    steps.warm_up(cluster, SETTLE_SECONDS)


def _create_stage(recorder, cluster, service_count):
    """Returns a function that records a sample for the given size of the cluster."""
    size = f"{cluster.node_count:,} nodes, {service_count:,} Services"
    return lambda name, value, unit="": recorder.add(f"{size}: {name}", cluster.product.name, value, unit)
