"""Runs commands, manages background processes and writes files."""
import os
import shlex
import signal
import subprocess
import time
from pathlib import Path

from . import layout

PID_FOLDER = layout.STATE / "pid"


class ClusterError(Exception):
    """A failure whose message is meant for the user."""


def run(*arguments, check=True, input=None):
    """Runs a command and returns its output. Raises ClusterError if it fails, unless check is false."""
    arguments = [str(argument) for argument in arguments]
    result = subprocess.run(arguments, text=True, input=input, capture_output=True, check=False)
    if check and result.returncode != 0:
        raise ClusterError(f"`{shlex.join(arguments)}` failed: {result.stderr.strip()}")
    return result.stdout


def enter_host(host):
    """Returns the prefix that runs a command in the network namespace of a host."""
    return ["nsenter", f"--net=/run/netns/{layout.network_namespace(host)}"]


def start_process(name, host, arguments):
    """Starts a background process on a host. Its output goes to the log with the given name."""
    # The Kubernetes components are Go programs. Fewer garbage collections trade memory for scarce CPU time.
    environment = {**os.environ, "GOGC": "300"}
    with open(layout.LOGS / f"{name}.log", "ab") as log:
        process = subprocess.Popen(
            [*enter_host(host), *arguments], env=environment,
            stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)
    write_file(PID_FOLDER / name, str(process.pid))


def find_process(name):
    """Returns the ID of a process that start_process started, or None if it was killed or never started."""
    path = PID_FOLDER / name
    return int(path.read_text()) if path.exists() else None


def kill_process(name):
    """Sends SIGKILL to the process group of a process that start_process started."""
    pid = find_process(name)
    if pid is None:
        return
    try:
        os.killpg(pid, signal.SIGKILL)
    except ProcessLookupError:
        pass
    (PID_FOLDER / name).unlink()


def kill_all_processes():
    for path in PID_FOLDER.glob("*"):
        kill_process(path.name)


def write_file(path, text, mode=0o644):
    """Writes a file atomically, because other processes may be reading it."""
    path.parent.mkdir(parents=True, exist_ok=True)
    temporary = Path(f"{path}.new")
    temporary.write_text(text)
    temporary.chmod(mode)
    temporary.replace(path)


def wait_until(description, condition, timeout_seconds, interval_seconds=0.1):
    deadline = time.monotonic() + timeout_seconds
    while not condition():
        if time.monotonic() > deadline:
            raise ClusterError(
                f"Timed out after {timeout_seconds}s waiting until {description}. See the logs in {layout.LOGS}.")
        time.sleep(interval_seconds)
