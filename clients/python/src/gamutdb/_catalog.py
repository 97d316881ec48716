"""The operations that create, list, alter and drop tables and indexes."""

import logging
import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import timedelta
from itertools import count
from typing import Any, Literal
from urllib.parse import quote

from . import _json
from ._errors import DuplicateValueError, GamutError, RejectedError, UnknownOutcomeError
from ._keys import Key, parse_key
from ._retry import Cluster, Request, backoff
from ._steps import Operation
from ._values import plain, ttl_text

_LOG = logging.getLogger("gamutdb")
_TABLES = "/v1/tables"
_DURATIONS = ("ttl", "changes")
_UNITS = {"ms": 1, "s": 1000, "m": 60_000, "h": 3_600_000, "d": 86_400_000}
_UNITS |= {"kib": 1 << 10, "mib": 1 << 20}
_STORED_WORDS = {"reject": "refuse", "continue": "go-on", "never": "0"}
# A description omits the options that have these values.
_DEFAULTS = {
    "ttl": "never",
    "changes": "never",
    "maxValueSize": "1MiB",
    "whenOverloaded": "none",
    "defaultLevel": "table",
    "changeValues": "old-and-new",
    "home": "none",
    "reads": "quorum",
}


@dataclass(frozen=True, slots=True)
class TableInfo:
    """The definition of a table."""

    name: str
    options: Mapping[str, Any]
    """For example `strategy` and `partitions`. Durations are `ttl_millis` and `changes_millis`."""


@dataclass(frozen=True, slots=True)
class Index:
    """The definition of a secondary index."""

    name: str
    fields: tuple[str, ...]
    scope: str
    synchronous: bool = False
    unique: bool = False
    state: Literal["building", "conflicts", "ready"] | None = field(default=None, compare=False)
    """The state of a synchronous index. Queries require `"ready"`."""
    indexed: int | None = field(default=None, compare=False)
    """The number of items that the build has processed. Only `wait_for_index` reports it."""
    percent: int | None = field(default=None, compare=False)
    """With `indexed`, an estimate of the completed share of the build."""


@dataclass(frozen=True, slots=True)
class Duplicate:
    """Documents that prevent a synchronous index from becoming ready."""

    values: tuple[Any, ...]
    """The value of each indexed field, which all of the documents have."""
    keys: list[Key]
    more_keys: bool
    """Whether more documents have these values than the 100 in `keys`."""
    oversized: bool
    """Whether the documents are instead too large for the index. `values` is then empty."""


def table_path(name: str) -> str:
    return f"{_TABLES}/{quote(name, safe='')}"


def _snake_case(name: str) -> str:
    return re.sub("([A-Z])", r"_\1", name).lower()


def _options_json(options: Mapping[str, Any]) -> dict[str, Any]:
    return {
        re.sub("_(.)", lambda m: m[1].upper(), name): _option_json(name, value)
        for name, value in options.items()
    }


def _option_json(name: str, value: Any) -> Any:
    # For a node, a bare 0 means "never".
    is_seconds = name in _DURATIONS and type(value) in (int, float) and value != 0
    return ttl_text(value) if is_seconds or isinstance(value, timedelta) else value


def _get(cluster: Cluster, path: str) -> Operation[Any]:
    return _json.loads((yield from cluster.send(Request("GET", path))).body)


def _change(cluster: Cluster, request: Request, tolerated: str | None) -> Operation[bool]:
    """Changes the catalog. Returns False if it fails with the `tolerated` error code."""
    request.is_write, request.tolerated = True, tolerated
    request.timeout = request.attempt_timeout = max(15, cluster.timeout)
    try:
        yield from cluster.send(request)
    except GamutError as error:
        if error.code != tolerated:
            raise
        return False
    return True


def create_table(
    cluster: Cluster, name: str, exist_ok: bool, options: Mapping[str, Any]
) -> Operation[None]:
    wanted = _options_json(options)
    request = Request("POST", _TABLES, body=_json.dumps({**wanted, "name": name}))
    if exist_ok:
        try:
            # Unlike an attempt to create the table, this needs no administrator.
            return _warn_of_differences((yield from _get(cluster, table_path(name))), wanted)
        except RejectedError as error:
            if error.code != "no_such_table":
                raise
    if not (yield from _change(cluster, request, "table_exists" if exist_ok else None)) and wanted:
        _warn_of_differences((yield from _get(cluster, table_path(name))), wanted)


def _normalized(name: str, value: Any) -> Any:
    """Returns the same value for all spellings of an option."""
    if name == "splitAt":
        points = value.split(",") if isinstance(value, str) else value or ()
        return [str(each) for each in _json.loads(_json.dumps(points))]
    text = str(plain(value)).strip().lower()
    if amount := re.fullmatch(r"([0-9]+) *(ms|s|m|h|d|kib|mib)", text):
        return str(int(amount[1]) * _UNITS[amount[2]])
    return (
        sorted(text.replace(" ", "").split(",")) if "," in text else _STORED_WORDS.get(text, text)
    )


def _warn_of_differences(found: Mapping[str, Any], wanted: Mapping[str, Any]) -> None:
    differences = []
    for name, value in wanted.items():
        millis = found.get(name + "Millis") if name in _DURATIONS else None
        actual = f"{millis}ms" if millis else found.get(name, _DEFAULTS.get(name, False))
        if value != "" and _normalized(name, actual) != _normalized(name, value):
            differences.append(f"{_snake_case(name)} is {actual!r}, not {plain(value)!r}")
    if differences:
        _LOG.warning(
            "table %s differs from the definition in the application: %s;"
            " change it with alter_table or `gamut table alter`",
            found["name"],
            "; ".join(differences),
        )


def tables(cluster: Cluster) -> Operation[list[TableInfo]]:
    return [
        TableInfo(each.pop("name"), {_snake_case(name): value for name, value in each.items()})
        for each in (yield from _get(cluster, _TABLES))["tables"]
    ]


def alter_table(cluster: Cluster, name: str, options: Mapping[str, Any]) -> Operation[None]:
    request = Request("PATCH", table_path(name), body=_json.dumps(_options_json(options)))
    request.is_repeatable = False  # A retry could revert another client's later change.
    yield from _change(cluster, request, None)


def _drop(cluster: Cluster, path: str, tolerated: str | None) -> Operation[None]:
    """Does not retry after a lost response, because the name may be in use again."""
    try:
        yield from _change(cluster, Request("DELETE", path, is_repeatable=False), tolerated)
    except UnknownOutcomeError:
        if not (tolerated and (yield from _is_missing(cluster, path, tolerated))):
            raise


def _is_missing(cluster: Cluster, path: str, code: str) -> Operation[bool]:
    try:
        yield from cluster.send(Request("GET", path))
    except GamutError as error:
        return error.code == code
    return False


def drop_table(cluster: Cluster, name: str, missing_ok: bool) -> Operation[None]:
    return _drop(cluster, table_path(name), "no_such_table" if missing_ok else None)


def _index_path(table: str, name: str) -> str:
    return f"{table_path(table)}/indexes/{quote(name, safe='')}"


def _parse_index(json: Mapping[str, Any]) -> Index:
    flags = json.get("synchronous", False), json.get("unique", False)
    progress = json.get("state"), json.get("indexed"), json.get("percent")
    return Index(json["name"], tuple(json["fields"]), json["scope"], *flags, *progress)


def define_index(
    name: str, fields: str | Sequence[str], scope: str | None, synchronous: bool, unique: bool
) -> Index:
    synchronous = bool(synchronous or unique)
    if synchronous and scope not in (None, "global"):
        raise ValueError("a synchronous or unique index is global; omit scope")
    paths = (fields,) if isinstance(fields, str) else tuple(fields)
    default = "global" if synchronous else "local"
    return Index(name, paths, default if scope is None else scope, synchronous, bool(unique))


def indexes(cluster: Cluster, table: str) -> Operation[list[Index]]:
    found = (yield from _get(cluster, table_path(table) + "/indexes"))["indexes"]
    return list(map(_parse_index, found))


def describe_index(cluster: Cluster, table: str, name: str) -> Operation[Index]:
    return _parse_index((yield from _get(cluster, _index_path(table, name))))


def create_index(
    cluster: Cluster, table: str, wanted: Index, exist_ok: bool, wait: bool
) -> Operation[None]:
    # Unlike an attempt to create the index, listing needs no administrator.
    if not (exist_ok and wanted in (yield from indexes(cluster, table))):
        yield from _add_index(cluster, table, wanted, exist_ok)
    if not (wanted.synchronous and wait):
        return
    try:
        yield from wait_for_index(cluster, table, wanted.name, None)
    except DuplicateValueError:
        raise
    except GamutError as error:
        message = f"index {plain(wanted.name)} was created, but may not be ready: {error}"
        raise UnknownOutcomeError(message, "unknown_outcome") from error


def _add_index(cluster: Cluster, table: str, wanted: Index, exist_ok: bool) -> Operation[None]:
    target = table_path(table) + "/indexes"
    body: dict[str, Any] = {"name": wanted.name, "fields": wanted.fields, "scope": wanted.scope}
    if wanted.synchronous:
        target += "?waitMillis=0"
        body |= {"synchronous": True, "unique": wanted.unique}
    request = Request("POST", target, body=_json.dumps(body), starts_job=True)
    try:
        if (yield from _change(cluster, request, "index_exists" if exist_ok else None)):
            return
    except DuplicateValueError:
        return  # The index exists, and its build has already found conflicts.
    if wanted not in (yield from indexes(cluster, table)):
        raise RejectedError(
            f"index {plain(wanted.name)} of table {plain(table)} exists with another definition;"
            " drop it, or use another name",
            "index_exists",
        )


def wait_for_index(
    cluster: Cluster, table: str, name: str, progress: Callable[[Index], object] | None
) -> Operation[None]:
    for polls in count():
        index = yield from describe_index(cluster, table, name)
        if progress:
            progress(index)
        if index.state in (None, "ready"):
            return
        # After the last repair, the state remains until the build checks the index again.
        if index.state == "conflicts" and (
            found := (yield from duplicates(cluster, table, name, 1))
        ):
            problem = "are too large for it" if found[0].oversized else "have the same values"
            error = DuplicateValueError(
                f"index {index.name} of table {plain(table)} is not ready: documents {problem},"
                f" such as {found[0].keys[:2]}; repair those that index_duplicates lists",
                "duplicate_value",
                {"index": index.name},
            )
            error.table = plain(table)
            raise error
        yield backoff(polls + 2)


def duplicates(
    cluster: Cluster, table: str, name: str, limit: int | None
) -> Operation[list[Duplicate]]:
    if limit is not None and limit < 1:
        raise ValueError(f"limit must be positive, not {limit}")
    found: list[Duplicate] = []
    query = ""
    while True:
        request = Request("GET", f"{_index_path(table, name)}/duplicates{query}")
        request.attempt_timeout = cluster.timeout  # One duplicate takes many round trips.
        page = cluster.loads((yield from cluster.send(request)).body)
        for each in page["duplicates"]:
            keys = list(map(parse_key, each["keys"]))
            found.append(
                Duplicate(tuple(each["values"]), keys, each["moreKeys"], each["oversized"])
            )
        if page["token"] is None or (limit and len(found) >= limit):
            return found[:limit]
        query = "?token=" + quote(page["token"], safe="")


def drop_index(cluster: Cluster, table: str, name: str, missing_ok: bool) -> Operation[None]:
    return _drop(cluster, _index_path(table, name), "no_such_index" if missing_ok else None)
