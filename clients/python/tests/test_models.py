"""Tests of typed documents and of the types of numbers."""

from dataclasses import dataclass, field
from datetime import UTC, date, datetime
from decimal import Decimal
from enum import Enum
from typing import Any
from uuid import UUID

import pydantic
import pytest

from gamutdb import Change, Client, connect

AT = datetime(2027, 3, 1, 12, 0, 0, 100_000, UTC)


class State(Enum):
    OPEN = "open"


@dataclass
class Line:
    price: Decimal
    weight: float


@dataclass
class Order:
    id: UUID
    at: datetime
    state: State
    lines: tuple[Line, ...]
    nights: dict[date, int] = field(default_factory=dict)
    paid: date | None = None


class Invoice(pydantic.BaseModel):
    at: datetime = pydantic.Field(alias="issuedAt")
    totals: list[Decimal]
    link: pydantic.HttpUrl


def test_a_dataclass_is_returned_by_every_read(gamut_db: Client) -> None:
    gamut_db.create_table("orders", partitions=1, changes="1h")
    orders = gamut_db.table("orders", model=Order)
    order = Order(UUID(int=1), AT, State.OPEN, (Line(Decimal(10), 2.0),), {AT.date(): 1}, AT.date())
    orders.put("a", order)
    items = [
        orders.get("a"),
        *orders.get_many(["a"]),
        *orders.scan(),
        gamut_db.transaction(lambda tx: tx.get(orders, "a")),
        orders.read_changes("start").changes[0].after,
    ]
    assert [repr(item.value) for item in items] == [repr(order)] * 5


def test_a_pydantic_model_has_sortable_times_and_numeric_decimals(gamut_db: Client) -> None:
    raw = gamut_db.create_table("invoices", partitions=1)
    exact = Decimal("0.12345678901234567890123")
    invoice = Invoice(issuedAt=AT, totals=[exact], link="https://example.com/")
    raw.put("a", invoice)
    assert raw.get("a").value == {
        "issuedAt": "2027-03-01T12:00:00.100000000Z",
        "totals": [exact],
        "link": "https://example.com/",
    }
    assert gamut_db.table("invoices", model=Invoice).get("a").value == invoice


@pytest.mark.parametrize("document", [{"price": "1", "weight": 1}, {"price": 1}, [], b"bytes"])
def test_a_document_that_does_not_fit_is_an_error(gamut_db: Client, document: Any) -> None:
    gamut_db.create_table("lines", partitions=1).put("a", document)
    with pytest.raises(ValueError, match="Line"):
        gamut_db.table("lines", model=Line).get("a")


@pytest.mark.parametrize(("name", "kind"), [("float", float), ("decimal", Decimal)])
def test_options_fix_the_type_of_numbers(gamut_address: str, name: Any, kind: type) -> None:
    with connect(gamut_address, fractions=name, integers=name) as db, db.lock("l") as lock:
        table = db.create_table("t", partitions=1)
        table.put("a", {"n": 1000, "whole": 10, "half": 0.5}, fenced_by=lock)
        changed = table.change("a", Change().add("n", 1 / 3))
        numbers = [*table.get("a").value.values(), changed.numbers["n"], table.increment("b")]
        assert {type(each) for each in numbers} == {kind}
