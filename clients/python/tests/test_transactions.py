"""Tests of transactions that use one key several times."""

from itertools import product
from typing import Any

import pytest

from gamutdb import Change, Client, ConditionError, Table, Transaction

TAKE = Change().add("count", -2, at_least=0)
DOCUMENTS = [{"a": {"n": 0.1, "list": [1, None]}, "b": None, "x.y": 1}, [{"n": 1}], b"bytes", None]
FIELDS = ["a.n", "a.list", "b", "b.c", "new.n", "a.list.0"]
FIELDS += [["x.y"], ["b"], ["new"], ["new", "n"], ["a", "list", 1], ["a", "list", 2], [0, "n"]]


@pytest.fixture
def stock(gamut_db: Client) -> Table:
    table = gamut_db.create_table("stock", partitions=1)
    table.put("tv", {"count": 5})
    return table


def test_changes_to_one_key_are_combined_and_can_be_read(gamut_db: Client, stock: Table) -> None:
    def body(tx: Transaction) -> list[Any]:
        tx.change(stock, "tv", TAKE, ttl=60)
        tx.change(stock, "tv", TAKE)
        tx.put(stock, 7, {"count": 3}, ttl=60)
        tx.change(stock, 7, TAKE)
        return [item and item.value for item in tx.get_many(stock, ["tv", 7, "none"])]

    assert gamut_db.transaction(body) == [{"count": 1}, {"count": 1}, None]
    assert [(it.value, bool(it.expires)) for it in stock.scan()] == [({"count": 1}, True)] * 2


def test_a_replaced_change_must_still_be_possible(gamut_db: Client, stock: Table) -> None:
    def body(tx: Transaction) -> None:
        tx.change(stock, "tv", Change().add("count", -6, at_least=0))
        tx.delete(stock, "tv")

    with pytest.raises(ConditionError) as failure:
        gamut_db.transaction(body)
    error = failure.value
    assert (error.table, error.key, error.reason) == ("stock", "tv", "bound")
    assert stock.get("tv")


def test_a_change_that_fails_on_an_outdated_read_runs_again(gamut_db: Client, stock: Table) -> None:
    def body(tx: Transaction) -> int:
        if tx.get_many(stock, ["tv"])[0].value["count"] == 5:
            stock.put("tv", {"count": 10})
        tx.change(stock, "tv", Change().add("count", -6, at_least=0))
        return tx.get(stock, "tv").value["count"]

    assert gamut_db.transaction(body) == 4


@pytest.mark.parametrize("is_read", [False, True])
def test_an_error_identifies_the_item(gamut_db: Client, stock: Table, is_read: bool) -> None:
    stock.put(("a", 7), {})

    def body(tx: Transaction) -> None:
        tx.change(stock, "tv", TAKE)
        tx.get_many(stock, [("a", 7)] * is_read)
        tx.put(stock, ("a", 7), {}, if_absent=True)

    with pytest.raises(ConditionError) as failure:
        gamut_db.transaction(body)
    error = failure.value
    assert (error.table, error.key, error.reason) == ("stock", ("a", 7), "exists")


@pytest.mark.parametrize("document", DOCUMENTS)
def test_the_client_applies_a_change_as_a_node_does(
    gamut_db: Client, stock: Table, document: Any
) -> None:
    def outcome(key: int, change: Change, is_local: bool) -> Any:
        def body(tx: Transaction) -> None:
            if is_local:
                tx.delete(stock, key) if document is None else tx.put(stock, key, document)
            tx.change(stock, key, change)

        try:
            gamut_db.transaction(body)
        except ConditionError as error:
            return error.reason
        return stock.get(key).value

    steps = [("add", 0.2), ("set", [1]), ("append", 1), ("remove",)]
    changes = [getattr(Change(), op)(it, *rest) for it, (op, *rest) in product(FIELDS, steps)]
    if document is not None:
        stock.put_many(dict.fromkeys(range(len(changes)), document))
    for key, change in enumerate(changes):
        assert outcome(key, change, False) == outcome(key, change, True), change


def test_a_later_field_condition_sees_the_earlier_change(gamut_db: Client, stock: Table) -> None:
    def body(tx: Transaction) -> None:
        tx.change(stock, "tv", TAKE)
        tx.change(stock, "tv", Change().set("count", 9), if_fields={"count": 3})

    gamut_db.transaction(body)
    with pytest.raises(ConditionError) as failure:
        gamut_db.transaction(body)
    assert (failure.value.reason, stock.get("tv").value) == ("fields", {"count": 9})


def test_the_client_evaluates_a_filter_as_a_node_does(gamut_db: Client, stock: Table) -> None:
    values = [1, 1.0, 2, True, "1", None, [], [None], [0, 2], [[1]], {}]
    documents = [{"a": each} for each in values] + [[{"a": 1}, [{"a": 2}]], {}, b"bytes"]
    stock.put_many({("d", i): each for i, each in enumerate(documents)})
    tests = [1, True, None, {"ne": 1}, {"ne": None}, {"gt": 1}, {"lte": "1"}, {"exists": False}]
    tests += [{"in": [None, 2]}, {"not_in": [1, "1"]}]

    def is_met(document: Any, fields: Any) -> bool:
        def body(tx: Transaction) -> None:
            tx.put(stock, "k", document)
            tx.delete(stock, "k", if_fields=fields)
            raise LookupError

        with pytest.raises((ConditionError, LookupError)) as failure:
            gamut_db.transaction(body)
        return failure.type is LookupError

    for field, test in product(["a", ("a",), ("a", 1), (0, "a")], tests):
        expected = [item.value for item in stock.scan(within="d", where={field: test})]
        assert [each for each in documents if is_met(each, {field: test})] == expected, (
            field,
            test,
        )
