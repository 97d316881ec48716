"""Applies the steps of a change as a node does, so that a transaction can read its own writes."""

from collections.abc import Mapping
from decimal import MAX_PREC, Context, Decimal
from typing import Any

from . import _json
from ._errors import ConditionError
from ._filters import segments

_DIGITS_MAX = 38
_EXACT = Context(prec=MAX_PREC)
_MISSING = object()


def failed(reason: str, message: str) -> ConditionError:
    return ConditionError(message, "condition_not_met", {"cause": reason})


def apply(change: Mapping[str, Any], value: Any, exists: bool) -> Any:
    """Returns the document that the JSON form of a change makes of a value."""
    if not exists and "initial" not in change:
        raise failed("missing", "the item does not exist")
    if isinstance(value, bytes):
        raise failed("type", "the item is not a JSON document")
    document = _json.loads_exactly(_json.dumps(value if exists else change["initial"]))
    for step in _json.loads_exactly(_json.dumps(change["steps"])):
        _apply_step(step, document)
    return document


def _apply_step(step: Mapping[str, Any], document: Any) -> None:
    kind = next((name for name in ("add", "set", "append", "remove") if name in step), None)
    if kind is None:
        raise ValueError(f"invalid step {step!r}")
    field = step[kind]
    is_dotted = isinstance(field, str)
    path = segments(field)
    parent = _dotted_parent(document, path, kind) if is_dotted else _parent(document, path, kind)
    name = path[-1]
    held = parent[name] if isinstance(parent, list) else parent.get(name, _MISSING)
    if held is None and not is_dotted and isinstance(parent, dict):
        held = _MISSING
    if kind == "set":
        parent[name] = step["value"]
    elif kind == "add":
        parent[name] = _sum(0 if held is _MISSING else held, step)
    elif kind == "append":
        held = [] if held is _MISSING else held
        if not isinstance(held, list):
            raise failed("type", f"{field} is not an array")
        parent[name] = [*held, step["value"]]
    elif isinstance(parent, list) or name in parent:
        del parent[name]


def _dotted_parent(document: Any, path: list[str], kind: str) -> Any:
    """Returns the object that has the last name, and creates the objects that lead to it."""
    parent = document
    for name in path[:-1]:
        if isinstance(parent, dict):
            parent = parent.get(name, {}) if kind == "remove" else parent.setdefault(name, {})
    if not isinstance(parent, dict):
        raise failed("type", f"{'.'.join(path)} is not within an object")
    return parent


def _parent(document: Any, path: list[Any], kind: str) -> Any:
    """Returns the object or array that has the last segment."""
    parent = document
    for depth, segment in enumerate(path, 1):
        is_last = depth == len(path)
        if isinstance(segment, int):
            matches = isinstance(parent, list) and segment < len(parent)
        else:
            is_created = is_last and kind != "remove"
            matches = isinstance(parent, dict) and (is_created or segment in parent)
        if not matches:
            raise failed("type", f"the path {path} matches nothing")
        parent = parent if is_last else parent[segment]
    return parent


def _is_number(value: Any) -> bool:
    if type(value) not in (int, Decimal) or not Decimal(value).is_finite():
        return False
    _, digits, exponent = Decimal(value).as_tuple()
    assert isinstance(exponent, int)
    return max(len(digits) + exponent, len(digits), -exponent) <= _DIGITS_MAX


def _sum(held: Any, step: Mapping[str, Any]) -> Decimal:
    field = step["add"]
    if not all(_is_number(step[name]) for name in step if name != "add"):
        raise ValueError(f"the amount and bounds for {field} must be numbers of up to 38 digits")
    if not _is_number(held):
        raise failed("type", f"{field} is not a number of up to 38 digits")
    total = _EXACT.add(held, step["amount"])
    if not _is_number(total):
        raise failed("size", f"{field} would have more than 38 digits")
    if total < step.get("atLeast", total):
        raise failed("bound", f"{field} would be {total:f}, less than {step['atLeast']}")
    if total > step.get("atMost", total):
        raise failed("bound", f"{field} would be {total:f}, more than {step['atMost']}")
    return total
