"""Defines the scenarios."""

import base64
import collections
import concurrent.futures
import time

from largecluster.lan import inside
from proxies import products
from testcluster.layout import TOOLS
from testcluster.system import ClusterError, kill_process, wait_until

from . import objects
from .implementation import TIMEOUT_SECONDS, describe_failures, get, get_certificate, send_traffic, start

SITE = products.SITE
EDIT_COUNT = 20
ROUTES_PER_NAMESPACE = 100
SETS_PER_NAMESPACE = 50
ROUTES_PER_SET = 16

PRODUCTS = ["Clarion", "Traefik"]

# Go returns memory after its periodic collection, which runs every two minutes.
RELEASE_SECONDS = 130


def run_changes(recorder):
    recorder.add_version("Traefik", TOOLS / "traefik", "version")
    for name in PRODUCTS:
        with start(recorder, name) as product:
            product.create(objects.route("default", "site", SITE))
            product.wait_until_served(SITE)
            for measure in [_add_invalid_route, _add_second_gateway, _edit_route, _replace_backend, _create_burst]:
                measure(recorder, product)


def run_many_routes(recorder):
    recorder.add_version("Traefik", TOOLS / "traefik", "version")
    count = recorder.choose(5_000, quick=200)
    for name in PRODUCTS:
        with start(recorder, name) as product:
            product.create(objects.route("default", "site", SITE))
            product.wait_until_served(SITE)
            recorder.add("Memory with one route", name, product.read_megabytes(), "MB")
            items = _create_applications(product, count)
            if _import(recorder, product, items, count):
                _churn(recorder, product, count)
                _clean_up(recorder, product, items)


def run_listener_sets(recorder):
    """Traefik does not support ListenerSets."""
    with start(recorder, "Clarion") as product:
        product.create(objects.route("default", "site", SITE))
        product.wait_until_served(SITE)
        existing = 0
        for count in recorder.choose([100, 2_500], quick=[2, 60]):
            size = f"{count:,} ListenerSets"
            items = _create_tenants(product, range(existing, count))
            existing = count
            started = time.monotonic()
            with send_traffic(product.port, SITE) as statuses:
                product.load(items)
                port = product.find_proxy_port("front", 443)
                for index in range(count):
                    product.wait_until_served(_get_hosts(index)[-1], port=port, uses_tls=True)
            recorder.add(f"{size}: all are served", product.name, time.monotonic() - started, "s")
            recorder.add(f"{size}: failed requests to an unchanged route", product.name, describe_failures(statuses))
            _wait_for_statuses(product, count)
            recorder.add(f"{size}: all routes have a status", product.name, time.monotonic() - started, "s")
            product.wait_until_idle()
            _measure_changes(recorder, product, size, port)
            recorder.add(f"{size}: memory", product.name, product.read_megabytes(), "MB")


def _add_invalid_route(recorder, product):
    invalid = objects.route("default", "invalid", "invalid.example.com")
    invalid["spec"]["rules"][0]["matches"] = [{"path": {"type": "RegularExpression", "value": "/(unclosed"}}]
    with send_traffic(product.port, SITE) as statuses:
        product.create(invalid)
        product.create(objects.route("default", "later", "later.example.com"))
        time.sleep(3)
    is_served = get(product.port, "later.example.com").status == 200
    recorder.add("Invalid route: a later route is served", product.name, "yes" if is_served else "no")
    recorder.add("Invalid route: failed requests", product.name, describe_failures(statuses))
    product.api.delete(objects.get_path(invalid))


def _add_second_gateway(recorder, product):
    port = product.add_gateway("other")
    product.create(objects.route("default", "other", SITE, parent=objects.GATEWAY | {"name": "other"}, note="other"))
    time.sleep(5)
    is_apart = (get(product.port, SITE), get(port, SITE)) == ((200, None), (200, "other"))
    recorder.add("Two Gateways with one host stay apart", product.name, "yes" if is_apart else "no")


def _edit_route(recorder, product):
    for item in [objects.service("default", "second"), objects.endpoint_slice("default", "second")]:
        product.create(item)
    with send_traffic(product.port, SITE) as statuses:
        for index in range(recorder.choose(EDIT_COUNT, quick=2)):
            product.update(objects.route("default", "site", SITE, ["second", "web"][index % 2], note=f"{index}"))
            product.wait_until_served(SITE, f"{index}")
            time.sleep(0.2)
    recorder.add("Route edits: failed requests", product.name, describe_failures(statuses))


def _replace_backend(recorder, product):
    """Each old backend stops three seconds after its removal, like a pod with a preStop delay."""
    def start_version(version):
        port = products.BACKEND_PORT + 1 + version
        products.start_nginx_backend(f"backend-{version}", port)
        time.sleep(0.5)
        return objects.endpoint_slice("default", "rolling", port)

    host = "rolling.example.com"
    for item in [objects.service("default", "rolling"), start_version(0)]:
        product.create(item)
    product.create(objects.route("default", "rolling", host, "rolling"))
    product.wait_until_served(host)
    with send_traffic(product.port, host) as statuses:
        for version in range(recorder.choose(5, quick=1)):
            product.update(start_version(version + 1))
            time.sleep(3)
            kill_process(f"backend-{version}")
        time.sleep(1)
    recorder.add("Backend rollout: failed requests", product.name, describe_failures(statuses))


def _create_burst(recorder, product):
    """Creates routes as fast as possible, and requests each until it is served. Only 404 may precede that."""
    def create(index):
        with inside(products.HOST):
            product.create(objects.route("default", f"burst-{index}", f"burst-{index}.example.com"))
        return f"burst-{index}.example.com"

    count = recorder.choose(3_000, quick=30)
    statuses = collections.Counter()
    started = time.monotonic()
    cpu_seconds = product.read_cpu_seconds()
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        served = product.count_served(pool.map(create, range(count)), statuses)
    size = f"Burst of {count:,} routes"
    recorder.add(f"{size}: responses other than 404 and 200", product.name, describe_failures(statuses, (200, 404)))
    if not _add_import_time(recorder, product, f"{size}: all are served", started, served, count):
        return
    product.wait_for_attached_routes(count + len(["site", "later", "rolling"]))
    recorder.add(f"{size}: attachedRoutes is correct", product.name, time.monotonic() - started, "s")
    recorder.add(f"{size}: CPU time", product.name, product.read_cpu_seconds() - cpu_seconds, "s")


def _create_route(index, note=None):
    ns, name = f"team-{index // ROUTES_PER_NAMESPACE}", f"app-{index}"
    return objects.route(ns, name, f"{name}.example.com", name, note=note)


def _add_import_time(recorder, product, measurement, started, served, count):
    """Returns whether all routes were served within the limit."""
    seconds = time.monotonic() - started
    recorder.add(measurement, product.name, seconds if served == count else f"{served:,} after {seconds:.0f} s", "s")
    return served == count


def _create_applications(product, count):
    """Creates the namespaces, and returns Services, their endpoints and then their routes."""
    routes = [_create_route(index) for index in range(count)]
    keys = [(route["metadata"]["namespace"], route["metadata"]["name"]) for route in routes]
    for ns in dict(keys):
        product.create(objects.namespace(ns))
    return [*(objects.service(*key) for key in keys), *(objects.endpoint_slice(*key) for key in keys), *routes]


def _import(recorder, product, items, count):
    started = time.monotonic()
    with send_traffic(product.port, SITE) as statuses:
        product.load(items)
        hosts = [route["spec"]["hostnames"][0] for route in items[-count:]]
        served = product.count_served(hosts, collections.Counter())
    recorder.add("Import: failed requests to an unchanged route", product.name, describe_failures(statuses))
    return _add_import_time(recorder, product, f"Import: {count:,} routes are served", started, served, count)


def _churn(recorder, product, count):
    product.wait_for_attached_routes(count + 1)
    product.wait_until_idle()
    with send_traffic(product.port, SITE) as statuses:
        for index in range(recorder.choose(EDIT_COUNT, quick=2)):
            route = _create_route(index * 97 % count, note="edited")
            started = time.monotonic()
            product.update(route)
            product.wait_until_served(route["spec"]["hostnames"][0], "edited")
            recorder.add("Churn: an edit is served", product.name, (time.monotonic() - started) * 1000, "ms")
            time.sleep(0.5)
    recorder.add("Churn: failed requests to an unchanged route", product.name, describe_failures(statuses))
    recorder.add(f"Memory with {count:,} routes", product.name, product.read_megabytes(), "MB")


def _clean_up(recorder, product, items):
    with send_traffic(product.port, SITE) as statuses:
        product.unload(reversed(items))
        product.wait_for_attached_routes(1)
    host = items[-1]["spec"]["hostnames"][0]
    wait_until(f"{host} is no longer served", lambda: get(product.port, host).status == 404, TIMEOUT_SECONDS)
    recorder.add("Cleanup: failed requests to an unchanged route", product.name, describe_failures(statuses))
    time.sleep(recorder.choose(RELEASE_SECONDS, quick=1))
    recorder.add("Memory two minutes after the cleanup", product.name, product.read_megabytes(), "MB")


def _get_key(index):
    return f"tenant-{index // SETS_PER_NAMESPACE}", f"set-{index}"


def _get_hosts(index):
    return [f"host-{number}.set-{index}.example.com" for number in range(ROUTES_PER_SET)]


def _create_tenant_route(index, number, note=None):
    ns, name = _get_key(index)
    parent = {"group": objects.GROUP, "kind": "ListenerSet", "name": name}
    return objects.route(ns, f"{name}-{number}", _get_hosts(index)[number], name, parent=parent, note=note)


def _create_tenants(product, indexes):
    """Creates the namespaces, and returns for each tenant a certificate, a Service, a ListenerSet and its routes."""
    for index in indexes:
        if index % SETS_PER_NAMESPACE == 0:
            product.create(objects.namespace(_get_key(index)[0]))
    return [
        *(objects.certificate(*_get_key(index), _get_hosts(index)) for index in indexes),
        *(objects.service(*_get_key(index)) for index in indexes),
        *(objects.endpoint_slice(*_get_key(index)) for index in indexes),
        *(objects.listener_set(*_get_key(index), f"*.set-{index}.example.com", f"set-{index}") for index in indexes),
        *(_create_tenant_route(index, number) for index in indexes for number in range(ROUTES_PER_SET)),
    ]


def _wait_for_statuses(product, count):
    for ns in dict(map(_get_key, range(count))):
        path = f"/apis/{objects.GROUP}/v1/namespaces/{ns}/httproutes?resourceVersion=0"
        wait_until(f"the routes in {ns} have a status",
                   lambda path=path: all("status" in route for route in product.api.get(path)["items"]),
                   TIMEOUT_SECONDS, 2)


def _measure_changes(recorder, product, size, port):
    """Measures all CPU time in the second after a change, and then checks the change."""
    def record(title, item, is_applied):
        before = product.read_cpu_seconds()
        product.update(item)
        time.sleep(1)
        recorder.add(f"{size}: CPU time for {title}", product.name, (product.read_cpu_seconds() - before) * 1000, "ms")
        if not is_applied():
            raise ClusterError(f"The result is invalid, because {title} had no effect within a second.")

    ns, name = _get_key(1)
    host = _get_hosts(1)[0]
    for _ in range(recorder.choose(5, quick=1)):
        secret = objects.certificate(ns, name, _get_hosts(1))
        chain = base64.b64decode(secret["data"]["tls.crt"]).decode()
        record("renewing a certificate", secret, lambda chain=chain: get_certificate(port, host) == chain)
        note = f"{time.monotonic_ns()}"
        record("editing a route", _create_tenant_route(1, 0, note),
               lambda note=note: get(port, host, uses_tls=True) == (200, note))
        for hostname, is_served in [("*.elsewhere.example.com", False), (f"*.{name}.example.com", True)]:
            record("editing a ListenerSet", objects.listener_set(ns, name, hostname, name),
                   lambda is_served=is_served: (get(port, host, uses_tls=True).status == 200) == is_served)
