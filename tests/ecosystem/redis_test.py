"""Runs unmodified Redis libraries against a secure cluster. Started by .ci/redis."""

import os
import subprocess
import sys
import time
from pathlib import Path

import redis_privileges
from testbed import Testbed, expect, kill, step, wait_for

PROGRAMS = Path(sys.argv[1])
JAVA = sys.argv[2]
JOBS = 10_000
CELERY = [sys.executable, "-m", "celery", "--app"]
# A Celery 5.7 worker can crash like this if its connection is lost while it acknowledges a job.
CELERY_CRASH = "Unrecoverable error: AttributeError(\"'NoneType' object has no attribute"


def run(*command):
    subprocess.run(command, check=True, timeout=300)


def examples(bed):
    step("client libraries")
    run(sys.executable, "clients.py")
    run("node", "clients.js")
    libraries = ["--enable-native-access=ALL-UNNAMED", "-cp", "java/target/dependency/*"]
    run(JAVA, *libraries, "java/src/main/java/RedisClients.java")
    run("node", "socketio.js")
    step("job queues")
    run("node", "bullmq.js")
    run(sys.executable, "rq_jobs.py")
    worker = bed.start("celery", [*CELERY, "celery_tasks", "worker", "--concurrency", 2])
    run(sys.executable, "celery_tasks.py")
    kill(worker)
    worker = bed.start("sidekiq", ["sidekiq", "--require", "./sidekiq_jobs.rb"])
    run("ruby", "sidekiq_jobs.rb")
    kill(worker)


def failover(bed, name, worker_command, producer_command, describe_command=None):
    """Kills each node twice. The producer ends once all its jobs are acknowledged."""
    step(f"{name}: {JOBS} jobs while each node is killed in turn")
    file = bed.directory / f"{name}.processed"
    file.touch()
    environment = {"PROCESSED": str(file)}
    workers = [bed.start(f"{name}-worker-1", worker_command, environment)]

    def processed():
        """Also replaces a crashed Celery worker, as a process supervisor would."""
        if CELERY_CRASH in (bed.directory / f"{name}-worker-{len(workers)}.log").read_text():
            step(f"{name}: replacing the crashed worker")
            kill(workers[-1])
            label = f"{name}-worker-{len(workers) + 1}"
            workers.append(bed.start(label, worker_command, environment))
        return file.read_text().split()

    producer = bed.start(f"{name}-producer", [*producer_command, JOBS], environment)
    for turn in range(6):
        count = len(processed())
        assert count < JOBS, "the jobs ended before the faults"
        wait_for("progress", lambda count=count: len(processed()) > count + JOBS // 40)
        node = turn % 3 + 1
        bed.gamut("kill", node)
        time.sleep(1)
        bed.gamut("start", node)
    expect(producer.wait(300), 0, "the producer's exit code")
    try:
        wait_for("every job", lambda: len(set(processed())) == JOBS, 240)
    except AssertionError:
        missing = sorted(set(range(JOBS)) - set(map(int, processed())))
        step(f"{name}: {len(missing)} jobs are missing: {missing[:100]}")
        if describe_command:
            run(*describe_command)
        raise
    kill(workers[-1])
    step(f"{name}: none lost, {len(processed()) - JOBS} delivered again")


with Testbed() as bed:
    bed.gamut("table", "create", "redis", "--partitions", 1)
    bed.gamut("user", "create", "shop", "--write", "redis", "--save", bed.directory / "shop")
    token = (bed.directory / "shop" / "token").read_text().strip()
    os.environ["REDIS_URL"] = f"rediss://shop:{token}@{bed.redis[0]}"
    os.environ["REDIS_NODES"] = ",".join(bed.redis)
    os.environ["REDIS_CA"] = str(bed.directory / "shop" / "ca.crt")
    os.chdir(PROGRAMS)
    redis_privileges.check(bed)
    examples(bed)
    failover(
        bed,
        "Celery",
        [*CELERY, "celery_failover", "worker", "--concurrency", 2],
        [sys.executable, "celery_failover.py"],
        [sys.executable, "celery_failover.py", "describe"],
    )
    failover(bed, "BullMQ", ["node", "bullmq_failover.js"], ["node", "bullmq_failover.js"])
