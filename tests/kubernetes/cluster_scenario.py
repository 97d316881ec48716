"""The life of a three-node cluster with TLS, under continuous load."""

import json
import os
import signal
from collections.abc import Callable
from pathlib import Path

from kube import (
    GAMUT,
    STATE,
    Failure,
    check,
    create_volumes,
    get,
    is_ready,
    kubectl,
    port_forward,
    read_secret,
    run,
    step,
    use_namespace,
    wait_until,
    write_files,
)
from load import TABLES, Load
from release import Release


def must_fail(reason: str, action: Callable[[], object]) -> None:
    try:
        action()
    except Failure as failure:
        check(reason in str(failure), f"the check failed for another reason: {failure}")
        print(f"detected: {str(failure).splitlines()[0]}")
    else:
        raise Failure(f"an injected fault did not cause {reason!r}")


class ClusterScenario:
    def __init__(self) -> None:
        step("install three nodes with TLS")
        use_namespace("cluster", "restricted")
        create_volumes(4)
        self.release = Release("cluster", "--set", "replicas=3", "--set", "tls.enabled=true")
        self.release.fetch_credentials("gamut-admin")
        self.ids = self.release.await_healthy(3)
        sites = [node.get("site") for node in self.release.members().values()]
        check(sites == ["zone-a"] * 3, f"the sites are {sites}")
        for table, strategy in TABLES.items():
            self.release.command("table", "create", table, "--strategy", strategy)
        self.user = STATE / "shop"
        tables = ",".join(TABLES)
        self.release.command("user", "create", "shop", "--write", tables, "--save", self.user)
        self.revision_with_3 = 0
        self.load = Load(self.release.host, self.user)

    def run(self) -> None:
        steps = [
            ("forward a port", self.forward_port),
            ("restart every pod", self.restart_pods),
            ("scale from 3 to 4", self.scale_up),
            ("reject changes that cannot work", self.reject_changes),
            ("scale from 4 to 3", self.scale_down),
            ("scale from 3 to 4 on the retained volume", self.scale_up),
            ("remove a pod with kubectl, and fail to drain it", self.scale_with_kubectl),
            ("delete a volume", self.delete_volume),
            ("renew the certificates", self.renew_certificates),
            ("roll back to 3 replicas", self.roll_back),
            ("rotate the CA", self.rotate_ca),
            ("inject a fault: kill all nodes", self.kill_nodes),
        ]
        disturbed = []
        try:
            self.load.check_no_errors()
            for name, action in steps:
                step(name)
                action()
                try:
                    self.load.check_no_errors()
                except Failure as failure:
                    print(failure)
                    disturbed.append(name)
                print(f"{self.load.check_nothing_lost()} acknowledged writes are stored")
            step("inject a fault: delete an acknowledged item")
            self.release.command("delete", "orders", min(self.load.acknowledged["orders"]))
            must_fail("1 acknowledged writes to orders are lost", self.load.check_nothing_lost)
        finally:
            self.load.stop()
        check(not disturbed, f"clients saw errors in these steps: {'; '.join(disturbed)}")

    def pod_uids(self) -> set[str]:
        return {pod["metadata"]["uid"] for pod in self.release.pods().values()}

    def check_same_members(self) -> None:
        ids = self.release.await_healthy(len(self.ids))
        check(ids == self.ids, f"the members changed from {self.ids} to {ids}")

    def forward_port(self) -> None:
        """The command has no DNS here, as on a workstation outside the cluster."""
        no_dns = write_files(STATE / "no-dns", {"resolv.conf": "nameserver 127.0.0.1\n"})
        hide_dns = f'mount --bind {no_dns}/resolv.conf /etc/resolv.conf && exec "$@"'
        outside = ["unshare", "--mount", "sh", "-c", hide_dns, "-", GAMUT]
        with port_forward("service/gamut", 7400) as address:
            connection = ["--server", address, "--credentials", self.release.admin]
            for key in "abcdef":
                run(*outside, "put", "orders", key, key, *connection)
            check(run(*outside, "get", "orders", "f", *connection).strip() == "f", "wrong value")
            status = run(*outside, "status", *connection)
            check("healthy" in status.splitlines()[0], f"through a forwarded port:\n{status}")

    def restart_pods(self) -> None:
        before = self.pod_uids()
        self.release.upgrade("--set", "memory=600")
        check(not before & self.pod_uids(), "a pod was not restarted")
        self.check_same_members()

    def scale_up(self) -> None:
        before = self.pod_uids()
        self.release.upgrade("--set", "replicas=4")
        check(before < self.pod_uids(), "scaling restarted a pod")
        self.ids = self.release.await_healthy(4)
        check(self.release.members()["gamut-3"]["replicas"] > 1, "the new node has no replicas")

    def reject_changes(self) -> None:
        release = self.release
        release.upgrade_is_rejected("cannot become a single node", "--set", "replicas=1")
        release.upgrade_is_rejected("installed with tls.enabled=true", "--set", "tls.enabled=false")
        release.upgrade_is_rejected("cannot change", "--set", "replicas=3,persistence.size=1Gi")
        release.command("table", "create", "wide", "--replicas", 4, "--partitions", 1)
        release.upgrade_is_rejected("No node was removed", "--set", "replicas=3")
        release.command("table", "drop", "wide")
        self.check_same_members()

    def scale_down(self) -> None:
        """A table without replication shows that the data is moved, and not merely rebuilt."""
        release = self.release
        release.command("table", "create", "single", "--replicas", 1, "--partitions", 8)
        items = "".join(json.dumps({"id": f"k{i}"}) + "\n" for i in range(200))
        write_files(STATE / "import", {"single.jsonl": items})
        release.command("import", "single", STATE / "import/single.jsonl", "--key", "id")
        status = json.loads(release.command("status", "single", "-o", "json"))
        leaders = [partition["leader"] for partition in status["tables"][0]["partitionList"]]
        check(self.ids["gamut-3"] in leaders, f"the leaving node has no partition: {leaders}")
        release.upgrade("--set", "replicas=3")
        self.ids = release.await_healthy(3)
        check(get("pvc", "data-gamut-3"), "the claim was deleted")
        check(len(release.command("export", "single").splitlines()) == 200, "items are lost")
        release.command("table", "drop", "single")
        self.revision_with_3 = release.revision()

    def scale_with_kubectl(self) -> None:
        """The failed upgrade leaves the member draining, as an interrupted one does."""
        release = self.release
        kubectl("scale", "statefulset/gamut", "--replicas", 3)
        release.await_pods()
        options = ["--force-conflicts", "--set", "replicas=3,scaleDown.stallSeconds=10"]
        release.upgrade_is_rejected("No node was removed", *options)
        check(release.members()["gamut-3"]["membership"] == "draining", "no drain was started")
        release.upgrade("--force-conflicts", "--set", "replicas=4")
        self.check_same_members()

    def delete_volume(self) -> None:
        volume = get("pvc", "data-gamut-0")["spec"]["volumeName"]
        kubectl("delete", "pvc", "data-gamut-0", "--wait=false")
        kubectl("delete", "pod", "gamut-0")
        # The new pod is pending until a volume is available.
        self.release.upgrade_is_rejected("gamut-0 is not serving", "--set", "memory=700")
        create_volumes(1)
        self.release.await_pods()
        check(get("pvc", "data-gamut-0")["spec"]["volumeName"] != volume, "the volume was reused")
        self.check_same_members()

    def renew_certificates(self) -> None:
        before, pods = read_secret("gamut-tls"), self.pod_uids()
        self.release.upgrade()
        after = read_secret("gamut-tls")
        check(after["ca.crt"] == before["ca.crt"], "the upgrade replaced the CA")
        check(after["tls.key"] != before["tls.key"], "the upgrade kept the key")
        self.release.await_certificate("gamut-tls")
        check(self.pod_uids() == pods, "the renewal restarted a pod")

    def roll_back(self) -> None:
        run("helm", "rollback", "gamut", self.revision_with_3)
        self.release.await_pods()
        self.ids = self.release.await_healthy(3)

    def rotate_ca(self) -> None:
        """Follows the manual. The restart at the end makes all connections use the new CA."""
        release = self.release
        old = read_secret("gamut-ca")["tls.crt"]
        key, certificate = STATE / "new-ca.key", STATE / "new-ca.crt"
        request = "openssl req -x509 -newkey rsa:2048 -nodes -days 3650 -subj /CN=gamut:ca"
        request += " -addext keyUsage=critical,keyCertSign,cRLSign"
        run(*request.split(), "-keyout", key, "-out", certificate)
        write_files(self.user, {"ca.crt": old + certificate.read_text()})

        def upgrade(*options: str) -> None:
            release.upgrade(*options)
            release.await_certificate("gamut-tls")
            release.fetch_credentials("gamut-admin")

        upgrade("--set-file", f"tls.extraCas={self.user / 'ca.crt'}")
        create = ["create", "secret", "tls", "gamut-ca", "--cert", certificate, "--key", key]
        secret = kubectl(*create, "--dry-run=client", "-o", "yaml")
        run("kubectl", "apply", "-f", "-", stdin=secret)
        upgrade()
        upgrade("--set", "tls.extraCas=")
        check(old.strip() not in read_secret("gamut-tls")["ca.crt"], "the old CA is still trusted")
        write_files(self.user, {"ca.crt": certificate.read_text()})
        kubectl("rollout", "restart", "statefulset/gamut")
        release.await_pods()
        self.check_same_members()

    def kill_nodes(self) -> None:
        """Shows that the load detects a restart that is not graceful."""
        for pod in self.release.pods().values():
            container = pod["status"]["containerStatuses"][0]["containerID"].split("//")[1]
            bundle = Path("/run/containerd/io.containerd.runtime.v2.task/k8s.io", container)
            os.kill(int((bundle / "init.pid").read_text()), signal.SIGKILL)

        def has_restarted() -> bool:
            return all(
                is_ready(pod) and pod["status"]["containerStatuses"][0]["restartCount"]
                for pod in self.release.pods().values()
            )

        wait_until("the nodes have restarted", has_restarted)
        must_fail("client errors", self.load.check_no_errors)
        self.check_same_members()


def run_cluster() -> None:
    ClusterScenario().run()
