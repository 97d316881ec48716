"""A Helm release of the chart, as its operator sees it."""

import json
import socket
import ssl
from pathlib import Path

from kube import (
    STATE,
    WORK,
    Json,
    attempt,
    check,
    gamut,
    get,
    is_ready,
    read_secret,
    run,
    wait_until,
    write_files,
)

CHART = WORK / "deploy/helm/gamut"
UPGRADE = ("helm", "upgrade", "gamut", CHART, "--reuse-values", "--timeout", "10m")


class Release:
    """The release `gamut` in the current namespace."""

    def __init__(self, namespace: str, *options: str) -> None:
        self.host = f"gamut.{namespace}.svc.cluster.local"
        self.admin: Path | None = None
        run("helm", "install", "gamut", CHART, *options)
        self.await_pods()

    def fetch_credentials(self, secret: str) -> None:
        self.admin = write_files(STATE / secret, read_secret(secret))

    def command(self, *arguments: object, server: str = "") -> str:
        """Runs `gamut` as the administrator, by default through the client Service."""
        credentials = ["--credentials", self.admin] if self.admin else []
        return gamut(*arguments, "--server", server or f"{self.host}:7400", *credentials)

    def upgrade(self, *options: str) -> None:
        run(*UPGRADE, *options)
        self.await_pods()

    def upgrade_is_rejected(self, reason: str, *options: str) -> None:
        self.is_rejected(reason, *UPGRADE, *options)

    def is_rejected(self, reason: str, *command: object) -> None:
        """Checks that a Helm command fails, explains why, and leaves the StatefulSet as it is."""
        before = get("statefulset", "gamut")["spec"]
        code, output, errors = attempt(*command)
        check(code != 0, f"{command} succeeded")
        check(reason in output + errors, f"{command} did not print {reason!r}:\n{output}{errors}")
        check(get("statefulset", "gamut")["spec"] == before, f"{command} changed the StatefulSet")

    def revision(self) -> int:
        return json.loads(run("helm", "status", "gamut", "-o", "json"))["version"]

    def pods(self) -> dict[str, Json]:
        items = get("pods", "-l", "app.kubernetes.io/component=node").get("items", [])
        return {pod["metadata"]["name"]: pod for pod in items}

    def await_pods(self) -> None:
        """Waits until exactly the desired pods exist, and all are up to date and available."""

        def is_complete() -> bool:
            sets = get("statefulset", "gamut")
            status, wanted = sets["status"], sets["spec"]["replicas"]
            counts = ("replicas", "updatedReplicas", "availableReplicas")
            return (
                status.get("observedGeneration") == sets["metadata"]["generation"]
                and all(status.get(count) == wanted for count in counts)
                and [is_ready(pod) for pod in self.pods().values()] == [True] * wanted
            )

        wait_until("all pods are available", is_complete, seconds=600)
        for name, pod in self.pods().items():
            restarts = pod["status"]["containerStatuses"][0]["restartCount"]
            check(restarts == 0, f"the container of {name} has exited {restarts} times")

    def members(self) -> dict[str, Json]:
        """Returns the cluster's members by the names of their pods."""
        nodes = json.loads(self.command("status", "-o", "json"))["nodes"]
        return {node["address"].split(".")[0]: node for node in nodes}

    def await_healthy(self, count: int) -> dict[str, str]:
        """Waits until the members are the first pods and are settled; returns their IDs."""

        def is_healthy() -> bool:
            status = json.loads(self.command("status", "-o", "json"))
            states = [(node["state"], node.get("membership")) for node in status["nodes"]]
            settled = states == [("serving", "active")] * count
            return settled and status["health"]["state"] == "healthy"

        wait_until(f"{count} members are healthy", is_healthy)
        ids = {pod: node["name"] for pod, node in self.members().items()}
        check(set(ids) == {f"gamut-{i}" for i in range(count)}, f"the members are {ids}")
        return ids

    def await_certificate(self, secret: str) -> None:
        """Waits until every node has the Secret's CAs and presents its certificate."""
        files = read_secret(secret)
        expected = ssl.PEM_cert_to_DER_cert(files["tls.crt"])
        trust = ssl.create_default_context(cadata=files["ca.crt"])

        def presents(pod: Json) -> bool:
            with socket.create_connection((pod["status"]["podIP"], 7401), timeout=10) as plain:
                try:
                    with trust.wrap_socket(plain, server_hostname=self.host) as secure:
                        return secure.getpeercert(binary_form=True) == expected
                except ssl.SSLCertVerificationError:
                    return False

        wait_until("all nodes have reloaded", lambda: all(map(presents, self.pods().values())))
