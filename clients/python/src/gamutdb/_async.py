"""The asyncio API. It mirrors the blocking API."""

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable, Coroutine, Iterable, Mapping
from contextlib import AbstractAsyncContextManager, closing, nullcontext, suppress
from math import inf
from typing import Any, Self, TypeVar, Unpack

from ._client import BaseClient
from ._config import Config, ConnectOptions
from ._errors import GamutError
from ._http import AsyncPool
from ._iterators import AsyncioIterator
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

# An event loop has only weak references to its tasks.
_cleanups: set[asyncio.Task[None]] = set()


def connect_async(*addresses: str, **options: Unpack[ConnectOptions]) -> "AsyncClient":
    """Returns a client that fails over between nodes, given as `HOST:PORT` of their HTTP ports.

    Connections are opened on demand, so the first call reports an unreachable cluster.

    The attempt timeout grows by five round trips between distant nodes, and doubles after each
    attempt that times out. With several addresses, a write first requests `/livez` unless the node
    has responded within five seconds.
    """
    config = Config(addresses, options)
    return AsyncClient(Cluster(config), AsyncPool(config), None)


async def _complete(cleanup: Callable[[], Awaitable[None]]) -> None:
    """Runs an idempotent cleanup, which continues if the caller is cancelled."""

    async def run() -> None:
        # Before asyncio.run returns, it cancels every task once and waits for it.
        with suppress(asyncio.CancelledError):
            return await cleanup()
        await cleanup()

    await asyncio.shield(_start(run()))


def _start(cleanup: Coroutine[Any, Any, None]) -> asyncio.Task[None]:
    task = asyncio.create_task(cleanup)
    _cleanups.add(task)
    task.add_done_callback(_cleanups.discard)
    return task


class AsyncClient(BaseClient):
    """A client of a cluster. Use it from one event loop."""

    def __init__(
        self,
        cluster: Cluster,
        pool: AsyncPool,
        session: Session | None,
        leases: Leases | None = None,
    ):
        super().__init__(cluster, session, leases)
        self._pool = pool
        self._lock = asyncio.Lock()
        self._loop: asyncio.AbstractEventLoop | None = None

    def table(self, name: str) -> "AsyncTable":
        """Returns a handle for a table, without checking that it exists."""
        return AsyncTable(self, name)

    async def create_table(
        self, name: str, *, exist_ok: bool = False, **options: Any
    ) -> "AsyncTable":
        """Creates a table with options of `gamut table create`, such as `strategy="leaderless"`.

        With `exist_ok`, an existing table is returned unchanged, whatever its options are.
        """
        await self._run(create_table(self._cluster, name, exist_ok, options))
        return self.table(name)

    def session(self, token: str | None = None) -> "AsyncClient":
        """Returns a view of this client whose calls read their own writes on any node."""
        return AsyncClient(self._cluster, self._pool, Session(token or "new"), self._leases)

    async def transaction(self, body: Callable[["AsyncTransaction"], Awaitable[T]]) -> T:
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
            transaction = AsyncTransaction(self)
            try:
                result = await transaction._execute(body)
            except Exception as error:
                if await self._run(transaction._runs_again(error, retries)):
                    continue
                raise
            transaction._check_executed(body, result)
            if await self._run(transaction._commit(retries)):
                return result

    def lock(
        self, name: str, *, lease: float = 10, wait: float = 60, owner: str | None = None
    ) -> "AsyncLock":
        """Returns a lock for an `async with` statement, which waits up to `wait` seconds for it.

        Entering raises `LockHeldError` if the wait times out. A frozen node delays the wait by less
        than ten seconds. Leaving blocks for at most the client's timeout; a failed release is then
        retried in the background for five minutes.
        """
        return AsyncLock(self, name, lease, wait, owner)

    async def close(self) -> None:
        """Releases this client's locks and closes its connections. Has no effect on a session."""
        if self._session is None:
            deadline = self._begin_close()
            self._pool.abort()
            await _complete(lambda: self._close(deadline))

    async def _close(self, deadline: float) -> None:
        releases = self._leases.revoke_all(deadline)
        try:
            await asyncio.gather(*map(self._run_concurrently, releases))
        finally:
            self._pool.close()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def _run(self, operation: Operation[T]) -> T:
        async with self._turn(), self._pool.calls():
            return await self._run_concurrently(operation)

    def _turn(self) -> AbstractAsyncContextManager[Any]:
        """Session tokens cannot be merged, so the calls of a session run one at a time."""
        if self._session is None:
            return nullcontext()
        if (loop := asyncio.get_running_loop()) is not self._loop:
            # A lock does not outlive its loop, as after a fork or a second asyncio.run.
            self._loop, self._lock = loop, asyncio.Lock()
        return self._lock

    async def _run_concurrently(self, operation: Operation[T]) -> T:
        result: Response | NoResponse | None = None
        with closing(operation):
            await asyncio.sleep(0)  # A task that is already cancelled must send nothing.
            while True:
                try:
                    step = operation.send(result)
                except StopIteration as end:
                    value: T = end.value
                    return value
                if isinstance(step, Attempt):
                    result = await self._pool.send(step)
                elif isinstance(step, Race):
                    result = await self._pool.race(step)
                else:
                    await asyncio.sleep(step)


class AsyncTable:
    """A table. A write returns if it was applied, and otherwise raises `RejectedError` or
    `UnknownOutcomeError`."""

    def __init__(self, client: AsyncClient, name: str):
        self.name = name
        self._client = client
        self._operations = TableOperations(client._cluster, name, client._session)

    async def get(self, key: Key, *, level: str | None = None) -> Item | None:
        """Returns an item, or None if it does not exist."""
        return await self._client._run(self._operations.get(key, level))

    async def put(self, key: Key, value: Any, **options: Unpack[WriteOptions]) -> str:
        """Stores `bytes` unchanged and any other value as JSON. Returns the new version."""
        return await self._client._run(self._operations.put(key, value, options))

    async def delete(self, key: Key, **options: Unpack[WriteOptions]) -> str:
        """Deletes an item if it exists. Returns the version of the deletion."""
        return await self._client._run(self._operations.delete(key, options))

    async def change(self, key: Key, change: Change, **options: Unpack[WriteOptions]) -> Changed:
        """Updates fields of a document atomically."""
        return await self._client._run(self._operations.change(key, change, options))

    async def increment(
        self,
        key: Key,
        amount: Number = 1,
        *,
        at_least: Number = -inf,
        at_most: Number = inf,
    ) -> Number | None:
        """Adds to a number or counter. Returns the result if the table's strategy knows it."""
        return await self._client._run(self._operations.increment(key, amount, at_least, at_most))

    async def get_many(
        self, keys: Iterable[Key], *, level: str | None = None
    ) -> list[Item | None | GamutError]:
        """Reads a batch. Each key has its own result, which can be an error."""
        return await self._client._run(self._operations.get_many(keys, level))

    async def put_many(
        self, items: Mapping[Any, Any], **options: Unpack[BatchOptions]
    ) -> list[str | GamutError]:
        """Writes a batch, not atomically. Check each result: it is a version or an error."""
        return await self._client._run(self._operations.put_many(items, options))

    def scan(self, **options: Unpack[ScanOptions]) -> AsyncIterator[Item]:
        """Iterates over all matching items, fetching them page by page."""
        return AsyncioIterator(self._operations.scan(options), self._client._run)

    async def scan_page(
        self, *, limit: int = 100, token: str | None = None, **options: Unpack[ScanOptions]
    ) -> Page:
        """Returns one page of a scan. Pass its `token` to read the next page."""
        return await self._client._run(self._operations.scan_page(limit, token, options))

    def query(self, index: str, **options: Unpack[QueryOptions]) -> AsyncIterator[Item]:
        """Iterates over the items that an index finds. Use a tuple for several fields."""
        return AsyncioIterator(self._operations.query(index, options), self._client._run)

    async def read_changes(
        self, start: str, *, wait: float = 0, partition: int | None = None
    ) -> ChangePage:
        """Returns the changes after `"start"`, `"now"` or a position, waiting up to `wait`."""
        operation = self._operations.read_changes(start, wait, partition)
        return await self._client._run_concurrently(operation)

    def changes(self, start: str, *, partition: int | None = None) -> AsyncIterator[ChangeEvent]:
        """Follows the change feed indefinitely. Once it has a position, it waits through outages.

        `"now"` is the time at which the iteration begins.

        After a cancellation, iterating again resumes the feed. It raises `ChangesGoneError` if the
        changes are no longer retained.
        """
        cursor = self._operations.changes(start, partition)
        return AsyncioIterator(cursor, self._client._run_concurrently)


class AsyncTransaction(TransactionBuffer):
    """The reads and writes of `AsyncClient.transaction`."""

    def __init__(self, client: AsyncClient):
        super().__init__(client._cluster, client._session)
        self._client = client

    async def get(self, table: NamedTable | str, key: Key) -> Item | None:
        """Reads an item. The transaction commits only if the item is still unchanged."""
        return await self._client._run(self._get(table, key))

    async def _execute(self, body: Callable[["AsyncTransaction"], Awaitable[T]]) -> T:
        try:
            return await body(self)
        finally:
            self._is_finished = True


class AsyncLock(Lease):
    """A distributed lock. Leaving its block raises `LockLostError` if it was lost."""

    def __init__(
        self, client: AsyncClient, name: str, lease: float, wait: float, owner: str | None
    ):
        super().__init__(client._leases, name, lease, wait, owner)
        self.lost: asyncio.Event = asyncio.Event()
        """Set when the lock is lost."""
        self._run = client._run_concurrently

    async def __aenter__(self) -> Self:
        self._check_unused()
        try:
            await self._wait_for_lock()
        except GeneratorExit:
            raise  # The event loop no longer runs this coroutine.
        except BaseException as error:
            self._release_again_if_cancelled(error)
            await self._withdraw()
            raise
        self._keeper = asyncio.create_task(self._keep())
        return self

    def _run_in_background(self, operation: Operation[None]) -> None:
        _start(self._run(operation))

    async def _wait_for_lock(self) -> None:
        renewals = asyncio.create_task(self._run_schedule(self._waiting_renewals()))
        try:
            await self._run(self._acquire())
        finally:
            if not renewals.get_loop().is_closed():
                renewals.cancel()

    async def _run_schedule(self, schedule: Schedule) -> None:
        for pause, operation in schedule:
            await asyncio.sleep(pause)
            await self._run(operation)

    async def _withdraw(self) -> None:
        self._valid_until = 0
        await _complete(lambda: self._run(self._release()))

    async def _keep(self) -> None:
        await self._run_schedule(self._renewals())
        self.lost.set()

    async def __aexit__(self, error: type[BaseException] | None, *_: object) -> None:
        was_held = self.is_held
        self._keeper.cancel()
        await self._withdraw()
        self._report_loss(was_held, error)
