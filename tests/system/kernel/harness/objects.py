"""Builds Kubernetes objects."""
CLARION_NAMESPACE = "metallb-system"
SERVICE_PORT = 80
POD_PORT = 8080

_READY = [{"type": "Ready", "status": "True", "lastTransitionTime": "2020-01-01T00:00:00Z"}]


def get_family(address):
    return "IPv6" if ":" in address else "IPv4"


def configuration(kind, name, **spec):
    return {"kind": kind, "metadata": {"name": name, "namespace": CLARION_NAMESPACE}, "spec": spec}


def node(name, addresses):
    return {
        "kind": "Node",
        "metadata": {"name": name, "labels": {"kubernetes.io/hostname": name}},
        "status": {"conditions": _READY, "addresses": [{"type": "InternalIP", "address": ip} for ip in addresses]},
    }


def controller_pod():
    return _pod("controller", ["controller"])


def speaker_pod(node_name, address, options):
    pod = _pod(f"speaker-{node_name}", ["speaker", *options])
    pod["spec"].update(nodeName=node_name, hostNetwork=True)
    pod["status"].update(hostIP=address, podIP=address, podIPs=[{"ip": address}])
    return pod


def service(name, addresses, protocols, annotations):
    return {
        "kind": "Service",
        "metadata": {
            "name": name,
            "namespace": "default",
            "annotations": {"metallb.io/loadBalancerIPs": ",".join(addresses), **annotations},
        },
        "spec": {
            "type": "LoadBalancer",
            "ipFamilyPolicy": "SingleStack" if len(addresses) == 1 else "RequireDualStack",
            "ipFamilies": [get_family(address) for address in addresses],
            "ports": _ports(protocols, port=SERVICE_PORT, targetPort=POD_PORT),
        },
    }


def endpoint_slice(service_name, family, protocols, pod_addresses_by_node):
    return {
        "kind": "EndpointSlice",
        "metadata": {
            "name": f"{service_name}-{family.lower()}",
            "namespace": "default",
            "labels": {"kubernetes.io/service-name": service_name},
        },
        "addressType": family,
        "ports": _ports(protocols, port=POD_PORT),
        "endpoints": [
            {"addresses": [address], "nodeName": node_name, "conditions": {"ready": True}}
            for node_name, address in pod_addresses_by_node.items()],
    }


def _ports(protocols, **numbers):
    return [{"name": protocol.lower(), "protocol": protocol, **numbers} for protocol in protocols]


def _pod(name, arguments):
    labels = {"app": "metallb", "component": arguments[0]}
    return {
        "kind": "Pod",
        "metadata": {"name": name, "namespace": CLARION_NAMESPACE, "labels": labels},
        "spec": {"containers": [{"name": "clarion", "image": "clarion", "args": arguments}]},
        "status": {"phase": "Running", "conditions": _READY},
    }
