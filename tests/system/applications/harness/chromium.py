"""Controls one page of headless Chromium through the DevTools protocol."""
import itertools
import json
import socket
import subprocess

from testcluster import layout

from .clients import HTTP1
from .machine import TIMEOUT_SECONDS, wait_until


class Chromium:
    def __init__(self, profile, version):
        options = ["--headless", "--no-sandbox", "--disable-gpu", "--no-proxy-server", "--ignore-certificate-errors",
                   "--disable-background-networking", "--remote-debugging-pipe", f"--user-data-dir={profile}"]
        if version == HTTP1:
            options.append("--disable-http2")
        self._socket, remote = socket.socketpair()
        self._socket.settimeout(TIMEOUT_SECONDS)
        self._received = b""
        self._ids = itertools.count(1)
        self._session = {}
        # Chromium reads commands from descriptor 3, and writes the results to descriptor 4.
        with remote, (layout.LOGS / "chromium.log").open("ab") as log:
            self._process = subprocess.Popen(["sh", "-c", 'exec chromium "$@" 3<&0 4<&0', "sh", *options],
                                             stdin=remote, stdout=log, stderr=log)

    def open(self, url):
        target = self._call("Target.createTarget", url="about:blank")
        self._session = self._call("Target.attachToTarget", flatten=True, **target)
        result = self._call("Page.navigate", url=url)
        if "errorText" in result:
            raise AssertionError(f"Cannot open {url}: {result['errorText']}")

    def evaluate(self, script):
        """Runs the body of an asynchronous JavaScript function, and returns its result."""
        result = self._call(
            "Runtime.evaluate", expression=f"(async () => {{ {script} }})()", awaitPromise=True, returnByValue=True)
        if "exceptionDetails" in result:
            raise AssertionError(f"The script failed: {result['exceptionDetails']}")
        return result["result"].get("value")

    def wait_for(self, expression):
        wait_until(expression, lambda: self.evaluate(f"return Boolean({expression})"))

    def close(self):
        """Closes the connection, upon which Chromium exits."""
        self._socket.close()
        self._process.wait(TIMEOUT_SECONDS)

    def _call(self, method, **parameters):
        request = {"id": next(self._ids), "method": method, "params": parameters, **self._session}
        self._socket.sendall(json.dumps(request).encode() + b"\0")
        response = next(message for message in iter(self._receive, None) if message.get("id") == request["id"])
        if "error" in response:
            raise AssertionError(f"{method} failed: {response['error']}")
        return response["result"]

    def _receive(self):
        while b"\0" not in self._received:
            data = self._socket.recv(65_536)
            if not data:
                raise AssertionError("Chromium has exited. See chromium.log.")
            self._received += data
        message, self._received = self._received.split(b"\0", 1)
        return json.loads(message)
