"""The model of filters and projections. A path is a dotted string or a list of segments."""

import operator
from decimal import Decimal

from .documents import canonical, check_path, child, loads, reject_if

COMPARISONS_MAX = 32
ORDERS = {"lt": operator.lt, "lte": operator.le, "gt": operator.gt, "gte": operator.ge}


def predicate(comparisons):
    """Returns a test for values. Every value passes if there is no filter."""
    if comparisons is None:
        return lambda value: True
    reject_if(not 1 <= len(comparisons) <= COMPARISONS_MAX)
    parsed = [(each["field"], each["op"], loads(each["value"])) for each in comparisons]
    for path, op, operand in parsed:
        check_path(path)
        reject_if(op in ORDERS and not isinstance(operand, Decimal | str))
        reject_if(op in ("eq", "ne") and isinstance(operand, list | dict))
    return lambda value: not isinstance(value, bytes) and all(_holds(value, *it) for it in parsed)


def _elements(value):
    return value if isinstance(value, list) else [value]


def _fields(document, path):
    """Returns the values other than null to which a path leads."""
    found = [document]
    for segment in path.split(".") if isinstance(path, str) else path:
        if isinstance(path, str):
            found = [element for each in found for element in _elements(each)]
        found = [child(each, segment) for each in found]
    return [each for each in found if each is not None]


def _holds(document, path, op, operand):
    fields = _fields(document, path)
    values = [it for each in fields for it in _elements(each)] if isinstance(path, str) else fields

    def equals(wanted):
        return not fields if wanted is None else canonical(wanted) in map(canonical, values)

    match op:
        case "exists":
            return bool(fields) == operand
        case "eq" | "in":
            return any(map(equals, _elements(operand)))
        case "ne" | "notIn":
            return bool(fields) and not any(map(equals, _elements(operand)))
    return any(type(each) is type(operand) and ORDERS[op](each, operand) for each in values)


def projection(paths):
    """Returns a function that reduces a value to the selected fields."""
    if paths is None:
        return lambda value: value
    for path in paths:
        check_path(path)
    split = [(it.split("."), True) if isinstance(it, str) else (it, False) for it in paths]
    return lambda value: _reduce(value, split) if isinstance(value, dict | list) else value


def _reduce(container, paths):
    is_array, kept = isinstance(container, list), {}
    for segment, value in enumerate(container) if is_array else container.items():
        inner = [(rest, is_dotted) for (first, *rest), is_dotted in paths if first == segment]
        if is_array and isinstance(value, dict):
            inner += [(path, True) for path, is_dotted in paths if is_dotted]
        if any(not rest for rest, _ in inner):
            kept[segment] = value
        elif isinstance(value, dict | list) and (reduced := _reduce(value, inner)):
            kept[segment] = reduced
    return [kept.get(i) for i in range(max(kept, default=-1) + 1)] if is_array else kept
