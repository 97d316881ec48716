"""The model of JSON documents: equality, field changes and index entries."""

import json
from copy import deepcopy
from decimal import Context, Decimal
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


def add(number, amount, at_least=None, at_most=None):
    reject_if(not isinstance(number, Decimal), "condition_not_met")
    result = EXACT.add(number, loads(amount))
    for each in (number, result):
        reject_if(len(f"{each:f}".replace(".", "").lstrip("-0")) > DIGITS_MAX, "condition_not_met")
    reject_if(at_least is not None and result < loads(at_least), "condition_not_met")
    reject_if(at_most is not None and result > loads(at_most), "condition_not_met")
    return result


def apply(document, steps):
    """Returns the changed document, and the new values of the fields that were added to."""
    reject_if(not isinstance(document, dict), "condition_not_met")
    document, numbers = deepcopy(document), {}
    for step in steps:
        *path, name = step["field"].split(".")
        parent = document
        for each in path:
            parent = parent.get(each, {}) if step["op"] == "remove" else parent.setdefault(each, {})
            reject_if(not isinstance(parent, dict), "condition_not_met")
        match step["op"]:
            case "set":
                parent[name] = loads(step["value"])
            case "remove":
                parent.pop(name, None)
            case "append":
                reject_if(not isinstance(parent.setdefault(name, []), list), "condition_not_met")
                parent[name].append(loads(step["value"]))
            case "add":
                bounds = step.get("at_least"), step.get("at_most")
                parent[name] = add(parent.get(name, Decimal(0)), step["amount"], *bounds)
                numbers[step["field"]] = parent[name]
    return document, numbers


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
