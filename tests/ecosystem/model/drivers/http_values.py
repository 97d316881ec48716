"""Converts between the driver protocol and the forms of the HTTP API."""

import re
from base64 import b64decode, b64encode, urlsafe_b64encode
from datetime import datetime

from ..documents import dumps, loads
from ..generator import given
from .wire import coin, random

NOT_IN_PATH = re.compile(r"[\x00-\x1f\x7f]|(^|/)\.\.(/|$)")
RANGE_PARAMETERS = {
    "start": "from",
    "end": "to",
    "sort_prefix": "sort",
    "sort_start": "sort-from",
    "sort_end": "sort-to",
}


def text(part):
    """Returns None unless the hexadecimal bytes are UTF-8."""
    try:
        return bytes.fromhex(part).decode()
    except UnicodeDecodeError:
        return None


def url_keys(**parts):
    parts = given(**parts)
    texts = {name: text(each) for name, each in parts.items()}
    if coin() and not any(each is None or NOT_IN_PATH.search(each) for each in texts.values()):
        return texts
    padding = random.choice(["", "="])
    return {"encoding": "base64url"} | {
        name: urlsafe_b64encode(bytes.fromhex(each)).decode().rstrip(padding)
        for name, each in parts.items()
    }


def url_key(key):
    return url_keys(key=key[0], sort=key[1] or random.choice(["", None]))


def json_bytes(part, plain, encoded):
    if text(part) is not None and random.random() < 0.7:
        return {plain: text(part)}
    return {encoded: b64encode(bytes.fromhex(part)).decode()}


def json_key(key):
    sort = json_bytes(key[1], "sort", "sortBase64") if key[1] or coin() else {}
    return json_bytes(key[0], "key", "keyBase64") | sort


def json_value(value):
    if "json" in value:
        return {"document": loads(value["json"])}
    return json_bytes(value["bytes"], "text", "base64")


def duration(ttl):
    return f"{ttl}ms" if isinstance(ttl, int) else ttl and random.choice([ttl, "0"])


def fence(fenced_by):
    return fenced_by and f"{fenced_by['name']}:{fenced_by['token']}"


def camel_case(name):
    return re.sub("_(.)", lambda match: match[1].upper(), name)


def operands(**texts):
    return {camel_case(name): loads(each) for name, each in given(**texts).items()}


def change(steps, initial=None, ttl=None):
    def step(op, field, **rest):
        return {op: field} | operands(**rest)

    return given(steps=[step(**it) for it in steps], ttl=duration(ttl)) | operands(initial=initial)


def filter_of(comparisons):
    """Returns a filter as an array or, if all its paths are dotted, sometimes as an object."""
    parsed = [(it["field"], it["op"], loads(it["value"])) for it in comparisons]
    if coin() or not all(isinstance(field, str) for field, _, _ in parsed):
        return [{"field": field, op: operand} for field, op, operand in parsed]
    found = {}
    for field, op, operand in parsed:
        found.setdefault(field, {})[op] = operand
    return {name: it["eq"] if it.keys() == {"eq"} and coin() else it for name, it in found.items()}


def filter_text(comparisons):
    return None if comparisons is None else dumps(filter_of(comparisons))


def selection(descending=False, where=None, select=None):
    query = {"where": filter_text(where), "select": None if select is None else dumps(select)}
    return query | {"descending": "true" if descending else random.choice([None, None, "false"])}


def scan_range(**bounds):
    return url_keys(**{RANGE_PARAMETERS.get(name, name): each for name, each in bounds.items()})


def entry(key, op="put", value=None, steps=None, initial=None, ttl=None, fenced_by=None, **rest):
    """Returns an item of a batch or a transaction."""
    found = json_key(key) | {camel_case(name): each for name, each in rest.items()}
    if "ifFields" in found:
        found["ifFields"] = filter_of(found["ifFields"])
    match op:
        case "put":
            return found | json_value(value) | given(ttl=duration(ttl), fencedBy=fence(fenced_by))
        case "change":
            return found | {"change": change(steps, initial, ttl)}
        case "delete":
            return found | {"delete": True}
    return found


def range_entry(op, table, if_only=None, where=None, descending=False, limit=None, **source):
    """Returns an item of a transaction that checks or deletes a range."""
    found = {"table": table} | given(where=None if where is None else filter_of(where), limit=limit)
    if op == "delete_range":
        found["delete"] = True
    else:
        found |= {"ifOnly": if_only} | ({"descending": descending} if descending or coin() else {})
    if op == "query":
        equal = list(map(loads, source.get("equal", [])))
        is_scalar = len(equal) == 1 and not isinstance(equal[0], list) and coin()
        found |= {"index": source["index"], "equal": equal[0] if is_scalar else equal}
        return found | operands(**{"from": source.get("start"), "to": source.get("end")})
    if source.pop("all", False) or (op == "scan" and not source and coin()):
        found["all"] = True
    for name, each in source.items():
        field = camel_case(RANGE_PARAMETERS.get(name, name).replace("-", "_"))
        # As in a scan, an empty upper bound of a checked range means that there is none.
        if each or op == "delete_range" or field not in ("to", "sortTo"):
            found |= json_bytes(each, field, f"{field}Base64")
        elif field == "to" and "start" not in source:
            found["from"] = ""
    return found


def index_value(json_text):
    """Outside an array, anything but a JSON number, boolean or string is an unquoted string."""
    if not json_text or json_text.startswith("["):
        return json_text
    if json_text.startswith(("null", "{")) or random.random() < 0.3:
        return f"[{json_text}]"
    is_plain = json_text.startswith(('"a', '"x', '"\u00e9', '"2026-', '"null'))
    return loads(json_text) if is_plain and coin() else json_text


def index_values(equal):
    if len(equal) == 1:
        return index_value(equal[0])
    return f"[{','.join(equal)}]" if equal else None


def millis(time):
    return time and datetime.fromisoformat(time).timestamp() * 1000


def hex_of(body, plain, encoded):
    return (body.get(plain, "").encode() + b64decode(body.get(encoded, ""))).hex()


def key_of(body):
    return [hex_of(body, "key", "keyBase64"), hex_of(body, "sort", "sortBase64")]


def value_of(body):
    if "document" in body:
        return {"json": dumps(body["document"])}
    return {"bytes": hex_of(body, "text", "base64")}


def item_of(key, body):
    siblings = [
        {"value": value_of(it), "version": it.get("version"), "expires": millis(it.get("expires"))}
        for it in body.get("siblings", [body])
    ]
    return {"key": key, "siblings": siblings, "context": body.get("context")}


def written(key, body):
    """Returns the version of a put or a delete, with the item if one was requested."""
    if "item" not in body:
        return body["version"]
    return {"version": body["version"], "item": body["item"] and item_of(key, body["item"])}


def event_of(body):
    event = {name: body.get(name) and value_of(body[name]) for name in ("before", "after")}
    event |= {"before": "omitted"} if body.get("beforeOmitted") else {}
    event |= {name: body[name] for name in ("version", "position")}
    return event | {"key": key_of(body), "time": millis(body["time"])}


def holders_of(lock):
    return [{"owner": it["owner"], "token": str(it["fencingToken"])} for it in lock["holders"]]


def flag_of(body):
    return body | {"value": dumps(body["value"]) if "value" in body else None}


def error_of(body):
    if "errorCode" in body:
        return {"error": body["errorCode"], "message": body["errorDetails"]}
    details = {"current_version": body.get("currentVersion"), "item": body.get("item")}
    details |= {"cause": body.get("cause"), "table": body.get("table"), "key": key_of(body)}
    if "index" in body:
        names = [(f"existing{it}", f"existing{it}Base64") for it in ("Key", "Sort")]
        details |= {"index": body["index"], "existing_key": [hex_of(body, *it) for it in names]}
    return {"error": body["code"], "message": body["reason"], **details}
