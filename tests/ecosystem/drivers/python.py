"""The conformance driver for the blocking and the asyncio Python client.

Each operation is a coroutine. With the blocking client it never suspends, and runs in a thread.
"""

import asyncio
import base64
import http.client
import inspect
import itertools
import json
import ssl
import sys
import threading
import time
from contextlib import suppress
from pathlib import Path

import aiohttp
import gamutdb

VARIANT, SETTINGS = sys.argv[1], json.loads(sys.argv[2])
IS_ASYNC = VARIANT == "python-async"
CREDENTIALS = Path(SETTINGS["credentials"])
OPTIONS = {"timeout": SETTINGS["timeoutMs"] / 1000} if SETTINGS["timeoutMs"] else {}
DB = (gamutdb.connect_async if IS_ASYNC else gamutdb.connect)(
    *SETTINGS["addresses"], credentials=CREDENTIALS, **OPTIONS
)
LOCKS = {}
OUTPUT = threading.Lock()


async def done(result):
    return await result if inspect.isawaitable(result) else result


async def each_of(items):
    if IS_ASYNC:
        async for each in items:
            yield each
    else:
        for each in items:
            yield each


def finish(coroutine):
    try:
        coroutine.send(None)
    except StopIteration as end:
        return end.value
    raise AssertionError("the blocking client has suspended")


async def transact(db, body):
    return await done(db.transaction(body if IS_ASYNC else lambda tx: finish(body(tx))))


def to_key(pair):
    parts = [bytes.fromhex(part) for part in pair]
    with suppress(UnicodeDecodeError):
        parts = [part.decode() for part in parts]
    return tuple(parts) if parts[1] else parts[0]


def from_key(key):
    parts = key if isinstance(key, tuple) else (key, b"")
    return [(part.encode() if isinstance(part, str) else part).hex() for part in parts]


class Operations:
    def __init__(self, request):
        self.r = request
        self.db = DB.session(request["session"]) if "session" in request else DB
        self.table = self.db.table(request.get("table", "bench"))
        self.key = to_key(request["key"]) if "key" in request else None
        self.keys = [to_key(each) for each in request.get("keys", [])]

    async def get(self):
        item = await done(self.table.get(self.key))
        return item and {
            "values": [
                {"bytes": base64.b64encode(each.value).decode()}
                if isinstance(each.value, bytes)
                else {"value": each.value}
                for each in item.siblings
            ]
        }

    async def put(self):
        r = self.r
        options = {"if_absent": r.get("ifAbsent", False)}
        if "ifVersion" in r:
            options["if_version"] = r["ifVersion"]
        if "ttlMs" in r:
            options["ttl"] = r["ttlMs"] / 1000
        if "fence" in r:
            options["fenced_by"] = LOCKS[r["fence"]]
        value = base64.b64decode(r["bytes"]) if "bytes" in r else r["value"]
        return await done(self.table.put(self.key, value, **options))

    async def delete(self):
        await done(self.table.delete(self.key))

    async def rewrite(self):
        item = await done(self.table.get(self.key))
        await done(self.table.put(self.key, item.value))

    async def merge(self):
        item = await done(self.table.get(self.key))
        merged = sorted(element for sibling in item.siblings for element in sibling.value)
        await done(self.table.put(self.key, merged, context=item.context))

    async def take(self):
        change = gamutdb.Change().add("count", -1, at_least=0)
        return (await done(self.table.change(self.key, change))).numbers["count"]

    async def increment(self):
        await done(self.table.increment(self.key))

    async def putMany(self):
        items = dict.fromkeys(self.keys, self.r["value"])
        results = await done(self.table.put_many(items, if_absent=True))
        return ["ok" if isinstance(each, str) else each.code for each in results]

    async def getMany(self):
        return [
            isinstance(each, gamutdb.Item) for each in await done(self.table.get_many(self.keys))
        ]

    async def scan(self):
        return [from_key(i.key) async for i in each_of(self.table.scan(prefix=self.r["prefix"]))]

    async def query(self):
        items = self.table.query(self.r["index"], equal=self.r["equal"])
        return [from_key(item.key) async for item in each_of(items)]

    async def txn(self):
        async def body(tx):
            results = []
            for kind, key, value in self.r["ops"]:
                item = await done(tx.get(self.table, key))
                elements = item.value if item else []
                if kind == "append":
                    tx.put(self.table, key, [*elements, value])
                results.append([kind, key, value if kind == "append" else elements])
            return results

        return await transact(self.db, body)

    async def buy(self):
        async def body(tx):
            await done(tx.get(self.table, self.key))
            tx.change(self.table, self.key, gamutdb.Change().add("count", -1, at_least=0))
            tx.put(self.table, self.r["order"], 1, if_absent=True)

        await transact(self.db, body)

    async def number(self):
        """Stores an order under the next number. Another writer takes number 1 concurrently."""

        async def body(tx):
            number = (await done(tx.get(self.table, self.key))).value
            if number == 1:
                await done(self.table.put("o1", 1))
                await done(self.table.put(self.key, 2))
            if self.r["readsOrder"]:
                await done(tx.get(self.table, f"o{number}"))
            tx.put(self.table, f"o{number}", 1, if_absent=True)
            tx.put(self.table, self.key, number + 1)

        await transact(self.db, body)

    async def audit(self):
        """Reads the keys, and fails the function unless their values total 100."""

        async def body(tx):
            if sum([(await done(tx.get(self.table, key))).value for key in self.keys]) != 100:
                raise ArithmeticError

        with suppress(ArithmeticError):
            await transact(self.db, body)
            return True
        return False

    async def setAndModify(self):
        async def body(tx):
            value = [1]
            tx.change(self.table, self.key, gamutdb.Change().set("list", value))
            value[0] = 2

        await transact(self.db, body)

    async def changes(self):
        """Reads `count` changes, or up to the one that writes `until`."""
        found = []
        async for change in each_of(self.table.changes(self.r["start"])):
            values = [item and item.value for item in (change.before, change.after)]
            found.append(
                {"key": from_key(change.key), "values": values, "position": change.position}
            )
            if len(found) == self.r.get("count") or values[1] == self.r.get("until", ""):
                return found

    async def poll(self):
        """Reads a page of changes. Returns False if it cancels the call after `waitMs`."""
        with suppress(TimeoutError):
            await asyncio.wait_for(self.table.read_changes("start"), self.r["waitMs"] / 1000)
            return True
        return False

    async def awaitChanges(self):
        page = await done(self.table.read_changes("start", wait=self.r["waitMs"] / 1000))
        return page.position

    async def lock(self):
        r = self.r
        lock = self.db.lock(r["name"], lease=r["leaseMs"] / 1000, wait=r["waitMs"] / 1000)
        await done(lock.__aenter__() if IS_ASYNC else lock.__enter__())
        LOCKS[lock.token] = lock
        return lock.token

    async def isHeld(self):
        return LOCKS[self.r["token"]].is_held

    async def isLost(self):
        return LOCKS[self.r["token"]].lost.is_set()

    async def unlock(self):
        lock = LOCKS.pop(self.r["token"])
        await done(lock.__aexit__(None) if IS_ASYNC else lock.__exit__(None))

    async def close(self):
        await done(self.db.close())

    async def bench(self):
        method, value = self.r["method"], {"text": "x" * 245}
        plain = self.r["plain"] and PlainHttp.of(self.r["plain"])
        start = time.perf_counter()
        for _ in range(self.r["count"]):
            if plain:
                await plain.call(method, None if method == "GET" else json.dumps(value).encode())
            else:
                await done(self.table.get("k") if method == "GET" else self.table.put("k", value))
        return time.perf_counter() - start


class PlainHttp:
    """A persistent connection of http.client, or of aiohttp for asyncio."""

    instance = None

    @classmethod
    def of(cls, address):
        cls.instance = cls.instance or cls(address)
        return cls.instance

    def __init__(self, address):
        tls = ssl.create_default_context(cafile=CREDENTIALS / "ca.crt")
        token = (CREDENTIALS / "token").read_text().strip()
        self.headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
        if IS_ASYNC:
            connector = aiohttp.TCPConnector(ssl=tls)
            self.http = aiohttp.ClientSession(f"https://{address}", connector=connector)
        else:
            self.http = http.client.HTTPSConnection(address, context=tls)

    async def call(self, method, body):
        path = "/v1/tables/bench/items/k"
        if IS_ASYNC:
            async with self.http.request(method, path, data=body, headers=self.headers) as response:
                json.loads(await response.read())
        else:
            self.http.request(method, path, body, self.headers)
            response = self.http.getresponse()
            json.loads(response.read())
        assert response.status == 200


async def serve(request):
    operations = Operations(request)
    try:
        response = {"outcome": "ok", "result": await getattr(operations, request["op"])()}
    except gamutdb.SiblingsError:
        response = {"outcome": "rejected", "code": "siblings"}
    except gamutdb.GamutError as error:
        outcome = "rejected" if isinstance(error, gamutdb.RejectedError) else "unknown"
        response = {"outcome": outcome, "code": error.code, "message": str(error)}
    except Exception as error:
        response = {"outcome": "bug", "message": repr(error)}
    response.update(id=request["id"], session=operations.db.session_token)
    with OUTPUT:
        print(json.dumps(response), flush=True)


def inject_renumbering():
    """Gives each attempt a new operation ID, so that a retry is applied again."""
    encode = gamutdb._retry.Cluster._encode
    numbers = itertools.count(1_000_000)

    def renumbering(cluster, request, *arguments):
        if "Gamut-Operation-Id" in request.headers:
            request.headers["Gamut-Operation-Id"] = f"{cluster._id.text}.{next(numbers)}"
        return encode(cluster, request, *arguments)

    gamutdb._retry.Cluster._encode = renumbering


def main():
    if VARIANT == "python-renumbering":
        inject_renumbering()
    loop = asyncio.new_event_loop()
    threading.Thread(target=loop.run_forever, daemon=True).start()
    for line in sys.stdin:
        coroutine = serve(json.loads(line))
        if IS_ASYNC:
            asyncio.run_coroutine_threadsafe(coroutine, loop)
        else:
            threading.Thread(target=finish, args=[coroutine], daemon=True).start()


main()
