"""Runs the tests inside the guest, and writes the results in the Common Test Report Format (CTRF)."""
import json
import os
import subprocess
import sys
import textwrap
import unittest

from .settings import get_output_folder, get_settings


class Result(unittest.TestResult):
    """Prints results in xUnit's format, which the summary of ./test expects."""

    def __init__(self):
        super().__init__()
        self.counts = {"passed": 0, "failed": 0, "skipped": 0}

    def addSuccess(self, test):
        self.counts["passed"] += 1
        print(f"{test.id()} [PASS]")

    def addSkip(self, test, reason):
        self.counts["skipped"] += 1
        print(f"{test.id()} [SKIP]\n    {reason}")

    def addFailure(self, test, err):
        super().addFailure(test, err)
        self.counts["failed"] += 1
        _, details = self.failures[-1]
        print(f"{test.id()} [FAIL]\n" + textwrap.indent(f"{err[1]}\n{details}", "    "))
        # A failure of setUpClass is reported for a placeholder without a cluster.
        if hasattr(test, "cluster"):
            test.cluster.save_diagnostics(test.id().rpartition(".")[2])

    addError = addFailure


def main():
    # Otherwise, each process would spend seconds on parsing the system's root certificates.
    os.environ.update(SSL_CERT_FILE="/dev/null", SSL_CERT_DIR="/nonexistent")
    # By default, the bonding module creates a bond when it is loaded.
    subprocess.run(["modprobe", "bonding", "max_bonds=0"], check=True)
    loader = unittest.TestLoader()
    loader.testNamePatterns = get_settings().patterns or None
    result = Result()
    loader.discover(".").run(result)

    report = json.dumps({"results": {"summary": result.counts}}, separators=(",", ":"))
    (get_output_folder() / "results.json").write_text(report)
    print(", ".join(f"{count} {outcome}" for outcome, count in result.counts.items()))
    return 1 if result.counts["failed"] else 0


if __name__ == "__main__":
    sys.exit(main())
