"""Converts between the driver protocol and gRPC messages, which are built from dictionaries."""

import re
from decimal import Decimal

from ..api_operations import in_millis
from ..documents import dumps, loads
from ..generator import given
from ..patterns import UNREPORTED
from .http_values import filter_text
from .wire import Unsupported

SCAN_BOUNDS = {"prefix", "start", "end", "within", "sort_prefix"}


def key(parts):
    return {"partition_key": bytes.fromhex(parts[0]), "sort_key": bytes.fromhex(parts[1])}


def value(sent):
    return {"document": sent["json"]} if "json" in sent else {"bytes": bytes.fromhex(sent["bytes"])}


def ttl_millis(ttl):
    if ttl != "never" and ttl < 0:
        raise Unsupported
    return 0 if ttl == "never" else ttl


def fence(fenced_by):
    return fenced_by and {"lock": fenced_by["name"], "token": int(fenced_by["token"])}


def step(op, field, value=True, **addition):
    target = {"field": field} if isinstance(field, str) else {"path": dumps(field)}
    return target | {op: addition or value}


def is_extended(call):
    """Returns whether only WriteItem or TransactItems accepts a write."""
    has_path = any(not isinstance(each["field"], str) for each in call.get("steps", []))
    return has_path or "if_fields" in call or "returning" in call


def write(**call):
    """Returns the fields of any write request, batch entry or transaction part."""
    fields, condition = {}, {}
    for name, each in call.items():
        match name:
            case "key":
                fields[name] = key(each)
            case "value" | "expected":
                fields[name] = value(each)
            case "ttl":
                fields["ttl_millis"] = ttl_millis(each)
            case "steps":
                fields[name] = [step(**it) for it in each]
            case "fenced_by":
                condition[name] = fence(each)
            case "if_absent" | "if_present" | "if_version" | "if_value" | "context":
                condition[name.removeprefix("if_")] = each or None
            case _:
                fields[name] = each
    if len(given(**condition).keys() - {"fenced_by"}) > 1:
        raise Unsupported
    return fields | given(condition=given(**condition) or None)


def part(op, if_fields=None, **call):
    return {"update" if op == "change" else op: write(**call), "if_fields": filter_text(if_fields)}


def scan_range(**bounds):
    bound = {name: bytes.fromhex(each) for name, each in bounds.items()}.get
    if "within" in bounds:
        within = {"partition_key": bound("within"), "sort_key_prefix": bound("sort_prefix")}
        return {"within": within}
    if bounds.keys() & {"start", "end"}:
        return {"between": {"from": bound("start"), "to": bound("end")}}
    return {"prefix": bound("prefix")}


def selection(descending=False, where=None, select=None, is_count=False):
    texts = {"where": filter_text(where), "select": None if select is None else dumps(select)}
    return texts | {"descending": descending, "count": is_count}


def sort_range(sort_start="", sort_end=""):
    return {"sort_from": bytes.fromhex(sort_start), "sort_to": bytes.fromhex(sort_end) or None}


def scan_page(table, limit, level=None, sort_start="", sort_end="", **options):
    bounds = {name: options.pop(name) for name in options.keys() & SCAN_BOUNDS}
    scan = {"table": table, "limit": limit} | scan_range(**bounds)
    request = {"scan": scan, "selection": selection(**options), "level": level}
    return request | sort_range(sort_start, sort_end)


def field_value(text):
    match loads(text):
        case bool(flag):
            return {"flag": flag}
        case str(string):
            return {"text": string}
        case Decimal() as number if Decimal(repr(float(number))) == number:
            return {"number": float(number)}
        case None:
            return {}
    raise Unsupported


def table(name, options):
    fields = {re.sub("([A-Z])", r"_\1", key).lower(): it for key, it in in_millis(options).items()}
    return fields | {"name": name, "split_at": [it.encode() for it in fields.get("split_at", [])]}


def table_of(message):
    fields = {field.json_name: each for field, each in message.ListFields()}
    return fields | {"splitAt": [each.decode() for each in message.split_at]}


def key_of(message):
    return [message.key.partition_key.hex(), message.key.sort_key.hex()]


def value_of(owner):
    kind = owner.value.WhichOneof("kind")
    if kind == "document":
        return {"json": owner.value.document}
    return kind and {"bytes": owner.value.bytes.hex()}


def item_of(key, owner):
    if not owner.HasField("item"):
        return None
    siblings = [
        {"value": value_of(each), "version": each.version, "expires": UNREPORTED}
        for each in owner.item.siblings or [owner.item]
    ]
    return {"key": key, "siblings": siblings, "context": owner.item.context}


def rows_of(page):
    return [item_of(key_of(row), row) for row in page.rows]


def event_of(change):
    return {
        "key": key_of(change),
        "before": value_of(change.before),
        "after": value_of(change.after),
        "version": change.version,
        "time": change.time_millis,
        "position": change.position,
    }


def holders_of(lock):
    return [{"owner": each.owner, "token": str(each.fencing_token)} for each in lock.holders]


def response_of(result, success):
    if not result.HasField("error"):
        return {"ok": success}
    version = result.error.current_version or None
    return {"error": result.error.code, "message": result.error.reason, "current_version": version}
