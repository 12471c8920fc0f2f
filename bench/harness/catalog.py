"""Lists the published scenarios."""

from dataclasses import dataclass


@dataclass(frozen=True)
class Scenario:
    """The function receives a Recorder. The chart, if any, shows the measurements whose names contain chart_filter."""

    function: str
    chart_filter: str = ""


SCENARIOS = {
    "layer2": Scenario("failover.scenarios:run_layer2", chart_filter="Power loss: outage"),
    "pauses": Scenario("failover.scenarios:run_pauses"),
    "node-failure": Scenario("failover.scenarios:run_node_failure"),
    "bgp": Scenario("failover.scenarios:run_bgp"),
    "many-nodes": Scenario("largecluster.scenarios:run_many_nodes"),
    "scale": Scenario("largecluster.scenarios:run_scale"),
    "proxy": Scenario("proxies.scenarios:run_proxy", chart_filter="100 bytes: CPU time"),
    "features": Scenario("proxies.features:run_features"),
    "access-log": Scenario("proxies.scenarios:run_access_log"),
    "sign-in": Scenario("proxies.scenarios:run_sign_in"),
    "commands": Scenario("commands.scenarios:run_commands"),
    "logs": Scenario("commands.scenarios:run_logs"),
    "routes": Scenario("proxies.scenarios:run_routes"),
    "gateway-changes": Scenario("gateways.scenarios:run_changes"),
    "gateway-rollout": Scenario("gateways.rollout:run"),
    "gateway-routes": Scenario("gateways.scenarios:run_many_routes"),
    "listener-sets": Scenario("gateways.scenarios:run_listener_sets"),
    "control-plane-vip": Scenario("controlplane.scenarios:run"),
}
