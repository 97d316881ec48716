"""Converts between the driver protocol and gRPC messages, which are built from dictionaries."""

import re
from decimal import Decimal

from ..api_operations import in_millis
from ..documents import dumps, loads
from ..generator import given
from ..patterns import UNREPORTED
from .http_values import filter_text
from .wire import RANGE_PARTS, Unsupported, coin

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
    return has_path or "if_fields" in call or "returning" in call or call.get("op") in RANGE_PARTS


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
    if op in RANGE_PARTS:
        return range_part(op, **call)
    return {"update" if op == "change" else op: write(**call), "if_fields": filter_text(if_fields)}


def range_part(op, table, where=None, if_only=None, descending=False, limit=None, **source):
    fields = {"table": table, "where": filter_text(where)}
    if op == "delete_range":
        return {"range_delete": fields | {"keys": key_range(**source)}}
    fields |= {"if_only": if_only, "descending": descending, "limit": limit}
    if op == "query":
        return {"range_check": fields | {"query": index_range(**source)}}
    return {"range_check": fields | {"keys": key_range(**source or {"all": True})}}


def key_range(all=None, sort_start="", sort_end="", **bounds):
    return scan_range(**bounds) | sort_range(sort_start, sort_end) | {"all": all}


def index_range(index, equal=(), start=None, end=None):
    bounds = {"from": start and field_value(start), "to": end and field_value(end)}
    return {"index": index, "equal": list(map(field_value, equal))} | bounds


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
        case Decimal() as number:
            is_exact = Decimal(repr(float(number))) == number
            if is_exact and coin():
                return {"number": float(number)}
            return {"decimal": str(number)}
        case None:
            return {}
    raise Unsupported


def table(name, options):
    fields = {re.sub("([A-Z])", r"_\1", key).lower(): it for key, it in in_millis(options).items()}
    return fields | {"name": name, "split_at": [it.encode() for it in fields.get("split_at", [])]}


def table_of(message):
    fields = {field.json_name: each for field, each in message.ListFields()}
    return fields | {"splitAt": [each.decode() for each in message.split_at]}


def parts_of(key):
    return [key.partition_key.hex(), key.sort_key.hex()]


def key_of(message):
    return parts_of(message.key)


def index_of(status):
    index, scope = status.index, "global" if getattr(status.index, "global") else "local"
    kind = {"scope": scope, "unique": status.unique, "synchronous": status.synchronous}
    return {"name": index.name, "fields": list(index.fields)} | kind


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
        "before": "omitted" if change.before_omitted else value_of(change.before),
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
    error = result.error
    details = {"current_version": error.current_version or None, "cause": error.cause or None}
    if error.index:
        details |= {"index": error.index, "existing_key": parts_of(error.existing_key)}
    return {"error": error.code, "message": error.reason, **details}
