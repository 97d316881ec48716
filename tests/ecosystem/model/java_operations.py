"""The model of the other operations that only the Java client has."""

from dataclasses import dataclass, replace

from . import database
from .database import Database, decode, operation, value_pattern
from .documents import canonical, fail_if, loads, reject_if
from .patterns import AnyOrder, Json, Pattern, Rows, Time, require

TTL_MS_MAX = 3650 * 86_400_000
# A value that was read can be written again, even with the longest TTL that Redis can set.
STORED_TTL_MS_MAX = 2**63 - 1 - 2**49


@dataclass
class Containing(Pattern):
    text: str

    def match(self, bindings, actual):
        require(self.text in actual, self, actual)


def check_quorum(table, quorum):
    reject_if(quorum and (table.is_ordered or quorum > 1))


@operation
def item_get(db, table, key, quorum):
    check_quorum(db.table(table), quorum)
    return database.get(db, table, key)


@operation
def item_put(db, table, key, value, quorum=0, if_value=None):
    check_quorum(db.table(table), quorum)
    current = db.table(table).current(key)
    fails = if_value and not (current and canonical(current.value) == canonical(decode(if_value)))
    fail_if(fails, "value" if current else "missing", current_version=current and current.version)
    return database.put(db, table, key, value)


def ttl_option(ttl_ms, ttl_ms_max):
    """Converts the TTL of a value or a change, where 0 selects the default and -1 none."""
    reject_if(not -1 <= ttl_ms <= ttl_ms_max)
    return "never" if ttl_ms == -1 else ttl_ms


@operation
def item_put_expiring(db, ttl_ms, **item):
    return database.put(db, **item, ttl=ttl_option(ttl_ms, STORED_TTL_MS_MAX))


@operation
def item_change_expiring(db, ttl_ms, **item):
    return database.change(db, **item, initial="{}", ttl=ttl_option(ttl_ms, TTL_MS_MAX))


@operation
def item_receipts(db, table, key, value, level):
    """Returns the version in the receipt of a put, and the level in that of a get."""
    return {"version": database.put(db, table, key, value), "level": level}


@operation
def range_query(db, limit, **options):
    """Requires distinct index entries."""
    return Rows(database.query(db, **options).groups[:limit])


@operation
def range_explain(db, table, start):
    table = db.table(table)
    count = len(table.options["splitAt"]) + 1
    return Containing(f"reads {count - table.partition((start, b''))} of {count} partitions")


@operation
def snapshot_open(db, name, tables):
    snapshot = db.snapshots[name] = Database()
    for each in tables:
        table = db.table(each)
        snapshot.tables[each] = replace(table, items=dict(table.items), events=list(table.events))
    return {"time": Time(), "strategies": [table.strategy for table in snapshot.tables.values()]}


@operation
def snapshot_read(db, name, table, **options):
    reject_if(name not in db.snapshots, "unavailable")
    reject_if(table not in db.snapshots[name].tables)
    return database.scan(db.snapshots[name], table, **options)


@operation
def snapshot_position(db, name, table):
    reject_if("changes" not in db.table(table).options)
    return db.table(table).position(len(db.snapshots[name].table(table).events))


@operation
def snapshot_close(db, name):
    del db.snapshots[name]


@operation
def lock_revoke(db, name):
    """Forcibly releases a lock twice, and runs a task under it that waits for the notification."""
    database.unlock(db, name)
    return {"released": [True, False], "finished": False, "is_held": False}


@operation
def election_run(db, name, owner, lease_ms):
    """Returns the leader during and after the task."""
    token = database.lock(db, name, lease_ms)
    database.unlock(db, name)
    return [{"token": token, "owner": owner, "lease_ms": lease_ms}, None]


@operation
def table_open_index(db, table, index, fields, is_global=False):
    reject_if(db.table(table).indexes.setdefault(index, fields) != fields, "index_exists")
    return "global" if is_global else "local"


@operation
def table_define(db, table, options, nodes=1):
    """Returns the options with their defaults for a cluster size, without creating the table."""
    strategy, points = options.get("strategy", "consensus"), options.get("splitAt", [])
    replicas = options.get("replicas", 1 if strategy == "local" else min(3, nodes))
    result = {"strategy": strategy, "replicas": replicas, "partitionBy": "hash", "splitAt": points}
    result["partitions"] = len(points) + 1 if points else 8
    if strategy in ("leaderless", "multi-leader"):
        majority = replicas // 2 + 1
        result |= {"readQuorum": majority, "writeQuorum": majority, "conflict": "siblings"}
    if strategy == "leaderless":
        result |= {"sloppy": False, "conditionalOnly": False}
    if strategy == "single-leader":
        result |= {"acknowledge": "semi-sync", "whenTooFew": "refuse"}
    result |= options
    for name in options.keys() & {"ttl", "changes"}:
        result[f"{name}Millis"] = int(result.pop(name).removesuffix("h")) * 3_600_000
    return result


@operation
def table_options(db, table):
    return table_define(db, table, db.table(table).options)


@operation
def table_describe(db, table):
    return {name: str(each) for name, each in db.table(table).options.items()}


@operation
def table_alter(db, table, option, value):
    db.table(table).options = db.table(table).options | {option: value}


@operation
def table_convert(db, table, partitions):
    """Returns the position at which a reader of an old partition has to continue."""
    table_alter(db, table, "partitions", partitions)
    return db.table(table).position(len(db.table(table).events))


@operation
def user_grant(db, user, table):
    db.grants.add((user, table))


@operation
def user_revoke(db, user, table):
    db.grants.remove((user, table))


@operation
def flag_set(db, name, is_on, value=None):
    """Returns the names that a listener has received."""
    before, db.flags[name] = db.flags.get(name), (is_on, value)
    return [] if before == db.flags[name] else [name]


@operation
def flag_roll_out(db, name, percent):
    """Returns the stored flag, and the rounded fraction of 5,000 keys for which it is on."""
    share = loads(percent) * 100
    reject_if(share % 1 or share > 10_000)
    db.flags[name] = share == 10_000, None
    return {"share": int(share), "time": Time(), "tenths": round(share / 1000)}


@operation
def flag_remove(db, name):
    db.flags.pop(name, None)


@operation
def flag_get(db, name):
    is_on, text = db.flags.get(name, (False, None))
    value = text and Json(loads(text))
    return {"is_on": is_on, "value": value, "served": value if is_on else None}


@operation
def client_limited_put(db, longest_ms, deadline_ms, **item):
    reject_if(deadline_ms > longest_ms, "limit_exceeded")
    return database.put(db, **item)


@operation
def client_trace(db, table, key, value):
    """Deletes a key in a transaction whose first attempt conflicts with an asynchronous put."""
    database.put(db, table, key, value)
    database.delete(db, table, key)
    events = ["transaction", "call", "carried", "sent", "served", "retried", "ended"]
    return {"attempts": 2, "events": AnyOrder(events)}


@operation
def client_loop(db, table):
    return {"table": table, "batch": "GET_ALL", "calls": 30}


@operation
def client_lose_responses(db, table):
    """Retries a put and an increment without receiving a response, and closes the client."""
    for key in (b"put", b"add"):
        database.put(db, table, (key, b""), {"json": "1"})
    return [{"error": "unknown_outcome"}] * 2


@operation
def client_interrupt_range_delete(db, table, key):
    """Writes an item, loses the response when a range delete removes it, and resumes the delete.

    Returns the number of items that each of the two calls is known to have deleted.
    """
    database.put(db, table, key, {"bytes": b""})
    database.delete(db, table, key)
    return [0, 0]


@operation
def client_simulate(db, table, key):
    """Reads through the kind of client that the simulator uses."""
    return database.get(db, table, key)


@operation
def embedded_connect(db, key, value):
    """Reads an item while its node is stopped, and then through each kind of connection."""
    return [{"error": "unavailable"}, *[{"ok": value_pattern(decode(value))}] * 4]


@operation
def embedded_reopen(db, name, key, value):
    return {"value": value_pattern(decode(value)), "http_ports": 1}


@operation
def embedded_sites(db, key, value):
    """Moves and rebuilds a replica, and writes in the partitioned sites a and b, in that order."""
    item = value_pattern(decode(value))
    return {"nodes": 3, "moved": item, "rebuilt": item, "lost": "a"}
