"""Tests of consumer groups. The `gamut` command checks that it can read their positions."""

import asyncio
import json
import os
import shlex
import subprocess
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from threading import Event
from typing import Any

import pytest

from gamutdb import ChangeEvent, ChangesGoneError, Client, Table, connect_async


@pytest.fixture
def orders(gamut_db: Client) -> Table:
    return gamut_db.create_table("orders", partitions=2, changes="1h")


def gamut(address: str, arguments: str) -> str:
    host, port = address.split(":")
    command = shlex.split(os.environ.get("GAMUT_COMMAND", "gamut") + " " + arguments)
    return subprocess.check_output([*command, "--server", f"{host}:{int(port) - 1}"], text=True)


def wait_for(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.02)


@contextmanager
def running(db: Client, handler: Any = None, **options: Any) -> Iterator[list[ChangeEvent]]:
    handled, stop = [], Event()

    def handle(change: ChangeEvent) -> None:
        if handler:
            handler(change)
        handled.append(change)

    with ThreadPoolExecutor() as pool:
        run = pool.submit(db.consumer("c", **options).run, "orders", handle, stop=stop)
        try:
            yield handled
        finally:
            stop.set()
            run.result(30)


def consume(db: Client, count: int, **options: Any) -> list[Any]:
    with running(db, **options) as handled:
        wait_for(lambda: len(handled) >= count)
    return [change.after.value for change in handled]


def test_a_consumer_resumes_and_appears_in_the_status(
    gamut_db: Client, gamut_address: str, orders: Table
) -> None:
    orders.put_many({i: i for i in range(10)})
    assert sorted(consume(gamut_db, 10)) == list(range(10))
    orders.put("late", 10)
    [status] = json.loads(gamut(gamut_address, "status --output json"))["consumers"]
    assert (status["consumer"], status["state"], status["lagMillis"] > 0) == ("c", "stopped", True)
    assert consume(gamut_db, 1) == [10]
    gamut_db.consumer("c").restart(orders, "start")
    assert sorted(consume(gamut_db, 11)) == list(range(11))


def test_the_position_of_a_change_restarts_one_partition(gamut_db: Client, orders: Table) -> None:
    orders.put_many({i: i for i in range(10)})
    for number in (10, 11):
        orders.put("key", number)
    with running(gamut_db) as handled:
        wait_for(lambda: len(handled) == 12)
    [position] = [each.position for each in handled if each.after.value == 10]
    gamut_db.consumer("c").restart(orders, position)
    assert consume(gamut_db, 1) == [11]


@pytest.mark.parametrize("partition_by", ["hash", "range"])
def test_a_restart_at_now_skips_only_earlier_changes(gamut_db: Client, partition_by: str) -> None:
    orders = gamut_db.create_table("orders", changes="1h", partitions=2, partition_by=partition_by)
    if partition_by == "hash":  # A range table has no partitions before its first item.
        orders.put_many(dict.fromkeys(range(10), -1))
    gamut_db.consumer("c").restart(orders, "now")
    orders.put_many({i: i for i in range(10)})
    assert sorted(consume(gamut_db, 10, start="now")) == list(range(10))


def test_a_consumer_that_starts_now_saves_a_position_before_its_first_change(
    gamut_db: Client,
) -> None:
    orders = gamut_db.create_table("orders", partitions=1, changes="1h")
    saved, key = gamut_db.table("consumers"), ("c", "orders/0")

    def write_until(handled: list[ChangeEvent]) -> None:
        deadline = time.monotonic() + 60
        while not handled and time.monotonic() < deadline:
            orders.put_many(dict.fromkeys(range(20), 1))

    def position_at_first_change() -> object:
        found = []

        def handler(_: ChangeEvent) -> None:
            if not found:
                found.append(saved.get(key))

        with running(gamut_db, handler, start="now") as handled, ThreadPoolExecutor() as pool:
            list(pool.map(write_until, [handled] * 4))
        saved.delete(key)
        return found[0]

    # Only a concurrent write arrives with the response to "now", so this takes several attempts.
    assert all(position_at_first_change() for _ in range(20))


def test_a_failed_change_is_retried_in_order(gamut_db: Client, orders: Table) -> None:
    seen = gamut_db.create_table("seen", partitions=1)

    def handler(change: ChangeEvent) -> None:
        seen.put("last", change.after.value, fenced_by=change.lock)
        if seen.increment("attempts") < 3:
            raise OSError("the mail server is unreachable")

    for number in range(3):
        orders.put("key", number)
    assert consume(gamut_db, 3, handler=handler) == [0, 1, 2]


def test_consumers_divide_the_partitions_and_take_over(gamut_db: Client, orders: Table) -> None:
    def receives(handled: list[ChangeEvent]) -> bool:
        orders.put_many({i: time.monotonic_ns() for i in range(8)})
        return bool(handled)

    with running(gamut_db, start="now") as first:
        wait_for(lambda: receives(first))
        with running(gamut_db, start="now") as second:
            wait_for(lambda: receives(second))
        orders.put_many(dict.fromkeys(range(8), "last"))
        wait_for(lambda: sum(each.after.value == "last" for each in first) == 8)
    delivered = [(each.key, each.version) for each in first + second]
    assert len(set(delivered)) == len(delivered)


def test_a_migration_preserves_the_order_of_each_key(
    gamut_db: Client, gamut_address: str, orders: Table
) -> None:
    orders.put_many({i: [i, 0] for i in range(6)})
    consume(gamut_db, 6)
    orders.put_many({i: [i, 1] for i in range(6)})
    gamut(gamut_address, "table alter orders --partitions 3")
    orders.put_many({i: [i, 2] for i in range(6)})
    by_key = sorted(consume(gamut_db, 12), key=lambda value: value[0])
    assert by_key == [[i, n] for i in range(6) for n in (1, 2)]
    [status] = json.loads(gamut(gamut_address, "status --output json"))["consumers"]
    assert (status["state"], status["lagMillis"]) == ("stopped", 0)


def test_a_recreated_table_is_not_skipped_silently(gamut_db: Client, orders: Table) -> None:
    orders.put("key", 1)
    consume(gamut_db, 1)
    gamut_db.drop_table("orders")
    gamut_db.create_table("orders", partitions=1, changes="1h").put("key", 2)
    with pytest.raises(ChangesGoneError) as failure:
        gamut_db.consumer("c").run(orders, pytest.fail)
    gamut_db.consumer("c").restart(orders, failure.value.position)
    assert consume(gamut_db, 1) == [2]


def test_a_cancelled_consumer_saves_its_position(
    gamut_db: Client, gamut_address: str, orders: Table
) -> None:
    async def consume_one() -> Any:
        async with connect_async(gamut_address) as db:
            queue: asyncio.Queue[ChangeEvent] = asyncio.Queue()
            task = asyncio.create_task(db.consumer("c").run("orders", queue.put))
            change = await asyncio.wait_for(queue.get(), 60)
            task.cancel()
            with pytest.raises(asyncio.CancelledError):
                await task
            return change.after.value

    for number in range(2):
        orders.put("key", number)
        assert asyncio.run(consume_one()) == number


def test_a_feed_ends_when_it_is_stopped(orders: Table) -> None:
    orders.put("key", 1)
    stop = Event()
    assert [stop.set() for _ in orders.changes("start", stop=stop)] == [None]
