"""Runs one scenario inside its namespaces, and writes the samples to result.json."""

import contextlib
import json
import pkgutil
import re
import shutil
import subprocess
import sys
import time
from pathlib import Path

from testcluster import cli, layout

from .catalog import SCENARIOS


class Recorder:
    """Collects the samples, the versions of other software and the logs of a scenario."""

    def __init__(self, folder, is_quick):
        self._folder = folder
        self._is_quick = is_quick
        self._start = time.monotonic()
        self._versions = {}
        self._measurements = {}

    def choose(self, full, quick):
        """Returns the size or the count that applies to this run."""
        return quick if self._is_quick else full

    def log(self, message):
        print(f"[{self._folder.name} {time.monotonic() - self._start:3.0f} s] {message}", file=sys.stderr, flush=True)

    def add(self, measurement, product, value, unit=""):
        """Adds a sample. Its value is a number, or a text such as "over 120 s" if the product did not finish."""
        sample = value if isinstance(value, str) else round(value, 3)
        row = self._measurements.setdefault(measurement, {"unit": unit, "samples": {}})
        row["samples"].setdefault(product, []).append(sample)
        self.log(f"{product}: {measurement}: {sample} {unit}")

    def add_version(self, software, *command):
        """Records the first version number that a command prints."""
        output = subprocess.check_output(command, stderr=subprocess.STDOUT, text=True)
        self._versions[software] = re.search(r"\d+\.\d+\.\d+", output)[0]

    @contextlib.contextmanager
    def cluster_scope(self, name):
        """Saves the logs of the cluster that the block starts, and then removes the cluster."""
        self.log(f"{name}: starting the cluster")
        try:
            yield
        finally:
            for log in [*layout.LOGS.glob("*"), *layout.STATE.glob("node/*/disk/var/log/pods/*/*/*.log")]:
                target = self._folder / name / log.relative_to(layout.STATE)
                target.parent.mkdir(parents=True, exist_ok=True)
                # The kubelet may still be removing the logs of deleted pods.
                with contextlib.suppress(FileNotFoundError):
                    shutil.copy(log, target)
            cli.down(None)

    def save(self):
        result = {"versions": self._versions, "measurements": self._measurements}
        (self._folder / "result.json").write_text(json.dumps(result))


def main(name, folder, size):
    recorder = Recorder(Path(folder), is_quick=size == "quick")
    recorder.add_version("Kubernetes", layout.TOOLS / "kube-apiserver", "--version")
    pkgutil.resolve_name(SCENARIOS[name].function)(recorder)
    recorder.save()


main(*sys.argv[1:])
