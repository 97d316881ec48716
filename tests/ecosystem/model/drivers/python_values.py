"""Converts arguments to the types that Python applications pass, chosen at random."""

from collections import OrderedDict, namedtuple
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from decimal import Decimal
from enum import Enum, IntEnum, StrEnum
from random import Random
from typing import Any
from uuid import UUID

from ..documents import loads

random = Random()
Pair = namedtuple("Pair", "partition sort")
TYPES = {"string": str, "integer": int, "date": date, "instant": datetime, "uuid": UUID}


@dataclass
class Record:
    name: str
    count: int
    day: date
    at: datetime
    id: UUID


class Masked(str):
    """A string subclass whose printed form differs from its content."""

    def __str__(self):
        return "masked"

    __repr__ = __str__


class Blob(bytes):
    pass


class Float(float):
    """A float that prints its type, as NumPy's do."""

    def __repr__(self):
        return f"Float({float(self)})"


def text(content):
    match random.randrange(8):
        case 0:
            return Masked(content)
        case 1:
            return Enum("Name", {"MEMBER": content}, type=str).MEMBER
        case 2:
            return StrEnum("Name", {"MEMBER": content}).MEMBER
    return content


def integer(number):
    match random.randrange(8):
        case 0:
            return IntEnum("Number", {"MEMBER": number}).MEMBER
        case 1:
            return Enum("Number", {"MEMBER": number}, type=int).MEMBER
    return number


def binary(data):
    return random.choice([bytes, bytes, Blob, bytearray, memoryview])(data)


def part(hexadecimal):
    data = bytes.fromhex(hexadecimal)
    try:
        return text(data.decode()) if random.random() < 0.75 else data
    except UnicodeDecodeError:
        return random.choice([bytes, Blob])(data)


def key(pair):
    if not pair[1] and random.random() < 0.8:
        return part(pair[0])
    return random.choice([tuple, Pair._make])(map(part, pair))


def native(value):
    match value:
        case str():
            return text(value)
        case list():
            return random.choice([list, tuple])(map(native, value))
        case dict():
            members = ((text(name), native(each)) for name, each in value.items())
            return random.choice([dict, OrderedDict])(members)
        case Decimal() if random.random() < 0.8:
            if value == int(value):
                return integer(int(value))
            if value == Decimal(repr(float(value))):
                return random.choice([float, Float])(value)
    return value


def document(json):
    return native(loads(json))


def value(tagged):
    return document(tagged["json"]) if "json" in tagged else binary(bytes.fromhex(tagged["bytes"]))


def ttl(millis):
    if millis == "never":
        return text(millis)
    return random.choice([millis / 1000, timedelta(milliseconds=millis)])


def index_values(texts):
    values = list(map(document, texts))
    return random.choice([values, tuple(values), *(values * 2 if len(values) == 1 else [])])


def index_bound(json):
    return document(json) if json.startswith("[") else index_values([json])


def path(field: str | list[str | int]) -> Any:
    if isinstance(field, str):
        return text(field)
    return tuple(text(each) if isinstance(each, str) else integer(each) for each in field)


def paths(fields: list[Any]) -> Any:
    return random.choice([list, tuple])(map(path, fields))


def conditions(comparisons: list[dict[str, Any]]) -> dict[Any, Any]:
    fields: dict[Any, Any] = {}
    for each in comparisons:
        operand = (document if isinstance(each["value"], str) else typed)(each["value"])
        name = random.choice([each["op"], each["op"].replace("notIn", "not_in")])
        field = each["field"] if isinstance(each["field"], str) else path(each["field"])
        fields.setdefault(field, {})[name] = operand
    for field, operators in fields.items():
        is_equality = list(operators) == ["eq"] and not isinstance(operators["eq"], dict)
        if is_equality and random.random() < 0.5:
            fields[field] = operators["eq"]
    return fields


def typed(tagged: dict[str, Any]) -> Any:
    if tagged["type"] == "tuple":
        return tuple(map(typed, tagged["value"]))
    kind = TYPES[tagged["type"]]
    return native(getattr(kind, "fromisoformat", kind)(tagged["value"]))


def tagged(value: Any) -> dict[str, Any]:
    """Reverses `typed`."""
    if isinstance(value, tuple):
        return {"type": "tuple", "value": list(map(tagged, value))}
    [name] = (name for name, kind in TYPES.items() if type(value) is kind)
    if name == "instant":
        value = value.isoformat(timespec="milliseconds").replace("+00:00", "Z")
    return {"type": name, "value": str(value)}
