"""Field paths and filters: their form in JSON, and their evaluation on a transaction's writes."""

from collections.abc import Iterator, Mapping, Sequence
from decimal import Decimal
from operator import eq, ge, gt, le, lt
from typing import Any

from . import _json

Field = str | Sequence[str | int]
"""A dotted path such as `"address.city"`, or names and array indexes: `["lines", 0, "count"]`."""

Filter = Mapping[Any, Any]
"""Comparisons that a document must all satisfy, as in `{"status": "open", "total": {"gte": 10}}`.

Each key is a dotted path, or a tuple of names and array indexes. The operators are `eq`, `ne`,
`lt`, `lte`, `gt`, `gte`, `in`, `not_in` and `exists`. A field that is null counts as missing.
"""

_ORDERINGS = {"lt": lt, "lte": le, "gt": gt, "gte": ge}
_load = _json.decoder("decimal", "decimal")


def filter_json(name: str, conditions: Filter) -> list[dict[str, Any]]:
    if not isinstance(conditions, Mapping) or not conditions:
        raise ValueError(f"{name} must be a dict with at least one field, not {conditions!r}")
    return [_comparisons(field, wanted) for field, wanted in conditions.items()]


def _comparisons(field: Field, wanted: Any) -> dict[str, Any]:
    operators = wanted if isinstance(wanted, Mapping) else {"eq": wanted}
    json: dict[str, Any] = {"field": field}
    for operator, operand in operators.items():
        name = "notIn" if operator == "not_in" else operator
        if name in json:
            raise ValueError(f"invalid or repeated operator {operator!r} for field {field!r}")
        json[name] = list(operand) if isinstance(operand, set | frozenset) else operand
    if len(json) == 1:
        raise ValueError(f"field {field!r} has no comparison")
    return json


def segments(field: Any) -> list[Any]:
    """Returns the names and indexes of a path."""
    if isinstance(field, str) and "" not in field.split("."):
        return field.split(".")
    is_valid = isinstance(field, list) and all(
        type(each) is str or (type(each) is int and each >= 0) for each in field
    )
    if not (is_valid and field):
        raise ValueError(f"{field!r} is not a dotted path, or a list of names and indexes from 0")
    return list(field)


def matches(json: list[dict[str, Any]], value: Any) -> bool:
    """Evaluates the JSON form of a filter as a node does."""
    is_document = not isinstance(value, bytes)
    document = _load(_json.dumps(value)) if is_document else None
    results = [is_document]
    for comparisons in json:
        field = _json.loads(_json.dumps(comparisons["field"]))
        found = list(_find(document, segments(field), isinstance(field, str)))
        for name, operand in _load(_json.dumps(comparisons)).items():
            if name != "field":
                results.append(_compare(name, operand, found, isinstance(field, str)))
    return all(results)


def _find(value: Any, path: list[Any], is_dotted: bool) -> Iterator[Any]:
    if not path:
        yield from () if value is None else (value,)
    elif isinstance(value, dict):
        yield from _find(value.get(path[0]), path[1:], is_dotted)
    elif isinstance(value, list) and is_dotted:
        for each in value:
            yield from _find(each, path, is_dotted) if isinstance(each, dict) else ()
    elif isinstance(value, list) and isinstance(path[0], int) and path[0] < len(value):
        yield from _find(value[path[0]], path[1:], is_dotted)


def _compare(name: str, operand: Any, found: list[Any], is_dotted: bool) -> bool:
    if name == "exists" and isinstance(operand, bool):
        return bool(found) == operand
    takes_list = name in ("in", "notIn")
    operands = operand if takes_list else [operand]
    types = (str, Decimal) if name in _ORDERINGS else (str, Decimal, bool, type(None))
    if not (
        (takes_list or name in ("eq", "ne", *_ORDERINGS))
        and isinstance(operands, list)
        and all(isinstance(each, types) for each in operands)
    ):
        raise ValueError(f"invalid comparison: {name} {operand!r}")
    values = [it for each in found for it in (each if is_dotted and type(each) is list else [each])]
    test = _ORDERINGS.get(name, eq)
    is_met = any(
        a is not None and type(a) is type(b) and test(a, b) for a in values for b in operands
    )
    if name in ("ne", "notIn"):
        return bool(found) and not is_met
    return is_met if found else None in operands
