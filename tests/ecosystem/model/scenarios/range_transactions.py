"""Scans, queries and range deletes in transactions."""

from .. import client_operations, inputs  # noqa: F401 (it registers operations)
from ..database import OPERATIONS
from ..documents import dumps
from ..generator import CLIENTS, HTTP_CLIENTS, given, scenario
from .selections import fill, paths, sort_range

NOT_NULL = [{"field": "n", "op": "exists", "value": "true"}]
PARTITIONS = [b"a", b"ab", b"b", b"\xff"]
SORTS = [b"1", b"2", b"21", b"\xff"]
# Each has a text bound and a binary one.
KEY_RANGES = [
    *({"prefix": b"a"}, {"prefix": b"\xff"}),
    *({"start": b"ab", "end": b"\xff"}, {"start": b"a\xff"}, {"end": b"b"}),
    *({"within": b"a", "sort_prefix": b"2"}, {"within": b"\xff", "sort_prefix": b"\xff"}),
    {"within": b"b", "sort_start": b"2", "sort_end": b"\xff"},
    {"within": b"ab", "sort_start": b"1\xff", "sort_end": b"3"},
]
INDEX_RANGES = [
    {"equal": ['"x"']},
    {"equal": ['"y"', "5"]},
    {"equal": ['"x"'], "start": "2", "end": "1.2e1"},
    {"start": '"y"'},
    {"end": '"y"'},
]


def document(n, kind="x"):
    return {"json": dumps({"n": n, "kind": kind, "other": [n]})}


def populate(g, table):
    """Writes documents whose index entries are distinct, so that a limit has only one result."""
    keys = [(partition, sort) for partition in PARTITIONS for sort in SORTS]
    items = [{"key": key, "value": document(n, "xy"[n % 2])} for n, key in enumerate(keys)]
    g.observe("put_many", table=table, items=items)


def create(g, name):
    table = g.table(name)
    g.observe("create_table", table=table, options={"partitionBy": "range", "splitAt": ["b"]})
    g.observe("create_index", table=table, index="local", fields=["kind", "n"])
    g.observe("create_synchronous_index", table=table, index="global", fields=["kind", "n"])
    populate(g, table)
    return table


def index_range(g, bounds=None):
    """A query of a global index must specify the first field."""
    bounds = bounds or g.random.choice(INDEX_RANGES)
    index = g.random.choice(["local", "global"]) if "equal" in bounds else "local"
    return {"op": "query", "index": index, **bounds}


def results(g, op, **arguments):
    """Returns the keys that a scan or query would now return."""
    rows = OPERATIONS[op](g.db, **arguments)
    return [row["key"] for row in rows.rows[: rows.limit]]


@scenario(6, CLIENTS)
def random_ranges(g):
    table = g.table("ranges", "hashed", "leader")
    within = {"table": table, "within": fill(g, table)}
    options = {
        "descending": g.maybe(True),
        "where": g.maybe(inputs.comparisons(g.random)),
        "select": g.maybe(paths(g)),
        "limit": g.maybe(1, 3, 1000, chance=0.5),
    }
    item = {"table": table, "key": (within["within"], b"a")}
    reads = [{"op": "get", **item}, given(op="scan", **within, **sort_range(g), **options)]
    reads.append(given(op="scan", table=table, limit=g.maybe(4)))
    if g.db.tables[table].indexes:
        reads.append(given(op="query", table=table, index="by-kind", equal=['"x"'], **options))
    steps = g.random.sample(reads, len(reads))
    writes = [{"op": "put", **item, "value": g.value()}, {"op": "delete", **item}]
    steps += [*g.random.sample(writes, g.random.randrange(2)), {"op": "get", **item}]
    g.call("transaction", steps=steps, abort=g.maybe(True, chance=0.15), session=g.session())
    g.observe("scan", **within)


@scenario(1, CLIENTS)
def each_range_option(g):
    table = create(g, "each-range")
    options = {"descending": True, "where": NOT_NULL, "select": ["kind"], "limit": 2}
    for source in (
        *({"op": "scan", **bounds} for bounds in KEY_RANGES),
        *(index_range(g, bounds) for bounds in INDEX_RANGES),
    ):
        for chosen in ({}, options, {"select": [["other", 0], "n"]}):
            read = {"table": table, **source, **chosen}
            whole = {"op": "get_many", "table": table, "keys": results(g, **read)}
            g.call("transaction", steps=[read, whole, read])
    for bounds in (*KEY_RANGES, {"all": True}):
        keys = results(g, "scan", table=table)
        where = [{"field": "kind", "op": "eq", "value": '"y"'}] if "all" in bounds else None
        steps = [
            given(op="delete_range", table=table, **bounds, where=where),
            {"op": "put", "table": table, "key": (b"a", b"2"), "value": document(1, "y")},
            {"op": "get_many", "table": table, "keys": keys},
        ]
        g.call("transaction", steps=steps)
        g.observe("scan", table=table)
        populate(g, table)
    g.call("transaction", steps=[{"op": "delete_range", "table": table}])
    g.call("drop_table", table=table)


@scenario(1, CLIENTS)
def writes_before_ranges(g):
    table = create(g, "written")
    scan = {"op": "scan", "table": table, "within": b"a", "sort_end": b"3"}
    query = index_range(g, {"equal": ['"x"']}) | {"table": table}
    for read, key, value in (
        (scan, (b"a", b"11"), document(-1)),
        (scan, (b"a", b"3"), document(-2)),
        (scan, (b"aa", b"1"), document(-3)),
        (scan, (b"a", b"1"), None),
        (query, (b"new", b""), document(-4)),
        (query, (b"new", b""), document(-5, "z")),
        (query, (b"new", b""), {"bytes": b"x"}),
        (query, (b"a", b"1"), document(-6, "z")),
    ):
        write = given(op="put" if value else "delete", table=table, key=key, value=value)
        g.call("transaction", steps=[write, read])
    g.call("transaction", steps=[write | {"table": g.table("leader")}, scan, query])
    g.call("drop_table", table=table)


@scenario(1, CLIENTS)
def only_relevant_writes_are_rejected(g):
    """The model rejects a read exactly if the write changes its results."""
    table = create(g, "relevant")
    for n in range(60):
        key = g.random.choice(PARTITIONS), g.random.choice([*SORTS, b"0", b"20", b"3"])
        number = g.random.randrange(-2, 18) + (n + 1) / 64
        change = [{"op": "set", "field": "n", "value": dumps(number)}]
        write = g.random.choice(
            [
                *[{"op": "put", "value": document(number, g.random.choice("xy"))}] * 3,
                {"op": "change", "steps": change, "initial": '{"kind":"x"}'},
                {"op": "delete"},
            ]
        )
        comparison = {"field": "n", "op": g.random.choice(["lt", "gte"]), "value": "8"}
        options = given(
            table=table,
            descending=g.maybe(True, chance=0.5),
            where=g.maybe([comparison], [comparison | {"field": ["other", 0]}], chance=0.5),
            limit=g.maybe(1, 2, chance=0.5),
        )
        scan = {"op": "scan", **g.random.choice([{"within": key[0]}, *KEY_RANGES[2:]])}
        read = g.random.choice([scan, index_range(g)]) | options
        g.call("transaction", steps=[write | {"table": table, "key": key}, read])
    for op in inputs.OPERATORS * 4:
        within = {"table": table, "within": b"filtered%d" % len(g.steps)}
        value, where = inputs.nested_value(g.random), [inputs.comparison(g.random, op)]
        put = {"op": "put", "table": table, "key": (within["within"], b""), "value": value}
        g.call("transaction", steps=[put, {"op": "scan", **within, "where": where}])
    g.call("drop_table", table=table)


@scenario(1, CLIENTS)
def ranges_that_cannot_be_serializable(g):
    table = g.table("too-many")
    g.observe("create_table", table=table, options={"partitions": 2, "changes": "1d"})
    items = [{"key": (b"%d" % i, b""), "value": document(i)} for i in range(501)]
    g.observe("put_many", table=table, items=items)
    g.observe("create_global_index", table=table, index="lagging", fields=["n"])
    last = [{"field": "n", "op": "eq", "value": "500"}]
    for step in (
        *({"op": "scan"}, {"op": "scan", "limit": 500}, {"op": "scan", "where": last}),
        {"op": "delete_range", "all": True},
        *({"op": "query", "index": "lagging", "equal": [each]} for each in ("1", "-1")),
        {"op": "query", "index": "missing", "equal": ["1"]},
    ):
        g.call("transaction", steps=[step | {"table": table}])
    g.call("transaction", steps=[{"op": "scan", "table": g.table("local"), "within": b"none"}])
    g.call("drop_table", table=table)


@scenario(1, CLIENTS)
def bypassed_transaction(g):
    table = g.table("ranges")
    for is_strict in (False, True):
        g.call("bypass_transaction", table=table, key=g.key(table), is_strict=is_strict)


@scenario(1, HTTP_CLIENTS)
def phantoms(g):
    table = create(g, "phantoms")
    for n, (has_write, abort) in enumerate([(True, False), (False, False), (False, True)] * 3):
        key = b"empty%d" % n, b"new"
        scan = {"op": "scan", "within": key[0]}
        read = scan if n < 3 else index_range(g, {"equal": [dumps(f"new{n}")]})
        put = {"table": table, "key": key, "value": document(n, f"new{n}")}
        steps = [read | {"table": table}]
        steps += [{"op": "delete", "table": table, "key": (b"a", b"1")}] * has_write
        g.call("interrupted_transaction", steps=steps, put=put, abort=abort)
    g.call("drop_table", table=table)


@scenario(1, ("http", "grpc"))
def ranges_in_one_request(g):
    table = create(g, "requests")
    put = {"op": "put", "table": g.table("leader"), "key": (b"ranges", b""), "value": document(0)}
    options = {"descending": True, "where": NOT_NULL, "limit": 2}
    for source in (
        *({"op": "scan", **bounds} for bounds in (*KEY_RANGES, {}, {})),
        *(index_range(g, bounds) for bounds in INDEX_RANGES),
    ):
        for chosen in ({}, options):
            read = {"table": table, **source, **chosen}
            rows = g.observe(**read)
            checks = [
                {"op": "check", "table": table, "key": it["key"]}
                | {"if_version": it["siblings"][0]["version"]}
                for it in rows.rows[: rows.limit]
            ]
            for listed in (checks, checks[1:]):
                positions = list(range(1, len(listed) + 1))
                g.call("commit", parts=[put, *listed, read | {"if_only": positions}])
    for bounds in (*KEY_RANGES, {"all": True}):
        where = [{"field": "kind", "op": "eq", "value": '"y"'}] if "all" in bounds else None
        kept = put | {"table": table, "key": (b"a", b"2")}
        g.call("commit", parts=[kept, given(op="delete_range", table=table, **bounds, where=where)])
        g.observe("scan", table=table)
        populate(g, table)
    g.call("drop_table", table=table)
