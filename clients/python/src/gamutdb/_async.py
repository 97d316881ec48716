"""The asyncio API. It mirrors the blocking API."""

import asyncio
import inspect
from collections.abc import (
    AsyncIterator,
    Awaitable,
    Callable,
    Coroutine,
    Iterable,
    Mapping,
    Sequence,
)
from contextlib import AbstractAsyncContextManager, closing, nullcontext, suppress
from functools import partial
from math import inf
from time import monotonic
from typing import Any, Literal, Self, Unpack, overload

from . import _bypass, _catalog
from ._catalog import Duplicate, Index, TableInfo
from ._client import BaseClient
from ._config import Config, ConnectOptions
from ._consumers import LOCK_WAIT_SECONDS, TICK_SECONDS, BaseConsumer, Delivery, Run
from ._errors import GamutError
from ._http import AsyncPool
from ._iterators import AsyncioIterator
from ._keys import Key
from ._locks import Lease, Leases, Schedule
from ._models import check_model
from ._responses import Response
from ._retry import Cluster, Session
from ._steps import Attempt, NoResponse, Operation, Race, Step
from ._tables import NamedTable, Stop, TableOperations, read_all
from ._transactions import Retries, TransactionBuffer
from ._values import (
    BatchOptions,
    Change,
    Changed,
    ChangeEvent,
    ChangePage,
    CountOptions,
    Item,
    Number,
    Page,
    QueryCountOptions,
    QueryOptions,
    RangeOptions,
    Returning,
    ScanOptions,
    TransactionQueryOptions,
    TransactionScanOptions,
    Ttl,
    WriteOptions,
)

_HANDLER_GRACE_SECONDS = 5

# An event loop has only weak references to its tasks.
_cleanups: set[asyncio.Task[None]] = set()


def connect_async(*addresses: str, **options: Unpack[ConnectOptions]) -> AsyncClient:
    """Returns a client that fails over between nodes, given as `HOST:PORT` of their HTTP ports.

    Connections are opened on demand, so the first call reports an unreachable cluster.

    The attempt timeout grows with the round trip between distant nodes, and doubles after each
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

    @overload
    def table(self, name: str) -> AsyncTable: ...
    @overload
    def table[T](self, name: str, *, model: type[T]) -> AsyncTable[T]: ...
    def table(self, name: str, *, model: type | None = None) -> AsyncTable:
        """Returns a handle for a table, without checking that it exists.

        With `model`, a dataclass or Pydantic model, the handle returns values of that type.
        """
        return AsyncTable(self, name, model)

    async def create_table(
        self, name: str, *, exist_ok: bool = False, **options: Any
    ) -> AsyncTable:
        """Creates a table with options of `gamut table create`, such as `strategy="leaderless"`.

        With `exist_ok`, an existing table is returned unchanged, and a warning is logged if it
        differs from the given options.
        """
        await self._run(_catalog.create_table(self._cluster, name, exist_ok, options))
        return self.table(name)

    async def tables(self) -> list[TableInfo]:
        """Returns the definitions of all tables."""
        return await self._run(_catalog.tables(self._cluster))

    async def alter_table(self, name: str, **options: Any) -> None:
        """Changes options that need no online migration, such as `changes="7d"` or `ttl`."""
        await self._run(_catalog.alter_table(self._cluster, name, options))

    async def drop_table(self, name: str, *, missing_ok: bool = False) -> None:
        """Drops a table with its items and indexes."""
        await self._run(_catalog.drop_table(self._cluster, name, missing_ok))

    async def read_all(self, items: Iterable[tuple[NamedTable | str, Key]]) -> list[Item | None]:
        """Reads 1 to 500 items, given as `(table, key)`, as one consistent snapshot.

        Unlike a transaction, it does not fail under contention. The tables must support
        transactions.
        """
        _bypass.check(self._cluster)
        return await self._run(read_all(self._cluster, self._session, items))

    def consumer(self, name: str, *, start: str = "start", lease: float = 10) -> AsyncConsumer:
        """Returns a member of the consumer group with this name.

        Without a saved position, it starts at `start`: `"start"`, `"now"` or a position. Other
        members take over its partitions if it is unresponsive for `lease` seconds.
        """
        return AsyncConsumer(self, name, start, lease)

    def session(self, token: str | None = None) -> AsyncClient:
        """Returns a view of this client whose calls read their own writes on any node."""
        return AsyncClient(self._cluster, self._pool, Session(token or "new"), self._leases)

    async def transaction[T](self, body: Callable[[AsyncTransaction], Awaitable[T]]) -> T:
        """Runs `body` in a serializable transaction, and returns its result.

        After a conflict, `body` runs again, so it should have no other side effects.

        Reads are validated at the end, so a run that is about to be repeated can see items from
        different times. If `body` fails after reading several items and one of them has changed, it
        runs again; otherwise, the caller receives its error. A condition that is not satisfied
        fails the transaction once the reads are known to be unchanged. A commit that an unavailable
        partition aborts is retried.

        A run with a scan or query is always validated. If that is not possible, the caller receives
        the reason instead of the error of `body`.

        Calls on a table or on this client are not part of the transaction. Inside `body`, they log
        a warning, or fail with the option `strict_transactions`.
        """
        _bypass.check(self._cluster)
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
    ) -> AsyncLock:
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

    async def _run[T](self, operation: Operation[T]) -> T:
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

    async def _run_concurrently[T](self, operation: Operation[T]) -> T:
        result: Response | NoResponse | None = None
        with closing(operation):
            await asyncio.sleep(0)  # A task that is already cancelled must send nothing.
            while True:
                try:
                    step = operation.send(result)
                except StopIteration as end:
                    value: T = end.value
                    return value
                result = await self._perform(step)

    async def _perform(self, step: Step) -> Response | NoResponse | None:
        if isinstance(step, Attempt):
            return await self._pool.send(step)
        if isinstance(step, Race):
            return await self._pool.race(step)
        await asyncio.sleep(step)
        return None


class AsyncTable[V = Any]:
    """A table. A write returns if it was applied, and otherwise raises `RejectedError` or
    `UnknownOutcomeError`."""

    def __init__(self, client: AsyncClient, name: str, model: type | None = None):
        if model is not None:
            check_model(model)
        self.name = name
        self._client = client
        self._model = model
        self._operations = TableOperations(client._cluster, name, client._session, model)

    def _direct(self) -> TableOperations:
        """Returns the operations for a call that is not part of a transaction."""
        _bypass.check(self._client._cluster)
        return self._operations

    async def get(self, key: Key, *, level: str | None = None) -> Item[V] | None:
        """Returns an item, or None if it does not exist."""
        return await self._client._run(self._direct().get(key, level))

    @overload
    async def put(
        self, key: Key, value: V, *, returning: None = None, **options: Unpack[WriteOptions]
    ) -> str: ...
    @overload
    async def put(
        self, key: Key, value: V, *, returning: Returning, **options: Unpack[WriteOptions]
    ) -> Changed[V]: ...
    async def put(
        self,
        key: Key,
        value: V,
        *,
        returning: Returning | None = None,
        **options: Unpack[WriteOptions],
    ) -> str | Changed[V]:
        """Stores `bytes` unchanged and any other value as JSON. Returns the new version.

        With `returning`, the result also has the `"old"` or `"new"` item.
        """
        return await self._client._run(self._direct().put(key, value, options, returning))

    @overload
    async def delete(
        self, key: Key, *, returning: None = None, **options: Unpack[WriteOptions]
    ) -> str: ...
    @overload
    async def delete(
        self, key: Key, *, returning: Returning, **options: Unpack[WriteOptions]
    ) -> Changed[V]: ...
    async def delete(
        self, key: Key, *, returning: Returning | None = None, **options: Unpack[WriteOptions]
    ) -> str | Changed[V]:
        """Deletes an item if it exists. Returns the version of the deletion.

        With `returning`, the result also has the `"old"` or `"new"` item.
        """
        return await self._client._run(self._direct().delete(key, options, returning))

    async def change(
        self,
        key: Key,
        change: Change,
        *,
        returning: Returning | None = None,
        **options: Unpack[WriteOptions],
    ) -> Changed[V]:
        """Updates fields of a document atomically. `returning` adds the old or new item."""
        return await self._client._run(self._direct().change(key, change, options, returning))

    async def increment(
        self,
        key: Key,
        amount: Number = 1,
        *,
        at_least: Number = -inf,
        at_most: Number = inf,
        ttl: Ttl | None = None,
    ) -> Number | None:
        """Adds to a number or counter. Returns the result if the table's strategy knows it."""
        operation = self._direct().increment(key, amount, at_least, at_most, ttl)
        return await self._client._run(operation)

    async def get_many(
        self, keys: Iterable[Key], *, level: str | None = None
    ) -> list[Item[V] | None | GamutError]:
        """Reads a batch of any size. Each key has its own result, which can be an error."""
        return await self._client._run(self._direct().get_many(keys, level))

    async def put_many(
        self, items: Mapping[Any, V], **options: Unpack[BatchOptions]
    ) -> list[str | GamutError]:
        """Writes a batch of any size, not atomically. Each result is a version or an error."""
        return await self._client._run(self._direct().put_many(items, options))

    def scan(
        self, *, limit: int | None = None, **options: Unpack[ScanOptions]
    ) -> AsyncIterator[Item[V]]:
        """Iterates over the matching items, or the first `limit`, fetching them page by page."""
        return AsyncioIterator(self._direct().scan(limit, options), self._client._run)

    async def scan_page(
        self, *, limit: int = 100, token: str | None = None, **options: Unpack[ScanOptions]
    ) -> Page[V]:
        """Returns one page of a scan. Pass its `token` to read the next page."""
        return await self._client._run(self._direct().scan_page(limit, token, options))

    async def count(self, **options: Unpack[CountOptions]) -> int:
        """Counts the items of a scan on the nodes. The count is not a snapshot."""
        return await self._client._run(self._direct().count(options))

    async def delete_range(
        self, *, all: bool = False, token: str | None = None, **options: Unpack[RangeOptions]
    ) -> int:
        """Deletes the items of a scan, not atomically, and returns their number.

        The whole table requires `all=True`, even with `where`. After an
        `IncompleteRangeDeleteError`, pass its `token` to resume.
        """
        return await self._client._run(self._direct().delete_range(all, token, options))

    def query(
        self, index: str, *, limit: int | None = None, **options: Unpack[QueryOptions]
    ) -> AsyncIterator[Item[V]]:
        """Iterates over the items that an index finds. Use a tuple for several fields."""
        return AsyncioIterator(self._direct().query(index, limit, options), self._client._run)

    async def query_page(
        self,
        index: str,
        *,
        limit: int = 100,
        token: str | None = None,
        **options: Unpack[QueryOptions],
    ) -> Page[V]:
        """Returns one page of a query. Pass its `token` to read the next page."""
        return await self._client._run(self._direct().query_page(index, limit, token, options))

    async def query_count(self, index: str, **options: Unpack[QueryCountOptions]) -> int:
        """Counts the items of a query on the nodes. The count is not a snapshot."""
        return await self._client._run(self._direct().query_count(index, options))

    async def create_index(
        self,
        name: str,
        fields: str | Sequence[str],
        *,
        scope: Literal["local", "global"] | None = None,
        unique: bool = False,
        synchronous: bool = False,
        exist_ok: bool = False,
        wait: bool = True,
    ) -> None:
        """Creates an index of one or more dotted paths. By default, it is local.

        A `synchronous` index is global, and is updated in the same commit as its documents. A
        `unique` index is synchronous, and rejects duplicates with `DuplicateValueError`. Unless
        `wait` is false, creating either kind ends with `wait_for_index`.

        `exist_ok` accepts an existing index only if it has the same definition.
        """
        index = _catalog.define_index(name, fields, scope, synchronous, unique)
        operation = _catalog.create_index(self._client._cluster, self.name, index, exist_ok, wait)
        await self._client._run_concurrently(operation)

    async def wait_for_index(
        self, name: str, *, progress: Callable[[Index], object] | None = None
    ) -> None:
        """Waits, without a time limit, until a synchronous index is ready.

        `progress` receives the index at least once, and about twice a second during a long build.
        If existing documents conflict, this raises `DuplicateValueError`. The index remains, and
        becomes ready once those in `index_duplicates` are repaired.
        """
        operation = _catalog.wait_for_index(self._client._cluster, self.name, name, progress)
        await self._client._run_concurrently(operation)

    async def index_duplicates(self, name: str, *, limit: int | None = None) -> list[Duplicate]:
        """Returns the conflicts that prevent an index from becoming ready, or the first `limit`."""
        return await self._client._run(
            _catalog.duplicates(self._client._cluster, self.name, name, limit)
        )

    async def indexes(self) -> list[Index]:
        """Returns the definitions of the table's indexes."""
        return await self._client._run(_catalog.indexes(self._client._cluster, self.name))

    async def drop_index(self, name: str, *, missing_ok: bool = False) -> None:
        """Drops an index."""
        operation = _catalog.drop_index(self._client._cluster, self.name, name, missing_ok)
        await self._client._run(operation)

    async def read_changes(
        self, start: str, *, wait: float = 0, partition: int | None = None
    ) -> ChangePage[V]:
        """Returns the changes after `"start"`, `"now"` or a position, waiting up to `wait`."""
        operation = self._operations.read_changes(start, wait, partition)
        return await self._client._run_concurrently(operation)

    def changes(
        self, start: str, *, partition: int | None = None, stop: Stop | None = None
    ) -> AsyncIterator[ChangeEvent[V]]:
        """Follows the change feed indefinitely. Once it has a position, it waits through outages.

        `"now"` is the time at which the iteration begins. After the event `stop` is set, the
        iteration ends with the changes that it has already requested.

        After a cancellation, iterating again resumes the feed. It raises `ChangesGoneError` if the
        changes are no longer retained.
        """
        cursor = self._operations.changes(start, partition, stop)
        return AsyncioIterator(cursor, self._client._run_concurrently)


class AsyncTransaction(TransactionBuffer):
    """The reads and writes of `AsyncClient.transaction`."""

    def __init__(self, client: AsyncClient):
        super().__init__(client._cluster, client._session)
        self._client = client

    @overload
    async def get[T](self, table: AsyncTable[T], key: Key) -> Item[T] | None: ...
    @overload
    async def get(self, table: NamedTable | str, key: Key) -> Item | None: ...
    async def get(self, table: NamedTable | str, key: Key) -> Item | None:
        """Reads an item, including own writes. The transaction commits only if it is unchanged."""
        return await self._client._run(self._get(table, key))

    @overload
    async def get_many[T](
        self, table: AsyncTable[T], keys: Iterable[Key]
    ) -> list[Item[T] | None]: ...
    @overload
    async def get_many(self, table: NamedTable | str, keys: Iterable[Key]) -> list[Item | None]: ...
    async def get_many(self, table: NamedTable | str, keys: Iterable[Key]) -> list[Item | None]:
        """Reads several items as `get` does, in one batch."""
        return await self._client._run(self._get_many(table, keys))

    @overload
    async def scan[T](
        self,
        table: AsyncTable[T],
        *,
        limit: int | None = None,
        **options: Unpack[TransactionScanOptions],
    ) -> list[Item[T]]: ...
    @overload
    async def scan(
        self,
        table: NamedTable | str,
        *,
        limit: int | None = None,
        **options: Unpack[TransactionScanOptions],
    ) -> list[Item]: ...
    async def scan(
        self,
        table: NamedTable | str,
        *,
        limit: int | None = None,
        **options: Unpack[TransactionScanOptions],
    ) -> list[Item]:
        """Returns the matching items, or the first `limit`. The transaction commits only if the
        scan would still return exactly these.

        The results count toward the transaction's 500 keys. Raises `RejectedError` if there are
        more, or if an earlier write of the transaction could change them.
        """
        return await self._client._run(self._scan(table, limit, options))

    @overload
    async def query[T](
        self,
        table: AsyncTable[T],
        index: str,
        *,
        limit: int | None = None,
        **options: Unpack[TransactionQueryOptions],
    ) -> list[Item[T]]: ...
    @overload
    async def query(
        self,
        table: NamedTable | str,
        index: str,
        *,
        limit: int | None = None,
        **options: Unpack[TransactionQueryOptions],
    ) -> list[Item]: ...
    async def query(
        self,
        table: NamedTable | str,
        index: str,
        *,
        limit: int | None = None,
        **options: Unpack[TransactionQueryOptions],
    ) -> list[Item]:
        """Queries a local or synchronous index, with the guarantees and limits of `scan`.

        After a query of an asynchronous global index, the transaction is rejected.
        """
        return await self._client._run(self._query(table, index, limit, options))

    async def delete_range(
        self, table: NamedTable | str, *, all: bool = False, **options: Unpack[RangeOptions]
    ) -> int:
        """Deletes the items that `scan` returns, and returns their number.

        The whole table requires `all=True`, even with `where`.
        """
        return await self._client._run(self._delete_range(table, all, options))

    async def _execute[T](self, body: Callable[[AsyncTransaction], Awaitable[T]]) -> T:
        try:
            with _bypass.running(self._cluster, body):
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


class AsyncConsumer(BaseConsumer):
    """A member of a consumer group. Consumers with the same name, in any process or language,
    divide a table's partitions among themselves."""

    def __init__(self, client: AsyncClient, name: str, start: str, lease: float):
        super().__init__(client._cluster, name, start, lease)
        self._client = client

    async def run[T](
        self,
        table: AsyncTable[T] | str,
        handler: Callable[[ChangeEvent[T]], object],
        *,
        stop: Stop | None = None,
    ) -> None:
        """Passes each change to the handler, until the event `stop` is set or it is cancelled.

        Delivery is at least once, and in order for each key. The handler can be a coroutine
        function, and runs in one task for each partition. Stopping cancels it after five seconds.

        If the handler raises an exception, the same change is retried after a backoff. After a
        `SiblingsError`, the partition continues, but saves no later position until the siblings
        are merged.

        Positions are saved twice a second and at the end, but not after the client is closed. The
        consumer waits through outages. It raises `ChangesGoneError` if unprocessed changes are no
        longer retained.
        """
        execute = self._client._run_concurrently
        while run := await execute(self._next_run(table, stop)):
            partitions = range(run.stage.partition_count)
            workers = {_start(self._work(run, each, handler)) for each in partitions}
            try:
                await execute(run.supervise())
            finally:
                run.end()
                await _complete(partial(self._join, run, workers))
            if run.failure:
                raise run.failure

    async def restart(self, table: NamedTable | str, position: str) -> None:
        """Replaces the saved position. Call it only while no consumer with this name is running.

        The position of a consumer's change or error covers one partition.
        """
        await self._client._run_concurrently(self._restart(table, position))

    async def _join(self, run: Run, workers: set[asyncio.Task[None]]) -> None:
        cancel_at = monotonic() + _HANDLER_GRACE_SECONDS
        while workers := {each for each in workers if not each.done()}:
            await self._client._run_concurrently(run.stop_waiting())
            await asyncio.wait(workers, timeout=TICK_SECONDS)
            if monotonic() >= cancel_at:
                cancel_at = inf
                for each in workers:
                    each.cancel()

    async def _work(
        self, run: Run, partition: int, handler: Callable[[ChangeEvent], object]
    ) -> None:
        while run.wants(partition):
            name = f"{run.lock_prefix}{partition}"
            lock = run.locks[partition] = AsyncLock(
                self._client, name, self._lease, LOCK_WAIT_SECONDS, run.owner
            )
            try:
                async with lock:
                    await self._read(run, partition, handler)
            except Exception as error:
                run.report(error)
            await self._client._run_concurrently(run.pause(partition))

    async def _read(
        self, run: Run, partition: int, handler: Callable[[ChangeEvent], object]
    ) -> None:
        result: object = None
        with closing(run.read(partition)) as reading, suppress(StopIteration):
            while True:
                step = reading.send(result)
                if not isinstance(step, Delivery):
                    result = await self._client._perform(step)
                    continue
                try:
                    await asyncio.sleep(0)  # The lock is renewed on the same event loop.
                    result, returned = None, handler(step.event())
                    if inspect.isawaitable(returned):
                        await returned
                except (Exception, asyncio.CancelledError) as error:
                    # A cancelled handler has failed too, and the position before it is saved.
                    result = error
                    if (task := asyncio.current_task()) and task.cancelling():
                        run.end()
