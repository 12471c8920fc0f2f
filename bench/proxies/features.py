"""Compares the CPU time of each feature in Clarion with that in nginx."""

import gzip
import http.client
import os
import random
from typing import TYPE_CHECKING

from largecluster.api import INGRESSES, Api
from testcluster.layout import STATE
from testcluster.system import ClusterError, find_process, kill_process, start_process, wait_until, write_file

from . import clients, products
from .feature_list import BACKEND_PORTS, FEATURES, UPLOAD_FILE, UPSTREAMS, USERS, USERS_FILE, Feature
from .scenarios import LOAD_SECONDS, TIMEOUT_SECONDS, create_ingress, open_cluster

if TYPE_CHECKING:
    from harness.recorder import Recorder

# Both proxies run at once, so that their loads can alternate quickly. Each has its listeners on consecutive ports.
_FIRST_PORTS = {"Clarion": products.HTTP_PORT, "nginx": 21_000}
_LISTENERS = ["http", "h2", "tcp", "udp"]
_HOSTS = {name: f"site-{index}.example.com" for index, name in enumerate(FEATURES)}
_UDP_BACKEND_PORT = 8053
_CLASS_PORTS = {"ingress.clarion-lb.dev/ports": "2222=default/web:80,5353/UDP=default/udp:80"}
_CERTIFICATE = f"ssl_certificate {products.CERTIFICATE}; ssl_certificate_key {products.KEY}; ssl_protocols TLSv1.3;"


def run_features(recorder: "Recorder") -> None:
    recorder.add_version("nginx", "nginx", "-v")
    *other_cores, proxy_core = sorted(os.sched_getaffinity(0))
    os.sched_setaffinity(0, other_cores)
    with open_cluster(recorder, "all") as api:
        _start_backends(api)
        for name, feature in FEATURES.items():
            _create_site(api, _HOSTS[name], feature)
        commands = {"Clarion": products.configure_clarion(api), "nginx": _configure_nginx()}
        api.patch("/apis/networking.k8s.io/v1/ingressclasses/bench", {"metadata": {"annotations": _CLASS_PORTS}})

        # Processes of one executable differ in speed, so each round has new ones.
        for _ in range(recorder.choose(5, quick=1)):
            for product, command in commands.items():
                start_process(product, products.HOST,
                              ["taskset", "--cpu-list", str(proxy_core), *products.add_piped_log(command)])
                _wait_for_listeners(product)
                # The first seconds of a process are slower, and would count against the first row.
                clients.run_load(_create_load(product, "Plain request"), LOAD_SECONDS)
            for name in FEATURES:
                _compare(recorder, name)
            _compare_compression(recorder)
            for product in commands:
                pid = find_process(product)
                kill_process(product)
                os.waitpid(pid, 0)


def _compare(recorder: "Recorder", name: str) -> None:
    """Measures in the order A, B, B, A, which cancels a steady change of the machine's speed."""
    costs = dict.fromkeys(_FIRST_PORTS, 0.0)
    # The first load opens the connections to the backend, which can take longer than a warm-up.
    for product in costs:
        if FEATURES[name].listener != "udp":
            clients.measure_requests(_create_load(product, name), 200, find_process(product))
    for product in [*costs, *reversed(costs)]:
        costs[product] += _measure_microseconds(product, name) / 2
    recorder.add(name, "Clarion", costs["Clarion"] / costs["nginx"] * 100, "%")
    recorder.log(f"{name}: {costs['Clarion']:.0f} µs, and {costs['nginx']:.0f} µs in nginx")


def _measure_microseconds(product: str, name: str) -> float:
    load, pid = _create_load(product, name), find_process(product)
    if FEATURES[name].listener == "udp":
        count, cpu_seconds = clients.measure_datagrams(_get_port(product, "udp"), LOAD_SECONDS, pid)
    elif request_count := FEATURES[name].request_count:
        count, cpu_seconds = clients.measure_requests(load, request_count, pid)
    else:
        count, cpu_seconds = clients.measure_load(load, LOAD_SECONDS, pid)
    return float(cpu_seconds / count * 1e6)


def _get_port(product: str, listener: str) -> int:
    return int(_FIRST_PORTS[product] + _LISTENERS.index(listener))


def _create_load(product: str, name: str) -> list[str]:
    feature = FEATURES[name]
    port = _get_port(product, feature.listener)
    scheme, options = "http", ["--h1", "--clients=64" if feature.listener == "http" else "--clients=16"]
    if feature.listener == "h2":
        scheme, options = "https", ["--npn-list=h2", "--clients=8", "--max-concurrent-streams=8"]
    return [*options, *feature.options, f"--connect-to=127.0.0.1:{port}", f"{scheme}://{_HOSTS[name]}{feature.target}"]


def _fetch(port: int, name: str, headers: dict[str, str]) -> bytes:
    """Returns the body of a feature's target, or nothing if the request fails."""
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=10)
    try:
        connection.request("GET", FEATURES[name].target, headers={"Host": _HOSTS[name], **headers})
        response = connection.getresponse()
        return response.read() if response.status == 200 else b""
    except ConnectionError:
        return b""
    finally:
        connection.close()


def _wait_for_listeners(product: str) -> None:
    ports = [_get_port(product, listener) for listener in ["http", "tcp"]]
    wait_until(f"{product} serves", lambda: all(_fetch(port, "Plain request", {}) for port in ports), TIMEOUT_SECONDS)


def _compare_compression(recorder: "Recorder") -> None:
    """Records the size of the compressed page, because the CPU time is comparable only at a similar size."""
    name = "gzip of 30 KB"
    ours, theirs = (_fetch(port, name, {"Accept-Encoding": "gzip"}) for port in _FIRST_PORTS.values())
    if gzip.decompress(ours) != gzip.decompress(theirs):
        raise ClusterError("The proxies return different pages, so the result is invalid. Check their logs.")
    recorder.add(f"{name}: size of the result, not CPU time", "Clarion", len(ours) / len(theirs) * 100, "%")


def _start_backends(api: Api) -> None:
    generator = random.Random(1)
    words = ["".join(generator.choices("etaoinshrdlu", k=generator.randint(2, 9))) for _ in range(300)]
    rows = "".join(f'<li class="item">{" ".join(generator.choices(words, k=8))}</li>\n' for _ in range(1_000))
    write_file(STATE / "www/page.html", f"<body>{rows[:29_987]}</body>")
    write_file(UPLOAD_FILE, "x" * 10_000)
    write_file(USERS_FILE, USERS)
    api.create("/api/v1/namespaces/default/secrets", {"metadata": {"name": "users"}, "stringData": {"auth": USERS}})
    small = f"return 200 {'x' * products.BODY_BYTES['/small']};"
    start_process("other-backends", products.HOST, products.write_nginx_configuration("other-backends", f"""
        server {{
            listen {BACKEND_PORTS["tls"]} ssl backlog=4096;
            listen {BACKEND_PORTS["grpc"]} http2 backlog=4096;
            {_CERTIFICATE}
            location / {{ {small} }}
            location = /close {{ keepalive_timeout 0; {small} }}
        }}""", stream=f"server {{ listen {_UDP_BACKEND_PORT} udp; return {'x' * products.BODY_BYTES['/small']}; }}"))
    for name, port in BACKEND_PORTS.items():
        products.create_service(api, name, port)
    products.create_service(api, "udp", _UDP_BACKEND_PORT, "UDP")


def _create_site(api: Api, host: str, feature: Feature) -> None:
    ingress = create_ingress(host)
    annotations = {"ssl-redirect": "false", "enable-access-log": "false", **feature.annotations}
    ingress["metadata"]["annotations"] = {
        f"nginx.ingress.kubernetes.io/{name}": value for name, value in annotations.items()}
    ingress["spec"]["tls"] = [{"hosts": [host], "secretName": "site"}]
    backend = {"service": {"name": feature.service, "port": {"number": 80}}}
    ingress["spec"]["rules"][0]["http"]["paths"] = [
        {"path": path, "pathType": "ImplementationSpecific", "backend": backend} for path in feature.paths]
    api.create(INGRESSES, ingress)
    if feature.policy is not None:
        products.create_policy(api, host, feature.policy)


def _configure_nginx() -> list[str]:
    port = _FIRST_PORTS["nginx"]
    servers = "".join(
        f"server {{ listen {port}; listen {port + 1} ssl http2; server_name {_HOSTS[name]}; {feature.server} }}\n"
        for name, feature in FEATURES.items())
    stream = f"""
        server {{ listen {port + 2}; proxy_pass {products.BACKEND_IP}:{products.BACKEND_PORT}; }}
        server {{ listen {port + 3} udp; proxy_pass {products.BACKEND_IP}:{_UDP_BACKEND_PORT}; proxy_timeout 5s; }}"""
    command: list[str] = products.write_nginx_configuration("nginx", f"""
        {UPSTREAMS}
        {_CERTIFICATE}
        {products.NGINX_PROXY_SETTINGS}
        proxy_ssl_protocols TLSv1.3;
        limit_req_zone $binary_remote_addr zone=clients:5m rate=1000000r/s;
        limit_conn_zone $binary_remote_addr zone=requests:5m;
        {servers}""", stream=stream)
    return command
