"""Configures the products, which run at the same time on the same nodes, each with a separate virtual IP (VIP)."""

import dataclasses
import shutil

from testcluster.layout import lan_ipv4

NODES = ["n1", "n2", "n3"]
API_PORT = 6443


@dataclasses.dataclass(frozen=True)
class Product:
    name: str
    vip: str
    port: int = API_PORT


CLARION = Product("Clarion", "10.89.0.200")
KEEPALIVED = Product("keepalived", "10.89.0.201")
HAPROXY = Product("keepalived + HAProxy", "10.89.0.202", port=8443)
TUNED = Product("keepalived, tuned", "10.89.0.203")
PRODUCTS = [CLARION, KEEPALIVED, HAPROXY, TUNED]


def configure_keepalived(is_master):
    """Uses the check and the timers of kubeadm's ha-considerations.md. The tuned instance is much faster."""
    documented = {"version": 2, "advert_seconds": 1, "check_seconds": 3, "timeout_seconds": 2, "fall": 10, "rise": 2}
    tuned = {"version": 3, "advert_seconds": 0.1, "check_seconds": 1, "timeout_seconds": 0.9, "fall": 3, "rise": 10}
    return "\n".join([
        "global_defs {\n script_user root\n}",
        _configure_instance(KEEPALIVED, is_master, **documented),
        _configure_instance(HAPROXY, is_master, **documented),
        _configure_instance(TUNED, is_master, **tuned),
    ])


def configure_haproxy(admin_socket):
    """Uses the settings of kubeadm's ha-considerations.md that affect TCP mode."""
    servers = "\n".join(f"server {node} {lan_ipv4(node)}:{API_PORT} check verify none" for node in NODES)
    return f"""
        global
            stats socket {admin_socket} level admin
        listen api
            bind :{HAPROXY.port}
            mode tcp
            balance roundrobin
            retries 1
            option redispatch
            timeout connect 5s
            timeout check 10s
            timeout queue 20s
            timeout client 35s
            timeout server 35s
            option httpchk
            http-check connect ssl
            http-check send meth GET uri /healthz
            http-check expect status 200
            {servers}\n"""


def _configure_instance(product, is_master, version, advert_seconds, check_seconds, timeout_seconds, fall, rise):
    router_id = PRODUCTS.index(product)
    url = f"https://localhost:{product.port}/healthz"
    return f"""
        vrrp_script check{router_id} {{
            script "{shutil.which('curl')} --silent --fail --insecure --max-time {timeout_seconds} -o /dev/null {url}"
            interval {check_seconds}
            fall {fall}
            rise {rise}
            weight -2
        }}
        vrrp_instance instance{router_id} {{
            interface eth0
            virtual_router_id {router_id}
            version {version}
            advert_int {advert_seconds}
            state {'MASTER' if is_master else 'BACKUP'}
            priority {101 if is_master else 100}
            track_script {{
                check{router_id}
            }}
            virtual_ipaddress {{
                {product.vip}
            }}
        }}\n"""
