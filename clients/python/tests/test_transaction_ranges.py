"""Tests of range reads in transactions that need concurrency or a client's own state."""

import asyncio
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

import pytest

import gamutdb
from gamutdb import AsyncTransaction, Client, RejectedError, Table, Transaction


@dataclass
class Stay:
    nights: int


@pytest.fixture
def stays(gamut_db: Client) -> Table:
    table = gamut_db.create_table("stays", partitions=1)
    table.put((7, 1), {"nights": 1})
    return table


@pytest.fixture
def rival(gamut_address: str) -> Iterator[Table]:
    with gamutdb.connect(gamut_address) as db:
        yield db.table("stays")


@pytest.mark.parametrize("is_scan_first", [False, True])
@pytest.mark.parametrize("is_caught", [False, True])
def test_a_function_never_sees_two_versions_of_a_key(
    gamut_db: Client, stays: Table, rival: Table, is_scan_first: bool, is_caught: bool
) -> None:
    runs: list[list[Any]] = []

    def body(tx: Transaction) -> None:
        reads = [
            lambda: tx.scan(stays, within=7, select=["nights"])[0],
            lambda: tx.get(stays, (7, 1)),
        ]
        runs.append([reads.pop(0 if is_scan_first else 1)().value["nights"]])
        if len(runs) == 1:
            rival.put((7, 1), {"nights": 2})
        with suppress(*[RejectedError] * is_caught):
            runs[-1].append(reads[0]().value["nights"])

    gamut_db.transaction(body)
    assert runs == [[1], [2, 2]]


def test_a_write_beyond_the_limit_of_a_scan_is_no_conflict(
    gamut_db: Client, stays: Table, rival: Table
) -> None:
    def body(tx: Transaction) -> Any:
        [first] = tx.scan(gamut_db.table("stays", model=Stay), within=7, limit=1)
        rival.put((7, 2), {}, if_absent=True)
        return first.value

    assert gamut_db.transaction(body) == Stay(1)


def test_modifying_a_result_does_not_change_later_reads(gamut_db: Client, stays: Table) -> None:
    def body(tx: Transaction) -> Any:
        tx.scan(stays)[0].value.clear()
        return tx.get(stays, (7, 1)).value

    assert gamut_db.transaction(body) == {"nights": 1}


def test_an_error_that_cannot_be_validated_is_replaced(gamut_db: Client, stays: Table) -> None:
    gamut_db.alter_table("stays", changes="1h")
    stays.create_index("lagging", "nights", scope="global")

    def body(tx: Transaction) -> None:
        raise LookupError(tx.query(stays, "lagging", equal=5))

    with pytest.raises(RejectedError, match="asynchronous"):
        gamut_db.transaction(body)


def test_a_duplicate_that_results_from_an_outdated_read_runs_again(
    gamut_db: Client, stays: Table, rival: Table
) -> None:
    stays.create_index("by-nights", "nights", unique=True)

    def body(tx: Transaction) -> int:
        free = len(tx.scan(stays, within=7)) + 1
        if free == 2:
            rival.put((7, 2), {"nights": 2})
        tx.put(stays, 8, {"nights": free})
        return free

    assert gamut_db.transaction(body) == 3


def test_a_bypass_is_logged_once_for_each_call_site(
    gamut_db: Client, stays: Table, caplog: pytest.LogCaptureFixture
) -> None:
    def body(tx: Transaction) -> None:
        stays.get(1)
        stays.get(2)
        gamut_db.session().table("stays").scan()
        tx.get(stays, 3)
        with ThreadPoolExecutor() as unrelated:
            unrelated.submit(stays.count).result()

    for _ in range(2):
        gamut_db.transaction(body)
    stays.get(4)
    first = body.__code__.co_firstlineno
    calls = enumerate(["get", "get", "scan"], first + 1)
    expected = [f"Table.{method} at {__file__}:{line}" for line, method in calls]
    assert [each.partition(" is called")[0] for each in caplog.messages] == expected


def test_strict_mode_rejects_only_the_tasks_of_a_running_function(
    gamut_address: str, stays: Table
) -> None:
    async def main() -> None:
        async with gamutdb.connect_async(gamut_address, strict_transactions=True) as db:
            table, started, ended = db.table("stays"), asyncio.Event(), asyncio.Event()

            async def put_after(event: asyncio.Event, key: str) -> None:
                await event.wait()
                await table.put(key, {})

            async def body(tx: AsyncTransaction) -> asyncio.Task[None]:
                started.set()
                await unrelated
                with pytest.raises(RejectedError, match=f"AsyncTable.put in a task .* {__file__}"):
                    await asyncio.gather(table.put("bypass", {}))
                with pytest.raises(RejectedError, match="AsyncClient.transaction at"):
                    await db.transaction(body)
                return asyncio.create_task(put_after(ended, "later"))

            unrelated = asyncio.create_task(put_after(started, "unrelated"))
            later = await db.transaction(body)
            ended.set()
            await later

    asyncio.run(main())
    found = stays.get_many(["unrelated", "later", "bypass"])
    assert [each is not None for each in found] == [True, True, False]
