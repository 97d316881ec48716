"""Consistent reads and range deletes."""

from .. import inputs
from ..documents import dumps
from ..generator import WITH_VALUES, scenario
from .selections import INVALID_FILTERS, fill, sort_range


@scenario()
def read_all(g):
    for count in (1, 3, 6):
        tables = [g.table("ranges", "hashed", "leader") for _ in range(count)]
        items = [{"table": table, "key": g.key(table)} for table in tables]
        g.call("read_all", items=items + items[1:2], session=g.session())
    keys = [(b"\xff", b"\xfe"), (b"a", b"b"), (b"a", b"")]
    items = [{"table": g.table("ranges"), "key": key} for key in keys]
    g.call("put", **items[0], value=g.value(), ttl=g.ttl())
    g.call("open_session", name="read_all")
    for _ in range(2):
        g.call("read_all", items=items, session="read_all")
    g.call("read_all", items=[items[0] | {"key": (b"%d" % i, b"")} for i in range(501)])
    if g.interface in ("http", "grpc"):
        g.call("read_all", items=[])
    for kind in ("local", "latest", "siblings", "missing"):
        g.call("read_all", items=[items[0], {"table": g.table(kind), "key": keys[1]}])


@scenario()
def delete_sort_keys(g):
    for kind in WITH_VALUES:
        table = g.table(kind)
        within = {"table": table, "within": fill(g, table)}
        where = g.maybe(inputs.comparisons(g.random), chance=0.6)
        g.call("delete_range", **within, **sort_range(g), where=where, session=g.session())
        g.observe("scan", **within)
    g.call("delete_range", **within, sort_prefix=b"a", sort_start=b"a\0", sort_end=b"b")
    g.call("delete_range", **within, where=g.random.choice(INVALID_FILTERS))
    g.call("delete_range", table=g.table("hashed"), start=b"a")
    g.call("delete_range", table=g.table("missing"), all=True)
    g.call("delete_range", table=table)


@scenario()
def delete_several_pages(g):
    table = g.table("deleted")
    g.call("create_table", table=table, options={"partitionBy": "range", "splitAt": ["5"]})
    items = [
        {"key": (b"%d" % i, b""), "value": {"json": dumps({"keep": i < 9})}} for i in range(700)
    ]
    g.observe("put_many", table=table, items=items)
    g.call("open_session", name=table)
    for bounds in ({"prefix": b"49"}, {"start": b"48", "end": b"51"}, {"start": b"99"}):
        g.call("delete_range", table=table, **bounds, session=table)
    g.call("delete_range", table=table, prefix=b"\xff")
    options = {
        "table": table,
        "all": True,
        "where": [{"field": "keep", "op": "eq", "value": "false"}],
    }
    g.call("delete_range", **options, token=g.observe("start_delete_range", **options)["token"])
    g.observe("scan", table=table)
    g.call("delete_range", table=table, all=True)
    g.call("drop_table", table=table)
