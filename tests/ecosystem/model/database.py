"""The model of a one-node cluster. Each operation returns the pattern of its result."""

from bisect import bisect_right
from collections import defaultdict
from dataclasses import dataclass, field, replace
from decimal import Decimal

from . import documents, filters
from .documents import Rejected, dumps, fail_if, index_entries, index_value, loads, reject_if
from .patterns import AnyOrder, FencingToken, Json, OneOf, Pages, Rows, Symbol, Time

KEY_SIZE_MAX = 4096
RETURNED_SIZE_MAX = 65_536
TRANSACTION_KEYS_MAX = 500
LEVELS = ["linearizable", "causal", "session", "bounded", "eventual", "atomic", "regular"]
OPERATIONS = {}


def operation(function):
    assert function.__name__ not in OPERATIONS, function
    OPERATIONS[function.__name__] = function
    return function


def outcome(function, *arguments, **options):
    try:
        return {"ok": function(*arguments, **options)}
    except Rejected as error:
        return error.response


def decode(value):
    return loads(value["json"]) if "json" in value else value["bytes"]


def value_pattern(value):
    return {"bytes": value} if isinstance(value, bytes) else {"json": Json(value)}


def check_key(key):
    # Released interfaces use both codes for an empty key, and applications may match on them.
    reject_if(not key[0], OneOf(("invalid_request", "limit_exceeded")))
    reject_if(len(key[0] + key[1]) > KEY_SIZE_MAX, "limit_exceeded")


class GlobalIndex(list):
    """The fields of a global index."""


class SynchronousIndex(GlobalIndex):
    pass


class UniqueIndex(SynchronousIndex):
    pass


@dataclass(eq=False)
class Sibling:
    value: object
    expires: Time | None
    version: Symbol = field(default_factory=lambda: Symbol("version"))


@dataclass
class Table:
    options: dict
    items: dict = field(default_factory=dict)
    indexes: dict = field(default_factory=dict)
    events: list = field(default_factory=list)
    fences: dict = field(default_factory=dict)
    contexts: dict = field(default_factory=dict)
    records: dict = field(default_factory=dict)
    positions: dict = field(default_factory=lambda: {"start": 0})

    @property
    def strategy(self):
        return self.options.get("strategy", "consensus")

    @property
    def is_ordered(self):
        return self.strategy != "leaderless"

    @property
    def has_transactions(self):
        return self.strategy in ("consensus", "single-leader")

    @property
    def conflict(self):
        return None if self.is_ordered else self.options.get("conflict", "siblings")

    def partition(self, key):
        """Returns the partition of a key, unless the table has several hash partitions."""
        assert "splitAt" in self.options or self.options["partitions"] == 1
        return bisect_right([each.encode() for each in self.options.get("splitAt", [])], key[0])

    def current(self, key):
        check_key(key)
        return self.items.get(key, [None])[0]

    def item(self, key, project=lambda value: value):
        if not self.current(key):
            return None
        siblings = [
            {"value": value_pattern(project(each.value)), "expires": each.expires}
            | ({} if self.conflict == "counter" else {"version": each.version})
            for each in self.items[key]
        ]
        return {"key": key, "siblings": AnyOrder(siblings) if siblings[1:] else siblings}

    def expiry(self, ttl):
        ttl = ttl or int(self.options.get("ttl", "0h").removesuffix("h")) * 3_600_000
        return None if ttl in (0, "never") else Time(ttl)

    def position(self, offset):
        symbol = Symbol("position")
        self.positions[symbol] = offset
        return symbol

    def check_level(self, level):
        name = (level or "eventual").split("=")[0].split("<")[0]
        reject_if(name not in LEVELS)
        reject_if(self.is_ordered and name in ("atomic", "regular"), "level_not_offered")

    def check(
        self,
        key,
        if_absent=False,
        if_present=False,
        if_version=None,
        fenced_by=None,
        if_fields=None,
    ):
        current, matches = self.current(key), filters.predicate(if_fields)
        reject_if(if_fields and not self.is_ordered)
        reject_if(if_absent and (if_present or if_version))
        if fenced_by:
            reject_if(not self.is_ordered)
            slot = self.partition(key), fenced_by["name"]
            reject_if(self.fences.get(slot, 0) > fenced_by["token"].rank, "fenced")
            self.fences[slot] = fenced_by["token"].rank
        version = current and current.version
        fail_if(not current and (if_present or if_version), "missing", current_version=None)
        fail_if(current and if_absent, "exists", current_version=version)
        fail_if(if_version not in (None, version), "version", current_version=version)
        fail_if(if_fields and not (current and matches(current.value)), "fields")

    def check_unique(self, written):
        """Rejects simultaneous writes if they add a duplicate to a unique index."""
        for index, fields in self.indexes.items():
            if not isinstance(fields, UniqueIndex):
                continue
            before = {key: index_entries(it.value, fields) for key, [it] in self.items.items()}
            after = before | {
                k: index_entries(it and it.value, fields) for k, it in written.items()
            }
            owners = tuple(
                [part.hex() for part in other]
                for key in written
                for other in after
                if other != key and after[other] & (after[key] - before.get(key, set()))
            )
            reject_if(owners, "duplicate_value", index=index, existing_key=OneOf(owners))

    def write(self, key, sibling, returning, kept=()):
        """Stores like `store`. Returns the version and, if requested, the old or new item."""
        self.check_unique({key: sibling})
        if not returning:
            return {"version": self.store(key, sibling, kept)}
        reject_if(not self.is_ordered)
        if returned := self.current(key) if returning == "old" else sibling:
            data = returned.value
            size = len(data if isinstance(data, bytes) else dumps(data).encode())
            reject_if(size > RETURNED_SIZE_MAX, "limit_exceeded")
        old, version = self.item(key), self.store(key, sibling)
        return {"version": version, "item": old if returning == "old" else self.item(key)}

    def select(self, groups, descending=False, where=None, select=None, limit=None):
        """Returns the rows for groups of keys in ascending order."""
        matches, project = filters.predicate(where), filters.projection(select)
        groups = [
            [self.item(key, project) for key in group if any(map(matches, self.values(key)))]
            for group in (reversed(groups) if descending else groups)
        ]
        return Rows([group for group in groups if group], limit)

    def values(self, key):
        return [each.value for each in self.items[key]]

    def store(self, key, sibling, kept=()):
        """Stores a sibling, or deletes the item if it is None. Returns the version."""
        before = self.items.pop(key, [None])[0]
        if sibling or kept:
            self.items[key] = [*kept, *([sibling] if sibling else [])]
        version = sibling.version if sibling else Symbol("version")
        if before or sibling:
            values = {
                name: each and value_pattern(each.value)
                for name, each in (("before", before), ("after", sibling))
            }
            if self.options.get("changeValues") == "new":
                values["before"] = "omitted"
            self.events.append({"key": key, **values, "version": version, "time": Time()})
        return version

    def unseen(self, key, context):
        """Returns the siblings that a write with this context does not replace."""
        seen = self.contexts.get(context, [])
        return [each for each in self.items.get(key, []) if each not in seen]


class Database:
    def __init__(self):
        self.tables = {}
        self.tokens = {}
        self.holders = {}
        self.flags = {}
        self.snapshots = {}
        self.page_tokens = {}
        self.grants = set()
        self.user = None
        self.is_reachable = True

    def table(self, name):
        reject_if(not self.is_reachable, "unavailable")
        reject_if(name not in self.tables, "no_such_table")
        return self.tables[name]

    def writable(self, name):
        reject_if(self.user == "reader" and (self.user, name) not in self.grants, "forbidden")
        return self.table(name)


@operation
def connect(db, user=None, is_reachable=True, timeout_ms=None, attempt_timeout_ms=None):
    """Closes the client, with its sessions and locks, and opens another.

    The runner adds the addresses `http` and `native`. For a secure node, it adds the directory
    `credentials`, and for another user, a `token` that replaces the one in that directory.
    """
    db.user, db.is_reachable = user, is_reachable
    db.holders.clear()


@operation
def open_session(db, name, resume=None):
    """Starts a session, or resumes another one from its token."""


@operation
def create_table(db, table, options, exist_ok=False):
    reject_if(table in db.tables and not exist_ok, "table_exists")
    db.tables.setdefault(table, Table(options))


@operation
def drop_table(db, table, missing_ok=False):
    if table in db.tables or not missing_ok:
        db.writable(table)
        del db.tables[table]


@operation
def create_index(db, table, index, fields, exist_ok=False):
    indexes = db.writable(table).indexes
    is_same = indexes.get(index) == fields and type(indexes[index]) is type(fields)
    reject_if(index in indexes and not (exist_ok and is_same), "index_exists")
    indexes[index] = fields


@operation
def drop_index(db, table, index, missing_ok=False):
    reject_if(not db.writable(table).indexes.pop(index, None) and not missing_ok, "no_such_index")


@operation
def get(db, table, key, level=None):
    table = db.table(table)
    table.check_level(level)
    item = table.item(key)
    if item and table.conflict == "siblings":
        item["context"] = Symbol("context")
        table.contexts[item["context"]] = table.items[key]
    return item


@operation
def put(db, table, key, value, ttl=None, context=None, returning=None, **condition):
    """`ttl` is in milliseconds, or "never". `fenced_by` has a lock's `name` and `token`.

    Returns the version or, with `returning`, the `version` and the `item`. So does `delete`.
    """
    table = db.writable(table)
    reject_if(isinstance(ttl, int) and ttl < 0)
    table.check(key, **condition)
    kept = table.unseen(key, context) if table.conflict == "siblings" else []
    result = table.write(key, Sibling(decode(value), table.expiry(ttl)), returning, kept)
    return result if returning else result["version"]


@operation
def delete(db, table, key, ttl=None, context=None, returning=None, **condition):
    table = db.writable(table)
    reject_if(ttl)
    table.check(key, **condition)
    result = table.write(key, None, returning, table.unseen(key, context) if context else [])
    return result if returning else result["version"]


@operation
def change(
    db, table, key, steps, initial=None, ttl=None, context=None, returning=None, **condition
):
    """`numbers` has the sums at dotted paths. If there are others, `sums` lists all in order."""
    table = db.writable(table)
    reject_if(context or not table.is_ordered)
    for step in steps:
        documents.check_path(step["field"])
    table.check(key, **condition)
    current = table.current(key)
    fail_if(not current and initial is None, "missing")
    document, sums = documents.apply(current.value if current else loads(initial), steps)
    expires = current.expires if current and not ttl else table.expiry(ttl)
    result = table.write(key, Sibling(document, expires), returning)
    result["numbers"] = {path: Json(each) for path, each in sums if isinstance(path, str)}
    if any(not isinstance(path, str) for path, _ in sums):
        result["sums"] = [Json(each) for _, each in sums]
    return result


@operation
def increment(db, table, key, amount="1", ttl=None, **bounds):
    table = db.writable(table)
    reject_if(not table.is_ordered and (bounds or table.conflict != "counter"))
    current = table.current(key) or Sibling(Decimal(0), table.expiry(None))
    number = documents.add(current.value, amount, **bounds)
    table.store(key, Sibling(number, table.expiry(ttl) if ttl else current.expires))
    return Json(number)


@operation
def get_many(db, table, keys, level=None):
    """Returns a response for each key."""
    table = db.table(table)
    table.check_level(level)
    return [{"ok": table.item(key)} for key in keys]


@operation
def put_many(db, table, items, **options):
    """Returns a response for each item, which has a `key` and a `value`."""
    for item in items:
        db.writable(table).current(item["key"])
    responses = [outcome(put, db, table, **item, **options) for item in items]
    return [{name: each[name] for name in each.keys() - {"cause"}} for each in responses]


@operation
def scan(
    db,
    table,
    prefix=b"",
    start=b"",
    end=None,
    within=None,
    sort_prefix=b"",
    sort_start=b"",
    sort_end=None,
    level=None,
    **selection,
):
    """`selection` has `descending`, a filter in `where`, paths in `select`, and a total `limit`."""
    table = db.table(table)
    table.check_level(level)
    has_ranges = "splitAt" in table.options
    reject_if((start or end) and not has_ranges)
    reject_if((sort_start or sort_end) and not within)
    reject_if(selection.get("descending") and not (has_ranges or within))
    keys = [
        (partition, sort)
        for partition, sort in sorted(table.items)
        if partition.startswith(prefix) and sort.startswith(sort_prefix)
        if start <= partition and (end is None or partition < end) and within in (None, partition)
        if sort_start <= sort and (not sort_end or sort < sort_end)
    ]
    return table.select([[key] for key in keys] if has_ranges or within else [keys], **selection)


def pages(db, read, limit, token, options):
    rows = read(db, **options)
    reject_if(token and db.page_tokens[token] != options)
    return Pages(Rows(rows.groups[1:]) if token else rows, limit)


@operation
def scan_pages(db, limit=100, token=None, **options):
    """Follows the page tokens to the end, and returns the items of each page."""
    return pages(db, scan, limit, token, options)


@operation
def query(db, table, index, equal=(), start=None, end=None, level=None, **selection):
    """`equal` has a value for each leading field. `start` and `end` bound the next field."""
    table = db.table(table)
    table.check_level(level)
    reject_if(index not in table.indexes, "no_such_index")
    fields = table.indexes[index]
    equal = tuple(index_value(loads(each)) for each in equal)
    start, end = (each and index_value(loads(each)) for each in (start, end))
    bound = start or end
    reject_if(len(equal) + bool(bound) > len(fields))
    reject_if(start and end and (start[0] != end[0] or start > end))

    def is_in_range(value):
        return value[0] == bound[0] and (not start or start <= value) and (not end or value < end)

    groups = defaultdict(list)
    for key, siblings in table.items.items():
        entries = [
            entry
            for sibling in siblings
            for entry in index_entries(sibling.value, fields)
            if entry[: len(equal)] == equal and (not bound or is_in_range(entry[len(equal)]))
        ]
        if entries:
            groups[min(entries)].append(key)
    return table.select([groups[entry] for entry in sorted(groups)], **selection)


def transaction_failure(failures):
    """Returns the error for steps that fail independently. Any of them may be reported."""
    details = [
        {
            "cause": "version" if "if_version" in step and cause == "missing" else cause,
            "table": step["table"],
            "key": [part.hex() for part in step["key"]],
        }
        for step, cause in failures
    ]
    fields = {name: OneOf(tuple(each[name] for each in details)) for name in details[0]}
    return Rejected("condition_not_met", **fields)


def read_range(db, draft, written, op, **arguments):
    """Returns the rows of a scan or query, unless the transaction's earlier writes change them."""
    table = db.table(arguments["table"])
    reject_if(type(table.indexes.get(arguments.get("index"))) is GlobalIndex)
    rows, with_writes = (OPERATIONS[op](each, **arguments) for each in (db, draft))
    keys = [row["key"] for row in rows.rows[: rows.limit]]
    reject_if(len(keys) > TRANSACTION_KEYS_MAX, "limit_exceeded")
    reject_if(keys != [row["key"] for row in with_writes.rows[: rows.limit]])
    reject_if(any((arguments["table"], key) in written for key in keys))
    return rows


@operation
def transaction(db, steps, abort=False):
    """Runs `get`, `get_many`, `scan`, `query`, `put`, `delete`, `change` and `delete_range` calls.

    Returns the value, or null, of each `get`, a list of them for each `get_many`, the items of each
    `scan` and `query`, and the count of each `delete_range`. With `abort`, the function finally
    raises its own error, which the driver reports as `aborted`.
    """
    reject_if(abort, "aborted")
    draft, reads, written, failures, tainted = Database(), [], {}, [], set()
    for name in sorted({step["table"] for step in steps}):
        table = db.writable(name)
        reject_if(not table.has_transactions)
        # Only the final state must be unique.
        indexes = {index: list(fields) for index, fields in table.indexes.items()}
        draft.tables[name] = replace(table, items=dict(table.items), indexes=indexes, events=[])

    def read(table, key):
        current = draft.table(table).current(key)
        return current and value_pattern(current.value)

    for step in map(dict, steps):
        match step.pop("op"):
            case "get":
                reads.append(read(**step))
            case "get_many":
                reads.append([read(step["table"], key) for key in step["keys"]])
            case "scan" | "query" as op:
                reads.append(read_range(db, draft, written, op, **step))
            case "delete_range":
                reject_if(step.pop("all", False) == bool(step.keys() - {"table", "where"}))
                rows = read_range(db, draft, written, "scan", **step).rows
                for row in rows:
                    draft.table(step["table"]).store(row["key"], None)
                    written[step["table"], row["key"]] = None
                reads.append(len(rows))
            case op:
                slot, result = (step["table"], step["key"]), outcome(OPERATIONS[op], draft, **step)
                if "cause" in result:
                    failures += [] if slot in tainted else [(step, result["cause"])]
                    tainted.add(slot)
                else:
                    reject_if("error" in result, result.get("error"))
                    if op != "change":  # The item no longer depends on the earlier steps.
                        tainted.discard(slot)
                written[slot] = draft.table(step["table"]).current(step["key"])
    if failures:
        raise transaction_failure(failures)
    for name in draft.tables:
        db.table(name).check_unique({key: it for (of, key), it in written.items() if of == name})
    for (name, key), sibling in written.items():
        db.table(name).store(key, sibling)
    return reads


def changes_after(table, start, partition):
    reject_if("changes" not in table.options)
    reject_if(start != "now" and start not in table.positions, "changes_gone")
    return [
        event | {"position": table.position(offset + 1)}
        for offset, event in enumerate(table.events)
        if start != "now" and offset >= table.positions[start]
        if partition is None or partition == table.partition(event["key"])
    ]


@operation
def read_changes(db, table, start, wait_ms=None, partition=None):
    """Reads pages until one is empty. Returns their changes, and the last page's position."""
    table = db.table(table)
    changes = Rows([changes_after(table, start, partition)])
    return {"changes": changes, "position": table.position(len(table.events))}


@operation
def follow_changes(db, table, start, count, partition=None):
    """Returns the first `count` changes from an iterator or a stream."""
    return Rows([changes_after(db.table(table), start, partition)[:count]])


@operation
def lock(db, name, lease_ms=10_000, wait_ms=None, owner=None):
    """Returns the fencing token as a string. The driver retains the lock for `unlock`."""
    reject_if(not name or not 500 <= lease_ms <= 3_600_000)
    reject_if(name in db.holders, "lock_held")
    previous = db.tokens.get(name)
    token = db.tokens[name] = FencingToken("token", previous, previous.rank + 1 if previous else 1)
    db.holders[name] = {"token": token} | ({"owner": owner} if owner else {})
    return token


@operation
def unlock(db, name):
    del db.holders[name]


@operation
def lock_holders(db, name):
    return [db.holders[name]] if name in db.holders else []
