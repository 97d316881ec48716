"""Optimistic transactions: buffered writes, committed if the items that were read are unchanged."""

import inspect
from copy import deepcopy
from dataclasses import replace
from time import monotonic
from typing import Any, Protocol, Unpack

from . import _json
from ._errors import ConditionError, GamutError, RejectedError, UnavailableError, is_interruption
from ._retry import Cluster, Request, Session, backoff
from ._steps import Operation
from ._tables import TableOperations
from ._values import (
    BINARY,
    Change,
    Condition,
    Item,
    Key,
    Ttl,
    change_json,
    check_options,
    condition_json,
    key_json,
    parse_item,
    plain,
    present,
    split_key,
    ttl_text,
    value_json,
)

_PATH = "/v1/transactions"
_Slot = tuple[str, tuple[bytes, bytes]]


class NamedTable(Protocol):
    @property
    def name(self) -> str: ...


def _slot(table: NamedTable | str, key: Key) -> _Slot:
    return plain(table if isinstance(table, str) else table.name), split_key(key)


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

    def put(
        self,
        table: NamedTable | str,
        key: Key,
        value: Any,
        *,
        ttl: Ttl | None = None,
        **condition: Unpack[Condition],
    ) -> None:
        """Stores a value. A condition refers to the item as it was before the transaction."""
        value = bytes(value) if isinstance(value, BINARY) else deepcopy(value)
        self._write(table, key, value_json(value) | present(ttl=ttl_text(ttl)), condition)

    def delete(self, table: NamedTable | str, key: Key, **condition: Unpack[Condition]) -> None:
        """Deletes an item. A condition refers to the item as it was before the transaction."""
        self._write(table, key, {"delete": True}, condition)

    def change(self, table: NamedTable | str, key: Key, change: Change) -> None:
        """Changes a document without reading it. It must be the only write to its key."""
        self._write(table, key, {"change": deepcopy(change_json(change, None))}, {})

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
        slot = _slot(table, key)
        earlier = self._actions.get(slot)
        if earlier is not None and ("change" in earlier or "change" in action or condition):
            raise ValueError(f"{key!r} is already written; combine the writes into one")
        self._actions[slot] = action
        self._conditions.setdefault(slot, condition_json(condition))

    def _get(self, table: NamedTable | str, key: Key) -> Operation[Item | None]:
        self._check_active()
        slot = _slot(table, key)
        if action := self._actions.get(slot):
            if "change" in action:
                raise ValueError(f"{key!r} cannot be read after a change in the same transaction")
            # The value gets the types that a read after the commit would return.
            written = self._cluster.loads(_json.dumps(action))
            return None if "delete" in action else parse_item(key, written)
        if slot not in self._reads:
            item = yield from self._read(slot)
            self._check_active()
            self._reads.setdefault(slot, item)
        item = deepcopy(self._reads[slot])
        return item and replace(item, key=key)

    def _read(self, slot: _Slot) -> Operation[Item | None]:
        return TableOperations(self._cluster, slot[0], self._session).get(slot[1], "linearizable")

    def _version(self, slot: _Slot) -> str | None:
        item = self._reads[slot]
        return None if item is None else item.version

    def _item(self, slot: _Slot) -> dict[str, Any]:
        condition = self._conditions.get(slot, {})
        if slot in self._reads:
            version = self._version(slot)
            is_met = condition.get("ifVersion", version) == version
            if not is_met or ("ifAbsent" if version else "ifPresent") in condition:
                message = f"the condition on a key of table {slot[0]} is not satisfied"
                raise ConditionError(message, "condition_not_met", {"currentVersion": version})
            return self._check(slot) | self._actions.get(slot, {})
        return {"table": slot[0], **key_json(slot[1]), **condition, **self._actions[slot]}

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
        try:
            body = _json.dumps({"items": [self._item(slot) for slot in slots]})
            request = Request("POST", _PATH, body=body, session=self._session)
            yield from self._cluster.write(request)
            return True
        except RejectedError as error:
            if error.code != "transaction_conflict" and not (
                yield from self._is_stale(error, slots)
            ):
                raise
        yield retries.next_pause()
        return False

    def _runs_again(self, error: Exception, retries: Retries) -> Operation[bool]:
        """Returns whether the function may have failed because its reads do not fit together."""
        try:
            if isinstance(error, GamutError) or len(self._reads) < 2 or is_interruption(error):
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
        if slot and slot in self._reads and "change" not in self._actions.get(slot, {}):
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
