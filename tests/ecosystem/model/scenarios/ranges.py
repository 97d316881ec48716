"""Scans, index queries and change feeds."""

from decimal import Decimal

from .. import inputs
from ..database import changes_after
from ..documents import dumps
from ..generator import INDEXED, INDEXES, scenario


@scenario(35)
def scan(g):
    table = g.table()
    partition, sort = g.key(table)
    start, end = sorted(g.random.sample(inputs.KEYS, 2))
    filters = [
        {},
        {"prefix": partition[: g.random.randrange(3)]},
        {"within": partition},
        {"within": partition, "sort_prefix": sort[: g.random.randrange(3)]},
    ]
    if g.maybe(True, chance=0.35):
        table = g.table("ranges", "ranges", "ranges", "hashed")
        filters = [{"start": start}, {"end": end}, {"start": start, "end": end}]
    level = g.maybe("eventual", "linearizable" if g.db.tables[table].is_ordered else "regular")
    options = {"table": table, "level": level, "session": g.session(), **g.random.choice(filters)}
    if g.maybe(True, chance=0.5):
        g.call("scan", **options)
    else:
        g.call("scan_pages", limit=g.maybe(1, 3, 10_000, chance=0.8), **options)


@scenario(50)
def query(g):
    index = g.random.choice(list(INDEXES))
    values = g.random.choice(
        [inputs.STRINGS, list(map(Decimal, inputs.NUMBERS))] * 3 + [[False, True]]
    )
    start, end = map(dumps, sorted(g.random.choices(values, k=2)))
    equal = [dumps(g.random.choice("xy"))] if index == "by-kind" else []
    filters = [{"start": start}, {"end": end}, {"start": start, "end": end}]
    filters += [{"equal": [*equal, start]}, {"equal": equal or [end]}]
    options = {"equal": equal or None} | g.random.choice(filters)
    level = g.maybe("eventual", chance=0.1)
    g.call(
        "query", table=g.table(*INDEXED), index=index, level=level, session=g.session(), **options
    )


@scenario()
def invalid_queries(g):
    table = g.table(*INDEXED)
    for options in (
        {"start": "2", "end": "1"},
        {"start": "1", "end": '"x"'},
        {"equal": ['"x"', "1"], "start": "1"},
        {"equal": ["null"]},
        {"equal": ['"x"'], "end": "null"},
        {"start": '{"n":1}'},
        {"end": '["x",1]'},
        {"equal": ['"x"'], "end": "[]"},
    ):
        g.call("query", table=table, index="by-kind", **options)
    g.call("query", table=table, index="missing", equal=["1"])


@scenario()
def more_than_one_page(g):
    table = g.table("large")
    g.call("create_table", table=table, options={"partitions": 2, "changes": "1d"}, exist_ok=True)
    items = [{"key": (b"%d" % i, b""), "value": {"json": dumps({"n": i})}} for i in range(1050)]
    g.call("put_many", table=table, items=items[:1000])
    g.call("put_many", table=table, items=items[1000:])
    g.call("create_index", table=table, index="by-n", fields=["n"])
    g.call("scan", table=table)
    g.call("query", table=table, index="by-n", start="5", end="1040")
    source = {"table": table, "index": "by-n", "start": "5"}
    g.call("query", **source, descending=True, select=["absent"], limit=1020)
    last = [{"field": "n", "op": "gte", "value": "1040"}]
    g.call("query", **source, where=last, limit=3)
    g.call("query_count", **source)
    g.call("count", table=table)
    g.call("follow_changes", table=table, start="start", count=len(items))
    g.call("drop_index", table=table, index="by-n")
    g.call("query", table=table, index="by-n", equal=["5"])
    g.call("drop_table", table=table)


@scenario(6)
def read_whole_feed(g):
    table = g.table("ranges", "ranges", "hashed")
    partition = g.maybe(0, 1, 2, chance=0.6) if "splitAt" in g.db.tables[table].options else None
    feed = {"table": table, "start": "start", "partition": partition}
    g.call("read_changes", **feed, wait_ms=g.maybe(0, 20))
    if count := len(changes_after(g.db.tables[table], "start", partition)):
        g.call("follow_changes", **feed, count=count)


@scenario(3)
def resume_feed(g):
    table = g.table("ranges", "hashed")
    key = g.key(table)
    start = g.call("read_changes", table=table, start="now", complete=True)["position"]
    g.call("put", table=table, key=key, value=g.value())
    g.call("delete", table=table, key=key)
    first = g.call("follow_changes", table=table, start=start, count=1, complete=True)
    rest = g.call("read_changes", table=table, start=first.groups[0][0]["position"], complete=True)
    g.observe("put", table=table, key=key, value=g.value())
    g.call("read_changes", table=table, start=rest["position"], wait_ms=20)
    g.call("read_changes", table=g.table("local"), start="start")


@scenario()
def read_feed_without_old_values(g):
    table, options = g.table("new-values"), {"partitions": 1, "changes": "1d"}
    options |= {"changeValues": "new", "reads": "lease", "home": "none"}
    g.call("create_table", table=table, options=options)
    key = g.new_key()
    for _ in range(2):
        g.call("put", table=table, key=key, value=g.value())
        g.call("delete", table=table, key=g.maybe(g.new_key()) or key)
    g.call("read_changes", table=table, start="start")
    g.call("follow_changes", table=table, start="start", count=len(g.db.tables[table].events))
    g.call("drop_table", table=table)


@scenario()
def resume_feed_of_dropped_table(g):
    table, options = g.table("recreated"), {"partitions": 1, "changes": "1d"}
    g.call("create_table", table=table, options=options)
    start = g.call("read_changes", table=table, start="now", complete=True)["position"]
    g.call("drop_table", table=table)
    g.call("create_table", table=table, options=options)
    g.call("read_changes", table=table, start=start)
    g.call("follow_changes", table=table, start=start, count=1)
