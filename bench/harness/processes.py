"""Reads the resource usage of a process."""

import contextlib
import re
import time
from pathlib import Path


def read_private_megabytes(pid):
    """Returns RssAnon, which excludes the pages of executables. The kernel shares those and can reclaim them."""
    return int(re.search(r"RssAnon:\s*(\d+)", Path(f"/proc/{pid}/status").read_text())[1]) * 1024 / 1e6


def read_cpu_seconds(pid):
    # This is the clock ID that clock_getcpuclockid(3) returns. /proc has a resolution of only 10 ms.
    return time.clock_gettime((~pid << 3) | 2)


def count_wakeups(pid):
    """Returns how often the current threads of a process have gone to sleep."""
    count = 0
    for status in Path(f"/proc/{pid}/task").glob("*/status"):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            count += int(re.search(r"\nvoluntary_ctxt_switches:\s*(\d+)", status.read_text())[1])
    return count
