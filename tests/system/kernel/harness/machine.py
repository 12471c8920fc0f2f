"""Represents machines as network namespaces."""
import contextlib
import ctypes
import os
import socket
import subprocess
from pathlib import Path

_CLONE_NEWNET = 0x40000000
_libc = ctypes.CDLL(None, use_errno=True)


class Machine:
    """A network namespace. Sockets are opened from this process, because new processes are slow under emulation."""

    def __init__(self, name):
        self.name = name
        subprocess.run(["ip", "netns", "add", name], check=True)
        self.set_sysctls({"ipv6/conf/default/accept_dad": 0, "ipv6/conf/default/accept_ra": 0})
        self.ip("link set lo up")

    def delete(self):
        subprocess.run(["ip", "netns", "delete", self.name], check=True)

    def run(self, *arguments, input=None):
        """Runs a command and returns its output."""
        with self.enter():
            result = subprocess.run(arguments, input=input, text=True, capture_output=True, check=False)
        if result.returncode != 0:
            raise RuntimeError(f"{' '.join(arguments)} failed on {self.name}: {result.stderr}{input or ''}")
        return result.stdout

    def ip(self, *commands):
        self.run("ip", "-batch", "-", input="\n".join(commands) + "\n")

    def nft(self, ruleset):
        self.run("nft", "--file", "-", input=ruleset + "\n")

    def set_sysctls(self, values):
        """Sets values by their paths below /proc/sys/net."""
        with self.enter():
            for path, value in values.items():
                Path("/proc/sys/net", path).write_text(str(value))

    def open_socket(self, family, kind, protocol=0):
        with self.enter():
            return socket.socket(family, kind, protocol)

    def start(self, arguments, log_path):
        """Starts a background process. Unlike run, this also mounts the namespace's /sys."""
        with open(log_path, "ab") as log:
            return subprocess.Popen(["ip", "netns", "exec", self.name, *arguments], stdout=log, stderr=log)

    @contextlib.contextmanager
    def enter(self):
        """Moves the calling thread into the namespace for the duration of a with statement."""
        with open("/proc/thread-self/ns/net") as previous, open(f"/run/netns/{self.name}") as target:
            _set_namespace(target)
            try:
                yield
            finally:
                _set_namespace(previous)


def get_socket_family(address):
    return socket.AF_INET6 if ":" in address else socket.AF_INET


def _set_namespace(file):
    if _libc.setns(file.fileno(), _CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()), file.name)
