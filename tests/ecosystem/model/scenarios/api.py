"""Requests and parameters of HTTP and gRPC that the shared scenarios do not reach."""

from itertools import product

from .. import api_operations, inputs, query_operations  # noqa: F401 (they register operations)
from ..documents import dumps
from ..generator import INDEXED, ORDERED, scenario

HTTP, GRPC = ("http",), ("grpc",)
BOTH = HTTP + GRPC
BINARY_KEY, TEXT_KEY = (b"\xff", b"\xfe"), ("\u00e9/".encode(), b"a b")
ADDITION = [{"op": "add", "field": "count", "amount": "1", "at_least": "0", "at_most": "99"}]
# The options with which a table is created, and the changes that follow.
DEFINITIONS = [
    (
        {"ttl": "2h", "maxValueSize": 5000, "defaultLevel": "session", "replicas": 1},
        {"ttl": "3h", "maxValueSize": 6000, "defaultLevel": "causal", "changes": "2d"},
    ),
    (
        {"strategy": "single-leader", "whenTooFew": "go-on", "whenOverloaded": "level=eventual"},
        {"acknowledge": "sync", "whenTooFew": "refuse", "whenOverloaded": "scans=off"},
    ),
    (
        {"strategy": "leaderless", "readQuorum": 1, "writeQuorum": 1, "sloppy": True},
        {"readQuorum": 1, "writeQuorum": 1},
    ),
    ({"strategy": "leaderless", "conditionalOnly": True}, {"replicas": 1}),
    (
        {"reads": "lease", "changes": "1d", "changeValues": "new"},
        {"reads": "quorum", "changeValues": "old-and-new", "home": "none"},
    ),
]


def new_session(g):
    name = f"s{len(g.steps)}"
    g.call("open_session", name=name)
    return name


def writes(g, table, key, **options):
    """Returns a call of each kind for an item whose value is an empty object."""
    item, ttl = {"table": table, "key": key, **options}, g.random.choice(inputs.TTLS)
    put = {"value": g.value(), "ttl": ttl}
    return [
        {"op": "put", **item, **put},
        {"op": "delete", **item},
        {"op": "change", **item, "steps": ADDITION, "ttl": ttl},
        {"op": "put_many", "table": table, "items": [{"key": key, **put, **options}]},
        {"op": "compare_and_set", **item, **put, "expected": {"json": "{ }"}},
        {"op": "commit", "parts": [{"op": "put", **item, **put}]},
    ]


def reset(g, **item):
    return g.call("put", **item, value={"json": "{}"})


@scenario(1, BOTH)
def retry_writes(g):
    session = new_session(g)
    for key in (BINARY_KEY, TEXT_KEY):
        item = {"table": g.table("ranges", "hashed", "leader"), "key": key}
        for call in writes(g, **item):
            reset(g, **item)
            g.call("with_operation_id", calls=[call, call], session=session)
            g.observe("get", **item)
        g.call("get_many", table=item["table"], keys=[key], level="session", session=session)
    for lifetime_ms in (9_999, 86_400_000):
        g.call("with_operation_id", calls=writes(g, **item)[:3], lifetime_ms=lifetime_ms)
    counter = {"table": g.table("counters"), "key": TEXT_KEY}
    g.call("with_operation_id", calls=[{"op": "increment", **counter}] * 2)
    g.call("get", **counter)


@scenario(1, BOTH)
def conditions_of_each_write(g):
    item = {"table": g.table("ranges", "leader"), "key": g.new_key()}
    stale = reset(g, **item)
    for condition in ({"if_absent": True}, {"if_present": True}, {"if_version": stale}):
        for call in writes(g, **item, **condition):
            if call["op"] != "compare_and_set":
                reset(g, **item)
                g.call(**call)
    fences = []
    for _ in range(2):
        fences.insert(0, {"name": "a:b", "token": g.call("lock", name="a:b", lease_ms=60_000)})
        g.call("unlock", name="a:b")
    for fence in fences:
        for call in writes(g, **item, fenced_by=fence)[:-1]:
            reset(g, **item)
            g.call(**call)
    item["table"] = g.table("siblings")
    for kind in range(4):
        reset(g, **item)
        context = g.call("get", **item)["context"]
        g.observe("put", **item, value=g.value())
        g.call(**writes(g, **item, context=context)[kind])
        g.call("get", **item)


@scenario(2, BOTH)
def compare_and_set(g):
    table = g.table(*ORDERED)
    item = {"table": table, "key": g.key(table)}
    for value in (g.value(), {"bytes": b"1"}, {"json": "1.0"}, {"bytes": b"\xff"}):
        g.call("put", **item, value=value)
        for expected in ({"json": "10e-1"}, value):
            g.call("compare_and_set", **item, expected=expected, value=value, ttl=g.ttl())
        g.observe("get", **item)


@scenario(1, BOTH)
def retry_extended_writes(g):
    item = {"table": g.table(*ORDERED), "key": g.new_key()}
    is_empty = [{"field": "count", "op": "exists", "value": "false"}]
    for call in writes(g, **item, if_fields=is_empty, returning="old"):
        if call["op"] in ("put", "delete", "change") or (call["op"], g.interface) == (
            "compare_and_set",
            "http",
        ):
            reset(g, **item)
            g.call("with_operation_id", calls=[call, call])


@scenario(2, BOTH)
def transaction_with_checks(g):
    table, checked = g.table("ranges"), {"table": g.table("leader"), "key": g.new_key()}
    parts = [
        {"op": "put", "table": table, "key": TEXT_KEY, "value": {"bytes": b"text"}},
        {"op": "put", "table": table, "key": BINARY_KEY, "value": {"bytes": b"\xff"}},
    ]
    for version in [reset(g, **checked) for _ in range(2)]:
        g.call("commit", parts=[*parts, {"op": "check", **checked, "if_version": version}])
        g.call("get_many", table=table, keys=[TEXT_KEY, BINARY_KEY])


@scenario(1, GRPC)
def grpc_conditions(g):
    item, value = {"table": g.table(*ORDERED), "key": g.new_key()}, {"json": '{"n":1}'}
    g.call("put", **item, value=value)
    for option in ("absent", "present", "remove"):
        g.call("update_with_false", **item, option=option)
    for expected in (g.value(), value, value):
        g.call("delete_if_value", **item, expected=expected)


@scenario(1, HTTP)
def conditional_get(g):
    item = {"table": g.table(*ORDERED), "key": g.new_key()}
    old, new = (g.call("put", **item, value=g.value()) for _ in range(2))
    for versions in ([old], [new], [old, new]):
        g.call("conditional_get", **item, match=versions)
        g.call("conditional_get", **item, none_match=versions)


@scenario(1, BOTH)
def read_options(g):
    table = g.table(*INDEXED)
    for index in ("by-n", "by-kind", "by-city"):
        g.call("query_pages", table=table, index=index, limit=g.random.choice([3, 7]))
    g.call("query", table=table, index="by-n", start="false", level="eventual")
    for priority in ("batch", "background", "urgent"):
        get = {"op": "get", "table": table, "key": g.key(table)}
        g.call("with_priority", priority=priority, call=get)
    table = g.table("ranges")
    reset(g, table=table, key=TEXT_KEY)
    within = {"within": TEXT_KEY[0], "sort_prefix": b"a"}
    for bounds in (within, {"prefix": b"\xc3"}, {"start": b"a", "end": b"\xff"}):
        g.call("scan_pages", table=table, limit=7, **bounds)
    g.call("follow_changes", table=table, start="start", partition=2, count=1)


@scenario(1, BOTH)
def table_options(g):
    table = g.table("options")
    for options in ({"replicas": 2}, {"strategy": "single-leader", "syncReplicas": 1}):
        g.call("create", table=table, options=options)
    g.call("create", table=table, options={"home": "nowhere"})
    for options, changes in DEFINITIONS:
        g.call("create", table=table, options=options | {"partitions": 1})
        g.call("list_tables", prefix=g.prefix)
        for each in ({"ttl": "9h", "syncReplicas": 1}, {"partitions": 2}, {}, changes):
            g.call("alter_table", table=table, options=each)
            g.call("table_definition", table=table)
        item = {"table": table, "key": TEXT_KEY}
        g.call("put", **item, value={"json": "1"}, if_absent=options.get("conditionalOnly"))
        g.observe("get", **item)
        g.call("drop_table", table=table)
    g.call("table_definition", table=table)


@scenario(1, BOTH)
def global_index(g):
    for table in (g.table("local"), g.table("hashed")):
        values = [{"json": dumps({"kind": "x", "n": n})} for n in range(5)]
        items = [{"key": (b"g%d" % n, b""), "value": it} for n, it in enumerate(values)]
        g.call("put_many", table=table, items=items)
        g.call("create_global_index", table=table, index="global", fields=["kind", "n"])
        g.call("list_indexes", table=table)
        query = {"table": table, "index": "global", "equal": ['"x"']}
        for start, end in product((None, "1", "3"), (None, "3")):
            g.call("query", **query, start=start, end=end)
        g.call("drop_index", table=table, index="global")


@scenario(1, HTTP)
def lost_writes(g):
    definitions = {
        "losses": {"strategy": "single-leader", "acknowledge": "async"},
        "conflicts": {"strategy": "leaderless", "conflict": "last-writer-wins"},
    }
    session = new_session(g)
    for kind, options in definitions.items():
        table = g.table(kind)
        g.call("create_table", table=table, options=options | {"partitions": 1})
        for key in (BINARY_KEY, TEXT_KEY):
            version = reset(g, table=table, key=key)
            for log in definitions:
                item = {"table": table, "log": log, "key": key, "session": session}
                g.call("list_lost_writes", **item, limit=g.random.choice([1, 1000, 1001]))
                g.call("restore_lost_write", **item, version=version, overwrite=key == TEXT_KEY)
        g.call("list_lost_writes", table=table, log=kind)
        g.call("drop_table", table=table)


@scenario(1, BOTH)
def locks(g):
    names = [(g.prefix + each)[:200] for each in g.random.sample(inputs.LOCK_NAMES, 4)]
    for name in names:
        g.call("lock", name=name, lease_ms=600_000, owner=g.maybe("owner"))
    for after in (None, *names):
        g.call("list_locks", prefix=g.prefix, after=after)
    for name in names:
        g.call("renew_lock", name=name)
        g.call("unlock", name=name)
        g.call("renew_lock", name=name)
    g.call("semaphore_fill", name=names[0], permits=g.random.choice([2, 3]), attempts=4)


@scenario(1, HTTP)
def flags(g):
    for name, percent in ((".", 0), ("..", 0), ("a/../b", 0), ("a/b", 0), ("a", 101)):
        g.call("roll_out_flag", name=name, percent=percent)
    for percent in (0, 12.34, 100):
        for suffix, value in (("", None), ("..value", dumps(inputs.json_value(g.random)))):
            name = f"{g.prefix}{percent}{suffix}"
            g.call("evaluate_flag", name=name)
            g.call("roll_out_flag", name=name, percent=percent, value=value)
            g.call("flag_definition", name=name)
            g.call("evaluate_flag", name=name, target=g.maybe(*inputs.STRINGS, chance=0.6))
    g.call("evaluate_flags", prefix=g.prefix, target="user")
    for flag in g.call("list_flags", prefix=g.prefix):
        g.call("delete_flag", name=flag["name"])
        g.call("flag_definition", name=flag["name"])


@scenario(1, BOTH)
def status(g):
    g.call("list_nodes")


@scenario(1, HTTP)
def monitoring(g):
    endpoints = "health readiness liveness metrics openapi hotSpots clusterHistory slowRequests"
    for endpoint in endpoints.split():
        g.call("monitor", endpoint=endpoint)
    for user in ("reader", None):
        g.connect(user=user)
        g.call("list_users")
        g.call("cluster_overview", table=g.table("hashed", "leader"))
