"""The operations on a table, as requests of the HTTP API."""

import logging
import re
from base64 import urlsafe_b64encode
from collections.abc import Callable, Iterable, Mapping
from time import monotonic
from typing import Any
from urllib.parse import quote, urlencode

from . import _json
from ._errors import (
    GamutError,
    RejectedError,
    UnavailableError,
    UnknownOutcomeError,
    after_lost_attempt,
    from_json,
    is_retryable,
)
from ._iterators import Cursor
from ._responses import Response
from ._retry import SILENCE_SECONDS, Cluster, Request, Session
from ._steps import Operation
from ._values import (
    BINARY,
    BatchOptions,
    Change,
    Changed,
    ChangeEvent,
    ChangePage,
    Item,
    Key,
    Number,
    Page,
    QueryOptions,
    ScanOptions,
    Sibling,
    WriteOptions,
    bounds,
    change_json,
    check_options,
    condition_json,
    key_json,
    parse_change,
    parse_item,
    parse_key,
    parse_time,
    plain,
    present,
    split_key,
    to_bytes,
    ttl_text,
    value_json,
)

_LOG = logging.getLogger("gamutdb")
_PLAIN_KEY = re.compile(r"[A-Za-z0-9_:@-][A-Za-z0-9_:@.-]*")
_JSON = "application/json"
_SCAN_PARAMETERS = {
    "prefix": "prefix",
    "start": "from",
    "end": "to",
    "within": "within",
    "sort_prefix": "sort",
}
_QUERY_PARAMETERS = {"equal": "equal", "start": "from", "end": "to"}


def _base64url(part: str | bytes) -> str:
    return urlsafe_b64encode(to_bytes(part)).decode().rstrip("=")


def _target(path: str, query: Mapping[str, Any]) -> str:
    return f"{path}?{urlencode(query, quote_via=quote)}" if query else path


def _index_values(name: str, given: Any) -> bytes:
    values = given if isinstance(given, list | tuple) else [given]
    if name == "equal":
        return _json.dumps(values)
    if len(values) != 1 or not isinstance(values[0], str | Number):
        raise ValueError(
            f"{name} must be one string, number or boolean, not {given!r};"
            " specify the fields before the range with equal"
        )
    return _json.dumps(values[0])


def _fence(options: BatchOptions) -> str | None:
    lock = options.get("fenced_by")
    return None if lock is None else f"{plain(lock.name)}:{plain(lock.token)}"


def create_table(
    cluster: Cluster, name: str, exist_ok: bool, options: Mapping[str, Any]
) -> Operation[None]:
    camel_case = {re.sub("_(.)", lambda m: m[1].upper(), k): v for k, v in options.items()}
    request = Request("POST", "/v1/tables", body=_json.dumps({**camel_case, "name": name}))
    if exist_ok:
        try:
            # Unlike an attempt to create the table, this needs no administrator.
            yield from cluster.send(Request("GET", "/v1/tables/" + quote(name, safe="")))
            return
        except RejectedError as error:
            if error.code != "no_such_table":
                raise
    request.is_write = not exist_ok
    request.timeout = request.attempt_timeout = max(15, cluster.timeout)
    try:
        yield from cluster.send(request)
    except GamutError as error:
        if not (exist_ok and error.code == "table_exists"):
            raise


class TableOperations:
    def __init__(self, cluster: Cluster, name: str, session: Session | None):
        self._cluster = cluster
        self._name = name
        self._path = "/v1/tables/" + quote(name, safe="")
        self._session = session

    def _item(self, key: Key, query: dict[str, Any]) -> str:
        if type(key) is str and _PLAIN_KEY.fullmatch(key):
            return _target(f"{self._path}/items/{key}", query)
        partition, sort = split_key(key)
        if not partition:
            raise ValueError("a partition key must not be empty")
        query.update(encoding="base64url", sort=_base64url(sort))
        return _target(f"{self._path}/items/{_base64url(partition)}", query)

    def get(self, key: Key, level: str | None) -> Operation[Item | None]:
        target = self._item(key, present(level=level) if level else {})
        try:
            response = yield from self._cluster.send(Request("GET", target, session=self._session))
        except RejectedError as error:
            if error.code == "not_found":
                return None
            raise
        if response.status == 300:
            return parse_item(key, self._cluster.loads(response.body))
        headers = response.headers
        is_document = response.media_type == _JSON
        value = self._cluster.loads(response.body) if is_document else response.body
        version = headers.get("etag", "").removeprefix("W/").strip('"')
        sibling = Sibling(value, version, parse_time(headers.get("gamut-expires")))
        return Item(key, (sibling,), headers.get("gamut-context"))

    def _write(
        self, method: str, key: Key, options: WriteOptions, body: bytes = b"", kind: str = _JSON
    ) -> Operation[Any]:
        headers = {"Content-Type": kind} if method != "DELETE" else {}
        query = {}
        if options:
            check_options(options, WriteOptions.__optional_keys__)
            ttl = None if method == "PATCH" else ttl_text(options.get("ttl"))
            query = present(**{"ttl": ttl, "fenced-by": _fence(options)})
            headers.update(_condition_headers(options))
        request = Request(method, self._item(key, query), headers, body, self._session)
        response = yield from self._cluster.write(request)
        return self._cluster.loads(response.body)

    def put(self, key: Key, value: Any, options: WriteOptions) -> Operation[str]:
        if isinstance(value, BINARY):
            body, kind = bytes(value), "application/octet-stream"
        else:
            body, kind = _json.dumps(value), _JSON
        return str((yield from self._write("PUT", key, options, body, kind))["version"])

    def delete(self, key: Key, options: WriteOptions) -> Operation[str]:
        return str((yield from self._write("DELETE", key, options))["version"])

    def change(self, key: Key, change: Change, options: WriteOptions) -> Operation[Changed]:
        body = _json.dumps(change_json(change, options.get("ttl")))
        result = yield from self._write("PATCH", key, options, body)
        return Changed(result["version"], result.get("numbers", {}))

    def increment(
        self, key: Key, amount: Number, at_least: Number, at_most: Number
    ) -> Operation[Number | None]:
        body = _json.dumps({"add": amount, **bounds(at_least, at_most)})
        number: Number | None = (yield from self._write("PATCH", key, {}, body)).get("number")
        return number

    def get_many(
        self, keys: Iterable[Key], level: str | None
    ) -> Operation[list[Item | None | GamutError]]:
        if isinstance(keys, str | bytes | bytearray):
            raise TypeError("get_many takes a collection of keys; use get for a single key")
        keys = list(keys)
        target = _target(f"{self._path}/batch/get", present(level=level))
        request = Request("POST", target, body=_json.dumps({"keys": list(map(key_json, keys))}))
        results = yield from self._batch(request, len(keys), self._cluster.send)
        return [
            each if isinstance(each, GamutError) else _found(key, each)
            for key, each in zip(keys, results, strict=True)
        ]

    def put_many(
        self, items: Mapping[Any, Any], options: BatchOptions
    ) -> Operation[list[str | GamutError]]:
        check_options(options, BatchOptions.__optional_keys__)
        shared = condition_json(options)
        shared.update(present(ttl=ttl_text(options.get("ttl")), fencedBy=_fence(options)))
        entries = [{**key_json(key), **value_json(value), **shared} for key, value in items.items()]
        request = Request("POST", f"{self._path}/batch/put", body=_json.dumps({"items": entries}))
        count = len(entries)
        results = yield from self._batch(request, count, lambda r: self._cluster.write(r, count))
        return [each if isinstance(each, GamutError) else each["version"] for each in results]

    def _batch(
        self, request: Request, count: int, send: Callable[[Request], Operation[Response]]
    ) -> Operation[list[Any]]:
        """Repeats a batch until each item has a conclusive result, and keeps the first of them."""
        self._cluster.check_open()
        settled: dict[int, Any] = {}

        def check(response: Response, is_lost: bool) -> GamutError | None:
            again = None
            for i, result in enumerate(self._cluster.loads(response.body)["results"]):
                error = None if result["outcome"] == "done" else from_json(result)
                if error is None:
                    settled.setdefault(i, result)
                elif not is_retryable(error):
                    settled.setdefault(i, after_lost_attempt(error) if is_lost else error)
                elif i not in settled and not isinstance(again, UnknownOutcomeError):
                    again = error
            return again

        request.session, request.check = self._session, check
        try:
            if count:
                yield from send(request)
        except GamutError as error:
            if not settled:
                raise
            return [settled.get(i, error) for i in range(count)]
        return [settled[i] for i in range(count)]

    def scan(self, options: ScanOptions) -> Cursor[Item]:
        return self._items(lambda token: self.scan_page(1000, token, options))

    def query(self, index: str, options: QueryOptions) -> Cursor[Item]:
        return self._items(lambda token: self.query_page(index, options, 1000, token))

    def _items(self, read_page: Callable[[str | None], Operation[Page]]) -> Cursor[Item]:
        def read(token: str | None) -> Operation[tuple[list[Item], str | None]]:
            page = yield from read_page(token)
            return page.items, page.token

        return Cursor(self._cluster, read)

    def scan_page(self, limit: int, token: str | None, options: ScanOptions) -> Operation[Page]:
        check_options(options, ScanOptions.__optional_keys__)
        given: Mapping[str, Any] = options
        if "sort_prefix" in given and "within" not in given:
            raise ValueError("sort_prefix applies to one partition key; specify it with within")
        if given.get("end") in ("", b""):
            raise ValueError("end must not be empty; omit it to scan to the last key")
        query = {
            parameter: _base64url(given[name])
            for name, parameter in _SCAN_PARAMETERS.items()
            if name in given
        }
        query.update(present(limit=limit, token=token, level=options.get("level")))
        return self._page(_target(f"{self._path}/items", {**query, "encoding": "base64url"}))

    def query_page(
        self, index: str, options: QueryOptions, limit: int, token: str | None
    ) -> Operation[Page]:
        check_options(options, QueryOptions.__optional_keys__)
        query = {
            _QUERY_PARAMETERS[name]: _index_values(name, each) for name, each in options.items()
        }
        if not query:
            raise ValueError("specify equal, start or end")
        path = f"{self._path}/indexes/{quote(index, safe='')}/items"
        return self._page(_target(path, present(**query, limit=limit, token=token)))

    def _page(self, target: str) -> Operation[Page]:
        response = yield from self._cluster.send(Request("GET", target, session=self._session))
        page = self._cluster.loads(response.body)
        return Page([parse_item(parse_key(each), each) for each in page["items"]], page["token"])

    def changes(self, start: str, partition: int | None) -> Cursor[ChangeEvent]:
        def read(position: str | None) -> Operation[tuple[list[ChangeEvent], str | None]]:
            position = position or start
            try:
                page = yield from self.read_changes(position, SILENCE_SECONDS, partition)
                return page.changes, page.position
            except UnavailableError as error:
                if position in ("start", "now"):
                    raise
                _LOG.warning("cannot read the change feed of %s, retrying: %s", self._name, error)
            yield 0.5
            return [], position

        return Cursor(self._cluster, read)

    def read_changes(self, start: str, wait: float, partition: int | None) -> Operation[ChangePage]:
        if not start:
            raise ValueError(f'cannot start at {start!r}; specify "start", "now" or a position')
        # A retry from "now" would skip the changes that were made during the lost attempt.
        wait = 0 if start == "now" else min(wait, 60)
        while wait > SILENCE_SECONDS:
            page = yield from self._poll_changes(start, SILENCE_SECONDS, partition)
            if page.changes:
                return page
            start, wait = page.position, wait - SILENCE_SECONDS
        return (yield from self._poll_changes(start, wait, partition))

    def _poll_changes(
        self, start: str, wait: float, partition: int | None
    ) -> Operation[ChangePage]:
        query = present(**{"from": start}, waitMillis=int(wait * 1000), partition=partition)
        request = Request("GET", _target(f"{self._path}/changes", query))
        request.wait_until = monotonic() + wait
        page = self._cluster.loads((yield from self._cluster.send(request)).body)
        return ChangePage(list(map(parse_change, page["changes"])), page["position"])


def _found(key: Key, result: Mapping[str, Any]) -> Item | None:
    return parse_item(key, result) if result["found"] else None


def _condition_headers(options: WriteOptions) -> dict[str, str]:
    version = plain(options.get("if_version"))
    if_match = f'"{version}"' if version else "*" if options.get("if_present") else None
    return present(
        **{
            "If-Match": if_match,
            "If-None-Match": "*" if options.get("if_absent") else None,
            "Gamut-Context": options.get("context"),
        }
    )
