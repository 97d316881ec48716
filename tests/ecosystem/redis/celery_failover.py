"""The Celery side of redis_test.py: a task that records its number, and a producer."""

import os
import sys
import time

from celery_tasks import app
from kombu.exceptions import OperationalError
from redis.exceptions import RedisError

# A job that a worker held when it lost its connection is delivered again after this time.
app.conf.broker_transport_options["visibility_timeout"] = 10


@app.task(name="record", ignore_result=True)
def record(number):
    with open(os.environ["PROCESSED"], "a") as file:
        file.write(f"{number}\n")


if __name__ == "__main__":
    for number in range(int(sys.argv[1])):
        while True:
            try:
                record.delay(number)
                break
            except (OperationalError, RedisError):
                time.sleep(0.1)
