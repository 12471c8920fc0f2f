"""Runs etcd, the API server, the controller manager, the scheduler and CoreDNS on the host "cp"."""
import base64
import http.client
import json
import ssl

from . import layout
from .layout import STATE, TOOLS, lan_ipv4, lan_ipv6
from .system import ClusterError, run, start_process, wait_until, write_file

PKI = STATE / "pki"
ADMIN_TOKEN = "admin-token"
API_PORT = 6443


def start(nodes, node_monitor_grace_period, admission_plugins):
    start_api_server(nodes, admission_plugins)
    _start_controllers(node_monitor_grace_period)
    _start_dns()


def start_api_server(nodes, admission_plugins=()):
    """Starts only etcd and the API server, with credentials for the given nodes."""
    _create_certificates()
    _create_credentials(nodes)
    _start_etcd()
    _start_kube_apiserver(["NodeRestriction", *admission_plugins])
    wait_until("the API server is ready", lambda: _get("/readyz") == "ok", 120)


def get_kubeconfig_path(user):
    return STATE / f"{user}.kubeconfig"


def get_ready_nodes():
    node_list = json.loads(_get("/api/v1/nodes") or '{"items": []}')
    return {node["metadata"]["name"] for node in node_list["items"] if _is_schedulable(node)}


def has_default_service_account():
    """Pods cannot be created until the controller manager has created this service account."""
    return _get("/api/v1/namespaces/default/serviceaccounts/default") is not None


def _is_schedulable(node):
    conditions = node["status"].get("conditions", [])
    is_ready = any(condition["type"] == "Ready" and condition["status"] == "True" for condition in conditions)
    return is_ready and not node["spec"].get("taints")


def _get(path):
    """Returns the body of a successful response from the API server, or None. It is much cheaper than kubectl."""
    context = ssl.create_default_context(cafile=PKI / "ca.crt")
    connection = http.client.HTTPSConnection(layout.MANAGEMENT_REMOTE_IP, API_PORT, context=context, timeout=5)
    try:
        connection.request("GET", path, headers={"Authorization": f"Bearer {ADMIN_TOKEN}"})
        response = connection.getresponse()
        return response.read().decode() if response.status == 200 else None
    except ssl.SSLCertVerificationError as error:
        raise ClusterError(f"The certificate of the API server is invalid: {error}") from error
    except (OSError, http.client.HTTPException):
        return None
    finally:
        connection.close()


def _create_certificates():
    PKI.mkdir()
    names = ["DNS:kubernetes", "DNS:kubernetes.default", "DNS:kubernetes.default.svc", "DNS:localhost", "IP:127.0.0.1",
             f"IP:{lan_ipv4('cp')}", f"IP:{lan_ipv6('cp')}", f"IP:{layout.MANAGEMENT_REMOTE_IP}", "IP:10.96.0.1"]
    create = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", 365]
    run(*create, "-keyout", PKI / "ca.key", "-out", PKI / "ca.crt", "-subj", "/CN=test-cluster-ca",
        "-addext", "basicConstraints=critical,CA:TRUE", "-addext", "keyUsage=critical,keyCertSign,cRLSign")
    run(*create, "-keyout", PKI / "api.key", "-out", PKI / "api.crt", "-subj", "/CN=kube-apiserver",
        "-CA", PKI / "ca.crt", "-CAkey", PKI / "ca.key",
        "-addext", "basicConstraints=CA:FALSE", "-addext", "subjectAltName=" + ",".join(names))
    run("openssl", "genrsa", "-out", PKI / "sa.key", 2048)
    run("openssl", "rsa", "-in", PKI / "sa.key", "-pubout", "-out", PKI / "sa.pub")


def _create_credentials(nodes):
    """Creates a static token and a kubeconfig for each component. The user names select Kubernetes' default roles."""
    identities = {
        "admin": ("admin", "system:masters"),
        "coredns": ("coredns", "system:masters"),
        "controller-manager": ("system:kube-controller-manager", "control-plane"),
        "scheduler": ("system:kube-scheduler", "control-plane"),
        "kube-proxy": ("system:kube-proxy", "control-plane"),
    }
    for node in nodes:
        identities[node] = (f"system:node:{node}", "system:nodes")

    lines = []
    for name, (user, group) in identities.items():
        lines.append(f"{name}-token,{user},{name},{group}\n")
        server = layout.MANAGEMENT_REMOTE_IP if name == "admin" else lan_ipv4("cp")
        write_kubeconfig(name, server, f"{name}-token")
    write_file(PKI / "tokens.csv", "".join(lines), 0o600)


def write_kubeconfig(name, server_ip, token):
    server = f"https://{server_ip}:{API_PORT}"
    ca_certificate = base64.b64encode((PKI / "ca.crt").read_bytes()).decode()
    kubeconfig = {
        "apiVersion": "v1",
        "kind": "Config",
        "current-context": "test",
        "clusters": [{"name": "test", "cluster": {"server": server, "certificate-authority-data": ca_certificate}}],
        "users": [{"name": name, "user": {"token": token}}],
        "contexts": [{"name": "test", "context": {"cluster": "test", "user": name}}],
    }
    write_file(get_kubeconfig_path(name), json.dumps(kubeconfig), 0o600)


def _start_etcd():
    # The short election timeout lets the single member become the leader immediately.
    start_process("etcd", "cp", [
        TOOLS / "etcd", f"--data-dir={STATE}/etcd", "--unsafe-no-fsync", "--log-level=warn",
        "--heartbeat-interval=50", "--election-timeout=250",
        "--listen-client-urls=http://127.0.0.1:2379", "--advertise-client-urls=http://127.0.0.1:2379",
        "--listen-peer-urls=http://127.0.0.1:2380", "--initial-advertise-peer-urls=http://127.0.0.1:2380",
        "--initial-cluster=default=http://127.0.0.1:2380"])


def _start_kube_apiserver(admission_plugins):
    start_process("apiserver", "cp", [
        TOOLS / "kube-apiserver", "--etcd-servers=http://127.0.0.1:2379",
        f"--advertise-address={lan_ipv4('cp')}", "--bind-address=::", f"--secure-port={API_PORT}",
        f"--tls-cert-file={PKI}/api.crt", f"--tls-private-key-file={PKI}/api.key", f"--client-ca-file={PKI}/ca.crt",
        f"--service-account-key-file={PKI}/sa.pub", f"--service-account-signing-key-file={PKI}/sa.key",
        "--service-account-issuer=https://kubernetes.default.svc",
        f"--service-cluster-ip-range={layout.SERVICE_CIDRS}",
        f"--token-auth-file={PKI}/tokens.csv", "--authorization-mode=Node,RBAC",
        f"--enable-admission-plugins={','.join(admission_plugins)}",
        "--allow-privileged=true", "--enable-aggregator-routing=true",
        "--kubelet-preferred-address-types=InternalIP",
        f"--kubelet-client-certificate={PKI}/api.crt", f"--kubelet-client-key={PKI}/api.key"])


def _start_controllers(node_monitor_grace_period):
    # With the default rate limit, deleting a namespace or starting the controllers takes several seconds longer.
    common = ["--leader-elect=false", "--secure-port=0", "--kube-api-qps=500", "--kube-api-burst=1000"]
    start_process("controller-manager", "cp", [
        TOOLS / "kube-controller-manager", f"--kubeconfig={get_kubeconfig_path('controller-manager')}", *common,
        "--use-service-account-credentials=true", f"--service-account-private-key-file={PKI}/sa.key",
        f"--root-ca-file={PKI}/ca.crt",
        f"--cluster-signing-cert-file={PKI}/ca.crt", f"--cluster-signing-key-file={PKI}/ca.key",
        "--allocate-node-cidrs=false", "--controllers=*,-nodeipam,-cloud-node-lifecycle",
        f"--node-monitor-grace-period={node_monitor_grace_period}", "--node-monitor-period=1s"])
    start_process("scheduler", "cp", [
        TOOLS / "kube-scheduler", f"--kubeconfig={get_kubeconfig_path('scheduler')}", *common])


def _start_dns():
    write_file(STATE / "hosts", "")
    write_file(STATE / "Corefile", f"""\
.:53 {{
    errors
    cache 2
    hosts {STATE / 'hosts'} {{
        ttl 2
        reload 1s
        fallthrough
    }}
    kubernetes cluster.local in-addr.arpa ip6.arpa {{
        kubeconfig {get_kubeconfig_path('coredns')} test
    }}
}}
""")
    start_process("coredns", "cp", [TOOLS / "coredns", "-conf", STATE / "Corefile"])
