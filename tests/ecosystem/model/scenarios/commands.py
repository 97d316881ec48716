"""Each option of the command line. Its keys are text, unlike many in the shared scenarios."""

from ..generator import scenario
from .api import ADDITION, new_session, reset
from .selections import read_in_each_way

CLI = ("cli",)


@scenario(1, CLI)
def options_of_writes(g):
    session = new_session(g)
    fence = {"name": "a:b", "token": g.call("lock", name="a:b", lease_ms=60_000)}
    g.call("unlock", name="a:b")
    for write in (
        {"op": "put", "value": g.value(), "ttl": "never"},
        {"op": "delete"},
        {"op": "change", "steps": ADDITION, "initial": "{}", "ttl": 3_600_000},
    ):
        item = {"table": g.table("ranges", "leader"), "key": (b"-a b", b"-s=1")}
        g.call(**write, **item, if_version=reset(g, **item), fenced_by=fence, session=session)
        for condition in ("if_absent", "if_present"):
            g.call(**write, **item, **{condition: True})
        item["table"] = g.table("siblings")
        reset(g, **item)
        g.call(**write, **item, context=g.call("get", **item, session=session)["context"])
    g.call("put", **item, value={"bytes": b"{"})


@scenario(1, CLI)
def manage_tables(g):
    table = g.table("managed")
    g.call("create_table", table=table, options={"partitions": 1, "ttl": "2h"})
    g.call("alter_table", table=table, options={"ttl": "3h", "maxValueSize": 6000, "changes": "2d"})
    g.call("table_definition", table=table)
    g.call("list_tables", prefix=g.prefix)
    for op, index in (("create_index", "a"), ("create_global_index", "b"), ("create_index", "b")):
        g.call(op, table=table, index=index, fields=["n", "m"])
    for _ in range(2):
        g.call("list_indexes", table=table)
        g.call("drop_index", table=table, index="a")
    for _ in range(2):
        g.call("drop_table", table=table)


@scenario(1, CLI)
def options_of_ranges(g):
    table = g.table("ranges")
    keys = [(key, sort) for key in (b"ka", b"kb", b"-k") for sort in (b"-1", b"2", b"3")]
    items = [{"key": key, "value": {"json": '{"n":1}'}} for key in keys]
    for bounds in (
        {"within": b"-k", "sort_start": b"-1", "sort_end": b"3"},
        {"start": b"ka", "end": b"kb"},
        {"prefix": b"k"},
    ):
        g.call("put_many", table=table, items=items)
        read_in_each_way(g, ("scan", "scan_pages", "count"), table=table, **bounds, level="session")
        g.call("delete_range", table=table, **bounds)
        read = [{"table": table, "key": (key, b"2")} for key in (b"kb", b"-k", b"ka", b"kb")]
        g.call("read_all", items=read)
