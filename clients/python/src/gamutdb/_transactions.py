"""Optimistic transactions: buffered writes, committed if the items that were read are unchanged."""

import inspect
from collections.abc import Iterable
from copy import deepcopy
from dataclasses import replace
from time import monotonic
from typing import Any, Unpack

from . import _editor, _json
from ._errors import (
    ConditionError,
    GamutError,
    RejectedError,
    UnavailableError,
    is_interruption,
    locate,
)
from ._filters import matches
from ._keys import Key, split_key
from ._retry import Cluster, Request, Session, backoff
from ._steps import Operation
from ._tables import NamedTable, TableOperations, key_list, model_of, name_of
from ._values import (
    BINARY,
    Change,
    Condition,
    Item,
    Ttl,
    as_model,
    change_json,
    check_options,
    condition_json,
    key_json,
    parse_item,
    present,
    ttl_text,
    value_json,
)

_PATH = "/v1/transactions"
_Slot = tuple[str, tuple[bytes, bytes]]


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
        return locate(error, slot[0], self._keys[slot])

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
            self._reads.setdefault(slot, result)
        return [self._current(slot, key, model_of(table)) for slot, key in wanted]

    def _needs_read(self, slot: _Slot) -> bool:
        action = self._actions.get(slot)
        return slot not in self._reads and (action is None or "change" in action)

    def _read(self, slot: _Slot) -> Operation[None]:
        operations = TableOperations(self._cluster, slot[0], self._session)
        self._reads.setdefault(slot, (yield from operations.get(slot[1], "linearizable")))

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

    def _commit(self, retries: Retries) -> Operation[bool]:
        """Returns False if the transaction must run again."""
        slots = list({**self._actions, **self._reads})
        if not slots:
            return True
        for slot, _, _ in self._assertions:
            if slot not in self._reads:
                yield from self._read(slot)
        try:
            body = _json.dumps({"items": [self._item(slot) for slot in slots]})
            for slot, change, fields in self._assertions:
                written = self._changed(slot, change, self._reads[slot])
                if fields:
                    self._require_fields(slot, written, fields)
            request = Request("POST", _PATH, body=body, session=self._session)
            yield from self._cluster.write(request)
            return True
        except RejectedError as error:
            if error.code != "transaction_conflict" and not (
                yield from self._is_stale(error, slots)
            ):
                if "item" in error.details:
                    self._located(error, slots[error.details["item"]])
                raise
        yield retries.next_pause()
        return False

    def _runs_again(self, error: Exception, retries: Retries) -> Operation[bool]:
        """Returns whether the function may have failed because its reads do not fit together."""
        try:
            # The client evaluates some changes itself, possibly on outdated items.
            is_final = isinstance(error, GamutError) and error is not self._last_failure
            read_count_min = 1 if error is self._last_failure else 2
            if is_final or len(self._reads) < read_count_min or is_interruption(error):
                return False
            if not (yield from self._has_changed()):
                return False
        except GamutError:
            return False
        yield retries.next_pause()
        return True

    def _is_stale(self, error: RejectedError, slots: list[_Slot]) -> Operation[bool]:
        """Returns whether a failed condition may be due to an item that changed after its read."""
        if not isinstance(error, ConditionError) or not self._reads:
            return False
        slot = slots[error.details["item"]] if "item" in error.details else None
        if (
            slot is not None
            and slot in self._reads
            and "change" not in self._actions.get(slot, {})
            and "ifFields" not in self._conditions.get(slot, {})
        ):
            return True
        # The error reports only one item, whose write may have been computed from any of the reads.
        return (yield from self._has_changed())

    def _has_changed(self) -> Operation[bool]:
        """Returns whether an item may have changed after it was read."""
        body = _json.dumps({"items": [self._check(each) for each in self._reads]})
        try:
            yield from self._cluster.send(Request("POST", _PATH, body=body))
        except RejectedError as check:
            if check.code in ("condition_not_met", "transaction_conflict"):
                return True
            raise
        return False
