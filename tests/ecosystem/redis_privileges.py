"""Checks access control through the Redis port of a secure cluster."""

import os
import threading

import redis
from testbed import expect, step, wait_for


def connect(bed, name, *privileges, database=0):
    folder = bed.directory / name
    bed.gamut("user", "create", name, *privileges, "--save", folder)
    token = (folder / "token").read_text().strip()
    url = f"rediss://{name}:{token}@{bed.redis[0]}/{database}"
    return redis.Redis.from_url(url, ssl_ca_certs=os.environ["REDIS_CA"], socket_timeout=30)


def expect_denied(client, *command):
    try:
        client.execute_command(*command)
    except redis.ResponseError as error:
        assert "may not" in str(error), error
    else:
        raise AssertionError(f"{command} was permitted")


def check(bed):
    step("privileges")
    writer = connect(bed, "writer", "--write", "redis")
    reader = connect(bed, "reader", "--read", "redis")
    stranger = connect(bed, "stranger", "--read", "other")
    writer.set("secret", "1")
    expect(reader.eval("return redis.call('get', 'secret')", 0), b"1", "an undeclared key")
    expect_denied(reader, "EVAL", "return redis.call('set', 'secret', 2)", 0)
    expect_denied(reader, "PUBLISH", "news", "text")
    expect_denied(stranger, "EVAL", "return redis.call('get', 'secret')", 0)
    expect_denied(stranger, "SUBSCRIBE", "news")
    expect_denied(stranger, "SUBSCRIBE", "+news")
    # Database 8 has no executor, and database 9 no table.
    bed.gamut("table", "create", "redis-8", "--partitions", "2")
    for database in (8, 9):
        outsider = connect(bed, f"outsider{database}", "--read", "other", database=database)
        expect_denied(outsider, "EVAL_RO", "return 1", 0)
    audit = "".join(file.read_text() for file in bed.directory.glob("**/audit.log"))
    assert any("forbidden" in line and "publish" in line for line in audit.splitlines()), audit

    worker = connect(bed, "worker", "--write", "redis")
    outcome = []

    def pop():
        try:
            outcome.append(worker.bzpopmin("due"))
        except redis.RedisError as error:
            outcome.append(error)

    threading.Thread(target=pop, daemon=True).start()
    wait_for("a blocked client", lambda: writer.info("clients")["blocked_clients"] == 1)
    bed.gamut("user", "alter", "worker", "--new-token")
    wait_for("the end of a command with a replaced token", lambda: outcome, 10)
    writer.zadd("due", {"job": 1})
    expect(writer.zpopmin("due"), [(b"job", 1.0)], "the member")
