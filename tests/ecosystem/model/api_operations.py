"""The model of the operations of HTTP and gRPC that not every client has."""

from collections import defaultdict
from dataclasses import dataclass

from . import database
from .database import (
    OPERATIONS,
    GlobalIndex,
    SynchronousIndex,
    UniqueIndex,
    decode,
    operation,
    outcome,
)
from .documents import canonical, fail_if, index_entries, loads, reject_if
from .patterns import AnyOrder, Json, OneOf, Pattern, require

UNIT_MILLIS = {"h": 3_600_000, "d": 86_400_000}
OMITTED = [("home", "none"), ("reads", "quorum"), ("changeValues", "old-and-new")]


@dataclass
class Each(Pattern):
    """A list of any length."""

    element: object

    def match(self, bindings, actual):
        require(isinstance(actual, list), self, actual)
        bindings.match([self.element] * len(actual), actual)


def in_millis(options):
    """Returns table options in the form in which a node reports them."""
    found = {name: value for name, value in options.items() if (name, value) not in OMITTED}
    for name in options.keys() & {"ttl", "changes"}:
        text = found.pop(name)
        found[f"{name}Millis"] = int(text[:-1]) * UNIT_MILLIS[text[-1]]
    return found


def respond(db, op, **arguments):
    return outcome(OPERATIONS[op], db, **arguments)


@operation
def with_priority(db, priority, call):
    is_valid = priority in ("interactive", "batch", "background")
    return respond(db, **call) if is_valid else {"error": "invalid_request"}


@operation
def with_operation_id(db, calls, lifetime_ms=600_000):
    """Sends writes to one key with the same operation ID, and returns the response to each."""
    reject_if(not 10_000 <= lifetime_ms <= 86_400_000)
    first = respond(db, **calls[0])
    return [first if call == calls[0] else {"error": "operation_id_reused"} for call in calls]


def check_value(table, key, expected):
    current = table.current(key)
    is_equal = current and canonical(current.value) == canonical(decode(expected))
    fail_if(
        not is_equal, "value" if current else "missing", current_version=current and current.version
    )


@operation
def compare_and_set(db, table, key, expected, value, fenced_by=None, **options):
    db.table(table).check(key, fenced_by=fenced_by)
    check_value(db.table(table), key, expected)
    return database.put(db, table, key, value, **options)


@operation
def delete_if_value(db, table, key, expected):
    check_value(db.table(table), key, expected)
    return database.delete(db, table, key)


@operation
def update_with_false(db, table, key, option):
    """Removes a field, but with `false` in a member of a `oneof` that only `true` can select."""
    reject_if(True)


@operation
def conditional_get(db, table, key, match=None, none_match=()):
    version = db.table(table).current(key).version
    reject_if(match and version not in match, "condition_not_met")
    return "not modified" if version in none_match else database.get(db, table, key)


@operation
def commit(db, parts):
    """Sends one transaction, which starts with a put. At most one of its checks may fail.

    A `scan` or `query` lists the positions of its results in `if_only`.
    """
    deletes = []
    for item, part in enumerate(parts):
        arguments = {name: part[name] for name in part.keys() - {"op", "if_only", "all"}}
        if part["op"] == "delete_range":
            rows = database.scan(db, **arguments).rows
            deletes += [{"op": "delete", "table": part["table"], "key": it["key"]} for it in rows]
        elif "if_only" in part:
            rows = OPERATIONS[part["op"]](db, **arguments)
            listed = [parts[position]["key"] for position in part["if_only"]]
            found = [row["key"] for row in rows.rows[: rows.limit]]
            reject_if(found != listed, "condition_not_met", item=item)
        else:
            condition = {name: part[name] for name in part if name.startswith("if_")}
            checked = outcome(db.table(part["table"]).check, part["key"], **condition)
            reject_if("error" in checked, "condition_not_met", item=item)
    writes = [part for part in parts if part["op"] in ("put", "delete", "change")]
    database.transaction(db, deletes + writes)
    return db.table(parts[0]["table"]).current(parts[0]["key"]).version


@operation
def create(db, table, options):
    """Creates a table, unless it needs more than one node."""
    reject_if("syncReplicas" in options or options.get("replicas", 1) > 1)
    reject_if(options.get("home", "none") != "none")  # The node has no site.
    database.create_table(db, table, options)


@operation
def table_definition(db, table):
    defaults = {"name": table, "strategy": "consensus", "partitionBy": "hash", "replicas": 1}
    return defaults | in_millis(db.table(table).options)


@operation
def list_tables(db, prefix):
    return AnyOrder([table_definition(db, name) for name in db.tables if name.startswith(prefix)])


@operation
def create_global_index(db, table, index, fields, exist_ok=False):
    reject_if("changes" not in db.table(table).options)
    database.create_index(db, table, index, GlobalIndex(fields), exist_ok)


@operation
def create_synchronous_index(db, table, index, fields, unique=False, exist_ok=False, wait=True):
    """Creating an identical index again succeeds, even without `exist_ok`."""
    reject_if(not db.table(table).has_transactions)
    kind = UniqueIndex if unique else SynchronousIndex
    database.create_index(db, table, index, kind(fields), exist_ok=True)
    if wait:
        await_index(db, table, index)


@operation
def await_index(db, table, index):
    """The driver reports a build that has found duplicates as `index_conflicts`."""
    reject_if(index_duplicates(db, table, index).elements, "index_conflicts")


@operation
def index_duplicates(db, table, index):
    table, owners = db.table(table), defaultdict(list)
    reject_if(index not in table.indexes, "no_such_index")
    fields = table.indexes[index]
    for key, [sibling] in table.items.items() if isinstance(fields, UniqueIndex) else ():
        for entry in index_entries(sibling.value, fields):
            owners[entry].append(key)
    return AnyOrder(
        [
            {"values": [Json(value) for _, value in entry], "keys": AnyOrder(keys)}
            for entry, keys in owners.items()
            if len(keys) > 1
        ]
    )


@operation
def list_indexes(db, table):
    return [
        {"name": name, "fields": it, "scope": "global" if isinstance(it, GlobalIndex) else "local"}
        | (
            {"synchronous": True, "unique": isinstance(it, UniqueIndex)}
            if isinstance(it, SynchronousIndex)
            else {}
        )
        for name, it in db.table(table).indexes.items()
    ]


@operation
def list_lost_writes(db, table, log, key=None, limit=100):
    """One node loses no writes."""
    reject_if(db.table(table).is_ordered != (log == "losses") or not 1 <= limit <= 1000)
    return {"writes" if log == "losses" else "values": [], "missing": [], "hasMore": False}


@operation
def restore_lost_write(db, table, log, key, version, overwrite=False):
    list_lost_writes(db, table, log)
    reject_if(True, "not_found")


@operation
def renew_lock(db, name):
    reject_if(name not in db.holders, "claim_gone")
    return db.holders[name]["token"]


@operation
def list_locks(db, prefix, after=""):
    names = sorted(name for name in db.holders if name.startswith(prefix) and name > after)
    return [[name, database.lock_holders(db, name)] for name in names]


@operation
def roll_out_flag(db, name, percent, value=None):
    """Creates a flag, and waits until the node evaluates it."""
    reject_if(not name[0].isalpha() or "/" in name or not 0 <= percent <= 100)
    db.flags[name] = percent, value


@operation
def flag_definition(db, name):
    reject_if(name not in db.flags, "no_such_flag")
    percent, value = db.flags[name]
    return {"name": name, "percent": percent, "value": value and Json(loads(value))}


@operation
def list_flags(db, prefix):
    return [flag_definition(db, name) for name in sorted(db.flags) if name.startswith(prefix)]


@operation
def evaluate_flag(db, name, target=None):
    reject_if(name not in db.flags, "FLAG_NOT_FOUND")
    percent, value = db.flags[name]
    if percent == 100:
        return {"key": name, "variant": "on", "value": Json(loads(value or "true"))}
    if percent == 0:
        return {"key": name, "variant": "off", "value": None if value else Json(False)}
    reject_if(not target, "TARGETING_KEY_MISSING")
    return {"key": name, "variant": OneOf(("on", "off"))}


@operation
def evaluate_flags(db, prefix, target):
    return [evaluate_flag(db, each["name"], target) for each in list_flags(db, prefix)]


@operation
def list_nodes(db):
    return [{"node": "n1", "mode": "serving", "membership": "active"}]


@operation
def list_users(db):
    reject_if(db.user == "reader", "forbidden")
    return [{"user": "app", "admin": ["*"]}, {"user": "reader", "read": ["*"], "admin": []}]


@operation
def cluster_overview(db, table):
    partitions = [{"replicas": [{"node": "n1"}]}] * db.table(table).options["partitions"]
    tables = [{"name": table, "partitionList": partitions}]
    return {"user": db.user or "app", "nodes": [{"node": "n1"}], "tables": tables}


@operation
def monitor(db, endpoint):
    """Returns the parts of a response that do not depend on timing. For metrics, their types."""
    return {
        "health": {"mode": "serving"},
        "readiness": {"mode": "serving"},
        "liveness": {"live": True},
        "metrics": {"gamut_node_uptime_seconds": "gauge"},
        "openapi": {"paths": {"/openapi.json": {"get": {"operationId": "openapi"}}}},
        "hotSpots": dict.fromkeys(["tables", "partitions", "keys", "advice"], Each({})),
        "clusterHistory": {"intervalMillis": 30_000, "nodes": Each({"node": "n1"})},
        "slowRequests": {"requests": Each({"node": "n1"})},
    }[endpoint]


@operation
def alter_table(db, table, options):
    """Changes all options or none."""
    reject_if(not options or options.keys() & {"syncReplicas", "partitions", "strategy"})
    db.table(table).options = db.table(table).options | options


@operation
def delete_flag(db, name):
    del db.flags[name]


@operation
def semaphore_fill(db, name, permits, attempts):
    reject_if(permits < 1)
    return [attempt < permits for attempt in range(attempts)]
