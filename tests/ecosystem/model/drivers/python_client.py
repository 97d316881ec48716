"""The driver for the Python client. The argument is `blocking` or `asyncio`."""

import asyncio
import inspect
import json
import re
import sys
import traceback
from itertools import islice
from pathlib import Path
from types import SimpleNamespace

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
    **dict.fromkeys(["prefix", "within", "sort_prefix"], to.part),
    **dict.fromkeys(["limit", "partition"], to.integer),
    **dict.fromkeys(["table", "index", "level", "name", "owner", "if_version", "context"], to.text),
}
ERROR_TYPES = {
    "condition_not_met": gamutdb.ConditionError,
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
        "before": event.before and value_of(event.before),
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
    if isinstance(error, gamutdb.ChangesGoneError):
        response["position"] = error.position
    return response


def responses(results, convert):
    is_error = gamutdb.GamutError.__instancecheck__
    return [error_of(each) if is_error(each) else {"ok": convert(each)} for each in results]


def build_change(steps, initial=None):
    change = gamutdb.Change(initial=to.document(initial)) if initial else gamutdb.Change()
    for step in map(dict, steps):
        method, field = getattr(change, step.pop("op")), to.text(step.pop("field"))
        change = method(field, **{name: to.document(each) for name, each in step.items()})
    assert len(change.steps) == len(steps) and (change.initial is None) == (initial is None)
    return change


def with_bounds(options, convert):
    return options | {name: convert(options[name]) for name in ("start", "end") if name in options}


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
        found = {
            name: CONVERSIONS[name](each) if name in CONVERSIONS else each
            for name, each in call.items()
        }
        if found.pop("op") == "change":
            found["change"] = build_change(found.pop("steps"), found.pop("initial", None))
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
        connect = gamutdb.connect_async if IS_ASYNC else gamutdb.connect
        client = connect(*addresses, decimals=random.random() < 0.5, **seconds(options))
        self.client = await enter(client)

    def open_session(self, name, resume=None):
        token = [to.text(self.sessions[resume].session_token)] if resume else []
        session = self.sessions["".join(name)] = self.db.session(*token)
        assert token in ([], [session.session_token])

    async def create_table(self, table, options, **exist_ok):
        options = {re.sub("([A-Z])", r"_\1", name).lower(): each for name, each in options.items()}
        assert (await result(self.db.create_table(table, **exist_ok, **options))).name == table

    async def get(self, table, **options):
        return item_of(await result(self.db.table(table).get(**options)))

    def put(self, table, **options):
        return self.db.table(table).put(**options)

    def delete(self, table, **options):
        return self.db.table(table).delete(**options)

    async def change(self, table, **options):
        changed = await result(self.db.table(table).change(**options))
        numbers = {name: dumps(each) for name, each in changed.numbers.items()}
        return {"version": changed.version, "numbers": numbers}

    async def increment(self, table, **options):
        number = await result(self.db.table(table).increment(**options))
        return None if number is None else dumps(number)

    async def get_many(self, table, keys, **options):
        keys = random.choice([list, iter])(map(to.key, keys))
        return responses(await result(self.db.table(table).get_many(keys, **options)), item_of)

    async def put_many(self, table, items, **options):
        items = {to.key(each["key"]): to.value(each["value"]) for each in items}
        return responses(await result(self.db.table(table).put_many(items, **options)), str)

    async def scan(self, table, **options):
        items = self.db.table(table).scan(**with_bounds(options, to.part))
        return list(map(item_of, await collect(items)))

    async def scan_pages(self, table, **options):
        options, pages = with_bounds(options, to.part), []
        while True:
            page = await result(self.db.table(table).scan_page(**options))
            pages.append(list(map(item_of, page.items)))
            if page.token is None:
                return pages
            options["token"] = to.text(page.token)

    async def query(self, table, **options):
        if "level" in options:
            raise Unsupported
        items = self.db.table(table).query(**with_bounds(options, to.index_bound))
        return list(map(item_of, await collect(items)))

    def transaction(self, steps, abort=False):
        async def body(tx):
            reads = []
            for step in steps:
                arguments = self.arguments(step)
                if random.random() < 0.5:
                    arguments["table"] = self.db.table(arguments["table"])
                item = await result(getattr(tx, step["op"])(**arguments))
                if step["op"] == "get":
                    assert item is None or key_of(item) == step["key"]
                    reads.append(item and value_of(item))
            if abort:
                raise Aborted
            return reads

        return self.db.transaction(body if IS_ASYNC else lambda tx: run_blocking(body(tx)))

    async def read_changes(self, table, start, **options):
        table, changes = self.db.table(table), []
        while True:
            page = await result(table.read_changes(to.text(start), **seconds(options)))
            changes += map(event_of, page.changes)
            start = page.position
            if not page.changes:
                return {"changes": changes, "position": start}

    async def follow_changes(self, table, start, count, **options):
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
