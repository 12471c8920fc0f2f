"""Creates the Kubernetes objects that users, kubelets and the controller manager would create."""

import json
import re
import uuid
from ipaddress import IPv4Address

LONG_AGO = "2025-01-01T00:00:00Z"
READY = {"type": "Ready", "status": "True", "lastTransitionTime": LONG_AGO}
FIRST_CLUSTER_IP = IPv4Address("10.96.1.0")
FIRST_POD_IP = IPv4Address("10.128.0.1")


def node(name, ip):
    labels = {"kubernetes.io/hostname": name, "kubernetes.io/os": "linux", "kubernetes.io/arch": "amd64"}
    pressures = [{**READY, "type": f"{resource}Pressure", "status": "False", "reason": f"KubeletHasEnough{resource}"}
                 for resource in ("Memory", "Disk", "PID")]
    addresses = [{"type": "InternalIP", "address": ip}, {"type": "Hostname", "address": name}]
    return {"apiVersion": "v1", "kind": "Node", "metadata": {"name": name, "labels": labels},
            "status": {"addresses": addresses, "conditions": [*pressures, READY]}}


def pod(workload, name, node_name, ip):
    """Returns a running pod of a DaemonSet or a Deployment."""
    template = workload["spec"]["template"]
    return {"apiVersion": "v1", "kind": "Pod",
            "metadata": {**template["metadata"], "name": name, "namespace": workload["metadata"]["namespace"]},
            "spec": {**template["spec"], "nodeName": node_name},
            "status": {"phase": "Running", "podIP": ip, "podIPs": [{"ip": ip}], "hostIP": ip, "startTime": LONG_AGO,
                       "conditions": [READY]}}


def service(index):
    return {"metadata": {"name": f"s{index}"},
            "spec": {"type": "LoadBalancer", "allocateLoadBalancerNodePorts": False, "ports": [{"port": 80}],
                     "selector": {"app": f"s{index}"}, "clusterIP": str(FIRST_CLUSTER_IP + index)}}


def cluster_ip(index):
    """Returns the object with which the API server records the cluster IP of a Service."""
    labels = {"ipaddress.kubernetes.io/ip-family": "IPv4", "ipaddress.kubernetes.io/managed-by": "ipallocator.k8s.io"}
    # The API server would delete an old object as leaked, because the harness writes the Service afterward.
    metadata = {"name": str(FIRST_CLUSTER_IP + index), "labels": labels, "creationTimestamp": "2100-01-01T00:00:00Z"}
    return {"apiVersion": "networking.k8s.io/v1", "kind": "IPAddress", "metadata": metadata,
            "spec": {"parentRef": {"group": "", "resource": "services", "namespace": "default", "name": f"s{index}"}}}


def endpoint_slice(index, endpoint_count, node_count):
    endpoints = [
        {"addresses": [str(FIRST_POD_IP + number)], "nodeName": f"w{number % node_count}",
         "conditions": {"ready": True, "serving": True, "terminating": False},
         "targetRef": {"kind": "Pod", "namespace": "default", "name": f"p{number}", "uid": str(uuid.UUID(int=number))}}
        for number in range(index * endpoint_count, (index + 1) * endpoint_count)]
    name = f"s{index}"
    return {"apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "addressType": "IPv4",
            "metadata": {"name": name, "namespace": "default", "labels": {"kubernetes.io/service-name": name}},
            "ports": [{"port": 80}], "endpoints": endpoints}


def copy(template, replacements):
    """Returns a copy of an object in which whole words, such as names and IPs, are replaced."""
    pattern = rf"\b(?:{'|'.join(map(re.escape, replacements))})\b"
    return json.loads(re.sub(pattern, lambda match: str(replacements[match[0]]), json.dumps(template)))
