"""Enlarges a stopped cluster with copies of the objects that the load balancer has written in the small cluster."""

import hashlib

from testcluster.system import ClusterError

from . import api, lan, objects


def get_ips(cluster):
    """Returns the IPs of all Services, in no particular order. Both products assign the lowest free address."""
    return [str(lan.FIRST_POOL_IP + index) for index in range(cluster.service_count)]


def add_announced_services(cluster, total):
    """Adds Services that have endpoints, an IP and a ServiceL2Status, as in a cluster that has run for some time."""
    service = cluster.api.get(f"{api.SERVICES}/s0")
    ip = cluster.find_ip(0)
    statuses = cluster.api.get(f"{api.L2_STATUSES}?labelSelector=metallb.io/service-name%3Ds0")["items"]
    if not statuses:
        raise ClusterError("Service s0 has no ServiceL2Status to copy. Check the logs of the speakers.")
    node = statuses[0]["metadata"]["labels"]["metallb.io/node"]

    def copy_service(index):
        return objects.copy(service, {"s0": f"s{index}", ip: lan.FIRST_POOL_IP + index,
                                      service["spec"]["clusterIP"]: objects.FIRST_CLUSTER_IP + index})

    def copy_status(index):
        owner = _choose_owner(cluster.speakers, lan.FIRST_POOL_IP + index)
        # MetalLB's status belongs to the speaker pod, and Clarion's to the Node.
        status = objects.copy(statuses[0], {"s0": f"s{index}", node: owner, _get_pod_uid(node): _get_pod_uid(owner),
                                            api.get_uid(api.NODES, node): api.get_uid(api.NODES, owner)})
        status["metadata"]["name"] = f"l2-s{index}"
        return status

    indexes = range(cluster.service_count, total)
    cluster.api.load(api.CLUSTER_IPS, map(objects.cluster_ip, indexes))
    cluster.api.load(api.SLICES, map(cluster.create_slice, indexes))
    cluster.api.load(api.L2_STATUSES, map(copy_status, indexes))
    # The Services come last, so that the API server's repair loop has received their cluster IPs.
    cluster.api.load(api.SERVICES, map(copy_service, indexes))
    cluster.service_count += len(indexes)


def _choose_owner(nodes, ip):
    """Returns the node that MetalLB would choose. Clarion keeps whichever owner the ServiceL2Status names."""
    return min(nodes, key=lambda node: hashlib.sha256(f"{node}#{ip}".encode()).digest())


def _get_pod_uid(node):
    return api.get_uid(api.PODS, f"speaker-{node}")
