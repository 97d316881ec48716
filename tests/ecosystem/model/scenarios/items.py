"""Reads and writes of single items, batches and transactions."""

from .. import inputs
from ..documents import dumps
from ..generator import ORDERED, given, scenario


@scenario(40)
def put(g):
    table = g.table()
    key = g.key(table)
    options = g.condition(table, key)
    g.call(
        "put", table=table, key=key, value=g.value(), ttl=g.ttl(), session=g.session(), **options
    )
    g.observe("get", table=table, key=key)


@scenario(30)
def get(g):
    table = g.table()
    key = g.key(table)
    if g.maybe(True):
        g.observe("put", table=table, key=key, value=g.value(), ttl=g.ttl())
    g.call("get", table=table, key=key, level=g.level(), session=g.session())


@scenario(15)
def delete(g):
    table = g.table()
    key = g.key(table)
    g.call("delete", table=table, key=key, session=g.session(), **g.condition(table, key))
    g.call("get", table=table, key=key)


def change_arguments(g):
    initial = g.maybe("{}", dumps(inputs.document(g.random)), chance=0.6)
    return given(steps=inputs.change_steps(g.random), initial=initial)


@scenario(25)
def change(g):
    table = g.table(*ORDERED)
    key = g.key(table)
    options = change_arguments(g) | g.condition(table, key)
    g.call("change", table=table, key=key, ttl=g.ttl(), session=g.session(), **options)
    g.call("get", table=table, key=key)


@scenario(15)
def increment(g):
    table = g.table(*ORDERED, "counters", "counters")
    key = g.random.choice(g.partitions[:3]), b"number"
    if g.db.tables[table].is_ordered:
        options = inputs.bounds(g.random) | {"amount": g.maybe(*inputs.AMOUNTS, chance=0.8)}
    else:
        options = {"amount": g.maybe("5", "-3", "9007199254740993", chance=0.8)}
    g.call("increment", table=table, key=key, session=g.session(), **options)
    g.call("get", table=table, key=key)


@scenario(8)
def resolve_siblings(g):
    table = g.table("siblings")
    item = {"table": table, "key": g.key(table)}
    g.call("put", **item, value=g.value())
    context = g.call("get", **item, complete=True)["context"]
    if g.maybe(True, chance=0.5):
        g.observe("put", **item, value=g.value())
    g.call("change", **item, context=context, **change_arguments(g))
    if g.maybe(True):
        g.call("delete", **item, context=context)
    else:
        g.call("put", **item, value=g.value(), context=context)
    g.call("get", **item)


@scenario(20)
def batch(g):
    table = g.table()
    keys = list(dict.fromkeys(g.key(table) for _ in range(g.random.randrange(9))))
    condition = g.db.tables[table].is_ordered and g.maybe("if_absent", "if_present", chance=0.5)
    options = {condition: True} if condition else {}
    items = [{"key": key, "value": g.value()} for key in keys]
    g.call("put_many", table=table, items=items, ttl=g.ttl(), session=g.session(), **options)
    keys += [g.key(table) for _ in range(g.random.randrange(3))]
    level = g.maybe("eventual", "session")
    g.call("get_many", table=table, keys=keys, level=level, session=g.session())


def transaction_steps(g, table, key):
    """Returns steps for one key. Only its first write may have a condition."""
    get = {"op": "get"}
    put = given(op="put", value=g.value(), ttl=g.ttl())
    delete = {"op": "delete"}
    first = g.random.choice([put, delete]) | g.condition(table, key)
    change = {"op": "change", **change_arguments(g)}
    shapes = [[get], [first], [get, first], [first, get], [first, put, get], [put, delete, get]]
    steps = g.random.choice([*shapes, [change], [get, change]])
    return [step | {"table": table, "key": key} for step in steps]


@scenario(25)
def transaction(g):
    tables = [g.table("ranges", "hashed", "leader") for _ in range(g.random.randint(1, 3))]
    items = dict.fromkeys((table, g.key(table)) for table in tables)
    steps = [step for item in items for step in transaction_steps(g, *item)]
    is_plain = not any(name.startswith(("if_", "steps")) for step in steps for name in step)
    g.call("transaction", steps=steps, abort=g.maybe(is_plain), session=g.session())
    for table, key in items:
        g.observe("get", table=table, key=key)


@scenario()
def one_key_on_every_path(g):
    table = g.table("ranges")
    position = g.call("read_changes", table=table, start="now", complete=True)["position"]
    for part in g.random.sample(inputs.KEYS, 18):
        key = g.random.choice([(part, b""), (part, b""), (part, part)])
        item = {"table": table, "key": key}
        g.call("put", **item, value=g.value())
        g.call("get_many", table=table, keys=[key])
        write = {"op": "put", **item, "value": g.value()}
        g.call("transaction", steps=[{"op": "get", **item}, write, {"op": "get", **item}])
        g.call("scan", table=table, within=part)
        g.call("put_many", table=table, items=[{"key": key, "value": g.value()}], if_present=True)
        g.call("get", **item)
    g.call("read_changes", table=table, start=position)


@scenario()
def invalid_calls(g):
    table, value = g.table("ranges"), g.value()
    for key in ((b"", b""), (b"", b"a"), (b"k" * 4097, b""), (b"k" * 4000, b"\xff" * 97)):
        g.call("get", table=table, key=key)
        g.call("put", table=table, key=key, value=value)
        g.call("get_many", table=table, keys=[key])
        g.call("put_many", table=table, items=[{"key": key, "value": value}])
        g.call("transaction", steps=[{"op": "delete", "table": table, "key": key}])
    key = g.key(table)
    g.call("get", table=table, key=key, level="strongest")
    g.call("put", table=table, key=key, value=value, if_absent=True, if_present=True)
    g.call("put", table=table, key=key, value=value, ttl=-1000)
    g.call("delete", table=table, key=key, ttl=1000)
    g.call("increment", table=g.table("counters"), key=key, at_most="5")
    for other in (g.table("missing"), g.table("siblings")):
        g.call("increment", table=other, key=key)
        g.call("transaction", steps=[{"op": "put", "table": other, "key": key, "value": value}])
    g.call("get", table=g.table("missing"), key=key)
    g.call("scan", table=g.table("missing"))
