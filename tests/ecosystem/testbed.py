"""A cluster and other processes, on loopback and in a temporary directory."""

import json
import os
import random
import signal
import socket
import subprocess
import tempfile
import time
from contextlib import ExitStack
from pathlib import Path

HOME = Path(__file__).resolve().parents[2]


def step(text):
    print(f"{time.strftime('%T')} {text}", flush=True)


def expect(actual, expected, what):
    assert actual == expected, f"{what}: expected {expected!r:.600}, got {actual!r:.600}"


def wait_for(what, condition, seconds=120):
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        assert time.monotonic() < deadline, f"timed out waiting for {what}"
        time.sleep(0.25)
    return result


def free_ports(count):
    """Returns the first of several consecutive ports below the ephemeral range."""
    while True:
        first = random.randrange(10000, 30000)
        try:
            with ExitStack() as sockets:
                for port in range(first, first + count):
                    sockets.enter_context(socket.create_server(("127.0.0.1", port)))
            return first
        except OSError:
            continue


class Testbed:
    """Stops everything that it started. After a failure, it prints the end of each log."""

    def __init__(self, nodes=3, is_secure=True):
        self._nodes = nodes
        self._is_secure = is_secure

    def __enter__(self):
        self._cleanup = ExitStack()
        signal.signal(signal.SIGTERM, signal.default_int_handler)
        self.directory = Path(self._cleanup.enter_context(tempfile.TemporaryDirectory("-gamut")))
        self._processes = []
        port = free_ports(16)
        self.native = [f"localhost:{port + 2 * i}" for i in range(self._nodes)]
        self.http = [f"localhost:{port + 2 * i + 1}" for i in range(self._nodes)]
        self.redis = [f"localhost:{port + 10 + i}" for i in range(self._nodes)]
        self.credentials = self.directory / "app" if self._is_secure else None
        try:
            self._cleanup.callback(self.gamut, "down", check=False)
            self.gamut(
                "up", "--nodes", self._nodes, "--port", port, *["--secure"] * self._is_secure
            )
            if self._is_secure:
                self.gamut("user", "create", "app", "--admin", "*", "--save", self.credentials)
        except BaseException:
            self._cleanup.close()
            raise
        return self

    def __exit__(self, error, *_):
        for process in self._processes:
            kill(process)
        for log in sorted(self.directory.glob("*.log")) if error else []:
            print(f"--- {log.name}", *log.read_text().splitlines()[-40:], sep="\n")
        self._cleanup.close()

    def gamut(self, *arguments, check=True):
        command = [os.environ.get("GAMUT_COMMAND", HOME / "gamut"), *map(str, arguments)]
        environment = {"GAMUT_DATA": str(self.directory / "cluster"), "GAMUT_SKIP_TRAINING": "1"}
        result = subprocess.run(
            command, env=os.environ | environment, capture_output=True, text=True, timeout=600
        )
        assert not check or result.returncode == 0, f"{command}:\n{result.stdout}{result.stderr}"
        return result

    def check_history(self, name, events, *options):
        """Passes a history to the checker, which must accept it."""
        file = self.directory / f"{name}.jsonl"
        file.write_text("".join(json.dumps(event) + "\n" for event in events))
        self.gamut("check", "--limit", 120, *options, file)

    def start(self, name, command, environment=None, **streams):
        with (self.directory / f"{name}.log").open("a") as log:
            process = subprocess.Popen(
                list(map(str, command)),
                env=os.environ | (environment or {}),
                start_new_session=True,
                **{"stdin": subprocess.DEVNULL, "stdout": log, "stderr": log, **streams},
            )
        self._processes.append(process)
        return process


def kill(process):
    """Sends SIGKILL to a process of the testbed and its children."""
    if process.poll() is None:
        os.killpg(process.pid, signal.SIGKILL)
        process.wait()
