"""A scan or query of a transaction: its form in a commit, and the writes that could affect it."""

from base64 import b64encode
from collections.abc import Iterator, Mapping, Sequence
from decimal import Decimal
from typing import Any

from . import _json, _ranges
from ._filters import matches
from ._keys import encode_part
from ._values import Item, present

_KEY_MEMBERS = {
    "prefix": "prefixBase64",
    "start": "fromBase64",
    "end": "toBase64",
    "within": "withinBase64",
    "sort_prefix": "sortBase64",
    "sort_start": "sortFromBase64",
    "sort_end": "sortToBase64",
}
_INDEXED_TEXT_MAX = 1024
_load = _json.decoder("decimal", "decimal")

_Key = tuple[bytes, bytes]
_Value = tuple[int, Any]
"""A value of an indexed field, in a form that sorts as in an index."""


def key_bounds(options: Mapping[str, Any]) -> dict[str, bytes]:
    """Returns the options that restrict the keys of a scan."""
    given = {name: encode_part(options[name]) for name in _KEY_MEMBERS if name in options}
    return {name: bound for name, bound in given.items() if bound}


class RangeRead:
    """A scan, or a query of `index`. It shares no mutable object with the application."""

    def __init__(self, table: str, index: str | None, options: Mapping[str, Any]):
        self.table = table
        self.index = index
        self.is_projected = "select" in options
        self.keys: list[_Key] = []
        """The keys of the results, in order."""
        self._last: Item | None = None
        """The last result, if the read has stopped at its limit."""
        self._is_descending = bool(options.get("descending"))
        query = (_ranges.scan_parameters if index is None else _ranges.query_parameters)(options)
        self._bounds = key_bounds(options) if index is None else {}
        names = ("where",) if index is None else ("where", "equal", "from", "to")
        self._members = {name: _load(query[name]) for name in names if name in query}

    def complete(self, results: Sequence[Item], limit: int | None) -> None:
        self.keys = [each.key_bytes for each in results]
        self._last = results[-1] if len(results) == limit else None

    def json(self, positions: Mapping[tuple[str, _Key], int]) -> dict[str, Any]:
        """Returns the item that requires the range to contain no other results."""
        bounds = {_KEY_MEMBERS[name]: b64encode(it).decode() for name, it in self._bounds.items()}
        return present(
            table=self.table,
            index=self.index,
            **bounds,
            **self._members,
            descending=self._is_descending or None,
            limit=len(self.keys) if self._last else None,
            ifOnly=[positions[self.table, key] for key in self.keys],
        )

    def covers_key(self, key: _Key) -> bool:
        """Returns whether an item with this key can be a result, given a suitable value."""
        (partition, sort), bound = key, self._bounds.get
        if not (
            partition.startswith(bound("prefix", b""))
            and sort.startswith(bound("sort_prefix", b""))
            and bound("within", partition) == partition
            and _is_between(partition, bound("start"), bound("end"))
            and _is_between(sort, bound("sort_start"), bound("sort_end"))
        ):
            return False
        # Other scans may be of a hash-partitioned table, whose order the client does not know.
        is_sorted = self._is_descending or self._bounds.keys() & {"within", "start", "end"}
        if self.index is None and self._last and is_sorted:
            return key > self.keys[-1] if self._is_descending else key < self.keys[-1]
        return True

    def covers_value(self, value: Any, fields: Sequence[str]) -> bool:
        """Returns whether an item with this value can be a result. `fields` are the index's."""
        if "where" in self._members and not matches(self._members["where"], value):
            return False
        if self.index is None:
            return True
        written = self._entries(value, fields)
        if not all(written):
            return False
        last = self._last and not self.is_projected and self._entries(self._last.value, fields)
        if not (last and all(last)):
            return True
        if self._is_descending:
            return list(map(max, written)) >= list(map(min, last))
        return list(map(min, written)) <= list(map(max, last))

    def _entries(self, value: Any, fields: Sequence[str]) -> list[list[_Value]]:
        """Returns the values of each indexed field that are within the range."""
        document = None if isinstance(value, bytes) else _load(_json.dumps(value))
        equal = list(_values(self._members.get("equal"), []))
        start, end = (next(_values(self._members.get(it), []), None) for it in ("from", "to"))

        def is_within(position: int, found: _Value) -> bool:
            if position < len(equal):
                return found == equal[position]
            if position > len(equal) or not (bound := start or end):
                return True
            return found[0] == bound[0] and _is_between(found, start, end)

        return [
            [each for each in _values(document, field.split(".")) if is_within(position, each)]
            for position, field in enumerate(fields)
        ]


def _is_between(value: Any, start: Any, end: Any) -> bool:
    return (start is None or start <= value) and (end is None or value < end)


def _values(value: Any, path: list[str]) -> Iterator[_Value]:
    if isinstance(value, list):
        for each in value:
            yield from _values(each, path)
    elif path:
        yield from _values(value.get(path[0]), path[1:]) if isinstance(value, dict) else ()
    elif isinstance(value, bool):
        yield 0, value
    elif isinstance(value, Decimal) and not value.is_nan():
        yield 1, value
    elif isinstance(value, str):
        text = value.encode()
        yield 2, (text[:_INDEXED_TEXT_MAX], len(text) > _INDEXED_TEXT_MAX)
