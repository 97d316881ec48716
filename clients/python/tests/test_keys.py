"""Checks the key encoding against the vectors that all clients share."""

import json
import re
from datetime import UTC, date, datetime
from pathlib import Path
from typing import Any
from uuid import UUID

import pytest

from gamutdb import Client, Item, decode_key

PATH = Path(__file__).resolve().parents[3] / "tests" / "ecosystem" / "key-encoding.json"
VECTORS = json.loads(PATH.read_text("utf-8"))
TYPES = {"string": str, "integer": int, "date": date, "instant": datetime, "uuid": UUID}


def value_of(typed: dict[str, Any]) -> Any:
    if typed["type"] == "tuple":
        return tuple(map(value_of, typed["value"]))
    kind = TYPES[typed["type"]]
    return getattr(kind, "fromisoformat", kind)(typed["value"])


@pytest.mark.parametrize("vector", [it for each in VECTORS["ordered"].values() for it in each])
def test_a_key_has_the_shared_encoding(vector: dict[str, Any]) -> None:
    value = value_of(vector)
    types = tuple(map(type, value)) if isinstance(value, tuple) else type(value)
    assert decode_key(vector["encoded"], types) == value
    microseconds = re.sub(r"(\.\d{6})\d{3}Z", r"\g<1>000Z", vector["encoded"])
    assert Item((value, ""), ()).key_bytes == (microseconds.encode(), b"")


@pytest.mark.parametrize("vector", VECTORS["malformed"])
def test_a_malformed_key_is_not_decoded(vector: dict[str, Any]) -> None:
    types = tuple(TYPES[name] for name in vector["types"])
    with pytest.raises(ValueError):
        decode_key(vector["encoded"], types if vector["tuple"] else types[0])


@pytest.mark.parametrize(
    "key", [True, 1.5, 2**63, datetime(2027, 3, 1), ("a", "b", "c"), ("a", ()), ("a", (("b",),))]
)
def test_a_key_without_a_sortable_form_is_rejected(key: Any) -> None:
    with pytest.raises((TypeError, ValueError)):
        _ = Item(key, ()).key_bytes


def test_typed_keys_and_times_sort_on_the_node(gamut_db: Client) -> None:
    table = gamut_db.create_table("t", partitions=1)
    table.create_index("by-time", "at")
    times = [datetime(2027, 3, 1, 0, 0, 0, micros, UTC) for micros in (0, 100_000, 120_000)]
    for number, at in zip((10, 9, -1), times, strict=True):
        table.put((0, number), {"at": at})
    assert [decode_key(it.key_bytes[1], int) for it in table.scan(within=0)] == [-1, 9, 10]
    found = table.query("by-time", start=times[0], end=times[2])
    assert [decode_key(it.key_bytes[1], int) for it in found] == [10, 9]
