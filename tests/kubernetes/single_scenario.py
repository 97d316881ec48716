"""A release that starts as one node with the operator's own certificates, and grows to three."""

from kube import (
    STATE,
    check,
    create_volumes,
    get,
    kubectl,
    run,
    step,
    use_namespace,
    wait_until,
    write_files,
)
from release import CHART, Release


def create_secrets() -> None:
    """Creates the Secrets that the chart's Certificates request from cert-manager."""
    directory = write_files(STATE / "issuer", {})
    request = ["openssl", "req", "-x509", "-new", "-days", "2"]
    hosts = ["*.gamut-nodes.single.svc.cluster.local", "gamut.single.svc.cluster.local"]
    names = {
        "ca": None,
        "node": ("URI:gamut:node,DNS:" + ",DNS:".join(hosts), "serverAuth,clientAuth"),
        "admin": ("URI:gamut:admin", "clientAuth"),
    }
    for name, attributes in names.items():
        key, certificate = directory / f"{name}.key", directory / f"{name}.crt"
        run("openssl", "ecparam", "-genkey", "-name", "prime256v1", "-noout", "-out", key)
        options = ["-subj", f"/CN={name}", "-key", key, "-out", certificate]
        if attributes is None:
            run(*request, *options, "-addext", "keyUsage=critical,keyCertSign,cRLSign")
            continue
        options += ["-CA", directory / "ca.crt", "-CAkey", directory / "ca.key"]
        options += ["-addext", f"subjectAltName={attributes[0]}"]
        options += ["-addext", f"extendedKeyUsage={attributes[1]}"]
        options += ["-addext", "keyUsage=critical,digitalSignature"]
        run(*request, *options, "-addext", "basicConstraints=critical,CA:FALSE")
        files = [f"ca.crt={directory}/ca.crt", f"tls.crt={certificate}", f"tls.key={key}"]
        kubectl("create", "secret", "generic", f"own-{name}", *(f"--from-file={f}" for f in files))


def is_pending(pod: str) -> bool:
    return get("pod", pod).get("status", {}).get("phase") == "Pending"


def run_single() -> None:
    step("install one node with existing Secrets")
    use_namespace("single", "restricted")
    create_volumes(5)
    create_secrets()
    secrets = "tls.enabled=true,tls.existingSecret=own-node,tls.existingAdminSecret=own-admin"
    options = ["--set", secrets, "--set", "memory=500,readinessDelaySeconds=0"]
    options += ["--set", "redis.enabled=true"]
    release = Release("single", *options, "--set", "replicas=1")
    release.fetch_credentials("own-admin")
    release.command("table", "create", "notes", "--replicas", 1)
    release.command("put", "notes", "first", "kept")

    step("repair a release whose node cannot start")
    run("helm", "upgrade", "gamut", CHART, "--reuse-values", "--set", "resources.requests.cpu=999")
    wait_until("the pod is pending", lambda: is_pending("gamut-0"))
    run("helm", "rollback", "gamut", 1)
    # A StatefulSet does not replace a pod that has never been ready.
    kubectl("delete", "pod", "gamut-0", "--ignore-not-found")
    release.await_pods()

    step("grow from 1 to 3")
    release.upgrade("--set", "replicas=3")
    release.await_healthy(3)
    release.command("table", "alter", "notes", "--replicas", 3)
    deployed = release.revision()
    release.is_rejected("cannot become a single node", "helm", "rollback", "gamut", 1)
    # Helm leaves a rollback whose hook has failed pending, which blocks upgrades.
    run("helm", "rollback", "gamut", deployed)

    step("scale to 5, and remove two nodes in one upgrade")
    release.upgrade("--set", "replicas=5")
    release.await_healthy(5)
    release.upgrade("--set", "replicas=3")
    release.await_healthy(3)

    step("uninstall, and install again on the same volumes")
    run("helm", "uninstall", "gamut", "--wait", "--cascade", "foreground")
    # Helm can return earlier, and would then adopt the StatefulSet that is being deleted.
    wait_until("the StatefulSet is deleted", lambda: not get("statefulset", "gamut"))
    release = Release("single", *options, "--set", "replicas=3")
    release.fetch_credentials("own-admin")
    release.await_healthy(3)
    check(release.command("get", "notes", "first").strip() == "kept", "the item is lost")
