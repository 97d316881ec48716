"""The driver for the Python client. The argument is `blocking` or `asyncio`."""

import asyncio
import inspect
import json
import re
import socket
import sys
import threading
import traceback
from collections.abc import Callable
from decimal import Decimal
from itertools import islice
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import gamutdb

from ..documents import dumps
from . import python_values as to
from .python_usage import Usage
from .python_values import random

IS_ASYNC = sys.argv[1] == "asyncio"
CONVERSIONS = {
    "key": to.key,
    "value": to.value,
    "ttl": to.ttl,
    "equal": to.index_values,
    **dict.fromkeys(["amount", "at_least", "at_most"], to.document),
    **dict.fromkeys(["prefix", "within", "sort_prefix", "sort_start", "sort_end"], to.part),
    **dict.fromkeys(["where", "if_fields"], to.conditions),
    "select": to.paths,
    **dict.fromkeys(["limit", "partition"], to.integer),
    **dict.fromkeys(["table", "index", "level", "name", "owner", "if_version", "context"], to.text),
    **dict.fromkeys(["returning", "token"], to.text),
}
ERROR_TYPES = {
    "condition_not_met": gamutdb.ConditionError,
    "duplicate_value": gamutdb.DuplicateValueError,
    "fenced": gamutdb.FencedError,
    "lock_held": gamutdb.LockHeldError,
    "changes_gone": gamutdb.ChangesGoneError,
    "unavailable": gamutdb.UnavailableError,
}


class Aborted(Exception):
    pass


class Unsupported(Exception):
    pass


def exports():
    """Returns the exported names, without those of the other API."""
    twins = {name: re.sub("^Async|_async$", "", name) for name in gamutdb.__all__}
    others = {twin if IS_ASYNC else name for name, twin in twins.items() if twin != name}
    return [name for name in twins if name not in others]


async def result(returned):
    return await returned if inspect.isawaitable(returned) else returned


def run_blocking(coroutine):
    """Runs a coroutine that makes only blocking calls, and so never suspends."""
    try:
        coroutine.send(None)
    except StopIteration as end:
        return end.value
    raise AssertionError("a blocking call has suspended")


async def collect(iterator, count=None):
    if not IS_ASYNC:
        return list(islice(iterator, count))
    if count is None:
        return [each async for each in iterator]
    return [await anext(iterator) for _ in range(count)]


async def enter(manager):
    return await manager.__aenter__() if IS_ASYNC else manager.__enter__()


async def leave(manager):
    await result((manager.__aexit__ if IS_ASYNC else manager.__exit__)(None, None, None))


def seconds(options):
    return {
        name.removesuffix("_ms"): each / 1000 if name.endswith("_ms") else each
        for name, each in options.items()
    }


def key_of(owner):
    parts = owner.key if isinstance(owner.key, tuple) else (owner.key, b"")
    parts = tuple(each.encode() if isinstance(each, str) else each for each in parts)
    assert parts == owner.key_bytes
    return [each.hex() for each in parts]


def value_of(owner):
    value = owner.value
    return {"bytes": value.hex()} if type(value) is bytes else {"json": dumps(value)}


def item_of(item):
    if item is None:
        return None
    try:
        _ = item.value
        owners = random.choice([item.siblings, [item]])
    except gamutdb.SiblingsError:
        owners = item.siblings
        assert len(owners) > 1
    siblings = [
        {"value": value_of(it), "version": it.version, "expires": it.expires and millis(it.expires)}
        for it in owners
    ]
    return {"key": key_of(item), "siblings": siblings, "context": item.context}


def millis(time):
    return time.timestamp() * 1000


def event_of(event):
    return {
        "key": key_of(event),
        "before": "omitted" if event.before_omitted else event.before and value_of(event.before),
        "after": event.after and value_of(event.after),
        "version": event.version,
        "time": millis(event.time),
        "position": event.position,
    }


def error_of(error):
    if not isinstance(error, ERROR_TYPES.get(error.code, gamutdb.RejectedError)):
        return {"failure": repr(error)}
    response = {"error": error.code, "message": str(error)}
    if isinstance(error, gamutdb.ConditionError):
        response["current_version"] = error.current_version
        response["cause"] = error.reason
        response["table"] = error.table
        response["key"] = [each.hex() for each in gamutdb.Item(error.key, ()).key_bytes]
    if isinstance(error, gamutdb.DuplicateValueError):
        if error.existing_key is None:
            return {"error": "index_conflicts"}
        assert error.table and error.key is not None
        response |= {
            "index": error.index,
            "existing_key": key_of(gamutdb.Item(error.existing_key, ())),
        }
    if isinstance(error, gamutdb.ChangesGoneError):
        response["position"] = error.position
    return response


def responses(results, convert):
    is_error = gamutdb.GamutError.__instancecheck__
    return [error_of(each) if is_error(each) else {"ok": convert(each)} for each in results]


def build_change(steps, initial=None):
    change = gamutdb.Change(initial=to.document(initial)) if initial else gamutdb.Change()
    for step in map(dict, steps):
        method, field = getattr(change, step.pop("op")), to.path(step.pop("field"))
        change = method(field, **{name: to.document(each) for name, each in step.items()})
    assert len(change.steps) == len(steps) and (change.initial is None) == (initial is None)
    return change


def with_bounds(options, convert):
    return options | {name: convert(options[name]) for name in ("start", "end") if name in options}


def snake_case(options: dict[str, Any]) -> dict[str, Any]:
    return {re.sub("([A-Z])", r"_\1", name).lower(): each for name, each in options.items()}


def written(returned: str | gamutdb.Changed) -> Any:
    if isinstance(returned, str):
        return returned
    return {"version": returned.version, "item": item_of(returned.item)}


def record_of(item: gamutdb.Item[to.Record] | None) -> dict[str, Any] | None:
    return item and {name: to.tagged(each) for name, each in vars(item.value).items()}


def number_types(value: Any) -> set[type]:
    if isinstance(value, dict | list):
        return set().union(*map(number_types, value.values() if isinstance(value, dict) else value))
    return {type(value)} & {int, float, Decimal}


async def pages(read: Callable[..., Any], options: dict[str, Any]) -> list[list[Any]]:
    found = []
    while True:
        page = await result(read(options))
        found.append(list(map(item_of, page.items)))
        if page.token is None:
            return found
        options["token"] = to.text(page.token)


def connect(*addresses: str, **options: Any) -> Any:
    return (gamutdb.connect_async if IS_ASYNC else gamutdb.connect)(*addresses, **options)


def transact(db: Any, body: Callable[[Any], Any]) -> Any:
    return db.transaction(body if IS_ASYNC else lambda tx: run_blocking(body(tx)))


async def interrupted_range_delete(token: str | None) -> str | None:
    """Loses the response to a range delete, and returns the token that resumes it."""
    with socket.create_server(("127.0.0.1", 0)) as silent:
        db = connect(f"127.0.0.1:{silent.getsockname()[1]}", timeout=0.2)
        try:
            await result(db.table("t").delete_range(all=True, token=token))
        except gamutdb.IncompleteRangeDeleteError as error:
            assert error.deleted == 0
            return error.token
        finally:
            await result(db.close())
    raise AssertionError("the range delete has succeeded without a response")


class Driver:
    def __init__(self):
        self.usage = Usage(gamutdb, exports())
        self.db = self.client = None
        self.sessions, self.locks = {}, {}

    async def respond(self, call):
        random.seed(call.pop("seed"))
        call.pop("complete", None)
        self.db = self.sessions[call.pop("session")] if "session" in call else self.client
        try:
            if not hasattr(self, call["op"]):
                raise Unsupported
            return {"ok": await result(getattr(self, call["op"])(**self.arguments(call)))}
        except Unsupported:
            return {"unsupported": True}
        except Aborted:
            return {"error": "aborted"}
        except gamutdb.GamutError as error:
            return error_of(error)
        except (TypeError, ValueError):
            return {"error": "invalid_request", "message": traceback.format_exc(-2)}
        except Exception:
            return {"failure": traceback.format_exc()}

    def arguments(self, call):
        if call["op"].startswith("typed_") or call["op"] == "list_tables":
            return {name: each for name, each in call.items() if name != "op"}
        found = {
            name: CONVERSIONS[name](each) if name in CONVERSIONS else each
            for name, each in call.items()
        }
        if found.pop("op") == "change":
            found["change"] = build_change(found.pop("steps"), found.pop("initial", None))
        if "keys" in found:
            found["keys"] = random.choice([list, iter])(map(to.key, found["keys"]))
        if fence := found.get("fenced_by"):
            copy = SimpleNamespace(name=to.text(fence["name"]), token=int(fence["token"]))
            held = self.locks.get(fence["name"], copy)
            found["fenced_by"] = held if held.token == copy.token else copy
        return found

    def unused(self):
        return sorted(self.usage.unused)

    async def connect(self, http, native, user=None, is_reachable=True, **options):
        if self.client:
            await result(leave(self.client) if random.random() < 0.5 else self.client.close())
            assert all(lock.lost.is_set() and not lock.is_held for lock in self.locks.values())
            self.locks.clear()
        if "credentials" in options:
            options["credentials"] = random.choice([str, Path])(options["credentials"])
        addresses = random.choice([[to.text(http)], [http, http], [f"{http}, {http}"]])
        self.reconnect = lambda **more: connect(*addresses, **seconds(options), **more)
        client = self.reconnect(decimals=random.random() < 0.5)
        self.client = await enter(client)

    def open_session(self, name, resume=None):
        token = [to.text(self.sessions[resume].session_token)] if resume else []
        session = self.sessions["".join(name)] = self.db.session(*token)
        assert token in ([], [session.session_token])

    async def create_table(self, table, options, **exist_ok):
        options = snake_case(options)
        assert (await result(self.db.create_table(table, **exist_ok, **options))).name == table

    async def get(self, table, **options):
        return item_of(await result(self.db.table(table).get(**options)))

    async def put(self, table, **options):
        return written(await result(self.db.table(table).put(**options)))

    async def delete(self, table, **options):
        return written(await result(self.db.table(table).delete(**options)))

    async def change(self, table, **options):
        changed = await result(self.db.table(table).change(**options))
        numbers = {name: dumps(it) for name, it in changed.numbers.items() if isinstance(name, str)}
        response = {"version": changed.version, "numbers": numbers}
        if len(numbers) < len(changed.numbers):
            added = [step["add"] for step in options["change"].steps if "add" in step]
            response["sums"] = [dumps(changed.numbers[field]) for field in added]
        return response | (written(changed) if "returning" in options else {})

    async def increment(self, table, **options):
        number = await result(self.db.table(table).increment(**options))
        return None if number is None else dumps(number)

    async def get_many(self, table, keys, **options):
        return responses(await result(self.db.table(table).get_many(keys, **options)), item_of)

    async def put_many(self, table, items, **options):
        items = {to.key(each["key"]): to.value(each["value"]) for each in items}
        return responses(await result(self.db.table(table).put_many(items, **options)), str)

    async def scan(self, table, **options):
        items = self.db.table(table).scan(**with_bounds(options, to.part))
        return list(map(item_of, await collect(items)))

    def scan_pages(self, table, **options):
        return pages(lambda it: self.db.table(table).scan_page(**it), with_bounds(options, to.part))

    def count(self, table: str, **options: Any) -> Any:
        return self.db.table(table).count(**with_bounds(options, to.part))

    async def delete_range(self, table: str, **options: Any) -> int:
        if "token" in options:
            options["token"] = await interrupted_range_delete(options["token"])
        return await result(self.db.table(table).delete_range(**with_bounds(options, to.part)))

    async def query(self, table, **options):
        items = self.db.table(table).query(**with_bounds(options, to.index_bound))
        return list(map(item_of, await collect(items)))

    def query_pages(self, table: str, **options: Any) -> Any:
        return pages(
            lambda it: self.db.table(table).query_page(**it), with_bounds(options, to.index_bound)
        )

    def query_count(self, table: str, **options: Any) -> Any:
        return self.db.table(table).query_count(**with_bounds(options, to.index_bound))

    async def read_all(self, items: list[dict[str, Any]]) -> list[Any]:
        table = random.choice([to.text, self.db.table])
        keys = ((table(each["table"]), to.key(each["key"])) for each in items)
        return list(map(item_of, await result(self.db.read_all(keys))))

    async def list_tables(self, prefix: str) -> list[dict[str, Any]]:
        return [
            {"name": table.name}
            | {re.sub("_(.)", lambda m: m[1].upper(), k): v for k, v in table.options.items()}
            for table in await result(self.db.tables())
            if table.name.startswith(prefix)
        ]

    def alter_table(self, table: str, options: dict[str, Any]) -> Any:
        return self.db.alter_table(table, **snake_case(options))

    def drop_table(self, table: str, **options: Any) -> Any:
        return self.db.drop_table(table, **options)

    def create_index(self, table: str, index: str, fields: list[str], **options: Any) -> Any:
        given = to.text(fields[0]) if len(fields) == 1 else to.paths(fields)
        return self.db.table(table).create_index(index, given, **options)

    def create_global_index(self, **options: Any) -> Any:
        return self.create_index(scope=to.text("global"), **options)

    def create_synchronous_index(self, **options: Any) -> Any:
        return self.create_index(**options, **{} if "unique" in options else {"synchronous": True})

    async def await_index(self, table: str, index: str) -> None:
        seen: list[gamutdb.Index] = []
        await result(self.db.table(table).wait_for_index(index, progress=seen.append))
        assert seen[-1].state == "ready"
        assert all((it.indexed is None) == (it.percent is None) for it in seen)

    async def index_duplicates(self, table: str, index: str) -> list[dict[str, Any]]:
        found = await result(self.db.table(table).index_duplicates(index))
        assert await result(self.db.table(table).index_duplicates(index, limit=1)) == found[:1]
        assert not any(it.more_keys or it.oversized for it in found)
        return [
            {
                "values": list(map(dumps, it.values)),
                "keys": [key_of(gamutdb.Item(key, ())) for key in it.keys],
            }
            for it in found
        ]

    def drop_index(self, table: str, index: str, **options: Any) -> Any:
        return self.db.table(table).drop_index(index, **options)

    async def list_indexes(self, table: str) -> list[dict[str, Any]]:
        found = await result(self.db.table(table).indexes())
        names = "name", "fields", "scope", "synchronous", "unique"
        return [{name: getattr(it, name) for name in names} for it in found]

    async def typed_put(self, table: str, key: list[Any], record: dict[str, Any]) -> None:
        fields = {name: to.typed(each) for name, each in record.items()}
        value = random.choice([fields, to.Record(**fields)])
        await result(self.db.table(table).put(tuple(map(to.typed, key)), value))

    async def typed_get(self, table: str, key: list[Any]) -> Any:
        records = self.db.table(table, model=to.Record)
        return record_of(await result(records.get(tuple(map(to.typed, key)))))

    async def typed_scan(self, table: str, sort_type: str | list[str], **given: Any) -> list[Any]:
        types = to.TYPES.get(str(sort_type)) or tuple(to.TYPES[each] for each in sort_type)
        options = {k: (to.conditions if k == "where" else to.typed)(v) for k, v in given.items()}
        items = await collect(self.db.table(table).scan(**options))
        return [to.tagged(gamutdb.decode_key(item.key[1], types)) for item in items]

    async def typed_query(self, table: str, index: str, **bounds: Any) -> list[Any]:
        options = {name: to.typed(each) for name, each in bounds.items()}
        items = self.db.table(table, model=to.Record).query(index, **options)
        return list(map(record_of, await collect(items)))

    async def read_numbers(self, table: str, key: Any, is_exact: bool) -> str:
        name, kind = ("decimal", Decimal) if is_exact else ("float", float)
        db = self.reconnect(fractions=name, integers=name)
        try:
            value = (await result(db.table(table).get(key))).value
        finally:
            await result(db.close())
        assert number_types(value) <= {kind}
        return dumps(value)

    async def consumer_run(self, table: str, name: str, start: str, count: int) -> list[Any]:
        events, stop = [], threading.Event()

        def handle(event: gamutdb.ChangeEvent) -> None:
            assert event.lock.token > 0
            events.append(event_of(event))
            if len(events) >= count:
                stop.set()

        consumer = self.db.consumer(name, start=to.text(start), lease=30)
        await result(consumer.run(random.choice([table, self.db.table(table)]), handle, stop=stop))
        return events

    def consumer_restart(self, table: str, name: str, start: str) -> Any:
        return self.db.consumer(name).restart(table, to.text(start))

    async def run_steps(self, tx, steps):
        reads = []
        for step in steps:
            op, arguments = step["op"], self.arguments(step)
            if random.random() < 0.5:
                arguments["table"] = self.db.table(arguments["table"])
            arguments = with_bounds(arguments, to.index_bound if op == "query" else to.part)
            found = await result(getattr(tx, op)(**arguments))
            if op == "get":
                assert found is None or key_of(found) == step["key"]
                reads.append(found and value_of(found))
            elif op == "get_many":
                reads.append([each and value_of(each) for each in found])
            elif op in ("scan", "query"):
                reads.append(list(map(item_of, found)))
            elif op == "delete_range":
                reads.append(found)
        return reads

    def transaction(self, steps, abort=False):
        async def body(tx):
            reads = await self.run_steps(tx, steps)
            if abort:
                raise Aborted
            return reads

        return transact(self.db, body)

    async def interrupted_transaction(self, steps, put, abort):
        other, puts = self.reconnect(), [self.arguments(put | {"op": "put"})]

        async def body(tx):
            reads = await self.run_steps(tx, steps)
            if puts:
                await result(other.table(puts[0].pop("table")).put(**puts.pop()))
                if abort:
                    raise Aborted
            return reads

        try:
            return await result(transact(self.db, body))
        finally:
            await result(other.close())

    async def bypass_transaction(self, table, key, is_strict):
        db = self.reconnect(strict_transactions=is_strict)
        try:
            return item_of(await result(transact(db, lambda _: result(db.table(table).get(key)))))
        finally:
            await result(db.close())

    async def read_changes(self, table, start, **options):
        table, changes = self.db.table(table), []
        while True:
            page = await result(table.read_changes(to.text(start), **seconds(options)))
            changes += map(event_of, page.changes)
            start = page.position
            if not page.changes:
                return {"changes": changes, "position": start}

    async def follow_changes(self, table, start, count, **options):
        options |= random.choice([{}, {"stop": threading.Event()}])
        events = self.db.table(table).changes(to.text(start), **options)
        return list(map(event_of, await collect(events, count)))

    async def lock(self, name, **options):
        lock = self.locks["".join(name)] = await enter(self.db.lock(name, **seconds(options)))
        assert lock.name == name and lock.is_held
        return str(lock.token)

    async def unlock(self, name):
        lock = self.locks.pop("".join(name))
        await leave(lock)
        assert not lock.is_held and not lock.lost.is_set()


async def main():
    driver = Driver()
    read = sys.stdin.readline
    while line := await asyncio.to_thread(read) if IS_ASYNC else read():
        print(json.dumps(await driver.respond(json.loads(line))), flush=True)


(asyncio.run if IS_ASYNC else run_blocking)(main())
