"""Starts the proxies, runs the tests and prints the table of results."""
import shutil
import sys
import unittest
from pathlib import Path

from testcluster import layout

from . import fronts, machine
from .balancer import LoadBalancer
from .testcase import RESULTS, ApplicationTestCase


def print_results(columns):
    rows = [["Test", "Version", *columns]]
    rows += [[*key, *(results[column] for column in columns)] for key, results in RESULTS.items()]
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    print()
    for row in rows:
        print("  ".join(map(str.ljust, row, widths)).rstrip())


def main():
    shutil.rmtree(machine.OUTPUT, ignore_errors=True)
    try:
        machine.prepare()
        ApplicationTestCase.fronts = fronts.start()
        ApplicationTestCase.balancer = LoadBalancer()
        arguments = ["run", "discover", "--verbose", "-s", str(Path(__file__).parents[1]), *sys.argv[1:]]
        result = unittest.main(module=None, argv=arguments, exit=False).result
    finally:
        shutil.copytree(layout.LOGS, machine.OUTPUT, dirs_exist_ok=True)
        print(f"The logs are saved in {machine.OUTPUT}.")
    print_results([front.name for front in ApplicationTestCase.fronts])
    return 0 if result.wasSuccessful() and result.testsRun > 0 else 1


sys.exit(main())
