"""Runs the command-line clients without retries, and checks the HTTP version that they report."""
import re
import shlex
import subprocess

from testcluster import layout

from .machine import TIMEOUT_SECONDS

HTTP1 = "HTTP/1.1"
HTTP2 = "HTTP/2"


def run_client(*command):
    command = [str(argument) for argument in command]
    result = subprocess.run(command, cwd=layout.STATE, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                            errors="replace", timeout=2 * TIMEOUT_SECONDS, check=False)
    if result.returncode != 0:
        raise AssertionError(f"`{shlex.join(command)}` failed:\n{result.stdout[-3000:]}\n{result.stderr[-3000:]}")
    return result


def check_version(expected, versions):
    if set(versions) != {expected}:
        raise AssertionError(f"The client used {sorted(set(versions))} instead of {expected}.")


def curl(version, *arguments):
    """Returns the status code and the body of the response."""
    result = run_client("curl", "--silent", "--show-error", "--http2" if version == HTTP2 else "--http1.1",
                        "--write-out", "%{stderr}HTTP/%{http_version} %{http_code}", *arguments)
    used_version, status = result.stderr.split()
    check_version(version, [used_version])
    return int(status), result.stdout


def rclone(version, *arguments):
    result = run_client(layout.TOOLS / "rclone", "--config=", "--retries=1", "--low-level-retries=1", "--dump=headers",
                        f"--disable-http2={version == HTTP1}", *arguments)
    check_version(version, re.findall(r"(HTTP/1\.\d|HTTP/2)(?:\.0)? \d{3} ", result.stderr))
    return result.stdout
