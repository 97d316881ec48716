"""Field conditions, returned items, and paths of segments in changes."""

from .. import filters, inputs
from ..documents import dumps
from ..generator import CLIENTS, ORDERED, given, scenario
from .libraries import several_writes
from .selections import INVALID_FILTERS, INVALID_PATHS

STEPS = ["add", "set", "append", "remove"]
IS_OPEN = [{"field": "status", "op": "eq", "value": '"open"'}]
OPEN = {"json": '{"status":"open","lines":[{"count":1,"notes":[]},null],"a.b":null}'}


def nested_item(g, *kinds):
    table = g.table(*kinds)
    item = {"table": table, "key": g.key(table)}
    if g.maybe(True, chance=0.85):
        g.call("put", **item, value=inputs.nested_value(g.random), ttl=g.ttl())
    return item


def field_condition(g, table, key):
    """Returns a filter that the item probably satisfies."""
    current = g.db.tables[table].current(key)
    for _ in range(3):
        comparisons = inputs.comparisons(g.random)
        if current and filters.predicate(comparisons)(current.value):
            break
    return comparisons


def path_steps(g):
    likely = {
        "add": [["lines", 0, "count"], ["acl", "n.1"], "count"],
        "set": [["lines", 0], ["acl", "a@b.c"], ["tags", 0]],
        "append": [["lines", 0, "note"], ["lines"], "tags"],
        "remove": [["lines", 0], ["lines", 0, "note"], ["acl"]],
    }
    return [
        inputs.path_step(
            g.random, op, g.maybe(*inputs.SEGMENT_PATHS) or g.random.choice(likely[op])
        )
        for op in g.random.sample(STEPS, g.random.randint(1, 2))
    ]


def writes(g):
    return [
        given(op="put", value=inputs.nested_value(g.random), ttl=g.ttl()),
        {"op": "delete"},
        given(op="change", steps=path_steps(g), initial=g.maybe(OPEN["json"]), ttl=g.ttl()),
    ]


@scenario()
def conditional_writes(g):
    for kind in ORDERED:
        for write in writes(g):
            item = nested_item(g, kind)
            options = g.condition(**item) if g.maybe(True) else {}
            options["if_fields"] = g.maybe(field_condition(g, **item), chance=0.7)
            options["returning"] = g.maybe("old", "new", chance=0.7)
            g.call(**write, **item, **options, session=g.session())
            g.observe("get", **item)


@scenario()
def each_write_option(g):
    """Passes each option to each write, under conditions that are satisfied."""
    item = {"table": g.table("ranges", "leader"), "key": (b"order", g.maybe(b"1") or b"")}
    steps = [
        {"op": "add", "field": ["lines", 0, "count"], "amount": "2", "at_most": "3"},
        {"op": "add", "field": "total", "amount": "0.5"},
        {"op": "add", "field": ["a.b"], "amount": "-1.5"},
        {"op": "append", "field": ["lines", 0, "notes"], "value": '"x"'},
        {"op": "set", "field": ["lines", 1], "value": '{"count":7}'},
        {"op": "remove", "field": ["status"]},
    ]
    for write in (
        {"op": "put", "value": g.value()},
        {"op": "delete"},
        {"op": "change", "steps": steps},
    ):
        for returning in ("old", "new"):
            g.call("put", **item, value=OPEN)
            g.call(**write, **item, if_fields=IS_OPEN, returning=returning)
        g.call(**write, **item, if_fields=IS_OPEN)
        g.call("put", **item, value=OPEN)
        for _ in range(2):
            g.call("transaction", steps=[write | item | {"if_fields": IS_OPEN}])
        g.observe("get", **item)


@scenario(6, ("java",))
def each_java_overload(g):
    """Java has six ways to make each of these writes."""
    item = {"table": g.table("ranges"), "key": (b"order", b"")}
    for write in (
        {"op": "put", "value": {"json": '{"status":"paid"}'}},
        {"op": "delete"},
        {"op": "change", "steps": [{"op": "remove", "field": ["status"]}]},
    ):
        for options in ({}, {"returning": g.random.choice(["old", "new"])}):
            g.call("put", **item, value=OPEN)
            for _ in range(g.random.randint(1, 2)):
                g.call(**write, **item, **options, if_fields=IS_OPEN)


@scenario(4)
def field_conditions_in_transactions(g):
    items = [nested_item(g, kind) for kind in g.random.sample(["ranges", "hashed", "leader"], 2)]
    steps = [g.random.choice(writes(g)) | item for item in items]
    steps[1]["if_fields"] = field_condition(g, **items[1])
    g.call("transaction", steps=[*([{"op": "get", **items[1]}] * g.random.randrange(2)), *steps])
    for item in items:
        g.observe("get", **item)


@scenario()
def transaction_errors(g):
    """Fails one step for each cause. The other steps have the same key or the same table."""
    tables, key = g.random.sample([g.table(it) for it in ("ranges", "hashed", "leader")], 2), b"tx"
    item, absent = ({"table": tables[0], "key": (key, sort)} for sort in (b"1", b"absent"))
    stale, _ = (g.call("put", **item, value=OPEN, complete=True) for _ in range(2))
    others = [{"table": tables[1], "key": item["key"]}, item | {"key": (key, b"")}]
    add = {"op": "add", "field": ["lines", 0, "count"], "amount": "1"}
    for failing in (
        {"op": "put", **item, "value": OPEN, "if_absent": True},
        {"op": "delete", **item, "if_version": stale},
        {"op": "delete", **item, "if_fields": [IS_OPEN[0] | {"op": "ne"}]},
        {"op": "change", **absent, "steps": [add]},
        {"op": "change", **item, "steps": [add | {"at_most": "1"}]},
        {"op": "change", **item, "steps": [add | {"field": ["lines", 2, "count"]}]},
        {"op": "change", **item, "steps": [add | {"amount": "9" * 38}]},
    ):
        steps = [failing, *({"op": "put", **each, "value": g.value()} for each in others)]
        read = g.maybe([{"op": "get", "table": tables[0], "key": failing["key"]}]) or []
        if "if_version" in failing or "if_absent" in failing:
            read = []
        g.call("transaction", steps=read + g.random.sample(steps, len(steps)))
    g.call("read_all", items=[item, *others])


@scenario(6)
def paths_in_changes(g):
    item = nested_item(g, "ranges", "hashed", "leader")
    g.call("change", **item, steps=path_steps(g), returning="new")
    if g.interface in CLIENTS:
        several_writes(g, **item, changes=[{"steps": path_steps(g)}])


@scenario()
def invalid_writes(g):
    for kind in ("latest", "siblings"):
        for option in ({"if_fields": IS_OPEN}, {"returning": "old"}):
            g.call(**g.random.choice(writes(g)[:2]), table=g.table(kind), key=g.new_key(), **option)
    item = {"table": g.table(*ORDERED), "key": (b"large", b"")}
    g.call("delete", **item, if_fields=g.random.choice(INVALID_FILTERS))
    g.call("change", **item, steps=[{"op": "remove", "field": g.random.choice(INVALID_PATHS)}])
    for size in (65_535, 65_534):
        g.call("put", **item, value={"json": dumps("x" * size)}, returning="new")
    g.call("put", **item, value={"bytes": b"x" * 65_537}, returning="old")
    g.call("delete", **item, returning="old")
    g.call("delete", **item, if_present=True)
