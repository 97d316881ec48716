"""The model of the Java client's typed documents, sets, maps and counters.

A typed document is a sorted list of strings. Siblings are merged by set union.
"""

from decimal import Decimal
from math import floor

from .database import Sibling, increment, operation
from .documents import reject_if
from .patterns import AnyOrder, Json


def union(*lists):
    return sorted(set().union(*lists))


def merged(table, key, merging):
    values = [each.value for each in table.items.get(key, [])]
    reject_if(not merging and any(each != values[0] for each in values), "illegal_state")
    return union(*values) if values else None


def rewrite(table, key, elements, replaced, kept=()):
    """Stores a document with the longest TTL of the siblings that it replaces."""
    times = [each.expires for each in replaced] or [table.expiry(None)]
    expires = None if None in times else max(times, key=lambda time: time.offset_ms)
    table.store(key, Sibling(elements, expires), kept)
    return elements


def document(table, key, merging):
    elements = merged(table, key, merging)
    if elements is None:
        return None
    return {"key": key, "elements": elements, "version": table.items[key][-1].version}


@operation
def document_get(db, table, key, merging=False):
    return merged(db.table(table), key, merging)


@operation
def document_put(db, table, key, elements):
    rewrite(db.table(table), key, elements, [])


@operation
def document_put_if_absent(db, table, key, elements):
    if is_absent := key not in db.table(table).items:
        document_put(db, table, key, elements)
    return is_absent


@operation
def document_delete(db, table, key):
    db.table(table).store(key, None)


@operation
def document_update(db, table, key, elements, initial=None, merging=False):
    table = db.table(table)
    before = merged(table, key, merging) if key in table.items else initial
    if before is None:
        return None
    return rewrite(table, key, union(before, elements), table.items.get(key, []))


@operation
def document_merge(db, table, key):
    table = db.table(table)
    elements, siblings = merged(table, key, merging=True), table.items.get(key, [])
    return rewrite(table, key, elements, siblings) if siblings[1:] else elements


@operation
def document_read(db, table, key, name, merging=False):
    """The driver retains what it has read under `name`, for the next three operations."""
    table = db.table(table)
    table.contexts[name] = table.items.get(key, [])
    return document(table, key, merging)


@operation
def document_put_seen(db, table, key, name, elements, merging=False):
    table = db.table(table)
    replaced, unseen = table.contexts[name], table.unseen(key, name)
    if table.is_ordered and unseen:
        reject_if(not merging, "modified")
        elements, replaced = union(elements, unseen[0].value), unseen
    rewrite(table, key, elements, replaced, unseen if table.conflict == "siblings" else [])


@operation
def document_delete_seen(db, table, key, name):
    table = db.table(table)
    table.store(key, None, table.unseen(key, name))


@operation
def document_replace(db, table, key, name, elements):
    table = db.table(table)
    if is_unchanged := table.items.get(key) == table.contexts[name][:1]:
        rewrite(table, key, elements, [])
    return is_unchanged


@operation
def document_scan(db, table, prefix, merging):
    table = db.table(table)
    keys = [key for key in table.items if key[0].startswith(prefix.encode())]
    return AnyOrder([document(table, key, merging) for key in keys])


@operation
def document_reject(db, table, key):
    """Writes with a codec that fails."""
    reject_if(True, "codec")


def entries(db, table, name):
    items = sorted(db.table(table).items.items())
    return {
        key[1].decode(): each[0].value.decode() for key, each in items if key[0] == name.encode()
    }


@operation
def map_put(db, table, name, entry, text, ttl=None):
    table = db.table(table)
    table.store((name.encode(), entry.encode()), Sibling(text.encode(), table.expiry(ttl)))


@operation
def map_remove(db, table, name, entry):
    db.table(table).store((name.encode(), entry.encode()), None)


@operation
def map_read(db, table, name, entry):
    found = entries(db, table, name)
    return {"text": found.get(entry), "entries": list(found.items())}


@operation
def set_add(db, table, name, elements, ttl=None):
    for element in elements:
        map_put(db, table, name, element, "", ttl)


@operation
def set_remove(db, table, name, elements):
    for element in elements:
        map_remove(db, table, name, element)


@operation
def set_read(db, table, name, elements):
    members = list(entries(db, table, name))
    return {
        "members": members,
        "size": len(members),
        "contains": [each in members for each in elements],
    }


@operation
def counter_get(db, table, key):
    current = db.table(table).current(key)
    total = current.value if current else Decimal(0)
    return {"exact": Json(total), "whole": max(-(2**63), min(floor(total), 2**63 - 1))}


@operation
def counter_add(db, table, key, amount):
    increment(db, table, key, amount)
    return counter_get(db, table, key)
