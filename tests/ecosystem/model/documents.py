"""The model of JSON documents: equality, field changes and index entries."""

import json
from copy import deepcopy
from decimal import Context, Decimal
from functools import reduce
from itertools import product

EXACT = Context(prec=2000)
DIGITS_MAX = 38


class Rejected(Exception):
    def __init__(self, code, **details):
        self.response = {"error": code, **details}


def reject_if(condition, code="invalid_request", **details):
    if condition:
        raise Rejected(code, **details)


def loads(text):
    return json.loads(text, parse_float=Decimal, parse_int=Decimal)


def dumps(value):
    match value:
        case Decimal():
            return str(value)
        case dict():
            return "{" + ",".join(f"{dumps(k)}:{dumps(v)}" for k, v in value.items()) + "}"
        case list() | tuple():
            return "[" + ",".join(map(dumps, value)) + "]"
    return json.dumps(value, ensure_ascii=False)


def canonical(value):
    """Returns a form in which `true` differs from 1, unlike in Python."""
    match value:
        case dict():
            return {name: canonical(each) for name, each in value.items()}
        case list():
            return [canonical(each) for each in value]
    return isinstance(value, bool), value


def fail_if(condition, cause, **details):
    reject_if(condition, "condition_not_met", cause=cause, **details)


def check_path(path):
    if isinstance(path, str):
        reject_if("" in path.split("."))
    else:
        reject_if(not path or any(isinstance(each, int) and each < 0 for each in path))


def has_child(value, segment):
    if isinstance(segment, str):
        return isinstance(value, dict) and segment in value
    return isinstance(value, list) and segment < len(value)


def child(value, segment):
    return value[segment] if has_child(value, segment) else None


def add(number, amount, at_least=None, at_most=None):
    fail_if(not isinstance(number, Decimal), "type")
    result = EXACT.add(number, loads(amount))
    for each in (number, result):
        fail_if(len(f"{each:f}".replace(".", "").lstrip("-0")) > DIGITS_MAX, "size")
    fail_if(at_least is not None and result < loads(at_least), "bound")
    fail_if(at_most is not None and result > loads(at_most), "bound")
    return result


def _dotted_target(document, op, field):
    """Returns the parent of a field and its last name. Creates missing parents."""
    fail_if(not isinstance(document, dict), "type")
    *path, name = field.split(".")
    parent = document
    for each in path:
        parent = parent.get(each, {}) if op == "remove" else parent.setdefault(each, {})
        fail_if(not isinstance(parent, dict), "type")
    return ({name: None} if op == "remove" and name not in parent else parent), name


def _segment_target(document, op, field):
    """Returns the parent of a field and its last segment. Only a last name may be missing."""
    *path, last = field
    parent = reduce(child, path, document)
    is_created = op != "remove" and isinstance(parent, dict) and isinstance(last, str)
    fail_if(not is_created and not has_child(parent, last), "type")
    return parent, last


def apply(document, steps):
    """Returns the changed document, and the field and result of each addition."""
    document, sums = deepcopy(document), []
    for step in steps:
        op, field = step["op"], step["field"]
        target = _dotted_target if isinstance(field, str) else _segment_target
        parent, last = target(document, op, field)
        old = child(parent, last)
        is_missing = old is None and isinstance(last, str)
        match op:
            case "set":
                parent[last] = loads(step["value"])
            case "remove":
                del parent[last]
            case "append":
                fail_if(not is_missing and not isinstance(old, list), "type")
                parent[last] = [*(old or []), loads(step["value"])]
            case "add":
                bounds = step.get("at_least"), step.get("at_most")
                parent[last] = add(Decimal(0) if is_missing else old, step["amount"], *bounds)
                sums.append((field, parent[last]))
    return document, sums


def index_value(value):
    """Returns the position of a value in the order of an index."""
    types = [bool, Decimal, str]
    reject_if(type(value) not in types)
    return types.index(type(value)), value


def index_entries(document, fields):
    return set(product(*(_field_values(document, field.split(".")) for field in fields)))


def _field_values(value, path):
    if isinstance(value, list):
        return [found for each in value for found in _field_values(each, path)]
    if path:
        return _field_values(value.get(path[0]), path[1:]) if isinstance(value, dict) else []
    return [index_value(value)] if isinstance(value, bool | Decimal | str) else []
