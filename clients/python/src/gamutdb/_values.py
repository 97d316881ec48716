"""The data types of the API, and their form in JSON."""

from base64 import b64decode, b64encode
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from decimal import Decimal
from math import ceil, inf
from typing import Any, Literal, Protocol, TypedDict, overload

from . import _models
from ._errors import SiblingsError
from ._filters import Field, Filter, filter_json
from ._keys import Key, KeyPart, parse_key, split_key

BINARY = (bytes, bytearray, memoryview)
"""The types of values that are stored as bytes."""

_BOUNDS = ("prefix", "sort_prefix", "equal", "start", "end", "sort_start", "sort_end")

Number = int | float | Decimal
Returning = Literal["old", "new"]
Ttl = float | timedelta | Literal["never"]


class Fence(Protocol):
    """A lock and one of its fencing tokens."""

    @property
    def name(self) -> str: ...
    @property
    def token(self) -> int: ...


class Condition(TypedDict, total=False):
    if_absent: bool
    if_present: bool
    if_version: str
    if_fields: Filter


class BatchOptions(TypedDict, total=False):
    if_absent: bool
    if_present: bool
    ttl: Ttl
    fenced_by: Fence


class WriteOptions(BatchOptions, total=False):
    if_version: str
    if_fields: Filter
    context: str | None


class RangeOptions(TypedDict, total=False):
    prefix: KeyPart
    start: KeyPart
    end: KeyPart
    within: KeyPart
    """One partition key. The options for sort keys require it."""
    sort_prefix: KeyPart
    sort_start: KeyPart
    """The inclusive lower bound of the sort keys, in either direction."""
    sort_end: KeyPart
    """The exclusive upper bound of the sort keys."""
    where: Filter


class CountOptions(RangeOptions, total=False):
    level: str


class ResultOptions(TypedDict, total=False):
    descending: bool
    select: Sequence[Field]
    """The fields to return of each document."""


class ScanOptions(CountOptions, ResultOptions):
    pass


class TransactionScanOptions(RangeOptions, ResultOptions):
    pass


class IndexRangeOptions(TypedDict, total=False):
    """Values of the indexed fields: strings, numbers, booleans, dates, times or UUIDs."""

    equal: Any
    """The value of the first field, or a tuple with the values of the leading fields."""
    start: Any
    """The inclusive lower bound of the next field."""
    end: Any
    """The exclusive upper bound of the next field."""
    where: Filter


class QueryCountOptions(IndexRangeOptions, total=False):
    level: str


class QueryOptions(QueryCountOptions, ResultOptions):
    pass


class TransactionQueryOptions(IndexRangeOptions, ResultOptions):
    pass


@dataclass(frozen=True, slots=True)
class Sibling[V = Any]:
    """One value of an item: `bytes`, or a decoded JSON document."""

    value: V
    version: str
    expires: datetime | None = None


class _UnfitSibling(Sibling[Any]):
    """A document that does not fit the table's model.

    Only reading its value fails. An earlier error would hide that a write was applied, or make the
    rest of a page or change feed unreadable.
    """

    __slots__ = ("_problem",)
    _problem: str

    def __init__(self, problem: str, version: str, expires: datetime | None):
        for name, each in (("_problem", problem), ("version", version), ("expires", expires)):
            object.__setattr__(self, name, each)

    @property
    def value(self) -> Any:
        raise ValueError(self._problem)

    def __repr__(self) -> str:
        return f"Sibling(<{self._problem}>, version={self.version!r})"

    def __reduce__(self) -> tuple[Any, ...]:
        return _UnfitSibling, (self._problem, self.version, self.expires)

    def __eq__(self, other: object) -> bool:
        return isinstance(other, _UnfitSibling) and self.__reduce__() == other.__reduce__()

    def __hash__(self) -> int:
        return hash(self.version)


@dataclass(frozen=True, slots=True)
class Item[V = Any]:
    """An item with its values. Only leaderless and multi-leader tables have several."""

    key: Key
    siblings: tuple[Sibling[V], ...]
    context: str | None = None
    """Pass this to a write to replace exactly these siblings."""

    @property
    def key_bytes(self) -> tuple[bytes, bytes]:
        """The partition key and the sort key as bytes. `key` has text for valid UTF-8."""
        return split_key(self.key)

    @property
    def value(self) -> V:
        """The only value. Raises `SiblingsError` if there are several, and `ValueError` if it does
        not fit the table's model."""
        return self._single().value

    @property
    def version(self) -> str:
        """The version of the only value, for `if_version`."""
        return self._single().version

    @property
    def expires(self) -> datetime | None:
        return self._single().expires

    def _single(self) -> Sibling[V]:
        if len(self.siblings) != 1:
            raise SiblingsError(
                f"{self.key!r} has {len(self.siblings)} concurrent values;"
                " merge item.siblings, and write the result with context=item.context"
            )
        return self.siblings[0]


@dataclass(frozen=True, slots=True)
class Page[V = Any]:
    """A page of a scan or query. It can be empty although more items follow."""

    items: list[Item[V]]
    token: str | None
    """The token for the next page, or None after the last."""


@dataclass(frozen=True, slots=True)
class Changed[V = Any]:
    """The result of a `Change`, or of a write with `returning`."""

    version: str
    numbers: Mapping[Any, Number]
    """The new values of the fields that were added to. A path of segments is a tuple here."""
    item: Item[V] | None = None
    """With `returning`, the item before or after the write, or None if it does not exist."""


@dataclass(frozen=True, slots=True)
class ChangeEvent[V = Any]:
    """A change to one item. `after` is None if the item was deleted or has expired."""

    key: Key
    before: Item[V] | None
    after: Item[V] | None
    version: str
    time: datetime
    position: str
    lock: Fence | None = field(default=None, compare=False, repr=False)
    """In a consumer's handler, the lock of the change's partition, for `fenced_by`."""
    before_omitted: bool = False
    """The feed did not store the old value: `before` is None whether or not the item existed."""

    @property
    def key_bytes(self) -> tuple[bytes, bytes]:
        """The partition key and the sort key as bytes. `key` has text for valid UTF-8."""
        return split_key(self.key)


@dataclass(frozen=True, slots=True)
class ChangePage[V = Any]:
    """Changes in feed order. The reader has caught up if there are none."""

    changes: list[ChangeEvent[V]]
    position: str


@dataclass(frozen=True, slots=True)
class Change:
    """Atomic updates to the fields of a document. Each method returns a longer change."""

    steps: tuple[Mapping[str, Any], ...] = ()
    initial: Mapping[str, Any] | None = None
    """The document to start from if the item does not exist."""

    def add(
        self,
        field: Field,
        amount: Number,
        *,
        at_least: Number = -inf,
        at_most: Number = inf,
    ) -> Change:
        """Adds to a number. The write is rejected if the result would be out of bounds."""
        return self._then({"add": field, "amount": amount, **bounds(at_least, at_most)})

    def set(self, field: Field, value: Any) -> Change:
        return self._then({"set": field, "value": value})

    def append(self, field: Field, value: Any) -> Change:
        return self._then({"append": field, "value": value})

    def remove(self, field: Field) -> Change:
        return self._then({"remove": field})

    def _then(self, step: Mapping[str, Any]) -> Change:
        return Change((*self.steps, step), self.initial)


def plain(value: Any) -> Any:
    """Removes the subclass of a string or integer, such as an enum, which may print differently."""
    if isinstance(value, str):
        return str.__str__(value)
    return int(value) if isinstance(value, int) and not isinstance(value, bool) else value


def present(**fields: Any) -> dict[str, Any]:
    """Returns the fields that are not None, as plain values."""
    return {name: plain(value) for name, value in fields.items() if value is not None}


def bounds(at_least: Number, at_most: Number) -> dict[str, Any]:
    if at_least is None or at_most is None:
        raise ValueError("a bound must not be None; omit it to add without it")
    return present(
        atLeast=None if at_least == -inf else at_least, atMost=None if at_most == inf else at_most
    )


def check_options(options: Mapping[str, Any], allowed: frozenset[str]) -> None:
    """Rejects options that would otherwise drop the condition of a write or scan."""
    for name, value in options.items():
        if name not in allowed:
            raise TypeError(f"unknown option {name!r}; expected one of {sorted(allowed)}")
        if name in ("if_version", "fenced_by") and not value:
            raise ValueError(f"{name} must not be {value!r}")
        if name == "within" and value in (None, "", b"", ()):
            raise ValueError(f"{name} must not be {value!r}")
        if name in _BOUNDS and value in (None, [], ()):
            raise ValueError(f"{name} must not be {value!r}; omit it to select without it")


def ttl_text(ttl: Ttl | None) -> str | None:
    if ttl is None or isinstance(ttl, str):
        return ttl
    return f"{ceil(1000 * (ttl.total_seconds() if isinstance(ttl, timedelta) else ttl))}ms"


def key_json(key: Key) -> dict[str, Any]:
    partition, sort = split_key(key)
    return {"keyBase64": b64encode(partition).decode(), "sortBase64": b64encode(sort).decode()}


def value_json(value: Any) -> dict[str, Any]:
    if isinstance(value, BINARY):
        return {"base64": b64encode(bytes(value)).decode()}
    return {"document": value}


def change_json(change: Change, ttl: Ttl | None) -> dict[str, Any]:
    return present(steps=change.steps, initial=change.initial, ttl=ttl_text(ttl))


def condition_json(options: Mapping[str, Any]) -> dict[str, Any]:
    return present(
        ifAbsent=options.get("if_absent") or None,
        ifPresent=options.get("if_present") or None,
        ifVersion=options.get("if_version"),
        ifFields=filter_json("if_fields", options["if_fields"]) if "if_fields" in options else None,
    )


def parse_time(text: str | None) -> datetime | None:
    return None if text is None else datetime.fromisoformat(text)


def parse_item(key: Key, json: Mapping[str, Any]) -> Item:
    siblings = tuple(map(_parse_sibling, json.get("siblings") or [json]))
    return Item(key, siblings, json.get("context"))


@overload
def as_model(item: Item, model: type | None) -> Item: ...
@overload
def as_model(item: Item | None, model: type | None) -> Item | None: ...
def as_model(item: Item | None, model: type | None) -> Item | None:
    """Returns an item whose documents are converted to a model, if there is one."""
    if item is None or model is None:
        return item
    return replace(item, siblings=tuple(_converted(item.key, it, model) for it in item.siblings))


def _converted(key: Key, sibling: Sibling, model: type) -> Sibling:
    try:
        return replace(sibling, value=_models.from_json(sibling.value, model))
    except ValueError as error:
        problem = f"the value of {key!r} does not fit {model.__name__}: {error}"
        return _UnfitSibling(problem, sibling.version, sibling.expires)


def change_as_model(change: ChangeEvent, model: type | None) -> ChangeEvent:
    if model is None:
        return change
    before, after = as_model(change.before, model), as_model(change.after, model)
    return replace(change, before=before, after=after)


def _parse_sibling(json: Mapping[str, Any]) -> Sibling:
    if "document" in json:
        value = json["document"]
    else:
        value = json["text"].encode() if "text" in json else b64decode(json["base64"])
    return Sibling(value, json.get("version", ""), parse_time(json.get("expires")))


def parse_change(json: Mapping[str, Any]) -> ChangeEvent:
    key = parse_key(json)
    before, after = json.get("before"), json.get("after")
    return ChangeEvent(
        key,
        parse_item(key, before) if before else None,
        parse_item(key, after) if after else None,
        json["version"],
        datetime.fromisoformat(json["time"]),
        json["position"],
        before_omitted=json.get("beforeOmitted", False),
    )
