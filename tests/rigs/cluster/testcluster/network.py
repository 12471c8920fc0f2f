"""Creates the hosts as network namespaces, and connects them with a bridge and a router."""
from pathlib import Path

from . import layout
from .layout import lan_ipv4, lan_ipv6, network_namespace
from .system import enter_host, run

MANAGEMENT_LINK = layout.NAMESPACE_PREFIX + "mgmt"


def create(nodes, multicast_snooping):
    # Without this module, a pod cannot reach a Service whose endpoint is on the same node.
    if not Path("/proc/sys/net/bridge").exists():
        run("modprobe", "br_netfilter")
    _create_lan(["cp", *nodes])
    if multicast_snooping:
        configure("lan", "link set br0 type bridge mcast_snooping 1 mcast_querier 1")

    for node in nodes:
        _set_sysctls(node, "net.ipv4.ip_forward=1", "net.ipv6.conf.all.forwarding=1", "net.ipv6.conf.eth0.accept_ra=0",
                     "net.ipv4.conf.all.rp_filter=0", "net.ipv4.conf.eth0.rp_filter=0")
    for host in ["cp", *nodes]:
        _add_pod_routes(host, [node for node in nodes if node != host])
    _create_management_link()


def create_for_external_nodes(nodes):
    """Connects existing namespaces in place of n1, n2 and so on. They keep their eth0 and their default routes."""
    _create_lan([])
    for index, node in enumerate(nodes, start=1):
        configure("lan", f"link add n{index} master br0 up type veth peer name lab0 netns {network_namespace(node)}")
        _add_addresses(node, "lab0", lan_ipv4(f"n{index}"), lan_ipv6(f"n{index}"))
        configure(node, f"route add 192.168.50.0/24 via {lan_ipv4('router')}",
                  f"route add fd50::/64 via {lan_ipv6('router')}")


def remove():
    run("ip", "link", "delete", MANAGEMENT_LINK, check=False)
    remove_hosts()


def remove_hosts():
    for path in Path("/run/netns").glob(network_namespace("*")):
        run("ip", "netns", "delete", path.name)


def set_cable(node, connected):
    """Sets the state of the node's bridge port, so that the node's interface gains or loses its carrier."""
    configure("lan", f"link set {network_namespace(node)} {'up' if connected else 'down'}")


def clear_kernel_state(node):
    """Removes the state that a real node loses with its power: firewall rules, pod bridge, neighbors, VIPs."""
    run(*enter_host(node), "nft", "flush", "ruleset")
    run(*enter_host(node), "ip", "link", "delete", "cni0", check=False)
    configure(node, "neighbor flush all", "address flush dev lo", "link set lo down", "link set lo up")


def _create_lan(hosts):
    """Creates the bridge, the router, both clients and the given hosts."""
    for host in ["lan", "far", "router", "client", *hosts]:
        run("ip", "netns", "add", network_namespace(host))
        configure(host, "link set lo up")

    configure("lan", "link add br0 up type bridge forward_delay 0")
    _attach_to_lan("router")
    _create_router()
    for host in ["client", *hosts]:
        _attach_to_lan(host)
        _add_default_routes(host, lan_ipv4("router"), lan_ipv6("router"))


def _attach_to_lan(host):
    namespace = network_namespace(host)
    configure("lan", f"link add {namespace} master br0 up type veth peer name eth0 netns {namespace}")
    _add_addresses(host, "eth0", lan_ipv4(host), lan_ipv6(host))


def _create_router():
    configure("router", f"link add eth1 type veth peer name eth0 netns {network_namespace('far')}")
    _add_addresses("router", "eth1", "192.168.50.1", "fd50::1")
    _add_addresses("far", "eth0", "192.168.50.2", "fd50::2")
    _add_default_routes("far", "192.168.50.1", "fd50::1")
    # Hash policy 1 includes the ports in the ECMP hash, so that one client's connections use all next hops.
    _set_sysctls("router", "net.ipv4.ip_forward=1", "net.ipv6.conf.all.forwarding=1",
                 "net.ipv4.fib_multipath_hash_policy=1", "net.ipv6.fib_multipath_hash_policy=1")


def _create_management_link():
    run("ip", "link", "add", MANAGEMENT_LINK, "up", "type", "veth",
        "peer", "name", "mgmt", "netns", network_namespace("cp"))
    run("ip", "address", "add", f"{layout.MANAGEMENT_LOCAL_IP}/30", "dev", MANAGEMENT_LINK)
    configure("cp", "link set mgmt up", f"address add {layout.MANAGEMENT_REMOTE_IP}/30 dev mgmt")


def _add_addresses(host, interface, ipv4, ipv6):
    configure(host, f"link set {interface} up", f"address add {ipv4}/24 dev {interface}",
              f"address add {ipv6}/64 dev {interface} nodad")


def _add_default_routes(host, ipv4_gateway, ipv6_gateway):
    configure(host, f"route add 0.0.0.0/0 via {ipv4_gateway}", f"route add ::/0 via {ipv6_gateway}")


def _add_pod_routes(host, nodes):
    for node in nodes:
        configure(host, f"route add {layout.pod_cidr_ipv4(node)} via {lan_ipv4(node)}",
                  f"route add {layout.pod_cidr_ipv6(node)} via {lan_ipv6(node)}")


def configure(host, *ip_commands):
    run(*enter_host(host), "ip", "-batch", "-", input="\n".join(ip_commands) + "\n")


def _set_sysctls(host, *assignments):
    run(*enter_host(host), "sysctl", "-qw", *assignments)
