"""Tests of ranges, filters, field conditions and operations on several keys."""

from collections.abc import Iterable
from enum import Enum
from typing import Any

import pytest

from gamutdb import Change, Client, ConditionError, Item, RejectedError, Table, Transaction


@pytest.fixture
def table(gamut_db: Client) -> Table:
    table = gamut_db.create_table("t", partitions=2)
    table.create_index("by-n", "n")
    table.put_many({("ann", n): {"n": n, "a.b": [n % 2]} for n in range(12)})
    return table


def numbers(items: Iterable[Item]) -> list[Any]:
    return [item.value["n"] for item in items]


def test_a_scan_has_a_range_an_order_a_filter_and_a_limit(table: Table) -> None:
    odd = {"within": "ann", "sort_start": 0, "sort_end": 11, "where": {("a.b", 0): 1}}
    assert numbers(table.scan(**odd, descending=True, limit=3)) == [9, 7, 5]
    assert table.count(**odd) == 5
    assert [item.value for item in table.scan(**odd, select=["n"], limit=1)] == [{"n": 1}]


def test_a_query_has_pages_and_a_count(table: Table) -> None:
    options = {"start": 7, "where": {"n": {"not_in": {8, 9}}}}
    first = table.query_page("by-n", limit=2, descending=True, **options)
    rest = table.query_page("by-n", token=first.token, descending=True, **options)
    assert numbers(first.items + rest.items) == [11, 10, 7]
    assert table.query_count("by-n", **options) == 3


def test_an_enum_is_a_bound_of_a_query(table: Table) -> None:
    low, high = Enum("Level", {"LOW": 2, "HIGH": 4})
    assert numbers(table.query("by-n", start=low, end=high)) == [2, 3]


@pytest.mark.parametrize("where", [{}, None, {"n": {}}, {"n": {"field": "a"}}, {"n": {"like": 1}}])
def test_an_invalid_filter_deletes_nothing(table: Table, where: Any) -> None:
    with pytest.raises((ValueError, RejectedError)):
        table.delete_range(within="ann", where=where)
    assert len(list(table.scan())) == 12


def test_a_range_delete_needs_a_range(table: Table) -> None:
    with pytest.raises(RejectedError):
        table.delete_range()
    assert table.delete_range(within="ann", sort_start=2, where={"n": {"lt": 5}}) == 3
    assert table.delete_range(all=True) == 9


@pytest.mark.parametrize("empty", ["", b""])
def test_an_empty_bound_deletes_nothing(gamut_db: Client, table: Table, empty: Any) -> None:
    def expect_rejection(**bounds: Any) -> None:
        with pytest.raises(ValueError, match="must not be"):
            table.delete_range(**bounds)
        with pytest.raises(ValueError, match="must not be"):
            gamut_db.transaction(lambda tx: tx.delete_range(table, **bounds))

    for name in ("sort_prefix", "sort_start", "sort_end"):
        expect_rejection(within="ann", **{name: empty})
    for name in ("prefix", "within", "end"):
        expect_rejection(all=True, **{name: empty})
    expect_rejection(start=empty, end="b")
    assert table.count(within="ann", sort_prefix=empty, sort_start=empty) == 12


def test_a_write_has_a_field_condition_and_returns_the_item(table: Table) -> None:
    key, add = ("ann", 1), Change().add(["a.b", 0], 2)
    changed = table.change(key, add, if_fields={"n": 1}, returning="new")
    assert (changed.numbers, changed.item.value["a.b"]) == ({("a.b", 0): 3}, [3])
    with pytest.raises(ConditionError) as failure:
        table.put(key, {}, if_fields={"n": 2})
    assert (failure.value.key, failure.value.reason) == (key, "fields")
    assert table.delete(key, returning="old").item.value == changed.item.value
    assert table.put(key, {}, returning="old").item is None


def test_a_field_condition_applies_to_a_key_that_was_read(gamut_db: Client, table: Table) -> None:
    def body(tx: Transaction) -> None:
        tx.get(table, ("ann", 1))
        tx.delete(table, ("ann", 1), if_fields={"n": 2})

    with pytest.raises(ConditionError) as failure:
        gamut_db.transaction(body)
    assert failure.value.reason == "fields"


def test_read_all_returns_the_items_in_order(gamut_db: Client, table: Table) -> None:
    second, missing, first = gamut_db.read_all([(table, ("ann", 2)), ("t", 0), ("t", ("ann", 1))])
    assert (numbers([second, first]), missing) == ([2, 1], None)
