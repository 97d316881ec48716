"""The factories and with-methods that build the Java client's arguments.

The driver takes the least used of its equivalent methods, so a call that is repeated once for each
of them reaches all, whatever the seed.
"""

from ..generator import Generator, scenario
from ..java_operations import STORED_TTL_MS_MAX, TTL_MS_MAX
from .java import JAVA, new_table, text_key

ALTERNATIVES_MAX = 4
LEADERLESS = {"strategy": "leaderless"}
LEADER = {"strategy": "single-leader"}
LEVELS = [
    *("linearizable", "atomic", "regular", "causal", "session", "eventual", "bounded=1500ms"),
    "linearizable<30s | bounded=2s<20s | eventual",
]
ONE_NODE = [
    {"partitionBy": "range", "splitAt": ["a,b", "\u00e9"], "ttl": "3h", "changes": "36h"},
    {"strategy": "local", "whenOverloaded": "level=eventual, scans=off, flag=lite"},
    LEADER | {"acknowledge": "sync", "whenTooFew": "go-on", "defaultLevel": LEVELS[-1]},
    LEADERLESS | {"replicas": 1, "sloppy": True, "conflict": "add-wins"},
    LEADERLESS | {"conditionalOnly": True},
    {"reads": "lease", "changes": "1h", "changeValues": "new"},
]
SEVERAL_NODES = [
    {"strategy": "multi-leader", "replicas": 4, "conflict": "last-writer-wins"},
    LEADER | {"replicas": 5, "syncReplicas": 3, "whenTooFew": "go-on"},
    LEADER | {"acknowledge": "async", "home": "eu"},
    LEADERLESS | {"replicas": 5, "readQuorum": 2, "writeQuorum": 4, "conflict": "siblings"},
    LEADERLESS | {"readQuorum": 1, "conflict": "counter"},
    *(LEADERLESS | {"defaultLevel": level} for level in LEVELS),
]


@scenario(1, JAVA)
def table_definitions(g: Generator) -> None:
    for options in ONE_NODE:
        g.call("table_define", table="defined", options=options)
        with new_table(g, options | {"partitions": len(options.get("splitAt", [])) + 1}) as table:
            g.call("table_options", table=table)
    for options in (*ONE_NODE, *SEVERAL_NODES):
        for nodes in (2, 7):
            g.call("table_define", table="defined", options=options, nodes=nodes)


@scenario(1, JAVA)
def index_definitions(g: Generator) -> None:
    with new_table(g, {"partitions": 1, "changes": "1d"}) as table:
        g.call("open_session", name=table)
        for name in ("local", "global"):
            index = {"table": table, "index": name}
            for _ in range(2):
                g.call("table_open_index", **index, fields=["n", "m"], is_global=name == "global")
            for text in ('{"n":1,"m":2}', '{"n":2,"m":1}'):
                g.call("put", table=table, key=g.new_key(), value={"json": text}, session=table)
            g.call("query", **index, equal=["2"], session=table)


@scenario(1, JAVA)
def levels(g: Generator) -> None:
    for table in (g.table("latest"), g.table("ranges")):
        for level in LEVELS:
            g.call("get", table=table, key=g.key(table), level=level)


@scenario(1, JAVA)
def changes_and_positions(g: Generator) -> None:
    table = g.table("hashed")
    start = g.call("read_changes", table=table, start="now", complete=True)["position"]
    document, number = ({"table": table, "key": (key, b"")} for key in (b"document", b"number"))
    for step in (
        {"op": "add", "field": "count", "amount": "3", "at_least": "3", "at_most": "11"},
        {"op": "append", "field": "tags", "value": '"x"'},
        {"op": "set", "field": "n", "value": "1"},
        {"op": "remove", "field": "n"},
    ):
        for _ in range(ALTERNATIVES_MAX):
            g.call("change", **document, steps=[step], initial="{}")
    g.call("transaction", steps=[{"op": "change", **document, "steps": [step], "ttl": "never"}])
    for _ in range(ALTERNATIVES_MAX):
        g.call("increment", **number, amount="-2", at_least="-7", at_most="-2")
        g.call("read_changes", table=table, start=start)


@scenario(1, JAVA)
def field_paths(g: Generator) -> None:
    item = {"table": g.table("hashed"), "key": (b"paths", b"")}
    is_present = [{"field": "tags", "op": "exists", "value": "true"}]
    for step in (
        {"op": "append", "field": ["tags"], "value": "1"},
        {"op": "add", "field": ["tags", 0], "amount": "3"},
        {"op": "set", "field": ["tags", 1], "value": "1"},
        {"op": "remove", "field": ["tags", 0]},
    ):
        for _ in range(ALTERNATIVES_MAX):
            g.call("change", **item, steps=[step], initial="{}")
    for returning in (None, None, "old", "new"):
        options = {"if_fields": is_present, "returning": returning}
        g.call("put", **item, value={"json": '{"tags":[]}'}, **options)
        g.call("change", **item, steps=[step], **options)
        g.call("delete", **item, **options)


@scenario(1, JAVA)
def ttl_of_values_and_changes(g: Generator) -> None:
    item = {"table": g.table("hashed"), "key": text_key(g)}
    document = item | {"key": (b"expiring", b"")}
    steps = [{"op": "add", "field": "count", "amount": "1"}]
    for ttl_ms in (-1, 0, 3_600_000, TTL_MS_MAX, TTL_MS_MAX + 1, STORED_TTL_MS_MAX + 1, -2):
        g.call("item_put_expiring", **item, value={"bytes": b"%d" % ttl_ms}, ttl_ms=ttl_ms)
        g.call("get", **item)
        g.call("item_change_expiring", **document, steps=steps, ttl_ms=ttl_ms)
        g.call("get", **document)


@scenario(1, JAVA)
def partial_flags(g: Generator) -> None:
    name = g.prefix + "rollout"
    for is_on in (True, False):
        g.call("flag_set", name=name, is_on=is_on, value="1")
        g.call("flag_get", name=name)
    for percent in ("0", "0.07", "29.99", "100", "100.01", "0.001"):
        g.call("flag_roll_out", name=name, percent=percent)
    g.call("flag_remove", name=name)
