"""Runs a client in its own process, and sends it operations as JSON lines.

A request has `id`, `op` and the operation's arguments; a key is a pair of hexadecimal strings. The
response has `id` and `outcome`: `ok` with `result`, or `rejected` or `unknown` with `code`.
Requests run concurrently. `drivers/python.py` shows all operations.
"""

import itertools
import json
import os
import subprocess
import sys
import threading
from concurrent.futures import Future
from pathlib import Path

from testbed import expect, kill

CLIENTS = ["python", "python-async", "typescript", "go", "java"]


def command(client):
    """Returns the command of a driver. `.ci/clients` installs the drivers in GAMUT_DRIVERS."""
    installed = Path(os.environ["GAMUT_DRIVERS"])
    if client.startswith("python"):
        return [sys.executable, Path(__file__).parent / "drivers" / "python.py", client]
    if client == "java":
        java = [Path(os.environ["GAMUT_JAVA21_HOME"]) / "bin" / "java", "-XX:+UseSerialGC"]
        return [*java, "-cp", f"{installed}/java/*", "dev.gamut.conformance.JavaDriver"]
    return (
        ["node", installed / "node" / "driver.mjs"]
        if client == "typescript"
        else [installed / "go" / "driver"]
    )


def key(partition, sort=b""):
    return [(part.encode() if isinstance(part, str) else part).hex() for part in (partition, sort)]


class Driver:
    def __init__(self, testbed, client, addresses, credentials=None, timeout_ms=10000):
        self.client = client
        settings = {
            "addresses": addresses,
            "nodes": testbed.native,
            "credentials": str(credentials or testbed.credentials),
            "timeoutMs": timeout_ms,
        }
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
        self.process = testbed.start(client, [*command(client), json.dumps(settings)], **pipes)
        self._ids = itertools.count()
        self._pending = {}
        self._lock = threading.Lock()
        threading.Thread(target=self._read, daemon=True).start()

    def _read(self):
        for line in self.process.stdout:
            response = json.loads(line)
            self._pending.pop(response["id"]).set_result(response)
        for future in list(self._pending.values()):
            future.set_exception(AssertionError(f"the {self.client} driver has exited"))

    def submit(self, op, **arguments):
        if isinstance(arguments.get("key"), str):
            arguments["key"] = key(arguments["key"])
        future = Future()
        with self._lock:
            number = next(self._ids)
            self._pending[number] = future
            self.process.stdin.write(json.dumps({"id": number, "op": op, **arguments}) + "\n")
            self.process.stdin.flush()
        return future

    def call(self, op, **arguments):
        response = self.submit(op, **arguments).result(180)
        assert response["outcome"] in ("ok", "rejected", "unknown"), f"{self.client}: {response}"
        return response

    def ok(self, op, **arguments):
        response = self.call(op, **arguments)
        assert response["outcome"] == "ok", f"{self.client} {op} {arguments!r:.300}: {response}"
        return response.get("result")

    def rejected(self, code, op, **arguments):
        response = self.call(op, **arguments)
        expect((response["outcome"], response.get("code")), ("rejected", code), str(response))

    def __enter__(self):
        return self

    def __exit__(self, *_):
        kill(self.process)
