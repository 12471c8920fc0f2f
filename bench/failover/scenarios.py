"""Defines the scenarios. Each runs once per product, in a new cluster."""

import time
from collections.abc import Callable
from contextlib import closing
from dataclasses import dataclass, replace

from harness.processes import read_cpu_seconds
from largecluster.products import CLARION, FAST_CLARION, PRODUCTS, add_metallb_version
from testcluster.node import power_off
from testcluster.system import ClusterError

from . import cluster
from .clients import STREAM_COUNT, Prober, Streams
from .cluster import NODES, SPARED_NODE

FAST = f"speaker.failoverTime={FAST_CLARION.failover_time}"


@dataclass(frozen=True)
class Mode:
    """Describes how a client reaches the Service, which node to power off, and when the cluster is complete again."""

    client: str
    ip: str
    find_victim: Callable
    waits: list


LAYER2 = Mode("client", cluster.LAYER2_IP, cluster.find_layer2_owner, [cluster.wait_for_pods])
BGP = Mode("far", cluster.BGP_IP, lambda: NODES[0], [cluster.wait_for_pods, cluster.wait_for_routes])
BGP_WITH_BFD = replace(BGP, waits=[cluster.wait_for_bfd, *BGP.waits])


def run_layer2(recorder):
    def measure(column):
        _measure_power_losses(recorder, column, LAYER2, rounds=3)
        _measure_upgrades(recorder, column, LAYER2, rounds=2)
        _measure_idle_usage(recorder, column)

    add_metallb_version(recorder)
    for product in PRODUCTS:
        with recorder.cluster_scope(product.name):
            cluster.start(product, web_nodes=[SPARED_NODE])
            cluster.announce_on_lan(node for node in NODES if node != SPARED_NODE)
            measure(product.name)
            if product is CLARION:
                cluster.install_chart(FAST)
                measure(FAST_CLARION.name)


def run_pauses(recorder):
    add_metallb_version(recorder)
    for product in PRODUCTS:
        with recorder.cluster_scope(product.name):
            cluster.start(product, web_nodes=NODES)
            cluster.announce_on_lan(NODES)
            _measure_pauses(recorder, product.name, LAYER2)
            if product is CLARION:
                cluster.install_chart(FAST)
                _measure_pauses(recorder, FAST_CLARION.name, LAYER2)
                cluster.enable_stable_flows(FAST)
                _measure_pauses(recorder, f"{FAST_CLARION.name}, stable flows", LAYER2)
    with recorder.cluster_scope("BGP"):
        cluster.start(CLARION, web_nodes=NODES)
        cluster.advertise_to_router()
        cluster.enable_stable_flows()
        _measure_pauses(recorder, f"{CLARION.name}, BGP and stable flows", BGP)
        cluster.enable_stable_flows(FAST)
        _measure_pauses(recorder, f"{FAST_CLARION.name}, BGP and stable flows", BGP)


def run_node_failure(recorder):
    add_metallb_version(recorder)
    for product in PRODUCTS:
        with recorder.cluster_scope(product.name):
            cluster.start(product, web_nodes=NODES)
            cluster.announce_on_lan(NODES)
            # Kubernetes' timers determine MetalLB's result, and a round takes over a minute.
            _measure_power_losses(recorder, product.name, LAYER2, rounds=3 if product is CLARION else 1)
            if product is CLARION:
                cluster.install_chart(FAST)
                _measure_power_losses(recorder, FAST_CLARION.name, LAYER2, rounds=3)
                cluster.install_chart("speaker.avoidDeadNodes=false", "controller.removeDeadEndpoints=true")
                _measure_power_losses(recorder, "Clarion, only dead endpoint removal", LAYER2, rounds=3)


def run_bgp(recorder):
    def measure(column, mode):
        _measure_power_losses(recorder, column, mode, rounds=2)
        _measure_upgrades(recorder, column, mode, rounds=1)

    add_metallb_version(recorder)
    recorder.add_version("FRR", "/usr/lib/frr/bgpd", "--version")
    for product in PRODUCTS:
        with recorder.cluster_scope(product.name):
            cluster.start(product, web_nodes=[SPARED_NODE])
            cluster.advertise_to_router()
            measure(product.name, BGP)
            if product is CLARION:
                cluster.enable_bfd()
                measure("Clarion, BFD", BGP_WITH_BFD)
                cluster.enable_stable_flows()
                measure("Clarion, BFD and stable flows", BGP_WITH_BFD)


def _wait_until_serving(mode):
    for wait in mode.waits:
        wait()
    with closing(Prober(mode.client, mode.ip)) as prober:
        prober.wait_for_recovery()


def _measure_idle_usage(recorder, column):
    seconds = recorder.choose(20, quick=1)
    # The speakers first finish their start-up work.
    time.sleep(seconds)
    before = {pid: read_cpu_seconds(pid) for pid in map(cluster.find_speaker_process, NODES)}
    time.sleep(seconds)
    for pid, start in before.items():
        recorder.add("Idle speaker: CPU usage", column, 100 * (read_cpu_seconds(pid) - start) / seconds, "%")


def _measure_pauses(recorder, column, mode):
    _wait_until_serving(mode)
    for seconds in recorder.choose([1, 2] * 3, quick=[2]):
        _observe(recorder, column, mode, f"Pause of {seconds} s", lambda: cluster.pause(mode.find_victim(), seconds))


def _measure_power_losses(recorder, column, mode, rounds):
    _wait_until_serving(mode)
    for _ in range(recorder.choose(rounds, quick=1)):
        victim = mode.find_victim()
        if _observe(recorder, column, mode, "Power loss", lambda: power_off(victim)) == 0:
            raise ClusterError(f"No connection failed without {victim}, so it carried no traffic. Check its logs.")
        _observe(recorder, column, mode, "Node returns", lambda: cluster.boot(victim), *mode.waits)


def _measure_upgrades(recorder, column, mode, rounds):
    for _ in range(recorder.choose(rounds, quick=1)):
        _observe(recorder, column, mode, "Speaker upgrade", cluster.replace_speakers, *mode.waits)


def _observe(recorder, column, mode, event, *steps):
    """Records the effect of the steps on new and established connections, and returns the outage in seconds."""
    with closing(Streams(mode.client, mode.ip)) as streams, closing(Prober(mode.client, mode.ip)) as prober:
        for step in steps:
            step()
        prober.wait_for_recovery()
        broken_count = streams.count_broken()
    recorder.add(f"{event}: outage", column, prober.get_outage_seconds(), "s")
    recorder.add(f"{event}: broken connections, of {STREAM_COUNT}", column, broken_count)
    return prober.get_outage_seconds()
