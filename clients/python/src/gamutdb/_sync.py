"""The blocking API."""

import inspect
import os
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import AbstractContextManager, closing, nullcontext, suppress
from math import inf
from typing import Any, Self, TypeVar, Unpack

from ._client import BaseClient
from ._config import Config, ConnectOptions
from ._errors import GamutError
from ._http import Pool
from ._iterators import BlockingIterator
from ._locks import Lease, Leases, Schedule
from ._responses import Response
from ._retry import Cluster, Session
from ._steps import Attempt, NoResponse, Operation, Race
from ._tables import TableOperations, create_table
from ._transactions import NamedTable, Retries, TransactionBuffer
from ._values import (
    BatchOptions,
    Change,
    Changed,
    ChangeEvent,
    ChangePage,
    Item,
    Key,
    Number,
    Page,
    QueryOptions,
    ScanOptions,
    WriteOptions,
)

T = TypeVar("T")


def connect(*addresses: str, **options: Unpack[ConnectOptions]) -> "Client":
    """Returns a client that fails over between nodes, given as `HOST:PORT` of their HTTP ports.

    Connections are opened on demand, so the first call reports an unreachable cluster.

    The attempt timeout grows by five round trips between distant nodes, and doubles after each
    attempt that times out. With several addresses, a write first requests `/livez` unless the node
    has responded within five seconds. The client remains usable after a `fork`, but held locks stay
    with the parent.
    """
    config = Config(addresses, options)
    return Client(Cluster(config), Pool(config), None)


def _complete(cleanup: Callable[[], None]) -> None:
    """Runs an idempotent cleanup. If it is interrupted, a thread completes it."""
    try:
        cleanup()
    except BaseException:
        threading.Thread(target=cleanup, name="gamut-cleanup", daemon=False).start()
        raise


class Client(BaseClient):
    """A client of a cluster. Thread-safe; an application needs only one."""

    def __init__(
        self, cluster: Cluster, pool: Pool, session: Session | None, leases: Leases | None = None
    ):
        super().__init__(cluster, session, leases)
        self._pool = pool
        self._turns: dict[int, threading.Lock] = {}

    def table(self, name: str) -> "Table":
        """Returns a handle for a table, without checking that it exists."""
        return Table(self, name)

    def create_table(self, name: str, *, exist_ok: bool = False, **options: Any) -> "Table":
        """Creates a table with options of `gamut table create`, such as `strategy="leaderless"`.

        With `exist_ok`, an existing table is returned unchanged, whatever its options are.
        """
        self._run(create_table(self._cluster, name, exist_ok, options))
        return self.table(name)

    def session(self, token: str | None = None) -> "Client":
        """Returns a view of this client whose calls read their own writes on any node."""
        return Client(self._cluster, self._pool, Session(token or "new"), self._leases)

    def transaction(self, body: Callable[["Transaction"], T]) -> T:
        """Runs `body` in a serializable transaction, and returns its result.

        After a conflict, `body` runs again, so it should have no other side effects.

        Reads are validated at the end, so a run that is about to be repeated can see items from
        different times. If `body` fails after reading several items and one of them has changed, it
        runs again; otherwise, the caller receives its error. A condition that is not satisfied
        fails the transaction once the reads are known to be unchanged. A commit that an unavailable
        partition aborts is retried.

        Scans and queries are not part of the transaction, and neither are calls on a table.
        """
        retries = Retries(self._cluster)
        while True:
            transaction = Transaction(self)
            try:
                result = transaction._execute(body)
            except Exception as error:
                if self._run(transaction._runs_again(error, retries)):
                    continue
                raise
            if inspect.isawaitable(result):
                raise TypeError("an asynchronous transaction requires connect_async")
            transaction._check_executed(body, result)
            if self._run(transaction._commit(retries)):
                return result

    def lock(
        self, name: str, *, lease: float = 10, wait: float = 60, owner: str | None = None
    ) -> "Lock":
        """Returns a lock for a `with` statement, which waits up to `wait` seconds for it.

        Entering raises `LockHeldError` if the wait times out. A frozen node delays the wait by less
        than ten seconds. Leaving blocks for at most the client's timeout; a failed release is then
        retried in the background for five minutes.
        """
        return Lock(self, name, lease, wait, owner)

    def close(self) -> None:
        """Releases this client's locks and closes its connections. Has no effect on a session."""
        if self._session is None:
            deadline = self._begin_close()
            _complete(lambda: self._close(deadline))

    def _close(self, deadline: float) -> None:
        self._pool.abort()
        try:
            for release in self._leases.revoke_all(deadline):
                self._run_concurrently(release)
        finally:
            self._pool.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _run(self, operation: Operation[T]) -> T:
        with self._turn():
            return self._run_concurrently(operation)

    def _turn(self) -> AbstractContextManager[Any]:
        """Session tokens cannot be merged, so the calls of a session run one at a time."""
        if self._session is None:
            return nullcontext()
        # A forked child does not have the thread that may hold the parent's lock.
        return self._turns.setdefault(os.getpid(), threading.Lock())

    def _run_concurrently(self, operation: Operation[T]) -> T:
        result: Response | NoResponse | None = None
        with closing(operation):
            while True:
                try:
                    step = operation.send(result)
                except StopIteration as end:
                    value: T = end.value
                    return value
                if isinstance(step, Attempt):
                    result = self._pool.send(step)
                elif isinstance(step, Race):
                    result = self._pool.race(step)
                else:
                    time.sleep(step)


class Table:
    """A table. A write returns if it was applied, and otherwise raises `RejectedError` or
    `UnknownOutcomeError`."""

    def __init__(self, client: Client, name: str):
        self.name = name
        self._client = client
        self._operations = TableOperations(client._cluster, name, client._session)

    def get(self, key: Key, *, level: str | None = None) -> Item | None:
        """Returns an item, or None if it does not exist."""
        return self._client._run(self._operations.get(key, level))

    def put(self, key: Key, value: Any, **options: Unpack[WriteOptions]) -> str:
        """Stores `bytes` unchanged and any other value as JSON. Returns the new version."""
        return self._client._run(self._operations.put(key, value, options))

    def delete(self, key: Key, **options: Unpack[WriteOptions]) -> str:
        """Deletes an item if it exists. Returns the version of the deletion."""
        return self._client._run(self._operations.delete(key, options))

    def change(self, key: Key, change: Change, **options: Unpack[WriteOptions]) -> Changed:
        """Updates fields of a document atomically."""
        return self._client._run(self._operations.change(key, change, options))

    def increment(
        self,
        key: Key,
        amount: Number = 1,
        *,
        at_least: Number = -inf,
        at_most: Number = inf,
    ) -> Number | None:
        """Adds to a number or counter. Returns the result if the table's strategy knows it."""
        return self._client._run(self._operations.increment(key, amount, at_least, at_most))

    def get_many(
        self, keys: Iterable[Key], *, level: str | None = None
    ) -> list[Item | None | GamutError]:
        """Reads a batch. Each key has its own result, which can be an error."""
        return self._client._run(self._operations.get_many(keys, level))

    def put_many(
        self, items: Mapping[Any, Any], **options: Unpack[BatchOptions]
    ) -> list[str | GamutError]:
        """Writes a batch, not atomically. Check each result: it is a version or an error."""
        return self._client._run(self._operations.put_many(items, options))

    def scan(self, **options: Unpack[ScanOptions]) -> Iterator[Item]:
        """Iterates over all matching items, fetching them page by page."""
        return BlockingIterator(self._operations.scan(options), self._client._run)

    def scan_page(
        self, *, limit: int = 100, token: str | None = None, **options: Unpack[ScanOptions]
    ) -> Page:
        """Returns one page of a scan. Pass its `token` to read the next page."""
        return self._client._run(self._operations.scan_page(limit, token, options))

    def query(self, index: str, **options: Unpack[QueryOptions]) -> Iterator[Item]:
        """Iterates over the items that an index finds. Use a tuple for several fields."""
        return BlockingIterator(self._operations.query(index, options), self._client._run)

    def read_changes(
        self, start: str, *, wait: float = 0, partition: int | None = None
    ) -> ChangePage:
        """Returns the changes after `"start"`, `"now"` or a position, waiting up to `wait`."""
        operation = self._operations.read_changes(start, wait, partition)
        return self._client._run_concurrently(operation)

    def changes(self, start: str, *, partition: int | None = None) -> Iterator[ChangeEvent]:
        """Follows the change feed indefinitely. Once it has a position, it waits through outages.

        `"now"` is the time at which the iteration begins.

        After a cancellation, iterating again resumes the feed. It raises `ChangesGoneError` if the
        changes are no longer retained.
        """
        cursor = self._operations.changes(start, partition)
        return BlockingIterator(cursor, self._client._run_concurrently)


class Transaction(TransactionBuffer):
    """The reads and writes of `Client.transaction`."""

    def __init__(self, client: Client):
        super().__init__(client._cluster, client._session)
        self._client = client

    def get(self, table: NamedTable | str, key: Key) -> Item | None:
        """Reads an item. The transaction commits only if the item is still unchanged."""
        return self._client._run(self._get(table, key))

    def _execute(self, body: Callable[["Transaction"], T]) -> T:
        try:
            return body(self)
        finally:
            self._is_finished = True


class Lock(Lease):
    """A distributed lock. Leaving its `with` block raises `LockLostError` if it was lost."""

    def __init__(self, client: Client, name: str, lease: float, wait: float, owner: str | None):
        super().__init__(client._leases, name, lease, wait, owner)
        self.lost: threading.Event = threading.Event()
        """Set when the lock is lost."""
        self._run = client._run_concurrently
        self._released = threading.Event()
        self._wait_ended = threading.Event()

    def __enter__(self) -> Self:
        self._check_unused()
        try:
            if self._wait > 0:
                threading.Thread(target=self._keep_place, daemon=True).start()
            self._run(self._acquire())
            self._wait_ended.set()
            threading.Thread(target=self._keep, name=f"gamut-lock-{self.name}", daemon=True).start()
            return self
        except BaseException as error:
            _complete(self._withdraw)
            self._release_again_if_cancelled(error)
            raise

    def _run_in_background(self, operation: Operation[None]) -> None:
        with suppress(RuntimeError):  # The interpreter is shutting down.
            threading.Thread(target=self._run, args=[operation], daemon=True).start()

    def _run_schedule(self, schedule: Schedule, stop: threading.Event) -> None:
        for pause, operation in schedule:
            if stop.wait(pause):
                return
            self._run(operation)

    def _keep_place(self) -> None:
        self._run_schedule(self._waiting_renewals(), self._wait_ended)

    def _withdraw(self) -> None:
        self._wait_ended.set()
        self._released.set()
        self._run(self._release())

    def _keep(self) -> None:
        try:
            self._run_schedule(self._renewals(), self._released)
        finally:
            if not self._released.is_set():
                self.lost.set()

    def __exit__(self, error: type[BaseException] | None, *_: object) -> None:
        if self._pid != os.getpid():
            return  # The lock belongs to the parent process.
        was_held = self.is_held
        _complete(self._withdraw)
        self._report_loss(was_held, error)
