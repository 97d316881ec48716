"""Sort key ranges, descending order, filters, projections, limits and counts."""

from .. import api_operations, inputs, query_operations  # noqa: F401 (they register operations)
from ..documents import dumps
from ..generator import HTTP_CLIENTS, INDEXED, INDEXES, TABLES, WITH_VALUES, given, scenario

SORTS = [b"", b"\0", b"a", b"a\0", b"ab", b"a\xff", b"b", "\u00e9".encode(), b"\xff"]
INVALID_PATHS = ["a..b", [], ["lines", -1]]
INVALID_FILTERS = [
    [],
    [{"field": "n", "op": "lt", "value": "true"}],
    [{"field": f"f{i}", "op": "exists", "value": "false"} for i in range(33)],
    *([{"field": path, "op": "eq", "value": "1"}] for path in INVALID_PATHS),
]


def fill(g, table):
    """Writes nested documents with several sort keys, and returns their partition key."""
    partition = g.random.choice([each for each in g.partitions if len(each) < 100])
    items = [{"key": (partition, it), "value": inputs.nested_value(g.random)} for it in SORTS]
    g.call("put_many", table=table, items=items)
    return partition


def sort_range(g):
    start, end = sorted(g.random.sample(SORTS[1:], 2), reverse=g.random.random() < 0.1)
    chosen = g.random.choice([(start, None), (None, end), (start, end)])
    return given(sort_start=chosen[0], sort_end=chosen[1], sort_prefix=g.maybe(b"a", chance=0.2))


def paths(g):
    return [inputs.path(g.random) for _ in range(g.random.randint(1, 3))]


def read_in_each_way(g, ops, is_reversible=True, **source):
    """Reads with a limit, in pages and as a count. Each option is passed to one read at least."""
    everything = g.random.randrange(2)
    for i, op in enumerate(ops[:2]):
        chance = 1 if i == everything else 0.4
        options = {
            "descending": g.maybe(True, chance=chance * is_reversible),
            "where": g.maybe(inputs.comparisons(g.random), chance=chance),
            "select": g.maybe(paths(g), chance=chance),
            "limit": g.maybe(2, 3, 7, chance=chance),
        }
        g.call(op, **source, **options, session=g.session())
    where = g.maybe(inputs.comparisons(g.random), chance=0.7)
    g.call(ops[2], **source, where=where, session=g.session())


@scenario()
def scans(g):
    ops = "scan", "scan_pages", "count"
    for kind in WITH_VALUES:
        table = g.table(kind)
        within = {"table": table, "within": fill(g, table)}
        read_in_each_way(g, ops, **within, **sort_range(g))
        level = "linearizable" if g.db.tables[table].is_ordered else "regular"
        is_reversible = "splitAt" in TABLES[kind]
        read_in_each_way(g, ops, is_reversible, table=table, level=g.maybe(level))
    bounds = {"sort_prefix": b"a", "sort_start": b"a\0", "sort_end": b"b"}
    read_in_each_way(g, ops, **within, **bounds, level=level)
    for bounds in ({"start": b"a", "end": b"z"}, {"prefix": b"a"}):
        read_in_each_way(g, ops, table=g.table("ranges"), **bounds)
    g.call("increment", table=g.table("counters"), key=(b"a", b"b"))
    read_in_each_way(g, ops, table=g.table("counters"), within=b"a")


@scenario()
def queries(g):
    ops = "query", "query_pages", "query_count"
    for kind in INDEXED:
        for index in g.random.sample(list(INDEXES), 2):
            start = '""' if index in ("by-kind", "by-city") else "-1"
            read_in_each_way(g, ops, table=g.table(kind), index=index, start=start)
    source = {"table": g.table(*INDEXED), "index": "by-kind", "equal": ['"x"']}
    read_in_each_way(g, ops, **source, start="-1", end="100")
    read_in_each_way(g, ops, **source, level="eventual")


@scenario()
def global_queries(g):
    """Creates the index after the writes, because it lags behind later ones."""
    table = g.table("global")
    g.call("create_table", table=table, options={"partitions": 2, "changes": "1d"})
    values = [inputs.nested_document(g.random) | {"kind": "x"} for _ in range(12)]
    items = [{"key": (b"%d" % i, b""), "value": {"json": dumps(it)}} for i, it in enumerate(values)]
    g.observe("put_many", table=table, items=items)
    g.call("create_global_index", table=table, index="global", fields=["kind", "count"])
    source = {"table": table, "index": "global", "equal": ['"x"']}
    for bounds in ({}, {"start": "0", "end": "100", "level": "linearizable"}):
        read_in_each_way(g, ("query", "query_pages", "query_count"), **source, **bounds)
    g.call("drop_table", table=table)


@scenario()
def each_operator(g):
    table = g.table(*WITH_VALUES)
    within = {"table": table, "within": fill(g, table)}
    for op in inputs.OPERATORS:
        for path in (g.random.choice(inputs.DOTTED_PATHS), g.random.choice(inputs.SEGMENT_PATHS)):
            g.call("scan", **within, where=[inputs.comparison(g.random, op) | {"field": path}])
    for path, flag in [(it, flag) for it in ("n", ["n"]) for flag in (False, True)]:
        g.call("count", **within, where=[{"field": path, "op": "exists", "value": dumps(flag)}])


@scenario()
def each_option(g):
    """Passes all options at once, with a filter that leaves more than one page."""
    table, where = g.table("ranges"), [{"field": "absent", "op": "eq", "value": "null"}]
    scan = {"table": table, "within": fill(g, table), "sort_start": b"\0", "sort_end": b"~"}
    query = {"table": table, "index": "by-kind", "start": '"x"', "where": where}
    for select in (["lines.count", "kind"], [["lines", 1], "acl"]):
        options = {"descending": True, "select": select, "limit": 2}
        for op in ("scan", "scan_pages"):
            g.call(op, **scan, where=where, **options)
        for op in ("query", "query_pages"):
            g.call(op, **query, **options)
    g.call("count", **scan, where=where)
    g.call("query_count", **query)
    if g.interface in ("http", "grpc", "java", "cli"):
        first = {"within": scan["within"], "where": where}
        for other in ({"descending": True}, {"sort_start": b"\0"}, {"where": None}):
            g.call("resume_other_scan", table=table, first=first, second=given(**first | other))


@scenario(1, ("http", *HTTP_CLIENTS))
def tokens_of_another_client(g):
    """A token continues the same read, and is rejected with another order or filter."""
    table, where = g.table("tokens"), [{"field": "n", "op": "ne", "value": "3"}]
    g.call("create_table", table=table, options={"partitions": 2})
    g.call("create_index", table=table, index="by-n", fields=["n"])
    keys = [(partition, b"%d" % i) for partition in (b"a", b"b") for i in range(4)]
    items = [{"key": key, "value": {"json": dumps({"n": n})}} for n, key in enumerate(keys)]
    g.observe("put_many", table=table, items=items)
    for op, source in (
        ("scan_pages", {"within": b"a"}),
        ("query_pages", {"index": "by-n", "start": "1"}),
    ):
        options = given(table=table, **source, where=where, descending=g.maybe(True, chance=0.5))
        token = g.observe("second_page_token", **options)
        reverse = {"descending": None if "descending" in options else True}
        for other in ({}, reverse, {"where": None}):
            g.call(op, **options | other, token=token, limit=2)
    g.call("drop_table", table=table)


@scenario()
def invalid_selections(g):
    table = g.table("ranges")
    for where in INVALID_FILTERS:
        g.call(g.random.choice(["scan", "count"]), table=table, where=where)
    g.call("query", table=table, index="by-n", equal=["1"], where=g.random.choice(INVALID_FILTERS))
    g.call("scan", table=table, select=[g.random.choice(INVALID_PATHS)])
    g.call("scan", table=table, sort_start=b"a")
    g.call("scan", table=g.table("hashed", "siblings"), descending=True, prefix=g.maybe(b"a"))
    g.call("count", table=g.table("missing"))
    g.call("query_count", table=table, index="missing", equal=["1"])
