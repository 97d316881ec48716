"""Cancels, interrupts and outlives every call of the Python clients. Run it with local_node.py.

`drivers/node/lifecycle.test.mjs` and `drivers/go/lifecycle_test.go` cover the other clients.
"""

import asyncio
import inspect
import os
import signal
import socket
import socketserver
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from itertools import islice, product
from uuid import uuid4

import anyio
import gamutdb
from gamutdb import Change, RejectedError

ADDRESS = os.environ["GAMUT_ADDRESS"]
# Far less than the timeouts and leases of these tests.
PROMPT_SECONDS = 10


def enter(lock):
    return lock.__aenter__() if isinstance(lock, gamutdb.AsyncLock) else lock.__enter__()


def advance(iterator):
    return anext(iterator) if hasattr(iterator, "__anext__") else next(iterator)


def commit(db):
    async def write(tx):
        tx.put("scratch", "k", 1)

    is_async = isinstance(db, gamutdb.AsyncClient)
    return db.transaction(write if is_async else lambda tx: tx.put("scratch", "k", 1))


ITERATORS = {
    "Table.scan": lambda db: db.table("letters").scan(),
    "Table.query": lambda db: db.table("letters").query("by-n", equal=1),
    "Table.changes": lambda db: db.table("letters").changes("start"),
}
READS = {
    "Client.create_table": lambda db: db.create_table("letters", exist_ok=True),
    "Client.lock": lambda db: enter(db.lock(uuid4().hex, lease=600, wait=5)),
    "Client.read_all": lambda db: db.read_all([("letters", "a")]),
    "Client.tables": lambda db: db.tables(),
    "Consumer.restart": lambda db: db.consumer("c").restart("letters", "start"),
    "Consumer.run": lambda db: db.consumer("c").run("letters", print),
    "Table.count": lambda db: db.table("letters").count(),
    "Table.create_index": lambda db: db.table("letters").create_index("by-n", "n", exist_ok=True),
    "Table.index_duplicates": lambda db: db.table("users").index_duplicates("by-n"),
    "Table.wait_for_index": lambda db: db.table("users").wait_for_index("by-n"),
    "Table.indexes": lambda db: db.table("letters").indexes(),
    "Table.query_count": lambda db: db.table("letters").query_count("by-n", equal=1),
    "Table.query_page": lambda db: db.table("letters").query_page("by-n", equal=1),
    "Table.get": lambda db: db.table("letters").get("a"),
    "Table.get_many": lambda db: db.table("letters").get_many(["a"]),
    "Table.scan_page": lambda db: db.table("letters").scan_page(),
    "Table.read_changes": lambda db: db.table("letters").read_changes("start", wait=60),
    "Transaction.get": lambda db: db.transaction(lambda tx: tx.get("letters", "a")),
    "Transaction.get_many": lambda db: db.transaction(lambda tx: tx.get_many("letters", ["a"])),
    "Transaction.scan": lambda db: db.transaction(STEPS["Transaction.scan"]),
    "Transaction.query": lambda db: db.transaction(STEPS["Transaction.query"]),
    "Transaction.delete_range": lambda db: db.transaction(STEPS["Transaction.delete_range"]),
    **{name: lambda db, start=start: advance(start(db)) for name, start in ITERATORS.items()},
}
WRITES = {
    "Client.transaction": commit,
    "Client.alter_table": lambda db: db.alter_table("scratch", ttl="never"),
    "Client.drop_table": lambda db: db.drop_table("absent", missing_ok=True),
    "Table.drop_index": lambda db: db.table("scratch").drop_index("absent", missing_ok=True),
    "Table.delete_range": lambda db: db.table("scratch").delete_range(within="absent"),
    "Table.put": lambda db: db.table("scratch").put("k", 1),
    "Table.put_many": lambda db: db.table("scratch").put_many({"k": 1}),
    "Table.delete": lambda db: db.table("scratch").delete("k"),
    "Table.change": lambda db: db.table("scratch").change("d", Change(initial={}).set("n", 1)),
    "Table.increment": lambda db: db.table("scratch").increment("n"),
}
CALLS = READS | WRITES
STEPS = {
    "Transaction.get": lambda tx: tx.get("letters", "a"),
    "Transaction.get_many": lambda tx: tx.get_many("letters", ["a"]),
    "Transaction.scan": lambda tx: tx.scan("letters", within="a"),
    "Transaction.query": lambda tx: tx.query("users", "by-n", equal=1),
    "Transaction.delete_range": lambda tx: tx.delete_range("scratch", within="absent"),
    "Transaction.put": lambda tx: tx.put("scratch", "k", 1),
    "Transaction.delete": lambda tx: tx.delete("scratch", "k"),
    "Transaction.change": lambda tx: tx.change("scratch", "d", Change().set("n", 1)),
}
# The tests of locks interrupt Client.close. The others neither block nor change anything.
OTHERS = {"Client.close", "Client.consumer", "Client.table", "Client.session"}


class Relay(socketserver.ThreadingTCPServer):
    """Forwards connections to the node, and can stall the next request."""

    daemon_threads = True

    def __init__(self):
        super().__init__(("127.0.0.1", 0), None)
        self.address = f"127.0.0.1:{self.server_address[1]}"
        self._stalls = []
        threading.Thread(target=self.serve_forever, args=[0.02], daemon=True).start()

    @contextmanager
    def stall(self):
        """Provides an event that is set when a request arrives. Forwards the request on exit."""
        arrived, resumed = threading.Event(), threading.Event()
        self._stalls = [(arrived, resumed)]
        try:
            yield arrived
        finally:
            self._stalls = []
            resumed.set()

    def finish_request(self, client, _):
        def respond():
            with suppress(OSError):
                while data := node.recv(65536):
                    client.sendall(data)

        with suppress(OSError), socket.create_connection(tuple(ADDRESS.split(":"))) as node:
            threading.Thread(target=respond, daemon=True).start()
            while data := client.recv(65536):
                if self._stalls:
                    arrived, resumed = self._stalls.pop()
                    arrived.set()
                    resumed.wait(2 * PROMPT_SECONDS)
                node.sendall(data)
            time.sleep(1)  # Like a proxy, it lets the node execute an abandoned request.
            node.shutdown(socket.SHUT_RDWR)


def after(seconds):
    event = threading.Event()
    threading.Timer(seconds, event.set).start()
    return event


class Fixture:
    def setUp(self):
        self.relay = self.enterContext(Relay())
        self.addCleanup(self.relay.shutdown)
        self.direct = self.enterContext(gamutdb.connect(ADDRESS, timeout=60))

    @contextmanager
    def promptly(self, expected):
        start = time.monotonic()
        with self.assertRaises(expected):
            yield
        self.assertLess(time.monotonic() - start, PROMPT_SECONDS)

    def assert_free(self, name):
        with self.direct.lock(name, wait=PROMPT_SECONDS) as lock:
            self.assertTrue(lock.is_held)

    def test_every_method_is_listed(self):
        methods = {
            f"{name.removeprefix('Async')}.{method}"
            for name in gamutdb.__all__
            if getattr(gamutdb, name).__class__ is type
            if getattr(gamutdb, name).__module__ == self.module
            for method, _ in inspect.getmembers(getattr(gamutdb, name), inspect.isfunction)
            if not method.startswith("_")
        }
        self.assertEqual(methods, {*CALLS, *STEPS, *OTHERS})


class BlockingTest(Fixture, unittest.TestCase):
    module = "gamutdb._sync"
    # Sockets raise TimeoutError too, and the client must not take it for theirs.
    ERRORS = (KeyboardInterrupt, SystemExit, TimeoutError, ArithmeticError)

    def connect(self, attempt_timeout=60):
        db = gamutdb.connect(self.relay.address, timeout=60, attempt_timeout=attempt_timeout)
        db.table("scratch").put("k", 1)
        return self.enterContext(db)

    def interrupt(self, event, error=TimeoutError):
        """Raises an error from a signal handler after the event, and expects it to propagate."""

        def handle(*_):
            raise error

        def send():
            event.wait()
            time.sleep(0.02)  # Python misses a signal that arrives just before a system call.
            signal.pthread_kill(threading.main_thread().ident, signal.SIGUSR1)

        signal.signal(signal.SIGUSR1, handle)
        threading.Thread(target=send, daemon=True).start()
        return self.promptly(error)

    def test_an_interrupted_call_ends_and_leaves_its_session_usable(self):
        session = self.connect().session()
        for (name, call), error in product(CALLS.items(), self.ERRORS):
            with self.subTest(name, error=error):
                with self.relay.stall() as arrived, self.interrupt(arrived, error):
                    call(session)
                self.assertEqual(session.table("letters").get("b").value, {"n": 1})

    def test_close_ends_reads_lets_writes_finish_and_rejects_later_calls(self):
        for name, call in CALLS.items():
            with self.subTest(name), ThreadPoolExecutor() as pool:
                db = self.connect()
                with self.relay.stall() as arrived:
                    result = pool.submit(call, db)
                    self.assertTrue(arrived.wait(30))
                    db.close()
                    if name in READS:
                        self.assertRaises(RejectedError, result.result, PROMPT_SECONDS)
                if name in WRITES:
                    self.assertIsNone(result.exception(30))
                self.assertRaisesRegex(RejectedError, "closed", call, db.session())

    def test_an_iterator_continues_after_an_interruption_but_not_after_close(self):
        for name, start in ITERATORS.items():
            with self.subTest(name):
                db = self.connect()
                interrupted, closed, orphaned = start(db), start(db), start(db)
                with self.relay.stall() as arrived, self.interrupt(arrived, KeyboardInterrupt):
                    next(interrupted)
                self.assertCountEqual([each.key for each in islice(interrupted, 3)], "abc")
                self.assertEqual(next(closed).key, next(orphaned).key)
                closed.close()
                self.assertEqual(list(closed), [])
                db.close()
                for _ in range(2):
                    self.assertRaises(RejectedError, next, orphaned)

    def test_a_transaction_is_unusable_however_it_has_ended(self):
        for error in (None, *self.ERRORS):
            key = uuid4().hex

            def body(tx, key=key, error=error):
                self.tx = tx
                tx.put("scratch", key, tx.get("letters", "a").value)
                if error:
                    raise error

            with suppress(*self.ERRORS):
                self.direct.transaction(body)
            self.assertEqual(self.direct.table("scratch").get(key) is None, error is not None)
            for name, step in STEPS.items():
                with self.subTest(name, error=error):
                    self.assertRaisesRegex(RuntimeError, "has ended", step, self.tx)

    def test_an_interrupted_transaction_does_not_run_again_after_a_conflict(self):
        waiting = threading.Event()

        def body(tx):
            if not waiting.is_set():
                tx.get("letters", "a")
                tx.get("scratch", "k")
                self.direct.table("scratch").put("k", 2)
                waiting.set()
                time.sleep(30)

        with self.interrupt(waiting):
            self.direct.transaction(body)

    def test_an_interrupted_wait_leaves_the_lock_free(self):
        for error in self.ERRORS:
            with self.subTest(error):
                db, name = self.connect(), uuid4().hex
                with self.direct.lock(name), self.interrupt(after(0.5), error):
                    enter(db.lock(name, lease=600))
                self.assert_free(name)

    def test_a_wait_that_times_out_after_repeating_its_request_leaves_the_lock_free(self):
        name = uuid4().hex
        with self.direct.lock(name), self.assertRaises(gamutdb.LockHeldError):
            enter(self.connect().lock(name, lease=600, wait=7.5))
        self.assert_free(name)

    def test_a_request_that_arrives_after_its_withdrawal_leaves_the_lock_free(self):
        db, name = self.connect(attempt_timeout=2), uuid4().hex
        with self.relay.stall() as arrived, self.interrupt(arrived, KeyboardInterrupt):
            enter(db.lock(name, lease=600))
        time.sleep(0.5)
        self.assert_free(name)

    def test_an_interrupted_release_or_close_leaves_the_lock_free(self):
        for release in (lambda _, lock: lock.__exit__(None), lambda db, _: db.close()):
            db = self.connect()
            lock = enter(db.lock(uuid4().hex, lease=600))
            with self.relay.stall() as arrived:
                with self.interrupt(arrived, SystemExit):
                    release(db, lock)
                self.assert_free(lock.name)

    def test_entering_a_lock_twice_does_not_release_it(self):
        with self.direct.lock(uuid4().hex) as lock:
            self.assertRaises(RuntimeError, enter, lock)
            self.assertTrue(lock.is_held)


async def cancel_task(call, event):
    task = asyncio.ensure_future(call())
    await asyncio.to_thread(event.wait, 30)
    task.cancel()
    await task


async def cancel_scope(call, event):
    """Unlike a task, a scope cancels every later `await` too."""
    with anyio.CancelScope() as scope:
        waiting = asyncio.create_task(asyncio.to_thread(event.wait, 30))
        waiting.add_done_callback(lambda _: scope.cancel())
        return await call()
    raise asyncio.CancelledError


class AsyncioTest(Fixture, unittest.IsolatedAsyncioTestCase):
    module = "gamutdb._async"
    WAYS = (cancel_task, cancel_scope)

    async def connect(self, attempt_timeout=60):
        asyncio.get_running_loop().set_debug(False)
        db = gamutdb.connect_async(self.relay.address, timeout=60, attempt_timeout=attempt_timeout)
        await db.table("scratch").put("k", 1)
        return await self.enterAsyncContext(db)

    async def cancel(self, way, event, call, *arguments):
        with self.promptly(asyncio.CancelledError):
            await way(lambda: call(*arguments), event)

    async def test_a_cancelled_call_ends_and_leaves_its_session_usable(self):
        session = (await self.connect()).session()
        for (name, call), way in product(CALLS.items(), self.WAYS):
            with self.subTest(name, way=way):
                with self.relay.stall() as arrived:
                    await self.cancel(way, arrived, call, session)
                self.assertEqual((await session.table("letters").get("b")).value, {"n": 1})

    async def test_close_ends_reads_lets_writes_finish_and_rejects_later_calls(self):
        for name, call in CALLS.items():
            with self.subTest(name):
                db = await self.connect()
                with self.relay.stall() as arrived:
                    result = asyncio.ensure_future(call(db))
                    self.assertTrue(await asyncio.to_thread(arrived.wait, 30))
                    await db.close()
                    if name in READS:
                        with self.promptly(RejectedError):
                            await result
                if name in WRITES:
                    await result
                with self.assertRaisesRegex(RejectedError, "closed"):
                    await call(db.session())

    async def test_an_iterator_continues_after_a_cancellation_but_not_after_close(self):
        for (name, start), way in product(ITERATORS.items(), self.WAYS):
            with self.subTest(name, way=way):
                db = await self.connect()
                cancelled, closed, orphaned = start(db), start(db), start(db)
                with self.relay.stall() as arrived:
                    await self.cancel(way, arrived, anext, cancelled)
                self.assertCountEqual([(await anext(cancelled)).key for _ in range(3)], "abc")
                self.assertEqual((await anext(closed)).key, (await anext(orphaned)).key)
                await closed.aclose()
                self.assertIsNone(await anext(closed, None))
                await db.close()
                with self.assertRaises(RejectedError):
                    await anext(orphaned)

    async def test_a_cancelled_loop_receives_no_more_of_its_page(self):
        async def count(iterator, uses_scope):
            received = 0
            with suppress(asyncio.CancelledError), anyio.CancelScope() as scope:
                await anext(iterator)
                async for _ in iterator:
                    received += 1
                    (scope if uses_scope else asyncio.current_task()).cancel()
            return received

        db = await self.connect()
        for (name, start), uses_scope in product(ITERATORS.items(), (False, True)):
            with self.subTest(name, uses_scope=uses_scope):
                self.assertEqual(await asyncio.create_task(count(start(db), uses_scope)), 1)

    async def test_an_iterator_does_not_wait_for_other_tasks_before_each_element(self):
        table, prefix = (await self.connect()).table("scratch"), uuid4().hex
        await table.put_many({f"{prefix}{i}": i for i in range(200)})
        ran, observed = [], set()
        async for item in table.scan(prefix=prefix):
            asyncio.get_running_loop().call_soon(ran.append, item)
            observed.add(len(ran))
        self.assertIn(len(observed), range(1, 100))

    async def test_a_transaction_that_is_cancelled_before_its_commit_writes_nothing(self):
        async def transact(key, uses_scope):
            async def body(tx):
                self.tx = tx
                tx.put("scratch", key, (await tx.get("letters", "a")).value)
                (scope if uses_scope else asyncio.current_task()).cancel()

            with suppress(asyncio.CancelledError), anyio.CancelScope() as scope:
                await db.transaction(body)

        db = await self.connect()
        for uses_scope in (False, True):
            await asyncio.create_task(transact(key := uuid4().hex, uses_scope))
            await asyncio.sleep(0.3)
            self.assertIsNone(await db.table("scratch").get(key))
            for name, step in STEPS.items():
                with self.subTest(name), self.assertRaisesRegex(RuntimeError, "has ended"):
                    await step(self.tx)

    async def test_a_cancelled_wait_block_release_or_close_leaves_the_lock_free(self):
        async def block(db, lock):
            try:
                await db.table("letters").get("a")
            finally:
                await lock.__aexit__(asyncio.CancelledError)

        for way in self.WAYS:
            db, name = await self.connect(), uuid4().hex
            with self.direct.lock(name):
                await self.cancel(way, after(0.5), enter, db.lock(name, lease=600))
            await asyncio.to_thread(self.assert_free, name)
            for end in (block, lambda _, lock: lock.__aexit__(None), lambda db, _: db.close()):
                lock = await enter(db.lock(name, lease=600))
                with self.relay.stall() as arrived:
                    await self.cancel(way, arrived, end, db, lock)
                await asyncio.to_thread(self.assert_free, name)

    async def test_a_request_that_arrives_after_its_withdrawal_leaves_the_lock_free(self):
        db, name = await self.connect(attempt_timeout=2), uuid4().hex
        with self.relay.stall() as arrived:
            await self.cancel(cancel_task, arrived, enter, db.lock(name, lease=600))
        await asyncio.sleep(0.5)
        await asyncio.to_thread(self.assert_free, name)

    async def test_a_release_completes_although_the_event_loop_ends(self):
        async def main():
            # Closing this client would release the claim too.
            lock = gamutdb.connect_async(ADDRESS).lock(name, lease=600)
            await self.cancel(cancel_scope, after(0.5), enter, lock)

        with self.direct.lock(name := uuid4().hex):
            await asyncio.to_thread(asyncio.run, main())
        self.assert_free(name)


if __name__ == "__main__":
    unittest.main()
