"""The blocking API."""

import inspect
import os
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager, closing, nullcontext, suppress
from math import inf
from typing import Any, Literal, Self, Unpack, overload

from . import _bypass, _catalog
from ._catalog import Duplicate, Index, TableInfo
from ._client import BaseClient
from ._config import Config, ConnectOptions
from ._consumers import LOCK_WAIT_SECONDS, TICK_SECONDS, BaseConsumer, Delivery, Reading, Run
from ._errors import GamutError
from ._http import Pool
from ._iterators import BlockingIterator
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


def connect(*addresses: str, **options: Unpack[ConnectOptions]) -> Client:
    """Returns a client that fails over between nodes, given as `HOST:PORT` of their HTTP ports.

    Connections are opened on demand, so the first call reports an unreachable cluster.

    The attempt timeout grows with the round trip between distant nodes, and doubles after each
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

    @overload
    def table(self, name: str) -> Table: ...
    @overload
    def table[T](self, name: str, *, model: type[T]) -> Table[T]: ...
    def table(self, name: str, *, model: type | None = None) -> Table:
        """Returns a handle for a table, without checking that it exists.

        With `model`, a dataclass or Pydantic model, the handle returns values of that type.
        """
        return Table(self, name, model)

    def create_table(self, name: str, *, exist_ok: bool = False, **options: Any) -> Table:
        """Creates a table with options of `gamut table create`, such as `strategy="leaderless"`.

        With `exist_ok`, an existing table is returned unchanged, and a warning is logged if it
        differs from the given options.
        """
        self._run(_catalog.create_table(self._cluster, name, exist_ok, options))
        return self.table(name)

    def tables(self) -> list[TableInfo]:
        """Returns the definitions of all tables."""
        return self._run(_catalog.tables(self._cluster))

    def alter_table(self, name: str, **options: Any) -> None:
        """Changes options that need no online migration, such as `changes="7d"` or `ttl`."""
        self._run(_catalog.alter_table(self._cluster, name, options))

    def drop_table(self, name: str, *, missing_ok: bool = False) -> None:
        """Drops a table with its items and indexes."""
        self._run(_catalog.drop_table(self._cluster, name, missing_ok))

    def read_all(self, items: Iterable[tuple[NamedTable | str, Key]]) -> list[Item | None]:
        """Reads 1 to 500 items, given as `(table, key)`, as one consistent snapshot.

        Unlike a transaction, it does not fail under contention. The tables must support
        transactions.
        """
        _bypass.check(self._cluster)
        return self._run(read_all(self._cluster, self._session, items))

    def consumer(self, name: str, *, start: str = "start", lease: float = 10) -> Consumer:
        """Returns a member of the consumer group with this name.

        Without a saved position, it starts at `start`: `"start"`, `"now"` or a position. Other
        members take over its partitions if it is unresponsive for `lease` seconds.
        """
        return Consumer(self, name, start, lease)

    def session(self, token: str | None = None) -> Client:
        """Returns a view of this client whose calls read their own writes on any node."""
        return Client(self._cluster, self._pool, Session(token or "new"), self._leases)

    def transaction[T](self, body: Callable[[Transaction], T]) -> T:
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
    ) -> Lock:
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

    def _run[T](self, operation: Operation[T]) -> T:
        with self._turn():
            return self._run_concurrently(operation)

    def _turn(self) -> AbstractContextManager[Any]:
        """Session tokens cannot be merged, so the calls of a session run one at a time."""
        if self._session is None:
            return nullcontext()
        # A forked child does not have the thread that may hold the parent's lock.
        return self._turns.setdefault(os.getpid(), threading.Lock())

    def _run_concurrently[T](self, operation: Operation[T]) -> T:
        result: Response | NoResponse | None = None
        with closing(operation):
            while True:
                try:
                    step = operation.send(result)
                except StopIteration as end:
                    value: T = end.value
                    return value
                result = self._perform(step)

    def _perform(self, step: Step) -> Response | NoResponse | None:
        if isinstance(step, Attempt):
            return self._pool.send(step)
        if isinstance(step, Race):
            return self._pool.race(step)
        time.sleep(step)
        return None


class Table[V = Any]:
    """A table. A write returns if it was applied, and otherwise raises `RejectedError` or
    `UnknownOutcomeError`."""

    def __init__(self, client: Client, name: str, model: type | None = None):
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

    def get(self, key: Key, *, level: str | None = None) -> Item[V] | None:
        """Returns an item, or None if it does not exist."""
        return self._client._run(self._direct().get(key, level))

    @overload
    def put(
        self, key: Key, value: V, *, returning: None = None, **options: Unpack[WriteOptions]
    ) -> str: ...
    @overload
    def put(
        self, key: Key, value: V, *, returning: Returning, **options: Unpack[WriteOptions]
    ) -> Changed[V]: ...
    def put(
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
        return self._client._run(self._direct().put(key, value, options, returning))

    @overload
    def delete(
        self, key: Key, *, returning: None = None, **options: Unpack[WriteOptions]
    ) -> str: ...
    @overload
    def delete(
        self, key: Key, *, returning: Returning, **options: Unpack[WriteOptions]
    ) -> Changed[V]: ...
    def delete(
        self, key: Key, *, returning: Returning | None = None, **options: Unpack[WriteOptions]
    ) -> str | Changed[V]:
        """Deletes an item if it exists. Returns the version of the deletion.

        With `returning`, the result also has the `"old"` or `"new"` item.
        """
        return self._client._run(self._direct().delete(key, options, returning))

    def change(
        self,
        key: Key,
        change: Change,
        *,
        returning: Returning | None = None,
        **options: Unpack[WriteOptions],
    ) -> Changed[V]:
        """Updates fields of a document atomically. `returning` adds the old or new item."""
        return self._client._run(self._direct().change(key, change, options, returning))

    def increment(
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
        return self._client._run(operation)

    def get_many(
        self, keys: Iterable[Key], *, level: str | None = None
    ) -> list[Item[V] | None | GamutError]:
        """Reads a batch of any size. Each key has its own result, which can be an error."""
        return self._client._run(self._direct().get_many(keys, level))

    def put_many(
        self, items: Mapping[Any, V], **options: Unpack[BatchOptions]
    ) -> list[str | GamutError]:
        """Writes a batch of any size, not atomically. Each result is a version or an error."""
        return self._client._run(self._direct().put_many(items, options))

    def scan(
        self, *, limit: int | None = None, **options: Unpack[ScanOptions]
    ) -> Iterator[Item[V]]:
        """Iterates over the matching items, or the first `limit`, fetching them page by page."""
        return BlockingIterator(self._direct().scan(limit, options), self._client._run)

    def scan_page(
        self, *, limit: int = 100, token: str | None = None, **options: Unpack[ScanOptions]
    ) -> Page[V]:
        """Returns one page of a scan. Pass its `token` to read the next page."""
        return self._client._run(self._direct().scan_page(limit, token, options))

    def count(self, **options: Unpack[CountOptions]) -> int:
        """Counts the items of a scan on the nodes. The count is not a snapshot."""
        return self._client._run(self._direct().count(options))

    def delete_range(
        self, *, all: bool = False, token: str | None = None, **options: Unpack[RangeOptions]
    ) -> int:
        """Deletes the items of a scan, not atomically, and returns their number.

        The whole table requires `all=True`, even with `where`. After an
        `IncompleteRangeDeleteError`, pass its `token` to resume.
        """
        return self._client._run(self._direct().delete_range(all, token, options))

    def query(
        self, index: str, *, limit: int | None = None, **options: Unpack[QueryOptions]
    ) -> Iterator[Item[V]]:
        """Iterates over the items that an index finds. Use a tuple for several fields."""
        return BlockingIterator(self._direct().query(index, limit, options), self._client._run)

    def query_page(
        self,
        index: str,
        *,
        limit: int = 100,
        token: str | None = None,
        **options: Unpack[QueryOptions],
    ) -> Page[V]:
        """Returns one page of a query. Pass its `token` to read the next page."""
        return self._client._run(self._direct().query_page(index, limit, token, options))

    def query_count(self, index: str, **options: Unpack[QueryCountOptions]) -> int:
        """Counts the items of a query on the nodes. The count is not a snapshot."""
        return self._client._run(self._direct().query_count(index, options))

    def create_index(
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
        self._client._run_concurrently(operation)

    def wait_for_index(
        self, name: str, *, progress: Callable[[Index], object] | None = None
    ) -> None:
        """Waits, without a time limit, until a synchronous index is ready.

        `progress` receives the index at least once, and about twice a second during a long build.
        If existing documents conflict, this raises `DuplicateValueError`. The index remains, and
        becomes ready once those in `index_duplicates` are repaired.
        """
        operation = _catalog.wait_for_index(self._client._cluster, self.name, name, progress)
        self._client._run_concurrently(operation)

    def index_duplicates(self, name: str, *, limit: int | None = None) -> list[Duplicate]:
        """Returns the conflicts that prevent an index from becoming ready, or the first `limit`."""
        return self._client._run(_catalog.duplicates(self._client._cluster, self.name, name, limit))

    def indexes(self) -> list[Index]:
        """Returns the definitions of the table's indexes."""
        return self._client._run(_catalog.indexes(self._client._cluster, self.name))

    def drop_index(self, name: str, *, missing_ok: bool = False) -> None:
        """Drops an index."""
        operation = _catalog.drop_index(self._client._cluster, self.name, name, missing_ok)
        self._client._run(operation)

    def read_changes(
        self, start: str, *, wait: float = 0, partition: int | None = None
    ) -> ChangePage[V]:
        """Returns the changes after `"start"`, `"now"` or a position, waiting up to `wait`."""
        operation = self._operations.read_changes(start, wait, partition)
        return self._client._run_concurrently(operation)

    def changes(
        self, start: str, *, partition: int | None = None, stop: Stop | None = None
    ) -> Iterator[ChangeEvent[V]]:
        """Follows the change feed indefinitely. Once it has a position, it waits through outages.

        `"now"` is the time at which the iteration begins. After the event `stop` is set, the
        iteration ends with the changes that it has already requested.

        After a cancellation, iterating again resumes the feed. It raises `ChangesGoneError` if the
        changes are no longer retained.
        """
        cursor = self._operations.changes(start, partition, stop)
        return BlockingIterator(cursor, self._client._run_concurrently)


class Transaction(TransactionBuffer):
    """The reads and writes of `Client.transaction`."""

    def __init__(self, client: Client):
        super().__init__(client._cluster, client._session)
        self._client = client

    @overload
    def get[T](self, table: Table[T], key: Key) -> Item[T] | None: ...
    @overload
    def get(self, table: NamedTable | str, key: Key) -> Item | None: ...
    def get(self, table: NamedTable | str, key: Key) -> Item | None:
        """Reads an item, including own writes. The transaction commits only if it is unchanged."""
        return self._client._run(self._get(table, key))

    @overload
    def get_many[T](self, table: Table[T], keys: Iterable[Key]) -> list[Item[T] | None]: ...
    @overload
    def get_many(self, table: NamedTable | str, keys: Iterable[Key]) -> list[Item | None]: ...
    def get_many(self, table: NamedTable | str, keys: Iterable[Key]) -> list[Item | None]:
        """Reads several items as `get` does, in one batch."""
        return self._client._run(self._get_many(table, keys))

    @overload
    def scan[T](
        self,
        table: Table[T],
        *,
        limit: int | None = None,
        **options: Unpack[TransactionScanOptions],
    ) -> list[Item[T]]: ...
    @overload
    def scan(
        self,
        table: NamedTable | str,
        *,
        limit: int | None = None,
        **options: Unpack[TransactionScanOptions],
    ) -> list[Item]: ...
    def scan(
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
        return self._client._run(self._scan(table, limit, options))

    @overload
    def query[T](
        self,
        table: Table[T],
        index: str,
        *,
        limit: int | None = None,
        **options: Unpack[TransactionQueryOptions],
    ) -> list[Item[T]]: ...
    @overload
    def query(
        self,
        table: NamedTable | str,
        index: str,
        *,
        limit: int | None = None,
        **options: Unpack[TransactionQueryOptions],
    ) -> list[Item]: ...
    def query(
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
        return self._client._run(self._query(table, index, limit, options))

    def delete_range(
        self, table: NamedTable | str, *, all: bool = False, **options: Unpack[RangeOptions]
    ) -> int:
        """Deletes the items that `scan` returns, and returns their number.

        The whole table requires `all=True`, even with `where`.
        """
        return self._client._run(self._delete_range(table, all, options))

    def _execute[T](self, body: Callable[[Transaction], T]) -> T:
        try:
            with _bypass.running(self._cluster, body):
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


class Consumer(BaseConsumer):
    """A member of a consumer group. Consumers with the same name, in any process or language,
    divide a table's partitions among themselves."""

    def __init__(self, client: Client, name: str, start: str, lease: float):
        super().__init__(client._cluster, name, start, lease)
        self._client = client

    def run[T](
        self,
        table: Table[T] | str,
        handler: Callable[[ChangeEvent[T]], object],
        *,
        stop: Stop | None = None,
    ) -> None:
        """Passes each change to the handler, until the event `stop` is set or it is interrupted.

        Delivery is at least once, and in order for each key. The handler runs on one thread for
        each partition, so it must be thread-safe. Stopping waits for the calls in progress.

        If the handler raises an exception, the same change is retried after a backoff. After a
        `SiblingsError`, the partition continues, but saves no later position until the siblings
        are merged.

        Positions are saved twice a second and at the end, but not after the client is closed. The
        consumer waits through outages. It raises `ChangesGoneError` if unprocessed changes are no
        longer retained.
        """
        if inspect.iscoroutinefunction(handler):
            raise TypeError("an asynchronous handler requires connect_async")
        execute = self._client._run_concurrently
        while run := execute(self._next_run(table, stop)):
            workers: list[threading.Thread] = []
            try:
                for partition in range(run.stage.partition_count):
                    name = f"gamut-{run.lock_prefix}{partition}"
                    worker = threading.Thread(None, self._work, name, (run, partition, handler))
                    worker.daemon = True
                    worker.start()
                    workers.append(worker)
                execute(run.supervise())
            finally:
                run.end()
                while workers := [each for each in workers if each.is_alive()]:
                    execute(run.stop_waiting())
                    workers[0].join(TICK_SECONDS)
            if run.failure:
                raise run.failure

    def restart(self, table: NamedTable | str, position: str) -> None:
        """Replaces the saved position. Call it only while no consumer with this name is running.

        The position of a consumer's change or error covers one partition.
        """
        self._client._run_concurrently(self._restart(table, position))

    def _work(self, run: Run, partition: int, handler: Callable[[ChangeEvent], object]) -> None:
        while run.wants(partition):
            name = f"{run.lock_prefix}{partition}"
            lock = run.locks[partition] = Lock(
                self._client, name, self._lease, LOCK_WAIT_SECONDS, run.owner
            )
            try:
                with lock:
                    self._read(run.read(partition), handler)
            except BaseException as error:
                run.report(error)
            self._client._run_concurrently(run.pause(partition))

    def _read(self, reading: Reading, handler: Callable[[ChangeEvent], object]) -> None:
        result: object = None
        with closing(reading), suppress(StopIteration):
            while True:
                step = reading.send(result)
                if not isinstance(step, Delivery):
                    result = self._client._perform(step)
                    continue
                try:
                    result, returned = None, handler(step.event())
                except Exception as error:
                    result, returned = error, None
                if inspect.isawaitable(returned):
                    raise TypeError("an asynchronous handler requires connect_async")
