"""Runs the scenarios named by the arguments, or all of them. See .ci/kubernetes."""

import subprocess
import sys
import threading
import traceback

from cluster_scenario import run_cluster
from image_scenario import run_image
from kube import LOGS, Failure, attempt, kubectl, step
from single_scenario import run_single

SCENARIOS = {"image": run_image, "single": run_single, "cluster": run_cluster}


def keep_pod_logs() -> None:
    """Links each container's log, because the kubelet deletes it together with the pod."""
    (LOGS / "pods").mkdir(exist_ok=True)
    while not threading.Event().wait(1):
        for log in LOGS.glob("node/pods/*/*/*.log"):
            try:
                (LOGS / "pods" / f"{log.parent.parent.name}.{log.name}").hardlink_to(log)
            except (FileExistsError, FileNotFoundError):
                pass


def main(names: list[str]) -> int:
    if unknown := set(names) - set(SCENARIOS):
        print(f"unknown scenarios: {', '.join(unknown)}; choose from {', '.join(SCENARIOS)}")
        return 2
    threading.Thread(target=keep_pod_logs, daemon=True).start()
    failed = 0
    for name in names:
        try:
            SCENARIOS[name]()
        except (Failure, subprocess.TimeoutExpired):
            failed += 1
            traceback.print_exc()
            print(attempt("kubectl", "get", "pods,pvc", "-o", "wide")[1])
            (LOGS / f"{name}-events.log").write_text(attempt("kubectl", "events")[1])
        kubectl("delete", "namespace", name, "--ignore-not-found")
        kubectl("delete", "persistentvolumes", "--all")
    step("done")
    print(f"kubernetes: {len(names) - failed} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:] or list(SCENARIOS)))
