"""What client libraries add to the APIs of a node."""

from .. import client_operations, inputs  # noqa: F401 (it registers operations)
from ..documents import dumps
from ..generator import CLIENTS, HTTP_CLIENTS, ORDERED, given, scenario
from ..keys import text, typed
from .items import change_arguments

VALUES = {
    "string": ["", "a", "a\0", "a\1b", "\2", "ab", "\u00e9"],
    "integer": [str(each) for each in (-(2**63), -10, -9, 0, 9, 10, 2**53 + 1, 2**63 - 1)],
    "date": ["0001-01-01", "0999-12-31", "1969-12-31", "2028-02-29", "9999-12-31"],
    "instant": [
        *("0001-01-01T00:00:00Z", "1969-12-31T23:59:59.999Z", "2027-03-01T12:00:00Z"),
        *("2027-03-01T12:00:00.500Z", "2027-03-01T01:00:00.020+14:00", "9999-12-31T23:59:59Z"),
    ],
    "uuid": [
        f"{head}-e89b-12d3-a456-42661417400f" for head in ("00000000", "7fffffff", "f0a1b2c3")
    ],
}
RECORD = {"name": "string", "count": "integer", "day": "date", "at": "instant", "id": "uuid"}


@scenario(1, HTTP_CLIENTS)
def manage_tables(g):
    table = g.table("managed")
    g.call("create_table", table=table, options={"partitions": 1, "ttl": "2h"})
    changes = {"ttl": "3h", "maxValueSize": 6000, "defaultLevel": "causal", "changes": "2d"}
    for options in ({}, {"partitions": 2}, changes):
        g.call("alter_table", table=table, options=options)
    g.call("create_table", table=table, options={"partitions": 2}, exist_ok=True)
    g.call("list_tables", prefix=g.prefix)
    for op, index in (("create_index", "a"), ("create_global_index", "b")):
        for fields, exist_ok in (("nm", True), ("nm", None), ("nm", True), ("mn", True)):
            g.call(op, table=table, index=index, fields=list(fields), exist_ok=exist_ok)
    g.call("create_index", table=table, index="b", fields=["n", "m"], exist_ok=True)
    g.call("list_indexes", table=table)
    for missing_ok in (g.maybe(True), None, True):
        g.call("drop_index", table=table, index="a", missing_ok=missing_ok)
    g.call("list_indexes", table=table)
    for missing_ok in (g.maybe(True), None, True):
        g.call("drop_table", table=table, missing_ok=missing_ok)
    g.call("alter_table", table=table, options=changes)


@scenario(1, HTTP_CLIENTS)
def expiring_number(g):
    item = {"table": g.table(*ORDERED), "key": (b"expiring", b"number")}
    for ttl in (inputs.TTLS[0], None, "never"):
        g.call("increment", **item, ttl=ttl)
        g.observe("get", **item)


@scenario(1, HTTP_CLIENTS)
def rare_options(g):
    """Passes the options that the shared scenarios reach only with some seeds."""
    item = {"table": g.table("ranges"), "key": (b"rare", b"")}
    g.call("increment", **item, at_least="0", at_most="9")
    for write in ({"op": "put", "value": g.value(), "ttl": "never"}, {"op": "delete"}):
        for condition in ("if_version", "if_present", "if_absent"):
            version = g.call("put", **item, value=g.value(), complete=True)
            options = {condition: version if condition == "if_version" else True}
            g.call("transaction", steps=[write | item | options])
    g.call("delete", **item, if_version=g.call("put", **item, value=g.value(), complete=True))
    feed = {"table": item["table"], "start": "start", "partition": 2}
    g.call("read_changes", **feed, wait_ms=0)
    g.call("follow_changes", **feed, count=1)
    item["table"] = g.table("siblings")
    g.call("put", **item, value=g.value())
    g.call("delete", **item, context=g.call("get", **item, complete=True)["context"])


def several_writes(g, table, key, changes):
    """Runs a transaction with these changes of a key, and other steps between them."""
    item = {"table": table, "key": key}
    document = {"json": dumps(inputs.nested_document(g.random))}
    keys = [key, g.key(table), (b"a", b""), key]
    others = [
        given(op="put", **item, value=document, ttl=g.ttl()),
        {"op": "delete", **item},
        {"op": "get", **item},
        {"op": "get_many", "table": table, "keys": keys},
    ]
    steps = [given(op="change", **item, **each, ttl=g.ttl()) for each in changes]
    steps += g.random.sample(others, g.random.randint(1, 3))
    g.call("transaction", steps=g.random.sample(steps, len(steps)), session=g.session())
    g.observe("get", **item)


@scenario(10, CLIENTS)
def several_changes_of_a_key(g):
    table = g.table("ranges", "hashed", "leader")
    changes = [change_arguments(g) for _ in range(g.random.randint(1, 2))]
    several_writes(g, table, g.key(table), changes)


@scenario(1, CLIENTS)
def batch_read_in_transaction(g):
    table, keys = g.table("ranges", "hashed", "leader"), [(b"a", b""), (b"unused", b"")]
    read = {"op": "get_many", "table": table, "keys": keys}
    change = {
        "op": "change",
        "table": table,
        "key": keys[0],
        "initial": "{}",
        "ttl": inputs.TTLS[0],
    }
    change["steps"] = [{"op": "add", "field": "count", "amount": "0.1"}]
    g.call("delete", table=table, key=keys[0])
    g.call("transaction", steps=[read, change, change, read])
    g.observe("get", table=table, key=keys[0])


@scenario(1, HTTP_CLIENTS)
def conditional_change_in_transaction(g):
    item = {"table": g.table("ranges", "hashed", "leader"), "key": g.new_key()}
    version = g.call("put", **item, value={"json": "{}"}, complete=True)
    change = {"op": "change", **item, "steps": [{"op": "add", "field": "n", "amount": "1"}]}
    for condition in [{"if_version": version}] * 2 + [{"if_absent": True}, {"if_present": True}]:
        g.call("transaction", steps=[change | condition])
    g.observe("get", **item)


@scenario(1, CLIENTS)
def consumer(g):
    table = g.table("ranges", "hashed")
    start = g.call("read_changes", table=table, start="now", complete=True)["position"]
    group = {"table": table, "name": "group", "start": start}
    for count in (4, 2):
        for _ in range(count):
            g.call("put", table=table, key=g.key(table), value=g.value(), ttl=g.ttl())
        g.call("consumer_run", **group, count=count)
    g.call("consumer_restart", **group)
    g.call("consumer_run", **group, count=6)


def typed_value(g, kind):
    if isinstance(kind, list):
        return typed("tuple", [typed_value(g, each) for each in kind])
    return typed(kind, g.random.choice(VALUES[kind]))


def typed_record(g, **fields):
    return {name: typed_value(g, kind) for name, kind in RECORD.items()} | fields


@scenario(1, CLIENTS)
def typed_keys(g):
    table = g.table("typed")
    g.call("create_table", table=table, options={"partitions": 1})
    kinds = ["integer", "date", "instant", "uuid", ["string", g.random.choice(list(VALUES))]]
    for kind, sort_type in zip([*kinds[1:], kinds[0]], kinds, strict=True):
        within, sorts = typed_value(g, kind), [typed_value(g, sort_type) for _ in range(3)]
        for sort in sorts:
            g.call("typed_put", table=table, key=[within, sort], record=typed_record(g))
        scan = {"table": table, "within": within, "sort_type": sort_type}
        g.call("typed_scan", **scan)
        g.call("typed_get", table=table, key=[within, sorts[0]])
    g.call("typed_scan", **scan, sort_prefix=typed("tuple", sorts[0]["value"][:1]))
    g.call("typed_get", table=table, key=[within, typed("integer", "1")])
    g.observe("scan", table=table)
    g.call("drop_table", table=table)


@scenario(1, CLIENTS)
def typed_operands(g):
    table, within = g.table("times"), typed("string", "timeline")
    g.call("create_table", table=table, options={"partitions": 1})
    times = sorted((typed("instant", each) for each in VALUES["instant"]), key=text)
    for at in times:
        g.call("typed_put", table=table, key=[within, at], record=typed_record(g, at=at))
    start, end = g.random.choice(times[:3]), g.random.choice(times[3:])
    scan = {"table": table, "within": within, "sort_type": "instant"}
    index = {"table": table, "index": "by-time"}
    g.call("create_index", **index, fields=["at"])
    g.call("typed_query", **index, start=start, end=end)
    g.call("typed_scan", **scan, sort_start=start, sort_end=end)
    for field, kind in RECORD.items():
        where = [{"field": field, "op": "gte", "value": typed_value(g, kind)}]
        g.call("typed_scan", **scan, where=where)
    g.call("drop_table", table=table)


@scenario(1, HTTP_CLIENTS)
def number_types(g):
    item = {"table": g.table(*ORDERED), "key": g.new_key()}
    numbers = '{"small":7,"integer":9007199254740993,"fraction":0.1234567890123456789}'
    g.observe("put", **item, value={"json": numbers})
    for is_exact in (False, True):
        g.call("read_numbers", **item, is_exact=is_exact)


@scenario(1, HTTP_CLIENTS)
def divided_batches(g):
    table = g.table("batches")
    g.call("create_table", table=table, options={"partitions": 1})
    for count, size in ((1003, 1), (5, 900_000)):
        value = {"json": f'"{"x" * size}"'}
        items = [{"key": (b"%d" % i, b""), "value": value} for i in range(count)]
        g.call("put_many", table=table, items=items)
        g.call("get_many", table=table, keys=[(b"absent", b""), *(it["key"] for it in items)])
    g.call("drop_table", table=table)
