"""Generates the edits of an operator. An edit is a list of writes, and a write is a verb with a complete object."""

import copy
import random
from ipaddress import ip_address, ip_network

NAMESPACE = "metallb-system"
REQUESTED_IPS = "metallb.io/loadBalancerIPs"
REQUESTED_POOL = "metallb.io/address-pool"
SHARING_KEY = "metallb.io/allow-shared-ip"

# There are few names and addresses, so that pools fill up and requests collide.
POOLS = ["a", "b", "c"]
SERVICES = dict.fromkeys(["s1", "s2", "s3", "s4"], "default") | dict.fromkeys(["s5", "s6"], "kube-public")
FAMILIES = ["IPv4", "IPv6"]
TIERS = ["gold", "silver"]


def create_object(kind, name, spec):
    version = "v1beta2" if kind == "BGPPeer" else "v1beta1"
    return {"apiVersion": f"metallb.io/{version}", "kind": kind, "metadata": {"name": name, "namespace": NAMESPACE},
            "spec": spec}


def create_service(namespace, name):
    return {"apiVersion": "v1", "kind": "Service",
            "metadata": {"name": name, "namespace": namespace, "annotations": {}},
            "spec": {"type": "LoadBalancer", "ports": [{"port": 80}], "selector": {"app": "web"}}}


def list_addresses(pool):
    addresses = []
    for entry in pool["spec"]["addresses"]:
        if "/" in entry:
            addresses += ip_network(entry)
        else:
            first, last = map(ip_address, entry.split("-"))
            addresses += [first + offset for offset in range(int(last) - int(first) + 1)]
    return [str(address) for address in addresses]


def get_family(ip):
    return "IPv6" if ":" in ip else "IPv4"


class Sequence:
    """Generates the edits of one seed. Each edit builds on the writes that were accepted so far."""

    def __init__(self, seed):
        self._random = random.Random(seed)
        # Clarion remembers released addresses, so consecutive seeds use different ones.
        self._networks = {"IPv4": ip_address(f"10.50.{seed % 256}.0"), "IPv6": ip_address(f"fd50:{seed % 256}::")}
        self._objects = {}

    def on_accepted(self, verb, item):
        key = (item["kind"], item["metadata"]["name"])
        if verb == "delete":
            del self._objects[key]
        else:
            self._objects[key] = item

    def generate(self, count):
        """Yields the name and the writes of each edit."""
        weights = {
            self.change_range: 4, self.change_pool_options: 2, self.move_range: 1, self.rename_pool: 1,
            self.delete_configuration: 1, self.change_l2_advertisement: 1, self.change_bgp_advertisement: 2,
            self.change_peer: 2, self.change_community: 1, self.request_ips: 4, self.request_pools: 2,
            self.remove_requests: 2, self.rotate_requests: 5, self.share_ip: 2, self.change_sharing_keys: 2,
            self.change_ports_and_labels: 1, self.change_traffic_policies: 1, self.change_families: 2,
            self.change_types: 2, self.recreate_services: 1,
        }
        yield "create_pools", [("apply", self._create_pool(name)) for name in POOLS[:2]]
        yield "create_services", [("apply", self._create_service(name)) for name in SERVICES]
        while count > 0:
            edit, = self._random.choices(list(weights), list(weights.values()))
            if writes := list(edit()):
                count -= 1
                yield edit.__name__, writes
        yield "delete_everything", [("delete", item) for item in reversed(self._objects.values())]

    def change_range(self):
        name = self._random.choice(POOLS)
        pool = self._create_pool(name)
        if existing := self._objects.get(("IPAddressPool", name)):
            pool["spec"] = existing["spec"] | pool["spec"]
        yield "apply", pool

    def change_pool_options(self):
        for pool in self._sample("IPAddressPool", 1):
            allocation = self._choose_fields(
                priority=[1, 2], namespaces=[["default"], ["kube-public"]], serviceSelectors=[self._create_selectors()],
                namespaceSelectors=[[{"matchLabels": {"kubernetes.io/metadata.name": "default"}}]])
            options = self._choose_fields(autoAssign=[False], avoidBuggyIPs=[True], serviceAllocation=[allocation])
            pool["spec"] = {"addresses": pool["spec"]["addresses"], **options}
            yield "apply", pool

    def move_range(self):
        pools = self._sample("IPAddressPool", 2)
        if len(pools) == 2:
            source, target = pools
            target["spec"]["addresses"].append(source["spec"]["addresses"].pop())
            yield "apply" if source["spec"]["addresses"] else "delete", source
            yield "apply", target

    def rename_pool(self):
        for pool in self._sample("IPAddressPool", 1):
            yield "delete", pool
            yield "apply", create_object("IPAddressPool", self._random.choice(POOLS), pool["spec"])

    def delete_configuration(self):
        kind = self._random.choice(["IPAddressPool", "L2Advertisement", "BGPAdvertisement", "BGPPeer", "Community"])
        for item in self._sample(kind, 1):
            yield "delete", item

    def change_l2_advertisement(self):
        yield self._apply_one_of_two("L2Advertisement", self._choose_fields(
            ipAddressPools=[self._random.sample(POOLS, 2)], ipAddressPoolSelectors=[self._create_selectors()],
            nodeSelectors=[self._create_selectors()], serviceSelectors=[self._create_selectors()],
            interfaces=[["eth0"], ["eth0", "eth0"]]))

    def change_bgp_advertisement(self):
        options = self._choose_fields(
            aggregationLength=[24, 30, 31], aggregationLengthV6=[64, 127], localPref=[100, 200], peers=[["first"]],
            communities=[["64500:1"], ["local"]], nodeSelectors=[self._create_selectors()])
        yield self._apply_one_of_two("BGPAdvertisement", {"ipAddressPools": [self._random.choice(POOLS)], **options})

    def change_peer(self):
        options = self._choose_fields(
            peerAddress=["10.89.0.3", "fd89::1"], peerASN=[64500, 64502], holdTime=["0s", "9s"], password=["secret"],
            nodeSelectors=[self._create_selectors()])
        yield self._apply_one_of_two(
            "BGPPeer", {"myASN": 64500, "peerASN": 64501, "peerAddress": "10.89.0.1", **options})

    def change_community(self):
        alias = {"name": self._random.choice(["local", "backup"]), "value": f"64500:{self._random.randint(1, 2)}"}
        yield self._apply_one_of_two("Community", {"communities": [alias]})

    def request_ips(self):
        for service in self._sample_services():
            yield "apply", self._set_request(service, ips=self._choose_ips(service))

    def request_pools(self):
        for service in self._sample_services():
            yield "apply", self._set_request(service, pool=self._random.choice(POOLS))

    def remove_requests(self):
        for service in self._sample_services():
            yield "apply", self._set_request(service)

    def rotate_requests(self):
        """Gives each of two or three Services the request of another one."""
        families = self._sample("Service", 1)[0]["spec"]["ipFamilies"]
        services = [service for service in self._sample("Service", len(SERVICES))
                    if service["spec"]["ipFamilies"] == families and any(get_request(service))]
        services = services[:self._random.randint(2, 3)]
        requests = [get_request(service) for service in services]
        if len(services) > 1:
            for index, service in enumerate(services):
                yield "apply", self._set_request(service, *requests[index - 1])

    def share_ip(self):
        services = self._sample("Service", 2)
        ips = self._choose_ips(services[0])
        for service, port in zip(services, [80, 443], strict=True):
            service["metadata"]["annotations"][SHARING_KEY] = "red"
            service["spec"]["ports"] = [{"port": port}]
            yield "apply", self._set_request(service, ips=ips)

    def change_sharing_keys(self):
        """Changes the key of some Services, or of all that have one."""
        sharing = [service for service in self._sample("Service", len(SERVICES))
                   if service["metadata"]["annotations"].get(SHARING_KEY)]
        key = self._random.choice(["red", "blue", ""])
        for service in self._random.choice([sharing, self._sample_services()]):
            service["metadata"]["annotations"][SHARING_KEY] = key
            yield "apply", service

    def change_ports_and_labels(self):
        for service in self._sample_services():
            port = {"port": self._random.choice([80, 443]), "protocol": self._random.choice(["TCP", "UDP"])}
            service["spec"]["ports"] = [port]
            service["metadata"]["labels"] = {"tier": self._random.choice(TIERS)}
            yield "apply", service

    def change_traffic_policies(self):
        policy = self._random.choice(["Cluster", "Local"])
        for service in self._sample_services():
            service["spec"].update(type="LoadBalancer", externalTrafficPolicy=policy,
                                   selector={"app": self._random.choice(["web", "dns"])})
            yield "apply", service

    def change_families(self):
        for service in self._sample_services():
            self._set_families(service, service["spec"]["ipFamilies"][0])
            yield "apply", service

    def change_types(self):
        for service in self._sample_services():
            service["spec"]["type"] = self._random.choice(["LoadBalancer", "LoadBalancer", "NodePort", "ClusterIP"])
            service["spec"].pop("externalTrafficPolicy", None)
            yield "apply", service

    def recreate_services(self):
        for service in self._sample_services():
            yield "delete", service
            yield "apply", self._create_service(service["metadata"]["name"])

    def _create_pool(self, name):
        families = self._random.choice([FAMILIES, FAMILIES, FAMILIES, FAMILIES, ["IPv4"], ["IPv6"]])
        addresses = []
        for family in families:
            first = self._networks[family] + 8 * POOLS.index(name) + self._random.choice([0, 0, 2, 6])
            entries = [f"{first}-{first + 2}", f"{first}-{first + 3}", f"{first}/{first.max_prefixlen - 1}",
                       f"{first}/{first.max_prefixlen}"]
            addresses.append(self._random.choice(entries))
        return create_object("IPAddressPool", name, {"addresses": addresses})

    def _create_service(self, name):
        service = create_service(SERVICES[name], name)
        service["metadata"]["labels"] = {"tier": self._random.choice(TIERS)}
        self._set_families(service, self._random.choice(["IPv4", "IPv4", "IPv6"]))
        return self._set_request(service, ips=self._random.choice([[], self._choose_ips(service)]))

    def _create_selectors(self):
        return [{"matchLabels": {"tier": self._random.choice(TIERS)}}]

    def _set_families(self, service, primary):
        policy = self._random.choice(["SingleStack"] * 3 + ["PreferDualStack", "RequireDualStack"])
        families = [primary]
        if policy != "SingleStack":
            families += [family for family in FAMILIES if family != primary]
        service["spec"].update(ipFamilyPolicy=policy, ipFamilies=families)

    def _set_request(self, service, ips=(), pool=None):
        annotations = service["metadata"]["annotations"]
        annotations.pop(REQUESTED_IPS, None)
        annotations.pop(REQUESTED_POOL, None)
        service["spec"].pop("loadBalancerIP", None)
        if len(ips) == 1 and self._random.random() < 0.3:
            service["spec"]["loadBalancerIP"] = ips[0]
        elif ips:
            annotations[REQUESTED_IPS] = ",".join(ips)
        if pool:
            annotations[REQUESTED_POOL] = pool
        return service

    def _choose_ips(self, service):
        """Returns one IP for each family of the Service. The IPs are from one pool if that pool has the family."""
        addresses = [address for pool in self._sample("IPAddressPool", 1) for address in list_addresses(pool)]
        ips = []
        for family in service["spec"]["ipFamilies"]:
            candidates = [address for address in addresses if get_family(address) == family]
            ips.append(self._random.choice(candidates or [str(self._networks[family] + 1)]))
        return ips

    def _choose_fields(self, **choices):
        return {field: self._random.choice(values) for field, values in choices.items() if self._random.random() < 0.4}

    def _apply_one_of_two(self, kind, spec):
        return "apply", create_object(kind, self._random.choice(["first", "second"]), spec)

    def _sample_services(self):
        return self._sample("Service", self._random.randint(1, 3))

    def _sample(self, kind, count):
        items = [item for item in self._objects.values() if item["kind"] == kind]
        return copy.deepcopy(self._random.sample(items, min(count, len(items))))


def get_request(service):
    """Returns the list of requested IPs, and the requested pool or None."""
    annotations = service["metadata"].get("annotations", {})
    ips = annotations.get(REQUESTED_IPS) or service["spec"].get("loadBalancerIP")
    return ips.split(",") if ips else [], annotations.get(REQUESTED_POOL)
