"""Tests of the rendered chart and the Compose file. See .ci/chart."""

import base64
import itertools
import json
import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path
from typing import Any

import yaml

DEPLOY = Path(__file__).resolve().parents[2] / "deploy"
CHART = DEPLOY / "helm/gamut"
DOMAIN = "db-gamut-nodes.shop.svc.cluster.local"
TLS = "tls.enabled=true"
EXISTING = f"{TLS},tls.existingSecret=nodes,tls.existingAdminSecret=admin"
CERT_MANAGER = f"{TLS},tls.certManager.enabled=true,tls.certManager.issuerRef.name=ca"
MONITOR = "serviceMonitor.enabled=true,serviceMonitor.tokenSecret=prometheus"
OPTIONAL = (
    "memory=1000000,loops=2,redis.enabled=true,allowedOrigins={https://a.example,https://b.example},"
    "redis.databases={jobs,cache},"
    "backupKeySecret=backup-key,"
    "extraEnv[0].name=A,extraEnv[0].value=b,image.pullSecrets={registry},podLabels.a=b,"
    "podAnnotations.a=b,nodeSelector.a=b,tolerations[0].operator=Exists,priorityClassName=high,"
    "zones.required=true,hosts.required=true,persistence.storageClass=ssd,service.annotations.a=b,"
    "resources.limits.memory=1Ti"
)
# Python 3.13 and later verify certificates strictly.
VERIFY = ["openssl", "verify", "-x509_strict", "-CAfile"]

Json = dict[str, Any]

STUB = """#!/bin/sh
if [ "$1" = status ]; then echo "$STATUS"; else echo "${0##*/} $*"; fi
"""
SERVING: Json = {"mode": "serving"}
FULL: Json = {"mode": "read-only, disk full"}
BEHIND: Json = {"mode": "serving", "figures": {"replicas_behind": 1}}


def run(*command: object) -> str:
    words = [str(word) for word in command]
    done = subprocess.run(words, capture_output=True, text=True, timeout=60)
    if done.returncode != 0:
        raise ValueError(done.stdout + done.stderr)
    return done.stdout


def render(values: str = "replicas=3", release: str = "db") -> dict[str, Json]:
    """Returns the objects by `KIND/NAME`."""
    text = run("helm", "template", release, CHART, "--namespace", "shop", "--set", values)
    objects = filter(None, yaml.safe_load_all(text))
    return {f"{each['kind']}/{each['metadata']['name']}": each for each in objects}


def pod(objects: dict[str, Json], owner: str = "StatefulSet/db-gamut") -> Json:
    return objects[owner]["spec"]["template"]


def variables(template: Json) -> dict[str, str | None]:
    return {each["name"]: each.get("value") for each in template["spec"]["containers"][0]["env"]}


class ChartTest(unittest.TestCase):
    def test_lint_accepts_every_kind_of_installation(self) -> None:
        for values in ("replicas=1", TLS, EXISTING, f"{CERT_MANAGER},{MONITOR}", OPTIONAL):
            with self.subTest(values):
                run("helm", "lint", "--strict", CHART, "--set", values)
                render(values)

    def test_an_ip_address_is_not_certified_as_a_host_name(self) -> None:
        hosts = "tls.extraHosts={10.1.2.3,db.example}"
        spec = render(f"{CERT_MANAGER},{hosts}")["Certificate/db-gamut-node"]["spec"]
        self.assertEqual(["127.0.0.1", "10.1.2.3"], spec["ipAddresses"])
        self.assertEqual(["localhost", "db.example"], spec["dnsNames"][-2:])
        encoded = render(f"{TLS},{hosts}")["Secret/db-gamut-tls"]["data"]["tls.crt"]
        with tempfile.NamedTemporaryFile() as file:
            Path(file.name).write_bytes(base64.b64decode(encoded))
            text = run("openssl", "x509", "-in", file.name, "-noout", "-text")
        self.assertIn("IP Address:10.1.2.3", text)

    def test_the_hook_can_opt_out_of_a_sidecar(self) -> None:
        objects = render(
            "podLabels.mesh=in,scaleDown.podLabels.mesh=out,scaleDown.podAnnotations.a=b,"
            "serviceAccountName=db"
        )
        hook = pod(objects, next(name for name in objects if name.startswith("Job/")))
        self.assertEqual("in", pod(objects)["metadata"]["labels"]["mesh"])
        self.assertEqual("out", hook["metadata"]["labels"]["mesh"])
        self.assertEqual({"a": "b"}, hook["metadata"]["annotations"])
        for template in (hook, pod(objects)):
            self.assertEqual("db", template["spec"]["serviceAccountName"])

    def test_the_hook_can_run_wherever_the_nodes_can(self) -> None:
        terms = "nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms"
        objects = render(f"{terms}[0].matchExpressions[0].key=arch,resources.limits.cpu=2")
        hook = pod(objects, "Job/db-gamut-scale-down")["spec"]
        affinity = pod(objects)["spec"]["affinity"]["nodeAffinity"]
        self.assertEqual({"nodeAffinity": affinity}, hook["affinity"])
        limits = hook["containers"][0]["resources"]["limits"]
        self.assertEqual({"cpu": 2, "memory": "512Mi"}, limits)
        hook = pod(render("scaleDown.resources.limits.cpu=1"), "Job/db-gamut-scale-down")["spec"]
        self.assertEqual({"limits": {"cpu": 1}}, hook["containers"][0]["resources"])

    def test_the_ca_that_the_manual_creates_passes_strict_verification(self) -> None:
        manual = (DEPLOY.parent / "docs/how-to/operate/kubernetes.md").read_text()
        [create] = re.findall(r"openssl req .*", manual.replace("\\\n", ""))
        issue = (
            "openssl req -x509 -key new.key -subj /CN=node -CA new.crt -CAkey new.key -out tls.crt"
            " -addext keyUsage=keyCertSign"
        )
        with tempfile.TemporaryDirectory() as directory:
            run("sh", "-c", f'cd "$0" && {create} && {issue}', directory)
            self.assertIn("OK", run(*VERIFY, f"{directory}/new.crt", f"{directory}/tls.crt"))

    def test_generated_secrets_outlive_a_change_of_the_source(self) -> None:
        metadata = render(TLS)["Secret/db-gamut-tls"]["metadata"]
        self.assertEqual({"helm.sh/resource-policy": "keep"}, metadata["annotations"])

    def test_an_upgrade_from_release_05_recognizes_an_existing_secret(self) -> None:
        issued = {"annotations": {"cert-manager.io/certificate-name": "db-gamut-node"}}

        def upgrade(old: str, new: str) -> str:
            installed = render(old) | {"Secret/db-gamut-tls": {"metadata": issued}}
            del installed["ConfigMap/db-gamut-installed"]["data"]["tlsSource"]
            with tempfile.TemporaryDirectory() as directory:
                # Without a cluster, lookup finds nothing, so the copy reads a file instead.
                shutil.copytree(CHART, directory, dirs_exist_ok=True)
                Path(directory, "installed.json").write_text(json.dumps(installed))
                checks = Path(directory, "templates/validate.yaml")
                lookup = r'lookup "\S+" "(\w+)" \S+ (\(.*?\)|\$name)'
                read = r'get ($.Files.Get "installed.json" | fromJson) (print "\1/" \2)'
                checks.write_text(re.sub(lookup, read, checks.read_text()))
                return run("helm", "template", "db", directory, "--set", new)

        for values in (EXISTING, f"{EXISTING},tls.existingSecret=db-gamut-tls", CERT_MANAGER):
            self.assertIn("kind: StatefulSet", upgrade(values, values))
        with self.assertRaisesRegex(ValueError, "from certManager to existingSecret"):
            upgrade(CERT_MANAGER, EXISTING)

    def test_values_that_cannot_work_are_rejected(self) -> None:
        cases = {
            "replicas=0": "replicas",
            "replicas=2": "two nodes tolerate no failure",
            "replicas=63": "replicas",
            "replica=3": "not allowed",
            "memory=100": "memory",
            "memory=2049": "exceeds resources.limits.memory",
            "memory=1500,resources.limits.memory=1.5G": "exceeds resources.limits.memory",
            "memory=1000,resources.limits.memory=1000000000": "exceeds resources.limits.memory",
            "service.loadBalancerSourceRanges={10.0.0.0/8}": "only to a load balancer",
            f"{TLS},tls.extraCas=both.crt": "--set-file",
            r"podLabels.app\.kubernetes\.io/name=x": "is set by the chart",
            "tls.existingSecret=nodes": "TLS is off",
            f"{TLS},tls.existingSecret=nodes": "must be set together",
            f"{EXISTING},tls.extraCas=x": "only to the chart's own CA",
            f"{EXISTING},{CERT_MANAGER}": "mutually exclusive",
            f"{TLS},tls.certManager.enabled=true": "issuerRef.name is required",
            f"{TLS},serviceMonitor.enabled=true": "require authentication",
        }
        for values, reason in cases.items():
            with self.subTest(values), self.assertRaisesRegex(ValueError, reason):
                render(values)
        for release in ("1st", "a.b", "a" * 47):
            with self.subTest(release), self.assertRaisesRegex(ValueError, "cannot name"):
                render(release=release)

    def test_memory_may_reach_the_limit_in_any_notation(self) -> None:
        for limit in ("2Gi", "2048Mi", "2.2G", "3e9", "2147483648", "null"):
            with self.subTest(limit):
                render(f"memory=2048,resources.limits.memory={limit}")

    def test_a_load_balancer_can_be_restricted_to_networks(self) -> None:
        objects = render("service.type=LoadBalancer,service.loadBalancerSourceRanges={10.0.0.0/8}")
        ranges = objects["Service/db-gamut"]["spec"]["loadBalancerSourceRanges"]
        self.assertEqual(["10.0.0.0/8"], ranges)

    def test_the_schema_lists_every_value(self) -> None:
        schema = json.loads((CHART / "values.schema.json").read_text())
        values = yaml.safe_load((CHART / "values.yaml").read_text())
        # Helm adds these two when the chart is a dependency.
        self.assertEqual(set(schema["properties"]) - set(values), {"enabled", "global"})

    def test_scaling_does_not_change_the_pods(self) -> None:
        three = pod(render(f"{TLS},replicas=3"))
        self.assertEqual(three, pod(render(f"{TLS},replicas=7")))
        seeds = ",".join(f"db-gamut-{i}.{DOMAIN}:7400" for i in range(3))
        self.assertEqual(variables(three)["GAMUT_SEEDS"], seeds)
        self.assertNotIn("GAMUT_SINGLE_NODE", variables(three))

    def test_a_single_node_has_no_seeds_and_no_disruption_budget(self) -> None:
        objects = render("replicas=1")
        self.assertEqual(variables(pod(objects))["GAMUT_SINGLE_NODE"], "true")
        self.assertNotIn("GAMUT_SEEDS", variables(pod(objects)))
        self.assertNotIn("PodDisruptionBudget/db-gamut", objects)

    def test_optional_values_reach_the_node(self) -> None:
        template = pod(render(OPTIONAL))
        expected = {
            "GAMUT_MEMORY": "1000000",
            "GAMUT_LOOPS": "2",
            "GAMUT_REDIS_PORT": "7410",
            "GAMUT_REDIS_DATABASES": "jobs,cache",
            "GAMUT_ALLOWED_ORIGINS": "https://a.example,https://b.example",
            "A": "b",
        }
        self.assertLessEqual(expected.items(), variables(template).items())
        spec = template["spec"]
        self.assertEqual(spec["topologySpreadConstraints"][0]["whenUnsatisfiable"], "DoNotSchedule")
        apart = spec["affinity"]["podAntiAffinity"]
        terms = apart["requiredDuringSchedulingIgnoredDuringExecution"]
        self.assertEqual(terms[0]["topologyKey"], "kubernetes.io/hostname")

    def test_selectors_match_the_nodes_and_not_the_job(self) -> None:
        objects = render()
        selectors = [
            objects["Service/db-gamut"]["spec"]["selector"],
            objects["Service/db-gamut-nodes"]["spec"]["selector"],
            objects["PodDisruptionBudget/db-gamut"]["spec"]["selector"]["matchLabels"],
        ]
        job = pod(objects, "Job/db-gamut-scale-down")
        for selector in selectors:
            self.assertTrue(selector.items() <= pod(objects)["metadata"]["labels"].items())
            self.assertFalse(selector.items() <= job["metadata"]["labels"].items())

    def test_each_pod_is_scraped_once(self) -> None:
        objects = render(f"{TLS},{MONITOR}")
        monitor = objects["ServiceMonitor/db-gamut"]["spec"]
        selector = monitor["selector"]["matchLabels"].items()
        selected = [
            name
            for name, each in objects.items()
            if each["kind"] == "Service" and selector <= each["metadata"]["labels"].items()
        ]
        self.assertEqual(selected, ["Service/db-gamut-nodes"])
        self.assertEqual(monitor["endpoints"][0]["scheme"], "https")

    def test_generated_certificates_cover_pods_services_and_forwarded_ports(self) -> None:
        data = render(f"{TLS},tls.extraHosts={{db.example}}")["Secret/db-gamut-tls"]["data"]
        with tempfile.TemporaryDirectory() as directory:
            for name, value in data.items():
                Path(directory, name).write_bytes(base64.b64decode(value))
            verify = [*VERIFY, f"{directory}/ca.crt", "-verify_hostname"]
            for host in (f"db-gamut-9.{DOMAIN}", "db-gamut.shop.svc", "localhost", "db.example"):
                run(*verify, host, f"{directory}/tls.crt")
            with self.assertRaisesRegex(ValueError, "mismatch"):
                run(*verify, "other.shop.svc", f"{directory}/tls.crt")

    def test_cert_manager_issues_the_secrets_that_the_pods_mount(self) -> None:
        objects = render(CERT_MANAGER)
        self.assertFalse([name for name in objects if name.startswith("Secret/")])
        for role, owner in (("node", "StatefulSet/db-gamut"), ("admin", "Job/db-gamut-scale-down")):
            certificate = objects[f"Certificate/db-gamut-{role}"]["spec"]
            self.assertEqual(certificate["uris"], [f"gamut:{role}"])
            secret = pod(objects, owner)["spec"]["volumes"][-1]["secret"]["secretName"]
            self.assertEqual(secret, certificate["secretName"])

    def test_compose_seeds_are_its_nodes(self) -> None:
        file = DEPLOY / "compose/compose.yaml"
        services = json.loads(run("docker-compose", "-f", file, "config", "--format", "json"))
        services = services["services"]
        for name, service in services.items():
            self.assertEqual(service["command"], ["serve", "--host", name])
            self.assertEqual(service["environment"]["GAMUT_SEEDS"].split(","), list(services))
            self.assertEqual({port["host_ip"] for port in service["ports"]}, {"127.0.0.1"})
        self.assertEqual(len({each["volumes"][0]["source"] for each in services.values()}), 3)


def run_hook(installed: str, wanted: str, *nodes: Json) -> str:
    """Runs the hook of a change of values, and returns its output.

    `gamut status` reports the nodes, and other commands and `sleep` only print their arguments.
    """
    container = pod(render(wanted), "Job/db-gamut-scale-down")["spec"]["containers"][0]
    stored = render(installed)["ConfigMap/db-gamut-installed"]["data"]
    environment = {
        each["name"]: each.get("value") or stored[each["valueFrom"]["configMapKeyRef"]["key"]]
        for each in container["env"]
    }
    entries = [
        {"name": f"n{i + 1}", "address": f"db-gamut-{i}.{DOMAIN}:7400"}
        | node
        | {"membership": "active"}
        for i, node in enumerate(nodes)
    ]
    environment["STATUS"] = json.dumps({"nodes": entries, "tables": []}, separators=(",", ":"))
    with tempfile.TemporaryDirectory() as directory:
        for command in (Path(directory, "gamut"), Path(directory, "sleep")):
            command.write_text(STUB)
            command.chmod(0o755)
        environment["PATH"] = directory + os.pathsep + os.environ["PATH"]
        words = [word.replace("$$", "$") for word in container["command"]]
        return run("env", *(f"{name}={value}" for name, value in environment.items()), *words)


class HookTest(unittest.TestCase):
    def test_a_rollout_needs_the_other_nodes_to_take_writes(self) -> None:
        cases: list[tuple[str, list[Json]]] = [
            ("db-gamut-0 is not serving", [{}, SERVING, SERVING]),
            ("db-gamut-0 is read-only", [FULL, SERVING, SERVING]),
            ("db-gamut-2 is read-only", [SERVING, SERVING, FULL]),
            ("db-gamut-1 is catching up", [SERVING, BEHIND, SERVING]),
        ]
        for reason, nodes in cases:
            with self.subTest(reason), self.assertRaisesRegex(ValueError, reason):
                run_hook("replicas=3", "image.tag=next", *nodes)

    def test_a_change_that_stops_no_needed_node_is_allowed(self) -> None:
        run_hook("replicas=3", "image.tag=next", SERVING, SERVING, {})
        run_hook("replicas=3", "image.tag=next", SERVING, SERVING, BEHIND)
        run_hook("replicas=1", "replicas=1,image.tag=next", FULL)
        run_hook("replicas=3", "persistence.size=50Gi", FULL, SERVING, SERVING)

    def test_a_change_of_the_certificate_source_must_be_confirmed(self) -> None:
        sources = {"chart": TLS, "existingSecret": EXISTING, "certManager": CERT_MANAGER}
        for old, new in itertools.permutations(sources, 2):
            with self.subTest(old=old, new=new):
                with self.assertRaisesRegex(ValueError, f"from {old} to {new}"):
                    run_hook(sources[old], sources[new], *[SERVING] * 3)
                run_hook(sources[old], f"{sources[new]},tls.previousSource={old}", *[SERVING] * 3)
        run_hook(EXISTING, f"{EXISTING},tls.existingSecret=renewed", *[SERVING] * 3)

    def test_a_job_that_runs_after_the_change_reports_the_missed_drain(self) -> None:
        with self.assertRaisesRegex(ValueError, "db-gamut-3 was deleted before it was drained"):
            run_hook("replicas=3", "replicas=3", *[SERVING] * 3, {})
        self.assertIn("No member", run_hook("replicas=3", "replicas=4", *[SERVING] * 3, {}))

    def test_clients_get_time_to_leave_a_drained_node(self) -> None:
        output = run_hook("replicas=4", "replicas=3", *[SERVING] * 4)
        self.assertRegex(output, "drain n4 .*\nsleep 13\ngamut node remove n4")

    def test_a_rollback_across_a_volume_enlargement_removes_no_node(self) -> None:
        with self.assertRaisesRegex(ValueError, "^persistence is .*50Gi"):
            run_hook("replicas=4,persistence.size=50Gi", "replicas=3", *[SERVING] * 4)


if __name__ == "__main__":
    unittest.main()
