"""Runs RQ jobs on Gamut.

REDIS_URL is rediss://USER:TOKEN@HOST:PORT, and REDIS_CA is the cluster's CA certificate.
"""

import os

from redis import Redis
from rq import Queue, Retry, Worker

redis = Redis.from_url(os.environ["REDIS_URL"], ssl_ca_certs=os.environ["REDIS_CA"])
queue = Queue("sums", connection=redis)

jobs = queue.enqueue_many([Queue.prepare_data("operator.add", (i, i)) for i in range(20)])
dependent = queue.enqueue("operator.mul", 6, 7, depends_on=jobs[-1])
failing = queue.enqueue("operator.truediv", 1, 0, retry=Retry(max=1))
Worker([queue], connection=redis).work(burst=True, logging_level="CRITICAL")

assert [job.return_value() for job in jobs] == [2 * i for i in range(20)]
assert dependent.return_value() == 42
assert failing.id in queue.failed_job_registry
print("RQ: done")
