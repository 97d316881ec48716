"""Commands and waits that the scenarios share. Every one has a time limit."""

import base64
import json
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

WORK = Path(__file__).resolve().parent.parent
GAMUT = WORK / "release/bin/gamut"
STATE = WORK / "state"
LOGS = STATE / "logs"
STARTED = time.monotonic()

Json = dict[str, Any]


class Failure(Exception):
    """A check has failed."""


def check(condition: object, message: str) -> None:
    if not condition:
        raise Failure(message)


def step(text: str) -> None:
    print(f"== {text} ({time.monotonic() - STARTED:.0f} s)")


def attempt(*command: object, stdin: str = "", seconds: int = 660) -> tuple[int, str, str]:
    """Runs a command, and returns its exit code, output and error output."""
    words = [str(word) for word in command]
    done = subprocess.run(words, input=stdin, capture_output=True, text=True, timeout=seconds)
    return done.returncode, done.stdout, done.stderr


def run(*command: object, stdin: str = "") -> str:
    """Runs a command that must succeed, and returns its output."""
    code, output, errors = attempt(*command, stdin=stdin)
    check(code == 0, f"{' '.join(map(str, command))} exited with {code}:\n{output}{errors}")
    return output


def kubectl(*arguments: object) -> str:
    return run("kubectl", *arguments)


def gamut(*arguments: object) -> str:
    return run(GAMUT, *arguments)


def get(*arguments: str) -> Json:
    """Returns an object or a list of objects; an empty dictionary if it does not exist."""
    return json.loads(kubectl("get", *arguments, "--ignore-not-found", "-o", "json") or "{}")


def apply(kind: str, name: str, labels: Json | None = None, **fields: object) -> None:
    metadata = {"name": name, "labels": labels or {}}
    manifest = {"apiVersion": "v1", "kind": kind, "metadata": metadata, **fields}
    run("kubectl", "apply", "-f", "-", stdin=json.dumps(manifest))


def wait_until(what: str, condition: Callable[[], object], seconds: int = 300) -> None:
    deadline = time.monotonic() + seconds
    while not condition():
        check(time.monotonic() < deadline, f"timed out after {seconds} s waiting until {what}")
        time.sleep(1)


def is_ready(pod: Json) -> bool:
    conditions = pod.get("status", {}).get("conditions", [])
    ready = any(each["type"] == "Ready" and each["status"] == "True" for each in conditions)
    return ready and "deletionTimestamp" not in pod["metadata"]


def use_namespace(name: str, security: str) -> None:
    """Creates a namespace that enforces a Pod Security Standard, and makes it the default."""
    apply("Namespace", name, {"pod-security.kubernetes.io/enforce": security})
    kubectl("config", "set-context", "--current", "--namespace", name)
    wait_until("pods can be created", lambda: get("serviceaccount", "default"))


def create_volumes(count: int) -> None:
    """Creates empty volumes that look like new ext4 file systems."""
    first = len(list((STATE / "volumes").iterdir()))
    for number in range(first, first + count):
        path = STATE / f"volumes/volume-{number}"
        (path / "lost+found").mkdir(mode=0o700, parents=True)
        on_node = {"key": "kubernetes.io/hostname", "operator": "In", "values": ["node"]}
        spec = {
            "capacity": {"storage": "20Gi"},
            "accessModes": ["ReadWriteOnce"],
            "local": {"path": str(path)},
            "nodeAffinity": {"required": {"nodeSelectorTerms": [{"matchExpressions": [on_node]}]}},
        }
        apply("PersistentVolume", path.name, spec=spec)


def read_secret(name: str) -> dict[str, str]:
    data = get("secret", name)["data"]
    return {key: base64.b64decode(value).decode() for key, value in data.items()}


def write_files(directory: Path, files: dict[str, str]) -> Path:
    """Replaces each file atomically, because clients read their credentials while they run."""
    directory.mkdir(exist_ok=True)
    for name, text in files.items():
        (directory / ".new").write_text(text)
        (directory / ".new").rename(directory / name)
    return directory


@contextmanager
def port_forward(target: str, port: int) -> Iterator[str]:
    """Forwards a free local port, and yields its address."""
    command = ["timeout", "300", "kubectl", "port-forward", target, f":{port}"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
        try:
            assert process.stdout
            line = process.stdout.readline()
            check(line.startswith("Forwarding from"), f"cannot forward {target}: {line}")
            yield f"localhost:{line.split()[2].rsplit(':', 1)[1]}"
        finally:
            process.terminate()
