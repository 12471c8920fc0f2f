"""Runs the benchmarks, and prints a table for each scenario. It requires root and two idle cores.

CLARION_EXECUTABLE and CLARION_IMAGE select an existing Native AOT build and image archive, which must be of the
current commit. By default, both are built. The logs are kept in artifacts/bench.
"""

import argparse
import datetime
import json
import os
import platform
import re
import shutil
import subprocess
import sys
import time
from pathlib import Path

from . import publishing
from .catalog import SCENARIOS
from .publishing import ROOT

ARTIFACTS = ROOT / "artifacts/bench"
SCENARIO_TIMEOUT = "30m"
MIN_IDLE_PERCENT = 90


def parse_options():
    parser = argparse.ArgumentParser(
        prog="bench/scenarios", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="SCENARIO", help=f"{', '.join(SCENARIOS)} (default: all)")
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument("--publish", action="store_true", help="update bench/results.json, the tables and the charts")
    mode.add_argument("--quick", action="store_true", help="only check that the scenarios work, with one small round")
    parser.add_argument("--baseline", metavar="EXECUTABLE", type=os.path.abspath,
                        help="compare the proxy's CPU time with another Native AOT build instead of other proxies")
    options = parser.parse_args()
    if options.baseline and (options.publish or options.names != ["proxy"]):
        parser.error("--baseline applies only to an unpublished proxy run. Use: proxy --baseline EXECUTABLE")
    if options.baseline and not shutil.which(options.baseline):
        parser.error(f'Executable "{options.baseline}" not found. Create it with build/publish.')
    for name in options.names:
        if name not in SCENARIOS:
            parser.error(f'Scenario "{name}" not found. Use one of {", ".join(SCENARIOS)}.')
    if options.publish:
        if changes := read_output("git", "status", "--short", ":!docs", ":!*.md", ":!bench/results.json"):
            parser.error(f"A published result names the commit that was measured. Commit these changes:\n{changes}")
    return options


def read_output(*command):
    process = subprocess.run(command, cwd=ROOT, stdout=subprocess.PIPE, text=True, check=False)
    if process.returncode != 0:
        sys.exit(f"{process.stdout}{command[0]} failed with exit code {process.returncode}.")
    return process.stdout.rstrip()


def build_image():
    archive = ARTIFACTS / "clarion-image.tar"
    read_output("deploy/image/build", "--output", archive)
    return archive


def prepare(options):
    ARTIFACTS.mkdir(parents=True, exist_ok=True)
    read_output("tests/rigs/runner/packages", "benchmarks")
    builders = {
        "CLARION_TOOLS": lambda: read_output("tests/rigs/runner/install"),
        "CLARION_EXECUTABLE": lambda: read_output("build/publish"),
    }
    if options.names != ["proxy"]:
        builders["CLARION_IMAGE"] = build_image
    os.environ["CLARION_BASELINE"] = options.baseline or ""
    for variable, build in builders.items():
        os.environ[variable] = os.path.abspath(os.environ.get(variable) or build())
    # Without these files, the components would run in the larger executable and need twice the memory.
    for name in ["clarion-node", "clarion-proxy"]:
        if not (executable := Path(os.environ["CLARION_EXECUTABLE"]).with_name(name)).exists():
            sys.exit(f'Executable "{executable}" not found. Copy it from the output of build/publish.')


def select_openssl():
    """Returns the variables that give clients and proxies the released image's OpenSSL, with its default settings.

    A machine's openssl.cnf can select a key exchange such as P-384, whose cost hides the proxies' own.
    """
    executable = Path(os.environ["CLARION_TOOLS"], "release/openssl")
    if not executable.exists():
        sys.exit("The proxy scenario needs OpenSSL 3.5. Put micromamba on the PATH and run tests/rigs/runner/install.")
    prefix = executable.resolve().parents[1]
    # An older openssl command crashes with the newer library.
    return {"OPENSSL_CONF": os.devnull, "LD_LIBRARY_PATH": f"{prefix}/lib",
            "PATH": f"{prefix}/bin:{os.environ['PATH']}"}


def describe_machine():
    model = re.search(r"model name\s*: (.*)", Path("/proc/cpuinfo").read_text())
    gibibytes = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
    kernel = re.match(r"\d+\.\d+", platform.release())[0]
    return (f"{len(os.sched_getaffinity(0))} cores ({model[1] if model else platform.machine()}), "
            f"{gibibytes:.0f} GiB, Linux {kernel}")


def measure_idle_percent():
    """Samples the CPU usage. The load average would still include the previous scenario."""
    def read_ticks():
        return [int(field) for field in Path("/proc/stat").read_text().split()[1:9]]

    before = read_ticks()
    time.sleep(3)
    ticks = [end - start for start, end in zip(before, read_ticks(), strict=True)]
    return round(100 * ticks[3] / sum(ticks))


def measure(name, commit, options):
    """Runs a scenario in private namespaces, and returns its entry of results.json, or None if it failed."""
    folder = ARTIFACTS / name
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir()
    conditions = {"commit": commit, "date": datetime.date.today().isoformat(), "machine": describe_machine(),
                  "idlePercent": measure_idle_percent()}
    if options.publish and conditions["idlePercent"] < MIN_IDLE_PERCENT:
        print(f'The machine is {conditions["idlePercent"]}% idle, and a published result of "{name}" needs '
              f"{MIN_IDLE_PERCENT}%. Stop other programs, or omit --publish.", file=sys.stderr)
        return None
    command = ["tests/rigs/cluster/isolated", "timeout", "--foreground", "--verbose", SCENARIO_TIMEOUT,
               sys.executable, "-Bm", "harness.recorder", name, folder, "quick" if options.quick else "full"]
    environment = os.environ | (select_openssl() if name == "proxy" else {})
    if subprocess.call(command, cwd=ROOT, env=environment, stdin=subprocess.DEVNULL) != 0:
        return None
    return conditions | json.loads((folder / "result.json").read_text())


def main():
    options = parse_options()
    commit = read_output("git", "rev-parse", "HEAD")
    prepare(options)
    failed = []
    for name in options.names or SCENARIOS:
        result = measure(name, commit, options)
        if result is None:
            failed.append(name)
            continue
        print(f"\n{publishing.format_result(name, result)}\n", flush=True)
        if options.publish:
            publishing.publish(name, result)
    if failed:
        sys.exit(f"These scenarios failed and have no new result: {' '.join(failed)}. See the logs in {ARTIFACTS}.")


main()
