"""Uses redis-py, its lock and the rate limiters of `limits` with Gamut.

REDIS_URL is rediss://USER:TOKEN@HOST:PORT, and REDIS_CA is the cluster's CA certificate.
"""

import os

import limits
import redis

url = f"{os.environ['REDIS_URL']}/0?ssl_cert_reqs=required&ssl_ca_certs={os.environ['REDIS_CA']}"

for protocol in (2, 3):
    client = redis.Redis.from_url(url, protocol=protocol, decode_responses=True)
    client.delete("py:visits", "py:user", "py:board")
    assert client.set("py:greeting", "hello", ex=60)
    assert 0 < client.ttl("py:greeting") <= 60
    assert client.pipeline().incr("py:visits").expire("py:visits", 60).execute() == [1, True]
    client.hset("py:user", mapping={"name": "Ann", "visits": 1})
    assert client.hgetall("py:user") == {"name": "Ann", "visits": "1"}
    client.zadd("py:board", {"ann": 1.5, "bob": 1})
    assert client.zrange("py:board", 0, -1) == ["bob", "ann"]
    assert "py:user" in set(client.scan_iter("py:*"))
    with client.lock("py:lock", timeout=10) as lock:
        assert not client.lock("py:lock").acquire(blocking=False)
        lock.extend(10)
        assert client.ttl("py:lock") > 10
    assert not client.exists("py:lock")

batch = client.pipeline()
for i in range(10_000):
    batch.set(f"py:page:{i}", "x" * 100, ex=60)
assert all(batch.execute())
assert client.delete(*(f"py:page:{i}" for i in range(10_000))) == 10_000

storage = limits.storage.storage_from_string(url)
for strategy in (
    limits.strategies.FixedWindowRateLimiter,
    limits.strategies.MovingWindowRateLimiter,
    limits.strategies.SlidingWindowCounterRateLimiter,
):
    limiter, limit = strategy(storage), limits.parse("3/hour")
    assert [limiter.hit(limit, "ann") for _ in range(4)] == [True, True, True, False]
    assert storage.reset() > 0

print("redis-py and limits: done")
