"""Synchronous and unique indexes."""

from .. import api_operations  # noqa: F401 (it registers operations)
from ..documents import dumps
from ..generator import HTTP_CLIENTS, scenario

KEYS = [(b"a", b""), (b"b", b"'/%"), (b"\xff", b"\xfe"), (b"c d", b""), (b"e", b"")]


def user(email, **fields):
    return {"json": dumps({"email": email, **fields})}


def create(g, name):
    table = g.table(name)
    leader = {"strategy": "single-leader", "acknowledge": "sync", "partitions": 1}
    g.call("create_table", table=table, options=g.random.choice([{"partitions": 2}, leader]))
    return table


@scenario()
def duplicates_on_every_path(g):
    table = create(g, "unique")
    index = {"table": table, "index": "by-email"}
    g.call("create_synchronous_index", **index, fields=["email"], unique=True)
    g.call("list_indexes", table=table)
    for n, key in enumerate(KEYS[:3]):
        email, other = f"user{n}", {"table": table, "key": KEYS[3]}
        for _ in range(2):
            g.call("put", table=table, key=key, value=user(email))
        change = {
            "steps": [{"op": "set", "field": "email", "value": dumps(email)}],
            "initial": "{}",
        }
        g.call("put", **other, value=user(email))
        g.call("change", **other, **change)
        items = [{"key": KEYS[3], "value": user(email)}, {"key": KEYS[4], "value": user(n)}]
        g.call("put_many", table=table, items=items)
        for write in ({"op": "put", "value": user(["free", email])}, {"op": "change", **change}):
            g.call("transaction", steps=[{"op": "get", **other}] * (n % 2) + [write | other])
        g.call("query", **index, equal=[dumps(email)])
    for emails in (("user1", "user0"), ("new", "new")):
        steps = [
            {"op": "put", "table": table, "key": key, "value": user(email)}
            for key, email in zip(KEYS[:2], emails, strict=True)
        ]
        g.call("transaction", steps=steps)
    g.call("delete", table=table, key=KEYS[0])
    g.call("put", table=table, key=KEYS[3], value=user("user1"))
    g.call("query", **index, equal=['"user1"'])
    g.call("drop_index", **index)
    g.call("put", table=table, key=KEYS[0], value=user("user1"))
    g.call("drop_table", table=table)


@scenario()
def build_with_conflicts(g):
    table = create(g, "conflicts")
    items = [{"key": key, "value": user("ann", n=i // 2)} for i, key in enumerate(KEYS)]
    g.observe("put_many", table=table, items=items)
    plain, unique = ({"table": table, "index": name} for name in ("plain", "unique"))
    g.call("create_synchronous_index", **plain, fields=["email"], wait=False)
    g.call("await_index", **plain)
    g.call("create_synchronous_index", **plain, fields=["email"], exist_ok=True)
    g.call("query", **plain, equal=['"ann"'])
    g.call("create_synchronous_index", **unique, fields=["email", "n"], unique=True)
    for key in KEYS[0], KEYS[2]:
        g.call("await_index", **unique)
        g.call("index_duplicates", **unique)
        g.call("put", table=table, key=(b"new", b""), value=user("ann", n=2))
        g.call("delete", table=table, key=key)
    g.call("await_index", **unique)
    g.call("index_duplicates", **unique)
    g.call("create_synchronous_index", **unique, fields=["email", "n"], unique=True, exist_ok=True)
    g.call("list_indexes", table=table)
    g.call("query", **unique, equal=['"ann"'], start="1")
    g.call("index_duplicates", table=table, index="missing")
    g.call("drop_table", table=table)
    g.call("create_synchronous_index", table=g.table("latest"), index="unique", fields=["n"])


@scenario(1, HTTP_CLIENTS)
def existing_synchronous_index(g):
    index = {"table": create(g, "existing"), "index": "by-email", "fields": ["email"]}
    unique, exist_ok = {"unique": True}, {"exist_ok": True}
    for options in ({}, {}, unique, exist_ok, {**exist_ok, **unique}):
        g.call("create_synchronous_index", **index, **options)
    g.call("create_index", **index, exist_ok=True)
    g.call("drop_table", table=index["table"])
