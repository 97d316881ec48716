"""Tests the alert rules and the dashboard in deploy/monitoring. Run it through .ci/monitoring.

Each check returns a list of problems. It is also given faulty input, to show that it can fail.
"""

import json
import re
import signal
import sys
import tempfile
from contextlib import ExitStack
from pathlib import Path
from typing import Any

from testbed import ROOT, RULES, Testbed, require, run, stop, wait_for

RULE_TESTS = Path(__file__).with_name("alerts-test.yaml")
DASHBOARD = ROOT / "deploy/monitoring/dashboard.json"
# Released names that violate Prometheus's conventions. See docs/reference/metrics.md.
DEPRECATED = {"process_cpu_time_ns_total", "system_cpu_count"}

LABEL_LIST = re.compile(r"\b(?:by|without|on|ignoring|group_left|group_right)\s*\(([^)]*)\)")
# Any name that is not a function, with its matchers.
SELECTOR = re.compile(r"(?<![\w.])([a-zA-Z_]\w*)\b(?!\s*\()(\{[^}]*\})?")
KEYWORDS = {"and", "or", "unless", "bool", "offset"}
TEMPLATE_LABEL = re.compile(r"(?:\$labels\.|\{\{)(\w+)")


def step(title: str) -> None:
    print(f"== {title}", flush=True)


def require_detected(fault: str, problems: list[str]) -> None:
    require([] if problems else [f"the check did not detect {fault}"])


def failed_rule_tests(work: Path, expression: str) -> list[tuple[str, str]]:
    """Replaces every rule's expression, and returns each failed test's alert and expectation."""
    alerts = re.findall(r"- alert: (\w+)", RULES.read_text())
    rules = [{"alert": alert, "expr": expression} for alert in alerts]
    (work / "faulty.yaml").write_text(json.dumps({"groups": [{"name": "all", "rules": rules}]}))
    tests = RULE_TESTS.read_text().replace("../../deploy/monitoring/alerts.yaml", "faulty.yaml")
    (work / "faulty-test.yaml").write_text(tests)
    output = run("promtool", "test", "rules", work / "faulty-test.yaml").stdout
    return re.findall(r'alertname=\\"(\w+)\\".*\n\s*exp: ?(.*)', output)


def check_rule_tests(work: Path) -> list[str]:
    for command in (("check", "rules", RULES), ("test", "rules", RULE_TESTS)):
        result = run("promtool", *command)
        if result.returncode:
            return [result.stdout]
    alerts = set(re.findall(r"- alert: (\w+)", RULES.read_text()))
    firing = {alert for alert, _ in failed_rule_tests(work, "vector(0) > 0")}
    quiet = {alert for alert, wanted in failed_rule_tests(work, "vector(1)") if "nil" in wanted}
    return [f"no test fails if {alert} never fires" for alert in alerts - firing] + [
        f"no test fails if {alert} always fires" for alert in alerts - quiet
    ]


def check_exported(bed: Testbed, expression: str, templates: str = "") -> list[str]:
    """Checks that an expression selects existing series, and uses only their labels."""
    problems = []
    used = set(re.findall(r"\w+", " ".join(LABEL_LIST.findall(expression))))
    used |= set(TEMPLATE_LABEL.findall(templates))
    exported: set[str] = set()
    # Without its list of labels, an aggregation looks like a function call.
    for name, matchers in SELECTOR.findall(LABEL_LIST.sub("", expression)):
        if name not in KEYWORDS:
            series = bed.series(name + matchers)
            problems += [] if series else [f"no series matches {name}{matchers}"]
            exported.update(*series)
            used |= set(re.findall(r'(\w+)(?:=|!=|=~|!~)"', matchers))
    return problems + [f"no series has the label {label}" for label in sorted(used - exported)]


def check_rules(bed: Testbed) -> list[str]:
    rules = bed.rules()
    problems = [] if rules else ["Prometheus has loaded no rules"]
    for rule in rules:
        found = check_exported(bed, rule["query"], " ".join(rule["annotations"].values()))
        found += [] if rule["health"] == "ok" else [rule.get("lastError", "not evaluated")]
        problems += [f"{rule['name']}: {problem}" for problem in found]
    return problems


def dashboard_variables(bed: Testbed, dashboard: dict[str, Any], cluster: str) -> dict[str, str]:
    """Resolves the variables as Grafana does, with one cluster and otherwise "All" selected."""
    values = {"__rate_interval": "1m"}
    for variable in dashboard["templating"]["list"]:
        if variable["type"] == "query":
            query = re.fullmatch(r"label_values\((.*), (\w+)\)", variable["query"])
            assert query, variable
            options = {each.get(query[2], "") for each in bed.series(expand(query[1], values))}
            if variable["name"] == "cluster":
                options &= {cluster}
            require([] if any(options) else [f"the variable {variable['name']} has no values"])
            values[variable["name"]] = variable.get("allValue") or "|".join(sorted(options))
    return values


def expand(expression: str, variables: dict[str, str]) -> str:
    return re.sub(r"\$(\w+)", lambda name: variables[name[1]], expression)


def check_target(bed: Testbed, target: dict[str, str], variables: dict[str, str]) -> list[str]:
    expression = expand(target["expr"], variables)
    result = bed.query(expression)
    problems = check_exported(bed, expression)
    if all(sample["value"][1] == "NaN" for sample in result):
        problems.append("the query returns no data")
    if any(sample["metric"].get("instance") == bed.idle for sample in result):
        problems.append("the query returns data of another cluster")
    for label in TEMPLATE_LABEL.findall(target.get("legendFormat", "")):
        if any(label not in sample["metric"] for sample in result):
            problems.append(f"the result lacks the legend's label {label}")
    return problems


def check_dashboard(bed: Testbed) -> None:
    dashboard = json.loads(DASHBOARD.read_text())
    cluster = bed.series('gamut_node_info{namespace="shop"}')[0]["cluster"]
    variables = dashboard_variables(bed, dashboard, cluster)
    panels = [panel for panel in dashboard["panels"] if panel["type"] != "row"]
    require([] if panels and all(p["targets"] for p in panels) else ["a panel has no query"])
    wait_for(
        lambda: [
            f"{panel['title']}: {problem}"
            for panel in panels
            for target in panel["targets"]
            for problem in check_target(bed, target, variables)
        ]
    )
    own = 'gamut_tables{instance=~"$instance"}'
    require(check_target(bed, {"expr": own}, variables))
    for fault, target in {
        "an empty result": {"expr": f"{own} < 0"},
        "a result of NaN": {"expr": f"{own} * 0 / 0"},
        "a query over all clusters": {"expr": "gamut_tables"},
        "a wrong legend": {"expr": own, "legendFormat": "{{table}}"},
    }.items():
        require_detected(fault, check_target(bed, target, variables))


def check_names(page: str) -> list[str]:
    """Lints a page of metrics, of which only the deprecated ones may have findings."""
    deprecated = re.compile(rf"^(# \w+ )?({'|'.join(DEPRECATED)})\b.*\n", re.MULTILINE)
    result = run("promtool", "check", "metrics", stdin=deprecated.sub("", page))
    missing = [f"{name} was removed" for name in DEPRECATED if f"\n{name} " not in page]
    return missing + ([result.stdout] if result.returncode else [])


def check_active(bed: Testbed, alert: str, expected: list[str]) -> list[str]:
    """Checks the namespaces of the pending and firing instances of an alert."""
    result = bed.query(f'ALERTS{{alertname="{alert}"}}')
    active = sorted(sample["metric"]["namespace"] for sample in result)
    return [] if active == expected else [f"{alert} is active in {active}, not in {expected}"]


def check_live(bed: Testbed) -> None:
    step("the rules use only exported metrics and labels")
    wait_for(lambda: check_rules(bed))
    for fault, expression, template in (
        ("an unknown metric", "gamut_tables > 0 or rate(gamut_tabels[5m]) > 0", ""),
        ("an unknown label value", 'gamut_node_mode{state="ful"} == 1', ""),
        ("an unknown label in a matcher", 'gamut_node_mode{mode!="full"}', ""),
        ("an unknown label in an aggregation", "max by (table) (gamut_tables)", ""),
        ("an unknown label in an annotation", "gamut_tables", "{{ $labels.peer }}"),
    ):
        require_detected(fault, check_exported(bed, expression, template))

    step("every panel of the dashboard has data")
    check_dashboard(bed)

    step("metric names follow Prometheus's conventions")
    page = bed.metrics_page(bed.shop[0])
    require(check_names(page))
    require_detected("a bad name", check_names(page.replace("_uptime_seconds", "_uptime_ms")))

    step("alerts are active only in the affected cluster")
    wait_for(lambda: check_active(bed, "GamutBackupMissing", ["idle"]))
    for alert in ("GamutNodeDown", "GamutClusterDown", "GamutPartitionWithoutLeader"):
        wait_for(lambda alert=alert: check_active(bed, alert, []))
    stop(bed.workload)
    bed.gamut("shop", "kill", "n3")
    bed.gamut("idle", "kill", "n1")
    wait_for(lambda: check_active(bed, "GamutNodeDown", ["idle", "shop"]))
    wait_for(lambda: check_active(bed, "GamutClusterDown", ["idle"]))
    wait_for(lambda: check_active(bed, "GamutPeerUnreachable", ["shop", "shop"]))


def main() -> None:
    for stop_signal in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(stop_signal, lambda *_: sys.exit(143))
    with ExitStack() as cleanup:
        work = Path(cleanup.enter_context(tempfile.TemporaryDirectory(prefix="gamut-monitoring.")))
        step("every alert is tested both firing and not firing")
        require(check_rule_tests(work))
        step("start two clusters and Prometheus")
        bed = Testbed(work, cleanup)
        bed.start()
        check_live(bed)
    step("done")


if __name__ == "__main__":
    main()
