"""Reads the resource usage of processes, and collects the results."""

import re
import statistics
import sys
import time
from pathlib import Path

from .cluster import CONTROLLER


class Results:
    """Prints each result at once, and a Markdown table with a column for each product at the end."""

    def __init__(self):
        self.stage = ""
        self._products = []
        self._rows = {}
        self._start = time.monotonic()

    def begin(self, product):
        self._products.append(product)
        self.log("starting the API server")

    def log(self, message):
        print(f"[{time.monotonic() - self._start:4.0f} s] {self._products[-1]}: {message}", file=sys.stderr, flush=True)

    def add(self, measurement, value):
        self._rows.setdefault((self.stage, measurement), {})[self._products[-1]] = value
        self.log(f"{self.stage}: {measurement}: {value}")

    def add_by_component(self, measurement, values, template, note=""):
        self.add(measurement, ", ".join(f"{name} {template.format(value)}" for name, value in values.items()) + note)

    def print_table(self):
        print(f"| Cluster | Measurement | {' | '.join(self._products)} |")
        print("|---" * (len(self._products) + 2) + "|")
        for labels, values in self._rows.items():
            cells = [*labels, *(values.get(product, "Not measured") for product in self._products)]
            print(f"| {' | '.join(cells)} |")


class Stopwatch:
    """Measures the time and the CPU time since its creation."""

    def __init__(self, cluster):
        self._cluster = cluster
        self._start = time.monotonic()
        self._cpu_seconds = {pid: _read_cpu_seconds(pid) for pid in cluster.get_process_ids().values()}

    def get_seconds(self):
        return time.monotonic() - self._start

    def get_cpu_seconds(self):
        """Returns the CPU time of the controller and the mean of the speakers."""
        return _read_by_component(
            self._cluster, lambda pid: _read_cpu_seconds(pid) - self._cpu_seconds.get(pid, 0), statistics.mean)

    def wait_until(self, conditions, interval_seconds=0.1):
        """Polls named conditions until the time limit, and returns for each a text with the time when it was met."""
        limit = self._cluster.options.limit
        times = {}
        while len(times) < len(conditions) and self.get_seconds() < limit:
            self._cluster.get_process_ids()
            time.sleep(interval_seconds)
            for name, is_met in conditions.items():
                if name not in times and is_met():
                    times[name] = f"{self.get_seconds():.1f} s"
        return {name: times.get(name, f"did not finish in {limit} s") for name in conditions}


def read_private_megabytes(cluster):
    """Returns the private memory of the controller and of the largest speaker."""
    def read(pid):
        return int(re.search(r"RssAnon:\s*(\d+)", Path(f"/proc/{pid}/status").read_text())[1]) * 1024 / 1e6

    return _read_by_component(cluster, read, max)


def _read_by_component(cluster, read, combine):
    values = {}
    for name, pid in cluster.get_process_ids().items():
        values.setdefault(CONTROLLER if name == CONTROLLER else "speaker", []).append(read(pid))
    return {component: combine(items) for component, items in values.items()}


def _read_cpu_seconds(pid):
    # This is the clock ID that clock_getcpuclockid(3) returns. /proc has a resolution of only 10 ms.
    return time.clock_gettime((~pid << 3) | 2)
