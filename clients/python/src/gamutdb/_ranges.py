"""The options of scans and index queries, as query parameters of the HTTP API."""

from base64 import urlsafe_b64encode
from collections.abc import Mapping
from datetime import date
from enum import Enum
from typing import Any
from uuid import UUID

from . import _json
from ._filters import filter_json
from ._keys import KeyPart, encode_part
from ._values import Number, present

_KEY_PARAMETERS = {
    "prefix": "prefix",
    "start": "from",
    "end": "to",
    "within": "within",
    "sort_prefix": "sort",
    "sort_start": "sort-from",
    "sort_end": "sort-to",
}
_INDEX_PARAMETERS = {"equal": "equal", "start": "from", "end": "to"}


def base64url(part: KeyPart) -> str:
    return urlsafe_b64encode(encode_part(part)).decode().rstrip("=")


def key_range(options: Mapping[str, Any]) -> dict[str, Any]:
    """Returns the parameters that select keys, which are none for a whole table."""
    for name in ("sort_prefix", "sort_start", "sort_end"):
        if name in options and "within" not in options:
            raise ValueError(f"{name} applies to one partition key; specify it with within")
    for name in ("end", "sort_end"):
        if options.get(name) in ("", b""):
            raise ValueError(f"{name} must not be empty; omit it to scan to the last key")
    return {
        parameter: base64url(options[name])
        for name, parameter in _KEY_PARAMETERS.items()
        if name in options
    }


def check_deleted_range(options: Mapping[str, Any]) -> None:
    """Rejects an empty bound, which usually comes from an unset variable and widens the range."""
    for name in _KEY_PARAMETERS:
        if options.get(name) in ("", b""):
            raise ValueError(f"{name} must not be empty in a range delete")


def scan_parameters(options: Mapping[str, Any]) -> dict[str, Any]:
    return {**key_range(options), **_shared(options), "encoding": "base64url"}


def query_parameters(options: Mapping[str, Any]) -> dict[str, Any]:
    bounds = {
        parameter: _index_values(name, options[name])
        for name, parameter in _INDEX_PARAMETERS.items()
        if name in options
    }
    if not bounds:
        raise ValueError("specify equal, start or end")
    return bounds | _shared(options)


def _shared(options: Mapping[str, Any]) -> dict[str, Any]:
    query = present(
        level=options.get("level"), descending="true" if options.get("descending") else None
    )
    if "where" in options:
        query["where"] = _json.dumps(filter_json("where", options["where"]))
    if "select" in options:
        if not isinstance(options["select"], list | tuple):
            raise TypeError('select takes a list of fields, as in select=["total"]')
        query["select"] = _json.dumps(options["select"])
    return query


def _index_values(name: str, given: Any) -> bytes:
    values = given if isinstance(given, list | tuple) else [given]
    if name == "equal":
        return _json.dumps(values)
    values = [each.value if isinstance(each, Enum) else each for each in values]
    if len(values) != 1 or not isinstance(values[0], str | Number | date | UUID):
        raise ValueError(
            f"{name} must be one string, number, boolean, time or UUID, not {given!r};"
            " specify the fields before the range with equal"
        )
    return _json.dumps(values[0])
