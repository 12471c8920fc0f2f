"""Defines the scenarios."""

import contextlib
import os
import statistics
import sys
import time

from harness.processes import count_wakeups, read_cpu_seconds, read_private_megabytes
from largecluster.api import INGRESSES, Api
from largecluster.cluster import run_kubectl, start_api_server
from largecluster.lan import inside
from largecluster.products import CLARION
from testcluster.layout import TOOLS
from testcluster.system import ClusterError, find_process, kill_process, start_process, wait_until

from . import clients, products, sign_in

TIMEOUT_SECONDS = 120
POLL_SECONDS = 0.002
CHANGE_PAUSE_SECONDS = 1
LOAD_SECONDS = 0.5
SETTLE_SECONDS = 15
IDLE_SECONDS = 10
WEBSOCKET_COUNT = 800
# With more memory, the proxy would first reach a limit of 20,000 open files.
CAPACITY_MEBIBYTES = 384
NGINX_LOG_OPTIONS = ["--access-log-format=ingress-nginx", "--access-log-queries"]
SECOND_SITE = "app.example.com"
PLAIN_SITE = {"nginx.ingress.kubernetes.io/ssl-redirect": "false",
              "nginx.ingress.kubernetes.io/proxy-request-buffering": "off"}
MIGRATED_SITE = {f"nginx.ingress.kubernetes.io/{name}": value for name, value in {
    "ssl-redirect": "false", "proxy-body-size": "1m", "proxy-connect-timeout": "5", "proxy-read-timeout": "60",
    "proxy-send-timeout": "60"}.items()}


def run_proxy(recorder):
    """Compares Clarion with the other proxies, or with the build in CLARION_BASELINE."""
    recorder.add_version("nginx", "nginx", "-v")
    recorder.add_version("OpenSSL", sys.executable, "-c", "import ssl; print(ssl.OPENSSL_VERSION)")
    with _open_plain_site(recorder) as (clarion, proxy_core):
        if baseline := os.environ.get("CLARION_BASELINE"):
            commands = {"Clarion": clarion, "Baseline": products.configure_baseline(baseline)}
            _compare_builds(recorder, commands, proxy_core)
        else:
            commands = {"Clarion": clarion, "nginx": products.configure_nginx(),
                        "HAProxy": products.configure_haproxy(), "Traefik": products.configure_traefik_from_file()}
            _compare_products(recorder, commands, proxy_core)


def run_access_log(recorder):
    """Compares the requests to two sites of one proxy, of which only one writes the default log."""
    with _open_plain_site(recorder) as (clarion, proxy_core):
        _create_tls_site(Api(), SECOND_SITE, PLAIN_SITE | {"nginx.ingress.kubernetes.io/enable-access-log": "false"})
        command = products.add_piped_log(clarion)
        for _ in _alternate({"Clarion": command}, proxy_core, recorder.choose(16, quick=1)):
            _wait_until_served(SECOND_SITE)
            for load in (clients.SMALL_LOAD, clients.SMALL_TLS_LOADS[-1]):
                *options, url = clients.LOADS[load]
                unlogged = [*options, url.replace(products.SITE, SECOND_SITE)]
                _compare_sites(recorder, load, {"Without a log": unlogged, "With the log": clients.LOADS[load]},
                               "the site without a log")


def run_routes(recorder):
    """Starts each proxy after the existing Ingresses are loaded, because only single changes are measured."""
    recorder.add_version("Traefik", TOOLS / "traefik", "version")
    for product, configure in {"Clarion": products.configure_clarion, "Traefik": products.configure_traefik}.items():
        with open_cluster(recorder, product) as api:
            command = configure(api)
            existing_count = 0
            for count in recorder.choose([100, 5_000], quick=[10, 100]):
                hosts = [f"site-{index}.example.com" for index in range(existing_count, count)]
                existing_count = count
                api.load(INGRESSES, map(create_ingress, hosts), batch_size=1)
                start_process("proxy", products.HOST, command)
                for host in hosts:
                    _wait_until_served(host)
                _measure_new_ingresses(recorder, product, api, count)
                _stop_proxy()


def run_sign_in(recorder):
    """Compares requests that have a session or a JWT with the same requests to an open site of the same proxy."""
    *other_cores, proxy_core = sorted(os.sched_getaffinity(0))
    os.sched_setaffinity(0, other_cores)
    with open_cluster(recorder, "all") as api:
        sign_in.start_provider(api)
        _create_tls_site(api, products.SITE, {"nginx.ingress.kubernetes.io/ssl-redirect": "false"})
        _create_tls_site(api, sign_in.SITE, {"clarion-lb.dev/signin": f"group:{sign_in.GROUP}"})
        _create_tls_site(api, sign_in.TOKEN_SITE, {})
        token = sign_in.require_token(api)
        for _ in _alternate({"Clarion": products.configure_clarion(api)}, proxy_core, recorder.choose(8, quick=1)):
            wait_until("the site has a sign-in", sign_in.obtain_session, TIMEOUT_SECONDS)
            for load in clients.SMALL_TLS_LOADS:
                _measure_session(recorder, load, sign_in.obtain_session(), token)


@contextlib.contextmanager
def open_cluster(recorder, name):
    """Starts an API server with Clarion's CRDs, and the backend."""
    with recorder.cluster_scope(name):
        start_api_server()
        run_kubectl("create", "--validate=false", *(f"--filename={path}" for path in CLARION.manifests))
        run_kubectl("delete", "validatingwebhookconfigurations", "--all")
        with inside(products.HOST):
            api = Api()
            products.start_backend(api)
            yield api


@contextlib.contextmanager
def _open_plain_site(recorder):
    """Creates one Ingress, and yields the command of Clarion's proxy and the core that is reserved for it."""
    *other_cores, proxy_core = sorted(os.sched_getaffinity(0))
    os.sched_setaffinity(0, other_cores)
    with open_cluster(recorder, "all") as api:
        _create_tls_site(api, products.SITE, PLAIN_SITE)
        yield products.configure_clarion(api), proxy_core


def _create_tls_site(api, host, annotations):
    ingress = create_ingress(host)
    ingress["metadata"]["annotations"] = annotations
    ingress["spec"]["tls"] = [{"hosts": [host], "secretName": "site"}]
    api.create(INGRESSES, ingress)


def _alternate(commands, core, rounds):
    """Yields each product once per round, while it is running.

    The speed of a shared machine changes within seconds, so a turn takes only one short measurement. Every other round
    has the reverse order. Each turn has a new process, because processes of one executable also differ in speed.
    """
    order = list(commands)
    for _ in range(rounds):
        for product in order:
            start_process("proxy", products.HOST, ["taskset", "--cpu-list", str(core), *commands[product]])
            _wait_until_served(products.SITE)
            yield product
            _stop_proxy()
        order.reverse()


def _compare_products(recorder, commands, core):
    recorder.add_version("HAProxy", "haproxy", "-v")
    recorder.add_version("Traefik", TOOLS / "traefik", "version")
    rounds = recorder.choose(8, quick=1)
    for load in clients.LOADS:
        for product in _alternate(commands, core, rounds):
            _measure_load(recorder, product, load)
    two_cores = f"{max(os.sched_getaffinity(0))},{core}"
    for product in _alternate({"Clarion": commands["Clarion"]}, two_cores, rounds):
        load = clients.LOADS[clients.SMALL_LOAD]
        count, cpu_seconds = clients.measure_load(load, LOAD_SECONDS, find_process("proxy"))
        recorder.add(f"{clients.SMALL_LOAD}, on two cores: CPU time", product, cpu_seconds / count * 1e6, "µs")
    for product in _alternate(commands, core, rounds):
        _measure_handshakes(recorder, product)
    for measure, count in {_measure_latency: 5, _measure_memory: 3, _measure_websockets: 3, _measure_idle: 2}.items():
        for product in _alternate(commands, core, recorder.choose(count, quick=1)):
            measure(recorder, product)
    _measure_capacity(recorder, commands["Clarion"], core)
    # This measurement adds a second site, so it is the last.
    _measure_migrated_site(recorder, commands, core, rounds)


def _measure_migrated_site(recorder, commands, core, rounds):
    """Gives Clarion the limits and the log that "clarion migrate" selects. Traefik serves its plain site."""
    _create_tls_site(Api(), SECOND_SITE, MIGRATED_SITE)
    logging = products.add_piped_log([*commands["Clarion"], *NGINX_LOG_OPTIONS])
    *options, url = clients.LOADS[clients.SMALL_LOAD]
    sites = {"Clarion": SECOND_SITE, "Traefik": products.SITE}
    for product in _alternate({"Clarion": logging, "Traefik": commands["Traefik"]}, core, rounds):
        _wait_until_served(sites[product])
        load = [*options, url.replace(products.SITE, sites[product])]
        count, cpu_seconds = clients.measure_load(load, LOAD_SECONDS, find_process("proxy"))
        recorder.add(f"{clients.SMALL_LOAD}, migrated site: CPU time", product, cpu_seconds / count * 1e6, "µs")


def _compare_builds(recorder, commands, core):
    for load in clients.LOADS:
        ratios = _measure_ratios(dict(reversed(commands.items())), core, recorder.choose(24, quick=2), load)
        low, median, high = statistics.quantiles(ratios, method="inclusive")
        measurement = f"{load}: CPU time ratio, median of {len(ratios)} pairs"
        recorder.add(measurement, "Clarion", f"{median:.3f} (quartiles {low:.3f} and {high:.3f})")
        recorder.add(measurement, "Baseline", 1)


def _measure_ratios(commands, core, rounds, load):
    """Returns, for each round, the CPU time per request of the second command divided by that of the first."""
    costs = {name: [] for name in commands}
    for name in _alternate(commands, core, rounds):
        count, cpu_seconds = clients.measure_load(clients.LOADS[load], LOAD_SECONDS, find_process("proxy"))
        costs[name].append(cpu_seconds / count)
    return [second / first for first, second in zip(*costs.values(), strict=True)]


def _measure_load(recorder, product, load):
    count, cpu_seconds = clients.measure_load(clients.LOADS[load], LOAD_SECONDS, find_process("proxy"))
    if load == clients.SMALL_LOAD:
        recorder.add(f"{load}: requests per second", product, count / LOAD_SECONDS)
    recorder.add(f"{load}: CPU time per request", product, cpu_seconds / count * 1e6, "µs")


def _measure_session(recorder, load, cookie, token):
    *options, url = clients.LOADS[load]
    session = [*options, f"--header=cookie: {cookie}", url.replace(products.SITE, sign_in.SITE)]
    bearer = [*options, f"--header=authorization: Bearer {token}", url.replace(products.SITE, sign_in.TOKEN_SITE)]
    arguments = {"Open": clients.LOADS[load], "With a session": session, "With a JWT": bearer}
    _compare_sites(recorder, load, arguments, "the open site")


def _compare_sites(recorder, load, arguments, first_site):
    """Measures loads in an order such as A, B, B, A, which cancels a steady change of the machine's speed."""
    costs = dict.fromkeys(arguments, 0)
    for name in [*arguments, *reversed(arguments)]:
        count, cpu_seconds = clients.measure_load(arguments[name], LOAD_SECONDS, find_process("proxy"))
        costs[name] += cpu_seconds / count * 1e6 / 2
    first_cost, *_ = costs.values()
    for name, cost in costs.items():
        recorder.add(f"{load}: CPU time per request", name, cost, "µs")
        recorder.add(f"{load}: relative to {first_site}", name, cost / first_cost * 100, "%")


def _measure_handshakes(recorder, product):
    pid = find_process("proxy")
    clients.check_key_exchange()
    # The first handshakes initialize the TLS library.
    clients.run_handshakes(10)
    count = recorder.choose(200, quick=10)
    before = read_cpu_seconds(pid)
    clients.run_handshakes(count)
    recorder.add("New TLS 1.3 connection: CPU time", product, (read_cpu_seconds(pid) - before) / count * 1000, "ms")


def _measure_latency(recorder, product):
    # The first load opens the upstream connections, and makes the kernel provide the pages of a garbage-collected heap.
    clients.run_load(clients.LOADS[clients.SMALL_LOAD], LOAD_SECONDS)
    rate = f"{clients.LATENCY_REQUESTS_PER_SECOND:,} requests per second"
    for percentile, milliseconds in clients.measure_latency(recorder.choose(4, quick=1)).items():
        recorder.add(f"Latency at {rate}: {percentile}", product, milliseconds, "ms")


def _measure_memory(recorder, product):
    pid = find_process("proxy")
    recorder.add("Memory after start-up", product, read_private_megabytes(pid), "MB")
    loaded_megabytes = 0
    for arguments in clients.LOADS.values():
        clients.run_load(arguments, recorder.choose(1.5, quick=LOAD_SECONDS))
        loaded_megabytes = max(loaded_megabytes, read_private_megabytes(pid))
    recorder.add("Highest memory after a load", product, loaded_megabytes, "MB")


def _measure_websockets(recorder, product):
    pid = find_process("proxy")
    # The first handshakes initialize the TLS library.
    clients.run_handshakes(10)
    before = read_private_megabytes(pid)
    count = recorder.choose(WEBSOCKET_COUNT, quick=10)
    with clients.open_websockets(count) as opened_count:
        if opened_count < count:
            raise ClusterError("A WebSocket was refused, so the result is invalid. Check proxy.log.")
        kilobytes = (read_private_megabytes(pid) - before) * 1000 / count
    recorder.add("Memory per idle WebSocket over TLS", product, kilobytes, "KB")


def _measure_capacity(recorder, command, core):
    """Gives the runtime the heap limit that it would derive from the memory limit of a container."""
    heap_bytes = CAPACITY_MEBIBYTES * 2**20 * 3 // 4
    for product in _alternate({"Clarion": ["env", f"DOTNET_GCHeapHardLimit={heap_bytes:x}", *command]}, core, 1):
        with clients.open_websockets(recorder.choose(10_000, quick=10)) as count:
            name = f"WebSockets over TLS for one site in {CAPACITY_MEBIBYTES} MiB"
            recorder.add(name, product, count)
            recorder.add(f"{name}: memory", product, read_private_megabytes(find_process("proxy")), "MB")


def _measure_idle(recorder, product):
    """Measures after one request, so the proxy has an idle connection to the backend."""
    pid = find_process("proxy")
    seconds = recorder.choose(IDLE_SECONDS, quick=1)
    time.sleep(seconds / 4)
    before = count_wakeups(pid)
    time.sleep(seconds)
    recorder.add("Wake-ups per second while idle", product, (count_wakeups(pid) - before) / seconds)


def _stop_proxy():
    """Waits for the exit, because the next proxy needs the ports."""
    pid = find_process("proxy")
    kill_process("proxy")
    os.waitpid(pid, 0)


def _measure_new_ingresses(recorder, product, api, count):
    pids = [pid for pid in map(find_process, ["controller", "proxy"]) if pid]
    for index in range(recorder.choose(7, quick=1)):
        wait_until(f"{product} is idle", lambda: _stays_idle(pids), TIMEOUT_SECONDS)
        host = f"new-{count}-{index}.example.com"
        if clients.is_served(host):
            raise ClusterError(f"{product} serves {host} without an Ingress. Remove its default backend.")
        start = time.monotonic()
        api.create(INGRESSES, create_ingress(host))
        _wait_until_served(host)
        recorder.add(f"{count:,} Ingresses: new Ingress served", product, (time.monotonic() - start) * 1000, "ms")
    time.sleep(recorder.choose(SETTLE_SECONDS, quick=0))
    recorder.add(f"{count:,} Ingresses: memory", product, sum(map(read_private_megabytes, pids)), "MB")


def _stays_idle(pids):
    before = sum(map(read_cpu_seconds, pids))
    time.sleep(CHANGE_PAUSE_SECONDS)
    return sum(map(read_cpu_seconds, pids)) - before < 0.1 * CHANGE_PAUSE_SECONDS


def _wait_until_served(host):
    wait_until(f"{host} is served", lambda: clients.is_served(host), TIMEOUT_SECONDS, POLL_SECONDS)


def create_ingress(host):
    path = {"path": "/", "pathType": "Prefix", "backend": {"service": {"name": "web", "port": {"number": 80}}}}
    return {"apiVersion": "networking.k8s.io/v1", "kind": "Ingress", "metadata": {"name": host, "namespace": "default"},
            "spec": {"ingressClassName": "bench", "rules": [{"host": host, "http": {"paths": [path]}}]},
            "status": products.STATUS}
