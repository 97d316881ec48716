"""The model of the operations that client libraries add to the APIs of a node."""

from dataclasses import dataclass
from decimal import Decimal

from . import database, keys
from .database import Sibling, operation
from .documents import dumps, loads, reject_if
from .patterns import Json, Pattern, Rows, require


@operation
def consumer_run(db, table, name, start, count):
    """Stops the consumer after `count` changes, which must be all that there are."""
    table = db.table(table)
    changes = database.changes_after(table, name if name in table.positions else start, None)
    assert len(changes) == count
    table.positions[name] = len(table.events)
    return Rows([changes])


@operation
def consumer_restart(db, table, name, start):
    db.table(table).positions[name] = db.table(table).positions[start]


@operation
def bypass_transaction(db, table, key, is_strict):
    """Reads from a table inside a transaction's function, with a client that may be strict."""
    reject_if(is_strict)
    return database.get(db, table, key)


@operation
def interrupted_transaction(db, steps, put, abort):
    """Runs a `transaction`. After the steps of its first run, another client executes `put`, which
    must conflict with them. With `abort`, only that run raises an error."""
    database.put(db, **put)
    return database.transaction(db, steps)


@dataclass
class Typed(Pattern):
    """A typed value. An instant may have any time zone."""

    value: dict

    def match(self, bindings, actual):
        is_equal = actual["type"] == self.value["type"] and keys.text(actual) == keys.text(
            self.value
        )
        require(is_equal, self, actual)


def field_value(typed):
    return Decimal(typed["value"]) if typed["type"] == "integer" else keys.text(typed)


@operation
def typed_put(db, table, key, record):
    """The parts of `key` and the fields of `record` are typed values."""
    table, encoded = db.table(table), tuple(map(keys.encode, key))
    document = {name: field_value(each) for name, each in record.items()}
    table.store(encoded, Sibling(document, table.expiry(None)))
    table.records[encoded] = Typed(key[1]), {name: Typed(each) for name, each in record.items()}


@operation
def typed_get(db, table, key):
    return db.table(table).records.get(tuple(map(keys.encode, key)), (None, None))[1]


@operation
def typed_scan(db, table, sort_type, where=None, **bounds):
    """Returns the decoded sort keys. The bounds and the operands of `where` are typed values."""
    where = where and [each | {"value": dumps(field_value(each["value"]))} for each in where]
    encoded = {name: keys.encode(each) for name, each in bounds.items()}
    rows = database.scan(db, table, where=where, **encoded)
    return [db.table(table).records[row["key"]][0] for [row] in rows.groups]


@operation
def typed_query(db, table, index, **bounds):
    """Returns records. Requires distinct index entries."""
    texts = {name: dumps(field_value(each)) for name, each in bounds.items()}
    rows = database.query(db, table, index, **texts)
    return [db.table(table).records[row["key"]][1] for [row] in rows.groups]


@operation
def read_numbers(db, table, key, is_exact):
    """Reads an object of numbers with a client that decodes all of them exactly, or as floats."""
    document = db.table(table).current(key).value
    return Json(document if is_exact else {k: loads(repr(float(v))) for k, v in document.items()})
