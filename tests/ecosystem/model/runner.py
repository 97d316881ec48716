"""Sends the calls of a sequence to a driver, and compares the responses with the model's."""

import json
import os
import select
import subprocess
import sys
from pathlib import Path

from testbed import kill

from .generator import TIMEOUT_MS
from .patterns import UNREPORTED, Bindings, Mismatch, require

RESPONSE_SECONDS = 180
DIFFERENCES_MAX = 20
# .ci/model builds the drivers in this directory.
BUILD = Path(os.environ["GAMUT_DRIVERS"])
JAVA = [
    BUILD / "java" / "jdk" / "bin" / "java",
    *("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "--enable-native-access=ALL-UNNAMED"),
    *("-Dgamut.testMode=true", f"-Djava.io.tmpdir={BUILD}/java"),
    *("-cp", f"{BUILD}/java/classes:{BUILD}/java/lib/*"),
]
COMMANDS = {
    "http": [sys.executable, "-m", "model.drivers.http_api"],
    "grpc": [sys.executable, "-m", "model.drivers.grpc_api"],
    "python": [sys.executable, "-m", "model.drivers.python_client", "blocking"],
    "asyncio": [sys.executable, "-m", "model.drivers.python_client", "asyncio"],
    "typescript": ["node", BUILD / "node" / "driver.mjs"],
    "go": [BUILD / "go" / "driver"],
    "java": [*JAVA, "dev.gamut.conformance.model.ModelDriver"],
    "cli": [sys.executable, "-m", "model.drivers.command_line", *JAVA, "CommandRunner"],
}


class Driver:
    """The process of one interface. `endpoint` returns the settings for a `connect` call."""

    def __init__(self, testbed, interface, endpoint):
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
        self._process = testbed.start(interface, COMMANDS[interface], **pipes)
        self._endpoint = endpoint

    def send(self, call):
        if call["op"] == "connect":
            call = call | self._endpoint(call)
        self._process.stdin.write(json.dumps(call).encode() + b"\n")
        self._process.stdin.flush()
        ready, _, _ = select.select([self._process.stdout], [], [], RESPONSE_SECONDS)
        line = ready and self._process.stdout.readline()
        assert line, f"the driver did not respond to {call!r:.1000}"
        return json.loads(line)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        kill(self._process)


def run(steps, driver, observer):
    """Returns descriptions of the first differences. Later ones may be caused by the first."""
    bindings, differences = Bindings(), []
    connect = {"op": "connect", "seed": 0, "timeout_ms": TIMEOUT_MS}
    observer.send(connect)
    for number, step in enumerate(steps):
        try:
            call = bindings.resolve(step.call)
        except KeyError:
            differences.append(f"call {number} needs a result that an earlier call did not return")
            break
        response = {"unsupported": True} if step.is_observer else driver.send(call)
        if "unsupported" in response:
            response = observer.send({name: call[name] for name in call.keys() - {"session"}})
        try:
            if call.get("complete"):
                require(UNREPORTED not in json.dumps(response), "a complete result", response)
            bindings.match(step.expected, response)
        except Mismatch as error:
            caller = " by the observer" if step.is_observer else ""
            detail = response.get("failure") or f"{error} {response.get('message', '')}"
            differences.append(f"call {number}{caller}: {json.dumps(call):.900}\n    {detail}")
            if len(differences) == DIFFERENCES_MAX:
                break
    # Reconnecting releases the locks of an incomplete sequence.
    driver.send(connect)
    observer.send(connect)
    return differences
