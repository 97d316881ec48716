"""Consumer groups: processes that divide a change feed's partitions and save their positions.

A process owns a partition while it holds the lock `consumer/NAME/TABLE/NUMBER`. It waits for every
lock that it does not hold, so the locks' holders and waiters are the members of the group.
"""

import logging
from collections.abc import Generator
from contextlib import suppress
from dataclasses import dataclass, replace
from math import ceil
from time import monotonic
from typing import Any
from urllib.parse import quote
from uuid import uuid4

from . import _json
from ._errors import ChangesGoneError, GamutError, SiblingsError, is_retryable
from ._locks import Lease
from ._positions import Positions, Stage, generation_of, start_of
from ._retry import Cluster, Request
from ._steps import Operation, Step
from ._tables import STOP_SECONDS, NamedTable, Stop, model_of, name_of
from ._values import ChangeEvent, change_as_model, plain

_LOG = logging.getLogger("gamutdb")
_SAVE_SECONDS = 0.5
_BALANCE_SECONDS = 2
_FAILURE_PAUSE_MAX = 30
_DEFERRED_COUNT_MAX = 10_000
TICK_SECONDS = 0.1
LOCK_WAIT_SECONDS = 240


@dataclass(frozen=True, slots=True)
class Delivery:
    """A step that calls the handler. Its result is the handler's exception, or None."""

    change: ChangeEvent
    model: type | None

    def event(self) -> ChangeEvent:
        return change_as_model(self.change, self.model)


Reading = Generator[Step | Delivery, Any]


def _is_transient(error: BaseException) -> bool:
    return isinstance(error, GamutError) and (
        is_retryable(error) or error.code in ("read_only", "fenced", "lock_held", "claim_gone")
    )


class BaseConsumer:
    def __init__(self, cluster: Cluster, name: str, start: str, lease: float):
        if not name:
            raise ValueError("the name of a consumer must not be empty")
        self._cluster = cluster
        self._name = plain(name)
        self._start = plain(start)
        self._lease = lease

    def _restart(self, table: NamedTable | str, position: str) -> Operation[None]:
        return Positions(self._cluster, self._name, name_of(table)).restart(plain(position))

    def _next_run(self, table: NamedTable | str, stop: Stop | None) -> Operation[Run | None]:
        """Waits until the table can be read. Returns None if the consumer is stopped first."""
        positions = Positions(self._cluster, self._name, name_of(table))
        start, is_reported = self._start, False
        while stop is None or not stop.is_set():
            try:
                yield from positions.open()
                stage = yield from positions.stage(start)
                if stage.partition_count:
                    return Run(self._cluster, self._name, table, positions, stage, stop)
                start = start_of(stage.generation)  # Every change is still in the future.
            except GamutError as error:
                if not _is_transient(error):
                    raise
                if not is_reported:
                    _LOG.warning("consumer %s is waiting for the cluster: %s", self._name, error)
                is_reported = True
            yield 0.25
        return None


class Run:
    """The work of one process on one generation of a table, with a worker for each partition."""

    def __init__(
        self,
        cluster: Cluster,
        name: str,
        table: NamedTable | str,
        positions: Positions,
        stage: Stage,
        stop: Stop | None,
    ):
        self.name = name
        self.table = name_of(table)
        self.model = model_of(table)
        self.positions = positions
        self.stage = stage
        self.owner = f"consumer {uuid4()}"
        self.lock_prefix = f"consumer/{name}/{self.table}/"
        self.locks: dict[int, Lease] = {}
        """The lock that each worker holds or waits for."""
        self.failure: BaseException | None = None
        self._cluster = cluster
        self._stop = stop
        self._is_ended = False
        self._held: set[int] = set()
        self._given_up: set[int] = set()
        self._finished: set[int] = set()

    @property
    def is_ended(self) -> bool:
        return self._is_ended or (self._stop is not None and self._stop.is_set())

    def end(self) -> None:
        self._is_ended = True

    def wants(self, partition: int) -> bool:
        return not self.is_ended and partition not in self._finished

    def owns(self, partition: int) -> bool:
        is_held = self.locks[partition].is_held
        return is_held and partition not in self._given_up and not self.is_ended

    def report(self, error: BaseException) -> None:
        """Records a worker's error, which ends the run unless a retry may succeed."""
        if _is_transient(error):
            _LOG.debug("consumer %s retries a partition of %s: %s", self.name, self.table, error)
        elif self.failure is None:
            self.failure = error
            self.end()

    def read(self, partition: int) -> Reading:
        """Delivers the changes of a partition while this process owns it."""
        self._held.add(partition)
        try:
            reader = _PartitionReader(self, partition)
            if self.owns(partition):
                yield from reader.read()
            if reader.is_finished:
                self._finished.add(partition)
        finally:
            self._held.discard(partition)

    def pause(self, partition: int) -> Operation[None]:
        """Pauses a worker after it has released its lock, so that a waiting process gets it."""
        until = monotonic() + (_BALANCE_SECONDS if partition in self._given_up else TICK_SECONDS)
        self._given_up.discard(partition)
        while monotonic() < until and not self.is_ended:
            yield TICK_SECONDS

    def supervise(self) -> Operation[None]:
        """Balances the partitions until the run ends or the generation has been read."""
        balance_at = monotonic() + _BALANCE_SECONDS
        while not self.is_ended:
            yield TICK_SECONDS
            self._cluster.check_open()
            if monotonic() >= balance_at:
                try:
                    if (yield from self.positions.is_over(self.stage)):
                        return
                    yield from self._balance()
                except GamutError as error:
                    self.report(error)
                balance_at = monotonic() + _BALANCE_SECONDS

    def _balance(self) -> Operation[None]:
        owners: set[str] = set()
        after = self.lock_prefix
        while after.startswith(self.lock_prefix):
            request = Request("GET", "/v1/locks?after=" + quote(after, safe=""))
            page = _json.loads((yield from self._cluster.send(request)).body)
            for lock in page["locks"]:
                if lock["lock"].startswith(self.lock_prefix):
                    owners.update(each["owner"] for each in lock["holders"] + lock["waiters"])
            after = page.get("after", "")
        share = ceil(self.stage.partition_count / max(1, len(owners)))
        self._given_up.update(sorted(self._held - self._given_up)[share:])

    def stop_waiting(self) -> Operation[None]:
        """Interrupts the workers that wait for a lock, after the run has ended."""
        for partition, lock in self.locks.copy().items():
            if partition not in self._held and lock in lock._leases.active:
                yield from lock._stop_waiting()


class _PartitionReader:
    """Reads one partition under its lock, and saves how far the handler has processed it."""

    def __init__(self, run: Run, partition: int):
        self.is_finished = False
        self._run = run
        self._partition = partition
        self._lock = run.locks[partition]
        self._position = ""
        self._saved: str | None = None
        self._saved_at = monotonic()
        # For each key with unmerged siblings, the position before them, oldest first.
        self._deferred: dict[tuple[bytes, bytes] | None, str] = {}

    def read(self) -> Reading:
        run, stage = self._run, self._run.stage
        self._saved = yield from run.positions.saved(stage, self._partition)
        self._position = self._saved or stage.start
        if self._position == "start":
            self._position = start_of(stage.generation)
        try:
            while run.owns(self._partition) and not stage.is_over(self._position):
                # Lag is measured from a saved position, and the meaning of "now" changes.
                if self._saved in (None, "start", "now"):
                    yield from self._save()
                yield from self._read_page()
            yield from self._save()
        except GamutError:
            with suppress(GamutError):
                yield from self._save()
            raise
        self.is_finished = self._saved is not None and stage.is_over(self._saved)

    def _read_page(self) -> Reading:
        run = self._run
        try:
            page = yield from run.positions.feed.read_changes(
                self._position, STOP_SECONDS, self._partition
            )
        except ChangesGoneError as error:
            if not run.stage.is_over(error.position):
                raise
            self._position = error.position  # A migration has replaced the table.
            self._deferred.clear()
            return
        except GamutError as error:
            if not _is_transient(error):
                raise
            _LOG.warning("consumer %s cannot read %s, retrying: %s", run.name, run.table, error)
            yield TICK_SECONDS
            return
        # Changes that arrive with the response to "now" are concurrent with that moment. No
        # position before them could be saved if their handler fails.
        for change in page.changes if self._position != "now" else ():
            if not (yield from self._handle(replace(change, lock=self._lock))):
                return
            yield from self._advance(change.position)
        yield from self._advance(page.position)

    def _handle(self, change: ChangeEvent) -> Generator[Step | Delivery, Any, bool]:
        """Calls the handler until it succeeds. Returns False if the partition is lost first."""
        run, pause = self._run, TICK_SECONDS
        while run.owns(self._partition):
            error = yield Delivery(change, run.model)
            if error is None or isinstance(error, SiblingsError):
                self._deferred.pop(change.key_bytes, None)
                if error is not None:
                    self._defer(change)
                return True
            message = "consumer %s failed to handle a change to key %r of table %s; it is retried"
            _LOG.warning(message, run.name, change.key, run.table, exc_info=error)
            yield from self._save()
            until, pause = monotonic() + pause, min(2 * pause, _FAILURE_PAUSE_MAX)
            while monotonic() < until and run.owns(self._partition):
                yield TICK_SECONDS
        return False

    def _defer(self, change: ChangeEvent) -> None:
        """Continues past siblings, because their merged value comes later in the feed."""
        _LOG.warning(
            "consumer %s saves no later position until the siblings of key %r of %s are merged",
            self._run.name,
            change.key,
            self._run.table,
        )
        # The entry for None is never removed, so it covers all keys beyond the limit.
        has_room = len(self._deferred) < _DEFERRED_COUNT_MAX
        self._deferred.setdefault(change.key_bytes if has_room else None, self._position)

    def _advance(self, position: str) -> Operation[None]:
        self._position = position
        if monotonic() - self._saved_at >= _SAVE_SECONDS:
            yield from self._save()

    def _save(self) -> Operation[None]:
        """Saves the position if it has changed, and retries while the partition is locked."""
        run = self._run
        position = next(iter(self._deferred.values()), self._position)
        while position != self._saved and generation_of(position) and self._lock.is_held:
            try:
                yield from run.positions.save(run.stage, self._partition, position, self._lock)
                self._saved, self._saved_at = position, monotonic()
            except GamutError as error:
                if not _is_transient(error) or error.code == "fenced":
                    raise
                if run.is_ended:
                    _LOG.warning(
                        "consumer %s could not save its position in table %s, so its last changes"
                        " will be delivered again: %s",
                        run.name,
                        run.table,
                        error,
                    )
                    return
                yield TICK_SECONDS
