"""The operations that create, list, alter and drop tables and indexes."""

import logging
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import timedelta
from typing import Any
from urllib.parse import quote

from . import _json
from ._errors import GamutError, RejectedError
from ._retry import Cluster, Request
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
    yield from _change(cluster, request, None)


def drop_table(cluster: Cluster, name: str, missing_ok: bool) -> Operation[None]:
    request = Request("DELETE", table_path(name))
    yield from _change(cluster, request, "no_such_table" if missing_ok else None)


def indexes(cluster: Cluster, table: str) -> Operation[list[Index]]:
    found = (yield from _get(cluster, table_path(table) + "/indexes"))["indexes"]
    return [Index(each["name"], tuple(each["fields"]), each["scope"]) for each in found]


def create_index(
    cluster: Cluster, table: str, name: str, fields: str | Sequence[str], scope: str, exist_ok: bool
) -> Operation[None]:
    wanted = Index(name, (fields,) if isinstance(fields, str) else tuple(fields), scope)
    request = Request("POST", table_path(table) + "/indexes", body=_json.dumps(wanted))
    # Unlike an attempt to create the index, listing needs no administrator.
    if exist_ok and wanted in (yield from indexes(cluster, table)):
        return
    if (yield from _change(cluster, request, "index_exists" if exist_ok else None)):
        return
    if wanted not in (yield from indexes(cluster, table)):
        raise RejectedError(
            f"index {plain(name)} of table {plain(table)} exists with other fields or another"
            " scope; drop it, or use another name",
            "index_exists",
        )


def drop_index(cluster: Cluster, table: str, name: str, missing_ok: bool) -> Operation[None]:
    request = Request("DELETE", f"{table_path(table)}/indexes/{quote(name, safe='')}")
    yield from _change(cluster, request, "no_such_index" if missing_ok else None)
