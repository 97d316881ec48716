"""The image without the chart: the manual's `docker run` commands and the Compose file.

No Docker engine runs here, so each container is a pod with the same arguments, variables and
mounts, and the image's health check is its readiness probe.
"""

import json
import os
import shutil
from pathlib import Path

from kube import (
    STATE,
    WORK,
    Json,
    apply,
    attempt,
    check,
    gamut,
    get,
    is_ready,
    kubectl,
    port_forward,
    run,
    step,
    use_namespace,
    wait_until,
    write_files,
)

USER = 10001


def image() -> Json:
    return json.loads((STATE / "gamut.json").read_text())["Docker"]["config"]


def new_volume(name: str, owner: int = USER) -> Path:
    """Docker gives a new volume the owner of the image's directory."""
    path = STATE / "volumes" / name
    path.mkdir()
    os.chown(path, owner, 0)
    return path


def start(name: str, mounts: dict[str, Path], pod: Json | None = None, **container: object) -> None:
    volumes = [{"hostPath": {"path": str(path)}} for path in mounts.values()] + [{"emptyDir": {}}]
    probe = {"exec": {"command": image()["Healthcheck"]["Test"][1:]}}
    defaults = {
        "name": "gamut",
        "image": "gamut",
        "imagePullPolicy": "Never",
        "securityContext": {"readOnlyRootFilesystem": True, "capabilities": {"drop": ["ALL"]}},
        "volumeMounts": [
            {"name": f"v{i}", "mountPath": path} for i, path in enumerate([*mounts, "/tmp"])
        ],
        "readinessProbe": {**probe, "periodSeconds": 1, "timeoutSeconds": 5},
    }
    spec = {
        "containers": [defaults | container],
        "volumes": [{"name": f"v{i}", **volume} for i, volume in enumerate(volumes)],
        "restartPolicy": "Never",
        "enableServiceLinks": False,
    }
    apply("Pod", name, {"container": name}, spec=spec | (pod or {}))


def await_healthy(name: str) -> None:
    def is_healthy() -> bool:
        pod = get("pod", name)
        check(pod["status"]["phase"] in ("Pending", "Running"), f"{name} has exited")
        return is_ready(pod)

    wait_until(f"{name} is healthy", is_healthy)


def run_single_node() -> None:
    step("run a single node, and replace its container")
    check(image()["User"] == f"{USER}:{USER}", f"the image's user is {image()['User']}")
    mounts = {"/data": new_volume("single")}
    start("first", mounts, args=["serve", "--single-node"])
    await_healthy("first")
    with port_forward("pod/first", 7400) as address:
        gamut("table", "create", "notes", "--replicas", 1, "--server", address)
        gamut("put", "notes", "first", "kept", "--server", address)
    kubectl("exec", "first", "--", "gamut", "status", "--server", "localhost:7400")
    kubectl("delete", "pod", "first")
    start("second", mounts, args=["serve", "--single-node"])
    await_healthy("second")
    with port_forward("pod/second", 7400) as address:
        check(gamut("get", "notes", "first", "--server", address).strip() == "kept", "data is lost")
    kubectl("delete", "pod", "second")


def run_configuration_file() -> None:
    step("run with node.json and TLS, as the image of 0.4.0 did, and upgrade its volume")
    address = get("node", "node")["status"]["addresses"][0]["address"]
    certificates = STATE / "certificates"
    gamut("cert", "create", "--nodes", address, "--out", certificates)
    tls = shutil.copytree(certificates / "n1", STATE / "volumes/tls")
    node = {"id": 1, "host": address, "framePort": 7500, "httpPort": 7600}
    settings = {"clusterId": "4f1d8a90c2b37e65", "nodeId": 1, "nodes": [node]}
    settings |= {"dataDirectory": "/var/lib/gamut/data", "tls": {"folder": "tls"}}
    config = write_files(STATE / "config", {"node.json": json.dumps(settings, indent=2)})
    volume = new_volume("legacy", owner=0)
    mounts = {"/etc/gamut/node.json": config / "node.json", "/etc/gamut/tls": tls}
    mounts["/var/lib/gamut"] = volume
    connection = ["--server", f"{address}:7500", "--credentials", certificates / "admin"]

    start("as-root", mounts, {"hostNetwork": True, "securityContext": {"runAsUser": 0}})
    await_healthy("as-root")
    gamut("table", "create", "notes", "--replicas", 1, *connection)
    gamut("put", "notes", "first", "kept", *connection)
    kubectl("delete", "pod", "as-root")

    run("chown", "-R", f"{USER}:{USER}", tls)
    start("not-upgraded", mounts, {"hostNetwork": True})
    wait_until("the node exits", lambda: get("pod", "not-upgraded")["status"]["phase"] == "Failed")
    log = kubectl("logs", "not-upgraded")
    check("/var/lib/gamut/data" in log.splitlines()[-1], f"the error names no directory:\n{log}")
    print(log.splitlines()[-1])

    run("chown", "-R", f"{USER}:{USER}", volume)
    start("upgraded", mounts, {"hostNetwork": True})
    await_healthy("upgraded")
    check(gamut("get", "notes", "first", *connection).strip() == "kept", "data is lost")
    kubectl("delete", "pod", "upgraded")


def run_compose() -> None:
    step("run the services of the Compose file")
    file = WORK / "deploy/compose/compose.yaml"
    model = json.loads(run("docker-compose", "-f", file, "config", "--format", "json"))
    for number, (name, service) in enumerate(model["services"].items()):
        selector = {"container": name}
        headless = {"clusterIP": "None", "publishNotReadyAddresses": True, "selector": selector}
        apply("Service", name, spec=headless)
        mounts = {each["target"]: new_volume(each["source"]) for each in service["volumes"]}
        variables = [{"name": key, "value": value} for key, value in service["environment"].items()]
        start(name, mounts, args=service["command"], env=variables)
        if number == 0:
            check_unhealthy(name)
    for name in model["services"]:
        await_healthy(name)
    with port_forward(f"pod/{name}", 7400) as address:
        gamut("table", "create", "notes", "--replicas", 3, "--server", address)
        gamut("put", "notes", "first", "kept", "--server", address)


def check_unhealthy(name: str) -> None:
    """A node that waits for its seeds is alive, but its health check must fail."""

    def reports_503() -> bool:
        command = image()["Healthcheck"]["Test"][1:]
        code, output, _ = attempt("kubectl", "exec", name, "--", *command)
        check(code != 0, "a node without a cluster is healthy")
        return " 503" in output

    wait_until("the health check reports 503", reports_503, seconds=120)


def run_image() -> None:
    use_namespace("image", "privileged")
    run_single_node()
    run_configuration_file()
    run_compose()
