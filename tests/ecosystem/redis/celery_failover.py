"""The Celery side of redis_test.py: a task that records its number, and a producer."""

import json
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


def describe_broker():
    """Prints the jobs that the broker still has, which distinguishes a delay from a loss."""
    with app.connection() as connection:
        client = connection.default_channel.client
        queued = [json.loads(each) for each in client.lrange("celery", 0, 99)]
        unacked = [json.loads(each)[0] for each in client.hvals("unacked")]
        for name, messages in {"queued": queued, "unacknowledged": unacked}.items():
            print(name, sorted(each["headers"]["argsrepr"] for each in messages))
        print("seconds until the redelivery mutex expires:", client.ttl("unacked_mutex"))


def produce(count):
    for number in range(count):
        while True:
            try:
                record.delay(number)
                break
            except (OperationalError, RedisError):
                time.sleep(0.1)


if __name__ == "__main__":
    if sys.argv[1] == "describe":
        describe_broker()
    else:
        produce(int(sys.argv[1]))
