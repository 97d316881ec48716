"""Continuous writes through the client Service, and the check that none of them is lost."""

import http.client
import itertools
import json
import os
import ssl
import subprocess
import threading
import time
from collections import Counter
from pathlib import Path

from kube import LOGS, WORK, Json, check, gamut, wait_until

TABLES = {"orders": "consensus", "carts": "leaderless"}
HTTP_WRITERS_PER_TABLE = 2
PAUSE_SECONDS = 0.05
REQUESTS_PER_CONNECTION = 40


def is_intact(item: Json) -> bool:
    """Each value is its key. A retried write to a leaderless table can leave siblings."""
    return {value.get("value") for value in item.get("siblings", [item])} == {item["key"]}


class Load:
    """Writes new keys over HTTP and the native protocol, and records every outcome.

    The HTTP writers reuse their connections and never retry, so a connection that a node closes
    without notice counts as an error. They reconnect regularly, so that they also use new pods.
    """

    def __init__(self, host: str, credentials: Path) -> None:
        self.host = host
        self.credentials = credentials
        self.lock = threading.Lock()
        self.acknowledged: dict[str, set[str]] = {table: set() for table in TABLES}
        self.counts: Counter[tuple[str, str]] = Counter()
        self.errors: list[str] = []
        self.stopping = threading.Event()
        java = [f"{os.environ['GAMUT_JDK']}/bin/java", f"@{WORK}/release/lib/jvm.options"]
        java += ["-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx256m"]
        java += ["-cp", f"{WORK}/release/lib/*", f"{WORK}/test/NativeLoad.java"]
        with (LOGS / "native-load.log").open("a") as log:
            self.java = subprocess.Popen(
                [*java, f"{host}:7400", credentials, "native-", *TABLES],
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=log,
                text=True,
            )
        self.threads = [threading.Thread(target=self.read_native, daemon=True)] + [
            threading.Thread(target=self.write_http, args=(table, f"http{i}-"), daemon=True)
            for table in TABLES
            for i in range(HTTP_WRITERS_PER_TABLE)
        ]
        for thread in self.threads:
            thread.start()

    def record(self, interface: str, table: str, key: str) -> None:
        with self.lock:
            self.acknowledged[table].add(key)
            self.counts[interface, table] += 1

    def record_error(self, interface: str, text: str) -> None:
        line = f"{time.strftime('%T')} {interface}: {text}"
        with self.lock, (LOGS / "client-errors.log").open("a") as log:
            self.errors.append(line)
            print(line, file=log)

    def read_native(self) -> None:
        assert self.java.stdout
        for line in self.java.stdout:
            if line.startswith("ok "):
                self.record("native", *line.split()[1:])
            else:
                self.record_error("native", line.strip())

    def write_http(self, table: str, prefix: str) -> None:
        headers = {"Authorization": f"Bearer {(self.credentials / 'token').read_text().strip()}"}
        connection = None
        for number in itertools.count():
            if self.stopping.wait(PAUSE_SECONDS):
                break
            key = f"{prefix}{number}"
            if connection is not None and number % REQUESTS_PER_CONNECTION == 0:
                connection.close()
            try:
                if connection is None or connection.sock is None:
                    trust = ssl.create_default_context(cafile=self.credentials / "ca.crt")
                    connection = http.client.HTTPSConnection(
                        self.host, 7401, timeout=20, context=trust
                    )
                connection.request("PUT", f"/v1/tables/{table}/items/{key}", key, headers)
                response = connection.getresponse()
                body = response.read().decode()
                if response.status in (200, 201, 204):
                    self.record("http", table, key)
                else:
                    self.record_error("http", f"{table} {key}: {response.status} {body.strip()}")
            except (OSError, http.client.HTTPException) as failure:
                self.record_error("http", f"{table} {key}: {failure!r}")
                connection = None

    def await_progress(self) -> None:
        """Waits for further writes to each table through each interface."""
        with self.lock:
            before = self.counts.copy()
        streams = list(itertools.product(("http", "native"), TABLES))
        wait_until(
            "all writers make progress",
            lambda: all(self.counts[each] >= before[each] + 20 for each in streams),
            seconds=120,
        )

    def take_errors(self) -> list[str]:
        """Returns the errors since the last call, once all writers are succeeding."""
        self.await_progress()
        with self.lock:
            errors, self.errors = self.errors, []
        return errors

    def check_no_errors(self) -> None:
        errors = self.take_errors()
        check(not errors, f"{len(errors)} client errors:\n" + "\n".join(errors[:20]))

    def check_nothing_lost(self) -> int:
        """Checks that all acknowledged writes are stored, and returns their number."""
        with self.lock:
            acknowledged = {table: set(keys) for table, keys in self.acknowledged.items()}
        for table, keys in acknowledged.items():
            server = f"{self.host}:7400"
            export = gamut("export", table, "--server", server, "--credentials", self.credentials)
            items = [json.loads(line) for line in export.splitlines()]
            lost = sorted(keys - {each["key"] for each in items if is_intact(each)})
            check(not lost, f"{len(lost)} acknowledged writes to {table} are lost: {lost[:20]}")
        return sum(map(len, acknowledged.values()))

    def stop(self) -> None:
        self.stopping.set()
        self.java.kill()
        self.java.wait()
        for thread in self.threads:
            thread.join(30)
