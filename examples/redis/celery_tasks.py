"""Uses Gamut as Celery's broker and result backend. Any node may fail.

REDIS_URL is rediss://USER:TOKEN@HOST:PORT, REDIS_CA is the cluster's CA certificate, and
REDIS_NODES lists the Redis ports of all nodes as HOST:PORT,HOST:PORT,…

    celery --app celery_tasks worker &
    python celery_tasks.py
"""

import os
import ssl
from urllib.parse import urlsplit

from celery import Celery, chord

login = urlsplit(os.environ["REDIS_URL"])
tls = {"ssl_cert_reqs": ssl.CERT_REQUIRED, "ssl_ca_certs": os.environ["REDIS_CA"]}
nodes = os.environ["REDIS_NODES"].split(",")
sentinels = ";".join(f"sentinel://:{login.password}@{node}/0" for node in nodes)
options = {
    "master_name": "mymaster",
    "sentinel_kwargs": {"password": login.password, "ssl": True, **tls},
}

app = Celery("celery_tasks", broker=sentinels, backend=sentinels)
app.conf.update(
    broker_use_ssl=tls,
    broker_transport_options=options,
    redis_backend_use_ssl=tls,
    result_backend_transport_options=options,
    result_backend_always_retry=True,
    task_acks_late=True,
)


@app.task(name="add")
def add(left: int, right: int) -> int:
    return left + right


@app.task(name="total")
def total(numbers: list[int]) -> int:
    return sum(numbers)


if __name__ == "__main__":
    assert add.delay(1, 2).get(timeout=60) == 3
    assert add.apply_async((2, 2), countdown=1).get(timeout=60) == 4
    assert chord(add.s(i, i) for i in range(20))(total.s()).get(timeout=60) == 380
    print("Celery: done")
