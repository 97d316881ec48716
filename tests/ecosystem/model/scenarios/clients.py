"""Connections, sessions, tables and locks."""

from .. import inputs
from ..generator import scenario


@scenario(8)
def open_session(g):
    name = f"s{len(g.steps)}"
    g.call("open_session", name=name, resume=g.maybe(*g.sessions, chance=0.5))
    g.sessions.append(name)


@scenario()
def reconnect(g):
    table = g.table()
    item = {"table": table, "key": g.key(table)}
    if g.interface == "cli":  # The observer would execute a call with a binary key.
        item["key"] = b"a", b""
    else:
        g.call("lock", name="closed", lease_ms=600_000)
    g.connect(is_reachable=False, timeout_ms=200)
    g.call("get", **item)
    if g.is_secure:
        g.connect(user="reader")
        g.call("put", **item, value=g.value())
        g.call("get", **item)
    g.connect(attempt_timeout_ms=20_000)
    g.observe("lock_holders", name="closed")


@scenario(2)
def create_existing_table(g):
    table = g.table()
    for exist_ok in (False, True):
        g.call("create_table", table=table, options=g.db.tables[table].options, exist_ok=exist_ok)
    g.call("create_index", table=g.table("ranges"), index="by-n", fields=["other"])


def fenced_write(g, table, key, fence):
    arguments = {
        "put": {"key": key, "value": g.value()},
        "delete": {"key": key},
        "change": {"key": key, "steps": inputs.change_steps(g.random), "initial": "{}"},
        "put_many": {"items": [{"key": key, "value": g.value()}]},
    }
    op = g.random.choice(list(arguments))
    g.call(op, table=table, fenced_by=fence, **arguments[op])


@scenario(6)
def lock(g):
    name = g.random.choice(inputs.LOCK_NAMES)
    table = g.table("ranges", "leader", "local")
    key, fences = g.key(table), []
    g.call("lock", name=name, lease_ms=100)
    for _ in range(2):
        owner = g.maybe("worker 1", "\u00e9", chance=0.6)
        options = {"lease_ms": g.maybe(60_000, 90_500, chance=0.8), "wait_ms": g.maybe(0, 5000)}
        token = g.call("lock", name=name, owner=owner, complete=True, **options)
        fences.insert(0, {"name": name, "token": token})
        g.observe("lock_holders", name=name)
        for fence in fences:
            fenced_write(g, table, key, fence)
        g.call("unlock", name=name)
        g.call("lock_holders", name=name)
    g.observe("lock", name=name, lease_ms=60_000)
    g.call("lock", name=name, wait_ms=g.random.choice([0, 30]))
    g.observe("unlock", name=name)


@scenario()
def lock_names_that_resemble_paths(g):
    for name in (".", "..", "a/../b", "a/./b", "a//b", "/"):
        g.call("lock", name=name, lease_ms=60_000, complete=True)
        g.observe("list_locks", prefix=name)
        g.call("unlock", name=name)
        g.observe("lock_holders", name=name)
