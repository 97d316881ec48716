"""Two local clusters and a Prometheus server that scrapes them, all on loopback."""

import json
import random
import socket
import subprocess
import time
import urllib.error
import urllib.parse
import urllib.request
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
RULES = ROOT / "deploy/monitoring/alerts.yaml"
PORTS = 41
HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def run(*command: str | Path, stdin: str = "") -> subprocess.CompletedProcess[str]:
    """Runs a command, and returns its standard output and error together in `stdout`."""
    output = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    return subprocess.run(command, input=stdin, text=True, timeout=180, **output)


def require(problems: list[str]) -> None:
    if problems:
        raise SystemExit("\n".join(problems))


def wait_for(check: Callable[[], list[str]], seconds: int = 60) -> None:
    """Repeats a check until it reports no problems, and exits with them after the time limit."""
    deadline = time.monotonic() + seconds
    while (problems := check()) and time.monotonic() < deadline:
        time.sleep(1)
    require(problems)


def free_ports() -> int:
    """Returns the first of PORTS consecutive unused ports."""
    for _ in range(100):
        first = random.randrange(10_000, 29_000)
        try:
            for port in range(first, first + PORTS):
                socket.create_server(("127.0.0.1", port)).close()
            return first
        except OSError:
            continue
    raise SystemExit("no free ports were found")


def stop(process: subprocess.Popen[bytes]) -> None:
    process.kill()
    process.wait()


class Testbed:
    """The cluster `shop` has three nodes, a workload and a backup; `idle` has one empty node.

    Both are in one job, with the target labels of a ServiceMonitor. The target of `idle` also has
    a `cluster` label, which hides the one that the node exports.
    """

    def __init__(self, work: Path, cleanup: ExitStack) -> None:
        self.work = work
        self.cleanup = cleanup
        self.port = free_ports()
        self.shop = [f"127.0.0.1:{self.port + offset}" for offset in (1, 3, 5)]
        self.idle = f"127.0.0.1:{self.port + 21}"
        self.prometheus = f"127.0.0.1:{self.port + 40}"

    def start(self) -> None:
        for name, nodes, port in (("shop", 3, self.port), ("idle", 1, self.port + 20)):
            self.cleanup.callback(run, ROOT / "gamut", "down", "--data", self.work / name)
            self.gamut(name, "up", f"--nodes={nodes}", f"--port={port}", "--loops=1")
        self.start_prometheus()
        self.start_workload()
        self.gamut("shop", "backup", str(self.work / "backup"))

    def gamut(self, cluster: str, *arguments: str) -> None:
        result = run(ROOT / "gamut", *arguments, "--data", self.work / cluster)
        require([f"gamut {arguments[0]} failed: {result.stdout}"] if result.returncode else [])

    def start_workload(self) -> None:
        out = ROOT / "target/gamut"
        java = Path((out / "jdk").read_text().strip()) / "bin/java"
        lib = out / (out / "current").read_text().strip() / "lib"
        options = [f"@{lib}/jvm.options", "-XX:TieredStopAtLevel=1", "-cp", f"{lib}/*"]
        source = Path(__file__).with_name("Workload.java")
        self.workload = subprocess.Popen(
            [java, *options, source, f"127.0.0.1:{self.port}"],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
        )
        self.cleanup.callback(stop, self.workload)
        assert self.workload.stdout
        require([] if b"ready\n" in self.workload.stdout else ["the workload did not start"])

    def start_prometheus(self) -> None:
        def target(address: str, namespace: str, ordinal: int, **more: str) -> dict[str, Any]:
            labels = {"namespace": namespace, "pod": f"gamut-{ordinal}", "service": "gamut"}
            labels |= {"endpoint": "http", "container": "gamut"}
            return {"targets": [address], "labels": labels | more}

        targets = [target(address, "shop", ordinal) for ordinal, address in enumerate(self.shop)]
        targets.append(target(self.idle, "idle", 0, cluster="west"))
        config = {
            "global": {"scrape_interval": "2s", "evaluation_interval": "2s"},
            "rule_files": [str(RULES)],
            "scrape_configs": [{"job_name": "gamut", "static_configs": targets}],
        }
        (self.work / "prometheus.yml").write_text(json.dumps(config))
        command = [
            "prometheus",
            f"--config.file={self.work}/prometheus.yml",
            f"--storage.tsdb.path={self.work}/tsdb",
            f"--web.listen-address={self.prometheus}",
            "--log.level=error",
        ]
        self.cleanup.callback(stop, subprocess.Popen(command))

    def api(self, path: str, parameters: dict[str, str] | None = None) -> Any:
        url = f"http://{self.prometheus}/api/v1/{path}?{urllib.parse.urlencode(parameters or {})}"
        try:
            with HTTP.open(url, timeout=30) as response:
                return json.load(response)["data"]
        except urllib.error.HTTPError as error:
            raise SystemExit(f"Prometheus rejected {parameters}: {error.read()!r}") from error

    def query(self, expression: str) -> list[dict[str, Any]]:
        return self.api("query", {"query": expression})["result"]

    def series(self, selector: str) -> list[dict[str, str]]:
        return self.api("series", {"match[]": selector})

    def rules(self) -> list[dict[str, Any]]:
        return [rule for group in self.api("rules")["groups"] for rule in group["rules"]]

    def metrics_page(self, address: str) -> str:
        with HTTP.open(f"http://{address}/metrics", timeout=30) as response:
            return response.read().decode()
