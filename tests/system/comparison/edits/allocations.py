"""Compares the IPs that the two controllers have assigned."""

from dataclasses import dataclass

from controllers import get_ips
from sequences import get_family, get_request, list_addresses


@dataclass(frozen=True)
class Difference:
    description: str
    # Names a row of the intended differences in docs/reference/migration-report.md. None means a failure.
    intention: str | None


class Allocations:
    """The Services and pools of one cluster at one moment."""

    def __init__(self, controller):
        self._services = {service["metadata"]["name"]: service for service in controller.list_services()}
        self._pools = {pool["metadata"]["name"]: list_addresses(pool) for pool in controller.list_pools()}
        # The IPs of the Services that have what they request.
        self.served = {name: get_ips(service) for name, service in self._services.items() if self._is_served(service)}

    def compare(self, metallb):
        """Yields a difference for each Service that gets less from Clarion than from MetalLB."""
        for name, ips in metallb.items():
            if len(self.served.get(name, [])) < len(ips):
                service = self._services[name]
                description = (f"{name} has {ips} with MetalLB and {get_ips(service)} with Clarion: "
                               f"{_get_condition(service).get('message')}")
                yield Difference(description, self._find_intention(name, metallb))

    def _find_intention(self, name, metallb):
        if _get_condition(self._services[name]).get("reason") == "PoolMissing":
            return "the Service waits for its deleted pool"
        if name in self.served and self._find_pool(self.served[name]) != self._find_pool(metallb[name]):
            return "a PreferDualStack Service stays in the pool of its IP"
        for other, service in self._services.items():
            contested = set(metallb[name]) & set(get_ips(service)) - set(metallb.get(other, []))
            if other == name or not contested:
                continue
            if other in self.served:
                return "another Service got the IP first"
            if not all(self._requests_replacement(service, ip) for ip in contested):
                return "a Service with an unmet request keeps its IP"
        return None

    def _requests_replacement(self, service, ip):
        ips, pool = get_request(service)
        if same_family := [requested for requested in ips if get_family(requested) == get_family(ip)]:
            return ip not in ips and self._find_pool(same_family) is not None
        return pool in self._pools and ip not in self._pools[pool]

    def _is_served(self, service):
        spec = service["spec"]
        ips = get_ips(service)
        requested_ips, requested_pool = get_request(service)
        required_count = 2 if spec["ipFamilyPolicy"] == "RequireDualStack" else 1
        if spec["type"] != "LoadBalancer" or len(ips) < required_count:
            return False
        if requested_ips and set(ips) != set(requested_ips):
            return False
        pool = self._find_pool(ips)
        return pool is not None and requested_pool in (None, pool)

    def _find_pool(self, ips):
        return next((name for name, addresses in self._pools.items() if set(ips) <= set(addresses)), None)


def _get_condition(service):
    conditions = service["status"].get("conditions", [])
    return next((condition for condition in conditions if condition["type"].endswith("AddressAllocated")), {})
