"""Tests of typed documents and of the types of numbers."""

from collections import deque
from dataclasses import dataclass, field, make_dataclass
from datetime import UTC, date, datetime
from decimal import Decimal
from enum import Enum, IntEnum
from threading import Event, Timer
from typing import (
    Any,
    Final,
    Generic,
    Literal,
    NamedTuple,
    NotRequired,
    TypeAliasType,
    TypedDict,
    TypeVar,
)
from uuid import UUID, uuid4

import pydantic
import pytest

from gamutdb import Change, ChangeEvent, Client, _json, _models, connect

AT = datetime(2027, 3, 1, 12, 0, 0, 100_000, UTC)
T = TypeVar("T")


class State(Enum):
    OPEN = "open"


class Size(IntEnum):
    SMALL = 1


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


@dataclass
class WeighedLine(Line):
    unit: str = "kg"


@dataclass(frozen=True)
class Ticket:
    id: UUID = field(init=False, default_factory=uuid4)


@dataclass
class Box(Generic[T]):  # noqa: UP046 Models can use the older syntax.
    first: T
    rest: list[T]


class Stay(NamedTuple):
    arrival: date
    nights: int


class Visit(TypedDict):
    day: date
    paid: NotRequired[Decimal]


class Account(pydantic.BaseModel):
    key: pydantic.SecretStr


@pytest.mark.parametrize("integers", ["int", "decimal"])
@pytest.mark.parametrize(
    ("kind", "value"),
    [
        (Ticket, Ticket()),
        (Line | WeighedLine, WeighedLine(Decimal(1), 2.0, "g")),
        (WeighedLine | Line, Line(Decimal(1), 2.0)),
        (datetime | date, AT.date()),
        (date | datetime, AT),
        (Box[date], Box(AT.date(), [AT.date()])),
        (Stay, Stay(AT.date(), 2)),
        (Visit, {"day": AT.date(), "paid": Decimal("1.5")}),
        (TypeAliasType("Days", list[date]), [AT.date()]),
        (Final[date], AT.date()),
        (Literal[State.OPEN, 1], State.OPEN),
        (Literal[State.OPEN, 1], 1),
        (Account, Account(key="s3cret")),
        (dict[Size, int], {Size.SMALL: 1}),
        (dict[float, int], {1.5: 1}),
        (dict[bool, int], {True: 1}),
        (dict[int, int], {-1: 1}),
        (dict[str, int], {"1": 1}),
    ],
)
def test_a_field_is_read_as_it_was_written(kind: Any, value: Any, integers: str) -> None:
    model = make_dataclass("Model", [("field", kind)])
    document = _json.decoder(None, integers)(_json.dumps(model(value)))
    found = _models.from_json(document, model).field
    assert (type(found), found) == (type(value), value)


def stored(kind: Any, value: Any, default: Any = ..., **config: Any) -> Any:
    """Returns the document of a Pydantic model with one field, which must be read back equal."""
    model = pydantic.create_model("Model", __config__=config, x=(kind, default))
    written = model.model_validate({"x": value}, by_name=True)
    document = _json.loads(_json.dumps(written))
    assert _models.from_json(document, model) == written
    return document


@pytest.mark.parametrize(
    ("kind", "value", "expected"),
    [
        (pydantic.SecretBytes, b"pw", "pw"),
        (pydantic.SecretBytes, b"", ""),
        (set[pydantic.SecretStr], {"pw"}, ["pw"]),
        (deque[pydantic.SecretStr], ["pw"], ["pw"]),
        (set[tuple[int, pydantic.SecretStr]], {(1, "pw")}, [[1, "pw"]]),
        (set[datetime], {AT}, ["2027-03-01T12:00:00.100000000Z"]),
        (deque[datetime], [AT], ["2027-03-01T12:00:00.100000000Z"]),
        (frozenset[Decimal], {Decimal("1.5")}, [1.5]),
        (set[bytes], {b"a"}, ["a"]),
    ],
)
def test_secrets_times_and_decimals_are_restored(kind: Any, value: Any, expected: Any) -> None:
    assert stored(kind, value) == {"x": expected}


def test_a_pydantic_model_that_would_lose_data_is_rejected() -> None:
    for value in (float("nan"), {"a": [float("inf")]}):
        with pytest.raises(ValueError, match="JSON"):
            stored(Any, value)
    with pytest.raises(TypeError, match="val_json_bytes"):
        stored(pydantic.SecretBytes, b"pw", ser_json_bytes="base64", val_json_bytes="base64")
    for alias in ({"serialization_alias": "X"}, {"validation_alias": "X"}):
        with pytest.raises(TypeError, match="read back"):
            stored(int, 1, pydantic.Field(0, **alias))
    inner = pydantic.create_model("Inner", y=(int, pydantic.Field(0, serialization_alias="Y")))
    with pytest.raises(TypeError, match="read back"):
        stored(list[inner], [{"y": 1}])


def test_an_alias_that_is_read_back_is_accepted() -> None:
    either = pydantic.AliasChoices("old", "X")
    both = pydantic.Field(0, serialization_alias="X", validation_alias=either)
    assert stored(int, 1, both) == {"X": 1}
    assert stored(int, 1, pydantic.Field(0, validation_alias="X"), populate_by_name=True) == {
        "x": 1
    }
    assert stored(int, 0, pydantic.Field(0, serialization_alias="X", exclude=True)) == {}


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
    item = gamut_db.table("lines", model=Line).get("a")
    with pytest.raises(ValueError, match="'a' does not fit Line"):
        _ = item.value


def test_a_document_that_does_not_fit_affects_only_its_value(gamut_db: Client) -> None:
    gamut_db.create_table("lines", partitions=1, changes="1h").put_many({"a": {}, "b": {}})
    lines, line = gamut_db.table("lines", model=Line), Line(Decimal(1), 2.0)
    assert "does not fit" in repr(lines.put("b", line, returning="old").item)
    assert [item.key for item in lines.scan()].count("a") == 1
    assert lines.get_many(["a", "b"])[1].value == line
    assert lines.read_changes("start").changes[-1].after.value == line

    stop, values = Event(), []

    def handle(change: ChangeEvent[Line]) -> None:
        if change.before:
            values.append(change.after.value)
            stop.set()

    timeout = Timer(20, stop.set)
    timeout.start()
    gamut_db.consumer("c").run(lines, handle, stop=stop)
    timeout.cancel()
    assert values == [line]


@pytest.mark.parametrize(("name", "kind"), [("float", float), ("decimal", Decimal)])
def test_options_fix_the_type_of_numbers(gamut_address: str, name: Any, kind: type) -> None:
    with connect(gamut_address, fractions=name, integers=name) as db, db.lock("l") as lock:
        table = db.create_table("t", partitions=1)
        table.put("a", {"n": 1000, "whole": 10, "half": 0.5}, fenced_by=lock)
        changed = table.change("a", Change().add("n", 1 / 3))
        numbers = [*table.get("a").value.values(), changed.numbers["n"], table.increment("b")]
        assert {type(each) for each in numbers} == {kind}
