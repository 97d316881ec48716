"""The model of counts, range deletes and consistent reads."""

from dataclasses import dataclass

from . import database
from .database import operation
from .documents import reject_if
from .patterns import Pattern, Symbol, require

READ_ALL_MAX = 500


@operation
def count(db, **options):
    return len(database.scan(db, **options).rows)


@operation
def query_count(db, **options):
    return len(database.query(db, **options).rows)


@operation
def query_pages(db, limit=100, token=None, **options):
    return database.pages(db, database.query, limit, token, options)


@operation
def second_page_token(db, **options):
    """Reads one item of a scan or query whose order is total, and returns the page token."""
    token = Symbol("token")
    db.page_tokens[token] = options
    return token


@operation
def resume_other_scan(db, table, first, second):
    """Reads one item with the options `first`, and passes the token to a scan with `second`."""
    reject_if(True)


@operation
def read_all(db, items):
    """Returns an item, or null, for each `table` and `key`."""
    reject_if(not items)
    reject_if(len(items) > READ_ALL_MAX, "limit_exceeded")
    for item in items:
        reject_if(not db.table(item["table"]).has_transactions)
    return [database.get(db, **item) for item in items]


@dataclass(eq=False)
class Share(Pattern):
    """The part of a total that one call reports. The call that `is_last` reports the rest."""

    token: Symbol
    total: int
    is_last: bool

    def match(self, bindings, actual):
        if self.is_last:
            bindings.match(self.total - bindings.values[self.token, "share"], actual)
        else:
            require(0 <= actual < self.total, f"fewer than {self.total}", actual)
            bindings.values[self.token, "share"] = actual


@operation
def delete_range(db, table, all=False, where=None, token=None, **bounds):
    """Returns the number of items deleted. `all` is required if there are no bounds."""
    target = db.writable(table)
    reject_if(all == bool(bounds))
    rows = database.scan(db, table, where=where, **bounds).rows
    for row in rows:
        target.store(row["key"], None)
    return Share(token, len(rows), is_last=True) if token else len(rows)


@operation
def start_delete_range(db, table, all=False, **options):
    """Deletes the first of several pages. The next call must complete the deletion."""
    token = Symbol("token")
    return {"deleted": Share(token, count(db, table=table, **options), False), "token": token}
