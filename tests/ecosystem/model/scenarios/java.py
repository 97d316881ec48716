"""Features and overloads that only the Java client has."""

from contextlib import contextmanager

from .. import inputs, java_operations, typed_operations  # noqa: F401 (they register operations)
from ..documents import dumps
from ..generator import ORDERED, TABLES, WITH_VALUES, scenario

JAVA = ("java",)


@contextmanager
def new_table(g, options):
    table = g.table(f"t{len(g.steps)}")
    g.call("create_table", table=table, options=options)
    yield table
    g.observe("scan", table=table)
    g.call("drop_table", table=table)


def text_key(g):
    return g.random.choice(inputs.TEXT_KEYS).encode(), b""


@scenario(16, JAVA)
def string_overloads(g):
    table = g.table("ranges")
    item = {"table": table, "key": text_key(g)}
    for value in ({"bytes": g.random.choice(inputs.STRINGS).encode()}, {"json": "{}"}):
        g.call("put", **item, value=value, ttl=g.ttl())
        g.call("get", **item)
    g.call("change", **item, steps=inputs.change_steps(g.random))
    g.call("delete", **item)
    put = {"op": "put", **item, "value": g.value(), "if_absent": True}
    g.call("transaction", steps=[put, {"op": "get", **item}])
    start, end = sorted([item["key"][0], b"c"])
    for bounds in ({"start": start}, {"start": start, "end": end}, {"prefix": start}, {}):
        g.call("scan", table=table, **bounds)
    g.call("range_explain", table=table, start=end)


@scenario(1, JAVA)
def partly_failing_batch(g):
    table = g.table("ranges")
    fences = []
    for _ in range(2):
        fences.append({"name": "batch", "token": g.call("lock", name="batch", complete=True)})
        g.call("unlock", name="batch")
    items = [{"key": (key, b""), "value": g.value()} for key in (b"a", b"z")]
    g.call("put", table=table, **items[0], fenced_by=fences[1])
    g.call("put_many", table=table, items=items, fenced_by=fences[0])


@scenario(8, JAVA)
def options_of_items(g):
    table = g.table(*ORDERED, "latest", "latest")
    item, value = {"table": table, "key": g.key(table)}, g.value()
    g.call("item_put", **item, value=value, quorum=g.maybe(1, 2))
    g.call("item_put", **item, value=g.value(), if_value=g.maybe(g.value()) or value)
    g.call("item_get", **item, quorum=g.random.choice([1, 2]))
    g.call("item_receipts", **item, value=value, level="linearizable")


def elements(g):
    return sorted(g.random.sample(["", "a", "b", "c", '"', "\u00e9"], g.random.randrange(3)))


def use_document(g, **item):
    merging = g.maybe(True, chance=0.6)
    calls = [
        ("put", {"value": {"json": dumps(elements(g))}, "ttl": g.ttl()}),
        ("put", {"value": {"json": dumps(elements(g))}, "ttl": g.ttl()}),
        ("document_get", {"merging": merging}),
        ("document_put", {"elements": elements(g)}),
        ("document_put_if_absent", {"elements": elements(g)}),
        ("document_update", {"elements": elements(g), "merging": merging}),
        ("document_update", {"elements": elements(g), "merging": merging, "initial": ["i"]}),
        ("document_merge", {}),
        ("document_delete", {}),
        ("document_reject", {}),
    ]
    for op, arguments in g.random.sample(calls, len(calls)):
        g.call(op, **item, **arguments)
        g.observe("get", **item)


def write_after_read(g, is_concurrent, **item):
    for op, arguments in (
        ("document_put_seen", {"elements": elements(g), "merging": g.maybe(True, chance=0.5)}),
        ("document_replace", {"elements": elements(g)}),
        ("document_delete_seen", {}),
    ):
        g.call("document_read", **item, name="read", merging=True)
        if is_concurrent:
            g.observe("put", **item, value={"json": '["concurrent"]'}, ttl=g.ttl())
        g.call(op, **item, name="read", **arguments)
        g.observe("get", **item)


@scenario(1, JAVA)
def documents(g):
    for kind in WITH_VALUES:
        with new_table(g, TABLES[kind]) as table:
            keys = g.random.sample([g.key(table), text_key(g)], 2)
            for key, is_concurrent in zip(keys, (False, True), strict=True):
                use_document(g, table=table, key=key)
                write_after_read(g, is_concurrent, table=table, key=key)
                g.call("document_scan", table=table, prefix=g.maybe("a") or "", merging=True)


@scenario(1, JAVA)
def sets_and_maps(g):
    add_wins = TABLES["siblings"] | {"conflict": "add-wins"}
    for options in (add_wins, TABLES["siblings"], TABLES[g.random.choice(WITH_VALUES)]):
        with new_table(g, options) as table:
            members, entries = (
                {"table": table, "name": name} for name in g.random.sample(inputs.TEXT_KEYS, 2)
            )
            for ttl in (None, g.random.choice(inputs.TTLS)):
                added, removed = (g.random.choices(inputs.STRINGS, k=8) for _ in range(2))
                g.call("set_add", **members, elements=added, ttl=ttl)
                g.call("set_remove", **members, elements=removed)
                g.call("set_read", **members, elements=added)
                for entry, text in zip(added, removed, strict=True):
                    g.call("map_put", **entries, entry=entry, text=text)
                g.call("map_remove", **entries, entry=added[0])
                g.call("map_read", **entries, entry=g.random.choice(added[:2]))


@scenario(4, JAVA)
def counters(g):
    item = {"table": g.table(*ORDERED, "counters", "counters"), "key": (b"counter", b"")}
    for amount in g.random.sample([*inputs.AMOUNTS, str(2**62)], 3):
        g.call("counter_get", **item)
        g.call("counter_add", **item, amount=amount)
    g.call("delete", **item)


@scenario(2, JAVA)
def snapshot(g):
    ordered = [g.table(kind) for kind in ORDERED]
    tables = [*ordered, g.table("latest", "siblings")]
    g.call("snapshot_open", name="s", tables=tables)
    for table in ordered:
        g.observe("put", table=table, key=g.key(table), value=g.value())
        g.call("delete", table=table, key=g.key(table))
        if start := g.call("snapshot_position", name="s", table=table):
            g.call("read_changes", table=table, start=start)
    for table in (*tables, g.table("counters")):
        key, _ = g.key(table)
        for bounds in ({}, {"within": key}, {"prefix": key[:1]}, {"start": key}, {"end": key}):
            g.call("snapshot_read", name="s", table=table, **bounds)
    g.call("snapshot_close", name="s")
    g.call("snapshot_read", name="s", table=tables[0])


@scenario(1, JAVA)
def coordination(g):
    name = g.random.choice(inputs.LOCK_NAMES)
    for permits in range(4):
        g.call("semaphore_fill", name=name, permits=permits, attempts=4)
    g.call("lock", name=name, lease_ms=3000, wait_ms=30_000)
    g.call("lock_revoke", name=name)
    g.call("election_run", name=name, owner="candidate", lease_ms=g.random.choice([60_000, 90_500]))


@scenario(1, JAVA)
def alter_table(g):
    with new_table(g, {"partitions": 1, "changes": "1d"}) as table:
        changes = {"ttl": "3h", "defaultLevel": "session", "whenOverloaded": "level=eventual"}
        for n, (option, value) in enumerate(changes.items()):
            g.call("table_alter", table=table, option=option, value=value)
            g.call("table_describe", table=table)
            g.call("put", table=table, key=g.key(table), value={"json": dumps({"n": n})})
        start = g.call("table_convert", table=table, partitions=2)
        g.call("table_describe", table=table)
        for n in (-1, -2):
            g.call("put", table=table, key=(b"%d" % n, b""), value={"json": dumps({"n": n})})
        g.call("read_changes", table=table, start=start)
        for limit, fields in enumerate((["n"], ["n"], ["other"]), 1):
            g.call("table_open_index", table=table, index="by-n", fields=fields)
            g.call("range_query", table=table, index="by-n", limit=limit, level="linearizable")


@scenario(1, JAVA)
def privileges(g):
    table = g.table()
    for op in ("user_grant", "user_revoke") if g.is_secure else ():
        g.call(op, user="reader", table=table)
        g.connect(user="reader")
        g.call("put", table=table, key=g.key(table), value=g.value())
        g.connect()


@scenario(1, JAVA)
def flags(g):
    name = g.prefix + "flag"
    for value in (None, None, dumps(inputs.document(g.random)), dumps(inputs.scalar(g.random))):
        g.call("flag_set", name=name, is_on=g.random.random() < 0.7, value=value)
        g.call("flag_get", name=name)
    g.call("flag_remove", name=name)
    g.call("flag_get", name=name)


@scenario(1, JAVA)
def diagnostics(g):
    table = g.table("leader")
    item = {"table": table, "key": g.key(table), "value": g.value()}
    for deadline_ms in (100_000, 100_001, 200_000):
        g.call("client_limited_put", **item, longest_ms=100_000, deadline_ms=deadline_ms)
    g.call("client_trace", **item)
    g.call("client_loop", table=table)
    g.call("client_lose_responses", table=table)
    g.call("client_interrupt_range_delete", table=table, key=(b"interrupted", b""))
    g.call("client_simulate", table=table, key=g.key(table))


@scenario(1, JAVA)
def embedded_clusters(g):
    item = {"key": g.key(g.table()), "value": g.value()}
    g.call("embedded_connect", **item)
    g.call("embedded_reopen", name=g.table("data"), **item)
    g.call("embedded_sites", **item)
