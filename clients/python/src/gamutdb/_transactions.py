"""Optimistic transactions: buffered writes, committed if all that was read is unchanged."""

import inspect
from collections.abc import Iterable, Mapping, Sequence
from copy import deepcopy
from dataclasses import replace
from time import monotonic
from typing import Any, Unpack

from . import _catalog, _editor, _json
from ._errors import (
    ConditionError,
    DuplicateValueError,
    GamutError,
    RejectedError,
    UnavailableError,
    is_interruption,
    locate,
)
from ._filters import matches
from ._keys import Key, split_key
from ._range_reads import RangeRead, key_bounds
from ._ranges import check_deleted_range
from ._retry import Cluster, Request, Session, backoff
from ._steps import Operation
from ._tables import NamedTable, TableOperations, key_list, model_of, name_of
from ._values import (
    BINARY,
    Change,
    Condition,
    Item,
    RangeOptions,
    TransactionQueryOptions,
    TransactionScanOptions,
    Ttl,
    as_model,
    change_json,
    check_options,
    condition_json,
    key_json,
    parse_item,
    plain,
    present,
    ttl_text,
    value_json,
)

_PATH = "/v1/transactions"
_KEY_COUNT_MAX = 500
_Slot = tuple[str, tuple[bytes, bytes]]


def _failed_slot(error: GamutError, slots: list[_Slot]) -> _Slot | None:
    """Returns the key that the error of a commit identifies. Ranges follow the keys."""
    position: int = error.details.get("item", len(slots))
    return slots[position] if position < len(slots) else None


class Retries:
    """The deadline and the backoff that all runs of one transaction share."""

    def __init__(self, cluster: Cluster):
        self._deadline = monotonic() + cluster.timeout
        self._failures = 0

    def next_pause(self) -> float:
        """Returns the pause before the next run, or fails if no time is left for one."""
        pause = backoff(self._failures)
        self._failures += 1
        if monotonic() + pause > self._deadline:
            message = "every attempt was aborted by concurrent writes or an unavailable partition"
            raise UnavailableError(message, "transaction_conflict")
        return pause


class TransactionBuffer:
    """One run of a transaction. Its writes take effect at the commit."""

    def __init__(self, cluster: Cluster, session: Session | None):
        cluster.check_open()
        self._cluster = cluster
        self._session = session
        self._is_finished = False
        self._reads: dict[_Slot, Item | None] = {}
        self._projected: set[_Slot] = set()
        """The reads that have the item's version, but only some of its fields."""
        self._ranges: list[RangeRead] = []
        self._is_outdated = False
        """Whether two reads of a key have returned different versions."""
        self._actions: dict[_Slot, dict[str, Any]] = {}
        self._conditions: dict[_Slot, dict[str, Any]] = {}
        self._keys: dict[_Slot, Key] = {}
        """Each key as the application first specified it."""
        self._assertions: list[tuple[_Slot, dict[str, Any], Any]] = []
        """Changes that were replaced, or whose result must match a filter. The client evaluates
        them at the commit, because they need a read."""
        self._last_failure: GamutError | None = None

    def put(
        self,
        table: NamedTable | str,
        key: Key,
        value: Any,
        *,
        ttl: Ttl | None = None,
        **condition: Unpack[Condition],
    ) -> None:
        """Stores a value.

        The condition of a later write to the same key refers to the result of the earlier ones, and
        cannot be `if_version`.
        """
        value = bytes(value) if isinstance(value, BINARY) else deepcopy(value)
        self._write(table, key, value_json(value) | present(ttl=ttl_text(ttl)), condition)

    def delete(self, table: NamedTable | str, key: Key, **condition: Unpack[Condition]) -> None:
        """Deletes an item. Conditions apply as in `put`."""
        self._write(table, key, {"delete": True}, condition)

    def change(
        self,
        table: NamedTable | str,
        key: Key,
        change: Change,
        *,
        ttl: Ttl | None = None,
        **condition: Unpack[Condition],
    ) -> None:
        """Changes a document without reading it, after the transaction's earlier writes to it.

        The changes to one key can have 100 steps in total. Conditions apply as in `put`.
        """
        self._write(table, key, {"change": deepcopy(change_json(change, ttl))}, condition)

    def _slot(self, table: NamedTable | str, key: Key) -> _Slot:
        slot = name_of(table), split_key(key)
        self._keys.setdefault(slot, key)
        return slot

    def _located(self, error: GamutError, slot: _Slot) -> GamutError:
        return locate(error, slot[0], self._keys.get(slot, slot[1]))

    def _failure(self, slot: _Slot, reason: str, why: str, **details: Any) -> GamutError:
        message = f"transaction aborted: {self._keys[slot]!r} of table {slot[0]}: {why}"
        error = ConditionError(message, "condition_not_met", {"cause": reason, **details})
        self._last_failure = error
        return self._located(error, slot)

    def _check_active(self) -> None:
        if self._is_finished:
            raise RuntimeError("the transaction has ended; use it only inside its function")
        self._cluster.check_open()

    def _check_executed(self, body: object, result: object) -> None:
        """Rejects a function that returns a generator or coroutine instead of doing its work."""
        frame = None
        if inspect.isgenerator(result):
            frame = result.gi_frame
        elif inspect.isasyncgen(result):
            frame = result.ag_frame
        elif inspect.iscoroutine(result):
            frame = result.cr_frame
        if frame and (
            inspect.isgeneratorfunction(body)
            or any(each is self for each in frame.f_locals.values())
        ):
            raise TypeError(
                f"the transaction's function returned an unfinished {type(result).__name__}, so"
                " nothing was written; complete all reads and writes before it returns"
            )

    def _write(
        self, table: NamedTable | str, key: Key, action: dict[str, Any], condition: Condition
    ) -> None:
        check_options(condition, Condition.__optional_keys__)
        self._check_active()
        slot = self._slot(table, key)
        wanted = deepcopy(condition_json(condition))
        earlier = self._actions.get(slot)
        if earlier is None:
            self._conditions[slot] = wanted
        else:
            self._require(slot, earlier, wanted)
            if "change" in action:
                action = self._then(slot, earlier, action["change"])
            elif "change" in earlier:
                self._assertions.append((slot, earlier["change"], None))
        self._actions[slot] = action

    def _require(self, slot: _Slot, earlier: dict[str, Any], condition: dict[str, Any]) -> None:
        """Checks the condition of a write against the transaction's earlier write."""
        if "ifVersion" in condition:
            raise ValueError(f"{self._keys[slot]!r} is already written, so it has no version")
        if "ifAbsent" in condition and "delete" not in earlier:
            raise self._failure(slot, "exists", "the transaction has already written this key")
        if "ifPresent" in condition and "delete" in earlier:
            raise self._failure(slot, "missing", "the transaction has deleted this key")
        if "ifFields" in condition and "change" in earlier:
            self._assertions.append((slot, earlier["change"], condition["ifFields"]))
        elif "ifFields" in condition:
            self._require_fields(slot, earlier, condition["ifFields"])

    def _require_fields(self, slot: _Slot, written: dict[str, Any], fields: Any) -> None:
        if "document" not in written or not matches(fields, written["document"]):
            raise self._failure(slot, "fields", "the field condition is not met")

    def _then(self, slot: _Slot, earlier: dict[str, Any], change: dict[str, Any]) -> dict[str, Any]:
        """Returns the one action that has the effect of an action and a later change."""
        ttl = present(ttl=change.get("ttl"))
        if first := earlier.get("change"):
            return {"change": {**first, **ttl, "steps": (*first["steps"], *change["steps"])}}
        item = None if "delete" in earlier else parse_item(slot[1], earlier)
        return {**present(ttl=earlier.get("ttl")), **ttl, **self._changed(slot, change, item)}

    def _changed(self, slot: _Slot, change: dict[str, Any], item: Item | None) -> dict[str, Any]:
        try:
            return {"document": _editor.apply(change, item and item.value, item is not None)}
        except ConditionError as error:
            raise self._failure(slot, error.reason, str(error)) from None

    def _get(self, table: NamedTable | str, key: Key) -> Operation[Item | None]:
        self._check_active()
        slot = self._slot(table, key)
        if self._needs_read(slot):
            yield from self._read(slot)
        return self._current(slot, key, model_of(table))

    def _get_many(
        self, table: NamedTable | str, keys: Iterable[Key]
    ) -> Operation[list[Item | None]]:
        self._check_active()
        wanted = [(self._slot(table, key), key) for key in key_list(keys)]
        unread = list(dict.fromkeys(slot for slot, _ in wanted if self._needs_read(slot)))
        operations = TableOperations(self._cluster, name_of(table), self._session)
        results = yield from operations.get_many([key for _, key in unread], "linearizable")
        self._check_active()
        for slot, result in zip(unread, results, strict=True):
            if isinstance(result, GamutError):
                raise result
            self._record(slot, result)
        return [self._current(slot, key, model_of(table)) for slot, key in wanted]

    def _needs_read(self, slot: _Slot) -> bool:
        action = self._actions.get(slot)
        return not self._has_value(slot) and (action is None or "change" in action)

    def _has_value(self, slot: _Slot) -> bool:
        return slot in self._reads and slot not in self._projected

    def _read(self, slot: _Slot) -> Operation[None]:
        operations = TableOperations(self._cluster, slot[0], self._session)
        self._record(slot, (yield from operations.get(slot[1], "linearizable")))

    def _record(self, slot: _Slot, item: Item | None) -> None:
        """Records a read of a whole item, unless a concurrent read has already done so."""
        if not self._has_value(slot):
            self._require_version(slot, item)
            self._reads[slot] = item
            self._projected.discard(slot)

    def _require_version(self, slot: _Slot, item: Item | None) -> None:
        """Ends this run if a read contradicts an earlier read of the same key."""
        if item and len(item.siblings) > 1:
            message = f"table {slot[0]} has siblings, so it does not support transactions"
            raise RejectedError(message, "invalid_request")
        if slot in self._reads and self._version(slot) != (item and item.version):
            self._is_outdated = True
            message = "an item has changed between two reads, so the transaction runs again"
            raise UnavailableError(message, "transaction_conflict", {"cause": "conflict"})

    def _scan(
        self, table: NamedTable | str, limit: int | None, options: TransactionScanOptions
    ) -> Operation[list[Item]]:
        check_options(options, TransactionScanOptions.__optional_keys__)
        return self._read_range(table, None, limit, options)

    def _query(
        self,
        table: NamedTable | str,
        index: str,
        limit: int | None,
        options: TransactionQueryOptions,
    ) -> Operation[list[Item]]:
        check_options(options, TransactionQueryOptions.__optional_keys__)
        return self._read_range(table, plain(index), limit, options)

    def _delete_range(
        self, table: NamedTable | str, everything: bool, options: RangeOptions
    ) -> Operation[int]:
        check_options(options, RangeOptions.__optional_keys__)
        check_deleted_range(options)
        if bool(everything) == bool(key_bounds(options)):
            raise ValueError("specify either a range of keys, or all=True for the whole table")
        items = yield from self._read_range(name_of(table), None, None, options)
        for item in items:
            self.delete(table, item.key)
        return len(items)

    def _read_range(
        self,
        table: NamedTable | str,
        index: str | None,
        limit: int | None,
        options: Mapping[str, Any],
    ) -> Operation[list[Item]]:
        self._check_active()
        read, model = RangeRead(name_of(table), index, options), model_of(table)
        if model and read.is_projected:
            raise ValueError("select returns partial documents; use a table without a model")
        earlier = {slot: it for slot, it in self._actions.items() if slot[0] == read.table}
        operations = TableOperations(self._cluster, read.table, self._session)
        count = _KEY_COUNT_MAX + 1 if limit is None else min(limit, _KEY_COUNT_MAX + 1)
        given: Any = {**options, "level": "linearizable"}
        cursor = (
            operations.scan(count, given)
            if index is None
            else operations.query(index, count, given)
        )
        results = yield from cursor.remaining()
        read.complete(results, limit)
        slots = [(read.table, key) for key in read.keys]
        if len({*slots, *self._reads, *self._actions}) > _KEY_COUNT_MAX:
            raise RejectedError(
                f"with the results from table {read.table}, the transaction would have more than"
                f" {_KEY_COUNT_MAX} keys; specify a limit or a narrower range",
                "limit_exceeded",
            )
        yield from self._reject_if_affected(read, earlier)
        self._check_active()
        for slot, item in zip(slots, results, strict=True):
            self._require_version(slot, item)
            if not read.is_projected:
                self._record(slot, item)
            elif slot not in self._reads:
                self._reads[slot] = item
                self._projected.add(slot)
        self._ranges.append(read)
        return [as_model(deepcopy(item), model) for item in results]

    def _reject_if_affected(
        self, read: RangeRead, writes: Mapping[_Slot, dict[str, Any]]
    ) -> Operation[None]:
        """Rejects a range read that would have other results after the given buffered writes."""
        returned = set(read.keys)
        fields: Sequence[str] = ()
        for slot, action in writes.items():
            if slot[1] not in returned:
                if "delete" in action or not read.covers_key(slot[1]):
                    continue
                if read.index is not None and not fields:
                    index = yield from _catalog.describe_index(
                        self._cluster, read.table, read.index
                    )
                    fields = index.fields
                if "change" in action:
                    if not self._has_value(slot):
                        yield from self._read(slot)
                    action = self._changed(slot, action["change"], self._reads[slot])
                if not read.covers_value(parse_item(slot[1], action).value, fields):
                    continue
            raise RejectedError(
                f"the transaction's earlier write to {self._keys[slot]!r} of table {read.table}"
                " could change the results of this range; read the range before the write",
                "invalid_request",
            )

    def _current(self, slot: _Slot, key: Key, model: type | None) -> Item | None:
        """Returns an item with the transaction's own writes."""
        self._check_active()
        item: Item | None
        if (action := self._actions.get(slot)) is None:
            item = deepcopy(self._reads[slot])
        elif "delete" in action:
            item = None
        else:
            if "change" in action:
                action = self._changed(slot, action["change"], self._reads[slot])
            # The value gets the types that a read after the commit would return.
            item = parse_item(key, self._cluster.loads(_json.dumps(action)))
        return item and replace(as_model(item, model), key=key)

    def _version(self, slot: _Slot) -> str | None:
        item = self._reads[slot]
        return None if item is None else item.version

    def _item(self, slot: _Slot) -> dict[str, Any]:
        condition = self._conditions.get(slot, {})
        if slot not in self._reads:
            return {"table": slot[0], **key_json(slot[1]), **condition, **self._actions[slot]}
        version = self._version(slot)
        if condition.get("ifVersion", version) != version:
            raise self._failure(slot, "version", "its version differs", currentVersion=version)
        if version and "ifAbsent" in condition:
            raise self._failure(slot, "exists", "it already exists", currentVersion=version)
        if not version and "ifPresent" in condition:
            raise self._failure(slot, "missing", "it does not exist", currentVersion=version)
        fields = present(ifFields=condition.get("ifFields"))
        return self._check(slot) | fields | self._actions.get(slot, {})

    def _check(self, slot: _Slot) -> dict[str, Any]:
        """Returns an item that requires a key to be as it was read."""
        version = self._version(slot)
        condition = {"ifVersion": version} if version else {"ifAbsent": True}
        return {"table": slot[0], **key_json(slot[1]), **condition}

    def _body(self, items: Mapping[_Slot, dict[str, Any]]) -> bytes:
        """Returns a request with the items, which include all reads, and with the ranges."""
        positions = {slot: position for position, slot in enumerate(items)}
        return _json.dumps(
            {"items": [*items.values(), *(it.json(positions) for it in self._ranges)]}
        )

    def _ordered_slots(self) -> list[_Slot]:
        """Returns the keys of the commit. The first write's partition coordinates it.

        The next transaction is likely to read a rewritten item again, and would wait for its lock
        in any other partition. Only a field change therefore stays ahead of such an item.
        """
        slots = list({**self._actions, **self._reads})
        if self._actions and "change" not in self._actions[slots[0]]:
            slots.sort(key=lambda slot: slot not in self._actions or self._reads.get(slot) is None)
        return slots

    def _commit(self, retries: Retries) -> Operation[bool]:
        """Returns False if the transaction must run again."""
        slots = self._ordered_slots()
        if not slots and not self._ranges:
            return True
        try:
            for slot, _, _ in self._assertions:
                if not self._has_value(slot):
                    yield from self._read(slot)
            if self._is_outdated:
                raise UnavailableError("an item has changed", "transaction_conflict")
            body = self._body({slot: self._item(slot) for slot in slots})
            for slot, change, fields in self._assertions:
                written = self._changed(slot, change, self._reads[slot])
                if fields:
                    self._require_fields(slot, written, fields)
            request = Request("POST", _PATH, body=body, session=self._session)
            # Without an operation ID, a node validates reads without storing the outcome.
            send = self._cluster.write if self._actions or self._ranges else self._cluster.send
            yield from send(request)
            return True
        except RejectedError as error:
            if error.code != "transaction_conflict" and not (
                yield from self._is_stale(error, slots)
            ):
                if slot_at_fault := _failed_slot(error, slots):
                    self._located(error, slot_at_fault)
                raise
        yield retries.next_pause()
        return False

    def _runs_again(self, error: Exception, retries: Retries) -> Operation[bool]:
        """Returns whether the function may have failed because its reads do not fit together."""
        if is_interruption(error):
            return False
        if not self._is_outdated:
            # The client evaluates some changes itself, possibly on outdated items.
            is_final = isinstance(error, GamutError) and error is not self._last_failure
            read_count_min = 1 if error is self._last_failure else 2
            if is_final or (len(self._reads) < read_count_min and not self._ranges):
                return False
            try:
                if not (yield from self._has_changed()):
                    return False
            except GamutError:
                if self._ranges:
                    raise  # The function's error may be the result of a phantom.
                return False
        yield retries.next_pause()
        return True

    def _is_stale(self, error: RejectedError, slots: list[_Slot]) -> Operation[bool]:
        """Returns whether a failed condition may be due to an item that changed after its read."""
        if not isinstance(error, ConditionError | DuplicateValueError):
            return False
        if not self._reads and not self._ranges:
            return False
        slot = _failed_slot(error, slots)
        if slot is None and "item" in error.details:
            return True  # A range has another result.
        if (
            slot is not None
            and error.details.get("cause") not in ("duplicate", "size")
            and slot in self._reads
            and "change" not in self._actions.get(slot, {})
            and "ifFields" not in self._conditions.get(slot, {})
        ):
            return True
        # The error reports only one item, whose write may have been computed from any of the reads.
        return (yield from self._has_changed())

    def _has_changed(self) -> Operation[bool]:
        """Returns whether an item or range may have changed after it was read."""
        body = self._body({slot: self._check(slot) for slot in self._reads})
        try:
            yield from self._cluster.send(Request("POST", _PATH, body=body))
        except RejectedError as check:
            if check.code in ("condition_not_met", "transaction_conflict"):
                return True
            raise
        return False
